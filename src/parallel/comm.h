/* comm.h - the inside of a communicator. Private to src/parallel. */
#ifndef ORW_PARALLEL_COMM_H
#define ORW_PARALLEL_COMM_H

#include "parallel.h"

struct orw_comm {
    MPI_Comm mpi;
    MPI_Comm last; /* used by orw_comm_end only: its traffic cannot meet a collective that another rank is stuck in */
    int rank, size;
    /* With several ranks: those of this node; the first of each node, MPI_COMM_NULL on the others; each rank's node, by
     * its number in `nodes`. */
    MPI_Comm node, nodes;
    int *node_of;
    bool warned_of_idle;                /* orw_warn_of_idle_ranks */
    bool told_of_copies;                /* that shared memory had no room for weights */
    bool began_mpi;                     /* and so will end it */
    struct orw_watch *watch;            /* of other nodes; NULL: none */
    struct orw_share *shares;           /* memory of orw_comm_share */
    void (*unshare)(struct orw_comm *); /* gives all of it back, collective; NULL: there is none */
};

/* Zeroed memory that the ranks of each node share; each rank releases it with munmap. NULL on all ranks if a node
 * cannot provide it, or if there is only one rank. Collective. */
orw_status orw_node_memory(const orw_comm *comm, size_t bytes, void **shared);
/* Afterwards the ranks of a node see what each of them has written there. Collective on the node. */
orw_status orw_node_barrier(const orw_comm *comm);

#endif
