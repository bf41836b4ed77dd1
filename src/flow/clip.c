/* clip.c - the velocity that leads to the clipped predicted image, x + (1 - t) v, as diffusers' schedulers clip it. */
#include <math.h>
#include <stdlib.h>

#include "model_solver.h"

/* With less time left, the change of v would be a rounding error divided by that time. */
static const float least_left = 1e-4f;

static int by_value(const void *a, const void *b) {
    const float x = *(const float *)a, y = *(const float *)b;
    return (x > y) - (x < y);
}

/* Dynamic thresholding (Saharia et al. 2022): a quantile of the image's magnitudes, between 1 and solver->clip. */
static float dynamic_bound(const orw_solver *solver, size_t D, float left, const float *x, const float *v,
                           float *sorted) {
    for (size_t k = 0; k < D; k++) sorted[k] = fminf(fabsf(x[k] + left * v[k]), INFINITY); /* NaN has no order */
    qsort(sorted, D, sizeof *sorted, by_value);
    const double position = solver->threshold * (double)(D - 1);
    const size_t below = (size_t)position, above = below + 1 < D ? below + 1 : below;
    const float quantile = sorted[below] + (float)(position - (double)below) * (sorted[above] - sorted[below]);
    return fminf(fmaxf(quantile, 1), (float)solver->clip);
}

/* The clipped velocity of one sample is slope v + offset. What is not finite stays so. */
static void linearise(const orw_solver *solver, size_t D, float t, const float *x, const float *v, float *slope,
                      float *offset) {
    const float left = 1 - t;
    const float bound = solver->threshold > 0 ? dynamic_bound(solver, D, left, x, v, slope) : (float)solver->clip;
    const float scale = solver->threshold > 0 ? 1 / bound : 1;
    for (size_t k = 0; k < D; k++) {
        const float image = x[k] + left * v[k];
        if (left < least_left) {
            slope[k] = 1, offset[k] = 0;
        } else if (fabsf(image) > bound) {
            slope[k] = 0, offset[k] = (copysignf(scale * bound, image) - x[k]) / left;
        } else {
            slope[k] = scale, offset[k] = (scale - 1) * x[k] / left;
        }
    }
}

orw_tensor *orw_solver_clip(const orw_solver *solver, orw_tape *tape, const float *t, const float *x, orw_tensor *v) {
    if (!v || !solver || solver->clip == 0) return v;
    orw_tensor *slope = orw_tape_tensor(tape, v->rank, v->shape), *offset = orw_tape_tensor(tape, v->rank, v->shape);
    if (!slope || !offset) return NULL;
    const size_t batch = (size_t)v->shape[0], D = orw_tensor_count(v) / batch;
    for (size_t i = 0; i < batch; i++)
        linearise(solver, D, t[i], x + i * D, v->data + i * D, slope->data + i * D, offset->data + i * D);
    return orw_add(tape, orw_multiply(tape, v, slope), offset);
}
