# A disk that fails at eight operations of a run, one in each eighth of it, leaves no wrong result behind: `make faults`, in short. What is saved
# by itself meets every failure in tests/store/test_faults.c.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/experiments/driver.sh"

needs h5diff bash "${CC:-cc}"
! grep -q fsanitize "$BUILD/flags" || skip_all "a sanitizer's library must be loaded before any other"
FAULTS=8 FAULTS_DIR=$PWD/faults
export FAULTS FAULTS_DIR
ordeal dev/faults.sh "eight operations failed, and no result is wrong" \
    "^8 operations failed: [1-9][0-9]* were errors and the run went on afterwards" "some of them were errors"
FAULTS=some run "$ORW_ROOT/scripts/dev/faults.sh"
is "$status" 2 "a number of operations that is none is refused"
done_testing
