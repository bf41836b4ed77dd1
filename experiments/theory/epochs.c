/* epochs.c - what the W2 term does to a finite support, epoch by epoch, with the exact minimiser and trained networks.
 *
 * T8: the first epoch draws from the base model q, whose field is v_ref = E[u | x]. Its minimiser is therefore
 * E[(w + alpha) u | x] / E[w + alpha | x], the field of (w + alpha) q. Networks follow the minimiser in every epoch.
 * T9: Theorem 4 says q_n ~ w q_(n-1) exp(-gamma alpha D_(n-1)), where D(x1) is the mean of |v - v_ref|^2 on the paths
 * to x1, and Theorem 5 is the product of such epochs. Both get the measured D, and for each alpha and seed the gamma
 * that suits them best. D_0 = 0, so their first epoch is w q whatever gamma is. */
#include <math.h>
#include <string.h>

#include "theory.h"

#define EPOCHS(_)                                                                                                      \
    _(alpha, "", "weight of the W2 term", plan->alpha)                                                                 \
    _(epoch, "", "refreshes of the behaviour policy", n)                                                               \
    _(exact, "", "share of the point with the largest reward, under the exact minimiser", exact->share[n][best])       \
    _(trained, "", "the same of networks, mean over seeds", over_seeds(self, share).mean)                              \
    _(standard_error, "", "over seeds", over_seeds(self, share).error)                                                 \
    _(theorem_5, "", "the same by Theorem 5, with the exact minimiser's D", stated[1].share[n][best])                  \
    _(trained_miss, "", "total variation to the exact minimiser's shares: of networks", over_seeds(self, miss).mean)   \
    _(theorem_4_miss, "", "of Theorem 4", variation(test, stated[0].share[n], exact->share[n]))                        \
    _(theorem_5_miss, "", "of Theorem 5", variation(test, stated[1].share[n], exact->share[n]))                        \
    _(mixed_miss, "", "of w q_(n-1) + alpha q_0", variation(test, mixed, exact->share[n]))                             \
    _(gamma_4, "", "the gamma that suits Theorem 4 best", gamma[0])                                                    \
    _(gamma_5, "", "and Theorem 5", gamma[1])
const orw_column epochs_columns[] = {EPOCHS(ORW_COLUMN) ORW_COLUMNS_END};

enum { TIMES = 32, PATHS = 256, THEOREMS = 2 };

/* After each epoch, from 0: the points' shares, and their D. */
typedef struct history {
    double share[ROUNDS_MOST + 1][POINTS_MOST], D[ROUNDS_MOST + 1][POINTS_MOST];
} history;

typedef struct epochs_test {
    theory *self;
    const mixture *q;
    setting plan;
    double weight[POINTS_MOST];
    double control[ROUNDS_MOST + 1]; /* how far w = 1 is from q, RMS over seeds */
    history exact, trained[SEEDS_MOST];
} epochs_test;

static double variation(const epochs_test *test, const double *p, const double *q) {
    return total_variation(test->q->components, p, q);
}

/* ---------------------------------------------------------------- what happens ---------------------------------- */

/* D of a trained policy or of an exact epoch; the other is NULL. */
static orw_status measure_D(epochs_test *test, const orw_model *policy, const exact_epoch *epoch, double *D) {
    for (int k = 0; k < test->q->components; k++) {
        D[k] = 0;
        for (int step = 0; step < TIMES; step++) {
            const double t = (step + 0.5) / TIMES;
            float x[PATHS * PLANE], v[PATHS * PLANE], v_ref[PATHS * PLANE];
            for (int i = 0; i < PATHS; i++) {
                double at[PLANE], exact[PLANE] = {0}, base[PLANE] = {0};
                lattice_noise(i, PATHS, at);
                for (int j = 0; j < PLANE; j++) at[j] = (1 - t) * at[j] + t * test->q->at[PLANE * k + j];
                if (epoch) exact_velocity(epoch, t, at, exact, base);
                for (int j = 0, to = PLANE * i; j < PLANE; j++, to++)
                    x[to] = (float)at[j], v[to] = (float)exact[j], v_ref[to] = (float)base[j];
            }
            if (policy) ORW_CALL(theory_velocity(test->self, policy, (float)t, PATHS, x, v));
            if (policy) ORW_CALL(theory_velocity(test->self, &test->self->base[POINTS], (float)t, PATHS, x, v_ref));
            for (int i = 0; i < PATHS * PLANE; i++) D[k] += pow(v[i] - v_ref[i], 2) / (TIMES * PATHS);
        }
    }
    return ORW_OK;
}

static orw_status follow_exact(epochs_test *test) {
    history *found = &test->exact;
    memcpy(found->share[0], test->q->share, sizeof test->q->share);
    for (int n = 1; n <= test->plan.rounds; n++) {
        const exact_epoch epoch = {test->q, found->share[n - 1], test->weight, test->plan.alpha};
        exact_shares(test->self, &epoch, found->share[n]);
        ORW_CALL(measure_D(test, NULL, &epoch, found->D[n]));
    }
    return ORW_OK;
}

static orw_status follow_trained(epochs_test *test, int seed, history *found) {
    theory *self = test->self;
    for (int n = 0; n <= test->plan.rounds; n++) {
        ORW_LOCAL(orw_model_clear) orw_model policy = {0};
        ORW_CALL(theory_sample(self, &test->plan, seed, n, self->samples));
        theory_shares(self, found->share[n]);
        if (n > 0) ORW_CALL(theory_policy(self, &test->plan, seed, n, &policy));
        if (n > 0) ORW_CALL(measure_D(test, &policy, NULL, found->D[n]));
    }
    return ORW_OK;
}

static orw_status follow_all(epochs_test *test) {
    theory *self = test->self;
    ORW_CALL(theory_run_all(self, &test->plan, 1));
    for (int s = 0; s < self->seed_count; s++) ORW_CALL(follow_trained(test, self->seeds[s], &test->trained[s]));
    return follow_exact(test);
}

/* ---------------------------------------------------------------- what the theorems say ------------------------- */

/* Theorem 4 makes each epoch of the one that was found before it, Theorem 5 (`chained`) of its own. */
static void predict(const epochs_test *test, const history *found, bool chained, double beta, history *stated) {
    const int K = test->q->components;
    memcpy(stated->share[0], found->share[0], sizeof found->share[0]);
    for (int n = 1; n <= test->plan.rounds; n++) {
        const double *before = (chained ? stated : found)->share[n - 1];
        double *p = stated->share[n], top = -INFINITY;
        for (int k = 0; k < K; k++)
            top = fmax(top, p[k] = log(test->weight[k] * before[k]) - beta * found->D[n - 1][k]);
        for (int k = 0; k < K; k++) p[k] = exp(p[k] - top);
        normalise(K, p);
    }
}

static double mean_miss(const epochs_test *test, const history *a, const history *b, int first, int last) {
    double sum = 0;
    for (int n = first; n <= last; n++) sum += variation(test, a->share[n], b->share[n]);
    return sum / (last - first + 1);
}

/* The prediction that is nearest to what was found, over gamma alpha from 1e-3 to 1e6; returns its gamma. */
static double predict_best(const epochs_test *test, const history *found, bool chained, history *stated) {
    double least = INFINITY, best = 1;
    for (int step = -600; step <= 1200; step++) {
        const double beta = pow(10, step / 200.0);
        predict(test, found, chained, beta, stated);
        const double miss = mean_miss(test, stated, found, 1, test->plan.rounds);
        if (miss < least) least = miss, best = beta;
    }
    predict(test, found, chained, best, stated);
    return best / test->plan.alpha;
}

/* w q_(n-1) + alpha q_0: the first epoch exactly, and later ones as if the W2 term were taken on the base's paths. */
static void mix(const epochs_test *test, const double *before, double *p) {
    for (int k = 0; k < test->q->components; k++)
        p[k] = test->weight[k] * before[k] + test->plan.alpha * test->q->share[k];
    normalise(test->q->components, p);
}

/* ---------------------------------------------------------------- rows ------------------------------------------ */

/* What the lattice may miss: no more than as many random samples would. */
static double lattice_error(const epochs_test *test) {
    return 1 / sqrt(test->self->samples);
}

static orw_status judge_minimiser(epochs_test *test) {
    theory *self = test->self;
    const int rounds = test->plan.rounds;
    double first[POINTS_MOST], miss[SEEDS_MOST];
    mix(test, test->q->share, first);
    for (int s = 0; s < self->seed_count; s++) miss[s] = mean_miss(test, &test->trained[s], &test->exact, 1, rounds);
    ORW_CALL(verdict_below(self, "T8", "exact first epoch, total variation to (w + alpha) q",
                           ORW_FORMAT("alpha=%g", test->plan.alpha), lattice_error(test),
                           variation(test, first, test->exact.share[1])));
    return verdict_equal(self, "T8", "networks, total variation to the exact epochs",
                         ORW_FORMAT("alpha=%g", test->plan.alpha), 0, over_seeds(self, miss),
                         mean_of(test->control + 1, rounds) + lattice_error(test));
}

/* Over the epochs from first to last. */
static orw_status judge_theorem(epochs_test *test, int number, int first, int last) {
    theory *self = test->self;
    history stated;
    double miss[SEEDS_MOST];
    char which[64];
    snprintf(which, sizeof which, "alpha=%g, %s", test->plan.alpha, first == 1 ? "first epoch" : "later epochs");
    for (int s = 0; s < self->seed_count; s++) {
        predict_best(test, &test->trained[s], number == 5, &stated);
        miss[s] = mean_miss(test, &stated, &test->trained[s], first, last);
    }
    predict_best(test, &test->exact, number == 5, &stated);
    ORW_CALL(verdict_equal(self, "T9", ORW_FORMAT("exact, total variation to Theorem %d", number), which, 0,
                           (estimate){mean_miss(test, &stated, &test->exact, first, last), 0}, lattice_error(test)));
    return verdict_equal(self, "T9", ORW_FORMAT("networks, total variation to Theorem %d", number), which, 0,
                         over_seeds(self, miss), mean_of(test->control + first, last - first + 1));
}

static orw_status record_epochs(epochs_test *test) {
    theory *self = test->self;
    const setting *plan = &test->plan;
    const history *exact = &test->exact;
    history stated[THEOREMS];
    double gamma[THEOREMS], mixed[POINTS_MOST], share[SEEDS_MOST], miss[SEEDS_MOST];
    int best = 0;
    for (int k = 0; k < test->q->components; k++) best = test->weight[k] > test->weight[best] ? k : best;
    for (int i = 0; i < THEOREMS; i++) gamma[i] = predict_best(test, exact, i == 1, &stated[i]);
    memcpy(mixed, test->q->share, sizeof mixed);
    for (int n = 0; n <= plan->rounds; n++) {
        if (n > 0) mix(test, mixed, mixed);
        for (int s = 0; s < self->seed_count; s++) {
            share[s] = test->trained[s].share[n][best];
            miss[s] = variation(test, test->trained[s].share[n], exact->share[n]);
        }
        ORW_CALL(RECORD(self, epochs, EPOCHS));
    }
    return ORW_OK;
}

/* T1's control, which has w = 1. */
static orw_status measure_control(epochs_test *test) {
    theory *self = test->self;
    double p[POINTS_MOST], miss[SEEDS_MOST];
    test->plan.name = "points-control";
    ORW_CALL(theory_run_all(self, &test->plan, 1));
    for (int n = 1; n <= test->plan.rounds; n++) {
        for (int s = 0; s < self->seed_count; s++) {
            ORW_CALL(theory_sample(self, &test->plan, self->seeds[s], n, self->samples));
            theory_shares(self, p);
            miss[s] = variation(test, p, test->q->share);
        }
        test->control[n] = rms_of(miss, self->seed_count);
    }
    return ORW_OK;
}

orw_status test_epochs(theory *self, bool minimiser, bool theorems) {
    epochs_test test = {.self = self, .q = &self->q[POINTS]};
    setting *plan = &test.plan;
    double alpha[ALPHAS_MOST];
    const int alphas = orw_config_reals(self->config, "epochs.alphas", ALPHAS_MOST, alpha);
    if (alphas < 1 || alphas > ALPHAS_MOST)
        return orw_error(ORW_ERR_INPUT, "epochs.alphas: found %d values, expected 1 to %d", alphas, ALPHAS_MOST);
    ORW_CALL(setting_open(self, POINTS, plan));
    plan->rounds = orw_config_int(self->config, "points.rounds");
    if (!self->checking) ORW_CALL(measure_control(&test));
    plan->name = "points-w2";
    plan->normalise = "none";
    plan->tau = orw_config_real(self->config, "epochs.tau");
    ORW_CALL(setting_read_rewards(self, "points.rewards", plan));
    for (int k = 0; k < test.q->components; k++) {
        if (fabs(plan->tau * plan->reward[k]) > 30)
            return orw_error(ORW_ERR_INPUT, "epochs.tau, points.rewards: found a product of %g, expected -30 to 30",
                             plan->tau * plan->reward[k]);
        test.weight[k] = exp(plan->tau * plan->reward[k]);
    }
    for (int a = 0; a < alphas && !self->checking; a++) {
        plan->alpha = alpha[a];
        ORW_CALL(follow_all(&test));
        ORW_CALL(record_epochs(&test));
        if (minimiser) ORW_CALL(judge_minimiser(&test));
        for (int number = 4; number <= 5 && theorems; number++) {
            ORW_CALL(judge_theorem(&test, number, 1, 1));
            if (plan->rounds > 1) ORW_CALL(judge_theorem(&test, number, 2, plan->rounds));
        }
    }
    return ORW_OK;
}
