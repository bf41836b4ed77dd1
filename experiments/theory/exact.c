/* exact.c - the online loop on a finite support without a network: each epoch's field is the minimiser of the loss,
 * v* = (E[w u | x] + alpha v_ref) / (E[w | x] + alpha), whose expectations are sums over the points. */
#include <math.h>
#include <string.h>

#include "theory.h"

#define T_LAST 0.98 /* where a path has long chosen its point; v* has a pole at 1 */
enum { STEPS = 50 };

void lattice_noise(int i, int count, double *x) {
    const double radius = sqrt(-2 * log((i + 0.5) / count)), angle = i * M_PI * (3 - sqrt(5));
    x[0] = radius * cos(angle);
    x[1] = radius * sin(angle);
}

void exact_velocity(const exact_epoch *epoch, double t, const double *x, double *v, double *v_ref) {
    const mixture *q = epoch->base;
    double far[POINTS_MOST], nearest = INFINITY;
    double base = 0, drawn = 0, weighted = 0, to_base[PLANE] = {0}, to_weighted[PLANE] = {0};
    for (int k = 0; k < q->components; k++) {
        const double across = x[0] - t * q->at[PLANE * k], up = x[1] - t * q->at[PLANE * k + 1];
        far[k] = (across * across + up * up) / (2 * (1 - t) * (1 - t));
        nearest = fmin(nearest, far[k]);
    }
    for (int k = 0; k < q->components; k++) {
        /* A point that has lost all its share must not leave 0 / 0 around it. */
        const double density = exp(nearest - far[k]), of_base = fmax(q->share[k], 1e-100) * density,
                     of_drawn = fmax(epoch->drawn[k], 1e-100) * density;
        base += of_base;
        drawn += of_drawn;
        weighted += of_drawn * epoch->weight[k];
        for (int j = 0; j < PLANE; j++) {
            to_base[j] += of_base * q->at[PLANE * k + j];
            to_weighted[j] += of_drawn * epoch->weight[k] * q->at[PLANE * k + j];
        }
    }
    const double pull = epoch->alpha * drawn;
    for (int j = 0; j < PLANE; j++) {
        v_ref[j] = (to_base[j] / base - x[j]) / (1 - t);
        v[j] = ((to_weighted[j] + pull * to_base[j] / base) / (weighted + pull) - x[j]) / (1 - t);
    }
}

void exact_shares(const theory *self, const exact_epoch *epoch, double *p) {
    const int K = epoch->base->components;
    const double h = T_LAST / STEPS;
    memset(p, 0, (size_t)K * sizeof *p);
    for (int i = 0; i < self->samples; i++) {
        double x[PLANE], middle[PLANE], v[PLANE], unused[PLANE];
        lattice_noise(i, self->samples, x);
        for (int step = 0; step < STEPS; step++) {
            exact_velocity(epoch, step * h, x, v, unused);
            for (int j = 0; j < PLANE; j++) middle[j] = x[j] + h / 2 * v[j];
            exact_velocity(epoch, (step + 0.5) * h, middle, v, unused);
            for (int j = 0; j < PLANE; j++) x[j] += h * v[j];
        }
        const float end[PLANE] = {(float)(x[0] / T_LAST), (float)(x[1] / T_LAST)};
        p[orw_nearest(K, PLANE, self->points, end)] += 1.0 / self->samples;
    }
}
