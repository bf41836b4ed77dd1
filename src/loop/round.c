/* round.c - the steps of a round before its updates: x1 ~ q_old, r(x1), and w = F(r). */
#include <math.h>

#include "adapt.h"
#include "baseline.h"
#include "limit.h"
#include "propose.h"

/* Where a batch holds the conditions no whole number of times, every round goes on where the last one ended. */
static orw_status turn_conditions(orw_finetune_state *state) {
    const orw_conditions *conditions = &state->setup->conditions;
    const int size = state->batch->plan.batch;
    if (conditions->count == 0 || size % conditions->count == 0) return ORW_OK;
    return orw_comm_agree(state->comm, orw_batch_set_conditions(state->batch, conditions,
                                                                (int)(state->round * size % conditions->count)));
}

/* The step finds all its pieces done if samples.cache has them. */
static orw_status with_cache(orw_finetune_state *state, orw_cache_entry entry,
                             orw_status (*step)(orw_finetune_state *state)) {
    const bool cached = !state->search && !state->behaviour.moved && orw_cache_applies(&state->samples, entry);
    bool found = false;
    if (cached) ORW_CALL(orw_cache_load(&state->samples, entry, &found));
    ORW_CALL(step(state));
    if (cached && !found) orw_cache_save(&state->samples, entry);
    return ORW_OK;
}

static orw_status draw_batch(orw_finetune_state *state) {
    return orw_draw_samples(&state->samples, &state->sampler, state->setup->seed,
                            orw_config_bool(state->setup->place->config, "finetune.clamp"));
}

static orw_status draw_from_policy(orw_finetune_state *state) {
    state->distinct = state->batch->plan.batch;
    ORW_CALL(orw_finetune_resume_samples(state, &state->samples));
    return with_cache(state, ORW_CACHE_SAMPLES, draw_batch);
}

orw_status orw_finetune_draw(orw_finetune_state *state) {
    ORW_CALL(turn_conditions(state));
    orw_pace_begin(&state->pace, "round", state->round + 1);
    const orw_field *policy = state->behaviour.moved ? &state->behaviour.field : &state->reference;
    orw_sample_set_begin(&state->samples, policy, ORW_PURPOSE_DRAW, (int)state->round);
    ORW_CALL(state->search ? orw_proposals_draw(state) : draw_from_policy(state));
    orw_finetune_clock(state, ORW_PHASE_SAMPLE);
    return ORW_OK;
}

/* Once for each part: a reward whose network was not found, or whose server has gone, often answers a default. It is no
 * error, since a sparse reward may be constant for a while, and one that has been learnt for good. */
static void warn_of_constants(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    const orw_rewards *rewards = state->setup->rewards;
    if (orw_counts_as_worst(state->setup->place->config) && orw_unscored_share(rewards, batch) > 0) return;
    for (int p = 0; p < rewards->trained; p++) {
        double least = INFINITY, most = -INFINITY;
        for (int i = 0; i < batch->plan.batch; i++) {
            if (batch->left_out[i]) continue;
            least = fmin(least, batch->part[i * batch->parts + p]);
            most = fmax(most, batch->part[i * batch->parts + p]);
        }
        const int count = state->distinct - batch->left_out_count;
        if (least != most || count < 2 || state->told_constant[p]) continue;
        state->told_constant[p] = true;
        orw_warn("round %d: %s is %g for all %d samples: nothing can be learnt from a reward while it is constant",
                 batch->round, *rewards->part[p].column ? rewards->part[p].column : "the reward", most, count);
    }
}

static orw_status score_batch(orw_finetune_state *state) {
    return state->pairs ? orw_relabel_score(state) : orw_score_samples(&state->samples, state->setup->seed);
}

orw_status orw_finetune_score(orw_finetune_state *state) {
    ORW_CALL(orw_limit_charge(state, state->batch->plan.batch));
    const orw_status status = with_cache(state, ORW_CACHE_SCORES, score_batch);
    if (status != ORW_OK) return orw_finetune_save_on_failure(state, status);
    if (state->search) ORW_CALL(orw_proposals_observe(state));
    if (!state->search || state->round == 0) warn_of_constants(state); /* a search's later designs may be alike */
    orw_finetune_clock(state, ORW_PHASE_SCORE);
    return ORW_OK;
}

/* Some methods ask how far the policy that drew the samples has drifted from the reference. */
static orw_status estimate_drift(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    return orw_estimate_log_ratio(&state->samples, setup->reference, state->sampler.solver.guidance, setup->seed,
                                  setup->method->ratio_points, setup->method->ratio_until);
}

int64_t orw_weigh_evaluations(const orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const bool guided = orw_field_is_guided(&state->field, state->sampler.solver.guidance, setup->conditions.values);
    return 2 * (int64_t)(guided ? 2 : 1) * setup->method->ratio_points * state->batch->plan.batch;
}

/* Raw weights may be as large as float32 allows, and sums of their products larger. Their gradient is then far above
 * any limit to its norm, so after clipping it is the same whatever the loss was multiplied by. */
static float loss_scale(const orw_finetune_state *state) {
    const orw_method *method = &state->method;
    const orw_batch *pool = state->pairs ? state->pairs : state->batch;
    float most = 0;
    if (!orw_method_is_weighted_flow(method) || method->limit == ORW_LIMIT_LOCAL || state->optimiser->clip == 0)
        return 1;
    for (int i = 0; i < pool->plan.batch; i++) most = fmaxf(most, pool->weight[i]);
    return most > 0x1p96f ? 0x1p-40f : 1;
}

/* Once: a method's threshold, such as ReFT's, can lie above every reward. Constant rewards have their own warning. */
static void warn_of_empty_selection(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    double least = INFINITY, most = -INFINITY;
    if (!state->method.shares || state->told_empty) return;
    for (int i = 0; i < batch->plan.batch; i++) {
        if (batch->weight[i] > 0) return;
        least = fmin(least, batch->reward[i]);
        most = fmax(most, batch->reward[i]);
    }
    if (least >= most) return;
    state->told_empty = true;
    orw_warn("round %d: %s selects no sample, so the reward teaches nothing in this round; expected a lower "
             "threshold or a larger finetune.batch",
             batch->round, state->method.name);
}

orw_status orw_finetune_weigh(orw_finetune_state *state) {
    if (state->batch->log_ratio) ORW_CALL(estimate_drift(state));
    ORW_CALL(orw_adapt_and_weigh(state));
    warn_of_empty_selection(state);
    orw_take_common(&state->method, state->batch);
    state->loss_scale = loss_scale(state);
    if (state->sums.updates == 0) orw_baseline_begin(&state->baseline);
    if (state->round == 0) orw_finetune_warn_of_weights(state);
    orw_finetune_clock(state, ORW_PHASE_SCORE);
    return ORW_OK;
}
