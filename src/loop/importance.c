/* importance.c - draws entries of a weighted batch in proportion to their gradients. */
#include <math.h>

#include "steps.h"

/* An entry's gradient is w - b times that of its error, plus terms that hold v in place, whose weights are w and alpha.
 * For weights that are not negative this is max(w, b) + alpha. */
static double importance(const orw_batch *pool, double alpha, int i) {
    if (pool->left_out[i]) return 0;
    const double w = pool->weight[i], b = pool->common_weight[i];
    return fabs(w - b) + fmin(fabs(w), fabs(b)) + alpha;
}

/* Systematic sampling (Madow 1949), prompt after prompt: an entry or a prompt that is due n times comes floor(n) or
 * ceil(n) times. */
void orw_choose_by_weight(const orw_batch *pool, double alpha, double offset, int count, int *chosen, float *factor) {
    const int size = pool->plan.batch;
    double total = 0, passed = 0;
    int k = 0, last = 0;
    for (int i = 0; i < size; i++) total += importance(pool, alpha, i);
    const double step = total / count;
    for (int group = 0; group < pool->groups; group++)
        for (int i = group; i < size; i += pool->groups) {
            const double own = importance(pool, alpha, i);
            if (own == 0) continue;
            passed += own;
            last = i;
            while (k < count && (k + offset) * step < passed) chosen[k++] = i;
        }
    while (k < count) chosen[k++] = last; /* the two sums are rounded differently */
    for (k = 0; k < count; k++) factor[k] = total > 0 ? (float)(step / importance(pool, alpha, chosen[k])) : 0;
}
