/* draw.c - x1 ~ q: a batch of samples from a policy, every rank its shards, piece by piece. */
#include <stdlib.h>
#include <string.h>

#include "finetune.h"
#include "orw/local.h"

void orw_draw_noise(uint64_t seed, orw_purpose purpose, int round, int first, int count, size_t D, orw_stream *stream,
                    float *x) {
    for (int j = 0; j < count; j++) {
        stream[j] = orw_stream_open(seed, purpose, (uint32_t)round, (uint32_t)(first + j));
        orw_stream_normals(&stream[j], x + (size_t)j * D, D);
    }
}

/* ---------------------------------------------------------------- rollouts -------------------------------------- */

/* A row: steps, first_choice and choices; t, keep, gain and deviation, which lie behind each other; the sample's states
 * and log-probabilities. */
enum { COUNTS = 3 };

size_t orw_rollout_width(size_t D, int capacity) {
    const size_t steps = (size_t)capacity;
    return COUNTS + (4 * steps + 1) + (steps + 1) * D + steps;
}

void orw_rollout_get(const orw_rollout *rollout, int j, float *row) {
    const size_t steps = (size_t)rollout->capacity, count = (size_t)rollout->count, D = rollout->D;
    const float counts[COUNTS] = {(float)rollout->steps, (float)rollout->first_choice, (float)rollout->choices};
    row = mempcpy(row, counts, sizeof counts);
    row = mempcpy(row, rollout->t, (4 * steps + 1) * sizeof *row);
    for (size_t k = 0; k <= steps; k++)
        row = mempcpy(row, rollout->state + (k * count + (size_t)j) * D, D * sizeof *row);
    for (size_t k = 0; k < steps; k++) row[k] = rollout->log_probability[k * count + (size_t)j];
}

void orw_rollout_put(orw_rollout *rollout, int j, const float *row) {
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

/* A piece's rollout into that of its shard, from sample `within` on. */
static orw_status keep_rollout(const orw_rollout *piece, orw_rollout *shard, int within) {
    ORW_LOCAL(orw_free) float *row = malloc(orw_rollout_width(piece->D, piece->capacity) * sizeof *row);
    if (!row) return orw_error(ORW_ERR_SYSTEM, "no memory for %d steps of a sample", piece->capacity);
    for (int j = 0; j < piece->count; j++) {
        orw_rollout_get(piece, j, row);
        orw_rollout_put(shard, within + j, row);
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- samples --------------------------------------- */

typedef struct drawing {
    orw_sample_set *set;
    const orw_sampler *sampler;
    uint64_t seed;
    bool clamp;
} drawing;

static orw_status draw_piece(void *context, int first, int count) {
    const drawing *self = context;
    const orw_sample_set *set = self->set;
    const orw_batch *batch = set->batch;
    const int i = first - batch->start, round = set->purpose == ORW_PURPOSE_EVALUATE ? 0 : batch->round;
    orw_rollout *kept = orw_batch_rollout(batch, i);
    int64_t evaluations = 0;
    ORW_LOCAL(orw_rollout_clear) orw_rollout rollout = {.count = count, .D = batch->D};
    ORW_LOCAL(orw_free) orw_stream *stream = malloc((size_t)count * sizeof *stream);
    if (!stream) return orw_error(ORW_ERR_SYSTEM, "no memory to draw %d samples", count);
    if (kept) ORW_CALL(orw_rollout_create(count, batch->D, kept->capacity, &rollout));
    rollout.x = batch->x1 + (size_t)i * batch->D;
    rollout.round = round;
    orw_draw_noise(self->seed, set->purpose, round, first, count, batch->D, stream, rollout.x);
    ORW_CALL(self->sampler->draw(self->sampler, set->policy, set->tape, stream, orw_batch_conditions(batch, i),
                                 &rollout, &evaluations));
    if (kept) ORW_CALL(keep_rollout(&rollout, kept, i % batch->plan.per_shard));
    if (self->clamp) orw_clamp_samples((size_t)count * batch->D, rollout.x);
    for (int j = 0; j < count; j++) {
        orw_ledger_row(set, ORW_ROW_EVALUATIONS)[first + j] = (float)(evaluations / count);
        orw_ledger_row(set, ORW_ROW_BROKEN)[first + j] = !orw_all_finite(rollout.x + (size_t)j * batch->D, batch->D);
    }
    return ORW_OK;
}

orw_status orw_draw_samples(orw_sample_set *set, const orw_sampler *sampler, uint64_t seed, bool clamp) {
    ORW_CALL(orw_fill_row(set, ORW_ROW_DRAWN, "sampling", draw_piece, &(drawing){set, sampler, seed, clamp}));
    ORW_CALL(orw_merge(set->pace->comm, (size_t)set->batch->plan.batch, orw_ledger_row(set, ORW_ROW_BROKEN)));
    return orw_pool_gather(set->x1);
}

int64_t orw_draw_evaluations(const orw_sample_set *set) {
    int64_t sum = 0;
    for (int i = 0; i < set->batch->plan.batch; i++) sum += (int64_t)orw_ledger_row(set, ORW_ROW_EVALUATIONS)[i];
    return sum;
}

/* Where a batch holds the conditions no whole number of times, every round goes on where the last one ended. */
static orw_status turn_conditions(orw_finetune_state *state) {
    const orw_conditions *conditions = &state->setup->conditions;
    const int size = state->batch->plan.batch;
    if (conditions->count == 0 || size % conditions->count == 0) return ORW_OK;
    return orw_comm_agree(state->comm, orw_batch_set_conditions(state->batch, conditions,
                                                                (int)(state->round * size % conditions->count)));
}

/* x1 ~ q_old: every rank its shards. */
orw_status orw_finetune_draw(orw_finetune_state *state) {
    ORW_CALL(turn_conditions(state));
    orw_pace_begin(&state->pace, "round", state->round + 1);
    orw_sample_set_begin(&state->samples, &state->behaviour.field, ORW_PURPOSE_DRAW, (int)state->round);
    ORW_CALL(orw_finetune_take_up(state, &state->samples));
    ORW_CALL(orw_draw_samples(&state->samples, &state->sampler, state->setup->seed,
                              orw_config_bool(state->setup->place->config, "finetune.clamp")));
    orw_finetune_clock(state, ORW_PHASE_SAMPLE);
    return ORW_OK;
}
