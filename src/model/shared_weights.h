/* shared_weights.h - a model that does not change any more, held once per node. */
#ifndef ORW_MODEL_SHARED_WEIGHTS_H
#define ORW_MODEL_SHARED_WEIGHTS_H

#include "model.h"
#include "parallel/parallel.h"

/* Moves (*values)[P] and the network's own frozen parameters, the same on all ranks, into shared memory that the
 * network owns, if there is room. Earlier pointers to them become invalid. Call it once. Without values it does
 * nothing. Collective. */
orw_status orw_network_share(const orw_comm *comm, orw_network *network, float **values);
/* free(values), unless the network owns them. Either may be NULL. Not collective. */
void orw_network_free_values(const orw_network *network, float *values);

#endif
