# shellcheck shell=sh
# skips.t - with ORW_ALLOWED_SKIPS, tests/run fails where a test skips for another reason, in whole or in part.
# shellcheck disable=SC2016 # the toy tests expand them
. "$ORW_ROOT/tests/tap.sh"
mkdir -p tree/tests/toy
cp "$ORW_ROOT/tests/run" "$ORW_ROOT/tests/launch" "$ORW_ROOT/tests/tap.sh" "$ORW_ROOT/tests/skipped.awk" tree/tests
toy() { printf '%s\n' '. "$ORW_ROOT/tests/tap.sh"' "$2" done_testing > "tree/tests/toy/$1.t"; }
toy none 'skip_all "no lathe"'
toy some 'is "${ORW_ALLOWED_SKIPS:-}" "" "a test does not inherit it"; skip "no drill"'
allowing() { run env BUILD=none ORW_ALLOWED_SKIPS="$1" tree/tests/run none some; }

allowing 'lathe|drill'
is "$status" 0 "allowed reasons pass"
allowing drill
like "$status $(tail -n 1 tap.out)" '^1 .*none.t: not ok.*no lathe' "a test that is skipped"
allowing lathe
like "$status $(tail -n 1 tap.out)" '^1 .*some.t: not ok.*no drill' "a check that is"
done_testing
