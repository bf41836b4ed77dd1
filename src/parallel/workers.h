/* workers.h - the cores of this machine for a command that has no ranks: forks that work through a list of items. */
#ifndef ORW_PARALLEL_WORKERS_H
#define ORW_PARALLEL_WORKERS_H

#include "base/base.h"

typedef struct orw_items {
    int count;
    size_t result_bytes;  /* of an item */
    size_t working_bytes; /* about what `make` needs besides; there are no more forks than memory has room for */
    /* Fills `result`, which is zero. It may run in a fork, where all else that it changes is lost, and where it must
     * not use MPI or the children of this process. */
    orw_status (*make)(void *context, int item, void *result);
    /* Runs in this process, on one item after the other, so that nothing depends on the number of forks. */
    orw_status (*take)(void *context, int item, const void *result);
    void *context;
} orw_items;

/* On at most `jobs` cores; 0: all that the process has. The failure is that of the first item that has one. Not
 * collective. */
orw_status orw_workers_run(int jobs, const orw_items *items);

#endif
