# submit.t - what jobs/submit.sh asks of SLURM, and what a job does with the answers of its program: SLURM and the programs are stand-ins
# that write down what they were called with.
. "$ORW_ROOT/tests/tap.sh"

needs bash flock
here=$PWD
mkdir -p fake build/bin
PATH=$here/fake:$PATH
export SCHEDULER="$BUILD/bin/finetune"
ln -s "$BUILD/bin/orw" build/bin
BUILD=$here/build
export PATH BUILD here
for variable in ORW_PARTITION ORW_ACCOUNT ORW_RANKS ORW_RANKS_PER_NODE ORW_TIME ORW_WARNING ORW_RESTARTS ORW_AT_ONCE ORW_SBATCH ORW_LAUNCH; do
    unset $variable
done

# sbatch: one line per call in calls, the job in queue as squeue prints it. A file no-sbatch-NAME makes a job of that name fail.
cat > fake/sbatch << 'END'
#!/bin/sh
for word in "$@"; do
    case $word in
        --job-name=*) name=${word#*=} ;;
        --comment=*) comment=${word#*=} ;;
        --array=*) tasks=${word##*-}; tasks=${tasks%\%*} ;;
    esac
done
if [ -e "$here/no-sbatch-$name" ]; then
    echo "sbatch: error: Batch job submission failed: Invalid account or account/partition combination specified" >&2
    exit 1
fi
id=$(($(cat "$here/last" 2> /dev/null || echo 100) + 1))
echo $id > "$here/last"
env > "$here/inherited"
echo "$*" >> "$here/calls"
for task in $(seq ${tasks:-1}); do echo "$id|${tasks:+$task}|$comment" >> "$here/queue"; done
printf '\nWelcome to cluster 2\nquota: 12 of 100 GB\n%s;two\nBye\n' $id
END
cat > fake/squeue << 'END'
#!/bin/sh
[ ! -e "$here/no-squeue" ] || { echo "slurm_load_jobs error: Unable to contact slurm controller" >&2; exit 1; }
# The jobs are in a hidden partition, of the cluster $at.
case " $* " in *" --all "*) ;; *) exit ;; esac
case " $* " in *" ${at:+--clusters=$at }"*) ;; *) exit ;; esac
[ -z "${SQUEUE_STATES:-}${SQUEUE_PARTITION:-}" ] || exit 0
cat "$here/queue" 2> /dev/null || true
END
cat > fake/sinfo << 'END'
#!/bin/sh
case "$*" in
    *'%N %c %m'*) cat "$here/nodes" 2> /dev/null ;;
    *'%h'*) echo "long* ${oversubscribe:-NO}" ;;
    *'%l'*) cat "$here/limit" 2> /dev/null ;;
    *--partition=long*) echo long ;;
    *--partition=*) ;;
    *) printf 'long\nshort\n' ;;
esac
END
cat > fake/scancel << 'END'
#!/bin/sh
echo "$*" >> "$here/cancelled"
END
cat > fake/scontrol << 'END'
#!/bin/sh
case $1 in
    show) echo "JobId=7 JobName=x JobState=$(cat "$here/state") Reason=None" ;;
    *) echo "$*" >> "$here/requeued" ;;
esac
END
cat > fake/launcher << 'END'
#!/bin/sh
case "$1 $2" in "-n 2") ;; *) exit 9 ;; esac
if [ -e "$here/deaf" ]; then # as a launcher that is only starting
    trap '' USR1
    touch "$here/waiting"
    sleep 1
    trap - USR1
    rm "$here/waiting"
fi
shift 2
exec "$@"
END
# The program: a sweep of three, and complete where a file says so.
cat > build/bin/target_image << 'END'
#!/bin/sh
sweep=
if [ -e "$here/broken" ]; then # as MPI does where it cannot start, or worse
    case " $* " in
        *" $(cat "$here/broken") "*)
            [ ! -e "$here/says" ] || echo "orte_init failed" >&2
            exit "$(cat "$here/broken-status")" ;;
    esac
fi
for word in "$@"; do
    case $word in
        --jobs) . "$ORW_ROOT/tests/stub-driver.sh" ;;
        --plan) planning=yes ;;
        --cost) costing=yes ;;
        --complete) asked=yes ;;
        sweep.orw=* | sweep.seeds=*) sweep=$sweep$word ;;
        rewards) sweep=models ;;
        pretrain.wrong=*) echo "orw: error: --set: unknown key 'pretrain.wrong'" >&2; exit 2 ;;
    esac
done
row() { # row STAGE NAME-IN-complete REFERENCE OPTIONS
    grep -q -x -e "$2" "$here/complete" && state=complete || state=missing
    printf 'target_image\t%s\tjob\t%s\t-\t%s\t4\t-\t%s\t%s\t%s\t%s\ttarget_image%s\n' "$1" $state "${useful:-4}" "${lacking:--}" "$3" "$steps" "$4" \
        "${costing:+$(sed -n "$((rows + 1))p" "$here/cost" 2> /dev/null)}"
    rows=$((rows + 1))
}
if [ -n "$planning" ]; then
    read -r steps < "$here/steps"
    [ -z "$costing" ] || [ -e "$here/cost" ] || echo "warning: the plan lacks costs" >&2
    row models models - '--stage rewards'
    while read -r line; do
        name=
        for word in $line; do case $word in sweep.orw=* | sweep.seeds=*) name=$name$word ;; esac; done
        case $word in */*) reference=${word%alpha*} ;; *) reference=base ;; esac
        row finetune "$name" "$reference" "$line"
    done < "$here/runs"
    exit
fi
[ "${asked:-}" != yes ] || { grep -q -x -e "$sweep" "$here/complete" || exit 3; exit 0; }
echo "$*" >> "$here/worked"
if [ -e "$here/waits" ]; then
    trap 'exit 75' USR1
    touch "$here/waiting"
    for _ in $(seq 200); do sleep 0.05; done
    exit 9
fi
exit "$(cat "$here/status")"
END
cat > build/bin/theory << 'END'
#!/bin/sh
. "$ORW_ROOT/tests/stub-driver.sh"
END
chmod +x fake/* build/bin/*
line() { printf -- '--set sweep.orw=%s --set sweep.offline= --set sweep.seeds=%s\n' "$1" "$2"; }
{ line 0 1; line 0.3 1; line 0.3 2; } > runs
echo 8 > steps
: > complete

submit() { bash "$ORW_ROOT/jobs/submit.sh" smoke --only target_image --out out "$@"; }
forget() {
    rm -rf out queue calls last cancelled
    : > complete
}
calls() { wc -l 2> /dev/null < calls || echo 0; }
call() { sed -n "$1p" calls; }

# ---- queued jobs are seen, whatever the user has told SLURM's programs

twice() { # twice NAME SETTING...
    name=$1
    shift
    for _ in 1 2; do run env "$@" bash "$ORW_ROOT/jobs/submit.sh" smoke --only target_image --out out; done
    is "$status $(calls)" "0 3" "submitting twice $name"
    forget
}
twice "where squeue is narrowed" SQUEUE_STATES=R SQUEUE_PARTITION=short
twice "to another cluster" at=far ORW_SBATCH='--qos=long -M far'
twice "with a comment of the site's" ORW_SBATCH=--comment=project
like "$err" "warning: .*--comment in ORW_SBATCH is overridden" "which is said to be overridden"

# ---- from inside a job

outer='SLURM_JOB_ID=99 SLURM_MEM_PER_NODE=9 SLURM_CPU_BIND=mask_cpu:0x4 SLURM_ARRAY_JOB_ID=98 SLURM_RESTART_COUNT=3 SLURM_NTASKS_PER_NODE=1
    SLURM_TRES_PER_TASK=cpu=4 SLURM_STEP_NUM_TASKS=2 PMIX_RANK=0 SLURM_JOB_GPUS=3 CUDA_VISIBLE_DEVICES=3 TMPDIR=job.99'
settings='SLURM_CONF=slurm.conf SLURM_MPI_TYPE=pmix PMIX_MCA_gds=hash SBATCH_QOS=long'
inherited() { for pair in $1; do grep -x -F "$pair" inherited; done | paste -sd ' '; }
# shellcheck disable=SC2086
run env $outer $settings bash "$ORW_ROOT/jobs/submit.sh" smoke --only target_image --out out
is "$status $(inherited "$outer")" "0 " "jobs inherit nothing that describes the submitter's job"
is "$(inherited "$settings")" "$settings" "but the user's settings"
forget

# ---- the cost comes first

# Of each job: core-seconds, seconds on each rank, longest piece and update, MiB per rank, scores not counted, MiB per node, gradients.
cost() { printf '\t3600\t0\t1\t1\t100\t0\t0\t0\n\t360000\t900\t%s\t%s\t1000\t%s\t%s\t0\n' "$1" "$2" "$3" "${4:-0}" > cost; }
asks() { # asks MEMORY NAME OPTION...
    memory=$1 name=$2
    shift 2
    run submit "$@"
    is "$status $(grep -o -E -e '--mem(-per-cpu)?=[^ ]*( --ntasks-per-node=[0-9]*)?' calls | paste -sd ' ')" "0 $memory" "$name" || tap_show errors "$err"
    forget
}
cost 10 10 0
asks "--mem-per-cpu=1628M --mem-per-cpu=1628M" "models and runs ask for the estimate and half as much again"
like "$(printf '%s\n' "$out" | sed -n 2p)" "^# target_image  *2  *4  *102  *25.3 h  *1000$" "jobs, ranks, core-hours, the longest job, memory"
ORW_SBATCH=--mem=1G asks "--mem=1G --mem=1G --mem=1G" "the site's own request wins"
printf 'long* a 32 8000\n' > nodes
for option in --cpus-per-task=8 '-c2 --mem-bind=local --exclusive=user -c 8'; do
    ORW_SBATCH=$option asks "--mem-per-cpu=204M --mem-per-cpu=204M" "$option: a rank's memory is divided among its CPUs"
done
ORW_SBATCH=--exclusive asks "--mem=6512M --mem=6512M" "whole nodes are asked for the memory of their ranks"
printf 'long* a 32 5000\nlong* b 32 5000\n' > nodes
oversubscribe=EXCLUSIVE ORW_SBATCH='-p long' asks "--mem=3256M --ntasks-per-node=2 --mem=3256M --ntasks-per-node=2" \
    "also where the partition gives only whole nodes; ranks that one cannot hold are spread"
printf 'long* a 8 5000\nshort a 8 5000\nshort b 8 99000\n' > nodes
asks "--mem-per-cpu=1000M --mem-per-cpu=1000M" "no more than the partition has"
printf 'long* a 8 1\n' > nodes
asks "" "none where SLURM does not know its nodes' memory"
printf 'long* a 8 2500\nlong* b 1 2500\n' > nodes
fails "found 4 ranks of 1000 MiB, expected at most the 3 that" "ranks that do not fit" submit
cost 10 10 0 3000
printf 'long* a 8 7000\n' > nodes
asks "" "what ranks share counts once for each node"
ORW_RANKS_PER_NODE=4 asks "--mem-per-cpu=1750M --mem-per-cpu=1750M" "and is divided where their number is known"
rm nodes
cost 10 10 77
asks "" "nor for a reward's own program"
like "$out" "the reward's program, for 77 samples" "which is said not to be counted"
cost 300 10 0
fails "takes 300 s, expected less than the 300 s of ORW_WARNING" "a piece that cannot be saved in time" submit
ORW_TIME=2-00 asks "--mem-per-cpu=1628M --mem-per-cpu=1628M" "unless the job ends before its limit"
cost 10 1000 0
fails "takes 500 s" "an update goes by the ranks" submit --ranks 2
cost 10 2000 0
ORW_TIME=1:00:00 useful=64 fails "takes 500 s" "but no more of them than shards" submit --ranks 64
echo 'long* 4:00:00' > limit
fails "ORW_TIME: found '08:00:00', expected at most the partition's 4.0 h" "more time than the partition gives" submit
rm limit cost
asks "" "an estimate that fails"
like "$out" "cost failed, so no memory is asked for: .*cost" "is said to"
lacking="one two" fails "none of one two; .*data/fetch" "all missing downloads are named" submit

# ---- refusals: one line, status 2, nothing touched

fails 'no profile' "no profile" bash "$ORW_ROOT/jobs/submit.sh" --out out
fails 'two profiles, smoke and quick' "two profiles" bash "$ORW_ROOT/jobs/submit.sh" smoke quick --out out
fails 'experiments/\*/nosuch.conf: none found' "an unknown profile" bash "$ORW_ROOT/jobs/submit.sh" nosuch --out out
fails 'experiments/nosuch/smoke.conf: none found' "an unknown experiment" submit --only nosuch
fails 'unknown option --dryrun' "a misspelt option" submit --dryrun
fails "partition: found 'nosuch', expected one of: long short" "an unknown partition" submit --partition nosuch
fails "ORW_RANKS: found 'many'" "ranks that are no number" submit --ranks many
fails "ORW_TIME: found '00:09:59', expected at least twice the 300 seconds" "no more time than the warning takes" env ORW_TIME=00:09:59 ORW_WARNING=300 bash "$ORW_ROOT/jobs/submit.sh" smoke --out out
fails "target_image: --set: unknown key 'pretrain.wrong'" "a key that the program does not know" submit --set pretrain.wrong=1
fails "missing, expected it built" "a program that is not built" env BUILD=/nowhere bash "$ORW_ROOT/jobs/submit.sh" smoke --out out
fails "/dev/null/out: .*expected a folder" "no folder for the results" bash "$ORW_ROOT/jobs/submit.sh" smoke --only target_image --out /dev/null/out
touch no-squeue
fails "squeue: .*Unable to contact" "SLURM does not answer" submit
rm -r no-squeue out
echo --plan > broken
for answer in 0 1 134; do
    echo $answer > broken-status
    fails "target_image: no answer to --plan" "no plan, status $answer" submit
done
touch says
echo 1 > broken-status
fails "target_image: orte_init failed" "what the program said last is passed on" submit
rm broken broken-status says
[ ! -e out ] && [ ! -e calls ]
report $? "nothing was written, nothing submitted"

# ---- dry run

run submit --dry-run
is "$status:$(printf '%s\n' "$out" | grep -c '^sbatch ')" 0:3 "--dry-run prints three calls"
[ ! -e out ] && [ ! -e calls ]
report $? "and does nothing"
if ! PATH=${PATH#*:} command -v sbatch > /dev/null; then
    run env PATH="${PATH#*:}" bash "$ORW_ROOT/jobs/submit.sh" smoke --only target_image --out out --partition any --dry-run
    is "$status:$(printf '%s\n' "$out" | grep -c '^sbatch ')" 0:3 "also where there is no SLURM"
fi

is "$(useful=48 submit --ranks 64 --dry-run | grep -c -e "--ntasks=48 ")" 2 "as many ranks as the plan has a use for"

# ---- the chain

run submit --ranks 64
is "$status:$(calls)" 0:3 "a chain of three: $err"
like "$(call 1)" "--job-name=orw-smoke-target_image-models .* jobs/models.sbatch target_image experiments/target_image/smoke.conf $here/out\$" "models"
unlike "$(call 1)" "--dependency" "wait for nothing"
like "$(call 2)" "--dependency=afterok:101 .*--array=1-3 jobs/runs.sbatch target_image" "three runs wait for them"
like "$(call 3)" "--dependency=afterok:101:102 .* jobs/figures.sbatch smoke $here/out\$" "figures wait for all"
is "$(grep -c -e '--requeue .*--open-mode=append .*--signal=B:USR1@300' calls)" 3 "all are warned and can be requeued"
is "$(grep -c -e '--ntasks=4 ' calls)" 2 "no more ranks than shards"
is "$(printf '%s\n' "$out" | sed -n 's/^\(10[0-9_0-9.\[-]*\]*\) .*/\1/p' | paste -sd ' ')" "101 102_[1-3] 103" "the ids are printed"
plan=$(call 2 | sed 's/.* //')
is "$(cat "$plan")" "$(cat runs)" "task N finds its run in line N of the plan"

run submit
is "$status:$(calls)" 0:3 "once more: nothing new"
is "$(printf '%s\n' "$out" | grep -c 'queued before')" 3 "the chain is recognised"
echo 9 > steps
fails "job 10[12] is queued for it with other settings" "other settings in the same place: refused" submit
echo 8 > steps

line 0 2 >> runs
run submit
is "$status:$(calls)" 0:5 "the sweep has grown: an array and figures more"
is "$(cat "$(call 4 | sed 's/.* //')")" "$(line 0 2)" "for the new run alone"
like "$(call 4)" "--dependency=afterok:101 " "which waits for the models in the queue"
like "$(call 5)" "--dependency=afterok:101:104,afterany:102:103 " "figures once more, after the others, of which some run may have failed"

# ---- what is complete

forget
{ echo models; echo sweep.orw=0sweep.seeds=1; echo sweep.orw=0.3sweep.seeds=2; } > complete
run submit
is "$status:$(calls)" 0:2 "models are there: an array and figures"
unlike "$(call 1)" "--dependency" "that wait for nothing"
is "$(cat "$(call 1 | sed 's/.* //')")" "$(line 0.3 1; line 0 2)" "only what is not complete"
sed -i '/|1|/d' queue
echo sweep.orw=0.3sweep.seeds=1 >> complete
run submit
is "$status:$(calls)" 0:2 "one task is done, the other one queued: nothing new"
sed -i '/runs/d' queue
run submit
is "$(cat "$(call 3 | sed 's/.* //')")" "$(line 0 2)" "a task that went without its result is submitted again"
rm queue
echo sweep.orw=0sweep.seeds=2 >> complete
touch out/report.html
run submit
is "$status:$out" "0:$here/out: everything is complete, nothing to submit" "all is there"

# ---- groups with models of their own

forget
mv runs sweep
echo '--run p/alpha0-seed1' > runs
run submit
echo '--run q/alpha0-seed1' >> runs
run submit
like "$(call 4)" "-models .*--dependency=afterany:101:102 " "a queued job for the models of one group does not serve another, whose job waits for all before"
like "$(call 5)" "-runs .*--dependency=afterok:104,afterany:101 " "and its runs wait for that"
echo '--run q/alpha0.5-seed2' >> runs
run submit
like "$(call 7)" "-runs .*--dependency=afterok:104," "another alpha or seed needs no other models"
sed -i '/:models/d' queue
echo '--run q/pretrain.updates3-alpha0-seed1' >> runs
run submit
like "$(call 9)" "-models .*--dependency=afterany:102:105:107 " "new models wait for the arrays that are at work"
echo models > complete
echo '--run r/alpha0-seed1' > runs
run submit
like "$(call 12)" "-runs .*--dependency=afterany:109 " "runs that have their models do not start beside a job for others"
mv sweep runs
forget
mkdir -p out/target_image/runs
echo sweep.orw=0sweep.seeds=1 > complete
run submit
is "$(cat "$(call 2 | sed 's/.* //')")" "$(sed 1d runs)" "where some models are missing, a complete run is not submitted"

# ---- the site

forget
ORW_ACCOUNT=mine ORW_TIME=01:00:00 ORW_WARNING=60 ORW_RANKS_PER_NODE=2 ORW_AT_ONCE=5 ORW_SBATCH='--qos=low --mem=1G' run submit --partition long --set a.b=c
is "$(grep -c -e '--time=01:00:00 --signal=B:USR1@60 .*--partition=long --account=mine .*--qos=low --mem=1G' calls)" 3 "partition, account, time and the rest"
like "$(call 2)" "--ntasks-per-node=2 .*--array=1-4%5 .* --set a.b=c\$" "ranks per node, tasks at a time, a key for the program"
forget
touch no-sbatch-orw-smoke-target_image-runs
quietly() { submit > cost.txt; }
fails "orw-smoke-target_image-runs: Batch job submission failed: Invalid account" "SLURM refuses a job" quietly
is "$(cat cancelled)" 101 "what was submitted before it is cancelled"
rm no-sbatch-*
forget
run bash "$ORW_ROOT/jobs/submit.sh" smoke --only theory --out out
like "$(call 1)" "jobs/runs.sbatch theory experiments/theory/smoke.conf $here/out -\$" "without a sweep, one job does it all"

# ---- inside a job

cat > fake/job << 'END'
#!/bin/sh
cd "$ORW_ROOT" || exit 9
export ORW_LAUNCH=launcher SLURM_JOB_ID=7 SLURM_NTASKS=2
[ "$1" != runs ] || export SLURM_ARRAY_JOB_ID=7 SLURM_ARRAY_TASK_ID=2
script=jobs/$1.sbatch
shift
exec bash "$script" target_image some.conf out "$@"
END
chmod +x fake/job
attempt() { # attempt STATUS JOBSTATE: a job whose program ends so
    rm -f worked requeued
    echo "$1" > status
    echo "$2" > state
    run job models
}
attempt 0 RUNNING
is "$status:$(cat worked)" "0:some.conf --out out --stage rewards" "the program is called"
attempt 1 RUNNING
is "$status:$(cat requeued 2> /dev/null)" "1:" "status 1 of a launcher that failed ends the job"
echo models > complete
attempt 1 RUNNING
is "$status" 0 "where the results are complete, it is a check that does not hold: for the report"
: > complete
attempt 2 RUNNING
is "$status:$(cat requeued 2> /dev/null)" "2:" "an error ends the job"
attempt 75 RUNNING
is "$status:$(cat requeued)" "75:requeue 7" "interrupted: requeued"
attempt 76 RUNNING
is "$status:$(cat requeued)" "75:requeue 7" "a node was lost: requeued"
cat > function.conf << 'END'
words=(one 'two three')
helper() { echo "${words[1]}, $1 $2, $OMPI_MCA_oob_tcp_keepalive_probes probes"; }
launcher() { helper "$@"; echo 'orw: error: node lost: a cannot reach b' >&2; sleep 20; }
END
rm requeued
run env ORW_SITE="$here/function.conf" job models
like "$out" "^two three, -n 2, 3 probes" "a launcher may be a function of the site, with its variables and the keepalive"
is "$status:$(cat requeued)" "75:requeue 7" "a lost node is noticed under it too"
echo 'ORW_LAUNCH="printenv MPIRUN"' > wrapper.conf
like "$(MPIRUN=theirs ORW_SITE=$here/wrapper.conf job models)" '^theirs$' "a launcher finds the user's MPIRUN"
attempt 75 PENDING
is "$status:$(cat requeued 2> /dev/null)" "75:" "pre-empted: SLURM has done so"
attempt 75 CANCELLED
is "$status:$(cat requeued 2> /dev/null)" "75:" "cancelled: stays so"
SLURM_RESTART_COUNT=100
export SLURM_RESTART_COUNT
attempt 75 RUNNING
is "$status:$(cat requeued 2> /dev/null)" "75:" "not for ever"
unset SLURM_RESTART_COUNT
echo 0 > status
rm worked
run job runs "$here/runs"
is "$(cat worked)" "some.conf --out out $(line 0.3 1) --shared" "an array's task does its line"
echo 75 > status
run job runs "$here/runs"
is "$status:$(cat requeued)" "75:requeue 7_2" "interrupted, it is requeued alone"
sed -i '2,$d' runs
run job runs "$here/runs"
is "$status" 2 "a line that is not there"
interrupted() { # interrupted SIGNAL COMMAND...: $status of a job that gets the signal once its program waits
    signalled=$1
    shift
    "$@" > job.log 2>&1 &
    victim=$!
    while [ ! -e waiting ] && kill -0 $victim 2> /dev/null; do sleep 0.05; done
    kill -"$signalled" $victim
    status=0
    wait $victim || status=$?
}
for signal in USR1 TERM; do
    rm -f requeued waiting
    touch waits
    echo RUNNING > state
    interrupted $signal job models
    is "$status:$(cat requeued)" "75:requeue 7" "SIG$signal is passed on, the program saves and the job is requeued"
    rm -f requeued waiting
    touch deaf
    interrupted $signal job models
    is "$status:$(cat requeued)" "75:requeue 7" "SIG$signal that the launcher loses is sent again"
    rm -f requeued waiting deaf
    echo models > complete
    interrupted $signal job models
    is "$status:$(cat requeued 2> /dev/null)" "0:" "whatever the launcher's status, what is complete after SIG$signal is complete"
    : > complete
done
rm -f waits waiting

# the figures' job, with a reproduce.sh that draws until it is stopped
mkdir tree
cp -r "$ORW_ROOT/jobs" "$ORW_ROOT/scripts" tree
cat > tree/reproduce.sh << 'END'
#!/bin/sh
trap 'exit 75' USR1
touch "$here/waiting"
for _ in $(seq 200); do sleep 0.05; done
END
chmod +x tree/reproduce.sh
cat > fake/figures << 'END'
#!/bin/sh
cd "$here/tree" && SLURM_JOB_ID=7 exec bash jobs/figures.sbatch smoke out
END
chmod +x fake/figures
interrupted USR1 figures
is "$status:$(cat requeued)" "75:requeue 7" "the figures' job is requeued, too"

if [ -w /dev/full ]; then
    for script in jobs/submit.sh reproduce.sh; do
        said=$("$ORW_ROOT/$script" --help 2>&1 > /dev/full)
        is "$?:$(printf '%s\n' "$said" | wc -l)" 2:1 "$script --help to a full disk: $said"
    done
fi
done_testing
