/* ranks: 1 3 */
/* test_deal.c - pieces go to whichever rank is free, each once; a failure ends the dealing. */
#include "parallel/parallel.h"

#include <math.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "../tap.h"

enum { PIECES = 200 };

/* MPI's profiling interface lets the test choose the nodes and the library's version, and see which thread calls. */
static struct {
    int ranks_per_node;
    const char *library;
    pthread_t main_thread;
    int other_thread_called;
} mock = {.ranks_per_node = 3, .library = "Open MPI v4.1.4"};

int MPI_Comm_split_type(MPI_Comm comm, int type, int key, MPI_Info info, MPI_Comm *node) {
    int rank;
    (void)type, (void)info;
    MPI_Comm_rank(comm, &rank);
    return MPI_Comm_split(comm, rank / mock.ranks_per_node, key, node);
}

int MPI_Get_library_version(char *version, int *length) {
    *length = snprintf(version, MPI_MAX_LIBRARY_VERSION_STRING, "%s", mock.library);
    return MPI_SUCCESS;
}

int MPI_Test(MPI_Request *request, int *done, MPI_Status *status) {
    mock.other_thread_called |= !pthread_equal(pthread_self(), mock.main_thread);
    return PMPI_Test(request, done, status);
}

typedef struct tally {
    int made[PIECES];
    int held;   /* this piece waits until the last one is made; -1: none does */
    int fails;  /* -1: none does */
    int sleeps; /* microseconds that each other one takes */
} tally;

static orw_status work(void *context, int piece) {
    tally *self = context;
    char name[32];
    snprintf(name, sizeof name, "last-%d-%d", mock.ranks_per_node, self->held);
    self->made[piece]++;
    if (piece == self->fails) return orw_error(ORW_ERR_INPUT, "piece %d fails", piece);
    usleep((useconds_t)self->sleeps);
    if (piece == PIECES - 1 && self->held >= 0) fclose(fopen(name, "w"));
    for (int naps = 0; piece == self->held && access(name, F_OK) != 0; naps++) {
        if (naps == 3000) return orw_error(ORW_ERR_INTERNAL, "the others have not gone on");
        usleep(10000);
    }
    return ORW_OK;
}

/* How many pieces were made exactly once. */
static int made_once(const orw_comm *comm, tally *self) {
    int count = 0;
    MPI_Allreduce(MPI_IN_PLACE, self->made, PIECES, MPI_INT, MPI_SUM, orw_comm_mpi(comm));
    for (int piece = 0; piece < PIECES; piece++) count += self->made[piece] == 1;
    return count;
}

static void check_merge(const orw_comm *comm) {
    const float wanted[] = {-0.0f, NAN, 1e-42f, -INFINITY};
    float values[4] = {0};
    for (int i = orw_comm_rank(comm); i < 4; i += orw_comm_size(comm)) values[i] = wanted[i];
    ok(orw_merge(comm, 4, values) == ORW_OK && memcmp(values, wanted, sizeof wanted) == 0, "merging keeps every bit");
}

static void check_busy_and_failing(const orw_comm *comm) {
    const int ranks = orw_comm_size(comm);
    for (int rank = 0; rank < 2 && rank < ranks; rank++) {
        tally slow = {.held = ranks > 1 ? rank : -1, .fails = -1}, bad = {.held = -1, .fails = rank, .sleeps = 20000};
        ok(orw_deal(comm, PIECES, work, &slow) == ORW_OK && made_once(comm, &slow) == PIECES,
           "while rank %d is busy with one piece, the others make the rest", rank);
        ok(orw_deal(comm, PIECES, work, &bad) == ORW_ERR_INPUT && strstr(orw_error_text(), "fails") &&
               made_once(comm, &bad) < PIECES / 2,
           "a failure on rank %d reaches all, and the rest is not begun", rank);
    }
}

static bool makes_all(const orw_comm *comm) {
    tally all = {.held = -1, .fails = -1};
    return orw_deal(comm, PIECES, work, &all) == ORW_OK && made_once(comm, &all) == PIECES;
}

static void check_without_shared_memory(const orw_comm *comm) {
    struct rlimit before;
    getrlimit(RLIMIT_FSIZE, &before);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){0, before.rlim_max});
    const bool made = makes_all(comm);
    setrlimit(RLIMIT_FSIZE, &before);
    ok(made, "without shared memory each piece is made once");
}

static void check_nodes(int ranks_per_node) {
    static const struct {
        const char *name;
        bool safe;
    } libraries[] = {{"Open MPI v3.1.6", false}, {"Open MPI v4.1.7a1", false}, {"Open MPI v5.0.3", false},
                     {"Open MPI v4.1.8", true},  {"Open MPI v5.0.10", true},   {"MPICH Version: 4.0.2", true}};
    orw_comm *comm;
    mock.ranks_per_node = ranks_per_node;
    if (!ok(orw_comm_begin(NULL, NULL, &comm) == ORW_OK, "nodes of %d ranks", ranks_per_node)) return;
    for (size_t i = 0; i < sizeof libraries / sizeof *libraries; i++) {
        mock.library = libraries[i].name;
        mock.other_thread_called = false;
        ok(makes_all(comm) && mock.other_thread_called == (libraries[i].safe && orw_comm_rank(comm) == 0),
           "%s is called from %s", mock.library, libraries[i].safe ? "a second thread" : "the main thread only");
    }
    check_busy_and_failing(comm);
    orw_comm_end(&comm, ORW_OK);
}

int main(int argc, char **argv) {
    orw_comm *comm;
    mock.main_thread = pthread_self();
    setenv("OMPI_MCA_pml", "ob1", 1); /* not UCX: the real library may be older than the mock says */
    if (orw_comm_begin(&argc, &argv, &comm) != ORW_OK) return ORW_EXIT_ERROR;
    const int ranks = orw_comm_size(comm), counts[] = {0, 1, 2, PIECES};
    tap_speak(orw_comm_rank(comm) == 0);
    for (int k = 0; k < 4; k++) {
        tally all = {.held = -1, .fails = -1};
        ok(orw_deal(comm, counts[k], work, &all) == ORW_OK && made_once(comm, &all) == counts[k],
           "%d pieces are made, each once", counts[k]);
    }
    check_busy_and_failing(comm);
    ok(!mock.other_thread_called, "on one node only the main thread calls MPI");
    if (ranks > 2) {
        check_without_shared_memory(comm);
        check_nodes(1);
        check_nodes(2);
    }
    check_merge(comm);
    const int failed = done_testing();
    return orw_comm_end(&comm, ORW_OK) || failed;
}
