/* task.c - who has started this process, and how many others with it. A launcher's variables pass through shells and
 * scripts, so a process that has them need not be one of its ranks. */
#include "task.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/cgroup.h"
#include "base/local.h"
#include "parallel.h"

/* Every list has mpirun before SLURM, which may have started mpirun's daemon. MPICH's may tell only its node's ranks.
 */
#define SIZES       "OMPI_COMM_WORLD_SIZE", "MV2_COMM_WORLD_SIZE", "PMI_SIZE", "MPI_LOCALNRANKS", "SLURM_STEP_NUM_TASKS"
#define MPI_RANKS   "OMPI_COMM_WORLD_RANK", "PMIX_RANK", "PMI_RANK"
#define LOCAL_RANKS "OMPI_COMM_WORLD_LOCAL_RANK", "MPI_LOCALRANKID", "MV2_COMM_WORLD_LOCAL_RANK", "PALS_LOCAL_RANKID"

const char *orw_first_variable(const char *const *names) {
    for (; *names; names++) {
        const char *value = getenv(*names);
        if (value && *value) return *names;
    }
    return NULL;
}

int orw_first_number(const char *const *names) {
    const char *name = orw_first_variable(names);
    return name ? atoi(getenv(name)) : 0;
}

/* ---------------------------------------------------------------- SLURM's steps --------------------------------- */

static bool is_in_step(void) {
    return orw_first_variable(ORW_NAMES("SLURM_STEP_ID", "SLURM_STEPID", "SLURM_STEP_NUM_TASKS"));
}

static bool is_srun_innermost(void) {
    return is_in_step() &&
           !orw_first_variable(ORW_NAMES("OMPI_COMM_WORLD_SIZE", "MV2_COMM_WORLD_SIZE", "MPI_LOCALNRANKS"));
}

/* The process that SLURM has started: this one, or a shell or script in front of it. */
static int task_process(void) {
    const int told = orw_first_number(ORW_NAMES("SLURM_TASK_PID"));
    return told > 0 ? told : getpid();
}

static bool is_wrapped(void) {
    return task_process() != getpid();
}

typedef struct command_line {
    char words[1024]; /* each ends with a zero byte */
    size_t length;    /* 0: it cannot be read */
} command_line;

static command_line command_of(int process) {
    command_line line = {.length = 0};
    FILE *file = fopen(ORW_FORMAT("/proc/%d/cmdline", process), "re");
    if (!file) return line;
    line.length = fread(line.words, 1, sizeof line.words - 1, file);
    fclose(file);
    return line;
}

/* A shell with neither script nor command reads what is typed. */
static bool is_interactive_shell(int process) {
    const command_line line = command_of(process);
    const size_t name = strlen(line.words);
    if (name < 2 || strcmp(line.words + name - 2, "sh") != 0) return false;
    for (size_t at = name + 1; at < line.length; at += strlen(line.words + at) + 1)
        if (line.words[at] != '-') return false;
    return true;
}

/* The name that SLURM gives a script is lost by `exec`, and the parent "slurmstepd: [7.batch]" may be hidden. */
static bool is_batch_script(int process) {
    static const char script[] = "/slurm_script";
    const int parent = (int)orw_number_in_file(ORW_FORMAT("/proc/%d", process), "status", "PPid:");
    const command_line own = command_of(process), above = command_of(parent);
    return memmem(own.words, own.length, script, sizeof script) || strstr(above.words, ".batch]");
}

/* A batch job has the variables of the step that it was submitted from. The shell of `srun -n 2 --pty bash` is task 0
 * of two, but task 1 has long ended. */
static bool only_inherits_step(void) {
    return is_batch_script(task_process()) ||
           (is_wrapped() && getenv("SLURM_PTY_PORT") && is_interactive_shell(task_process()));
}

bool orw_allocation_is_task(void) {
    return is_in_step() && !only_inherits_step();
}

/* Open MPI aborts in a step without PMI, and in the second program that a task's script starts. */
bool orw_task_is_alone_in_step(void) {
    if (!is_srun_innermost()) return false;
    const bool can_join = !is_wrapped() && orw_first_variable(ORW_NAMES(MPI_RANKS));
    return only_inherits_step() || (orw_task_self().size == 1 && !can_join);
}

/* ---------------------------------------------------------------- any launcher ---------------------------------- */

bool orw_task_is_launched(void) {
    return is_in_step() || orw_first_variable(ORW_NAMES(SIZES, MPI_RANKS));
}

orw_task_info orw_task_self(void) {
    const int size = orw_first_number(ORW_NAMES(SIZES));
    return (orw_task_info){.rank = orw_first_number(ORW_NAMES(MPI_RANKS, "SLURM_PROCID")),
                           .size = size > 1 ? size : 1,
                           .local_rank = orw_first_number(ORW_NAMES(LOCAL_RANKS, "ORW_LOCAL_RANK", "SLURM_LOCALID")) +
                                         orw_first_number(ORW_NAMES("ORW_LOCAL_RANK_OFFSET")),
                           .size_variable = orw_first_variable(ORW_NAMES(SIZES))};
}

bool orw_comm_is_first(void) {
    return orw_first_number(ORW_NAMES(MPI_RANKS)) == 0;
}

bool orw_task_has_other_runs(void) {
    return orw_first_variable(ORW_NAMES("ORW_LOCAL_RANK", "SLURM_ARRAY_TASK_ID"));
}

/* A script under srun may give each task its own work. If it does not, the lock on the results keeps them apart. */
orw_status orw_task_check_single(const char *what) {
    const int size = orw_task_self().size;
    const bool by_srun = is_srun_innermost();
    if (size == 1 || (by_srun && (is_wrapped() || only_inherits_step()))) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: starts its own ranks; found %d %s in front, expected %s", what, size,
                     by_srun ? "tasks of srun" : "ranks of mpirun",
                     by_srun ? "one, as in srun -n 1 -c CORES" : "no launcher");
}
