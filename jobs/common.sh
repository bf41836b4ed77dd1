# shellcheck shell=bash
# common.sh - what the three kinds of job share: the site, the launcher, SLURM's warning, going on in the next job. They run in the
# source tree (sbatch --chdir); those of `orw submit` run where it was called, and find the suite by ORW_TREE and ORW_BIN.

export LC_ALL=C # decimal points, one order of names

tree=${ORW_TREE:-}
if [ ! -f "${tree}jobs/site.conf" ]; then
    echo "jobs/site.conf: missing in $PWD, expected sbatch --chdir=SOURCE_TREE, as jobs/submit.sh calls it" >&2
    exit 2
fi
unset CDPATH
# The programs of a wheel work only with its own mpirun, which `orw` has put first on the PATH. A site's launcher or module is another MPI's.
wheel_mpirun=''
[ ! -f "${tree}BUNDLED.md" ] || wheel_mpirun=$(command -v mpirun) || true
. "${tree}jobs/site.sh"
bin=${ORW_BIN:-${BUILD:-build}/bin}
BUILD=${BUILD:-build}
export ORW_NODE_TIMEOUT
if [ -n "$ORW_MODULES" ]; then
    # shellcheck disable=SC2086
    module load $ORW_MODULES
fi
[ -z "$wheel_mpirun" ] || PATH=${wheel_mpirun%/*}:$PATH ORW_LAUNCH='mpirun --bind-to none --oversubscribe'

# The number of an array's last task is the array's own: SLURM knows the task alone by both.
job=$SLURM_JOB_ID
[ -z "${SLURM_ARRAY_JOB_ID:-}" ] || job=${SLURM_ARRAY_JOB_ID}_$SLURM_ARRAY_TASK_ID
say() { TZ=UTC printf '%(%FT%TZ)T job %s: %s\n' -1 "$job" "$*"; }

# SLURM's warning before the time limit comes as USR1, a pre-emption as TERM, which the ranks may have got already. Passing on USR1
# for both never counts as the second TERM, at which a program leaves at once.
. "${tree}scripts/attend.sh"
pass_on() {
    asked_to_stop
    say "$1: the ranks are asked to save what they have"
}
trap 'pass_on USR1' USR1
trap 'pass_on TERM' TERM

# work DRIVER ARGUMENT...: on all ranks of the job, to the end of the job. The driver `orw` is `orw run`.
work() {
    local status=0
    if [ "$1" = orw ]; then set -- "$bin/orw" run "${@:2}"; else set -- "$bin/$1" "${@:2}"; fi
    say "start ${SLURM_RESTART_COUNT:-0}, $SLURM_NTASKS ranks: $*"
    attend_through "$ORW_LAUNCH" "$@" --jobs "$SLURM_NTASKS" || status=$?
    [ $signals -eq 0 ] || status=1
    case $status in
        0) say "complete" ;;
        1) tell_one "$@" ;;
        75) go_on_later ;;
        76 | 205) go_on_later "a node was lost" ;; # 205: mpirun of Open MPI 4 has missed it first
        *) say "failed, status $status"; exit "$status" ;;
    esac
}

# 1 is the program's status where something that it checks does not hold, and the launchers' own for whatever fails; after a signal no
# status can be trusted. The question needs no launcher.
tell_one() {
    if "$@" --complete > /dev/null; then
        say "complete; if something that the experiment checks does not hold, see above and the report"
    elif [ $signals -gt 0 ]; then
        go_on_later
    else
        say "failed, status 1"
        exit 1
    fi
}

# Interrupted, with a checkpoint. Whoever pre-empted the job has requeued it already; whoever cancelled it wants it gone.
go_on_later() { # go_on_later [WHY]
    local why=${1:-interrupted} state='' pause
    for pause in 2 4 8 0; do # at a time limit many ask at once
        state=$(scontrol show job --oneliner "$job" | sed -n 's/.* JobState=\([A-Z_]*\).*/\1/p') || true
        [ -z "$state" ] || break
        sleep $pause
    done
    if [ "$state" != RUNNING ]; then
        say "$why, and ${state:-unknown}: not requeued here"
    elif [ "${SLURM_RESTART_COUNT:-0}" -ge "$ORW_RESTARTS" ]; then
        say "$why for the $((SLURM_RESTART_COUNT + 1)). time, expected at most ORW_RESTARTS = $ORW_RESTARTS; submit again to go on"
    else
        say "$why: requeued"
        scontrol requeue "$job" || say "cannot be requeued; submit again to go on"
    fi
    exit 75
}
