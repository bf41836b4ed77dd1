/* interactive.c - the shell of `srun -n 2 --pty bash` is task 0 of two, and hands that on to every program. MPI would
 * wait for ever for task 1, which has long ended, or abort where the step has no PMI. Such a program is alone. */
#include "interactive.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A shell with neither script nor command reads what is typed. With one, all tasks run it, and belong together. */
static bool is_interactive_shell(long process) {
    char path[64], words[512] = "";
    snprintf(path, sizeof path, "/proc/%ld/cmdline", process);
    FILE *file = fopen(path, "r");
    if (!file) return false;
    const size_t length = fread(words, 1, sizeof words - 1, file), name = strlen(words);
    fclose(file);
    if (name < 2 || strcmp(words + name - 2, "sh") != 0) return false;
    for (size_t at = name + 1; at < length; at += strlen(words + at) + 1)
        if (words[at] != '-') return false;
    return true;
}

static bool begins(const char *text, const char *with) {
    return strncmp(text, with, strlen(with)) == 0;
}

static bool describes_step(const char *entry) {
    if (begins(entry, "PMIX_MCA_") || begins(entry, "PMIX_INSTALL_")) return false; /* settings of the site */
    return begins(entry, "SLURM_STEP") || begins(entry, "PMI_") || begins(entry, "PMIX_");
}

void orw_leave_interactive_step(void) {
    const char *task = getenv("SLURM_TASK_PID");
    const bool launched = getenv("OMPI_COMM_WORLD_SIZE") || getenv("MPI_LOCALNRANKS") || getenv("MV2_COMM_WORLD_SIZE");
    if (launched || !task || !getenv("SLURM_PTY_PORT") || atol(task) == getpid()) return;
    if (!is_interactive_shell(atol(task))) return;
    for (size_t i = 0; environ[i];) {
        const char *entry = environ[i];
        char name[128];
        snprintf(name, sizeof name, "%.*s", (int)strcspn(entry, "="), entry);
        if (describes_step(entry)) unsetenv(name);
        if (environ[i] == entry) i++; /* else the next one has moved up */
    }
}
