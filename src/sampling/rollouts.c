/* rollouts.c - one sample's part of a rollout as a row of floats, by which pieces join their shard and are saved. */
#include <string.h>

#include "samples.h"

/* A row: steps, first_choice and choices; t, keep, gain and deviation, which lie behind each other; the sample's states
 * and log-probabilities. */
enum { COUNTS = 3 };

size_t orw_rollout_width(const orw_sample_set *set) {
    const size_t steps = (size_t)set->steps, D = set->batch->D;
    return COUNTS + (4 * steps + 1) + (steps + 1) * D + steps;
}

static void pack(const orw_rollout *rollout, int j, float *row) {
    const size_t steps = (size_t)rollout->capacity, count = (size_t)rollout->count, D = rollout->D;
    const float counts[COUNTS] = {(float)rollout->steps, (float)rollout->first_choice, (float)rollout->choices};
    row = mempcpy(row, counts, sizeof counts);
    row = mempcpy(row, rollout->t, (4 * steps + 1) * sizeof *row);
    for (size_t k = 0; k <= steps; k++)
        row = mempcpy(row, rollout->state + (k * count + (size_t)j) * D, D * sizeof *row);
    for (size_t k = 0; k < steps; k++) row[k] = rollout->log_probability[k * count + (size_t)j];
}

static void unpack(orw_rollout *rollout, int j, const float *row) {
    const size_t steps = (size_t)rollout->capacity, count = (size_t)rollout->count, D = rollout->D;
    rollout->steps = (int)row[0];
    rollout->first_choice = (int)row[1];
    rollout->choices = (int)row[2];
    memcpy(rollout->t, row + COUNTS, (4 * steps + 1) * sizeof *row);
    row += COUNTS + 4 * steps + 1;
    for (size_t k = 0; k <= steps; k++, row += D)
        memcpy(rollout->state + (k * count + (size_t)j) * D, row, D * sizeof *row);
    for (size_t k = 0; k < steps; k++) rollout->log_probability[k * count + (size_t)j] = row[k];
}

static float *row_of(const orw_sample_set *set, int sample) {
    return orw_pool_rows(set->rollouts) + (size_t)sample * orw_rollout_width(set);
}

orw_status orw_rollouts_open(orw_sample_set *set, int steps) {
    const orw_comm *comm = set->runner->comm;
    set->steps = steps;
    ORW_CALL(orw_comm_agree(comm, orw_batch_keep_rollouts(set->batch, steps)));
    return orw_pool_create(comm, &set->batch->plan, orw_rollout_width(set), &set->rollouts);
}

void orw_rollouts_store(const orw_sample_set *set, const orw_rollout *piece, int first) {
    for (int j = 0; j < piece->count; j++) pack(piece, j, row_of(set, first + j));
}

orw_status orw_rollouts_collect(const orw_sample_set *set) {
    const orw_batch *batch = set->batch;
    /* On fewer ranks each has drawn its own shards, and nothing needs to travel. */
    if (orw_comm_size(set->runner->comm) > batch->plan.shards) ORW_CALL(orw_gather_filled(set, set->rollouts));
    for (int i = 0; i < batch->local; i++)
        unpack(orw_batch_rollout(batch, i), i % batch->plan.per_shard, row_of(set, batch->start + i));
    return ORW_OK;
}
