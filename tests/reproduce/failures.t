# failures.t - tests/run in a tree of its own: its output ends with the checks that failed and the comments around them.
# shellcheck disable=SC2016 # the toy tests expand them
. "$ORW_ROOT/tests/tap.sh"

mkdir -p tree/tests/toy tree/scratch
cp "$ORW_ROOT/tests/run" "$ORW_ROOT/tests/launch" "$ORW_ROOT/tests/tap.sh" "$ORW_ROOT/tests/skipped.awk" tree/tests
toy() { printf '%s\n' '. "$ORW_ROOT/tests/tap.sh"' "$2" done_testing > "tree/tests/toy/$1.t"; }
ending_of() { tree/tests/run "$@" 2>&1 | sed '1,/^Skipped:/d'; }
toy bad 'is 1 2 two; is 3 3 three; echo "# between two that pass"; is 4 4 four; echo "# ahead of five"; is 5 6 five'
toy good 'echo "# of another test"; is 1 1 one'
toy long 'is "$(seq 100)" 4 lines'
toy wide 'like "begin $(seq 200 | xargs) end" other line'
toy none 'skip_all "no lathe"'
toy some 'is 1 1 one; skip "no drill"; skip "no drill"'

found=$(tree/tests/run good none some 2>&1)
is "$? $(printf '%s\n' "$found" | tail -n 1 | tr -c '0-9' ' ' | xargs)" "0 1 3 2" "tests that pass end with the counts of skipped programs and checks"
like "$(printf '%s\n' "$found" | sed '1,/^Result: PASS/d' | xargs)" 'none.t.*no lathe.*some.t.*no drill' "after the result and the reasons"
TMPDIR=scratch tree/tests/run bad > /dev/null 2>&1
is "$? $(ls tree/scratch)" "1 " "a check that fails gives status 1, and no scratch folder stays"
toy tidy 'is "$(find "$ORW_TEST_TMP/.." -maxdepth 1 -type d -name "tests_*" | wc -l)" 1 alone'
JOBS=1 tree/tests/run good tidy > /dev/null 2>&1
is $? 0 "a test's scratch folder is gone when the next test starts"
is "$(ending_of bad good)" "tests/toy/bad.t: not ok 1 - two
#   found: 1
#   expected: 2
# ahead of five
tests/toy/bad.t: not ok 4 - five
#   found: 5
#   expected: 6" "the failed checks follow the result, with their comments and no others"
is "$(ending_of long | sed '1d; s/^# *//' | xargs)" "found: 1 2 3 4 ... 98 99 100 expected: 4" "of many lines both ends stay"
like "$(ending_of wide)" '^#   found: begin 1 2 .* \.\.\. .* 200 end$' "and of a long one"

done_testing
