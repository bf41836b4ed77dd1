/* minibatch.c - importance sampling of the round's loss. Where few samples have most of the weight, the others cost a
 * backward pass each and teach next to nothing; chosen by weight, a few give the same gradient in expectation. */
#include <stdlib.h>
#include <string.h>

#include "steps.h"

struct orw_minibatch {
    int count, per_shard;
    const float *replayed; /* [*, D], the source's; NULL: the pool is the round's batch, or state->replay */
    int *chosen;           /* [count], entries of the pool */
    float *factor;         /* [count] */
    /* One shard's part. */
    int *sample, *conditions;
    float *x1, *weight, *common_weight;
};

/* These regress every sample with weight 1, whatever its reward. */
static bool has_unit_weight(const orw_method *method) {
    return method->loss == orw_method_nft.loss || method->loss == orw_method_ram.loss;
}

orw_status orw_minibatch_check(const orw_loop_settings *settings, const orw_method *method, const orw_plan *plan) {
    const int count = settings->minibatch;
    const bool replays = settings->replays;
    if (count == 0) return ORW_OK;
    if (!orw_method_is_weighted_flow(method) && (replays || !has_unit_weight(method)))
        return orw_error(ORW_ERR_INPUT,
                         "finetune.minibatch: found %d with the method %s; expected 0, or a method with the "
                         "paper's loss, such as orw, offline or raft, or without finetune.replay nft or ram",
                         count, method->name);
    if (method->limit == ORW_LIMIT_LOCAL && method->control_variate > 0)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.minibatch: found %d with weight.control_limit = local, which learns from all "
                         "samples; expected 0, or another limit",
                         count);
    if (count % plan->shards == 0 && (replays || count <= plan->batch)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "finetune.minibatch: found %d, expected a multiple of parallel.shards = %d, up to finetune.batch "
                     "= %d",
                     count, plan->shards, plan->batch);
}

orw_status orw_minibatch_create(const orw_finetune_state *state, orw_minibatch **minibatch) {
    const orw_batch *batch = state->batch;
    const int count = state->settings.minibatch;
    *minibatch = NULL;
    if (count == 0) return ORW_OK;
    const size_t part = (size_t)(count / batch->plan.shards);
    orw_minibatch *made = *minibatch = malloc(sizeof *made);
    if (made)
        *made = (orw_minibatch){.count = count,
                                .per_shard = (int)part,
                                .chosen = calloc((size_t)count, sizeof(int)),
                                .factor = calloc((size_t)count, sizeof(float)),
                                .sample = calloc(part, sizeof(int)),
                                .conditions = calloc(part * (size_t)batch->condition_width + 1, sizeof(int)),
                                .x1 = calloc(part * batch->D, sizeof(float)),
                                .weight = calloc(part, sizeof(float)),
                                .common_weight = calloc(part, sizeof(float))};
    if (made && made->chosen && made->factor && made->sample && made->conditions && made->x1 && made->weight &&
        made->common_weight)
        return ORW_OK;
    orw_minibatch_destroy(minibatch);
    return orw_error(ORW_ERR_SYSTEM, "no memory for a minibatch of %d samples", count);
}

void orw_minibatch_destroy(orw_minibatch **minibatch) {
    orw_minibatch *self = *minibatch;
    if (!self) return;
    free(self->chosen);
    free(self->factor);
    free(self->sample);
    free(self->conditions);
    free(self->x1);
    free(self->weight);
    free(self->common_weight);
    free(self);
    *minibatch = NULL;
}

static const orw_batch *pool_of(const orw_finetune_state *state) {
    return state->pairs ? state->pairs : state->batch;
}

void orw_minibatch_choose(orw_minibatch *minibatch, const orw_finetune_state *state, int64_t update) {
    const orw_batch *pool = pool_of(state);
    orw_stream stream = orw_stream_open(state->setup->seed, ORW_PURPOSE_MINIBATCH, (uint32_t)update, 0);
    if (state->settings.replays) {
        minibatch->replayed =
            state->source->replay(state->source_data, orw_stream_uniform(&stream), minibatch->count, minibatch->chosen);
        for (int k = 0; k < minibatch->count; k++)
            minibatch->factor[k] = (float)pool->plan.batch / (float)minibatch->count;
        return;
    }
    const uint32_t kept = (uint32_t)orw_replay_count(state);
    if (kept) {
        for (int k = 0; k < minibatch->count; k++) {
            minibatch->chosen[k] = (int)orw_stream_below(&stream, kept);
            minibatch->factor[k] = (float)orw_batch_present(state->batch) / (float)minibatch->count;
        }
        return;
    }
    const double held = state->method.alpha + has_unit_weight(&state->method);
    orw_choose_by_weight(pool, held, orw_stream_uniform(&stream), minibatch->count, minibatch->chosen,
                         minibatch->factor);
    /* The engine divides by the batch, and the loss is a mean over the pool. */
    const float share = (float)state->batch->plan.batch / (float)pool->plan.batch;
    for (int k = 0; k < minibatch->count; k++) minibatch->factor[k] *= share;
}

static void copy_prompt(orw_minibatch *minibatch, const orw_finetune_state *state, int k, int prompt) {
    const size_t width = (size_t)state->batch->condition_width;
    memcpy(minibatch->conditions + (size_t)k * width, state->setup->conditions.values + (size_t)prompt * width,
           width * sizeof(int));
}

/* The weights decided the draw, so all that were drawn count alike. */
static void copy_replayed(orw_minibatch *minibatch, const orw_finetune_state *state, int first) {
    const size_t D = state->batch->D;
    for (int k = 0; k < minibatch->per_shard; k++) {
        minibatch->sample[k] = minibatch->chosen[first + k];
        minibatch->weight[k] = minibatch->factor[first + k];
        float *x1 = minibatch->x1 + (size_t)k * D;
        if (minibatch->replayed) {
            memcpy(x1, minibatch->replayed + (size_t)minibatch->sample[k] * D, D * sizeof(float));
            continue;
        }
        const int prompt = orw_replay_get(state, minibatch->sample[k], x1);
        if (state->batch->conditions) copy_prompt(minibatch, state, k, prompt);
    }
}

static void copy_from_round(orw_minibatch *minibatch, const orw_finetune_state *state, int first) {
    const orw_batch *pool = pool_of(state), *batch = state->batch;
    const int entries_per_sample = pool->plan.batch / batch->plan.batch;
    const size_t D = batch->D;
    for (int k = 0; k < minibatch->per_shard; k++) {
        const int entry = minibatch->chosen[first + k], sample = entry / entries_per_sample;
        minibatch->sample[k] = sample;
        minibatch->weight[k] = minibatch->factor[first + k] * pool->weight[entry];
        minibatch->common_weight[k] = pool->common_weight[entry];
        memcpy(minibatch->x1 + (size_t)k * D, orw_pool_rows(state->samples.x1) + (size_t)sample * D, D * sizeof(float));
        if (batch->conditions) copy_prompt(minibatch, state, k, (pool->turn + entry) % state->setup->conditions.count);
    }
}

orw_train_batch orw_minibatch_shard(orw_minibatch *minibatch, const orw_finetune_state *state, int shard) {
    const int first = shard * minibatch->per_shard;
    if (minibatch->replayed || orw_replay_count(state))
        copy_replayed(minibatch, state, first);
    else
        copy_from_round(minibatch, state, first);
    return (orw_train_batch){.count = minibatch->per_shard,
                             .first = first,
                             .sample = minibatch->sample,
                             .x1 = minibatch->x1,
                             .conditions = state->batch->conditions ? minibatch->conditions : NULL,
                             .weight = minibatch->weight,
                             .common_weight = minibatch->common_weight,
                             .factor = minibatch->factor + first};
}
