/* partition.c - which rank owns which slice of a vector. */
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/local.h"
#include "comm.h"
#include "slices.h"

/* Recursive halving begins with the nearest ranks, so it leaves the groups in bit-reversed order. */
static int owner_of_group(int group, int groups) {
    if (groups & (groups - 1)) return group;
    int rank = 0;
    for (int bit = 1; bit < groups; bit <<= 1) rank = 2 * rank + ((group & bit) != 0);
    return rank;
}

static void assign_slices(orw_partition *self, int shards, const size_t *bounds) {
    const int ranks = self->comm->size, me = self->comm->rank, groups = ranks < shards ? ranks : shards;
    self->after = self->last = MPI_PROC_NULL;
    for (int group = 0; group < groups; group++)
        for (int r = owner_of_group(group, groups); r < ranks; r += groups, bounds++) {
            self->rank[r].slice = (orw_slice){bounds[0], bounds[1] - bounds[0]};
            if (r == me) self->before = self->last;
            if (self->last == me) self->after = r;
            self->last = r;
        }
    self->length = *bounds;
}

/* sizes[nodes], zero at first. */
static void count_on_nodes(orw_partition *self, int *sizes) {
    const orw_comm *comm = self->comm;
    for (int r = 0; r < comm->size; r++) self->rank[r].local = sizes[comm->node_of[r]]++;
    for (int r = 0; r < comm->size; r++) self->rank[r].node_size = sizes[comm->node_of[r]];
}

orw_status orw_partition_create(const orw_comm *comm, int shards, const size_t *bounds, orw_partition **partition) {
    const size_t ranks = (size_t)comm->size;
    ORW_LOCAL(orw_free) int *sizes = calloc(ranks, sizeof *sizes);
    orw_partition *made = *partition = calloc(1, sizeof *made + ranks * sizeof *made->rank);
    if (made) made->requests = calloc(2 * ranks, sizeof(MPI_Request));
    if (!sizes || !made || !made->requests) {
        orw_partition_destroy(partition);
        return orw_error(ORW_ERR_SYSTEM, "no memory to divide a vector among %zu ranks", ranks);
    }
    made->comm = comm;
    assign_slices(made, shards, bounds);
    if (ranks > 1) count_on_nodes(made, sizes);
    return ORW_OK;
}

void orw_partition_destroy(orw_partition **partition) {
    if (!*partition) return;
    free((*partition)->requests);
    free(*partition);
    *partition = NULL;
}

size_t orw_partition_length(const orw_partition *partition) {
    return partition->length;
}

orw_slice orw_partition_own(const orw_partition *partition) {
    return partition->rank[partition->comm->rank].slice;
}

bool orw_partition_owns_last(const orw_partition *partition) {
    return partition->comm->rank == partition->last;
}

orw_status orw_partition_gather(const orw_partition *partition, float *data) {
    const orw_comm *comm = partition->comm;
    for (int r = 1; r < comm->size; r++)
        for (size_t done = 0; done < partition->rank[r].slice.count; done += SLICE_MESSAGE) {
            const orw_slice part = orw_slice_chunk(partition->rank[r].slice, done, SLICE_MESSAGE);
            if (comm->rank == r) ORW_MPI(MPI_Send(data + part.first, (int)part.count, MPI_FLOAT, 0, 0, comm->mpi));
            if (comm->rank == 0)
                ORW_MPI(MPI_Recv(data + part.first, (int)part.count, MPI_FLOAT, r, 0, comm->mpi, MPI_STATUS_IGNORE));
        }
    return ORW_OK;
}

static void release_pages(float *data, size_t count) {
    const size_t page = (size_t)sysconf(_SC_PAGESIZE), before = -(uintptr_t)data % page, bytes = count * sizeof *data;
    if (bytes >= before + page) madvise((char *)data + before, (bytes - before) / page * page, MADV_DONTNEED);
}

void orw_partition_trim(const orw_partition *partition, float *data) {
    const orw_slice own = orw_partition_own(partition);
    release_pages(data, own.first);
    release_pages(data + own.first + own.count, partition->length - own.first - own.count);
}

orw_status orw_partition_fold(const orw_partition *partition, void (*fold)(const void *context, void *state),
                              const void *context, void *state, int bytes) {
    const orw_comm *comm = partition->comm;
    if (partition->before != MPI_PROC_NULL)
        ORW_MPI(MPI_Recv(state, bytes, MPI_BYTE, partition->before, 0, comm->mpi, MPI_STATUS_IGNORE));
    fold(context, state);
    if (partition->after != MPI_PROC_NULL) ORW_MPI(MPI_Send(state, bytes, MPI_BYTE, partition->after, 0, comm->mpi));
    return orw_comm_broadcast_from(comm, partition->last, state, (size_t)bytes);
}
