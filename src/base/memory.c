/* memory.c - is there room for what is about to be asked for? The system would grant it, and kill the program later. */
#include "base.h"

#include <sys/resource.h>
#include <unistd.h>

#include "cgroup.h"

static const size_t worth_asking = (size_t)64 << 20;

/* Pages of files count as used, but are given back on demand. */
static double free_in_group(const char *folder, int version) {
    const double most = orw_number_in_file(folder, version == 2 ? "memory.max" : "memory.limit_in_bytes", "");
    const double used =
        orw_number_in_file(folder, version == 2 ? "memory.current" : "memory.usage_in_bytes", "") -
        orw_number_in_file(folder, "memory.stat", version == 2 ? "inactive_file " : "total_inactive_file ");
    return most <= 0 ? 0 : most > used ? most - used : 1;
}

/* Bytes that this process may still take; 0: nobody says. */
static double bytes_free(void) {
    double free = 1024 * orw_number_in_file("/proc", "meminfo", "MemAvailable:");
    const double in_groups = orw_cgroup_lowest("memory", free_in_group);
    struct rlimit limit;
    if (in_groups > 0 && (free == 0 || in_groups < free)) free = in_groups;
    if (getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY) {
        const double left =
            (double)limit.rlim_cur - orw_number_in_file("/proc/self", "statm", "") * (double)sysconf(_SC_PAGESIZE);
        if (free == 0 || left < free) free = left > 0 ? left : 1;
    }
    return free;
}

orw_status orw_memory_check(size_t bytes, const char *what) {
    if (bytes < worth_asking) return ORW_OK;
    const double free = bytes_free(), gibi = 1 << 30;
    if (free == 0 || (double)bytes <= free) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: takes %.2f GiB of memory, but %.2f GiB are free", what, (double)bytes / gibi,
                     free / gibi);
}
