/* ranks.h - how many ranks a fine-tuning run can use. */
#ifndef ORW_LOOP_RANKS_H
#define ORW_LOOP_RANKS_H

#include "base/base.h"

/* The most ranks that draw or score a piece in a round of the run with this configuration; at least parallel.shards,
 * which is all that pre-training can use. D: the numbers in a sample of the network, which decide the default of
 * parallel.piece. With D = 0, unknown, that default counts as a whole shard. Not collective. */
int orw_useful_ranks(const orw_config *config, size_t D);

#endif
