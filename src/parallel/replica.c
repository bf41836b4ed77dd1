/* replica.c - weights in the shared memory of each node, and the all-gather that keeps the nodes' copies equal. */
#include "replica.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#include "base/pages.h"
#include "comm.h"
#include "slices.h"

enum { LINE = 64 };

static void tell_of_copies(const orw_comm *comm, size_t count) {
    if (comm->told_of_copies) return;
    ((orw_comm *)comm)->told_of_copies = true; /* orw_place holds the handle as const; the object is not */
    orw_log("/dev/shm: no room for %.1f MiB of weights, so every rank keeps a copy of its own",
            (double)(count * sizeof(float)) / (1 << 20));
}

orw_status orw_replica_create_shared(const orw_comm *comm, size_t count, const float *initial, orw_replica *replica) {
    void *memory = NULL;
    /* Nodes are numbered in the order of their first ranks. */
    const bool alone = comm->size == 1 || comm->node_of[comm->size - 1] == comm->size - 1;
    *replica = (orw_replica){.comm = comm, .count = count};
    if (alone || count == 0) return ORW_OK;
    ORW_CALL(orw_node_memory(comm, count * sizeof(float), &memory));
    replica->data = memory;
    replica->shared = memory != NULL;
    if (!memory) tell_of_copies(comm, count);
    return memory ? orw_replica_assign(replica, initial) : ORW_OK;
}

orw_status orw_replica_create(const orw_comm *comm, size_t count, const float *initial, orw_replica *replica) {
    const size_t bytes = (count * sizeof(float) / LINE + 1) * LINE;
    ORW_CALL(orw_replica_create_shared(comm, count, initial, replica));
    if (replica->shared) return ORW_OK;
    replica->data = aligned_alloc(LINE, bytes);
    if (!replica->data)
        return orw_comm_agree(comm, orw_error(ORW_ERR_SYSTEM, "no memory for a model of %zu parameters", count));
    orw_advise_huge_pages(replica->data, bytes);
    return orw_comm_agree(comm, orw_replica_assign(replica, initial));
}

void orw_replica_clear(orw_replica *replica) {
    if (replica->shared)
        munmap(replica->data, replica->count * sizeof(float));
    else
        free(replica->data);
    *replica = (orw_replica){0};
}

orw_status orw_replica_assign(const orw_replica *replica, const float *from) {
    int local = 0, sharers = 1;
    if (replica->shared) {
        ORW_MPI(MPI_Comm_rank(replica->comm->node, &local));
        ORW_MPI(MPI_Comm_size(replica->comm->node, &sharers));
    }
    const size_t each = replica->count / (size_t)sharers + 1;
    const orw_slice part = orw_slice_chunk((orw_slice){0, replica->count}, (size_t)local * each, each);
    memcpy(replica->data + part.first, from + part.first, part.count * sizeof *from);
    return replica->shared ? orw_node_barrier(replica->comm) : ORW_OK;
}

/* The local number of the rank that has the slice of `owner` first, on the node of rank r. */
static int receiver(const orw_partition *partition, int owner, int r) {
    return partition->rank[owner].local % partition->rank[r].node_size;
}

/* A slice crosses the network once for each other node, and all ranks of a node take part. */
static orw_status send_between_nodes(const orw_partition *partition, float *data, size_t done) {
    const orw_comm *comm = partition->comm;
    const int me = comm->rank;
    const orw_slice own = orw_slice_chunk(partition->rank[me].slice, done, SLICE_MESSAGE);
    MPI_Request *next = partition->requests;
    for (int step = 1; step < comm->size; step++) {
        const int r = (me + step) % comm->size;
        const orw_slice other = orw_slice_chunk(partition->rank[r].slice, done, SLICE_MESSAGE);
        if (comm->node_of[r] == comm->node_of[me]) continue;
        if (receiver(partition, r, me) == partition->rank[me].local)
            ORW_MPI(MPI_Irecv(data + other.first, (int)other.count, MPI_FLOAT, r, 0, comm->mpi, next++));
        if (receiver(partition, me, r) == partition->rank[r].local)
            ORW_MPI(MPI_Isend(data + own.first, (int)own.count, MPI_FLOAT, r, 0, comm->mpi, next++));
    }
    ORW_MPI(MPI_Waitall((int)(next - partition->requests), partition->requests, MPI_STATUSES_IGNORE));
    return ORW_OK;
}

static orw_status send_within_node(const orw_partition *partition, float *data, size_t done) {
    const orw_comm *comm = partition->comm;
    for (int r = 0; r < comm->size; r++) {
        const orw_slice part = orw_slice_chunk(partition->rank[r].slice, done, SLICE_MESSAGE);
        const int root = receiver(partition, r, comm->rank);
        ORW_MPI(MPI_Bcast(data + part.first, (int)part.count, MPI_FLOAT, root, comm->node));
    }
    return ORW_OK;
}

orw_status orw_replica_all_gather(const orw_replica *replica, const orw_partition *partition) {
    if (replica->comm->size == 1) return ORW_OK;
    for (size_t done = 0; done < replica->count; done += SLICE_MESSAGE) {
        ORW_CALL(send_between_nodes(partition, replica->data, done));
        if (!replica->shared) ORW_CALL(send_within_node(partition, replica->data, done));
    }
    return replica->shared ? orw_node_barrier(replica->comm) : ORW_OK;
}
