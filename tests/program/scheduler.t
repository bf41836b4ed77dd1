# scheduler.t - --jobs with a driver and an mpirun that only take notes: how cores are divided, failures, signals, the jobs' environment.
. "$ORW_ROOT/tests/tap.sh"
needs bash perl
unset MPIRUN SLURM_JOB_ID SLURM_JOB_NUM_NODES SLURM_STEP_ID PBS_JOBID LSB_JOBID
mkdir bin
export SCHEDULER="$BUILD/bin/finetune" PATH="$PWD/bin:$PATH" RUNS USEFUL=8 COMPLETE=''
cat > bin/mpirun <<'END'
#!/bin/sh
export RANKS=$2
until [ "$1" = ./toy ]; do shift; done
exec "$@"
END
# A run named wait... waits for a signal, and bad and killed wait for that one to have begun.
cat > toy <<'END'
#!/bin/sh
[ ! -e made.rewards ] || USEFUL=${LATER:-$USEFUL}
. "$ORW_ROOT/tests/stub-driver.sh"
job=all
for job; do :; done
trap 'echo "$job" >> saved; exit 75' USR1
[ "$job" != wait-deaf ] || trap '' USR1
env > "environment.$job"
echo "$job:${RANKS:-1}" >> calls
echo $$ > "made.$job"
printf 'data: 9 images\nwarning: of %s' "$job" >&2
case $job in bad | killed) until [ -s made.wait ]; do sleep 0.05; done ;; esac
case $job in
    bad) exit 2 ;;
    killed) kill -9 $$ ;;
    lost) printf '\norw: error: node lost: a cannot reach b\n' >&2; sleep 100 ;;
    wait*) for _ in $(seq 1000); do sleep 0.1; done; exit 9 ;;
esac
END
chmod +x bin/mpirun toy
schedule() { # schedule CORES RUNS
    rm -f calls saved made.*
    RUNS=$2
    run ./toy --jobs "$1"
}
calls() { sort calls | xargs; }

schedule 2 'a b c d'
is "$status $(head -n 1 calls) $(calls)" "0 rewards:2 a:1 b:1 c:1 d:1 rewards:2" "the models first, on all cores; then each run once, on one"
is "$(grep -c '^data: ' tap.err) $(grep -c '^warning: of [a-z]*$' tap.err)" "1 5" "messages arrive whole, and those on the data once"
is "$(grep -h ^ORW_LOCAL_RANK= environment.? | sort -u | xargs)" "ORW_LOCAL_RANK=0 ORW_LOCAL_RANK=1" "runs know their core"
schedule 4 a
is "$(calls)" "all:4" "a single run gets all cores"
schedule 5 'a b'
is "$(calls) $(grep OFFSET environment.b)" "a:3 b:2 rewards:5 ORW_LOCAL_RANK_OFFSET=3" "a few runs share them"
schedule 2 'a b c'
is "$(calls)" "a:2 b:1 c:1 rewards:2" "so does one that would be left over"
COMPLETE='models a c'
schedule 2 'a b c d'
is "$(calls)" "b:1 d:1 rewards:1" "complete runs are not started"
COMPLETE='' USEFUL=2
export LATER=3
schedule 4 a
is "$(calls)" "all:3 rewards:2" "no more ranks than a run can use, which is known once its model is there"
unset LATER
USEFUL=1

schedule 2 'wait bad c'
is "$status $(calls) $(sort -u saved)" "2 bad:1 rewards:1 wait:1 wait" "after a failure the others save their work, and none starts"
schedule 2 'wait killed'
is "$status $(grep -c 'signal' tap.err) $(grep -c 'killed: .*signal 9' tap.err)" "137 1 1" "a run that is killed is named"
run env MPIRUN=mpirun ./toy --jobs 3 lost
is "$status $(tail -n 1 calls)" "76 lost:3" "MPIRUN gets all ranks, and is not waited for once a node is lost"

start() { # start RUN RUN: in the background, until both have begun
    rm -f calls saved made.*
    RUNS="$1 $2 later" perl -e '$SIG{HUP} = "DEFAULT"; exec @ARGV' ./toy --jobs 2 2> errors & # also under nohup
    scheduler=$!
    until [ -s "made.$1" ] && [ -s "made.$2" ]; do sleep 0.05; done
}
in_state() { # in_state RUN PATTERN: waits for it
    for _ in $(seq 300); do
        if { grep -s ^State "/proc/$(cat "made.$1")/status" || echo gone; } | grep -qE "$2"; then return; fi
        sleep 0.1
    done
    return 1
}
for signal in USR1 TERM PIPE HUP; do
    start wait wait2
    kill -s $signal $scheduler
    wait $scheduler
    is "$? $(sort -u saved | xargs) $(grep -c later calls)" "75 wait wait2 0" "SIG$signal reaches all runs, and none starts"
done
start wait wait-deaf
kill -s TERM $scheduler
in_state wait gone && sleep 0.3
kill -s TERM $scheduler
wait $scheduler
is "$? $(sort -u saved)" "75 wait" "a second SIGTERM does not wait for checkpoints"
start wait wait2
kill -s KILL $scheduler
in_state wait 'gone|zombie'
report $? "no run outlives the scheduler"

keepalive() { # keepalive TIMEOUT: interval, probes and idle time, for Open MPI 4 and 5
    ORW_NODE_TIMEOUT=$1 ./toy --jobs 1 2> errors
    sort environment.all | sed -n 's/.*_keepalive_.*=//p' | xargs
}
is "$(keepalive '')" "5 3 10 5 3 10" "by default mpirun misses a host after 25 seconds"
is "$(keepalive 600)" "150 3 300 150 3 300" "never before the ranks do"
is "$(keepalive 0)" "5 3 0 5 3 0" "and not at all with a timeout of 0"

for cores in 0 two 1.5 ''; do fails "jobs: found '$cores'" "--jobs '$cores'" ./toy --jobs "$cores"; done
fails "jobs: .*mpirun" "--jobs under mpirun" env OMPI_COMM_WORLD_SIZE=2 ./toy --jobs 2
fails "no-launcher" "a launcher that is not there" env MPIRUN=no-launcher ./toy --jobs 2
done_testing
