/* pool.c - a batch's rows in POSIX shared memory. Unlike an MPI window (share.c) it is given back by each process on
 * its own, so a rank that unwinds from a failure waits for nobody. */
#include "pool.h"

#include <stdlib.h>
#include <sys/mman.h>

#include "comm.h"
#include "schedule.h"

struct orw_pool {
    const orw_comm *comm;
    orw_plan plan;
    size_t width, bytes;
    float *rows;
    bool shared;
};

orw_status orw_pool_create(const orw_comm *comm, const orw_plan *plan, size_t width, orw_pool **pool) {
    const size_t bytes = ((size_t)plan->batch * width + 1) * sizeof(float);
    orw_pool made = {.comm = comm, .plan = *plan, .width = width, .bytes = bytes};
    *pool = NULL;
    void *shared = NULL;
    ORW_CALL(orw_node_memory(comm, bytes, &shared));
    made.rows = shared;
    made.shared = shared != NULL;
    *pool = malloc(sizeof **pool);
    if (*pool && !made.shared) made.rows = calloc(bytes, 1);
    if (*pool) **pool = made;
    if (!*pool && made.shared) munmap(made.rows, bytes);
    const orw_status status = orw_comm_agree(
        comm, *pool && made.rows ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d samples", plan->batch));
    if (status != ORW_OK) orw_pool_destroy(pool);
    return status;
}

void orw_pool_destroy(orw_pool **pool) {
    if (!*pool) return;
    if ((*pool)->shared)
        munmap((*pool)->rows, (*pool)->bytes);
    else
        free((*pool)->rows);
    free(*pool);
    *pool = NULL;
}

float *orw_pool_rows(const orw_pool *pool) {
    return pool->rows;
}

static size_t first_number(const orw_pool *pool, int size, int rank) {
    const int piece = orw_first_piece(&pool->plan, size, pool->comm->size, rank);
    return (size_t)orw_piece_start(&pool->plan, size, piece) * pool->width;
}

float *orw_pool_own(const orw_pool *pool) {
    return pool->rows + first_number(pool, pool->plan.per_shard, pool->comm->rank);
}

/* Which copy of the rows a rank writes to. */
static int copy_of(const orw_pool *pool, int rank) {
    return pool->shared ? pool->comm->node_of[rank] : rank;
}

static orw_status meet_on_node(const orw_pool *pool) {
    return pool->shared ? orw_node_barrier(pool->comm) : ORW_OK;
}

/* The numbers [first, last) from one copy to the others. */
static orw_status send(const orw_pool *pool, int copy, size_t first, size_t last) {
    enum { MOST = 1 << 28 }; /* MPI counts are ints */
    MPI_Comm copies = pool->shared ? pool->comm->nodes : pool->comm->mpi;
    for (size_t at = first; at < last && copies != MPI_COMM_NULL; at += MOST)
        ORW_MPI(MPI_Bcast(pool->rows + at, last - at < MOST ? (int)(last - at) : MOST, MPI_FLOAT, copy, copies));
    return ORW_OK;
}

orw_status orw_pool_gather(const orw_pool *pool) {
    return orw_pool_gather_pieces(pool, pool->plan.per_shard);
}

orw_status orw_pool_gather_pieces(const orw_pool *pool, int size) {
    const int ranks = pool->comm->size;
    if (ranks == 1) return ORW_OK;
    ORW_CALL(meet_on_node(pool));
    for (int from = 0, to = 1; from < ranks; from = to++) { /* neighbours on one node send together */
        while (to < ranks && copy_of(pool, to) == copy_of(pool, from)) to++;
        if (to - from == ranks) return ORW_OK;
        ORW_CALL(send(pool, copy_of(pool, from), first_number(pool, size, from), first_number(pool, size, to)));
    }
    return meet_on_node(pool);
}

orw_status orw_pool_broadcast(const orw_pool *pool) {
    if (pool->comm->size == 1) return ORW_OK;
    ORW_CALL(meet_on_node(pool));
    ORW_CALL(send(pool, 0, 0, (size_t)pool->plan.batch * pool->width));
    return meet_on_node(pool);
}
