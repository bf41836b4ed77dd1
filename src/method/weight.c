/* weight.c - from the rewards of the global batch to one number per sample: what methods share. */
#include <float.h>
#include <math.h>

#include "methods.h"

/* ---- w = exp(tau r), the paper's ---- */

#define SAFE 80 /* exp(+-SAFE) and sums of it are floats */

/* What is taken from the exponents of samples first, first + step, ...: their mean is 1 in the end, so that any
 * constant will do; none where none is needed. */
static double exponent_shift(const orw_method *self, const orw_batch *batch, const double *score, int first, int step) {
    double top = -INFINITY;
    if (self->normalise == ORW_NORMALISE_NONE) return 0;
    for (int i = first; i < batch->plan.batch; i += step)
        if (!batch->left_out[i]) top = fmax(top, self->tau * score[i]);
    return isfinite(top) && fabs(top) > SAFE ? top : 0;
}

/* The weights of samples first, first + step, ...: divided by their mean over those that take part, if that is asked
 * for. */
static orw_status weigh_group(const orw_method *self, orw_batch *batch, const double *score, int first, int step) {
    const double shift = exponent_shift(self, batch, score, first, step);
    double sum = 0; /* 0 where nobody takes part, or all scores are minus infinity */
    int members = 0;
    bool counts = false; /* whether any sample has a weight above 0 */
    for (int i = first; i < batch->plan.batch; i += step) {
        const double w = batch->left_out[i] ? 0 : exp(self->tau * score[i] - shift);
        if (!isfinite((float)w))
            return orw_error(ORW_ERR_NUMERIC,
                             "round %d, sample %d: weight exp(%g * %g) overflows; expected tau * reward below 88, or "
                             "weight.normalise=mean",
                             batch->round, i, self->tau, score[i]);
        batch->weight[i] = (float)w;
        sum += w;
        counts = counts || batch->weight[i] > 0;
        members += !batch->left_out[i];
    }
    if (self->normalise == ORW_NORMALISE_NONE && members > 0 && !counts)
        return orw_error(
            ORW_ERR_NUMERIC,
            "round %d: weights exp(%g * reward) are 0 for all samples; expected tau * reward above -103, or "
            "weight.normalise=mean",
            batch->round, self->tau);
    if (self->normalise == ORW_NORMALISE_NONE || !(sum > 0)) return ORW_OK;
    for (int i = first; i < batch->plan.batch; i += step)
        batch->weight[i] = (float)(batch->weight[i] * (members / sum));
    return ORW_OK;
}

orw_status orw_weigh_scores(const orw_method *self, orw_batch *batch, const double *score) {
    const int groups = self->normalise == ORW_NORMALISE_PROMPT ? batch->groups : 1;
    if (self->target_ess > 0) return orw_weigh_to_ess(batch, score, groups, self->target_ess);
    for (int g = 0; g < groups; g++) ORW_CALL(weigh_group(self, batch, score, g, groups));
    return ORW_OK;
}

orw_status orw_weigh_exponential(const orw_method *self, orw_batch *batch) {
    return orw_weigh_scores(self, batch, batch->reward);
}

/* ---- A = (r - mean) / standard deviation ---- */

/* Do rewards differ by no more than rounding? That of float32 where both are such numbers, but not both whole. */
static bool are_equal(double least, double most) {
    const bool single = (float)least == least && (float)most == most && (least != floor(least) || most != floor(most));
    return !(most - least > 4 * (single ? FLT_EPSILON : DBL_EPSILON) * fmax(fabs(least), fabs(most)));
}

/* Of `count` samples first, first + step, ...; 0 where all rewards are equal, and for what is left out. */
static void standardise(orw_batch *batch, int first, int step, int count) {
    double mean = 0, square = 0, least = INFINITY, most = -INFINITY;
    int members = 0;
    for (int k = 0, i = first; k < count; k++, i += step)
        if (!batch->left_out[i]) {
            mean += batch->reward[i];
            members++;
            least = fmin(least, batch->reward[i]);
            most = fmax(most, batch->reward[i]);
        }
    mean /= members;
    const bool equal = are_equal(least, most);
    const double unit = exp2(logb(most - least)); /* keeps the squares within range, and rounds nothing */
    for (int k = 0, i = first; k < count; k++, i += step) {
        const double apart = (batch->reward[i] - mean) / unit;
        if (!batch->left_out[i]) square += apart * apart / members;
    }
    for (int k = 0, i = first; k < count; k++, i += step)
        batch->weight[i] = batch->left_out[i] || equal ? 0 : (float)((batch->reward[i] - mean) / unit / sqrt(square));
}

orw_status orw_weigh_advantage(const orw_method *self, orw_batch *batch) {
    const int n = batch->plan.batch;
    if (self->advantage == ORW_ADVANTAGE_EXPONENTIAL) return orw_weigh_exponential(self, batch);
    if (self->group) {
        for (int i = 0; i < n; i++)
            if (orw_leader(batch->groups, self->group, i) == i) standardise(batch, i, batch->groups, self->group);
        return ORW_OK;
    }
    int groups = self->advantage == ORW_ADVANTAGE_BATCH ? 1 : batch->groups;
    for (int g = 0; g < groups; g++) standardise(batch, g, groups, (n - g + groups - 1) / groups);
    return ORW_OK;
}

orw_status orw_need_centred(const orw_method *self) {
    if (self->advantage != ORW_ADVANTAGE_EXPONENTIAL) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "advantage.of: found exponential, but %s takes advantages on both sides of 0; "
                     "expected prompt or batch",
                     self->name);
}

/* ---- a choice: 1 or 0 ---- */

void orw_share_weight(orw_batch *batch) {
    double chosen = 0, present = batch->plan.batch - batch->left_out_count;
    for (int i = 0; i < batch->plan.batch; i++) chosen += batch->left_out[i] ? 0 : batch->weight[i];
    for (int i = 0; i < batch->plan.batch && chosen > 0; i++)
        batch->weight[i] = (float)(batch->weight[i] * (present / chosen));
}
