/* pool.c - a batch's rows in POSIX shared memory. Unlike an MPI window (share.c) it is given back by each process on
 * its own, so a rank that unwinds from a failure waits for nobody. */
#include "orw/private/pool.h"

#include <fcntl.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

#include "comm.h"

struct orw_pool {
    const orw_comm *comm;
    orw_plan plan;
    size_t width, bytes;
    float *rows;
    bool shared;
};

/* The same file on all ranks of a node, or -1. Its name is gone again before any memory is taken, so that a kill leaves
 * nothing behind. */
static orw_status open_file(const orw_comm *comm, int *file) {
    char name[64] = "";
    if (comm->nodes != MPI_COMM_NULL) {
        snprintf(name, sizeof name, "/orw-%ld-%.0f", (long)getpid(), 1e6 * orw_seconds());
        *file = shm_open(name, O_RDWR | O_CREAT | O_EXCL, 0600);
        if (*file < 0) *name = '\0';
    }
    ORW_MPI(MPI_Bcast(name, sizeof name, MPI_CHAR, 0, comm->node));
    if (comm->nodes == MPI_COMM_NULL) *file = *name ? shm_open(name, O_RDWR, 0) : -1;
    ORW_MPI(MPI_Barrier(comm->node));
    if (comm->nodes != MPI_COMM_NULL && *name) shm_unlink(name);
    return ORW_OK;
}

/* A write into a page that the system lacks would end the process, as would a file beyond `ulimit -f`. */
static bool reserve(int file, size_t bytes) {
    struct rlimit limit;
    return getrlimit(RLIMIT_FSIZE, &limit) == 0 && bytes <= limit.rlim_cur &&
           posix_fallocate(file, 0, (off_t)bytes) == 0;
}

/* On all nodes or on none. */
static orw_status share(orw_pool *self) {
    const orw_comm *comm = self->comm;
    int file = -1;
    ORW_CALL(open_file(comm, &file));
    const bool ready = file >= 0 && (comm->nodes == MPI_COMM_NULL || reserve(file, self->bytes));
    void *memory = ready ? mmap(NULL, self->bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0) : MAP_FAILED;
    if (file >= 0) close(file);
    int all = memory != MAP_FAILED;
    ORW_MPI(MPI_Allreduce(MPI_IN_PLACE, &all, 1, MPI_INT, MPI_MIN, comm->mpi));
    if (!all && memory != MAP_FAILED) munmap(memory, self->bytes);
    self->shared = all;
    self->rows = all ? memory : NULL;
    return ORW_OK;
}

orw_status orw_pool_create(const orw_comm *comm, const orw_plan *plan, size_t width, orw_pool **pool) {
    const size_t bytes = ((size_t)plan->batch * width + 1) * sizeof(float);
    orw_pool made = {.comm = comm, .plan = *plan, .width = width, .bytes = bytes};
    *pool = NULL;
    if (comm->size > 1) ORW_CALL(share(&made));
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

static size_t first_number(const orw_pool *pool, int rank) {
    const orw_plan *plan = &pool->plan;
    return (size_t)orw_plan_first(plan->shards, pool->comm->size, rank) * (size_t)plan->per_shard * pool->width;
}

float *orw_pool_own(const orw_pool *pool) {
    return pool->rows + first_number(pool, pool->comm->rank);
}

/* Which copy of the rows a rank writes to. */
static int copy_of(const orw_pool *pool, int rank) {
    return pool->shared ? pool->comm->node_of[rank] : rank;
}

static orw_status meet_on_node(const orw_pool *pool) {
    atomic_thread_fence(memory_order_seq_cst);
    if (pool->shared) ORW_MPI(MPI_Barrier(pool->comm->node));
    atomic_thread_fence(memory_order_seq_cst);
    return ORW_OK;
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
    const int ranks = pool->comm->size;
    if (ranks == 1) return ORW_OK;
    ORW_CALL(meet_on_node(pool));
    for (int from = 0, to = 1; from < ranks; from = to++) { /* neighbours on one node send together */
        while (to < ranks && copy_of(pool, to) == copy_of(pool, from)) to++;
        if (to - from == ranks) return ORW_OK;
        ORW_CALL(send(pool, copy_of(pool, from), first_number(pool, from), first_number(pool, to)));
    }
    return meet_on_node(pool);
}

orw_status orw_pool_broadcast(const orw_pool *pool) {
    if (pool->comm->size == 1) return ORW_OK;
    ORW_CALL(meet_on_node(pool));
    ORW_CALL(send(pool, 0, 0, (size_t)pool->plan.batch * pool->width));
    return meet_on_node(pool);
}
