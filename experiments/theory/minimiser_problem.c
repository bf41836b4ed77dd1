/* minimiser_problem.c - the problem of T3: v* at random points of the paths, and how a field is held against it. */
#include <gsl/gsl_cblas.h>
#include <math.h>
#include <string.h>

#include "minimiser.h"

orw_status minimiser_support(minimiser_test *test, int seed, double tau) {
    ORW_CALL(theory_draw(test->self, test->base, (uint64_t)seed, ORW_PURPOSE_DRAW, test->support, test->x1));
    for (int i = 0; i < test->support; i++) {
        const orw_scored point = {.count = 1, .first = i, .x = test->x1 + (size_t)PLANE * (size_t)i};
        double reward;
        ORW_CALL(orw_reward_score(test->reward, test->self->tape, &point, &reward));
        test->weight[i] = (float)exp(tau * reward);
    }
    for (int p = 0; p < PROBES; p++) {
        orw_stream stream = orw_stream_open((uint64_t)seed, ORW_PURPOSE_TEST, 0, (uint32_t)p);
        const float *x1 = test->x1 + (size_t)PLANE * orw_stream_below(&stream, (uint32_t)test->support);
        float x0[PLANE];
        test->t[p] = (float)(T_END * orw_stream_uniform(&stream));
        orw_stream_normals(&stream, x0, PLANE);
        for (int j = 0; j < PLANE; j++) test->x[p * PLANE + j] = (1 - test->t[p]) * x0[j] + test->t[p] * x1[j];
    }
    return ORW_OK;
}

/* E[w u | x_t = x] and E[w | x_t = x]. Given x_t = x and x1, x0 = (x - t x1) / (1 - t) is standard normal, which weighs
 * x1, and u = (x1 - x) / (1 - t). */
void minimiser_expectations(const minimiser_test *test, double t, const float *x, double *flow, double *mass) {
    const double left = 1 - t;
    double nearest = INFINITY, total = 0;
    memset(flow, 0, PLANE * sizeof *flow);
    *mass = 0;
    for (int i = 0; i < test->support; i++) {
        const float *x1 = test->x1 + (size_t)i * PLANE;
        double a = (x[0] - t * x1[0]) / left, b = (x[1] - t * x1[1]) / left;
        test->square[i] = a * a + b * b;
        nearest = fmin(nearest, test->square[i]);
    }
    for (int i = 0; i < test->support; i++) {
        double k = exp(-0.5 * (test->square[i] - nearest)), kw = k * test->weight[i];
        total += k;
        *mass += kw;
        for (int j = 0; j < PLANE; j++) flow[j] += kw * (test->x1[i * PLANE + j] - x[j]) / left;
    }
    *mass /= total;
    for (int j = 0; j < PLANE; j++) flow[j] /= total;
}

static void at_probes(minimiser_test *test) {
    for (int p = 0; p < PROBES; p++)
        minimiser_expectations(test, test->t[p], test->x + (size_t)p * PLANE, test->numerator + (size_t)p * PLANE,
                               &test->mass[p]);
}

static double minimum(const minimiser_test *test, int i, double alpha) {
    return (test->numerator[i] + alpha * test->start[i]) / (test->mass[i / PLANE] + alpha);
}

static orw_status evaluate(minimiser_test *test, const orw_model *of, double *v) {
    const orw_field field = {of->network, of->values};
    orw_tape_begin(test->self->tape, false);
    const orw_tensor *found = orw_field_velocity(&field, test->self->tape, NULL, PROBES, test->t, test->x, NULL);
    ORW_CALL(orw_tape_status(test->self->tape));
    for (int i = 0; i < NUMBERS; i++) v[i] = found->data[i];
    return ORW_OK;
}

orw_status minimiser_compare(minimiser_test *test, const orw_model *field, int s, comparison *out) {
    const int seed = test->self->seeds[s];
    double v[NUMBERS], expected = 0, measured = 0, distance = 0;
    /* The direction is that of the weighted problem whatever run is compared. */
    ORW_CALL(minimiser_support(test, seed, test->tau));
    ORW_CALL(evaluate(test, test->base, test->start));
    at_probes(test);
    for (int i = 0; i < NUMBERS; i++) test->direction[i] = minimum(test, i, 0) - test->start[i];
    if (test->plan.tau != test->tau) {
        ORW_CALL(minimiser_support(test, seed, test->plan.tau));
        at_probes(test);
    }
    ORW_CALL(evaluate(test, field, v));
    const double square = cblas_ddot(NUMBERS, test->direction, 1, test->direction, 1);
    for (int i = 0; i < NUMBERS; i++) {
        double best = minimum(test, i, test->plan.alpha);
        expected += (best - test->start[i]) * test->direction[i] / square;
        measured += (v[i] - test->start[i]) * test->direction[i] / square;
        distance += (v[i] - best) * (v[i] - best) / NUMBERS;
    }
    out->expected[s] = expected;
    out->measured[s] = measured;
    out->gap[s] = measured - expected;
    out->distance[s] = sqrt(distance);
    return ORW_OK;
}
