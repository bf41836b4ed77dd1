/* point.h - a loss at one point of the path. Twelve samples of a finite support share the point (t, x), so that all of
 * them ask for the same v; their shares are the posterior of x1 given x_t = x. */
#ifndef ORW_TESTS_METHOD_POINT_H
#define ORW_TESTS_METHOD_POINT_H

#include <math.h>
#include <string.h>

#include "../tap.h"
#include "fit/fit.h"
#include "method/terms.h"

static const orw_option *const tables[] = {orw_method_options, ORW_METHODS(ORW_METHOD_TABLE) orw_solver_options, NULL};
enum { COUNT = 12, WIDTH = 2, NUMBERS = COUNT * WIDTH };
static const orw_plan plan = {.batch = COUNT, .shards = 1, .per_shard = COUNT, .first = 0, .last = 1};

/* x1 of the support, with multiplicities 1, 2, 4, 5, at t = 0.4; u = (x1 - x) / (1 - t). */
static const float support[4][WIDTH] = {{-1, 0.5f}, {0.3f, 1}, {1.2f, -0.4f}, {0, -1}}, at[WIDTH] = {0.1f, 0.2f};
static const int kind[COUNT] = {0, 1, 1, 2, 2, 2, 2, 3, 3, 3, 3, 3};
static const float rewards[4] = {2, -1, 0.5f, 0.25f};
static const float v_ref[WIDTH] = {0.2f, -0.3f}, v_old[WIDTH] = {-0.1f, 0.4f};

typedef struct bench {
    orw_config *config;
    orw_tape *tape;
    orw_batch *batch;
    orw_method method;
    const float *present; /* NULL: all are */
    float report[ORW_REPORT_SLOTS], t[COUNT], u[NUMBERS], old[NUMBERS], ref[NUMBERS], v[NUMBERS], gradient[NUMBERS];
} bench;

static inline bool open_bench(bench *self) {
    memset(self, 0, sizeof *self);
    for (int i = 0; i < COUNT; i++) self->t[i] = 0.4f;
    for (int i = 0; i < COUNT; i++)
        for (int k = 0; k < WIDTH; k++) {
            self->u[i * WIDTH + k] = (support[kind[i]][k] - at[k]) / 0.6f;
            self->old[i * WIDTH + k] = v_old[k];
            self->ref[i * WIDTH + k] = v_ref[k];
        }
    bool good = orw_config_create(&self->config, tables) == ORW_OK && orw_tape_create(&self->tape) == ORW_OK &&
                orw_batch_create(&plan, WIDTH, &self->batch) == ORW_OK;
    for (int i = 0; good && i < COUNT; i++) self->batch->reward[i] = rewards[kind[i]];
    return good;
}

static inline void close_bench(bench *self) {
    orw_method_clear(&self->method);
    orw_batch_destroy(&self->batch);
    orw_tape_destroy(&self->tape);
    orw_config_destroy(&self->config);
}

/* The method `name`, and the weights it gives. `settings`: "key=value key=value". */
static inline bool choose(bench *self, const char *name, double alpha, const char *settings) {
    char text[256];
    snprintf(text, sizeof text, "%s", settings);
    orw_method_clear(&self->method);
    bool good = true;
    for (char *word = strtok(text, " "); word && good; word = strtok(NULL, " "))
        good = orw_config_set(self->config, word) == ORW_OK;
    good = good && orw_method_make(name, alpha, self->config, &self->method) == ORW_OK &&
           orw_weigh_samples(&self->method, self->batch) == ORW_OK;
    if (good) orw_take_common(&self->method, self->batch);
    if (!good) diag("%s: %s", name, orw_error_text());
    return good;
}

/* The loss where every sample i has velocity v[i]; gradient[i] = its derivative. */
static inline double loss_at(bench *self, const float *v) {
    const int shape[2] = {COUNT, WIDTH};
    memcpy(self->v, v, sizeof self->v);
    memset(self->gradient, 0, sizeof self->gradient);
    orw_tape_begin(self->tape, true);
    orw_terms terms = {.tape = self->tape,
                       .count = COUNT,
                       .D = WIDTH,
                       .t = self->t,
                       .groups = self->batch->groups,
                       .group = self->method.group,
                       .weight = self->batch->weight,
                       .common_weight = self->batch->common_weight,
                       .present = self->present,
                       .report = self->report,
                       .v_tensor = orw_tape_view(self->tape, self->v, self->gradient, 2, shape),
                       .u_tensor = orw_tape_view(self->tape, self->u, NULL, 2, shape),
                       .v_old_tensor = orw_tape_view(self->tape, self->old, NULL, 2, shape),
                       .v_ref_tensor = orw_tape_view(self->tape, self->ref, NULL, 2, shape)};
    orw_tensor *loss = self->method.loss(&self->method, &terms);
    if (!loss || orw_tape_backward(self->tape, loss, 1) != ORW_OK) return NAN;
    return loss->data[0];
}

/* The same v for all samples: the loss as a function of v at this point, and its gradient. */
static inline double loss_of(bench *self, const double v[WIDTH], double gradient[WIDTH]) {
    float all[NUMBERS];
    for (int i = 0; i < NUMBERS; i++) all[i] = (float)v[i % WIDTH];
    const double loss = loss_at(self, all);
    memset(gradient, 0, WIDTH * sizeof *gradient);
    for (int i = 0; i < NUMBERS; i++) gradient[i % WIDTH] += self->gradient[i];
    return loss;
}

/* sum_i w_i u_i and sum_i w_i over the samples. */
static inline double moments(const bench *self, const double w[COUNT], double sum[WIDTH]) {
    double mass = 0;
    memset(sum, 0, WIDTH * sizeof *sum);
    for (int i = 0; i < COUNT; i++) {
        mass += w[i];
        for (int k = 0; k < WIDTH; k++) sum[k] += w[i] * self->u[i * WIDTH + k];
    }
    return mass;
}

/* Is the loss's gradient zero at `best`, and sum_i `stiffness` (v - best) away from it: a minimum if that is above 0?
 * Errors are means over WIDTH elements, so that a quadratic c |v|^2 / WIDTH has the slope 2 c / WIDTH = c. */
static inline bool is_rest(bench *self, const double best[WIDTH], double stiffness) {
    double gradient[WIDTH], there[WIDTH], away[WIDTH] = {best[0] + 0.5, best[1] - 0.25}, worst = 0;
    if (isnan(loss_of(self, best, there)) || isnan(loss_of(self, away, gradient))) return false;
    for (int k = 0; k < WIDTH; k++) {
        worst = fmax(worst, fabs(there[k]));
        worst = fmax(worst, fabs(gradient[k] - stiffness * (away[k] - best[k])));
    }
    if (worst > 2e-5 * COUNT) diag("gradient (%g, %g) at the expected rest, off by %g", there[0], there[1], worst);
    return worst <= 2e-5 * COUNT;
}

#endif
