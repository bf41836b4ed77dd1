/* engine.h - the gradient for an optimiser that is divided among the ranks. */
#ifndef ORW_FIT_ENGINE_H
#define ORW_FIT_ENGINE_H

#include "fit.h"
#include "parallel/partition.h"

/* orw_engine_gradient, but only this rank's slice of *gradient is valid, and the report only behind the last slice. The
 * memory is the engine's, until its next gradient. Collective. */
orw_status orw_engine_gradient_slice(orw_engine *engine, const orw_partition *partition, orw_shard_loss loss,
                                     void *context, float **gradient);

#endif
