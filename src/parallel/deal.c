/* deal.c - pieces of work of unknown length, handed to ranks as they become free. Rank r begins with piece r. The ranks
 * of rank 0's node take the next from a counter in shared memory; the others ask rank 0. That works too, so a thread of
 * it answers: one-sided atomics would need no thread, but over TCP they advance only while their target is inside MPI.
 */
#include <limits.h>
#include <math.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <time.h>

#include "comm.h"

enum { TAG = 32767, NONE = -1 };

typedef struct dealer {
    MPI_Comm mpi;
    int pieces, askers; /* askers: other ranks that have not been told NONE */
    int first;          /* the first piece that no rank begins with */
    atomic_int *drawn;  /* pieces from that one on */
    int code;           /* MPI's */
} dealer;

/* MPI_Wait spins, on a core that a simulator may need. A nap adds a sixteenth to the wait, and at most a millisecond.
 */
static int wait_asleep(MPI_Request *request, MPI_Status *status) {
    for (const double began = orw_seconds();;) {
        int done = 0;
        const int code = MPI_Test(request, &done, status);
        if (done || code != MPI_SUCCESS) return code;
        const struct timespec nap = {.tv_nsec = (long)(1e9 * fmin((orw_seconds() - began) / 16, 1e-3))};
        nanosleep(&nap, NULL);
    }
}

static int draw(dealer *self, bool failed) {
    if (failed) atomic_store(self->drawn, self->pieces);
    const int piece = self->first + atomic_fetch_add(self->drawn, 1);
    return piece < self->pieces ? piece : NONE;
}

/* Makes all of rank 0's calls of MPI while it runs. */
static void *answer(void *context) {
    dealer *self = context;
    while (self->askers > 0 && self->code == MPI_SUCCESS) {
        MPI_Request request;
        MPI_Status from;
        int failed = 0;
        self->code = MPI_Irecv(&failed, 1, MPI_INT, MPI_ANY_SOURCE, TAG, self->mpi, &request);
        if (self->code == MPI_SUCCESS) self->code = wait_asleep(&request, &from);
        if (self->code != MPI_SUCCESS) break;
        const int piece = draw(self, failed);
        self->askers -= piece == NONE;
        self->code = MPI_Send(&piece, 1, MPI_INT, from.MPI_SOURCE, TAG, self->mpi);
    }
    return NULL;
}

/* Open MPI before 4.1.7 and 5.0.4 grants MPI_THREAD_SERIALIZED but sets UCX up for one thread, which can corrupt
 * messages (its pull requests 12608 and 12613). Snapshots without the fix are also numbered 4.1.7. */
static bool second_thread_may_call_mpi(void) {
    char library[MPI_MAX_LIBRARY_VERSION_STRING] = "";
    int level, length, major, minor, patch;
    if (MPI_Query_thread(&level) != MPI_SUCCESS || level < MPI_THREAD_SERIALIZED) return false;
    if (level == MPI_THREAD_MULTIPLE) return true;
    MPI_Get_library_version(library, &length);
    if (sscanf(library, "Open MPI v%2d.%2d.%2d", &major, &minor, &patch) != 3) return true;
    return 10000 * major + 100 * minor + patch >= (major < 5 ? 40108 : 50004);
}

/* Signals stay with the main thread. */
static bool start_thread(dealer *self, pthread_t *thread) {
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    const bool started = pthread_create(thread, NULL, answer, self) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return started;
}

/* A rank that has to answer without a thread does nothing else after its first piece. */
static orw_status draw_and_work(dealer *self, int rank, orw_piece_work work, void *context) {
    pthread_t thread;
    const bool answers = self->askers > 0;
    const bool threaded = answers && second_thread_may_call_mpi() && start_thread(self, &thread);
    orw_status status = ORW_OK;
    for (int piece = rank; piece != NONE;) {
        status = work(context, piece);
        piece = threaded || !answers || status != ORW_OK ? draw(self, status != ORW_OK) : NONE;
    }
    if (threaded)
        pthread_join(thread, NULL);
    else
        answer(self);
    return self->code == MPI_SUCCESS ? status : orw_mpi_error(self->code, "MPI_Irecv");
}

static orw_status ask_and_work(const orw_comm *comm, orw_piece_work work, void *context) {
    orw_status status = ORW_OK;
    for (int piece = comm->rank; piece != NONE;) {
        MPI_Request request;
        status = work(context, piece);
        const int failed = status != ORW_OK;
        ORW_MPI(MPI_Irecv(&piece, 1, MPI_INT, 0, TAG, comm->mpi, &request));
        ORW_MPI(MPI_Send(&failed, 1, MPI_INT, 0, TAG, comm->mpi));
        ORW_MPI(wait_asleep(&request, MPI_STATUS_IGNORE));
    }
    return status;
}

static bool has_counter(const orw_comm *comm, int rank, bool shared) {
    return rank == 0 || (shared && comm->node_of[rank] == comm->node_of[0]);
}

static orw_status take_part(const orw_comm *comm, int pieces, atomic_int *shared, orw_piece_work work, void *context) {
    if (!has_counter(comm, comm->rank, shared)) return ask_and_work(comm, work, context);
    const int ranks = comm->size < pieces ? comm->size : pieces;
    atomic_int own = 0;
    dealer self = {
        .mpi = comm->mpi, .pieces = pieces, .first = ranks, .drawn = shared ? shared : &own, .code = MPI_SUCCESS};
    for (int rank = 1; comm->rank == 0 && rank < ranks; rank++) self.askers += !has_counter(comm, rank, shared);
    return draw_and_work(&self, comm->rank, work, context);
}

orw_status orw_deal(const orw_comm *comm, int pieces, orw_piece_work work, void *context) {
    MPI_Request request;
    void *shared;
    ORW_CALL(orw_node_memory(comm, sizeof(atomic_int), &shared));
    const orw_status status = comm->rank < pieces ? take_part(comm, pieces, shared, work, context) : ORW_OK;
    if (shared) munmap(shared, sizeof(atomic_int));
    if (comm->size == 1) return status;
    ORW_MPI(MPI_Ibarrier(comm->mpi, &request));
    ORW_MPI(wait_asleep(&request, MPI_STATUS_IGNORE));
    return orw_comm_agree(comm, status);
}

orw_status orw_merge(const orw_comm *comm, size_t count, float *values) {
    for (size_t done = 0; done < count && comm->size > 1; done += INT_MAX) {
        const int part = count - done < INT_MAX ? (int)(count - done) : INT_MAX;
        ORW_MPI(MPI_Allreduce(MPI_IN_PLACE, values + done, part, MPI_UINT32_T, MPI_BOR, comm->mpi));
    }
    return ORW_OK;
}
