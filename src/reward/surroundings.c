/* surroundings.c - the environment and the cores of a reward of the user's. */
#include "surroundings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "orw/local.h"
#include "orw/private/context.h"
#include "orw/tabular.h"

#define LIST(...) ((const char *const[]){__VA_ARGS__, NULL})

static bool begins_with_one(const char *text, const char *const *starts) {
    for (; *starts; starts++)
        if (strncmp(text, *starts, strlen(*starts)) == 0) return true;
    return false;
}

/* The first of these variables that is set; else 0. */
static int number_in(const char *const *names) {
    for (; *names; names++)
        if (getenv(*names)) return atoi(getenv(*names));
    return 0;
}

orw_status orw_reward_copy_columns(const orw_reward_host *host, char **columns) {
    const orw_context *context = orw_context_of(host->config);
    if (context && context->columns) {
        ORW_LOCAL(orw_columns_destroy) orw_columns *own = NULL;
        ORW_CALL(orw_columns_parse(context->columns, &own));
        ORW_CALL(orw_rewards_name_columns(own->count, own->names));
    }
    const char *value = getenv("ORW_COLUMNS");
    *columns = value ? strdup(value) : NULL;
    return *columns || !value ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for the names of columns");
}

orw_status orw_reward_export_columns(const char *columns) {
    const char *value = getenv("ORW_COLUMNS");
    const bool same = value && columns ? strcmp(value, columns) == 0 : value == columns;
    return same ? ORW_OK : orw_rewards_name_columns(columns != NULL, &columns); /* setenv is not thread-safe */
}

/* Without what a launcher says to this process, Open MPI's ranks by settings of its own, too: a child that is an MPI
 * program itself is none of ours. Nor is it told LOCAL_RANK, on which PyTorch's libraries look for their peers. Python
 * holds back what is printed to a pipe until there is a lot of it: what does not belong among the answers is to be seen
 * at the first trial, not after hours. */
char **orw_reward_environment(const char *scratch, const char *columns) {
    enum { TEXT = 32, ADDED = 5 };
    const char *const *dropped = LIST(
        "PMIX_", "PMI_", "OMPI_COMM_WORLD_", "OMPI_WORLD_", "OMPI_UNIVERSE_SIZE=", "OMPI_APP_CTX_",
        "OMPI_NUM_APP_CTX=", "OMPI_FIRST_RANKS=", "OMPI_COMMAND=", "OMPI_ARGV=", "OMPI_FILE_LOCATION=", "OMPI_MCA_ess",
        "OMPI_MCA_orte_", "OMPI_MCA_initial_wdir=", "OMPI_MCA_num_procs=", "PRTE_LAUNCHED=", "HYDI_CONTROL_FD=",
        "ORW_RANK=", "ORW_LOCAL_RANK=", "ORW_SCRATCH=", "ORW_COLUMNS=");
    /* mpirun before SLURM, which may have started mpirun's daemon; runs side by side are told by who starts them. */
    const int rank = number_in(LIST("OMPI_COMM_WORLD_RANK", "PMIX_RANK", "PMI_RANK", "SLURM_PROCID"));
    const int local = number_in(LIST("OMPI_COMM_WORLD_LOCAL_RANK", "MPI_LOCALRANKID", "MV2_COMM_WORLD_LOCAL_RANK",
                                     "PALS_LOCAL_RANKID", "ORW_LOCAL_RANK", "SLURM_LOCALID"));
    size_t count = 0, kept = 0;
    while (environ[count]) count++;
    const size_t names = columns ? strlen(columns) : 0;
    char **own = malloc((count + ADDED + 1) * sizeof *own + ADDED * TEXT + strlen(scratch) + names);
    if (!own) return NULL;
    char *texts = (char *)(own + count + ADDED + 1);
    for (size_t i = 0; i < count; i++)
        if (!begins_with_one(environ[i], dropped)) own[kept++] = environ[i];
    snprintf(own[kept++] = texts, TEXT, "ORW_RANK=%d", rank);
    snprintf(own[kept++] = texts + TEXT, TEXT, "ORW_LOCAL_RANK=%d", local + number_in(LIST("ORW_LOCAL_RANK_OFFSET")));
    if (!getenv("PYTHONUNBUFFERED")) own[kept++] = strcpy(texts + 2 * TEXT, "PYTHONUNBUFFERED=1");
    if (*scratch) snprintf(own[kept++] = texts + 3 * TEXT, TEXT + strlen(scratch), "ORW_SCRATCH=%s", scratch);
    if (columns) snprintf(own[kept++] = texts + 4 * TEXT + strlen(scratch), TEXT + names, "ORW_COLUMNS=%s", columns);
    own[kept] = NULL;
    return own;
}

/* The nearest ancestor that is mpirun or its daemon, whose cores are the job's; 0: none. SLURM's daemon is not looked
 * for: it has the cores of other jobs, too, and srun --cpus-per-task says what a rank gets. */
static pid_t find_launcher(void) {
    int process = getppid();
    for (int generation = 0; generation < 8 && process > 0; generation++) {
        char path[32], name[32];
        int parent;
        snprintf(path, sizeof path, "/proc/%d/stat", process);
        FILE *file = fopen(path, "re");
        const bool known = file && fscanf(file, "%*d (%31[^)]) %*c %d", name, &parent) == 2;
        if (file) fclose(file);
        if (!known) break;
        if (begins_with_one(name, LIST("mpirun", "mpiexec", "orte", "prte", "hydra_pmi"))) return process;
        process = parent;
    }
    return 0;
}

orw_binding orw_binding_loosen(void) {
    static pid_t launcher = -1;
    orw_binding binding = {.loosened = false};
    cpu_set_t all;
    const int ranks = number_in(LIST("OMPI_COMM_WORLD_LOCAL_SIZE", "MPI_LOCALNRANKS"));
    if (ranks < 1) return binding;
    if (launcher < 0) launcher = find_launcher();
    if (!launcher || sched_getaffinity(launcher, sizeof all, &all) != 0 ||
        sched_getaffinity(0, sizeof all, &binding.before) != 0)
        return binding;
    CPU_OR(&all, &all, &binding.before);
    const long own = CPU_COUNT(&binding.before);
    if (ranks * own < CPU_COUNT(&all) || number_in(LIST("OMP_NUM_THREADS")) > own)
        binding.loosened = sched_setaffinity(0, sizeof all, &all) == 0;
    return binding;
}

void orw_binding_restore(const orw_binding *binding) {
    if (binding->loosened) sched_setaffinity(0, sizeof binding->before, &binding->before);
}
