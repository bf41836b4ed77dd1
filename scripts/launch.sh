# launch.sh - how reproduce.sh calls the launcher; attend.sh waits for it.
# shellcheck shell=bash

# Ranks that wait leave their core to others where it may not be theirs alone, as outside a batch system's allocation.
prepare_launcher() {
    if [ -z "${SLURM_JOB_ID:-}${PBS_JOBID:-}${LSB_JOBID:-}" ]; then
        export OMPI_MCA_mpi_yield_when_idle="${OMPI_MCA_mpi_yield_when_idle:-1}"
    fi
    # A launcher's ranks have a pipe for standard error, and may still rewrite their line of progress on our terminal.
    if [ -t 2 ] && ORW_TERMINAL=$(tty <&2); then export ORW_TERMINAL; else unset ORW_TERMINAL; fi
    if [ "$(id -u)" = 0 ]; then export OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1; fi
}

# Of a configuration as --print-config has it: the fewest shards of the whole or of a run of its sweeps, which is the most ranks.
fewest_shards() { tr -d "\"'" | grep -oE 'shards *= *[0-9][0-9, ]*' | sed 's/.*= *//' | tr -s ', ' '\n' | grep . | sort -n | head -n 1 || true; }

# Options of mpirun by which ranks are not bound to cores, as several jobs on one machine would all be to its first ones. MPICH's knows none.
mpirun_options() {
    # Open MPI counts cores where nproc counts hardware threads.
    if mpirun --version 2>&1 | grep -q 'Open MPI'; then echo '--bind-to none --oversubscribe'; fi
}

launcher_name() { awk '{ print $1; exit }' <<< "${MPIRUN:-mpirun}"; }

need_launcher() {
    command -v "$(launcher_name)" > /dev/null ||
        die "$(launcher_name): not found, expected MPI's launcher: install or load it, or name another, as in MPIRUN='srun --mpi=pmix'"
}

# mpirun answers Ctrl-C by killing its ranks, also where it was started with SIGINT ignored; a blocked signal never arrives. It has to
# arrive where mpirun is started by a script or another program: that would die of our SIGUSR1, and leave the job running.
can_block_ctrl_c() {
    local launcher
    launcher=$(command -v "$(launcher_name)")
    case $launcher in */mpirun | */mpiexec) ;; *) return 1 ;; esac
    head -c 4 "$launcher" | grep -aq ELF && perl -MPOSIX -e 1 2> /dev/null
}

sees_ctrl_c=no # of the launcher at work
# shellcheck disable=SC2016,SC2034 # Perl's variables; attend reads wrapper, the trap of INT sees_ctrl_c
launch() { # launch RANKS PROGRAM ARGUMENT...
    local ranks=$1 wrapper=() sees_ctrl_c=yes
    shift
    if can_block_ctrl_c; then
        wrapper=(perl -MPOSIX -e 'sigprocmask SIG_BLOCK, POSIX::SigSet->new(SIGINT); exec { $ARGV[0] } @ARGV; die "$ARGV[0]: $!\n"' --)
        sees_ctrl_c=no
    fi
    if [ -n "${MPIRUN:-}" ]; then
        # shellcheck disable=SC2086
        attend USR1 $MPIRUN -n "$ranks" "$@"
        return
    fi
    # shellcheck disable=SC2046
    through without_mpirun mpirun -n "$ranks" $(mpirun_options) "$@"
}

# through FILTER COMMAND...: attends to the command, its standard error through the filter.
through() {
    local status=0 filter=$1
    shift
    exec 3> >(trap '' INT TERM USR1; $filter >&2)
    filter=$!
    attend USR1 "$@" 2>&3 3>&- || status=$?
    exec 3>&-
    # What it said last belongs before what we say next; but a rank that outlives mpirun keeps the pipe open.
    for _ in {1..20}; do
        kill -0 "$filter" 2> /dev/null || break
        sleep 0.05
    done
    return $status
}

# Without Open MPI's paragraphs on a program that ended with a status of its own: the program has said why. Those on a rank that died stay.
# Also without its note on SIGUSR1, by which we ask for a checkpoint.
without_mpirun() {
    sed -u -e "/: Forwarding signal $(kill -l USR1) to job/d" -e '/^-\{70,\}$/{N;/\n\(Primary job  *terminated normally\|\(mpirun\|prterun\) detected that one or more processes exited with non-zero\)/!b;:skip;N;/\n-\{70,\}$/!b skip;d}'
}
