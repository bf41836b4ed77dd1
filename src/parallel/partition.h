/* partition.h - a vector divided among the ranks, each of which owns one contiguous slice.
 *
 * Arrays have the length of the whole vector on every rank. Pages that a rank does not touch take no memory. */
#ifndef ORW_PARALLEL_PARTITION_H
#define ORW_PARALLEL_PARTITION_H

#include "parallel.h"

typedef struct orw_slice {
    size_t first, count;
} orw_slice;

/* Slice i is [bounds[i], bounds[i + 1]) of bounds[ranks + 1], and may be empty. Its owner is chosen to suit a reduction
 * over `shards` shards; rank 0 owns the first. Not collective. */
typedef struct orw_partition orw_partition;
orw_status orw_partition_create(const orw_comm *comm, int shards, const size_t *bounds, orw_partition **partition);
void orw_partition_destroy(orw_partition **partition);
size_t orw_partition_length(const orw_partition *partition);
orw_slice orw_partition_own(const orw_partition *partition);
bool orw_partition_owns_last(const orw_partition *partition);

/* Rank 0 receives the other ranks' slices of `data`. Collective. */
orw_status orw_partition_gather(const orw_partition *partition, float *data);
/* Gives the memory outside this rank's slice back to the system; the numbers there become undefined. Not collective. */
void orw_partition_trim(const orw_partition *partition, float *data);
/* The ranks call `fold` one after the other, in the order of their slices, each on the state[bytes] that the one before
 * has left. All receive the final state. Collective. */
orw_status orw_partition_fold(const orw_partition *partition, void (*fold)(const void *context, void *state),
                              const void *context, void *state, int bytes);

/* Reduce-scatter: orw_reducer_finish, but only this rank's slice of *sum is valid. Numbers behind the partition's end
 * go with the last slice. *sum is the reducer's, until the next orw_reducer_open. Collective. */
orw_status orw_reducer_scatter(orw_reducer *reducer, const orw_partition *partition, float **sum);
/* To be called before that: takes the memory of a rank without shards. Not collective. */
orw_status orw_reducer_reserve(orw_reducer *reducer);

#endif
