/* allocation.h - what batch system, container and launcher give this process, and what its children inherit of that.
 * Only src/parallel reads their variables; scripts ask `orw info`. Nothing here is collective or needs MPI. */
#ifndef ORW_PARALLEL_ALLOCATION_H
#define ORW_PARALLEL_ALLOCATION_H

#include <sched.h>

#include "base/base.h"

/* ---------------------------------------------------------------- the allocation -------------------------------- */

/* The cores of this machine that the process may keep busy: the least of its affinity mask, its control group's quota,
 * and the CPUs of its SLURM job on this node, or of its task in a job step. At least 1. */
int orw_allocation_cores(void);
/* Does a batch system reserve them? */
bool orw_allocation_is_reserved(void);
/* May mpirun place ranks on other machines? */
bool orw_allocation_spans_nodes(void);
/* Is this process a task of srun, or started by one, so that it has a part of the job on this node? A batch script
 * and an interactive shell have the whole job. */
bool orw_allocation_is_task(void);

/* ---------------------------------------------------------------- this process in it ---------------------------- */

/* As the innermost launcher tells it. Without one, the process is rank 0 of 1. */
typedef struct orw_task_info {
    int rank, size;
    int local_rank;            /* on this node, counted through all runs that --jobs makes side by side */
    const char *size_variable; /* where `size` comes from; NULL: nowhere */
} orw_task_info;
orw_task_info orw_task_self(void);
/* Is this run one of several that --jobs or a job array makes at the same time? */
bool orw_task_has_other_runs(void);
/* For a command that starts its own ranks, which the message calls `what`: ORW_ERR_INPUT if a launcher has started the
 * same command several times. */
orw_status orw_task_check_single(const char *what);

/* mpirun binds a rank to one core, and whatever the rank starts inherits that. Between these two calls this thread may
 * use all of its launcher's cores, if the ranks leave some idle or OMP_NUM_THREADS asks for more than the rank has. */
typedef struct orw_binding {
    bool loosened;
    cpu_set_t before;
} orw_binding;
orw_binding orw_binding_loosen(void);
void orw_binding_restore(const orw_binding *binding);

/* ---------------------------------------------------------------- its children ---------------------------------- */

/* No child takes over its parent's place among the ranks of a launcher, which MPI would try to join. */
typedef enum orw_role {
    ORW_ROLE_PROGRAM,  /* one of ours, or its launcher; it keeps the job and the user's settings of MPI */
    ORW_ROLE_REWARD,   /* a user's program; it also loses what MPI_Init has set in the parent */
    ORW_ROLE_BATCH_JOB /* sbatch; it also loses the job, which srun would take for options of its own */
} orw_role;
/* Does a child inherit this entry, NAME=VALUE, of the environment? */
bool orw_role_inherits(orw_role role, const char *entry);
/* Unsets all else. Not thread-safe. */
void orw_role_assume(orw_role role);

#endif
