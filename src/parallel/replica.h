/* replica.h - weights that every rank reads, held once per node. */
#ifndef ORW_PARALLEL_REPLICA_H
#define ORW_PARALLEL_REPLICA_H

#include "partition.h"

typedef struct orw_replica {
    const orw_comm *comm;
    float *data; /* [count], at a multiple of 64 bytes */
    size_t count;
    bool shared; /* false, on all ranks alike: each has a copy of its own */
} orw_replica;

/* A copy of initial[count], which is the same on all ranks. It is shared unless a node's shared memory has no room, or
 * no node has two ranks. The outcome is agreed. Collective. */
orw_status orw_replica_create(const orw_comm *comm, size_t count, const float *initial, orw_replica *replica);
/* The same, but `data` stays NULL where it would not be shared. Collective. */
orw_status orw_replica_create_shared(const orw_comm *comm, size_t count, const float *initial, orw_replica *replica);
void orw_replica_clear(orw_replica *replica); /* not collective */

/* There are two ways to change it. Before either, all ranks must have finished reading, as orw_comm_agree ensures.
 * _assign copies from[count], the same on all ranks; _all_gather follows when each has written its slice. Collective.
 */
orw_status orw_replica_assign(const orw_replica *replica, const float *from);
orw_status orw_replica_all_gather(const orw_replica *replica, const orw_partition *partition);

#endif
