/* round.c - the steps of a round between its samples and its updates: r(x1), and w = F(r). */
#include <math.h>

#include "adapt.h"
#include "baseline.h"

/* Once for each part: a reward whose network was not found, or whose server has gone, often answers a default. It is no
 * error, since a sparse reward may be constant for a while, and one that has been learnt for good. */
static void warn_of_constants(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    const orw_rewards *rewards = state->setup->rewards;
    if (orw_counts_as_worst(state->setup->place->config) && orw_unscored_share(rewards, batch) > 0) return;
    for (int p = 0; p < rewards->trained; p++) {
        float least = INFINITY, most = -INFINITY;
        for (int i = 0; i < batch->plan.batch; i++) {
            if (batch->left_out[i]) continue;
            least = fminf(least, batch->part[i * batch->parts + p]);
            most = fmaxf(most, batch->part[i * batch->parts + p]);
        }
        const int count = batch->plan.batch - batch->left_out_count;
        if (least != most || count < 2 || state->told_constant[p]) continue;
        state->told_constant[p] = true;
        orw_warn("round %d: %s is %g for all %d samples: nothing can be learnt from a reward while it is constant",
                 batch->round, *rewards->part[p].column ? rewards->part[p].column : "the reward", (double)most, count);
    }
}

orw_status orw_finetune_score(orw_finetune_state *state) {
    const orw_status status =
        state->pairs ? orw_relabel_score(state) : orw_score_samples(&state->samples, state->setup->seed);
    if (status != ORW_OK) return orw_finetune_save_on_failure(state, status);
    warn_of_constants(state);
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

orw_status orw_finetune_weigh(orw_finetune_state *state) {
    if (state->batch->log_ratio) ORW_CALL(estimate_drift(state));
    ORW_CALL(orw_adapt_and_weigh(state));
    orw_take_common(&state->method, state->batch);
    state->loss_scale = loss_scale(state);
    if (state->sums.updates == 0) orw_baseline_begin(&state->baseline);
    orw_finetune_clock(state, ORW_PHASE_SCORE);
    return ORW_OK;
}
