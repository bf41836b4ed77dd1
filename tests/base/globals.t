#!/bin/sh
# globals.t - the library has no writable static variables but those of globals.txt.
. "$ORW_ROOT/tests/tap.sh"
needs nm

# Constant tables of pointers lie in .data.rel.ro. Compilers number a function's variables (name.1) or prefix them
# (function.name), and add symbols of their own for exceptions and sanitizers.
(cd "$ORW_ROOT/src" && find . -name '*.c*' ! -path './cli/*') | sed 's,^\./,,; s,\.c[a-z]*$,,' > sources
(cd "$BUILD/obj/src" && find . -name '*.o' -exec nm -A -f sysv {} +) | awk -F ' *[|:] *' '
    NR == FNR { source[$0]; next }
    $NF ~ /^(\.[st]?(data|bss)|\*COM)/ && $NF !~ /\.rel\.ro/ && $2 !~ /^(__|DW\.|[.$]|$)/ {
        gsub(/^\.\/|\.o$/, "", $1)
        sub(/\.[0-9]+$/, "", $2)
        sub(/^.*\./, "", $2)
        if ($1 in source) print $1, $2
    }' sources - > found
is "$(grep -c -x 'base/error last_error' found)" 1 "variables are found"
is "$(grep -v -x -F -f "$ORW_ROOT/tests/base/globals.txt" found)" "" "each is listed with its reason"
done_testing
