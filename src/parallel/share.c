/* share.c - memory that the processes of a node have in common, by MPI-3's shared windows.
 *
 * It lives as long as the communicator. Windows are freed collectively, and a rank that unwinds from a failure of its
 * own must not wait for others that know nothing of it. */
#include "comm.h"
#include "pool.h"

#include <stdint.h>
#include <stdlib.h>
#include <sys/statvfs.h>

enum { LINE = 64 };

struct orw_share {
    struct orw_share *next;
    MPI_Win window; /* MPI_WIN_NULL: memory of this process alone */
    void *own;
    size_t bytes;
};

/* Where MPI libraries keep shared memory on Linux. A write into what is not there would end the program, and Open MPI
 * 4.1 hangs where one process cannot make the file. */
static bool node_has_room(size_t bytes) {
    const double gibi = 1 << 30;
    struct statvfs about;
    if (statvfs("/dev/shm", &about) != 0) return true;
    const double free = (double)about.f_bavail * (double)about.f_frsize;
    if ((double)bytes <= free) return true;
    orw_log("/dev/shm: %.2f GiB free, not %.2f: every process keeps a copy of its own", free / gibi,
            (double)bytes / gibi);
    return false;
}

static orw_status take_alone(size_t bytes, struct orw_share *share, void **memory, bool *fill) {
    *fill = true;
    *memory = share->own = aligned_alloc(LINE, (bytes + LINE - 1) / LINE * LINE);
    return share->own ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %zu bytes", bytes);
}

/* The first process of the node has the memory; the others find it. */
static orw_status take_window(size_t bytes, MPI_Comm node, struct orw_share *share, void **memory, bool *fill) {
    int rank, unit;
    MPI_Aint size;
    void *base;
    ORW_MPI(MPI_Comm_rank(node, &rank));
    *fill = rank == 0;
    ORW_MPI(MPI_Win_allocate_shared(*fill ? (MPI_Aint)bytes + LINE : 0, 1, MPI_INFO_NULL, node, &base, &share->window));
    ORW_MPI(MPI_Win_lock_all(MPI_MODE_NOCHECK, share->window));
    ORW_MPI(MPI_Win_shared_query(share->window, 0, &size, &unit, &base));
    /* Pages begin at the same place in every process: so does the first whole line. */
    *memory = (char *)base + (LINE - (uintptr_t)base % LINE) % LINE;
    return ORW_OK;
}

static void unshare(orw_comm *comm) {
    for (struct orw_share *share = comm->shares, *next; share; share = next) {
        next = share->next;
        if (share->window != MPI_WIN_NULL) {
            MPI_Win_unlock_all(share->window);
            MPI_Win_free(&share->window);
        }
        free(share->own);
        free(share);
    }
    comm->shares = NULL;
}

orw_status orw_comm_share(orw_comm *comm, size_t bytes, size_t more, const char *what, void **memory, bool *fill) {
    int size = 1, room = 0;
    struct orw_share *share = calloc(1, sizeof *share);
    *memory = NULL;
    ORW_CALL(orw_comm_agree(comm, share ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "out of memory")));
    *share = (struct orw_share){.next = comm->shares, .window = MPI_WIN_NULL, .bytes = bytes};
    comm->shares = share;
    comm->unshare = unshare;
    if (comm->size > 1) {
        ORW_MPI(MPI_Comm_size(comm->node, &size));
        if (comm->nodes != MPI_COMM_NULL && size > 1) room = node_has_room(bytes);
        ORW_MPI(MPI_Bcast(&room, 1, MPI_INT, 0, comm->node));
    }
    const size_t processes = (size_t)size, all = (room ? bytes : bytes * processes) + more * processes;
    ORW_CALL(orw_comm_agree(comm, orw_memory_check(all, what)));
    orw_status status =
        room ? take_window(bytes, comm->node, share, memory, fill) : take_alone(bytes, share, memory, fill);
    return orw_comm_agree(comm, status);
}

size_t orw_comm_shared_bytes(const orw_comm *comm) {
    size_t bytes = 0;
    for (const struct orw_share *share = comm->shares; share; share = share->next) bytes += share->bytes;
    return bytes;
}

orw_status orw_comm_filled(const orw_comm *comm, orw_status mine) {
    for (const struct orw_share *share = comm->shares; share; share = share->next)
        if (share->window != MPI_WIN_NULL) ORW_MPI(MPI_Win_sync(share->window));
    ORW_CALL(orw_comm_agree(comm, mine)); /* nobody leaves before all have come */
    for (const struct orw_share *share = comm->shares; share; share = share->next)
        if (share->window != MPI_WIN_NULL) ORW_MPI(MPI_Win_sync(share->window));
    return ORW_OK;
}
