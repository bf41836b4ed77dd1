/* reduce_pairs.c - the tree between ranks for any ownership: every rank sends segment j of each of its pieces to rank
 * j, which finishes the tree for that segment and sends it to everybody. */
#include <stdlib.h>
#include <string.h>

#include "reducer.h"

orw_status orw_reduce_prepare_pairs(orw_reducer *reducer) {
    const int ranks = reducer->ranks, me = orw_comm_rank(reducer->comm);
    const int total = reducer->piece_first[ranks], own = reducer->piece_first[me + 1] - reducer->piece_first[me];
    const size_t most = REDUCE_SLAB < reducer->length ? REDUCE_SLAB : reducer->length;
    reducer->segment = most / (size_t)ranks + 1;
    /* The exchange needs most: a receive for every piece, a send of every own piece to every rank. */
    reducer->segments = calloc((size_t)ranks, sizeof *reducer->segments);
    reducer->requests = calloc((size_t)total + (size_t)(own > 0 ? own : 1) * (size_t)ranks, sizeof(MPI_Request));
    reducer->received = calloc(reducer->segment * (size_t)total, sizeof(float));
    if (!reducer->segments || !reducer->requests || !reducer->received)
        return orw_error(ORW_ERR_SYSTEM, "out of memory for the reduction's %d pieces", total);
    return ORW_OK;
}

/* Rank j receives its segment of every piece. */
static orw_status scatter(orw_reducer *reducer) {
    int ranks = reducer->ranks, me = orw_comm_rank(reducer->comm), posted = 0;
    float *at = reducer->received;
    int mine = (int)reducer->segments[me].count;
    for (int r = 0; r < ranks; r++)
        for (int p = reducer->piece_first[r]; p < reducer->piece_first[r + 1]; p++) {
            if (r == me) {
                reducer->pieces[p].data =
                    reducer->stack[p - reducer->piece_first[me]].data + reducer->segments[me].first;
                continue;
            }
            reducer->pieces[p].data = at;
            ORW_MPI(MPI_Irecv(at, mine, MPI_FLOAT, r, p, orw_comm_mpi(reducer->comm), &reducer->requests[posted++]));
            at += mine;
        }
    /* Each rank begins with its right neighbour, so that not all of them knock at rank 0 first. */
    for (int step = 1; step < ranks; step++) {
        int to = (me + step) % ranks;
        for (int p = reducer->piece_first[me]; p < reducer->piece_first[me + 1]; p++) {
            const float *from = reducer->stack[p - reducer->piece_first[me]].data + reducer->segments[to].first;
            ORW_CALL(orw_reduce_send(reducer, from, reducer->segments[to].count, to, p, &reducer->requests[posted++]));
        }
    }
    ORW_MPI(MPI_Waitall(posted, reducer->requests, MPI_STATUSES_IGNORE));
    return ORW_OK;
}

/* Every rank's finished segment of sum[...] to all ranks. */
static orw_status spread(orw_reducer *reducer, float *sum) {
    int ranks = reducer->ranks, me = orw_comm_rank(reducer->comm), posted = 0;
    for (int step = 1; step < ranks; step++) {
        int from = (me - step + ranks) % ranks;
        ORW_MPI(MPI_Irecv(sum + reducer->segments[from].first, (int)reducer->segments[from].count, MPI_FLOAT, from, 0,
                          orw_comm_mpi(reducer->comm), &reducer->requests[posted++]));
    }
    for (int step = 1; step < ranks; step++)
        ORW_CALL(orw_reduce_send(reducer, sum + reducer->segments[me].first, reducer->segments[me].count,
                                 (me + step) % ranks, 0, &reducer->requests[posted++]));
    ORW_MPI(MPI_Waitall(posted, reducer->requests, MPI_STATUSES_IGNORE));
    return ORW_OK;
}

/* The sum of node (level, k), added up in place; *next walks over the pieces from left to right. */
static float *combine(orw_reducer *reducer, int level, int k, size_t count, int *next) {
    orw_piece *candidate = &reducer->pieces[*next];
    if (candidate->level == level && candidate->k == k) {
        ++*next;
        return candidate->data;
    }
    float *left = combine(reducer, level - 1, 2 * k, count, next);
    if ((int64_t)(2 * k + 1) << (level - 1) < reducer->plan.shards)
        orw_reduce_add(left, combine(reducer, level - 1, 2 * k + 1, count, next), count);
    return left;
}

orw_status orw_reduce_segments(orw_reducer *reducer, float *sum) {
    const orw_slice mine = reducer->segments[orw_comm_rank(reducer->comm)];
    int next = 0;
    ORW_CALL(scatter(reducer));
    memmove(sum + mine.first, combine(reducer, reducer->root, 0, mine.count, &next), mine.count * sizeof *sum);
    return ORW_OK;
}

orw_status orw_reduce_by_pairs(orw_reducer *reducer, size_t start, size_t count, float *sum) {
    for (int r = 0; r < reducer->ranks; r++) {
        const size_t first = (size_t)orw_plan_first((int)count, reducer->ranks, r);
        const size_t last = (size_t)orw_plan_first((int)count, reducer->ranks, r + 1);
        reducer->segments[r] = (orw_slice){start + first, last - first};
    }
    ORW_CALL(orw_reduce_segments(reducer, sum));
    return spread(reducer, sum);
}
