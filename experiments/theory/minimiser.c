/* minimiser.c - T3: at every (t, x) the loss E[w |v - u|^2] + alpha |v - v_ref|^2 has its minimum at
 * v* = (E[w u | x_t = x] + alpha v_ref) / (E[w | x_t = x] + alpha). The x1 of a round are finitely many and known, so
 * both expectations are sums; one round of many updates trains a field that is held against them. */
#include <math.h>
#include <stdlib.h>

#include "minimiser.h"

#define MINIMISER(_)                                                                                                   \
    _(alpha, "", "strength of the regularisation", alpha)                                                              \
    _(expected, "", "projection of v* - v_ref on its value at alpha 0", mean)                                          \
    _(measured, "", "of v - v_ref, mean over seeds", mean_of(of.measured, n))                                          \
    _(standard_error, "", "over seeds", standard_error(of.gap, n))                                                     \
    _(distance, "", "RMS of v - v*, mean over seeds", mean_of(of.distance, n))                                         \
    _(distance_error, "", "over seeds", standard_error(of.distance, n))                                                \
    _(control, "", "RMS of v - v* of the control (w = 1)", rms_of(control.distance, n))
const orw_column minimiser_columns[] = {MINIMISER(ORW_COLUMN) ORW_COLUMNS_END};

static orw_status open_test(theory *self, minimiser_test *test) {
    const orw_config *config = self->config;
    setting *plan = &test->plan;
    test->alphas = orw_config_reals(config, "minimiser.alphas", ALPHAS_MOST, test->alpha);
    if (test->alphas < 1 || test->alphas > ALPHAS_MOST || test->alpha[0] != 0)
        return orw_error(ORW_ERR_INPUT, "minimiser.alphas: found '%s', expected 1 to %d of them, the first 0",
                         orw_config_raw(config, "minimiser.alphas"), ALPHAS_MOST);
    ORW_CALL(setting_open(self, POINTS, plan));
    ORW_CALL(setting_read_rewards(self, "points.rewards", plan));
    plan->draws = 1;
    plan->updates_per_draw = orw_config_int(config, "minimiser.updates");
    plan->batch = test->support = orw_config_int(config, "minimiser.batch");
    plan->ema = 0;
    plan->final_share = 0.02;
    plan->normalise = "none";
    test->x1 = malloc((size_t)test->support * (PLANE + 1) * sizeof(float));
    test->square = malloc((size_t)test->support * sizeof(double));
    if (!test->x1 || !test->square) return orw_error(ORW_ERR_SYSTEM, "no memory for the minimiser");
    test->weight = test->x1 + (size_t)test->support * PLANE;
    return setting_reward(self, plan, &test->reward);
}

static void close_test(minimiser_test *test) {
    orw_reward_destroy(&test->reward);
    free(test->square);
    free(test->x1);
}

/* The fields that are held against v*: of the loop, of the loop with w = 1, and fitted to v* itself. */
enum { WEIGHTED, CONTROL, DIRECT };

/* Trains (or reads back) that of every seed and compares it. */
static orw_status compare(minimiser_test *test, int kind, double alpha, comparison *out) {
    static const char *const names[] = {"minimiser", "minimiser-control", "direct"};
    theory *self = test->self;
    test->plan.name = names[kind];
    test->plan.tau = kind == CONTROL ? 0 : test->tau;
    test->plan.alpha = alpha;
    for (int s = 0; s < self->seed_count; s++) {
        ORW_LOCAL(orw_model_clear) orw_model field = {0};
        if (kind != DIRECT) ORW_CALL(theory_run(self, &test->plan, self->seeds[s]));
        ORW_CALL(kind == DIRECT ? minimiser_direct(test, s, &field)
                                : theory_policy(self, &test->plan, self->seeds[s], 1, &field));
        ORW_CALL(minimiser_compare(test, &field, s, out));
    }
    return ORW_OK;
}

/* The noise of the weighted target over that of w = 1. */
static double carried(const minimiser_test *test, double alpha) {
    double mean = 0, square = 0;
    for (int i = 0; i < test->support; i++) {
        mean += test->weight[i] / test->support;
        square += (double)test->weight[i] * test->weight[i] / test->support;
    }
    return fmax(1, sqrt(square) / (mean + alpha) * (1 + alpha));
}

/* What the controls err by, RMS over seeds, is allowed. */
static orw_status judge(minimiser_test *test, double alpha, const comparison *direct) {
    theory *self = test->self;
    const int n = self->seed_count;
    comparison control, of;
    ORW_CALL(compare(test, CONTROL, alpha, &control));
    ORW_CALL(compare(test, WEIGHTED, alpha, &of));
    const char *label = ORW_FORMAT("tau=%g alpha=%g", test->tau, alpha);
    const double factor = carried(test, alpha), mean = mean_of(of.expected, n);
    ORW_CALL(verdict_equal(self, "T3", "projection of v - v_ref", label, mean,
                           (estimate){mean_of(of.measured, n), standard_error(of.gap, n)},
                           factor * rms_of(control.gap, n) + mean * rms_of(direct->gap, n)));
    ORW_CALL(verdict_equal(self, "T3", "RMS of v - v*", label, 0, over_seeds(self, of.distance),
                           factor * rms_of(control.distance, n) + mean * rms_of(direct->distance, n)));
    return RECORD(self, minimiser, MINIMISER);
}

/* w = 1. At alpha 0, v* = E[u | x]: no control of the loop is left, the direct fit says what the network can learn. At
 * alpha 1, v* = (E[u | x] + v_ref) / 2 lies nearer to where training starts: alpha 0 is the control. */
static orw_status judge_equal_weights(minimiser_test *test, const comparison *direct) {
    theory *self = test->self;
    comparison free_, held;
    ORW_CALL(compare(test, CONTROL, 0, &free_));
    ORW_CALL(compare(test, CONTROL, 1, &held));
    ORW_CALL(verdict_equal(self, "T3", "RMS of v - v*", "w=1 alpha=0", 0, over_seeds(self, free_.distance),
                           rms_of(direct->distance, self->seed_count)));
    return verdict_equal(self, "T3", "RMS of v - v*", "w=1 alpha=1", 0, over_seeds(self, held.distance),
                         rms_of(free_.distance, self->seed_count));
}

orw_status test_minimiser(theory *self) {
    ORW_LOCAL(close_test)
    minimiser_test test = {
        .self = self, .base = &self->base[POINTS], .tau = orw_config_real(self->config, "minimiser.tau")};
    comparison direct;
    ORW_CALL(open_test(self, &test));
    if (self->checking) return ORW_OK;
    ORW_CALL(compare(&test, DIRECT, 0, &direct));
    for (int a = 0; a < test.alphas; a++) ORW_CALL(judge(&test, test.alpha[a], &direct));
    return judge_equal_weights(&test, &direct);
}
