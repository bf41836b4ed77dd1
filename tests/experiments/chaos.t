# A run that is killed eight times, at random moments, on changing numbers of ranks, ends like one that never was: `make chaos`, in short.
. "$ORW_ROOT/tests/tap.sh"
. "$ORW_ROOT/tests/experiments/driver.sh"

needs h5diff mpirun bash
KILLS=8 CHAOS=$PWD/chaos
export KILLS CHAOS
ordeal dev/chaos.sh "eight kills, and every run ended with the same results" "^8 kills, [1-9][0-9]* complete runs" "all of them were made"
KILLS=many run "$ORW_ROOT/scripts/dev/chaos.sh"
is "$status" 2 "a number of kills that is none is refused"
done_testing
