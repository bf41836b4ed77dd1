#!/bin/sh
# abi.t - a program that was linked against liborw.so.N runs on every later liborw.so.N. Structures, constants and functions may be added;
# those in the record of that number stay as they are. A change to one of them needs a new number in the Makefile and a new record.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
needs perl readelf nm
[ "$(getconf LONG_BIT)" = 64 ] || skip_all "the record is of 64-bit machines"
export LC_ALL=C
library=$(grep -o 'liborw\.so\.[0-9][0-9]*' "$ORW_ROOT/Makefile" | sort -u)
record=$ORW_ROOT/tests/install/$library.abi
exists "$record" "the interface of $library is recorded (scripts/abi.pl)" || done_testing
broken() { "$ORW_ROOT/scripts/abi.pl" "$1" "$BUILD" | comm -13 - "$record"; }

is "$(broken "$ORW_ROOT/include")" "" "all that $library has promised holds"

cp -R "$ORW_ROOT/include" changed
sed -i 's/^    bool frozen; /    bool frozen, fits_in_padding; /' changed/orw/model.h
sed -i 's/^    ORW_ERR_INTERNAL /    ORW_ERR_NEW, &/; s/^double orw_seconds/float orw_seconds/' changed/orw/base.h
echo 'struct orw_new { int harmless; };' > changed/orw/new.h
is "$(broken changed | cut -d : -f 1 | xargs)" "constant ORW_ERR_INTERNAL structure orw_parameter symbol orw_seconds" \
    "a renumbered constant, one more member and another result type are noticed; a new structure is allowed"
done_testing
