/* schedule.c - the pieces of a batch, and which rank works on which. */
#include "schedule.h"

#include "comm.h"

static int pieces_per_shard(const orw_plan *plan, int size) {
    return (plan->per_shard - 1) / size + 1;
}

int orw_piece_count(const orw_plan *plan, int size) {
    return plan->shards * pieces_per_shard(plan, size);
}

int orw_piece_start(const orw_plan *plan, int size, int piece) {
    const int each = pieces_per_shard(plan, size);
    return piece / each * plan->per_shard + piece % each * size;
}

int orw_first_piece(const orw_plan *plan, int size, int ranks, int rank) {
    if (ranks > plan->shards) return orw_plan_first(orw_piece_count(plan, size), ranks, rank);
    return orw_plan_first(plan->shards, ranks, rank) * pieces_per_shard(plan, size);
}

void orw_warn_of_idle_ranks(const orw_comm *comm, int shards, int useful, const char *stage) {
    if (comm->size <= useful || comm->warned_of_idle) return;
    ((orw_comm *)comm)->warned_of_idle = true; /* orw_place holds the handle as const; the object is not */
    orw_warn("parallel.shards = %d leaves %d of %d ranks idle in %s; more shards give them work, and in fine-tuning "
             "so does a smaller parallel.piece or reward.piece",
             shards, comm->size - useful, comm->size, stage);
}
