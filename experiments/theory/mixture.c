/* mixture.c - T4 and T5 on a mixture in the plane under a linear reward, after the same number of rounds for every
 * alpha. T4: W2^2 between the fine-tuned and the pre-trained distribution stays below e^{2L} times the integral over t
 * of E |v - v_ref|^2 along the fine-tuned flow (paper, Theorem 3). T5: reward and W2 fall as alpha grows, from the
 * closed form at alpha = 0. */
#include <math.h>

#include "metric/wasserstein.h"
#include "theory.h"

#define BOUND(_)                                                                                                       \
    _(alpha, "", "strength of the regularisation", alpha)                                                              \
    _(round, "", "refreshes of the behaviour policy", round)                                                           \
    _(seed, "", "of the run", seed)                                                                                    \
    _(w2_squared, "", "exact, between samples from the same noise", found.w2_squared)                                  \
    _(integral, "", "over t of E |v - v_ref|^2 on the fine-tuned flow", found.integral)                                \
    _(log10_bound, "", "with L from the weights: a true bound", bound)                                                 \
    _(log10_estimate, "", "with L from sampled Jacobians: an estimate, not a bound", guess)                            \
    _(lipschitz, "", "the estimate of L", found.lipschitz)
const orw_column bound_columns[] = {BOUND(ORW_COLUMN) ORW_COLUMNS_END};
#define TRADE(_)                                                                                                       \
    _(alpha, "", "strength of the regularisation", test->alpha[a])                                                     \
    _(reward, "reward", "mean over seeds", mean_of(r, n))                                                              \
    _(reward_error, "reward", "its standard error", standard_error(r, n))                                              \
    _(w2, "", "exact W2 to the pre-trained distribution, same noise, mean over seeds", mean_of(w, n))                  \
    _(w2_error, "", "its standard error", standard_error(w, n))                                                        \
    _(closed_reward, "reward", "closed form for alpha = 0", mean_reward(test, &test->tilted))                          \
    _(closed_w2, "", "between samples of the closed form and of q, mean", closed_w2)                                   \
    _(base_reward, "reward", "closed form of q", mean_reward(test, &test->q))
const orw_column trade_columns[] = {TRADE(ORW_COLUMN) ORW_COLUMNS_END};

typedef struct mixture_test {
    theory *self;
    mixture q, tilted; /* pre-trained; after the rounds at alpha = 0 */
    double tau, log_lipschitz;
    int alphas;
    double alpha[ALPHAS_MOST];
    setting plan; /* its reward is the direction */
} mixture_test;

static double along(const mixture_test *test, const double *x) {
    return test->plan.reward[0] * x[0] + test->plan.reward[1] * x[1];
}

static double mean_reward(const mixture_test *test, const mixture *q) {
    double mean = 0;
    for (int k = 0; k < q->components; k++) mean += q->share[k] * along(test, q->at + (size_t)k * PLANE);
    return mean;
}

static double reward_variance(const mixture_test *test, const mixture *q) {
    double mean = mean_reward(test, q), variance = 0;
    for (int k = 0; k < q->components; k++)
        variance += q->share[k] * pow(along(test, q->at + (size_t)k * PLANE) - mean, 2);
    return variance + q->deviation * q->deviation * along(test, test->plan.reward);
}

/* exp(s <d, x>) q is a mixture again: means move by s deviation^2 d, shares are multiplied by exp(s <d, m_k>). */
static void tilt(const mixture_test *test, double strength, mixture *tilted) {
    double variance = test->q.deviation * test->q.deviation;
    *tilted = test->q;
    for (int k = 0; k < tilted->components; k++) {
        tilted->share[k] *= exp(strength * (along(test, test->q.at + (size_t)k * PLANE) - mean_reward(test, &test->q)));
        for (int j = 0; j < PLANE; j++) tilted->at[k * PLANE + j] += strength * variance * test->plan.reward[j];
    }
    normalise(tilted->components, tilted->share);
}

static orw_status open_test(theory *self, mixture_test *test) {
    const orw_config *config = self->config;
    test->alphas = orw_config_reals(config, "mixture.alphas", ALPHAS_MOST, test->alpha);
    bool ascending = test->alphas >= 2 && test->alphas <= ALPHAS_MOST && test->alpha[0] == 0;
    for (int a = 1; ascending && a < test->alphas; a++) ascending = test->alpha[a] > test->alpha[a - 1];
    if (!ascending)
        return orw_error(ORW_ERR_INPUT, "mixture.alphas: found '%s', expected 2 to %d, ascending, the first 0",
                         orw_config_raw(config, "mixture.alphas"), ALPHAS_MOST);
    ORW_CALL(setting_open(self, MIXTURE, &test->plan));
    if (orw_config_reals(config, "mixture.direction", PLANE, test->plan.reward) != PLANE)
        return orw_error(ORW_ERR_INPUT, "mixture.direction: found '%s', expected x and y",
                         orw_config_raw(config, "mixture.direction"));
    test->plan.rounds = orw_config_int(config, "mixture.rounds");
    test->plan.normalise = "none";
    test->q = self->q[MIXTURE];
    tilt(test, test->plan.rounds * test->tau, &test->tilted);
    return ORW_OK;
}

/* Which run: a control has tau 0. */
static void choose(mixture_test *test, double tau, double alpha) {
    test->plan.name = tau == 0 ? "mixture-control" : "mixture";
    test->plan.tau = tau;
    test->plan.alpha = alpha;
}

/* ---------------------------------------------------------------- T4 -------------------------------------------- */

/* Both flows carry the same noise: the theorem then holds for these samples themselves, without a sampling error. */
static orw_status bound_row(mixture_test *test, double alpha, int round, int seed, double *excess) {
    ORW_LOCAL(orw_model_clear) orw_model policy = {0};
    transport found;
    ORW_CALL(theory_policy(test->self, &test->plan, seed, round, &policy));
    ORW_CALL(transport_measure(test->self, &policy, &test->self->base[MIXTURE], seed, &found));
    double bound = log10(found.integral) + 2 * exp(test->log_lipschitz) / M_LN10;
    double guess = log10(found.integral) + 2 * found.lipschitz / M_LN10;
    *excess = fmax(*excess, log10(found.w2_squared) - bound);
    return RECORD(test->self, bound, BOUND);
}

static orw_status judge_bound(mixture_test *test) {
    ORW_CALL(lipschitz_bound(&test->self->base[MIXTURE], &test->log_lipschitz));
    for (int a = 0; a < test->alphas; a++) {
        double excess = -INFINITY;
        choose(test, test->tau, test->alpha[a]);
        for (int s = 0; s < test->self->seed_count; s++)
            for (int round = 1; round <= test->plan.rounds; round++)
                ORW_CALL(bound_row(test, test->alpha[a], round, test->self->seeds[s], &excess));
        const char *label = ORW_FORMAT("alpha=%g, worst round and seed", test->alpha[a]);
        ORW_CALL(verdict_below(test->self, "T4", "log10 W2^2 minus log10 of its bound", label, 0, excess));
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- T5 -------------------------------------------- */

/* Of the rewards at the chosen run's end. */
static orw_status rewards_of(mixture_test *test, int seed, double *mean, double *variance) {
    ORW_CALL(theory_sample(test->self, &test->plan, seed, test->plan.rounds, test->self->samples));
    const moments found = theory_moments(test->self, test->plan.reward);
    *mean = found.mean;
    *variance = found.variance;
    return ORW_OK;
}

/* Exact W2 between the samples in x and y. */
static orw_status distance_between(const theory *self, double *distance) {
    ORW_CALL(orw_w2_assignment(self->x, self->y, self->transported, PLANE, distance, NULL));
    *distance = sqrt(*distance);
    return ORW_OK;
}

/* Of the chosen run's end to the base: from the same noise, or from noise of its own where `independent`. */
static orw_status distance_of(mixture_test *test, int seed, bool independent, double *distance) {
    theory *self = test->self;
    const uint64_t noise = measuring(seed) + (independent ? 100000 : 0);
    ORW_CALL(theory_sample(self, &test->plan, seed, test->plan.rounds, self->transported));
    ORW_CALL(theory_draw(self, &self->base[MIXTURE], noise, ORW_PURPOSE_EVALUATE, self->transported, self->y));
    return distance_between(self, distance);
}

/* Of samples of a known mixture to those of q; the chosen run's instead of the first where `p` is NULL. */
static orw_status distance_to(mixture_test *test, const mixture *p, int seed, double *distance) {
    theory *self = test->self;
    if (!p) ORW_CALL(theory_sample(self, &test->plan, seed, test->plan.rounds, self->transported));
    for (int i = 0; i < self->transported; i++) {
        orw_stream of_p = orw_stream_open((uint64_t)seed, ORW_PURPOSE_TEST, 1, (uint32_t)i);
        orw_stream of_q = orw_stream_open((uint64_t)seed, ORW_PURPOSE_TEST, 2, (uint32_t)i);
        if (p) mixture_draw(p, &of_p, self->x + (size_t)i * PLANE);
        mixture_draw(&test->q, &of_q, self->y + (size_t)i * PLANE);
    }
    return distance_between(self, distance);
}

typedef struct control_error {
    double reward_off, variance_off; /* RMS over seeds; the second relative */
    double distance;                 /* W2 of the control's end to q, the finite samples' part taken out */
} control_error;

static orw_status run_control(mixture_test *test, control_error *found) {
    theory *self = test->self;
    int n = self->seed_count;
    double reward[SEEDS_MOST], variance[SEEDS_MOST], distance[SEEDS_MOST], floor[SEEDS_MOST];
    choose(test, 0, 0);
    for (int s = 0; s < n; s++) {
        ORW_CALL(theory_run(self, &test->plan, self->seeds[s]));
        ORW_CALL(rewards_of(test, self->seeds[s], &reward[s], &variance[s]));
        reward[s] -= mean_reward(test, &test->q);
        variance[s] = variance[s] / reward_variance(test, &test->q) - 1;
        ORW_CALL(distance_to(test, NULL, self->seeds[s], &distance[s]));
        ORW_CALL(distance_to(test, &test->q, self->seeds[s], &floor[s]));
    }
    double left = pow(rms_of(distance, n), 2) - pow(rms_of(floor, n), 2);
    *found = (control_error){rms_of(reward, n), rms_of(variance, n), sqrt(fmax(0, left))};
    return ORW_OK;
}

/* At alpha = 0 against the closed form; independent noise on both sides, so that the finite samples weigh equally. */
static orw_status judge_endpoint(mixture_test *test, const control_error *control, double *closed_w2) {
    theory *self = test->self;
    int n = self->seed_count;
    double reward[SEEDS_MOST], variance, distance[SEEDS_MOST], closed[SEEDS_MOST];
    choose(test, test->tau, 0);
    for (int s = 0; s < n; s++) {
        ORW_CALL(rewards_of(test, self->seeds[s], &reward[s], &variance));
        ORW_CALL(distance_of(test, self->seeds[s], true, &distance[s]));
        ORW_CALL(distance_to(test, &test->tilted, self->seeds[s], &closed[s]));
    }
    const char *label = ORW_FORMAT("alpha=0 tau=%g N=%d", test->tau, test->plan.rounds);
    double end = mean_reward(test, &test->tilted), start = mean_reward(test, &test->q);
    ORW_CALL(verdict_equal(self, "T5", "mean reward", label, end, over_seeds(self, reward),
                           control->reward_off + fabs(end - start) * control->variance_off));
    *closed_w2 = mean_of(closed, n);
    const estimate found = {mean_of(distance, n), hypot(standard_error(distance, n), standard_error(closed, n))};
    return verdict_equal(self, "T5", "W2 to the pre-trained", label, *closed_w2, found, 2 * control->distance);
}

static orw_status judge_trade(mixture_test *test, double closed_w2) {
    theory *self = test->self;
    int n = self->seed_count;
    double reward[2][SEEDS_MOST], distance[2][SEEDS_MOST], change[SEEDS_MOST], variance;
    for (int a = 0; a < test->alphas; a++) {
        double *r = reward[a % 2], *w = distance[a % 2];
        choose(test, test->tau, test->alpha[a]);
        for (int s = 0; s < n; s++) {
            ORW_CALL(rewards_of(test, self->seeds[s], &r[s], &variance));
            ORW_CALL(distance_of(test, self->seeds[s], false, &w[s]));
        }
        ORW_CALL(RECORD(self, trade, TRADE));
        if (a == 0) continue;
        const char *label = ORW_FORMAT("from alpha=%g to %g", test->alpha[a - 1], test->alpha[a]);
        for (int s = 0; s < n; s++) change[s] = r[s] - reward[(a + 1) % 2][s];
        ORW_CALL(verdict_surely_below(self, "T5", "change of reward, below 0", label, 0, over_seeds(self, change)));
        for (int s = 0; s < n; s++) change[s] = w[s] - distance[(a + 1) % 2][s];
        ORW_CALL(verdict_surely_below(self, "T5", "change of W2, below 0", label, 0, over_seeds(self, change)));
    }
    return ORW_OK;
}

orw_status test_mixture(theory *self, bool bound, bool trade) {
    mixture_test test = {.self = self, .tau = orw_config_real(self->config, "mixture.tau")};
    control_error control;
    double closed_w2;
    ORW_CALL(open_test(self, &test));
    if (self->checking) return ORW_OK;
    for (int a = 0; a < test.alphas; a++) {
        choose(&test, test.tau, test.alpha[a]);
        ORW_CALL(theory_run_all(self, &test.plan, 1));
    }
    if (bound) ORW_CALL(judge_bound(&test));
    if (!trade) return ORW_OK;
    ORW_CALL(run_control(&test, &control));
    ORW_CALL(judge_endpoint(&test, &control, &closed_w2));
    return judge_trade(&test, closed_w2);
}
