#!/bin/sh
# circles.t - no file needs one that needs it: what each object takes from others, in an order (tsort) that only a circle prevents.
. "$ORW_ROOT/tests/tap.sh"
needs nm tsort

cd "$ORW_ROOT" || exit 2
objects=$(find src experiments -name '*.c' ! -path 'src/tensor/kernels.c' | sed "s,^,$BUILD/obj/,; s,c\$,o,")
# shellcheck disable=SC2086
nm -A -P -g $objects > "$ORW_TEST_TMP/symbols"
status=$?
cd "${ORW_TEST_TMP:?}" || exit 2 # not into the source
is "$status" 0 "every source has an object"
awk '{ sub(/^.*\/obj\//, "", $1); sub(/\.o:$/, "", $1) }
    $3 != "U" { of[$2] = $1; next }
    { user[++uses] = $1; used[uses] = $2 }
    END { for (i = 1; i <= uses; i++) if (used[i] in of && of[used[i]] != user[i]) print user[i], of[used[i]] }' symbols > needs
like "$(cat needs)" '^src/loop/finetune src/loop/round$' "the loop needs its steps"
run tsort needs
is "$err" "" "no file needs one that needs it"
done_testing
