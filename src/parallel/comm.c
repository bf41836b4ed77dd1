/* comm.c - MPI's beginning and end, and how ranks agree on what went wrong. */
#include "comm.h"
#include "task.h"
#include "watch.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

/* MPI's leaks are told from ours without full stack traces of all allocations, which would double the time of the
 * tests. What it allocates as it begins and ends is ignored, and its components stay loaded, so that they have names
 * for tests/sanitizer.supp. */
#ifndef __has_feature
#define __has_feature(name) 0
#endif
#if defined(__SANITIZE_ADDRESS__) || __has_feature(address_sanitizer)
#include <dlfcn.h>
#include <sanitizer/lsan_interface.h>
[[gnu::visibility("default")]] int dlclose(void *library) {
    (void)library;
    return 0;
}
#define IGNORING_LEAKS(statement) __lsan_disable(), (statement), __lsan_enable()
#else
#define IGNORING_LEAKS(statement) (statement)
#endif

enum {
    TEXT = 1024,    /* longest error text that travels */
    CHUNK = 1 << 30 /* bytes per broadcast: MPI counts are ints */
};
/* Seconds that a failing rank waits for the others to arrive at the end: longer than they may need to stop a reward's
 * program, twice the time that it is given to end. */
static const double patience = 15;

/* Where launcher and library are different MPIs, every process believes that it is alone, and all would do the same
 * work on the same files. */
static orw_status check_launcher(int size) {
    const orw_task_info task = orw_task_self();
    if (size > 1 || task.size == 1) return ORW_OK;
    char library[MPI_MAX_LIBRARY_VERSION_STRING] = "";
    int length;
    MPI_Get_library_version(library, &length);
    library[strcspn(library, ",\n")] = '\0';
    return orw_error(
        ORW_ERR_INPUT,
        "%s = %d: found 1 process by MPI, expected as many as the launcher has started; it does not belong "
        "to the MPI of this program, %s",
        task.size_variable, task.size, library);
}

static orw_status find_nodes(orw_comm *comm) {
    int local, number = 0;
    if (comm->size == 1) return ORW_OK;
    ORW_MPI(MPI_Comm_split_type(comm->mpi, MPI_COMM_TYPE_SHARED, 0, MPI_INFO_NULL, &comm->node));
    ORW_MPI(MPI_Comm_rank(comm->node, &local));
    ORW_MPI(MPI_Comm_split(comm->mpi, local == 0 ? 0 : MPI_UNDEFINED, 0, &comm->nodes));
    if (local == 0) ORW_MPI(MPI_Comm_rank(comm->nodes, &number));
    ORW_MPI(MPI_Bcast(&number, 1, MPI_INT, 0, comm->node));
    comm->node_of = malloc((size_t)comm->size * sizeof *comm->node_of);
    ORW_CALL(orw_comm_agree(comm, comm->node_of ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "out of memory")));
    ORW_MPI(MPI_Allgather(&number, 1, MPI_INT, comm->node_of, 1, MPI_INT, comm->mpi));
    return ORW_OK;
}

static orw_status watch_nodes(orw_comm *comm) {
    int seconds = 0;
    if (comm->size == 1) return ORW_OK;
    ORW_CALL(orw_comm_agree(comm, comm->rank == 0 ? orw_watch_timeout(&seconds) : ORW_OK));
    ORW_CALL(orw_comm_broadcast(comm, &seconds, sizeof seconds));
    return orw_watch_begin(comm->nodes, seconds, &comm->watch);
}

orw_status orw_comm_begin(int *argc, char ***argv, orw_comm **comm) {
    int is_there;
    *comm = NULL;
    ORW_MPI(MPI_Initialized(&is_there));
    if (!is_there) {
        int code, provided; /* orw_deal asks for it */
        if (orw_task_is_alone_in_step()) orw_role_assume(ORW_ROLE_PROGRAM);
        IGNORING_LEAKS(code = MPI_Init_thread(argc, argv, MPI_THREAD_SERIALIZED, &provided));
        if (code != MPI_SUCCESS) return orw_mpi_error(code, "MPI_Init_thread");
    }
    orw_comm *made = calloc(1, sizeof *made);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    made->began_mpi = !is_there;
    made->node = made->nodes = MPI_COMM_NULL;
    /* The private duplicates inherit the handler: MPI's failures come back as codes instead of ending the job. Who
     * began MPI before us has his own back. */
    MPI_Errhandler before = MPI_ERRHANDLER_NULL;
    int code = is_there ? MPI_Comm_get_errhandler(MPI_COMM_WORLD, &before) : MPI_SUCCESS;
    if (code == MPI_SUCCESS) code = MPI_Comm_set_errhandler(MPI_COMM_WORLD, MPI_ERRORS_RETURN);
    if (code == MPI_SUCCESS) code = MPI_Comm_dup(MPI_COMM_WORLD, &made->mpi);
    if (code == MPI_SUCCESS) code = MPI_Comm_dup(MPI_COMM_WORLD, &made->last);
    if (before != MPI_ERRHANDLER_NULL) {
        MPI_Comm_set_errhandler(MPI_COMM_WORLD, before);
        MPI_Errhandler_free(&before);
    }
    if (code == MPI_SUCCESS) code = MPI_Comm_rank(made->mpi, &made->rank);
    if (code == MPI_SUCCESS) code = MPI_Comm_size(made->mpi, &made->size);
    if (code != MPI_SUCCESS) {
        free(made);
        return orw_mpi_error(code, "MPI_Comm_dup");
    }
    orw_status status = check_launcher(made->size);
    if (status != ORW_OK) {
        MPI_Comm_free(&made->last);
        MPI_Comm_free(&made->mpi);
        free(made);
        if (!is_there) IGNORING_LEAKS(MPI_Finalize());
        return status;
    }
    orw_log_enable(made->rank == 0);
    *comm = made;
    ORW_CALL(find_nodes(made));
    return is_there ? ORW_OK : watch_nodes(made); /* who began MPI decides when his program ends */
}

orw_status orw_comm_alone(orw_comm **comm) {
    *comm = calloc(1, sizeof **comm);
    if (!*comm) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    (*comm)->mpi = (*comm)->last = (*comm)->node = (*comm)->nodes = MPI_COMM_NULL;
    (*comm)->size = 1;
    return ORW_OK;
}

/* The lowest rank that failed, INT_MAX if none did. A rank that succeeded waits for all the others; one that failed
 * waits only for a while, because the others may be inside a collective that it will never join. */
static int lowest_failure(const orw_comm *comm, bool failed) {
    int lowest = INT_MAX, done = 0, rank = failed ? comm->rank : INT_MAX;
    MPI_Request request;
    if (comm->last == MPI_COMM_NULL) return rank;
    MPI_Iallreduce(&rank, &lowest, 1, MPI_INT, MPI_MIN, comm->last, &request);
    if (!failed) {
        MPI_Wait(&request, MPI_STATUS_IGNORE);
        return lowest;
    }
    const struct timespec nap = {.tv_nsec = 2000000};
    double began = orw_seconds();
    for (;;) {
        MPI_Test(&request, &done, MPI_STATUS_IGNORE);
        if (done) return lowest;
        if (orw_seconds() - began > patience) break;
        nanosleep(&nap, NULL);
    }
    fprintf(stderr, "orw: error: %s (rank %d of %d, while the others went on)\n", orw_error_text(), comm->rank,
            comm->size);
    fflush(NULL);
    MPI_Abort(MPI_COMM_WORLD, ORW_EXIT_ERROR);
    return comm->rank;
}

/* Does any rank have to leave without MPI's end, which ends HDF5 too? */
static bool leaves_at_once(const orw_comm *comm) {
    int mine = orw_leaving_at_once(), any = mine;
    if (comm->last == MPI_COMM_NULL) return any;
    MPI_Allreduce(&mine, &any, 1, MPI_INT, MPI_MAX, comm->last);
    return any;
}

int orw_comm_end(orw_comm **comm, orw_status status) {
    const bool stopped = status == ORW_STOPPED; /* on all ranks alike */
    bool failed = status != ORW_OK && !stopped, speaks = failed, at_once = false;
    if (comm && *comm) {
        int lowest = lowest_failure(*comm, failed);
        failed = lowest != INT_MAX;
        speaks = lowest == (*comm)->rank;
        at_once = leaves_at_once(*comm);
    }
    if (speaks) fprintf(stderr, "orw: error: %s\n", orw_error_text());
    fflush(NULL);
    if (at_once) _exit(ORW_EXIT_ERROR);
    if (comm && *comm) {
        const bool ends_mpi = (*comm)->began_mpi;
        orw_watch *watch = (*comm)->watch;
        if ((*comm)->unshare) (*comm)->unshare(*comm);
        MPI_Comm *const all[] = {&(*comm)->nodes, &(*comm)->node, &(*comm)->last, &(*comm)->mpi};
        for (size_t i = 0; i < sizeof all / sizeof *all; i++)
            if (*all[i] != MPI_COMM_NULL) MPI_Comm_free(all[i]);
        free((*comm)->node_of);
        free(*comm);
        *comm = NULL;
        if (ends_mpi) IGNORING_LEAKS(MPI_Finalize());
        orw_watch_end(&watch);
    }
    return failed ? ORW_EXIT_ERROR : stopped ? ORW_EXIT_STOPPED : 0;
}

int orw_comm_rank(const orw_comm *comm) {
    return comm->rank;
}

int orw_comm_size(const orw_comm *comm) {
    return comm->size;
}

MPI_Comm orw_comm_mpi(const orw_comm *comm) {
    return comm->mpi;
}

orw_status orw_comm_agree(const orw_comm *comm, orw_status mine) {
    if (comm->size == 1) return mine;
    /* Largest of both: the worst status, and of the failing ranks the lowest (stored as its distance from the end). */
    int send[2] = {(int)mine, mine == ORW_OK ? 0 : comm->size - comm->rank}, all[2];
    ORW_MPI(MPI_Allreduce(send, all, 2, MPI_INT, MPI_MAX, comm->mpi));
    if (all[0] == (int)ORW_OK) return ORW_OK;
    char text[TEXT];
    snprintf(text, sizeof text, "%s", orw_error_text());
    ORW_MPI(MPI_Bcast(text, TEXT, MPI_CHAR, comm->size - all[1], comm->mpi));
    return orw_error((orw_status)all[0], "%s", text);
}

orw_status orw_comm_asked(const orw_comm *comm, bool *stop) {
    int any = orw_signals_asked();
    if (comm->size > 1) ORW_MPI(MPI_Allreduce(MPI_IN_PLACE, &any, 1, MPI_INT, MPI_MAX, comm->mpi));
    *stop = any != 0;
    return ORW_OK;
}

orw_status orw_comm_broadcast(const orw_comm *comm, void *bytes, size_t count) {
    return orw_comm_broadcast_from(comm, 0, bytes, count);
}

orw_status orw_comm_broadcast_from(const orw_comm *comm, int rank, void *bytes, size_t count) {
    if (comm->size == 1) return ORW_OK;
    char *at = bytes;
    for (size_t done = 0; done < count;) {
        size_t part = count - done < CHUNK ? count - done : CHUNK;
        ORW_MPI(MPI_Bcast(at + done, (int)part, MPI_BYTE, rank, comm->mpi));
        done += part;
    }
    return ORW_OK;
}

/* All keys and values, each with its closing NUL. */
static char *pack(const orw_dictionary *dictionary, uint64_t *bytes) {
    const char *key, *value;
    *bytes = 0;
    for (int i = 0; i < orw_dictionary_size(dictionary); i++) {
        orw_dictionary_at(dictionary, i, &key, &value);
        *bytes += strlen(key) + strlen(value) + 2;
    }
    char *packed = malloc(*bytes + 1), *at = packed;
    for (int i = 0; packed && i < orw_dictionary_size(dictionary); i++) {
        orw_dictionary_at(dictionary, i, &key, &value);
        at = stpcpy(at, key) + 1;
        at = stpcpy(at, value) + 1;
    }
    return packed;
}

static orw_status unpack(const char *packed, uint64_t bytes, orw_dictionary *dictionary) {
    orw_dictionary_clear(dictionary);
    for (const char *key = packed; key < packed + bytes;) {
        const char *value = key + strlen(key) + 1;
        ORW_CALL(orw_dictionary_set(dictionary, key, "%s", value));
        key = value + strlen(value) + 1;
    }
    return ORW_OK;
}

orw_status orw_dictionary_broadcast(const orw_comm *comm, orw_dictionary *dictionary) {
    if (comm->size == 1) return ORW_OK;
    uint64_t bytes = 0;
    char *packed = comm->rank == 0 ? pack(dictionary, &bytes) : NULL;
    orw_status status = orw_comm_broadcast(comm, &bytes, sizeof bytes);
    if (comm->rank != 0) packed = malloc(bytes + 1);
    if (status == ORW_OK && !packed)
        status = orw_error(ORW_ERR_SYSTEM, "no memory for texts of %llu bytes", (unsigned long long)bytes);
    status = orw_comm_agree(comm, status);
    if (status == ORW_OK) status = orw_comm_broadcast(comm, packed, bytes);
    if (status == ORW_OK && comm->rank != 0) status = unpack(packed, bytes, dictionary);
    free(packed);
    return orw_comm_agree(comm, status);
}
