/* node_memory.c - POSIX shared memory for the ranks of a node. */
#include <fcntl.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "comm.h"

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

/* MPI keeps its buffers in the same file system, and takes their pages only when it first uses them. */
static bool leaves_room_for_mpi(const orw_comm *comm, int file, size_t bytes) {
    const double per_rank = 4 << 20;
    struct statvfs about;
    int ranks = 1;
    MPI_Comm_size(comm->node, &ranks);
    if (fstatvfs(file, &about) != 0 || about.f_blocks == 0) return true; /* no limit is known */
    return (double)bytes + ranks * per_rank <= (double)about.f_bavail * (double)about.f_frsize;
}

/* A write into a page that the system lacks would end the process, as would a file beyond `ulimit -f`. */
static bool reserve(const orw_comm *comm, int file, size_t bytes) {
    struct rlimit limit;
    return getrlimit(RLIMIT_FSIZE, &limit) == 0 && bytes <= limit.rlim_cur && leaves_room_for_mpi(comm, file, bytes) &&
           posix_fallocate(file, 0, (off_t)bytes) == 0;
}

orw_status orw_node_memory(const orw_comm *comm, size_t bytes, void **shared) {
    *shared = NULL;
    if (comm->size == 1) return ORW_OK;
    int file = -1;
    ORW_CALL(open_file(comm, &file));
    const bool ready = file >= 0 && (comm->nodes == MPI_COMM_NULL || reserve(comm, file, bytes));
    void *memory = ready ? mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0) : MAP_FAILED;
    if (file >= 0) close(file);
    int all = memory != MAP_FAILED;
    ORW_MPI(MPI_Allreduce(MPI_IN_PLACE, &all, 1, MPI_INT, MPI_MIN, comm->mpi));
    if (!all && memory != MAP_FAILED) munmap(memory, bytes);
    *shared = all ? memory : NULL;
    return ORW_OK;
}

orw_status orw_node_barrier(const orw_comm *comm) {
    atomic_thread_fence(memory_order_seq_cst);
    ORW_MPI(MPI_Barrier(comm->node));
    atomic_thread_fence(memory_order_seq_cst);
    return ORW_OK;
}
