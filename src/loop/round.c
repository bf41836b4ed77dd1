/* round.c - the steps of a round before its updates: x1 ~ q_old, r(x1), and w = F(r). */
#include <math.h>

#include "steps.h"

/* Where a batch holds the conditions no whole number of times, every round goes on where the last one ended. */
static orw_status turn_conditions(orw_finetune_state *state) {
    const orw_conditions *conditions = &state->setup->conditions;
    const int size = state->batch->plan.batch;
    if (conditions->count == 0 || size % conditions->count == 0) return ORW_OK;
    return orw_comm_agree(state->comm, orw_batch_set_conditions(state->batch, conditions,
                                                                (int)(state->round * size % conditions->count)));
}

orw_status orw_finetune_draw(orw_finetune_state *state) {
    ORW_CALL(turn_conditions(state));
    orw_runner_begin(&state->runner, "round", state->round + 1);
    const orw_field *policy = state->behaviour.moved ? &state->behaviour.field : &state->reference;
    orw_sample_set_begin(&state->samples, policy, ORW_PURPOSE_DRAW, (int)state->round);
    ORW_CALL(state->source->draw(state));
    orw_finetune_clock(state, ORW_PHASE_SAMPLE);
    return ORW_OK;
}

static orw_status score_batch(void *context) {
    orw_finetune_state *state = context;
    return state->pairs ? orw_relabel_score(state) : orw_score_samples(&state->samples, state->setup->seed);
}

orw_status orw_finetune_score(orw_finetune_state *state) {
    ORW_CALL(orw_limit_charge(state, state->batch->plan.batch));
    const orw_status status = orw_through_cache(&state->samples, ORW_CACHE_SCORES, score_batch, state);
    if (status != ORW_OK) return orw_finetune_save_on_failure(state, status);
    ORW_CALL(ORW_SOURCE_CALL(state, observe));
    orw_warn_of_scores(state);
    orw_finetune_clock(state, ORW_PHASE_SCORE);
    return ORW_OK;
}

/* Some methods ask how far the policy that drew the samples has drifted from the reference. */
static orw_status estimate_drift(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    return orw_estimate_log_ratio(&state->samples, setup->reference, state->settings.sampler.solver.guidance,
                                  setup->seed, setup->method->ratio_points, setup->method->ratio_until);
}

/* Raw weights may be as large as float32 allows, and sums of their products larger. Their gradient is then far above
 * any limit to its norm, so after clipping it is the same whatever the loss was multiplied by. */
static float loss_scale(const orw_finetune_state *state) {
    const orw_method *method = &state->method;
    const orw_batch *pool = state->pairs ? state->pairs : state->batch;
    float most = 0;
    if (!orw_method_is_weighted_flow(method) || method->limit == ORW_LIMIT_LOCAL || state->optimiser->clip == 0)
        return 1;
    for (int i = 0; i < pool->plan.batch; i++)
        if (isfinite(pool->weight[i])) most = fmaxf(most, pool->weight[i]);
    /* Products in integers scale a row by its length, whose square has to be finite too. */
    if (state->settings.integers) return most > 0x1p40f ? ldexpf(1, 30 - ilogbf(most)) : 1;
    return most > 0x1p96f ? 0x1p-40f : 1;
}

orw_status orw_finetune_weigh(orw_finetune_state *state) {
    if (state->batch->log_ratio) ORW_CALL(estimate_drift(state));
    ORW_CALL(orw_adapt_and_weigh(state));
    orw_take_common(&state->method, state->batch);
    state->loss_scale = loss_scale(state);
    if (state->sums.updates == 0) orw_local_variate_begin(&state->variate);
    orw_warn_of_weights(state);
    orw_finetune_clock(state, ORW_PHASE_SCORE);
    return ORW_OK;
}
