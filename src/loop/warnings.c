/* warnings.c - what will not do what its user expects, each said once in a run. */
#include <math.h>
#include <string.h>

#include "steps.h"

/* Of samples first, first + step, ..., the share that will lie where errors of v_old grow, once the loop has come to
 * rest; more than will, but told from one batch. Drawn from p_ref now, with weights w, they then have the weights
 * q = a / (W + a - w), W their mean weight and `a` alpha, times W where these weights are divided by their mean
 * (docs/methods.md); W is what makes the mean of q 1, and it is the root of a falling function. */
static double growing_share(const orw_method *method, const orw_batch *batch, int first, int step) {
    const bool divided = step > 1 ? method->normalise == ORW_NORMALISE_PROMPT
                                  : method->shares || method->normalise != ORW_NORMALISE_NONE;
    double most = 0, low, high, share = 0;
    int members = 0;
    for (int i = first; i < batch->plan.batch; i += step) {
        most = fmax(most, batch->weight[i]);
        members += !batch->left_out[i];
    }
    low = fmax(0, divided ? most / (1 + method->alpha) : most - method->alpha);
    high = most;
    for (int halving = 0; halving < 60; halving++) {
        const double W = (low + high) / 2, a = divided ? method->alpha * W : method->alpha;
        double mean = 0;
        share = 0;
        for (int i = first; i < batch->plan.batch; i += step) {
            if (batch->left_out[i]) continue;
            const double q = a / (W + a - batch->weight[i]) / members;
            mean += q;
            if (batch->weight[i] + a < method->control_variate * W) share += q;
        }
        *(mean > 1 ? &low : &high) = W;
    }
    return share;
}

/* Every prompt has its own mean weight, if more than one sample. */
static double growing_everywhere(const orw_method *method, const orw_batch *batch) {
    const int groups = 2 * batch->groups <= batch->plan.batch ? batch->groups : 1;
    double share = 0;
    for (int g = 0; g < groups; g++) share += growing_share(method, batch, g, groups) / groups;
    return share;
}

static int64_t refreshes_of(const orw_finetune_state *state) {
    const int every = state->settings.behaviour.refresh > state->settings.updates_per_round
                          ? state->settings.behaviour.refresh
                          : state->settings.updates_per_round;
    return (int64_t)orw_refreshed_rounds(state) * state->settings.updates_per_round / every;
}

/* Once, before a long run: the limit would do it good. Without alpha the places where errors grow soon have no samples;
 * advantages have no common weight to speak of. On digits runs strayed with 0.12 of the samples there, one of two
 * began to with 0.02, and none with 0.008 (experiments/target_image, "Controls"). */
static void warn_of_growth(const orw_finetune_state *state) {
    enum { SHORT = 50 }; /* refreshes; digits stray after 50 to 75 */
    const double few = 0.015;
    const orw_method *method = &state->method;
    const int64_t refreshes = refreshes_of(state);
    if (!method->online || method->compares || method->group) return;
    if (method->alpha == 0 || refreshes <= SHORT) return;
    if (method->control_variate == 0 || method->limit != ORW_LIMIT_NONE) return;
    /* A partial control variate strays slowly enough for an adaptive alpha to hold it, and so does a whole one where
     * the sum of the learning rates is bounded. */
    const double held = state->settings.decay_rounds ? 1 : 0.85;
    if (method->control_variate <= held && state->settings.target_distance) return;
    const double share = growing_everywhere(method, state->batch);
    double taken = 0;
    if (share < few) return;
    for (int i = 0; i < state->batch->plan.batch; i++)
        taken += state->batch->common_weight[i] / (double)state->batch->plan.batch;
    orw_warn("weight.control_variate takes out %.3g, and up to %.0f %% of the samples will stay where weight and alpha "
             "are less: "
             "over %lld refreshes the model may stray there; expected weight.control_limit = stable%s",
             taken, 100 * share, (long long)refreshes,
             method->normalise == ORW_NORMALISE_NONE ? " and weight.normalise = mean" : "");
}

/* Of every run: the limit is asked for, and what it limits is not. */
static void warn_of_limit(const orw_finetune_state *state) {
    if (state->method.limit == ORW_LIMIT_NONE) return;
    if (state->settings.weight.control_variate == 0)
        orw_warn("weight.control_limit = %s does nothing: weight.control_variate is 0",
                 state->settings.weight.control_limit);
}

/* The local control variate does not come to rest where the paper's loss does (docs/methods.md). */
static void warn_of_drift(const orw_finetune_state *state) {
    enum { SHORT = 100 }; /* refreshes */
    const orw_method *method = &state->method;
    if (!method->online || method->compares || method->group || method->alpha == 0) return;
    if (method->limit != ORW_LIMIT_LOCAL || method->control_variate == 0 || refreshes_of(state) <= SHORT) return;
    orw_warn("weight.control_limit = local: over %lld refreshes the reward may rise past the level at which alpha = %g "
             "holds the paper's loss; to stay there, use stable with normalised weights, or weight.control_variate = 0",
             (long long)refreshes_of(state), method->alpha);
}

/* Methods that look at steps alone take their times and targets from the sampler. */
static void warn_of_time(const orw_finetune_state *state) {
    const char *law = state->settings.time_name;
    if (state->method.point != ORW_POINT_STEP) return;
    if (strcmp(law, "uniform") != 0)
        orw_warn("finetune.time = %s does nothing: %s learns from the sampler's steps, at their times", law,
                 state->method.name);
    if (state->settings.projection)
        orw_warn("finetune.projection does nothing: %s learns from the sampler's steps", state->method.name);
}

/* A guided field is not the mean of x1 - x0 over the samples that it draws, which both take v_old for. */
static void warn_of_guidance(const orw_finetune_state *state) {
    const orw_method *method = &state->method;
    const bool varied = method->control_variate > 0 && !method->compares;
    if (!(varied || state->batch->log_ratio)) return;
    if (!orw_field_is_guided(&state->behaviour.field, state->settings.sampler.solver.guidance,
                             orw_batch_conditions(state->batch, 0)))
        return;
    orw_warn("solver.guidance: a guided v is not the flow of its own samples, for which %s takes it: what is learnt is "
             "another distribution; expected %s, or guidance 1",
             varied ? "weight.control_variate" : method->name, varied ? "0 there" : "another method");
}

/* Once: the loss is hardly there, and neither is what is learnt; or it is all there is, and alpha holds nothing. */
static void warn_of_scale(const orw_finetune_state *state) {
    const float little = 1e-3f;
    const double much = 300, more = 10; /* times alpha, and than 1; digits at tau = 3 and alpha = 0.3 have 35, and 10 */
    const orw_method *method = &state->method;
    const orw_batch *batch = state->batch;
    double mean = 0;
    float most = 0;
    if (method->compares || method->normalise != ORW_NORMALISE_NONE) return;
    for (int i = 0; i < batch->plan.batch; i++) {
        most = fmaxf(most, batch->weight[i]);
        mean += batch->weight[i] / (double)batch->plan.batch;
    }
    if (method->alpha > 0 && mean > much * method->alpha && mean > more)
        orw_warn("round 0: the mean weight exp(%g * reward) is %.3g, beside which alpha = %g holds nothing; expected "
                 "rewards nearer to 0, or weight.normalise=mean",
                 method->tau, mean, method->alpha);
    if (most > 0 && most < little)
        orw_warn(
            "round 0: no weight exp(%g * reward) is above %.2g: next to nothing is learnt; expected rewards nearer "
            "to 0, or weight.normalise=mean",
            method->tau, (double)most);
}

void orw_warn_of_settings(const orw_finetune_state *state) {
    warn_of_limit(state);
    warn_of_drift(state);
    warn_of_time(state);
    warn_of_guidance(state);
}

/* Once for each part: a reward whose network was not found, or whose server has gone, often answers a default. It is no
 * error, since a sparse reward may be constant for a while, and one that has been learnt for good. */
void orw_warn_of_scores(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    const orw_rewards *rewards = state->setup->rewards;
    if (state->settings.narrows && state->round > 0) return;
    if (state->settings.sampling.on_nan == ORW_NAN_WORST && orw_unscored_share(rewards, batch) > 0) return;
    for (int p = 0; p < rewards->trained; p++) {
        double least = INFINITY, most = -INFINITY;
        for (int i = 0; i < batch->plan.batch; i++) {
            if (batch->left_out[i]) continue;
            least = fmin(least, batch->part[i * batch->parts + p]);
            most = fmax(most, batch->part[i * batch->parts + p]);
        }
        const int count = state->distinct - batch->left_out_count;
        if (least != most || count < 2 || state->warned.constant[p]) continue;
        state->warned.constant[p] = true;
        orw_warn("round %d: %s is %g for all %d samples: nothing can be learnt from a reward while it is constant",
                 batch->round, *rewards->part[p].column ? rewards->part[p].column : "the reward", most, count);
    }
}

/* Once: a method's threshold, such as ReFT's, can lie above every reward. Constant rewards have their own warning. */
static void warn_of_empty_selection(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    double least = INFINITY, most = -INFINITY;
    if (!state->method.shares || state->warned.empty) return;
    for (int i = 0; i < batch->plan.batch; i++) {
        if (batch->weight[i] > 0) return;
        least = fmin(least, batch->reward[i]);
        most = fmax(most, batch->reward[i]);
    }
    if (least >= most) return;
    state->warned.empty = true;
    orw_warn("round %d: %s selects no sample, so the reward teaches nothing in this round; expected a lower "
             "threshold or a larger finetune.batch",
             batch->round, state->method.name);
}

void orw_warn_of_weights(orw_finetune_state *state) {
    warn_of_empty_selection(state);
    if (state->round > 0) return;
    warn_of_scale(state);
    warn_of_growth(state);
}

/* Shrinking samples with a rising reward: a solver with too few steps, or a reward that is fooled. Said once. */
void orw_warn_of_spread(orw_finetune_state *state) {
    const orw_table *metrics = state->metrics;
    if (state->warned.shrunk || metrics->rows < 2) return;
    if (state->settings.narrows || state->base_rewards) return; /* selection is meant to narrow, too */
    const double reward = orw_table_get(metrics, -1, "reward_mean"),
                 spread = orw_table_get(metrics, -1, "pairwise_variance");
    double reward0 = orw_table_get(metrics, 0, "reward_mean"), spread0 = orw_table_get(metrics, 0, "pairwise_variance");
    if (!orw_have_shrunk(spread, spread0) || reward <= reward0) return;
    orw_warn(
        "round %lld: the reward rose from %.3f to %.3f while the samples' variance fell from %.3f to %.3f: look at "
        "the samples for mode collapse; --best-of (weight.best_of), a larger alpha or more solver.steps may be needed",
        (long long)state->round, reward0, reward, spread0, spread);
    state->warned.shrunk = true;
}
