/* launcher.c - the command line and the environment of a job. */
#include "launcher.h"

#include <errno.h>
#include <mpi.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "parallel/allocation.h"

/* Bound ranks of several jobs would all sit on the first cores, and Open MPI does not count hardware threads. */
#ifdef OPEN_MPI
#define MPIRUN_OPTIONS "--bind-to none --oversubscribe"
#else
#define MPIRUN_OPTIONS ""
#endif

static const char *variable(const char *name) {
    const char *value = getenv(name);
    return value ? value : "";
}

static void set_default(const char *name, int value) {
    if (!*variable(name)) setenv(name, ORW_FORMAT("%d", value), 1);
}

bool orw_launcher_is_named(void) {
    return *variable("MPIRUN");
}

bool orw_launcher_is_installed(void) {
    ORW_LOCAL(orw_free) char *path = strdup(variable("PATH"));
    for (char *rest = path; rest;) {
        const char *folder = strsep(&rest, ":");
        if (access(ORW_FORMAT("%s/mpirun", *folder ? folder : "."), X_OK) == 0) return true;
    }
    return false;
}

bool orw_launcher_is_needed(const orw_launch *launch) {
    return launch->ranks > 1 || (launch->ranks == 1 && !launch->concurrent && orw_launcher_is_named());
}

/* mpirun notices a lost host after five intervals: a quarter later than the ranks do (parallel/watch.c), and after 25
 * seconds at the earliest. Its default is 8 minutes. A time of 0 switches the keepalive off. */
static void set_keepalive(const char *prefix) {
    const char *text = variable("ORW_NODE_TIMEOUT"); /* the ranks refuse what is no number */
    const int timeout = *text && strlen(text) < 9 ? atoi(text) : 20, interval = timeout < 20 ? 5 : (timeout + 3) / 4;
    const char *const names[] = {"time", "intvl", "probes"};
    const int values[] = {timeout ? 2 * interval : 0, interval, 3};
    for (int i = 0; i < 3; i++) {
        const char *given = variable(ORW_FORMAT("OMPI_MCA_oob_tcp_keepalive_%s", names[i]));
        set_default(ORW_FORMAT("%s_MCA_oob_tcp_keepalive_%s", prefix, names[i]), *given ? atoi(given) : values[i]);
    }
}

/* In a step of SLURM, mpirun would begin on the first node of the job, where the step may have no CPU. */
static void stay_on_node(void) {
    setenv("OMPI_MCA_ras", "^slurm", 0);
    setenv("PRTE_MCA_ras", "^slurm", 0);
}

static void set_environment(const orw_launch *launch) {
    if (orw_allocation_is_task() && !orw_launcher_is_named()) stay_on_node();
    orw_role_assume(ORW_ROLE_PROGRAM);
    set_keepalive("OMPI");
    set_keepalive("PRTE"); /* Open MPI 5 */
    /* Outside a batch system's allocation, others may need the core of a waiting rank. */
    if (!orw_allocation_is_reserved()) set_default("OMPI_MCA_mpi_yield_when_idle", 1);
    if (geteuid() == 0) {
        set_default("OMPI_ALLOW_RUN_AS_ROOT", 1);
        set_default("OMPI_ALLOW_RUN_AS_ROOT_CONFIRM", 1);
    }
    if (!launch->concurrent) return;
    unsetenv("ORW_TERMINAL"); /* the scheduler shows the progress */
    /* A reward's program chooses its GPU by the local rank, which each mpirun counts from 0. */
    setenv(launch->ranks > 1 ? "ORW_LOCAL_RANK_OFFSET" : "ORW_LOCAL_RANK", ORW_FORMAT("%d", launch->slot), 1);
}

static char **append_words(char **words, char *text) {
    for (char *word; (word = strsep(&text, " \t\n"));)
        if (*word) *words++ = word;
    return words;
}

void orw_launcher_exec(const orw_launch *launch) {
    char *launcher = orw_launcher_is_named() ? ORW_FORMAT("%s -n %d", variable("MPIRUN"), launch->ranks)
                                             : ORW_FORMAT("mpirun -n %d " MPIRUN_OPTIONS, launch->ranks);
    char *options = ORW_FORMAT("%s", launch->options), line[ORW_FORMATTED] = "+";
    size_t count = 0;
    while (launch->command[count]) count++;
    char **words = calloc(strlen(launcher) + count + strlen(options) + 1, sizeof *words);
    if (words) {
        char **end = orw_launcher_is_needed(launch) ? append_words(words, launcher) : words;
        append_words(mempcpy(end, launch->command, count * sizeof *words), options);
        for (char **word = words; *word; word++) orw_append(line, sizeof line, " %s", *word);
        if (launch->verbose) dprintf(STDERR_FILENO, "%s\n", line);
        set_environment(launch);
        execvp(words[0], words);
    }
    dprintf(STDERR_FILENO, "orw: error: %s: %s; expected a program that can be started\n",
            words ? words[0] : launch->command[0], strerror(errno));
    _exit(ORW_EXIT_ERROR);
}
