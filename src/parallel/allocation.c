/* allocation.c - the cores and nodes that a batch system or a container gives this process. */
#include <stdlib.h>
#include <unistd.h>

#include "base/cgroup.h"
#include "base/local.h"
#include "task.h"

static int cores_of_mask(void) {
    cpu_set_t cores;
    /* The set is too small for a machine of more than 1,024. */
    return sched_getaffinity(0, sizeof cores, &cores) == 0 ? CPU_COUNT(&cores) : (int)sysconf(_SC_NPROCESSORS_ONLN);
}

/* No limit is written as "max" in version 2, and as -1 in version 1. */
static double cores_of_quota(const char *folder, int version) {
    double quota = 0, period = 0;
    if (version == 1) {
        quota = orw_number_in_file(folder, "cpu.cfs_quota_us", "");
        period = orw_number_in_file(folder, "cpu.cfs_period_us", "");
    } else {
        FILE *file = fopen(ORW_FORMAT("%s/cpu.max", folder), "re");
        if (!file) return 0;
        if (fscanf(file, "%lf %lf", &quota, &period) != 2) quota = 0;
        fclose(file);
    }
    return quota > 0 && period > 0 ? quota / period : 0;
}

/* The shell of salloc is on none of the job's nodes. It is told those of all, as in 4(x2),1, and takes the first. */
static int cores_of_job(void) {
    return orw_first_number(ORW_NAMES("SLURM_CPUS_ON_NODE", "SLURM_JOB_CPUS_PER_NODE"));
}

/* Without --cpus-per-task a single task has all of its step's CPUs, and one of several has one. */
static int cores_of_task(void) {
    if (!orw_allocation_is_task()) return 0;
    const int asked = orw_first_number(ORW_NAMES("SLURM_CPUS_PER_TASK"));
    return asked > 0 ? asked : orw_first_number(ORW_NAMES("SLURM_STEP_NUM_TASKS")) > 1;
}

/* A quota is rounded down, since ranks that wait use it up too. */
int orw_allocation_cores(void) {
    const double limits[] = {orw_cgroup_lowest("cpu", cores_of_quota), cores_of_job(), cores_of_task()};
    int cores = cores_of_mask();
    for (size_t i = 0; i < sizeof limits / sizeof *limits; i++)
        if (limits[i] > 0 && limits[i] < cores) cores = (int)limits[i];
    return cores > 1 ? cores : 1;
}

static bool is_in_other_system(void) {
    return orw_first_variable(ORW_NAMES("PBS_JOBID", "LSB_JOBID"));
}

bool orw_allocation_is_reserved(void) {
    return orw_first_variable(ORW_NAMES("SLURM_JOB_ID")) || is_in_other_system();
}

bool orw_allocation_spans_nodes(void) {
    return (orw_first_number(ORW_NAMES("SLURM_JOB_NUM_NODES")) > 1 && !orw_allocation_is_task()) ||
           is_in_other_system();
}
