/* weigh.c - w = F(r) over the global batch, as the method says, and what a control variate takes out of each weight. */
#include <math.h>

#include "method.h"

/* Samples first, first + step, ... that are not left out: their weights' sum and smallest. */
typedef struct weights {
    double sum, least;
    int members;
} weights;

static weights weights_of(const orw_batch *batch, int first, int step) {
    weights found = {.least = INFINITY};
    for (int i = first; i < batch->plan.batch; i += step) {
        if (batch->left_out[i]) continue;
        found.sum += batch->weight[i];
        found.least = fmin(found.least, batch->weight[i]);
        found.members++;
    }
    return found;
}

/* Where the mean weight of a place on the path, plus alpha, is less than what is taken out, errors of v_old grow there
 * from refresh to refresh; so the smallest weight plus alpha is what is safe for ever. Without alpha such places soon
 * have no samples. */
static float limited(const orw_method *method, double mean, const weights *known) {
    const float b = (float)method->control_variate * (float)mean;
    if (method->limit != ORW_LIMIT_STABLE || method->alpha == 0) return b;
    return fmaxf(0, fminf(b, (float)(known->least + method->alpha)));
}

/* Advantages, whose sum is 0. */
static bool is_centred(const orw_method *method) {
    return method->compares && method->advantage != ORW_ADVANTAGE_EXPONENTIAL;
}

/* Do the weights of a prompt, or of the whole batch, have a sum that is the same whatever the rewards are? */
static bool sum_is_given(const orw_method *method, bool whole) {
    if (is_centred(method)) return whole || method->advantage == ORW_ADVANTAGE_PROMPT;
    if (method->chooses) return true;
    if (method->shares) return whole;
    return method->normalise == ORW_NORMALISE_PROMPT || (whole && method->normalise == ORW_NORMALISE_MEAN);
}

/* `mean`, of some others of a batch whose weights have a given sum, without what `own` has done to it: advantages, less
 * their mean, are the smaller by own / (N - 1); weights that are shared out are so by N - own of N - 1, N being the
 * sum. */
static double freed(const orw_method *method, const weights *all, double own, double mean) {
    if (is_centred(method)) return mean + own / (all->members - 1);
    return own < all->sum ? mean * all->sum / (all->sum - own) * (all->members - 1) / all->members : mean;
}

/* What the control variate takes out: a share of the mean weight, by prompt, for as many samples are drawn of one whose
 * images weigh little as of any other, for ever, and the mean of all would be too much for it. Of a prompt with a
 * single sample nothing is known but the other prompts. A sample's own weight must not decide what is taken out of it,
 * or a share 1 / n of what there is to learn from n samples goes with it; so this is the mean of the others, but where
 * the sum is given, and nobody's weight changes it. Where only the whole batch's is, the others weigh the less the more
 * this one does, and their mean is what it would be if this one weighed 1. (The limit STABLE goes by the smallest
 * weight, whosever it is.) */
void orw_take_common(const orw_method *method, orw_batch *batch) {
    const int count = batch->plan.batch, groups = batch->groups < count ? batch->groups : count;
    const weights all = weights_of(batch, 0, 1);
    const bool given = sum_is_given(method, true);
    for (int g = 0; g < groups; g++) {
        const weights own = weights_of(batch, g, groups), *known = own.members > 1 ? &own : &all;
        const bool others = known->members > 1 && !sum_is_given(method, groups == 1 || known == &all);
        for (int i = g; i < count; i += groups) {
            double mean = others ? (known->sum - batch->weight[i]) / (known->members - 1) : known->sum / known->members;
            if (others && given && !batch->left_out[i]) mean = freed(method, &all, batch->weight[i], mean);
            batch->common_weight[i] = limited(method, mean, known);
        }
    }
}

static orw_status weigh_some(const orw_method *method, orw_batch *batch) {
    double least = INFINITY;
    for (int i = 0; i < batch->plan.batch; i++)
        if (!batch->left_out[i]) least = fmin(least, batch->reward[i]);
    for (int i = 0; i < batch->plan.batch; i++)
        if (batch->left_out[i]) batch->reward[i] = least;
    orw_status status = method->weigh(method, batch);
    for (int i = 0; i < batch->plan.batch; i++)
        if (batch->left_out[i]) {
            batch->reward[i] = NAN;
            batch->weight[i] = 0;
        }
    return status;
}

orw_status orw_weigh_samples(const orw_method *method, orw_batch *batch) {
    return batch->left_out_count == 0 ? method->weigh(method, batch) : weigh_some(method, batch);
}
