/* screen.c - a Gaussian process on the ranks of the best and the latest samples, and a greedy choice by its mean. Ranks
 * make it blind to the reward's scale, and the limit on its samples keeps a round's cost constant. */
#include "screen.h"

#include <gsl/gsl_linalg.h>
#include <gsl/gsl_statistics_double.h>
#include <math.h>
#include <stdlib.h>

#include "orw/local.h"

enum { BEST = 200, LATEST = 200, MOST = BEST + LATEST };

typedef struct gaussian_process {
    size_t count, D;
    const float *x[MOST];
    double y[MOST]; /* centred ranks; after the fit, the kernels' coefficients */
    double length;
    double matrix[MOST * MOST], distances[MOST * MOST / 2];
} gaussian_process;

/* The root mean square of a - b, or `limit` if that is less. */
static double distance(const float *a, const float *b, size_t D, double limit) {
    const double most = limit * limit * (double)D;
    double sum = 0;
    for (size_t k = 0; k < D && sum < most; k++) sum += ((double)a[k] - b[k]) * ((double)a[k] - b[k]);
    return sum < most ? sqrt(sum / (double)D) : limit;
}

static double matern32(const gaussian_process *self, double apart) {
    const double r = sqrt(3) * apart / self->length;
    return (1 + r) * exp(-r);
}

static void take_samples(gaussian_process *self, const orw_archive *archive) {
    float reward[MOST] = {0};
    self->D = archive->D;
    for (int rank = 0; rank < archive->count; rank++) {
        const int i = archive->order[rank];
        if (rank >= BEST && i < archive->count - LATEST) continue;
        if (orw_archive_outage(archive, i)) continue; /* its failure says nothing about the sample */
        reward[self->count] = archive->reward[i];
        self->x[self->count++] = archive->x + (size_t)i * archive->D;
    }
    for (size_t i = 0; i < self->count; i++)
        for (size_t j = 0; j < self->count; j++) self->y[i] += (reward[i] > reward[j]) - (reward[i] < reward[j]);
}

/* The noise keeps the matrix positive definite. */
static void fit(gaussian_process *self) {
    const double noise = 0.02, shortest = 1e-12;
    const size_t n = self->count;
    size_t pairs = 0;
    for (size_t i = 0; i < n; i++)
        for (size_t j = 0; j < i; j++)
            self->matrix[i * n + j] = self->distances[pairs++] = distance(self->x[i], self->x[j], self->D, INFINITY);
    self->length = fmax(gsl_stats_median(self->distances, 1, pairs), shortest);
    for (size_t i = 0; i < n; i++) {
        for (size_t j = 0; j < i; j++) self->matrix[i * n + j] = matern32(self, self->matrix[i * n + j]);
        self->matrix[i * n + i] = 1 + noise;
    }
    gsl_matrix_view matrix = gsl_matrix_view_array(self->matrix, n, n);
    gsl_vector_view y = gsl_vector_view_array(self->y, n);
    gsl_linalg_cholesky_decomp1(&matrix.matrix);
    gsl_linalg_cholesky_svx(&matrix.matrix, &y.vector);
}

orw_status orw_screen_predict(const orw_archive *archive, int count, const float *x, double *predicted) {
    ORW_LOCAL(orw_free) gaussian_process *self = calloc(1, sizeof *self);
    if (!self) return orw_error(ORW_ERR_SYSTEM, "no memory for a Gaussian process");
    take_samples(self, archive);
    if (self->count > 0) fit(self);
    for (int c = 0; c < count; c++, x += self->D) {
        predicted[c] = 0;
        for (size_t i = 0; i < self->count; i++)
            predicted[c] += self->y[i] * matern32(self, distance(x, self->x[i], self->D, INFINITY));
    }
    return ORW_OK;
}

/* Lowers nearest[count] to each candidate's distance from `point`. */
static void update_nearest(int count, const float *x, size_t D, const float *point, double *nearest) {
    for (int c = 0; c < count; c++) nearest[c] = distance(x + (size_t)c * D, point, D, nearest[c]);
}

static int compare_predictions(const void *a, const void *b, void *predictions) {
    const int i = *(const int *)a, j = *(const int *)b;
    const double *predicted = predictions;
    return predicted[i] == predicted[j] ? i - j : predicted[i] > predicted[j] ? -1 : 1;
}

orw_status orw_screen_choose(const orw_archive *archive, int count, const float *x, const double *predicted,
                             double spacing, int wanted, int *chosen, int *found) {
    const double shrink = 0.8, least = 1e-9;
    const size_t D = archive->D;
    ORW_LOCAL(orw_free) double *nearest = calloc((size_t)count, sizeof *nearest);
    ORW_LOCAL(orw_free) int *compared = calloc((size_t)count, sizeof *compared); /* with so many of the archive */
    ORW_LOCAL(orw_free) int *order = calloc((size_t)count, sizeof *order);
    if (!nearest || !compared || !order) return orw_error(ORW_ERR_SYSTEM, "no memory for %d candidates", count);
    spacing = fmax(spacing, least);
    for (int c = 0; c < count; c++) nearest[c] = spacing, order[c] = c;
    qsort_r(order, (size_t)count, sizeof *order, compare_predictions, (void *)predicted);
    *found = 0;
    while (*found < wanted && spacing >= least) {
        for (int k = 0; k < count && *found < wanted; k++) {
            const int c = order[k];
            const float *candidate = x + (size_t)c * D;
            while (compared[c] < archive->count && nearest[c] >= spacing)
                nearest[c] = distance(candidate, archive->x + (size_t)compared[c]++ * D, D, nearest[c]);
            if (nearest[c] < spacing) continue;
            chosen[(*found)++] = c;
            update_nearest(count, x, D, candidate, nearest);
        }
        spacing *= shrink;
    }
    return ORW_OK;
}
