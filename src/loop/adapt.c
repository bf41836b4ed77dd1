/* adapt.c - tau and alpha that follow targets. Tau is a function of the round's rewards, and alpha of the last row of
 * metrics, which every rank and every checkpoint has. So neither needs state of its own.
 * After finetune.decay_rounds, either the control variate is limited or the refreshes end. */
#include <math.h>
#include <string.h>

#include "steps.h"

/* 0: tau is fixed. That includes tau = 0, which is how a control goes without reward. But equal weights would leave
 * the whole control variate no gradient, so there a control keeps the weights and gives them to random samples. */
static double target_ess(const orw_loop_settings *settings, const orw_method *method) {
    const bool random = method->control_variate >= 1 && method->limit != ORW_LIMIT_LOCAL;
    const double share = settings->weight.target_ess;
    if (method->tau == 0 && !random) return 0;
    return share == 0 && settings->weight.best_of > 0 ? 0.5 : share;
}

static bool has_targets(const orw_loop_settings *settings) {
    return settings->weight.target_ess != 0 || settings->target_distance != 0 || settings->weight.best_of != 0;
}

/* Each refresh multiplies the distribution by the weights, even at a low learning rate, and only a target stops that.
 * The paper's loss, which has no control variate, and the losses of other papers keep their own loops. */
int orw_refreshed_rounds(const orw_finetune_state *state) {
    const orw_method *method = state->setup->method;
    const bool rests =
        state->settings.weight.best_of == 0 && orw_method_is_weighted_flow(method) && method->control_variate > 0;
    return rests ? orw_cosine_rounds(state) : state->rounds;
}

/* On samples of the mean weight W, a refresh multiplies an error of the behaviour policy by b W / (W + alpha). Above 1,
 * the errors grow until some samples are noise. For raw weights W may be large, so only b = 1 is safe. */
static double limited_control_variate(const orw_finetune_state *state, const orw_method *method) {
    const bool raw = method->normalise == ORW_NORMALISE_NONE && target_ess(&state->settings, method) == 0;
    const bool late = state->round >= orw_cosine_rounds(state) && state->round < orw_refreshed_rounds(state);
    const bool limited = late && method->limit != ORW_LIMIT_LOCAL;
    return limited ? fmin(method->control_variate, raw ? 1 : 1 + method->alpha) : method->control_variate;
}

const orw_method *orw_adapted_method(const orw_finetune_state *state) {
    return has_targets(&state->settings) ? &state->method : state->setup->method;
}

static bool has_tau(const orw_method *method) {
    return !method->scale_free && (!method->compares || method->advantage == ORW_ADVANTAGE_EXPONENTIAL);
}

/* What uses tau for more than the weights of the round's samples; NULL: nothing does. */
static const char *needs_fixed_tau(const orw_method *method) {
    if (method->weigh == orw_method_tilt.weigh) return "the method tilt";
    if (method->compares) return "advantage.of = exponential";
    if (method->limit == ORW_LIMIT_LOCAL && method->control_variate > 0) return "weight.control_limit = local";
    return NULL;
}

static orw_status check_ess(double share, const orw_method *method, const orw_plan *plan, int groups) {
    bool follows;
    if (share == 0 || !has_tau(method)) return ORW_OK;
    if (needs_fixed_tau(method))
        return orw_error(ORW_ERR_INPUT, "weight.target_ess: found %g, expected 0 with %s, which needs a fixed tau",
                         share, needs_fixed_tau(method));
    ORW_CALL(orw_method_follows_ess(method, plan, groups, &follows));
    if (follows) return ORW_OK;
    return orw_error(
        ORW_ERR_INPUT,
        "weight.target_ess: found %g, but the method %s does not follow it; expected 0, a weigh that calls "
        "orw_weigh_scores, or .scale_free = true if its weights need no tau",
        share, method->name);
}

orw_status orw_adapt_check(const orw_loop_settings *settings, const orw_method *method, const orw_plan *plan,
                           int groups) {
    const double distance = settings->target_distance;
    bool follows = true;
    ORW_CALL(orw_target_check(settings, method));
    ORW_CALL(check_ess(target_ess(settings, method), method, plan, groups));
    if (distance > 0) ORW_CALL(orw_method_follows_alpha(method, &follows));
    if (!follows)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.target_distance: found %g, but the loss of the method %s does not depend on alpha; "
                         "expected 0, or a loss that ends with orw_plus_distance",
                         distance, method->name);
    if (distance > 0 && method->alpha == 0)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.target_distance: found %g in a run of %s with alpha = 0; expected 0, or an alpha "
                         "above 0 to start from",
                         distance, method->name);
    return ORW_OK;
}

static double distance_error(const orw_table *metrics, int row, double target) {
    return fmin(orw_table_get(metrics, row, "loss_w2") / target - 1, 1);
}

/* Log alpha moves with the relative error of the distance, as the coefficient does in adaptive KL control. The policy
 * lags behind alpha and would oscillate, so the error's change counts too (PI control). A reward that
 * is satisfied nearer than the target would take alpha to 0, and nothing would limit drift; hence the lower bound. */
static double next_alpha(const orw_finetune_state *state) {
    const double gain = 0.3, damping = 2, least = 0.1, most = 100; /* the bounds are multiples of the first alpha */
    const double first = state->setup->method->alpha;
    const double target = state->settings.target_distance;
    if (target == 0 || !(orw_table_get(state->metrics, -1, "alpha") > 0)) return first;
    const double error = distance_error(state->metrics, -1, target);
    const double change = state->metrics->rows > 1 ? error - distance_error(state->metrics, -2, target) : 0;
    const double alpha = orw_table_get(state->metrics, -1, "alpha") * exp(gain * error + damping * change);
    return fmin(fmax(alpha, least * first), most * first);
}

/* Within each group, among the samples that are not left out. */
static void shuffle_weights(orw_stream stream, int groups, orw_batch *batch) {
    for (int i = groups; i < batch->plan.batch; i++) {
        if (batch->left_out[i]) continue;
        int other;
        do other = i - groups * (int)orw_stream_below(&stream, (uint32_t)(i / groups + 1));
        while (batch->left_out[other]);
        const float weight = batch->weight[i];
        batch->weight[i] = batch->weight[other];
        batch->weight[other] = weight;
    }
}

static orw_status weigh(orw_finetune_state *state, orw_batch *batch) {
    orw_method *method = &state->method;
    const double share = target_ess(&state->settings, state->setup->method);
    memset(batch->logged, 0, sizeof batch->logged);
    if (share == 0 || !has_tau(method)) return orw_weigh_samples(orw_adapted_method(state), batch);
    if (method->normalise == ORW_NORMALISE_NONE) method->normalise = ORW_NORMALISE_MEAN;
    method->target_ess = share;
    ORW_CALL(orw_comm_agree(state->comm, state->base_rewards ? orw_target_weigh(state, batch, share)
                                                             : orw_weigh_samples(method, batch)));
    const int groups = method->normalise == ORW_NORMALISE_PROMPT ? batch->groups : 1;
    method->tau = batch->tau;
    if (state->setup->method->tau != 0) return ORW_OK;
    shuffle_weights(orw_stream_open(state->setup->seed, ORW_PURPOSE_SHUFFLE, (uint32_t)batch->round, 0), groups, batch);
    method->tau = 0;
    return ORW_OK;
}

orw_status orw_adapt_and_weigh(orw_finetune_state *state) {
    state->method = *state->setup->method; /* a program may change it between rounds */
    state->method.alpha = next_alpha(state);
    state->method.control_variate = limited_control_variate(state, &state->method);
    if (orw_target_base_ess(state) > 0) state->method.alpha = state->method.control_variate = 0; /* nothing drifts */
    state->target.win_rate = state->target.short_share = NAN; /* a control with equal weights has neither */
    ORW_CALL(orw_comm_agree(state->comm, orw_target_collect(state)));
    ORW_CALL(weigh(state, state->batch));
    return state->pairs ? weigh(state, state->pairs) : ORW_OK; /* these are learnt from, so their tau is logged */
}

void orw_adapt_columns(const orw_loop_settings *settings, orw_column columns[ORW_ADAPT_COLUMNS]) {
    if (!has_targets(settings)) return;
    columns[0] = (orw_column){"tau", "1/reward", "inverse temperature of the round's weights (weight.target_ess)"};
    columns[1] = (orw_column){"alpha", "", "weight of the W2 term in the round (finetune.target_distance)"};
    if (settings->weight.best_of == 0) return;
    columns[0] = (orw_column){
        "tau", "", "exponent of the weights, 1 where they reach the target (weight.best_of), mean over prompts"};
    columns[2] = (orw_column){"win_rate", "", "mean F(r): how often the round's samples beat one of the base model"};
    columns[3] = (orw_column){"short", "", "share of the prompts whose weighted samples fall short of the target"};
}

void orw_adapt_values(const orw_finetune_state *state, double values[ORW_ADAPT_COLUMNS]) {
    values[0] = state->method.tau;
    values[1] = state->method.alpha;
    values[2] = state->target.win_rate;
    values[3] = state->target.short_share;
}
