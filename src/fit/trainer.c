/* trainer.c - an update whose step and optimiser state are divided among the ranks. */
#include "trainer.h"

#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "engine.h"
#include "muon.h"
#include "optimiser.h"

/* Slices begin at multiples of ORW_NORM_LANES, as every parameter of a network does. */
static orw_status divide(orw_trainer *self, const orw_comm *comm, int shards) {
    const size_t P = orw_network_size(self->network), ranks = (size_t)orw_comm_size(comm);
    ORW_LOCAL(orw_free) size_t *bounds = calloc(ranks + 1, sizeof *bounds);
    if (!bounds) return orw_error(ORW_ERR_SYSTEM, "no memory to divide a model among %zu ranks", ranks);
    for (size_t i = 0; i < ranks; i++) bounds[i] = P / ORW_NORM_LANES * i / ranks * ORW_NORM_LANES;
    bounds[ranks] = P;
    if (self->muon) orw_muon_balance(self->network, (int)ranks, bounds);
    return orw_partition_create(comm, shards, bounds, &self->partition);
}

static orw_status allocate(orw_trainer *self, const orw_comm *comm, const orw_plan *plan, bool muon) {
    const size_t P = orw_network_size(self->network);
    if (muon) ORW_CALL(orw_muon_room(self->network, &self->muon));
    ORW_CALL(divide(self, comm, plan->shards));
    ORW_CALL(orw_optimiser_create(P, &self->optimiser));
    orw_partition_trim(self->partition, self->optimiser->moment1); /* calloc may have touched them */
    orw_partition_trim(self->partition, self->optimiser->moment2);
    return orw_engine_create(comm, plan, P, &self->engine);
}

orw_status orw_trainer_open(const orw_comm *comm, const orw_plan *plan, const orw_network *network,
                            const float *initial, bool muon, orw_trainer *trainer) {
    *trainer = (orw_trainer){.network = network};
    ORW_CALL(orw_comm_agree(comm, allocate(trainer, comm, plan, muon)));
    ORW_CALL(orw_replica_create(comm, orw_network_size(network), initial, &trainer->values));
    return orw_replica_create(comm, orw_network_size(network), initial, &trainer->average);
}

void orw_trainer_close(orw_trainer *trainer) {
    orw_replica_clear(&trainer->average);
    orw_replica_clear(&trainer->values);
    orw_engine_destroy(&trainer->engine);
    orw_optimiser_destroy(&trainer->optimiser);
    orw_partition_destroy(&trainer->partition);
    free(trainer->muon);
    *trainer = (orw_trainer){0};
}

/* What every rank has to know of a gradient. */
typedef struct summary {
    orw_squares squares;
    float report[ORW_REPORT_SLOTS];
} summary;

/* Adding up a sum of each slice would round differently for each number of ranks, so one running sum visits them. */
static void summarise_slice(const void *context, void *state) {
    const orw_trainer *self = context;
    const orw_slice own = orw_partition_own(self->partition);
    summary *sum = state;
    orw_squares_add(&sum->squares, own.count, self->gradient + own.first);
    if (orw_partition_owns_last(self->partition))
        memcpy(sum->report, self->gradient + self->values.count, sizeof sum->report);
}

orw_status orw_trainer_gradient(orw_trainer *trainer, orw_shard_loss loss, void *context) {
    const double before = orw_engine_reduce_seconds(trainer->engine);
    summary sum = {0};
    ORW_CALL(orw_engine_gradient_slice(trainer->engine, trainer->partition, loss, context, &trainer->gradient));
    trainer->exchange_seconds += orw_engine_reduce_seconds(trainer->engine) - before;
    ORW_CALL(orw_partition_fold(trainer->partition, summarise_slice, trainer, &sum, sizeof sum));
    trainer->squared_norm = orw_squares_total(&sum.squares);
    memcpy(trainer->report, sum.report, sizeof sum.report);
    return ORW_OK;
}

orw_status orw_trainer_step(orw_trainer *trainer, double decay) {
    const orw_slice own = orw_partition_own(trainer->partition);
    float *values = trainer->values.data, *gradient = trainer->gradient;
    ORW_CALL(orw_optimiser_advance_slice(trainer->optimiser, trainer->squared_norm, own.count, gradient + own.first));
    if (trainer->muon)
        orw_muon_move(trainer->optimiser, trainer->network, own, values, gradient, trainer->muon);
    else
        orw_optimiser_move(trainer->optimiser, own.first, own.count, values, gradient);
    orw_moving_average(own.count, decay, values + own.first, trainer->average.data + own.first);
    const double began = orw_seconds();
    ORW_CALL(orw_replica_all_gather(&trainer->values, trainer->partition));
    trainer->exchange_seconds += orw_seconds() - began;
    return ORW_OK;
}

orw_status orw_trainer_gather_average(const orw_trainer *trainer) {
    return orw_replica_all_gather(&trainer->average, trainer->partition);
}

orw_status orw_trainer_finish(orw_trainer *trainer, bool averaged, float **result) {
    const orw_replica *from = averaged ? &trainer->average : &trainer->values;
    orw_engine_destroy(&trainer->engine); /* the copy takes the gradient's place in memory */
    *result = orw_network_values(trainer->network);
    if (averaged) ORW_CALL(orw_trainer_gather_average(trainer));
    if (*result) memcpy(*result, from->data, from->count * sizeof **result);
    return orw_comm_agree(from->comm,
                          *result ? ORW_OK
                                  : orw_error(ORW_ERR_SYSTEM, "no memory for a model of %zu parameters", from->count));
}

orw_status orw_trainer_save_weights_in(const orw_trainer *trainer, orw_checkpoint *checkpoint) {
    ORW_CALL(orw_checkpoint_add_replica(checkpoint, "values", trainer->partition, &trainer->values));
    return orw_checkpoint_add_replica(checkpoint, "average", trainer->partition, &trainer->average);
}

orw_status orw_trainer_save_optimiser_in(const orw_trainer *trainer, orw_checkpoint *checkpoint) {
    ORW_CALL(orw_checkpoint_add_slices(checkpoint, "moment1", trainer->partition, trainer->optimiser->moment1));
    ORW_CALL(orw_checkpoint_add_slices(checkpoint, "moment2", trainer->partition, trainer->optimiser->moment2));
    return orw_checkpoint_add_integers(checkpoint, "step", &trainer->optimiser->step, 1);
}
