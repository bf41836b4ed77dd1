/* minimiser.h - private to T3: its problem, and how a field is held against v* (minimiser_problem.c); the control that
 * is fitted to v* itself (minimiser_direct.c); runs and verdicts (minimiser.c). */
#ifndef THEORY_MINIMISER_H
#define THEORY_MINIMISER_H

#include "theory.h"

/* v* is compared where t < T_END: later the sum tells single points of the support apart that lie closer together than
 * what the network is smooth over. */
#define T_END 0.8
enum { PROBES = 2048, NUMBERS = PROBES * PLANE };

typedef struct minimiser_test {
    theory *self;
    const orw_model *base;
    orw_reward *reward;
    int support, alphas;
    double alpha[ALPHAS_MOST], tau;
    setting plan;
    float *x1, *weight;                        /* [support, PLANE], [support] */
    double *square;                            /* [support] */
    float t[PROBES], x[NUMBERS];               /* the probes */
    double numerator[NUMBERS], mass[PROBES];   /* E[w u | x] and E[w | x] there */
    double start[NUMBERS], direction[NUMBERS]; /* v_ref; v* at alpha 0 minus v_ref */
} minimiser_test;

/* Of the fields of all seeds. */
typedef struct comparison {
    double expected[SEEDS_MOST], measured[SEEDS_MOST]; /* projections on the direction, as shares of it */
    double gap[SEEDS_MOST];                            /* projection of v - v* */
    double distance[SEEDS_MOST];                       /* RMS of v - v* */
} comparison;

/* The support of the run with this seed, its weights, and random points of its paths. */
orw_status minimiser_support(minimiser_test *test, int seed, double tau);
/* E[w u | x_t = x] into flow[PLANE], and E[w | x_t = x]. */
void minimiser_expectations(const minimiser_test *test, double t, const float *x, double *flow, double *mass);
/* Holds a field against v* of the plan's tau and alpha, on the support of the runs with seed number s. */
orw_status minimiser_compare(minimiser_test *test, const orw_model *field, int s, comparison *out);
/* The second control: the direct fit of seed number s, made or read back. */
orw_status minimiser_direct(minimiser_test *test, int s, orw_model *field);

#endif
