# shellcheck shell=bash
# environment.sh - for a submitter that is itself inside a job. sbatch hands the whole environment on, and srun would take what describes
# the submitter's job for options of its own. Settings such as SLURM_CONF, SLURM_MPI_TYPE and SBATCH_* stay.

describes_job() { # describes_job VARIABLE
    case $1 in
        SLURM_JOB* | SLURM_ARRAY_* | SLURM_STEP* | SLURM_HET_* | SLURM_*_HET_GROUP_* | SLURM_RESTART_COUNT | SLURM_EXPORT_ENV) ;;
        SLURM_MEM_* | SLURM_CPU* | SLURM_GPU* | SLURM_GRES* | SLURM_TRES_* | SLURM_THREADS_PER_CORE | SRUN_CPUS_PER_TASK) ;;
        SLURM_NTASKS* | SLURM_NPROCS | SLURM_NNODES | SLURM_NODE* | SLURM_TASKS_PER_NODE | SLURM_DIST* | SLURM_OVERCOMMIT | SLURM_HOSTFILE) ;;
        SLURM_PROCID | SLURM_LOCALID | SLURM_GTIDS | SLURM_TASK_PID | SLURM_PTY_* | SLURM_SRUN_COMM_* | SLURM_LAUNCH_NODE_IPADDR) ;;
        PMIX_MCA_* | PMIX_INSTALL_*) false ;;
        PMI_* | PMIX_* | SLURM_PMIX_MAPPING_SERV | SLURM_PMIXP_* | SLURM_PMI2_*) ;;
        CUDA_VISIBLE_DEVICES | ROCR_VISIBLE_DEVICES | GPU_DEVICE_ORDINAL) [ -n "${SLURM_JOB_GPUS:-}${SLURM_STEP_GPUS:-}" ] ;;
        TMPDIR) [[ $TMPDIR/ == *[!0-9]"$SLURM_JOB_ID"[!0-9]* ]] ;; # a folder that is removed with the job
        *) false ;;
    esac
}

forget_outer_job() {
    local name names=()
    [ -n "${SLURM_JOB_ID:-}" ] || return 0
    for name in $(compgen -e); do
        if describes_job "$name"; then names+=("$name"); fi
    done
    unset "${names[@]}"
}
