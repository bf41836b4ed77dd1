/* points.c - T1: on a finite support, n online rounds make q_n ~ w^n q. A unique maximum ends as a Dirac, tied maxima
 * as q restricted to them. */
#include <math.h>

#include "theory.h"

#define SHARES(_)                                                                                                      \
    _(setting, "", "0: unequal rewards, 1: unique maximum, 2: tied maxima, 3: w = 1", which)                           \
    _(round, "", "refreshes of the behaviour policy", round)                                                           \
    _(point, "", "number of the support's point, from 0", k)                                                           \
    _(expected, "", "probability after perfect learning", expected[k])                                                 \
    _(measured, "", "share of the samples nearest to it, mean over seeds", mean_of(share, n))                          \
    _(standard_error, "", "over seeds", standard_error(share, n))
const orw_column points_columns[] = {SHARES(ORW_COLUMN) ORW_COLUMNS_END};

enum { UNEQUAL, UNIQUE, TIED, CONTROL, SETTINGS };
static const char *const setting_names[SETTINGS] = {"points-unequal", "points-unique", "points-tied", "points-control"};

typedef struct points_test {
    theory *self;
    const mixture *q;
    setting plan[SETTINGS];
    double control[ROUNDS_MOST + 1][SEEDS_MOST][POINTS_MOST]; /* its shares */
} points_test;

/* The point of the largest reward, the first of equal ones, `except` for one. */
static int best_of(const points_test *test, const double *reward, int except) {
    int best = except == 0;
    for (int k = 0; k < test->q->components; k++)
        if (k != except && reward[k] > reward[best]) best = k;
    return best;
}

/* q_n ~ exp(n tau r) q. */
static void closed_form(const points_test *test, int which, int round, double *p) {
    const double *reward = test->plan[which].reward, best = reward[best_of(test, reward, -1)];
    for (int k = 0; k < test->q->components; k++)
        p[k] = test->q->share[k] * exp(round * test->plan[which].tau * (reward[k] - best));
    normalise(test->q->components, p);
}

/* The limit of the closed form: q restricted to the best points. */
static void limit(const points_test *test, int which, double *p) {
    const double *reward = test->plan[which].reward, best = reward[best_of(test, reward, -1)];
    for (int k = 0; k < test->q->components; k++) p[k] = reward[k] >= best ? test->q->share[k] : 0;
    normalise(test->q->components, p);
}

/* What total variation between p and the shares of theory.samples exact samples of p is expected to be. */
static double sampling_variation(const points_test *test, const double *p) {
    double sum = 0;
    for (int k = 0; k < test->q->components; k++)
        sum += 0.5 * sqrt(2 * p[k] * (1 - p[k]) / (M_PI * test->self->samples));
    return sum;
}

static orw_status plan_runs(points_test *test) {
    const orw_config *config = test->self->config;
    const int rounds = orw_config_int(config, "points.rounds"),
              limit_rounds = orw_config_int(config, "points.limit_rounds");
    for (int s = 0; s < SETTINGS; s++) {
        setting *plan = &test->plan[s];
        const bool to_limit = s == UNIQUE || s == TIED;
        ORW_CALL(setting_open(test->self, POINTS, plan));
        plan->name = setting_names[s];
        plan->rounds = to_limit ? limit_rounds : rounds;
        if (s == CONTROL) continue;
        plan->tau = orw_config_real(config, to_limit ? "points.limit_tau" : "points.tau");
        ORW_CALL(setting_read_rewards(test->self, "points.rewards", plan));
    }
    double *tied = test->plan[TIED].reward;
    const int best = best_of(test, tied, -1), second = best_of(test, tied, best);
    if (tied[second] == tied[best])
        return orw_error(ORW_ERR_INPUT, "points.rewards: found '%s', expected one that is larger than all others",
                         orw_config_raw(config, "points.rewards"));
    tied[second] = tied[best]; /* the two best points share the largest reward */
    if (limit_rounds <= rounds) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "points.limit_rounds: found %d, expected at most points.rounds, %d", limit_rounds,
                     rounds);
}

/* All seeds at one round: rows of the table, the shares' total variation to `target` by seed. */
static orw_status measure_seeds(points_test *test, int which, int round, const double *target, double *variation) {
    theory *self = test->self;
    double p[SEEDS_MOST][POINTS_MOST], expected[POINTS_MOST];
    int n = self->seed_count;
    closed_form(test, which, round, expected);
    for (int s = 0; s < n; s++) {
        ORW_CALL(theory_sample(self, &test->plan[which], self->seeds[s], round, self->samples));
        theory_shares(self, p[s]);
        variation[s] = total_variation(test->q->components, p[s], target ? target : expected);
    }
    for (int k = 0; k < test->q->components; k++) {
        double share[SEEDS_MOST];
        for (int s = 0; s < n; s++) {
            share[s] = p[s][k];
            if (which == CONTROL) test->control[round][s][k] = share[s];
        }
        ORW_CALL(RECORD(self, points, SHARES));
    }
    return ORW_OK;
}

/* What finite training may do to p in `round` rounds: the control's error, as it is (total variation to q), and carried
 * to p (its ratios to q multiply p, since errors of log densities add); the larger of both, RMS over seeds. */
static double allowance(const points_test *test, const double *p, int round) {
    double plain[SEEDS_MOST], carried[SEEDS_MOST];
    for (int s = 0; s < test->self->seed_count; s++) {
        const double *share = test->control[round][s];
        double moved[POINTS_MOST];
        for (int k = 0; k < test->q->components; k++) moved[k] = p[k] * share[k] / test->q->share[k];
        normalise(test->q->components, moved);
        plain[s] = total_variation(test->q->components, share, test->q->share);
        carried[s] = total_variation(test->q->components, moved, p);
    }
    return fmax(rms_of(plain, test->self->seed_count), rms_of(carried, test->self->seed_count));
}

static orw_status judge_rounds(points_test *test) {
    theory *self = test->self;
    for (int round = 0; round <= test->plan[UNEQUAL].rounds; round++) {
        double variation[SEEDS_MOST], expected[POINTS_MOST];
        ORW_CALL(measure_seeds(test, UNEQUAL, round, NULL, variation));
        if (round == 0 || (round & (round - 1))) continue; /* 1, 2, 4, 8, .. are judged */
        closed_form(test, UNEQUAL, round, expected);
        ORW_CALL(verdict_equal(self, "T1", "total variation to w^n q", ORW_FORMAT("n=%d", round),
                               sampling_variation(test, expected), over_seeds(self, variation),
                               allowance(test, expected, round)));
    }
    return ORW_OK;
}

static orw_status judge_limit(points_test *test, int which, const char *name) {
    theory *self = test->self;
    int rounds = test->plan[which].rounds;
    double variation[SEEDS_MOST], expected[POINTS_MOST], end[POINTS_MOST];
    closed_form(test, which, rounds, expected);
    limit(test, which, end);
    for (int round = 1; round <= rounds; round++) ORW_CALL(measure_seeds(test, which, round, end, variation));
    double left = total_variation(test->q->components, expected, end) + sampling_variation(test, end);
    return verdict_equal(self, "T1", "total variation to the limit", name, left, over_seeds(self, variation),
                         allowance(test, expected, rounds));
}

orw_status test_points(theory *self) {
    points_test test = {.self = self, .q = &self->q[POINTS]};
    double unused[SEEDS_MOST];
    ORW_CALL(plan_runs(&test));
    if (self->checking) return ORW_OK;
    ORW_CALL(theory_run_all(self, test.plan, SETTINGS));
    for (int round = 0; round <= test.plan[CONTROL].rounds; round++)
        ORW_CALL(measure_seeds(&test, CONTROL, round, NULL, unused));
    ORW_CALL(judge_rounds(&test));
    ORW_CALL(judge_limit(&test, UNIQUE, "unique maximum: a Dirac"));
    return judge_limit(&test, TIED, "tied maxima: q on them");
}
