/* gaussian_process.c - regression with a Matern kernel (Rasmussen and Williams 2006, algorithm 2.1). It is fitted to
 * ranks, which makes it blind to the reward's scale, and only to the best and the latest designs, which keeps a round's
 * cost constant. */
#include "gaussian_process.h"

#include <gsl/gsl_blas.h>
#include <gsl/gsl_cdf.h>
#include <gsl/gsl_linalg.h>
#include <gsl/gsl_statistics_double.h>
#include <math.h>
#include <stdlib.h>

#include "table/columns.h"

enum { BEST = 200, LATEST = 200, MOST = BEST + LATEST, BLOCK = ORW_GAUSSIAN_PROCESS_BLOCK };
static const double noise = 0.02; /* a variance, which also keeps the kernel matrix positive definite */

struct orw_gaussian_process {
    const orw_columns *columns;
    size_t count, F;                     /* designs, and features of each */
    double length;                       /* of the kernel */
    double y[MOST];                      /* targets; after the fit, L^-1 times them */
    double factor[MOST * MOST];          /* [count, count]: L of the kernel matrix's Cholesky decomposition */
    double work[MOST * MOST];            /* [at most MOST, count] */
    double mean[BLOCK], variance[BLOCK]; /* of a block */
    double believed[BLOCK][BLOCK];       /* the rows that its chosen designs would add to L^-1 times its kernels */
    float *row;                          /* [F] */
    double features[];                   /* [MOST + BLOCK, F]: of the fitted designs, then of a block of others */
};

static void set_features(orw_gaussian_process *self, size_t i, const float *design) {
    orw_columns_features(self->columns, design, self->row);
    for (size_t k = 0; k < self->F; k++) self->features[i * self->F + k] = self->row[k];
}

/* The normal quantile of a reward's rank among rewards[count]. Equal ones share a rank, and failures come last. */
static double quantile_of(double reward, const double *rewards, size_t count) {
    double below = 0;
    for (size_t j = 0; j < count; j++) below += reward > rewards[j] ? 1 : reward == rewards[j] ? 0.5 : 0;
    return gsl_cdf_ugaussian_Pinv(fmax(below, 0.5) / (double)count);
}

/* The mean quantile among rewards[count] of the designs that the search began with. So an unknown design is expected
 * to be like a row of the table, and not like the good designs that have been chosen since. */
static double prior_mean(const orw_archive *archive, const double *rewards, size_t count) {
    const int first = (int)fmin(fmax(ORW_FIRST_DESIGNS, archive->from_table), archive->count);
    int used = 0;
    double mean = 0;
    for (int i = 0; i < first; i++) used += !orw_archive_outage(archive, i);
    for (int i = 0; i < first; i++)
        if (!orw_archive_outage(archive, i)) mean += quantile_of(archive->reward[i], rewards, count) / used;
    return mean;
}

/* Targets are quantiles, less the prior's mean. */
static void take_designs(orw_gaussian_process *self, const orw_archive *archive) {
    double reward[MOST] = {0};
    for (int rank = 0; rank < archive->count; rank++) {
        const int i = archive->order[rank];
        if (rank >= BEST && i < archive->count - LATEST) continue;
        if (orw_archive_outage(archive, i)) continue; /* its failure says nothing about the design */
        reward[self->count] = archive->reward[i];
        set_features(self, self->count++, orw_archive_design(archive, i));
    }
    if (self->count == 0) return;
    const double prior = prior_mean(archive, reward, self->count);
    for (size_t i = 0; i < self->count; i++) self->y[i] = quantile_of(reward[i], reward, self->count) - prior;
}

static double dot(const double *a, const double *b, size_t count) {
    return cblas_ddot((int)count, a, 1, b, 1);
}

/* distances[count, self->count] of the features from `first` on to those of the fitted designs. */
static void find_distances(const orw_gaussian_process *self, size_t first, size_t count, double *distances) {
    const size_t n = self->count, F = self->F;
    const gsl_matrix_const_view fitted = gsl_matrix_const_view_array(self->features, n, F),
                                others = gsl_matrix_const_view_array(self->features + first * F, count, F);
    gsl_matrix_view products = gsl_matrix_view_array(distances, count, n);
    double norms[MOST];
    gsl_blas_dgemm(CblasNoTrans, CblasTrans, -2, &others.matrix, &fitted.matrix, 0, &products.matrix);
    for (size_t j = 0; j < n; j++) norms[j] = dot(self->features + j * F, self->features + j * F, F);
    for (size_t i = 0; i < count; i++) {
        const double *own = self->features + (first + i) * F, norm = dot(own, own, F);
        for (size_t j = 0; j < n; j++, distances++) *distances = sqrt(fabs(*distances + norm + norms[j]));
    }
}

static void apply_kernel(double length, size_t count, double *distances) {
    for (size_t k = 0; k < count; k++) {
        const double r = distances[k] * (sqrt(3) / length);
        distances[k] = (1 + r) * exp(-r);
    }
}

/* The length is the median distance. */
static void solve(orw_gaussian_process *self) {
    const double shortest = 1e-3;
    const size_t n = self->count;
    size_t pairs = 0;
    find_distances(self, 0, n, self->factor);
    for (size_t i = 0; i < n; i++)
        for (size_t j = 0; j < i; j++) self->work[pairs++] = self->factor[i * n + j];
    self->length = fmax(gsl_stats_median(self->work, 1, pairs), shortest);
    apply_kernel(self->length, n * n, self->factor);
    for (size_t i = 0; i < n; i++) self->factor[i * n + i] = 1 + noise;
    gsl_matrix_view factor = gsl_matrix_view_array(self->factor, n, n);
    gsl_vector_view y = gsl_vector_view_array(self->y, n);
    gsl_linalg_cholesky_decomp1(&factor.matrix);
    gsl_blas_dtrsv(CblasLower, CblasNoTrans, CblasNonUnit, &factor.matrix, &y.vector);
}

orw_status orw_gaussian_process_fit(const orw_archive *archive, orw_gaussian_process **process) {
    const size_t F = (size_t)orw_columns_feature_count(archive->columns);
    orw_gaussian_process *self = *process = calloc(1, sizeof *self + (MOST + BLOCK) * F * sizeof(double));
    if (self) self->row = calloc(F, sizeof *self->row);
    if (!self || !self->row) return orw_error(ORW_ERR_SYSTEM, "no memory for a Gaussian process");
    self->columns = archive->columns;
    self->F = F;
    self->length = 1;
    take_designs(self, archive);
    if (self->count > 0) solve(self);
    return ORW_OK;
}

void orw_gaussian_process_destroy(orw_gaussian_process **process) {
    if (*process) free((*process)->row);
    free(*process);
    *process = NULL;
}

/* Leaves L^-1 times each design's kernels in work[count, self->count]. */
static void predict_block(orw_gaussian_process *self, size_t count, const float *designs) {
    const size_t n = self->count;
    for (size_t i = 0; i < count; i++) set_features(self, MOST + i, designs + i * (size_t)self->columns->count);
    if (n > 0) {
        const gsl_matrix_const_view factor = gsl_matrix_const_view_array(self->factor, n, n);
        gsl_matrix_view kernels = gsl_matrix_view_array(self->work, count, n);
        find_distances(self, MOST, count, self->work);
        apply_kernel(self->length, count * n, self->work);
        gsl_blas_dtrsm(CblasRight, CblasLower, CblasTrans, CblasNonUnit, 1, &factor.matrix, &kernels.matrix);
    }
    for (size_t i = 0; i < count; i++) {
        self->mean[i] = dot(self->work + i * n, self->y, n);
        self->variance[i] = 1 - dot(self->work + i * n, self->work + i * n, n);
    }
}

static double bound_of(const orw_gaussian_process *self, int i) {
    return self->mean[i] + 2 * sqrt(fmax(self->variance[i], 0));
}

void orw_gaussian_process_bounds(orw_gaussian_process *self, int count, const float *designs, double *bound) {
    for (int i = 0; i < count; i++) {
        if (i % BLOCK == 0)
            predict_block(self, (size_t)fmin(BLOCK, count - i), designs + (size_t)i * (size_t)self->columns->count);
        bound[i] = bound_of(self, i % BLOCK);
    }
}

/* Design c of the block is the next after `earlier` ones to be observed at its mean (the kriging believer). */
static void believe(orw_gaussian_process *self, size_t count, int earlier, size_t c) {
    const size_t n = self->count, F = self->F;
    const double *features = self->features + MOST * F, deviation = sqrt(self->variance[c] + noise);
    double *row = self->believed[earlier];
    for (size_t i = 0; i < count; i++) {
        double sum = 0;
        for (size_t k = 0; k < F; k++) sum += pow(features[i * F + k] - features[c * F + k], 2);
        row[i] = sqrt(sum);
    }
    apply_kernel(self->length, count, row);
    for (size_t i = 0; i < count; i++) {
        row[i] -= dot(self->work + i * n, self->work + c * n, n);
        for (int k = 0; k < earlier; k++) row[i] -= self->believed[k][i] * self->believed[k][c];
        row[i] /= deviation;
        self->variance[i] -= row[i] * row[i];
    }
    self->mean[c] = -INFINITY;
}

void orw_gaussian_process_choose(orw_gaussian_process *self, int count, const float *designs, int wanted, int *chosen) {
    predict_block(self, (size_t)count, designs);
    for (int k = 0; k < wanted; k++) {
        chosen[k] = 0;
        for (int i = 1; i < count; i++)
            if (bound_of(self, i) > bound_of(self, chosen[k])) chosen[k] = i;
        believe(self, (size_t)count, k, (size_t)chosen[k]);
    }
}
