#!/bin/sh
# weights_of_others.t - weights and adapters as trainers save them give the numbers of a clean file, or one line that says why not.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
needs python3
"$BUILD/tests/cli/test_fixture" . || { report 1 "the fixture's files"; done_testing; }
exec python3 "$ORW_ROOT/tests/cli/weights_of_others.py"
