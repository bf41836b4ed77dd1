/* pool.h - the rows of a global batch, held once per node. */
#ifndef ORW_PARALLEL_POOL_H
#define ORW_PARALLEL_POOL_H

#include "parallel.h"

/* rows[plan->batch, width], zero at first. A rank writes only its own, and only while no other reads them: a collective
 * call has to lie between. Where shared memory has no room, every process keeps a copy. Collective. */
typedef struct orw_pool orw_pool;
orw_status orw_pool_create(const orw_comm *comm, const orw_plan *plan, size_t width, orw_pool **pool);
void orw_pool_destroy(orw_pool **pool); /* not collective */
float *orw_pool_rows(const orw_pool *pool);
float *orw_pool_own(const orw_pool *pool); /* the first row of this rank's shards */
/* Afterwards every rank can read all rows: as their owners wrote them; as rank 0 wrote them. Collective. */
orw_status orw_pool_gather(const orw_pool *pool);
orw_status orw_pool_broadcast(const orw_pool *pool);
/* orw_pool_gather of rows that were written in pieces of `size`, by the static schedule (schedule.h). Collective. */
orw_status orw_pool_gather_pieces(const orw_pool *pool, int size);

size_t orw_comm_shared_bytes(const orw_comm *comm); /* that orw_comm_share has given out */

#endif
