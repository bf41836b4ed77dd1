/* temperature.c - tau from a target effective sample size, by bisection, as in adaptive tempering. Only ratios of
 * differences between rewards decide the weights, so the reward's scale and offset do not. */
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "methods.h"

static int descending(const void *a, const void *b) {
    const double x = *(const double *)a, y = *(const double *)b;
    return (x < y) - (x > y);
}

/* A drop far larger than the range of all rewards above it is a penalty. Many penalties would meet the target alone,
 * and the other samples would not be told apart; so the target is a share of those others. `rewards` are sorted. */
static int count_unpenalised(const double *rewards, int count) {
    enum { FEWEST = 4, DROP = 100 };
    for (int k = FEWEST; k < count; k++) {
        const double range = rewards[0] - rewards[k - 1];
        if (range > 0 && rewards[k - 1] - rewards[k] > DROP * range) return k;
    }
    return count;
}

/* One outlier would meet the target alone and leave all other weights equal. So the best rewards, a quarter of the
 * effective sample size, count as the lowest of them. The cap stays above the rest, or rare successes would be lost. */
static double reward_cap(const double *rewards, double ess) {
    int best = (int)(ess / 4);
    while (best > 0 && rewards[best - 1] == rewards[best]) best--;
    return rewards[best > 0 ? best - 1 : 0];
}

/* gap[i]: how far a reward lies below its group's cap. Samples that are left out keep their 0. Returns the sum of
 * squared weights at the target. */
static double find_gaps(const orw_batch *batch, const double *score, int groups, double share, double *scratch,
                        double *gap) {
    double squares = 0;
    for (int g = 0; g < groups; g++) {
        int count = 0;
        for (int i = g; i < batch->plan.batch; i += groups)
            if (!batch->left_out[i]) scratch[count++] = score[i];
        if (count == 0) continue;
        qsort(scratch, (size_t)count, sizeof *scratch, descending);
        const double ess = share * count_unpenalised(scratch, count), cap = reward_cap(scratch, ess);
        squares += (double)count * count / ess;
        for (int i = g; i < batch->plan.batch; i += groups)
            if (!batch->left_out[i]) gap[i] = fmax(0, cap - score[i]);
    }
    return squares;
}

/* Returns the sum of their squares, which grows with tau. */
static double set_weights(orw_batch *batch, int groups, const double *gap, double tau) {
    double squares = 0;
    for (int g = 0; g < groups; g++) {
        double sum = 0;
        int count = 0;
        for (int i = g; i < batch->plan.batch; i += groups)
            if (!batch->left_out[i]) sum += exp(-tau * gap[i]), count++;
        for (int i = g; i < batch->plan.batch; i += groups) {
            const double weight = batch->left_out[i] ? 0 : exp(-tau * gap[i]) * count / sum;
            batch->weight[i] = weight < 1e-8 ? 0 : (float)weight; /* subnormal gradients are slow */
            squares += weight * weight;
        }
    }
    return squares;
}

/* Bisects log tau, since a penalty may lie many orders of magnitude below the other rewards. */
static double find_tau(orw_batch *batch, int groups, const double *gap, double squares) {
    double narrowest = INFINITY, widest = 0;
    for (int i = 0; i < batch->plan.batch; i++)
        if (gap[i] > 0) narrowest = fmin(narrowest, gap[i]), widest = fmax(widest, gap[i]);
    if (widest == 0) return 0;
    double low = 1e-6 / widest, high = 20 / narrowest; /* all weights are equal; only the best have any */
    for (int step = 0; step < 40; step++) {
        const double middle = isnormal(low * high) ? sqrt(low * high) : sqrt(low) * sqrt(high);
        if (set_weights(batch, groups, gap, middle) < squares)
            low = middle;
        else
            high = middle;
    }
    return low;
}

orw_status orw_weigh_to_ess(orw_batch *batch, const double *score, int groups, double share) {
    ORW_LOCAL(orw_free) double *gap = calloc(2 * (size_t)batch->plan.batch, sizeof *gap);
    if (!gap) return orw_error(ORW_ERR_SYSTEM, "no memory to weigh %d samples", batch->plan.batch);
    const double squares = find_gaps(batch, score, groups, share, gap + batch->plan.batch, gap);
    batch->tau = find_tau(batch, groups, gap, squares);
    set_weights(batch, groups, gap, batch->tau);
    return ORW_OK;
}
