/* metric.c - summaries of a batch. Sums run in double and in the order of the global index: the same on any rank count.
 */
#include "metric.h"

#include <gsl/gsl_sort.h>
#include <gsl/gsl_statistics_double.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

int orw_summarise(const double *x, int count, orw_summary *summary) {
    static const double at[5] = {0.05, 0.25, 0.5, 0.75, 0.95};
    double *sorted = count > 0 ? calloc((size_t)count, sizeof *sorted) : NULL;
    if (!sorted) return 0;
    for (int i = 0; i < count; i++) sorted[i] = x[i];
    summary->mean = gsl_stats_mean(sorted, 1, (size_t)count);
    summary->sd = count > 1 ? gsl_stats_sd_m(sorted, 1, (size_t)count, summary->mean) : 0;
    gsl_sort(sorted, 1, (size_t)count);
    for (int q = 0; q < 5; q++)
        summary->quantile[q] = gsl_stats_quantile_from_sorted_data(sorted, 1, (size_t)count, at[q]);
    free(sorted);
    return 1;
}

double orw_effective_sample_size(const float *weight, int count) {
    double sum = 0, squares = 0;
    for (int i = 0; i < count; i++) {
        sum += fabs((double)weight[i]);
        squares += (double)weight[i] * weight[i];
    }
    return squares > 0 ? sum * sum / squares : 0;
}

/* Their mean reward; the weights' sum is 1. The largest exponent is 0. */
static double tilt(const double *reward, int count, double lambda, double middle, double *weight) {
    double most = -INFINITY, sum = 0, mean = 0;
    for (int i = 0; i < count; i++)
        if (isfinite(reward[i])) most = fmax(most, lambda * (reward[i] - middle));
    for (int i = 0; i < count; i++) {
        weight[i] = isfinite(reward[i]) ? exp(lambda * (reward[i] - middle) - most) : 0;
        sum += weight[i];
    }
    for (int i = 0; i < count; i++) {
        weight[i] /= sum;
        if (weight[i] > 0) mean += weight[i] * reward[i];
    }
    return mean;
}

int orw_tilt(const double *reward, int count, double mean, double *weight, double *lambda) {
    enum { DOUBLINGS = 200, HALVINGS = 100 };
    double least = INFINITY, most = -INFINITY;
    for (int i = 0; i < count; i++) {
        if (!isfinite(reward[i])) continue;
        least = fmin(least, reward[i]);
        most = fmax(most, reward[i]);
    }
    if (mean == least && mean == most) { /* all alike: no weights are needed */
        *lambda = 0;
        tilt(reward, count, 0, mean, weight);
        return 1;
    }
    if (!(mean > least && mean < most)) return 0;
    /* One reward far out makes the others' differences small beside the range. */
    double low = -1 / (most - least), high = -low;
    int doublings = 0;
    while (doublings < DOUBLINGS && tilt(reward, count, low, mean, weight) > mean) low *= 2, doublings++;
    while (doublings < DOUBLINGS && tilt(reward, count, high, mean, weight) < mean) high *= 2, doublings++;
    if (doublings == DOUBLINGS) return 0;
    for (int k = 0; k < HALVINGS; k++) {
        *lambda = (low + high) / 2;
        if (tilt(reward, count, *lambda, mean, weight) < mean)
            low = *lambda;
        else
            high = *lambda;
    }
    return 1;
}

/* Several elements at a time, each summed in the order of the samples. */
double orw_variances_add(double total, const float *x, int count, size_t D) {
    enum { BLOCK = 64 };
    for (size_t first = 0; first < D; first += BLOCK) {
        const size_t n = D - first < BLOCK ? D - first : BLOCK;
        double mean[BLOCK] = {0}, squares[BLOCK] = {0};
        for (size_t i = 0; i < (size_t)count; i++)
            for (size_t j = 0; j < n; j++) mean[j] += x[i * D + first + j];
        for (size_t j = 0; j < n; j++) mean[j] /= count;
        for (size_t i = 0; i < (size_t)count; i++)
            for (size_t j = 0; j < n; j++) {
                const double d = x[i * D + first + j] - mean[j];
                squares[j] += d * d;
            }
        for (size_t j = 0; j < n; j++) total += squares[j] / (count - 1);
    }
    return total;
}

double orw_pairwise_variance(const float *x, int count, size_t D) {
    return count < 2 ? 0 : orw_variances_add(0, x, count, D) / (double)D;
}

/* Several pairs at a time, so that no addition waits for the one before it. Each sum keeps its order. */
double orw_pairwise_distance(const float *x, int count, size_t D) {
    enum { PAIRS = 8 };
    double total = 0;
    for (int i = 0; i < count; i++)
        for (int j = 0; j < i; j += PAIRS) {
            const float *row = x + (size_t)i * D, *other[PAIRS];
            double squares[PAIRS] = {0};
            for (int p = 0; p < PAIRS; p++) other[p] = j + p < i ? x + (size_t)(j + p) * D : row;
            for (size_t k = 0; k < D; k++)
                for (int p = 0; p < PAIRS; p++) {
                    const double d = (double)row[k] - other[p][k];
                    squares[p] += d * d;
                }
            for (int p = 0; p < PAIRS && j + p < i; p++) total += sqrt(squares[p] / (double)D);
        }
    return count > 1 ? total / (0.5 * count * (count - 1.0)) : 0;
}

enum { COORDINATES = 512 }; /* that are summed at a time */

/* Sums the coordinates from `first` on of the rows' unit vectors. Returns the number of rows that have a length. */
static int sum_units(const float *x, int count, size_t stride, size_t D, size_t first, double sum[COORDINATES]) {
    int units = 0;
    for (const float *row = x; row < x + (size_t)count * stride; row += stride) {
        double length = 0;
        for (size_t k = 0; k < D; k++) length += (double)row[k] * (double)row[k];
        if (!(length > 0)) continue;
        units++;
        for (size_t k = first; k < D && k < first + COORDINATES; k++) sum[k - first] += (double)row[k] / sqrt(length);
    }
    return units;
}

/* The sum of the cosines of all pairs is the product of the sums of the unit vectors. *units is that of x. */
static double sum_cosines(const float *x, int count, const float *y, int others, size_t stride, size_t D, int *units) {
    double total = 0;
    for (size_t first = 0; first < D; first += COORDINATES) {
        double of_x[COORDINATES] = {0}, of_y[COORDINATES] = {0};
        *units = sum_units(x, count, stride, D, first, of_x);
        sum_units(y, others, stride, D, first, of_y);
        for (int k = 0; k < COORDINATES; k++) total += of_x[k] * of_y[k];
    }
    return total;
}

double orw_pairwise_cosine(const float *x, int count, size_t stride, size_t D) {
    int units = 0;
    const double total = sum_cosines(x, count, x, count, stride, D, &units);
    return count > 1 ? 1 - (total - units) / ((double)count * (count - 1)) : 0;
}

double orw_kernel_distance(const float *x, int count, const float *real, int images, size_t D) {
    int units = 0;
    const double across = 1 - sum_cosines(x, count, real, images, D, D, &units) / count / images;
    const double variety = orw_pairwise_cosine(real, images, D, D);
    if (variety < 1e-9) return NAN;
    return (2 * across - orw_pairwise_cosine(x, count, D, D) - variety) / variety;
}

static double variance_over_pixels(const float *x, size_t pixels, size_t channels) {
    double mean = 0, squares = 0;
    for (size_t p = 0; p < pixels; p++) mean += x[p * channels] / (double)pixels;
    for (size_t p = 0; p < pixels; p++) {
        double d = x[p * channels] - mean;
        squares += d * d;
    }
    return squares / (double)pixels;
}

double orw_blank_share(const float *x, int count, size_t pixels, size_t channels, double threshold) {
    int blank = 0;
    for (int i = 0; i < count; i++) {
        double variance = 0;
        for (size_t c = 0; c < channels; c++)
            variance += variance_over_pixels(x + (size_t)i * pixels * channels + c, pixels, channels);
        if (sqrt(variance / (double)channels) < threshold) blank++;
    }
    return count > 0 ? (double)blank / count : 0;
}

int orw_class_census_take(const float *probability, int count, int classes, orw_class_census *census) {
    memset(census, 0, sizeof *census);
    int *seen = calloc((size_t)classes, sizeof *seen);
    if (!seen) return 0;
    for (int i = 0; i < count; i++) {
        const float *p = probability + (size_t)i * (size_t)classes;
        int best = 0;
        for (int c = 1; c < classes; c++)
            if (p[c] > p[best]) best = c;
        seen[best]++;
        census->confidence += p[best] / count;
        if (best % 2 == 0) census->even += 1.0 / count;
    }
    int present = 0;
    for (int c = 0; c < classes; c++) {
        double share = (double)seen[c] / count;
        if (c < 10) census->share[c] = share;
        if (seen[c] == 0) continue;
        present++;
        census->entropy -= share * log(share);
    }
    census->entropy += (present - 1) / (2.0 * count); /* Miller and Madow 1955 */
    if (census->entropy > log(classes)) census->entropy = log(classes);
    census->effective = exp(census->entropy);
    free(seen);
    return 1;
}
