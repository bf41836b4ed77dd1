/* relabel.c - finetune.relabel: every sample is scored under every prompt, and may teach any of them. The pairs are a
 * batch of their own, without images: entry i G + g is sample i under prompt g of G. */
#include <limits.h>
#include <math.h>
#include <string.h>

#include "steps.h"

orw_status orw_relabel_check(const orw_method *method, const orw_plan *plan, int minibatch, int prompts) {
    const char *const key = "finetune.relabel: found true";
    if (prompts < 2)
        return orw_error(ORW_ERR_INPUT, "%s, expected false, or a model with two or more prompts or classes", key);
    if (minibatch == 0) return orw_error(ORW_ERR_INPUT, "%s, expected finetune.minibatch above 0 with it", key);
    if (method->control_variate > 0)
        return orw_error(ORW_ERR_INPUT,
                         "%s, expected weight.control_variate = 0 with it: v_old under one prompt is not the flow of "
                         "the samples of all",
                         key);
    if (method->ratio_points)
        return orw_error(ORW_ERR_INPUT, "%s, expected false with %s, which knows a sample under its own prompt alone",
                         key, method->name);
    if (prompts <= INT_MAX / ORW_MOST_REWARDS / plan->batch) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s with %d samples and %d prompts, expected fewer pairs of them", key, plan->batch,
                     prompts);
}

orw_status orw_relabel_open(orw_finetune_state *state) {
    const int prompts = state->samples.prompts;
    if (!prompts) return ORW_OK;
    orw_plan plan = state->batch->plan;
    plan.batch *= prompts;
    plan.per_shard *= prompts;
    ORW_CALL(orw_batch_create(&plan, 1, &state->pairs));
    state->pairs->groups = prompts;
    return orw_batch_set_parts(state->pairs, state->batch->parts);
}

/* A sample's own scores are those under the prompt that it was drawn for; it is left out whole if any is not finite. */
static void tell_batch(const orw_batch *pairs, orw_batch *batch) {
    const int prompts = pairs->groups, parts = batch->parts;
    for (int i = 0; i < batch->plan.batch; i++) {
        int own = i * prompts + (batch->turn + i) % prompts;
        for (int entry = i * prompts; entry < (i + 1) * prompts; entry++)
            if (!isfinite(pairs->reward[entry])) own = entry;
        memcpy(batch->part + i * parts, pairs->part + own * parts, (size_t)parts * sizeof *batch->part);
        batch->reward[i] = pairs->reward[own];
    }
}

static bool tells_prompts_apart(const orw_batch *pairs) {
    for (int entry = 0; entry < pairs->plan.batch; entry++)
        if (!pairs->left_out[entry] && pairs->reward[entry] != pairs->reward[entry - entry % pairs->groups])
            return true;
    return false;
}

orw_status orw_relabel_score(orw_finetune_state *state) {
    orw_batch *pairs = state->pairs, *batch = state->batch;
    ORW_CALL(orw_score_batch(&state->samples, pairs));
    tell_batch(pairs, batch);
    ORW_CALL(orw_leave_out_unscored(&state->samples, state->setup->seed));
    for (int entry = 0; entry < pairs->plan.batch; entry++)
        pairs->left_out[entry] = batch->left_out[entry / pairs->groups];
    pairs->left_out_count = batch->left_out_count * pairs->groups;
    pairs->round = batch->round;
    if (batch->round == 0 && !tells_prompts_apart(pairs))
        orw_warn("finetune.relabel: the reward is the same under every prompt, so all will draw alike; expected one "
                 "that reads the prompt, such as clip with {} in reward.text");
    return ORW_OK;
}
