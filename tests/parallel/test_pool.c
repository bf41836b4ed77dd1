/* test_pool.c - a batch's rows, once per node: on one node, on several whose ranks alternate, and without shared
 * memory. */
/* ranks: 1 4 */
#include <sys/resource.h>

#include "../tap.h"
#include "parallel/comm.h"
#include "parallel/pool.h"
#include "parallel/schedule.h"

enum { BATCH = 12, WIDTH = 5, PIECE = 4 };

static bool on_all(const orw_comm *comm, bool mine) {
    return orw_comm_agree(comm, mine ? ORW_OK : ORW_ERR_INTERNAL) == ORW_OK;
}

static bool counts_from(const orw_pool *pool, float first) {
    for (int k = 0; k < BATCH * WIDTH; k++)
        if (orw_pool_rows(pool)[k] != first + (float)k) return false;
    return true;
}

/* `sharers`: the ranks that see what rank 0 writes, without being told. */
static void test_pool(const orw_comm *comm, int shards, int sharers, const char *where) {
    orw_pool *pool = NULL;
    orw_plan plan;
    if (!ok(orw_plan_make(comm, BATCH, shards, &plan) == ORW_OK && orw_pool_create(comm, &plan, WIDTH, &pool) == ORW_OK,
            "%s: a pool of %d shards", where, shards))
        return;
    const int first = plan.first * plan.per_shard * WIDTH, last = plan.last * plan.per_shard * WIDTH;
    for (int k = first; k < last; k++) orw_pool_own(pool)[k - first] = (float)(1 + k);
    MPI_Barrier(comm->mpi);
    int seen = orw_pool_rows(pool)[0] == 1;
    MPI_Allreduce(MPI_IN_PLACE, &seen, 1, MPI_INT, MPI_SUM, comm->mpi);
    ok(seen == sharers, "%s: %d ranks have one copy", where, seen);
    ok(on_all(comm, orw_pool_gather(pool) == ORW_OK && counts_from(pool, 1)), "%s: all get the owners' rows", where);
    for (int k = 0; k < BATCH * WIDTH && comm->rank == 0; k++) orw_pool_rows(pool)[k] = (float)(100 + k);
    ok(on_all(comm, orw_pool_broadcast(pool) == ORW_OK && counts_from(pool, 100)), "%s: and those of rank 0", where);
    const int from = orw_piece_start(&plan, PIECE, orw_first_piece(&plan, PIECE, comm->size, comm->rank)),
              to = orw_piece_start(&plan, PIECE, orw_first_piece(&plan, PIECE, comm->size, comm->rank + 1));
    for (int k = from * WIDTH; k < to * WIDTH; k++) orw_pool_rows(pool)[k] = (float)(200 + k);
    ok(on_all(comm, orw_pool_gather_pieces(pool, PIECE) == ORW_OK && counts_from(pool, 200) && from < to),
       "%s: and pieces, of which every rank wrote some", where);
    orw_pool_destroy(&pool);
}

static void test_nodes(const orw_comm *comm) {
    int node_of[] = {0, 1, 1, 0};
    orw_comm parted = *comm;
    parted.node_of = node_of;
    MPI_Comm_split(comm->mpi, node_of[comm->rank], 0, &parted.node);
    MPI_Comm_split(comm->mpi, comm->rank < 2 ? 0 : MPI_UNDEFINED, 0, &parted.nodes);
    test_pool(&parted, 6, 2, "two nodes");
    test_pool(&parted, 2, 2, "two nodes");
    MPI_Comm_free(&parted.node);
    if (parted.nodes != MPI_COMM_NULL) MPI_Comm_free(&parted.nodes);
}

int main(int argc, char **argv) {
    orw_comm *comm = NULL;
    struct rlimit limit;
    if (orw_comm_begin(&argc, &argv, &comm) != ORW_OK) return ORW_EXIT_ERROR;
    tap_speak(comm->rank == 0);
    test_pool(comm, 6, comm->size, "one node");
    if (comm->size == 4) {
        test_nodes(comm);
        getrlimit(RLIMIT_FSIZE, &limit);
        setrlimit(RLIMIT_FSIZE, &(struct rlimit){8, limit.rlim_max});
        test_pool(comm, 6, 1, "no room");
        setrlimit(RLIMIT_FSIZE, &limit);
    }
    const int exit_status = done_testing();
    return orw_comm_end(&comm, ORW_OK) || exit_status;
}
