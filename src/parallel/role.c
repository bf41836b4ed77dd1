/* role.c - which variables of launcher and batch system a child process inherits. */
#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/local.h"
#include "task.h"

/* Patterns of names, separated by blanks. Settings such as SLURM_CONF, SLURM_MPI_TYPE and SBATCH_* match none. */
static const char of_site[] = "PMIX_MCA_* PMIX_INSTALL_*";
static const char of_rank[] = "PMI_* PMIX_* SLURM_PMIX_MAPPING_SERV SLURM_PMIXP_* SLURM_PMI2_* MPI_LOCALNRANKS "
                              "MPI_LOCALRANKID MV2_COMM_WORLD_* HYDI_CONTROL_FD";
static const char of_gpu_choice[] = "MPI_LOCALRANKID MV2_COMM_WORLD_LOCAL_RANK"; /* rewards may read them */
static const char of_open_mpi[] =
    "OMPI_COMM_WORLD_* OMPI_WORLD_* OMPI_UNIVERSE_SIZE OMPI_APP_CTX_* OMPI_NUM_APP_CTX "
    "OMPI_FIRST_RANKS OMPI_COMMAND OMPI_ARGV OMPI_FILE_LOCATION OMPI_MCA_ess* "
    "OMPI_MCA_orte_* OMPI_MCA_pmix OMPI_MCA_initial_wdir OMPI_MCA_num_procs PRTE_LAUNCHED";
/* SLURM_STEP_GPUS is not among them: the child still has those. */
static const char of_step[] = "SLURM_STEPID SLURM_STEP_ID SLURM_STEP_NUM_* SLURM_STEP_TASKS_PER_NODE "
                              "SLURM_STEP_NODELIST SLURM_STEP_*_PORT*";
static const char of_job[] =
    "SLURM_JOB* SLURM_ARRAY_* SLURM_STEP* SLURM_HET_* SLURM_*_HET_GROUP_* SLURM_RESTART_COUNT SLURM_EXPORT_ENV "
    "SLURM_MEM_* SLURM_CPU* SLURM_GPU* SLURM_GRES* SLURM_TRES_* SLURM_THREADS_PER_CORE SRUN_CPUS_PER_TASK "
    "SLURM_NTASKS* SLURM_NPROCS SLURM_NNODES SLURM_NODE* SLURM_TASKS_PER_NODE SLURM_DIST* SLURM_OVERCOMMIT "
    "SLURM_HOSTFILE SLURM_PROCID SLURM_LOCALID SLURM_GTIDS SLURM_TASK_PID SLURM_PTY_* SLURM_SRUN_COMM_* "
    "SLURM_LAUNCH_NODE_IPADDR";
static const char of_gpus[] = "CUDA_VISIBLE_DEVICES ROCR_VISIBLE_DEVICES GPU_DEVICE_ORDINAL";

enum { NAME = 256 };

static bool is_one(const char *name, const char *patterns) {
    while (*patterns) {
        char pattern[NAME];
        const size_t length = strcspn(patterns, " ");
        snprintf(pattern, sizeof pattern, "%.*s", (int)length, patterns);
        if (fnmatch(pattern, name, 0) == 0) return true;
        patterns += length + (patterns[length] == ' ');
    }
    return false;
}

/* A folder that is named after a job is removed with it. */
static bool has_number(const char *path, const char *number) {
    for (const char *at = path; (at = strstr(at, number)); at++)
        if (at > path && !isdigit((unsigned char)at[-1]) && !isdigit((unsigned char)at[strlen(number)])) return true;
    return false;
}

static bool describes_job(const char *name) {
    if (!orw_first_variable(ORW_NAMES("SLURM_JOB_ID"))) return false;
    if (is_one(name, of_gpus)) return orw_first_variable(ORW_NAMES("SLURM_JOB_GPUS", "SLURM_STEP_GPUS"));
    if (strcmp(name, "TMPDIR") == 0) return getenv(name) && has_number(getenv(name), getenv("SLURM_JOB_ID"));
    return is_one(name, of_job);
}

/* Without the launcher that sets them, the same names are the user's settings; but a reward's parent has begun MPI. */
static bool is_inherited(orw_role role, const char *name) {
    const char *of_wheel = getenv("ORW_MPI_SETTINGS"); /* packaging/wheel/launcher.py has set these for its own MPI */
    if (role == ORW_ROLE_REWARD && of_wheel && is_one(name, of_wheel)) return false;
    if (is_one(name, of_site) || (role == ORW_ROLE_REWARD && is_one(name, of_gpu_choice))) return true;
    if (is_one(name, of_open_mpi)) return role != ORW_ROLE_REWARD && !getenv("OMPI_COMM_WORLD_SIZE");
    if (is_one(name, of_rank) || is_one(name, of_step)) return role != ORW_ROLE_REWARD && !orw_task_is_launched();
    return role != ORW_ROLE_BATCH_JOB || !describes_job(name);
}

static const char *name_of(const char *entry, char name[NAME]) {
    snprintf(name, NAME, "%.*s", (int)strcspn(entry, "="), entry);
    return name;
}

bool orw_role_inherits(orw_role role, const char *entry) {
    char name[NAME];
    return is_inherited(role, name_of(entry, name));
}

/* The answers depend on the environment, so all are found before it changes. */
void orw_role_assume(orw_role role) {
    size_t count = 0, dropped = 0;
    while (environ[count]) count++;
    ORW_LOCAL(orw_free) char(*names)[NAME] = malloc((count + 1) * sizeof *names);
    if (!names) return;
    for (size_t i = 0; i < count; i++) dropped += !is_inherited(role, name_of(environ[i], names[dropped]));
    for (size_t i = 0; i < dropped; i++) unsetenv(names[i]);
}
