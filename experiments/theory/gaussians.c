/* gaussians.c - T2: q = N(mu, sigma^2) on the line. Under r = a x the mean moves by N tau a sigma^2 and the variance
 * stays; under r = -c x^2 / 2 the precision grows by N tau c. */
#include <math.h>

#include "theory.h"

#define GAUSSIANS(_)                                                                                                   \
    _(setting, "", "0: linear reward, 1: quadratic reward, 2: w = 1", which)                                           \
    _(round, "", "refreshes of the behaviour policy", round)                                                           \
    _(mean, "", "closed form", expected.mean)                                                                          \
    _(variance, "", "closed form", expected.variance)                                                                  \
    _(measured_mean, "", "mean over seeds", mean_of(mean, n))                                                          \
    _(mean_error, "", "its standard error", standard_error(mean, n))                                                   \
    _(measured_variance, "", "mean over seeds", mean_of(variance, n))                                                  \
    _(variance_error, "", "its standard error", standard_error(variance, n))
const orw_column gaussians_columns[] = {GAUSSIANS(ORW_COLUMN) ORW_COLUMNS_END};

enum { LINEAR, QUADRATIC, CONTROL, SETTINGS };
static const char *const setting_names[SETTINGS] = {"gaussian-linear", "gaussian-quadratic", "gaussian-control"};

typedef struct gaussian_test {
    theory *self;
    double mu, sigma, a, c, tau;
    int rounds;
    setting plan[SETTINGS];
    double mean_off, variance_off; /* of the control: largest over rounds of the RMS over seeds; the second relative */
} gaussian_test;

static moments closed_form(const gaussian_test *test, int which, int round) {
    double v = test->sigma * test->sigma, strength = round * test->tau;
    if (which == LINEAR) return (moments){test->mu + strength * test->a * v, v};
    if (which == CONTROL) return (moments){test->mu, v};
    double precision = 1 / v + strength * test->c;
    return (moments){test->mu / v / precision, 1 / precision};
}

static orw_status plan_runs(gaussian_test *test) {
    for (int s = 0; s < SETTINGS; s++) {
        setting *plan = &test->plan[s];
        ORW_CALL(setting_open(test->self, GAUSSIAN, plan));
        plan->name = setting_names[s];
        plan->reward[0] = s == LINEAR ? test->a : 0;
        plan->reward[1] = s == QUADRATIC ? test->c : 0;
        plan->tau = s == CONTROL ? 0 : test->tau;
        plan->rounds = test->rounds;
    }
    return ORW_OK;
}

/* Measures all seeds at one round: mean[s], variance[s] and a row of the table. */
static orw_status measure_seeds(gaussian_test *test, int which, int round, double *mean, double *variance) {
    theory *self = test->self;
    int n = self->seed_count;
    moments expected = closed_form(test, which, round);
    double mean_off[SEEDS_MOST], variance_off[SEEDS_MOST];
    for (int s = 0; s < n; s++) {
        ORW_CALL(theory_sample(self, &test->plan[which], self->seeds[s], round, self->samples));
        const moments found = theory_moments(self, NULL);
        mean[s] = found.mean;
        variance[s] = found.variance;
        mean_off[s] = found.mean - expected.mean;
        variance_off[s] = found.variance / expected.variance - 1;
    }
    if (which == CONTROL) {
        test->mean_off = fmax(test->mean_off, rms_of(mean_off, n));
        test->variance_off = fmax(test->variance_off, rms_of(variance_off, n));
    }
    return RECORD(self, gaussians, GAUSSIANS);
}

/* How far finite training may leave the mean: the control's own error, and its relative error of the variance on the
 * way that the mean has gone. */
static double mean_allowance(const gaussian_test *test, double expected) {
    return test->mean_off + fabs(expected - test->mu) * test->variance_off;
}

static orw_status judge(gaussian_test *test, int which) {
    theory *self = test->self;
    double mean[SEEDS_MOST], variance[SEEDS_MOST], precision[SEEDS_MOST];
    for (int round = 0; round <= test->rounds; round++) ORW_CALL(measure_seeds(test, which, round, mean, variance));
    moments expected = closed_form(test, which, test->rounds);
    const char *label =
        ORW_FORMAT("mu=%g sigma=%g %s=%g tau=%g N=%d", test->mu, test->sigma, which == LINEAR ? "a" : "c",
                   which == LINEAR ? test->a : test->c, test->tau, test->rounds);
    ORW_CALL(verdict_equal(self, "T2", which == LINEAR ? "mean, linear reward" : "mean, quadratic reward", label,
                           expected.mean, over_seeds(self, mean), mean_allowance(test, expected.mean)));
    if (which == LINEAR)
        return verdict_equal(self, "T2", "variance, linear reward", label, expected.variance,
                             over_seeds(self, variance), expected.variance * test->variance_off);
    for (int s = 0; s < self->seed_count; s++) precision[s] = 1 / variance[s];
    return verdict_equal(self, "T2", "precision, quadratic reward", label, 1 / expected.variance,
                         over_seeds(self, precision), test->variance_off / expected.variance);
}

orw_status test_gaussians(theory *self) {
    const orw_config *config = self->config;
    gaussian_test test = {.self = self,
                          .mu = orw_config_real(config, "theory.mu"),
                          .sigma = orw_config_real(config, "theory.sigma"),
                          .a = orw_config_real(config, "theory.a"),
                          .c = orw_config_real(config, "theory.c"),
                          .tau = orw_config_real(config, "theory.tau"),
                          .rounds = orw_config_int(config, "theory.rounds")};
    double mean[SEEDS_MOST], variance[SEEDS_MOST];
    if (self->checking) return ORW_OK;
    ORW_CALL(plan_runs(&test));
    ORW_CALL(theory_run_all(self, test.plan, SETTINGS));
    for (int round = 0; round <= test.rounds; round++) ORW_CALL(measure_seeds(&test, CONTROL, round, mean, variance));
    ORW_CALL(judge(&test, LINEAR));
    return judge(&test, QUADRATIC);
}
