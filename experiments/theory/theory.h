/* theory.h - what the parts of the theory experiment share: the runs they ask for, the statistics, the verdicts. */
#ifndef ORW_EXPERIMENT_THEORY_H
#define ORW_EXPERIMENT_THEORY_H

#include "program/program.h"

enum {
    SEEDS_MOST = 16,
    POINTS_MOST = 10,
    ALPHAS_MOST = 16,
    ROUNDS_MOST = 64,
    PLANE = 2 /* D of the problems in the plane */
};

/* The tables of results/run.h5; NAME_columns stands in the file that fills it. */
#define TABLES(_)                                                                                                      \
    _(verdicts) _(points) _(gaussians) _(minimiser) _(bound) _(trade) _(coupling) _(tilts) _(frontier) _(epochs)
#define TABLE_INDEX(name)   TABLE_##name,
#define TABLE_COLUMNS(name) extern const orw_column name##_columns[];
enum { TABLES(TABLE_INDEX) TABLE_COUNT };
TABLES(TABLE_COLUMNS)
/* Appends a row, whose values a list of columns has, to a table. */
#define RECORD(self, name, COLUMNS) orw_table_append((self)->table[TABLE_##name], (const double[]){COLUMNS(ORW_VALUE)})

/* A mixture of Gaussians with a common deviation; deviation 0: a finite support. One component: a Gaussian. */
typedef struct mixture {
    const orw_config *config; /* says what its field is like */
    int components;
    size_t D;
    double share[POINTS_MOST], at[POINTS_MOST * PLANE], deviation;
} mixture;
/* The distributions that fields are pre-trained on: points.*, theory.mu and theory.sigma, mixture.*. */
enum { POINTS, GAUSSIAN, MIXTURE, PROBLEMS };
extern const char *const problem_names[PROBLEMS];

typedef struct theory {
    orw_program *program;
    const orw_config *config; /* the user's; what differs for a run goes into a copy of it */
    orw_dictionary *about; /* provenance of results/run.h5: the program's, digests of all models, words of verdicts */
    bool checking;         /* first pass: the tests only look at their keys */
    bool speaks;           /* rank 0: prints the rows */
    int seeds[SEEDS_MOST], seed_count;
    int samples, transported; /* theory.samples, theory.transported */
    mixture q[PROBLEMS];      /* of those problems that a test has opened */
    orw_model base[PROBLEMS];
    float points[POINTS_MOST * PLANE]; /* where those of q[POINTS] lie */
    float *x, *y;                      /* room for samples, [the larger of both counts, PLANE] each */
    double *wide;                      /* and for a number of each */
    orw_tape *tape;
    orw_table *table[TABLE_COUNT];
} theory;

/* ---------------------------------------------------------------- loop.c: bases and fine-tuning runs ------------- */

/* q[problem] from its keys, of which lists must be of one length. */
orw_status mixture_read(theory *self, int problem);
void mixture_draw(const mixture *q, orw_stream *stream, float *x);
/* The model in a file below the output directory; its digest goes into the provenance of the results, as `key`, unless
 * that is NULL. Collective. */
orw_status theory_load(theory *self, const char *file, const char *key, orw_model *model);
/* The field that is pre-trained on q, in bases/NAME, as `config` says. */
orw_status theory_base(theory *self, const char *name, const mixture *q, const orw_config *config, orw_model *base);

/* One setting of the online loop. A round of the theory is `draws` rounds of the loop: fresh samples of the same
 * behaviour policy each time, which is refreshed at the end. */
typedef struct setting {
    const char *name;
    int problem;
    double reward[POINTS_MOST]; /* of each of the points; elsewhere a[D] and c of <a, x> - c |x|^2 / 2 */
    const char *method;
    double tau, alpha;
    int rounds, draws, updates_per_draw, batch;
    int refresh;             /* updates between refreshes of the behaviour policy; 0: at the end of a round */
    double ema, final_share; /* behaviour.ema; what is left of the rate at the end */
    const char *normalise;
} setting;
/* A round of orw on the theory's schedule (theory.draws ..), alpha 0, weights normalised, without a reward yet. Reads
 * the problem and, unless self->checking, makes its base. */
orw_status setting_open(theory *self, int problem, setting *plan);
orw_status setting_read_rewards(const theory *self, const char *key, setting *plan); /* one for each of the points */
orw_status setting_reward(const theory *self, const setting *plan, orw_reward **reward);
/* The lines of an identity that say what its runs are made from, behind those that `text` has. */
enum { PARENTS = 1024 };
void setting_parents(const theory *self, const setting *plan, char text[PARENTS]);
/* ORW_ERR_INPUT where the user has given a key that every run overrides. */
orw_status theory_check_own(const orw_config *config);
/* One run of it: the user's configuration with the setting's numbers. */
orw_status theory_variant(const theory *self, const setting *plan, int seed, orw_variant *variant);
orw_status theory_run(theory *self, const setting *plan, int seed);
orw_status theory_run_all(theory *self, const setting *plan, int settings); /* each with every seed */
/* The policy after `round` rounds of the theory, from 1. */
orw_status theory_policy(theory *self, const setting *plan, int seed, int round, orw_model *policy);
/* count samples of a run's policy after `round` rounds (0: of its base), into self->x. Collective. */
orw_status theory_sample(theory *self, const setting *plan, int seed, int round, int count);

/* ---------------------------------------------------------------- measure.c ------------------------------------- */

/* The noise that policies of this seed are measured on; no run has seen it. */
static inline uint64_t measuring(int seed) {
    return 90001 + (uint64_t)seed;
}
/* x[count, D]: samples first, first + 1, .. of the noise that (seed, purpose, round) means. */
void theory_noise(uint64_t seed, orw_purpose purpose, uint32_t round, int first, int count, size_t D, float *x);
/* count samples of a policy from that noise of round 0, the same on every rank. Collective. */
orw_status theory_draw(theory *self, const orw_model *policy, uint64_t seed, orw_purpose purpose, int count, float *x);
/* Of theory.samples samples in self->x: the shares p[] of the points that they are nearest to; */
void theory_shares(const theory *self, double *p);
/* mean and variance of <direction, x>, or, on the line, without a direction, of x. */
typedef struct moments {
    double mean, variance;
} moments;
moments theory_moments(const theory *self, const double *direction);
/* v[count, PLANE] of a field at time t and x[count, PLANE]. */
orw_status theory_velocity(theory *self, const orw_model *field, float t, int count, const float *x, float *v);

void normalise(int count, double *p); /* to a sum of 1 */
double total_variation(int count, const double *p, const double *q);
/* Mean over seeds and its standard error (0 seeds: NaN; 1 seed: error NaN). */
double mean_of(const double *x, int count);
double standard_error(const double *x, int count);
/* Root of the mean square. */
double rms_of(const double *x, int count);
typedef struct estimate {
    double mean, error;
} estimate;
estimate over_seeds(const theory *self, const double *x); /* of x[self->seed_count] */

/* |measured - expected| <= 4 standard errors + allowance. Prints the row. */
orw_status verdict_equal(theory *self, const char *test, const char *quantity, const char *which, double expected,
                         estimate measured, double allowance);
/* measured <= bound; it has no sampling error. */
orw_status verdict_below(theory *self, const char *test, const char *quantity, const char *which, double bound,
                         double measured);
/* measured + 4 standard errors < bound. */
orw_status verdict_surely_below(theory *self, const char *test, const char *quantity, const char *which, double bound,
                                estimate measured);
/* The table of verdicts: names as ORW_COLUMN takes them, values where measure.c has them. */
#define VERDICTS(_)                                                                                                    \
    _(row, "", "number of the verdict; its words are in the provenance, verdict.ROW", (double)number)                  \
    _(test, "", "1 .. 9: T1 .. T9", test[1] - '0')                                                                     \
    _(expected, "", "the closed form's value; a bound where the words say so", expected)                               \
    _(measured, "", "mean over seeds", measured.mean)                                                                  \
    _(standard_error, "", "of the mean over seeds", measured.error)                                                    \
    _(allowance, "", "for finite training, from the control", allowance)                                               \
    _(holds, "", "1: |measured - expected| <= 4 standard errors + allowance, or measured <= the bound", holds)         \
    _(seeds, "", "that the mean is over", self->seed_count)
#define VERDICT_INDEX(name, unit, help, value) VERDICT_##name,
enum { VERDICTS(VERDICT_INDEX) };
/* Does a row show that something is wrong here? Not one of T9, where a miss is a finding about the paper. */
bool verdict_is_failure(const double *row);
/* Print row i of the table verdicts or tilts, with the words that `about` has for it; before the first, a heading. */
typedef void row_printer(const orw_dictionary *about, long long i, const double *row);
row_printer verdict_print, tilts_print;
#define WORDS_KEY(what, i) ORW_FORMAT("%s.%03lld", what, i)
const char *words_of(const orw_dictionary *about, const char *what, long long i);

/* ---------------------------------------------------------------- results.c ------------------------------------- */

/* Are the results complete, of this configuration and of the models that lie there? Then their rows are printed again
 * and *done is set. Collective. */
orw_status results_replay(theory *self, bool *done);
/* results/run.h5: the verdicts and what the figures are drawn from. Collective. */
orw_status results_write(theory *self);

/* ---------------------------------------------------------------- the tests ------------------------------------- */

/* Called twice: while self->checking they only refuse bad keys, before any work is done. */

extern const orw_option theory_options[];
#define RESULTS_STAGES "results|" ORW_STAGE_BASE "|" ORW_STAGES_OF_RUN
extern const orw_option *const theory_option_tables[];
orw_status test_points(theory *self);                                /* T1 */
orw_status test_gaussians(theory *self);                             /* T2 */
orw_status test_minimiser(theory *self);                             /* T3 */
orw_status test_mixture(theory *self, bool bound, bool trade);       /* T4, T5 */
orw_status test_shift(theory *self);                                 /* T4, where the bound is tight */
orw_status test_coupling(theory *self);                              /* T6 */
orw_status test_tilts(theory *self);                                 /* T7 */
orw_status test_epochs(theory *self, bool minimiser, bool theorems); /* T8, T9 */

/* exact.c: an epoch on a finite support that learns the loss's minimiser, from samples with the shares `drawn`. */
typedef struct exact_epoch {
    const mixture *base;
    const double *drawn, *weight; /* of each point */
    double alpha;
} exact_epoch;
/* Point i of `count` that cover the standard normal distribution of the plane evenly, on a sunflower's spiral. */
void lattice_noise(int i, int count, double *x);
/* The minimiser and the base's field at x[PLANE], for t < 1. */
void exact_velocity(const exact_epoch *epoch, double t, const double *x, double *v, double *v_ref);
/* The shares p[] of the points at which its flow ends, from theory.samples points of that lattice. */
void exact_shares(const theory *self, const exact_epoch *epoch, double *p);

/* transport.c: the two sides of T4 between a field and a reference, for samples from the same noise. */
typedef struct transport {
    double w2_squared; /* exact, between the samples */
    double integral;   /* over t of E |v - v_ref|^2 on the field's flow */
    double lipschitz;  /* sampled Jacobians of v_ref: an estimate from below */
} transport;
orw_status transport_measure(theory *self, const orw_model *field, const orw_model *reference, int seed,
                             transport *found);

/* lipschitz.c: a true bound of an MLP's Lipschitz constant in x (natural logarithm), and the largest spectral norm of
 * dv/dx at `count` sampled points, by central differences: an estimate from below. */
orw_status lipschitz_bound(const orw_model *field, double *log_bound);
orw_status lipschitz_sampled(theory *self, const orw_model *field, float t, int count, const float *x, double *largest);

#endif
