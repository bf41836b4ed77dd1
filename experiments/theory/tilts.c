/* tilts.c - T7: where each method leads. A high mean reward alone proves nothing: it is also what a collapse has. The
 * best that can be had at a distance KL from the reference is a tilt p_ref e^{lambda r}; so of what a method has become
 * this tells the lambda of the nearest tilt, KL(p, tilt) that is left, and KL(p, p_ref), on points in the plane and on
 * a Gaussian, where all are known. The nearest tilt has p's mean reward, and KL(p, p_ref) = KL(p, tilt) + KL(tilt,
 * p_ref) (Csiszar 1975): what is left is what the method wastes. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "theory.h"

#define TILTS(_)                                                                                                       \
    _(problem, "", "0: points, 1: Gaussian with a linear reward", of->problem)                                         \
    _(alpha, "", "of the method", alpha)                                                                               \
    _(lambda, "1/reward", "of the nearest tilt p_ref exp(lambda r), mean over seeds", mean_of(of->lambda, n))          \
    _(lambda_error, "", "its standard error", standard_error(of->lambda, n))                                           \
    _(misfit, "nat", "KL(p, that tilt), mean over seeds", mean_of(of->misfit, n))                                      \
    _(misfit_error, "", "its standard error", standard_error(of->misfit, n))                                           \
    _(divergence, "nat", "KL(p, p_ref), mean over seeds", mean_of(of->divergence, n))                                  \
    _(divergence_error, "", "its standard error", standard_error(of->divergence, n))                                   \
    _(reward, "reward", "mean over samples and seeds", mean_of(of->reward, n))                                         \
    _(reward_error, "", "its standard error", standard_error(of->reward, n))                                           \
    _(largest_share, "", "of one point, mean over seeds; 1 is a collapse. 0: Gaussian", mean_of(of->largest, n))       \
    _(stray, "", "root mean square distance of samples to the nearest point, mean over seeds. 0: Gaussian",            \
      mean_of(of->stray, n))                                                                                           \
    _(lost, "", "seeds whose run ended at a number that is not finite: in no mean", of->lost)
const orw_column tilts_columns[] = {TILTS(ORW_COLUMN) ORW_COLUMNS_END};

#define FRONTIER(_)                                                                                                    \
    _(problem, "", "0: points, 1: Gaussian with a linear reward", problem)                                             \
    _(lambda, "1/reward", "of the tilt p_ref exp(lambda r)", lambda)                                                   \
    _(divergence, "nat", "KL(tilt, p_ref)", distance)                                                                  \
    _(reward, "reward", "its mean: nothing has more at this distance", reward)
const orw_column frontier_columns[] = {FRONTIER(ORW_COLUMN) ORW_COLUMNS_END};

enum { TILTED = GAUSSIAN + 1 }; /* problems: the points and the Gaussian */

/* The first `runs` of each are those of the seeds that were not lost. */
typedef struct reached {
    int problem, runs, lost;
    double lambda[SEEDS_MOST], misfit[SEEDS_MOST], divergence[SEEDS_MOST], reward[SEEDS_MOST], largest[SEEDS_MOST];
    double stray[SEEDS_MOST];
} reached;

typedef struct tilts_test {
    theory *self;
    const mixture *q; /* [TILTED] */
    setting plan[TILTED];
} tilts_test;

/* ---------------------------------------------------------------- the nearest tilt ------------------------------ */

/* p_ref exp(lambda r) on the points, into p; its mean reward. */
static double tilt_points(const tilts_test *test, double lambda, double *p) {
    const mixture *q = &test->q[POINTS];
    const double *reward = test->plan[POINTS].reward;
    double best = -INFINITY, sum = 0, mean = 0;
    for (int k = 0; k < q->components; k++) best = fmax(best, lambda * reward[k]);
    for (int k = 0; k < q->components; k++) sum += p[k] = q->share[k] * exp(lambda * reward[k] - best);
    for (int k = 0; k < q->components; k++) mean += (p[k] /= sum) * reward[k];
    return mean;
}

static double divergence(int count, const double *p, const double *q) {
    double sum = 0;
    for (int k = 0; k < count; k++)
        if (p[k] > 0) sum += p[k] * log(p[k] / q[k]);
    return sum;
}

/* A collapse onto the best point has no finite lambda: it stays at the end of what is searched. */
static void fit_points(const tilts_test *test, const double *p, int s, reached *of) {
    const mixture *q = &test->q[POINTS];
    double low = -100, high = 100, tilt[POINTS_MOST];
    of->reward[s] = of->largest[s] = 0;
    for (int k = 0; k < q->components; k++) of->reward[s] += p[k] * test->plan[POINTS].reward[k];
    for (int k = 0; k < q->components; k++) of->largest[s] = fmax(of->largest[s], p[k]);
    for (int step = 0; step < 100; step++) {
        double middle = 0.5 * (low + high);
        *(tilt_points(test, middle, tilt) < of->reward[s] ? &low : &high) = middle;
    }
    of->lambda[s] = low;
    tilt_points(test, low, tilt);
    of->misfit[s] = divergence(q->components, p, tilt);
    of->divergence[s] = divergence(q->components, p, q->share);
}

/* By the moments: N(m, s^2) beside N(mu + lambda a sigma^2, sigma^2). */
static void fit_gaussian(const tilts_test *test, moments found, int s, reached *of) {
    const double mu = test->q[GAUSSIAN].at[0], square = pow(test->q[GAUSSIAN].deviation, 2),
                 a = test->plan[GAUSSIAN].reward[0];
    of->reward[s] = a * found.mean;
    of->lambda[s] = (found.mean - mu) / (a * square);
    of->misfit[s] = 0.5 * (found.variance / square - 1 - log(found.variance / square));
    of->divergence[s] = of->misfit[s] + (found.mean - mu) * (found.mean - mu) / (2 * square);
}

/* The tilts themselves, for lambda = e^-4 .. e^6: the best that there is, for the figures. */
static orw_status record_frontier(const tilts_test *test) {
    const double a = test->plan[GAUSSIAN].reward[0];
    for (int problem = 0; problem < TILTED; problem++)
        for (int step = -40; step <= 60; step++) {
            const double lambda = exp(step / 10.0), shift = lambda * a * test->q[GAUSSIAN].deviation;
            double p[POINTS_MOST], reward, distance;
            if (problem == POINTS) {
                reward = tilt_points(test, lambda, p);
                distance = divergence(test->q[POINTS].components, p, test->q[POINTS].share);
            } else {
                reward = a * (test->q[GAUSSIAN].at[0] + shift * test->q[GAUSSIAN].deviation);
                distance = shift * shift / 2;
            }
            ORW_CALL(RECORD(test->self, frontier, FRONTIER));
        }
    return ORW_OK;
}

static orw_status measure(tilts_test *test, const setting *plan, int seed, reached *of) {
    theory *self = test->self;
    ORW_CALL(theory_sample(self, plan, seed, 1, self->samples));
    if (of->problem == GAUSSIAN) {
        fit_gaussian(test, theory_moments(self, NULL), of->runs, of);
        return ORW_OK;
    }
    double p[POINTS_MOST], square = 0;
    for (int i = 0; i < self->samples; i++) {
        const float *x = self->x + (size_t)i * PLANE;
        const int nearest = orw_nearest(test->q[POINTS].components, PLANE, self->points, x);
        for (int k = 0; k < PLANE; k++)
            square += pow((double)x[k] - self->points[nearest * PLANE + k], 2) / self->samples;
    }
    of->stray[of->runs] = sqrt(square);
    theory_shares(self, p);
    fit_points(test, p, of->runs, of);
    return ORW_OK;
}

/* ---------------------------------------------------------------- the runs -------------------------------------- */

/* One round of `tilts.draws` draws, v_old refreshed at each. */
static orw_status plan_runs(tilts_test *test) {
    static const char *const names[TILTED] = {"tilts-points", "tilts-gaussian"};
    const orw_config *config = test->self->config;
    for (int p = 0; p < TILTED; p++) {
        setting *plan = &test->plan[p];
        ORW_CALL(setting_open(test->self, p, plan));
        plan->name = names[p];
        plan->tau = orw_config_real(config, "tilts.tau");
        plan->draws = orw_config_int(config, "tilts.draws");
        plan->refresh = plan->updates_per_draw;
    }
    ORW_CALL(setting_read_rewards(test->self, "tilts.rewards", &test->plan[POINTS]));
    if ((test->plan[GAUSSIAN].reward[0] = orw_config_real(config, "theory.a")) != 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "theory.a: found 0, expected a reward that is not constant for T7");
}

void tilts_print(const orw_dictionary *about, long long i, const double *row) {
    if (i == 0) printf("test\tmethod\tproblem\tlambda\tstandard_error\tmisfit\tstandard_error\tdivergence\treward\n");
    printf("T7\t%s alpha %g\t%s\t%.3f\t%.3f\t%.4f\t%.4f\t%.4f\t%.4f\n", words_of(about, "tilt", i), row[1],
           problem_names[row[0] == GAUSSIAN], row[2], row[3], row[4], row[5], row[6], row[8]);
    fflush(stdout);
}

static orw_status record(theory *self, const char *method, double alpha, const reached *of) {
    const int n = of->runs;
    const long long number = self->table[TABLE_tilts]->rows;
    const double row[] = {TILTS(ORW_VALUE)};
    ORW_CALL(orw_dictionary_set(self->about, WORDS_KEY("tilt", number), "%s", method));
    if (self->speaks) tilts_print(self->about, number, row);
    return orw_table_append(self->table[TABLE_tilts], row);
}

/* A method may lead beyond all numbers. That is a result as well, and no reason to go without the other methods'. */
static orw_status run_seed(tilts_test *test, const setting *plan, int seed, reached *of) {
    orw_status status = theory_run(test->self, plan, seed);
    if (status == ORW_OK) status = measure(test, plan, seed, of);
    if (status == ORW_OK) of->runs++;
    if (status != ORW_ERR_NUMERIC) return status;
    of->lost++;
    if (test->self->speaks)
        orw_warn("%s, %s alpha %g, seed %d: lost: %s", plan->name, plan->method, plan->alpha, seed, orw_error_text());
    return ORW_OK;
}

static orw_status run_problem(tilts_test *test, int problem, const char *method, double alpha, reached *of) {
    setting *plan = &test->plan[problem];
    *of = (reached){.problem = problem};
    plan->method = method;
    plan->alpha = alpha;
    for (int s = 0; s < test->self->seed_count; s++) ORW_CALL(run_seed(test, plan, test->self->seeds[s], of));
    return record(test->self, method, alpha, of);
}

/* What tilt tends to is known: lambda = 1 / beta, and nowhere without beta, which is orw. It may miss it by as much as
 * the control, whose lambda is 0, does. */
static orw_status judge(theory *self, const reached *control, const reached *tilt) {
    const int n = tilt->lost ? 0 : tilt->runs; /* one lost seed is enough to fail */
    const double beta = orw_config_real(self->config, "tilt.beta");
    if (beta == 0) return ORW_OK;
    const char *which = ORW_FORMAT("%s, beta=%g", problem_names[tilt->problem], beta);
    return verdict_equal(self, "T7", "lambda that tilt tends to", which, 1 / beta,
                         (estimate){mean_of(tilt->lambda, n), standard_error(tilt->lambda, n)},
                         rms_of(control->lambda, control->runs));
}

/* "METHOD" or "METHOD:ALPHA". */
static orw_status parse(const char *word, char *method, size_t capacity, double *alpha) {
    const char *colon = strchr(word, ':');
    char *end = NULL;
    snprintf(method, capacity, "%.*s", (int)strcspn(word, ":"), word);
    *alpha = colon ? strtod(colon + 1, &end) : 0;
    for (int m = 0; orw_method_name(m); m++)
        if (strcmp(orw_method_name(m), method) == 0 && (!colon || (*end == 0 && end > colon + 1 && *alpha >= 0)))
            return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "tilts.methods: found '%s', expected METHOD or METHOD:ALPHA, as in orw:0.5, a method that `orw "
                     "info` lists and alpha from 0 on",
                     word);
}

/* Can the method go by the settings that its runs will have? */
static orw_status check_word(const theory *self, const char *word, const char *method, double alpha) {
    ORW_LOCAL(orw_method_clear) orw_method made = {0};
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    const char *tau = ORW_FORMAT("weight.tau=%.17g", orw_config_real(self->config, "tilts.tau"));
    orw_plan plan;
    ORW_CALL(orw_config_derive(self->config, (const char *const[]){tau, NULL}, &config));
    ORW_CALL(orw_blame(ORW_FORMAT("tilts.methods: '%s', METHOD:ALPHA", word),
                       orw_method_make(method, alpha, config, &made)));
    ORW_CALL(orw_plan_make(self->program->comm, orw_config_int(config, "theory.batch"),
                           orw_config_int(config, "parallel.shards"), &plan));
    return orw_blame(ORW_FORMAT("tilts.methods: '%s', where finetune.batch is theory.batch", word),
                     orw_method_fits(&made, &plan, 1));
}

/* Of one word of the list, on both problems. */
static orw_status run_word(tilts_test *test, const char *word, reached *control, reached *tilt) {
    char method[64];
    double alpha;
    ORW_CALL(parse(word, method, sizeof method, &alpha));
    if (test->self->checking) return check_word(test->self, word, method, alpha);
    for (int p = 0; p < TILTED; p++) {
        reached of;
        ORW_CALL(run_problem(test, p, method, alpha, &of));
        if (strcmp(method, "control") == 0 && alpha == 0) control[p] = of;
        if (strcmp(method, "tilt") == 0 && alpha == 0) tilt[p] = of;
    }
    return ORW_OK;
}

orw_status test_tilts(theory *self) {
    tilts_test test = {.self = self, .q = self->q};
    reached control[TILTED] = {{0}}, tilt[TILTED] = {{0}};
    char word[64];
    ORW_CALL(plan_runs(&test));
    for (int i = 0; i < orw_config_words(self->config, "tilts.methods", i, word, sizeof word); i++)
        ORW_CALL(run_word(&test, word, control, tilt));
    for (int p = 0; p < TILTED; p++)
        if (control[p].runs + control[p].lost && tilt[p].runs + tilt[p].lost)
            ORW_CALL(judge(self, &control[p], &tilt[p]));
    return self->checking ? ORW_OK : record_frontier(&test);
}
