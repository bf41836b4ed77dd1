#!/bin/sh
# abi.t - a program that was linked against liborw.so.N runs on every later liborw.so.N. Structures, constants and functions may be added,
# with their lines in the record of that number; those in it stay as they are.
# A change to one of them needs a new number in the Makefile and a new record.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
needs perl readelf nm
[ "$(getconf LONG_BIT)" = 64 ] || skip_all "the record is of 64-bit machines"
export LC_ALL=C
library=$(grep -o 'liborw\.so\.[0-9][0-9]*' "$ORW_ROOT/Makefile" | sort -u)
record=$ORW_ROOT/tests/install/$library.abi
exists "$record" "the interface of $library is recorded (scripts/dev/abi.pl)" || done_testing
interface() { "$ORW_ROOT/scripts/dev/abi.pl" "$1" "$BUILD" > now; }
broken() { comm -13 now "$record"; }
unrecorded() { comm -23 now "$record"; }
names() { cut -d : -f 1 | xargs; }

interface "$ORW_ROOT/include"
is "$(broken)" "" "all that $library has promised holds"
is "$(unrecorded)" "" "all that is public is in the record (scripts/dev/abi.pl include build > tests/install/$library.abi)"

cp -R "$ORW_ROOT/include" changed
sed -i 's/^    bool frozen; /    bool frozen, fits_in_padding; /' changed/orw/model.h
sed -i 's/^    ORW_ERR_INTERNAL /    ORW_ERR_NEW, &/; s/^double orw_seconds/float orw_seconds/' changed/orw/base.h
printf 'struct orw_new { int harmless; };\nint orw_npy_read(void);\n' > changed/orw/new.h # the library has it, in private
interface changed
is "$(broken | names)" "constant ORW_ERR_INTERNAL structure orw_parameter symbol orw_seconds" \
    "a renumbered constant, one more member and another result type are noticed; additions break nothing"
like "$(unrecorded | names)" "structure orw_new .*symbol orw_npy_read" "but are missed in the record"
done_testing
