/* trainer.h - data-parallel updates of a network: reduce-scatter of the gradient, the optimiser's step on each rank's
 * slice, all-gather of the weights. The bits are those of orw_engine_gradient, orw_optimiser_step or orw_muon_step, and
 * orw_moving_average on one rank. */
#ifndef ORW_FIT_TRAINER_H
#define ORW_FIT_TRAINER_H

#include "fit.h"
#include "store/checkpoint_slices.h"

typedef struct orw_trainer {
    const orw_network *network;
    orw_partition *partition;
    orw_engine *engine;
    orw_optimiser *optimiser; /* for the caller to configure; a rank has only its slice of the moments */
    float *muon;              /* scratch of its step; NULL: AdamW moves everything */
    orw_replica values;
    orw_replica average;            /* whole only after orw_trainer_gather_average */
    float *gradient;                /* the engine's; a rank has only its slice */
    double squared_norm;            /* of the whole gradient */
    float report[ORW_REPORT_SLOTS]; /* means over the batch, on every rank */
    double exchange_seconds;        /* in reductions and all-gathers of updates so far */
} orw_trainer;

/* Values and average begin as initial[P]. Close it after a failure, too. The outcome is agreed. Collective. */
orw_status orw_trainer_open(const orw_comm *comm, const orw_plan *plan, const orw_network *network,
                            const float *initial, bool muon, orw_trainer *trainer);
void orw_trainer_close(orw_trainer *trainer); /* not collective */

/* The two halves of an update; `decay` is that of the average. All ranks get the same status. Collective. */
orw_status orw_trainer_gradient(orw_trainer *trainer, orw_shard_loss loss, void *context);
orw_status orw_trainer_step(orw_trainer *trainer, double decay);
orw_status orw_trainer_gather_average(const orw_trainer *trainer); /* collective */
/* Ends the training. *result[P] is this rank's own copy of the average or of the values; the caller frees it, after a
 * failure too. The outcome is agreed. Collective. */
orw_status orw_trainer_finish(orw_trainer *trainer, bool averaged, float **result);

/* Add "values" and "average" to a checkpoint; add "moment1", "moment2" and "step". Not collective. */
orw_status orw_trainer_save_weights_in(const orw_trainer *trainer, orw_checkpoint *checkpoint);
orw_status orw_trainer_save_optimiser_in(const orw_trainer *trainer, orw_checkpoint *checkpoint);

#endif
