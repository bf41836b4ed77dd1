# shellcheck shell=sh
# interface.t - orw.h declares the functions that docs/library.md names and no others, and the library hides the rest.
. "$ORW_ROOT/tests/tap.sh"
export LC_ALL=C
names() { grep -ohE '\b(orw|ORW)_\w+' "$@" | sort -u; }
cc -E -dD -P "$ORW_ROOT/include/orw/orw.h" > header
names header > declared
names "$ORW_ROOT/docs/library.md" > shown
{ grep -v '^#' header | grep -oE '\borw_\w+\(' | tr -d '(' && echo orw_finetune_tables; } | sort -u > symbols

is "$(comm -23 shown declared)" "" "the header has all that the page names"
is "$(comm -23 symbols shown)" orw_finetune_tables "the page names every function of the header"
is "$(names "$ORW_ROOT/tests/install/toy.c" | comm -23 - shown)" "" "the example uses only those"
readelf --wide --symbols "$BUILD/liborw.a" | awk '$5 == "GLOBAL" && $6 == "DEFAULT" && $7 != "UND" && $8 !~ /^__odr_asan/ { print $8 }' | sort -u > exported
# Under the sanitizers, src/parallel/comm.c replaces dlclose.
if nm "$BUILD/liborw.a" 2> /dev/null | grep -q __asan_init; then echo dlclose | sort -o symbols - symbols; fi
is "$(comm -3 symbols exported)" "" "the library exports them and nothing else"
is "$(cd "$ORW_ROOT/include" && find . -type f | sort | xargs)" "./orw/orw.h ./orw/reward_plugin.h" "two headers are public"
done_testing
