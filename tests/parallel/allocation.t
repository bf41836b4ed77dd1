# shellcheck shell=sh disable=SC2046,SC2086,SC2016 # lists of variables; commands for other shells
# allocation.t - the cores of a job or container, and what children inherit of a launcher. SLURM is only its variables here.
. "$ORW_ROOT/tests/tap.sh"
needs bash perl
unset MPIRUN PBS_JOBID LSB_JOBID $(env | sed -n 's/^\(SLURM_[A-Z_]*\)=.*/\1/p')
orw=$BUILD/bin/orw
job='SLURM_JOB_ID=7 SLURM_JOBID=7 SLURM_NODELIST=localhost SLURM_JOB_NUM_NODES=1 SLURM_TASKS_PER_NODE=1 SLURM_CPUS_ON_NODE=2'
step="$job SLURM_STEP_ID=0 SLURM_STEPID=0 SLURM_STEP_NUM_TASKS=1 SLURM_PROCID=0"
pmix='PMIX_RANK=0 PMIX_NAMESPACE=slurm.pmix.7.0 PMIX_SERVER_TMPDIR=gone'
# What stands between SLURM and a command: nothing, a task's script, a batch script without and with exec, a shell that is typed into.
task() { sh -c 'SLURM_TASK_PID=$$ exec env "$@"' sh "$@"; }
echo 'SLURM_TASK_PID=$$ env "$@"; exit' | tee script > slurm_script
script() { sh ./script "$@"; }
batch() { sh ./slurm_script "$@"; }
executed() { perl -e '$0 = "slurmstepd: [7.batch]"; exit !!system @ARGV' sh -c 'SLURM_TASK_PID=$$ exec env "$@"' sh "$@"; }
typed() { echo "SLURM_TASK_PID=\$\$ SLURM_PTY_PORT=1 env $(printf "'%s' " "$@"); exit" | bash; }

# ---- cores

cores() { "$@" "$orw" info --cores; }
all=$(cores env)
is "$(cores taskset -c "$(taskset -pc $$ | sed 's/.*[ ,-]//')")" 1 "no more cores than the affinity mask has"
is "$(cores env OMP_NUM_THREADS=1 SLURM_CPUS_ON_NODE=99999) $(cores env SLURM_CPUS_ON_NODE=) $(cores env SLURM_CPUS_ON_NODE=-1)" "$all $all $all" \
    "whatever variables say"
if [ "$all" -ge 2 ]; then
    is "$(cores env $job SLURM_CPUS_ON_NODE=1 SLURM_JOB_CPUS_PER_NODE=2,1)" 1 "a job has its CPUs on this node"
    is "$(cores env 'SLURM_JOB_CPUS_PER_NODE=1(x2)')" 1 "the shell of salloc those on the first"
    is "$(cores batch $job SLURM_CPUS_PER_TASK=1)" 2 "a batch script has those of all tasks"
    is "$(cores task $step SLURM_CPUS_PER_TASK=1) $(cores task $step)" "1 2" "a task those that it has asked for, or else its step's"
    is "$(cores script $step SLURM_STEP_NUM_TASKS=2)" 1 "unless it shares them"
    is "$(cores typed $step SLURM_STEP_NUM_TASKS=2) $(cores batch $step SLURM_STEP_NUM_TASKS=2)" "2 2" \
        "an interactive shell is no such task, nor is a job that it submits"
    is "$(SLURM_CPUS_ON_NODE=1 bin=$BUILD/bin bash -c '. "$ORW_ROOT/scripts/stage-times.sh"; cores')" 1 "reproduce.sh asks orw"
else
    skip "one core"
fi

# quota FILE=TEXT...: the cores of a process whose control groups have these files.
quota() {
    rm -rf groups && mkdir -p groups/cpu/pod/own groups/pod/own groups/other
    for file; do echo "${file#*=}" > "groups/${file%%=*}"; done
    cores unshare -rm sh -c 'mount --bind groups /sys/fs/cgroup && mount --bind member /proc/$$/cgroup && exec "$@"' sh
}
printf '%s\n' 3:cpuset:/other 2:cpuacct,cpu:/pod/own 0::/pod/own > member
if [ "$all" -ge 2 ] && quota > /dev/null 2>&1; then
    is "$(quota 'cpu.max=100000 100000') $(quota 'pod/own/cpu.max=100000 50000')" "1 2" "a container's quota counts"
    is "$(quota 'pod/cpu.max=190000 100000' 'pod/own/cpu.max=400000 100000')" 1 "so does that of a group above, rounded down"
    is "$(quota 'cpu.max=20000 100000')" 1 "but not to nothing"
    is "$(quota cpu/pod/cpu.cfs_quota_us=100000 cpu/pod/cpu.cfs_period_us=100000)" 1 "also in version 1"
    mask=$(env -u OMP_NUM_THREADS -u OMP_THREAD_LIMIT nproc)
    [ "$(quota 'cpu.max=max 100000' 'other/cpu.max=1 1' cpu/cpu.cfs_quota_us=-1 cpu/cpu.cfs_period_us=100000)" -ge "$mask" ]
    report $? "groups without a quota, and those of others, take nothing away"
else
    skip "one core, or no mount namespace (unshare -rm)"
fi
fails "--cores" "a question stands alone" "$orw" info --cores file

# ---- commands that start their own ranks

for command in "tune a b" "run $ORW_ROOT/examples/digits.conf --set no.key=1 --jobs 2" "reproduce --profile none"; do
    fails "2 tasks of srun" "orw ${command%% *} as the first of two tasks" task $step SLURM_STEP_NUM_TASKS=2 "$orw" $command --out none
done
fails "2 tasks of srun" "as the second, under PMI" task $step SLURM_STEP_NUM_TASKS=2 PMI_SIZE=2 PMI_RANK=1 "$orw" tune a b --out none
fails "2 ranks of mpirun" "under an mpirun in a task" script $step OMPI_COMM_WORLD_SIZE=2 "$orw" tune a b --out none
[ ! -e none ]
report $? "nothing was written"
like "$(task $step SLURM_STEP_NUM_TASKS=2 "$orw" tune --help)" '^usage' "help is given all the same"

# A driver and an mpirun that note their environments.
mkdir bin
export SCHEDULER="$BUILD/bin/finetune" RUNS=a USEFUL=2 COMPLETE=''
printf '#!/bin/sh\necho "$*" >> launched\nuntil [ "$1" = ./toy ]; do shift; done\nexec "$@"\n' > bin/mpirun
printf '#!/bin/sh\ncase " $* " in *" --jobs "*) ;; *) env >> noted ;; esac\n. "$ORW_ROOT/tests/stub-driver.sh"\n' > toy
chmod +x bin/mpirun toy
PATH=$PWD/bin:$PATH
schedule() { : > noted && : > launched && run "$@"; }
noted() { for name; do grep -q "^$name=" noted && echo "$name"; done | xargs; }

RUNS='a b'
schedule task $step $pmix PMIX_MCA_gds=hash OMPI_MCA_orte_tmpdir_base=. SLURM_STEP_GPUS=0 ./toy --jobs 2
is "$status $(noted SLURM_STEP_ID SLURM_STEPID SLURM_STEP_NUM_TASKS PMIX_RANK PMIX_NAMESPACE)" "0 " "no child takes itself for the step's task"
kept='SLURM_JOB_ID SLURM_STEP_GPUS PMIX_MCA_gds OMPI_MCA_orte_tmpdir_base'
is "$(noted $kept)" "$kept" "the job and the user's settings stay"
RUNS=a
schedule script $step SLURM_STEP_NUM_TASKS=2 ./toy --jobs 1
is "$status $(noted SLURM_JOB_ID)$(cat launched)" "0 SLURM_JOB_ID" "a task's script may make a run of its own, and one rank needs no mpirun"
schedule env OMPI_COMM_WORLD_SIZE=1 OMPI_UNIVERSE_SIZE=1 OMPI_MCA_ess=pmi $pmix ./toy --jobs 2
is "$status $(noted OMPI_COMM_WORLD_SIZE OMPI_UNIVERSE_SIZE OMPI_MCA_ess PMIX_RANK)" "0 " "an mpirun of one rank is left behind too"
schedule task $step SLURM_JOB_NUM_NODES=2 ./toy --jobs 2
is "$(noted OMPI_MCA_ras)" OMPI_MCA_ras "a task's ranks stay on its node"
schedule batch $step SLURM_JOB_NUM_NODES=2 PMI_NO_FORK=1 ./toy --jobs 2
is "$status $(noted OMPI_MCA_ras)" "0 " "those of a batch script do not"
schedule executed $step SLURM_JOB_NUM_NODES=2 SLURM_STEP_NUM_TASKS=2 ./toy --jobs 2
is "$status $(noted OMPI_MCA_ras)" "0 " "nor those of a command that it executes, whatever step it was submitted from"
schedule env $job PMI_NO_FORK=1 ./toy --jobs 1
is "$(noted PMI_NO_FORK)" PMI_NO_FORK "without a launcher, its variables are the user's"

# ---- programs that begin MPI, and their rewards

run task $step "$BUILD/tests/parallel/test_end"
is "$status" 0 "the single task of a step without PMI runs alone" || tap_show stderr "$err"
run script $step $pmix "$BUILD/tests/parallel/test_end"
is "$status" 0 "so does what its script starts, of which only one could join" || tap_show stderr "$err"

printf '#!/bin/sh\nenv > noted\nexec perl "$ORW_ROOT/tests/reward/child.pl"\n' > reward && chmod +x reward
schedule task $step $pmix SLURM_STEP_NUM_TASKS=2 PMIX_RANK=1 MPI_LOCALRANKID=1 "$orw" score --reward command:./reward --dataset sprites:1:2
is "$status $(noted SLURM_STEP_ID PMIX_RANK SLURM_JOB_ID MPI_LOCALRANKID) $(grep ^ORW_RANK noted)" "0 SLURM_JOB_ID MPI_LOCALRANKID ORW_RANK=1" \
    "a reward knows its job and rank, but could not join the step"

# ---- jobs that are submitted from here; tests/jobs/submit.t has the rest

outer() { env -u TMPDIR $job "$@" "$orw" info --job-variables | grep -v ^SLURM_ | xargs; }
is "$(outer TMPDIR=/tmp/job.7/a) $(outer TMPDIR=/tmp/job.77)$(outer TMPDIR=/tmp/job.17)" "TMPDIR " "a folder that ends with the job is not handed on"
is "$(outer CUDA_VISIBLE_DEVICES=1)" "" "GPUs that the user has chosen are"
done_testing
