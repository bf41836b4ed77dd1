/* binding.c - lends what a bound rank starts the cores of its launcher. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "task.h"

static bool is_launcher(const char *name) {
    for (const char *const *start = ORW_NAMES("mpirun", "mpiexec", "orte", "prte", "hydra_pmi"); *start; start++)
        if (strncmp(name, *start, strlen(*start)) == 0) return true;
    return false;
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
        if (is_launcher(name)) return process;
        process = parent;
    }
    return 0;
}

orw_binding orw_binding_loosen(void) {
    static pid_t launcher = -1;
    orw_binding binding = {.loosened = false};
    cpu_set_t all;
    const int ranks = orw_first_number(ORW_NAMES("OMPI_COMM_WORLD_LOCAL_SIZE", "MPI_LOCALNRANKS"));
    if (ranks < 1) return binding;
    if (launcher < 0) launcher = find_launcher();
    if (!launcher || sched_getaffinity(launcher, sizeof all, &all) != 0 ||
        sched_getaffinity(0, sizeof all, &binding.before) != 0)
        return binding;
    CPU_OR(&all, &all, &binding.before);
    const long own = CPU_COUNT(&binding.before);
    if (ranks * own < CPU_COUNT(&all) || orw_first_number(ORW_NAMES("OMP_NUM_THREADS")) > own)
        binding.loosened = sched_setaffinity(0, sizeof all, &all) == 0;
    return binding;
}

void orw_binding_restore(const orw_binding *binding) {
    if (binding->loosened) sched_setaffinity(0, sizeof binding->before, &binding->before);
}
