/* schedule.h - the pieces of a batch, and which rank works on which. Each shard is cut into pieces of `size` samples,
 * of which the last may be shorter. The cut does not depend on the number of ranks. */
#ifndef ORW_PARALLEL_SCHEDULE_H
#define ORW_PARALLEL_SCHEDULE_H

#include "parallel.h"

int orw_piece_count(const orw_plan *plan, int size);
int orw_piece_start(const orw_plan *plan, int size, int piece); /* its first sample */
/* The static schedule: a rank has the pieces from this one up to the next rank's first. They are those of its own
 * shards, unless there are more ranks than shards; then all ranks divide the pieces. */
int orw_first_piece(const orw_plan *plan, int size, int ranks, int rank);

/* Warns, once for a communicator, if it has more ranks than are `useful` in `stage`. Not collective. */
void orw_warn_of_idle_ranks(const orw_comm *comm, int shards, int useful, const char *stage);

#endif
