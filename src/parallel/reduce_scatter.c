/* reduce_scatter.c - the tree between ranks, where each rank needs only its slice of the sum. The additions are those
 * of orw_reducer_finish, made in place in the rank's first subtree. */
#include "reducer.h"
#include "slices.h"

static orw_slice slice_of(const orw_reducer *reducer, const orw_partition *partition, int rank) {
    orw_slice slice = partition->rank[rank].slice;
    if (rank == partition->last) slice.count += reducer->length - partition->length;
    return slice;
}

/* The slices of all ranks that equal `rank` modulo `stride`, which the partition has put side by side. */
static orw_slice joined(const orw_reducer *reducer, const orw_partition *partition, int rank, int stride) {
    orw_slice all = {partition->rank[rank % stride].slice.first, 0};
    for (int r = rank % stride; r < orw_comm_size(reducer->comm); r += stride)
        all.count += slice_of(reducer, partition, r).count;
    return all;
}

static orw_status by_halving(orw_reducer *reducer, const orw_partition *partition, float *sum) {
    const int me = orw_comm_rank(reducer->comm);
    for (int bit = 1; bit < reducer->ranks; bit <<= 1) {
        const orw_slice kept = joined(reducer, partition, me, 2 * bit);
        const orw_slice given = joined(reducer, partition, me ^ bit, 2 * bit);
        for (size_t done = 0; done < kept.count || done < given.count; done += reducer->segment) {
            const orw_slice in = orw_slice_chunk(kept, done, reducer->segment);
            const orw_slice out = orw_slice_chunk(given, done, reducer->segment);
            ORW_CALL(orw_reduce_swap(reducer, me ^ bit, sum + out.first, out.count, reducer->received, in.count));
            orw_reduce_add(sum + in.first, reducer->received, in.count);
        }
    }
    return ORW_OK;
}

static orw_status by_pairs(orw_reducer *reducer, const orw_partition *partition, float *sum) {
    for (size_t done = 0;; done += reducer->segment) {
        size_t all = 0;
        for (int r = 0; r < reducer->ranks; r++) {
            const orw_slice group = joined(reducer, partition, r, reducer->ranks);
            reducer->segments[r] = orw_slice_chunk(group, done, reducer->segment);
            all += reducer->segments[r].count;
        }
        if (all == 0) return ORW_OK;
        ORW_CALL(orw_reduce_segments(reducer, sum));
    }
}

static orw_status send_to_ranks_without_shards(orw_reducer *reducer, const orw_partition *partition, float *sum) {
    const int me = orw_comm_rank(reducer->comm), from = me % reducer->ranks;
    MPI_Comm mpi = orw_comm_mpi(reducer->comm);
    for (int to = from + reducer->ranks; to < orw_comm_size(reducer->comm); to += reducer->ranks) {
        const orw_slice slice = slice_of(reducer, partition, to);
        for (size_t done = 0; done < slice.count; done += SLICE_MESSAGE) {
            const orw_slice part = orw_slice_chunk(slice, done, SLICE_MESSAGE);
            if (me == from) ORW_MPI(MPI_Send(sum + part.first, (int)part.count, MPI_FLOAT, to, 0, mpi));
            if (me == to)
                ORW_MPI(MPI_Recv(sum + part.first, (int)part.count, MPI_FLOAT, from, 0, mpi, MPI_STATUS_IGNORE));
        }
    }
    return ORW_OK;
}

orw_status orw_reducer_scatter(orw_reducer *reducer, const orw_partition *partition, float **sum) {
    const double began = orw_seconds();
    const bool has_shards = reducer->plan.first < reducer->plan.last;
    ORW_CALL(orw_reduce_check_complete(reducer));
    *sum = has_shards ? reducer->stack[0].data : reducer->open;
    if (has_shards && reducer->ranks > 1)
        ORW_CALL((reducer->halving ? by_halving : by_pairs)(reducer, partition, *sum));
    ORW_CALL(send_to_ranks_without_shards(reducer, partition, *sum));
    orw_reduce_reset(reducer);
    reducer->seconds += orw_seconds() - began;
    return ORW_OK;
}
