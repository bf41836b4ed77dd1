#!/bin/sh
# nodes.t - jobs of jobs/submit.sh on a SLURM of two nodes that split, crash and run out of time end with the bits of one rank.
# `make check-nodes` runs this.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
# shellcheck source=tests/jobs/slow/hosts.sh
. "$ORW_ROOT/tests/jobs/slow/hosts.sh"
needs ip bridge unshare nsenter h5diff
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
[ "$(id -u)" = 0 ] || skip_all "network namespaces need root"
trap hosts_stop EXIT
trap 'exit 130' INT TERM HUP
hosts_start
case $? in
    1) skip_all "no cluster: $cluster_why" ;;
    2) report 1 "$cluster_why"; done_testing; exit 1 ;;
esac

export ORW_RANKS=2 ORW_RANKS_PER_NODE=1 ORW_WARNING=60 ORW_NODE_TIMEOUT=6
login() { hosts_run head "$@"; }
within() { # within SECONDS COMMAND...
    limit=$(($(date +%s) + $1))
    shift
    until "$@"; do
        [ "$(date +%s)" -lt $limit ] || return 1
        # A requeued job would wait for two minutes, and a node that was down for its administrator.
        for waiting in $(login squeue -h -r -t PD -o '%A %r' | sed -n 's/ BeginTime$//p'); do login scontrol update JobId="$waiting" StartTime=now; done 2> /dev/null
        sleep 1
    done
}
said() { [ "$(cat "$results"/jobs/*-runs-*.out 2> /dev/null | grep -c "$1")" -ge "${2:-1}" ]; }
saved() { [ -n "$(find "$results/finetune/runs" -name checkpoint.h5 -newer began 2> /dev/null)" ]; }
idle() { [ -z "$(login squeue -h)" ]; }
logs() { tap_show logs "$(tail -n 12 "$results"/jobs/*.out)" queue "$(login squeue)"; }

# The reward waits while the file `hold` exists, so a run lasts as long as the test needs it.
cat > reward.py << END
import os
import time


def reward(images):
    if os.path.exists("$PWD/fail"):
        raise RuntimeError("the program's own error")
    time.sleep(1 if os.path.exists("$PWD/hold") else 0)
    return images.mean(axis=(1, 2, 3))
END
cat > two.conf << END
reward = python:reward.py
[experiment]
driver = finetune
[data]
set = none
[base]
init = digits-latent
[solver]
steps = 2
[finetune]
rounds = 200
updates_per_round = 1
batch = 8
[evaluate]
every = 200
count = 4
[checkpoint]
rounds = 1
[parallel]
shards = 2
piece = 2
[run.orw]
method = orw
alpha = 0.3
seed = 1
END
run "$BUILD/bin/orw" run two.conf --out alone
is "$status" 0 "one rank, undisturbed" || tap_show errors "$err"

begin() { # begin OUT VARIABLE=VALUE...: a run is under way
    results=$1
    shift
    touch hold began
    run login env "$@" "$ORW_ROOT/jobs/submit.sh" two.conf --out "$results"
    within 120 saved
    report $? "$results: a run is under way on two nodes" || { tap_show errors "$err"; logs; }
}
goes_on() { # goes_on STARTS
    within 180 said "goes on at round" "$1" && touch began && within 60 saved
    report $? "and goes on" || logs
}
finish() {
    rm hold
    within 240 idle
    is "$? $("$ORW_ROOT/scripts/same-results.sh" alone/finetune "$results/finetune" 2>&1)" "0 " "$results: ends with the same bits" || logs
    exists "$results/report.html" "and a report"
}
split() {
    hosts_isolate on
    within 20 said 'a node was lost: requeued'
    report $? "the nodes lose each other: the job is requeued" || logs
    hosts_isolate off
}

begin srun
split
goes_on 1
hosts_crash node2
within 20 said 'a node was lost: requeued' 2
report $? "a node crashes: the job is requeued" || logs
hosts_boot node2
goes_on 2
# SLURM warns a job whose limit has come near, by the signal that it was submitted with.
login scontrol update JobId="$(login squeue -h -t R -o %A)" TimeLimit=2
within 150 said 'interrupted: requeued'
report $? "at the time limit it is requeued" || logs
said 'error: .*reward.py'
is $? 1 "the reward outlives the warning" || logs
finish

begin mpirun 'ORW_LAUNCH=mpirun --bind-to none'
split
goes_on 1
finish

begin failing
touch fail
within 90 idle
is "$? $(grep -c 'failed, status 2' failing/jobs/*-runs-*.out) $(grep -c requeued failing/jobs/*-runs-*.out)" "0 1 0" "the program's own error is not requeued" || logs
done_testing
