# shellcheck shell=sh
# interface.t - orw.h and docs/library.md name the same interface, and the example program needs nothing else.
. "$ORW_ROOT/tests/tap.sh"
export LC_ALL=C
names() { grep -ohE '\b(orw|ORW)_\w+' "$@" | sort -u; }
example=$ORW_ROOT/tests/install/toy.c
sed '/^#ifndef/,$d' "$ORW_ROOT/include/orw/orw.h" | names > interface

is "$(names "$ORW_ROOT/docs/library.md" | comm -3 - interface)" "" "the page and the header have the same names"
is "$(names "$example" | comm -23 - interface)" "" "the example uses only those"
is "$(grep -o 'orw/[a-z_]*\.h' "$example")" orw/orw.h "through the one header"
# shellcheck disable=SC2046 # the build's options are words
(cd "$ORW_ROOT" && mpicc -E -dD $(tr ' ' '\n' < "$BUILD/flags" | grep '^-I') include/orw/orw.h) | names > declared
is "$(comm -13 declared interface)" "" "which declares them all"
done_testing
