/* screen.c - a greedy choice of candidates that lie apart. */
#include "screen.h"

#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "table/columns.h"

/* The length of a - b, or `limit` if that is less. */
static double distance(const float *a, const float *b, size_t F, double limit) {
    const double most = limit * limit;
    double sum = 0;
    for (size_t k = 0; k < F && sum < most; k++) sum += ((double)a[k] - b[k]) * ((double)a[k] - b[k]);
    return sum < most ? sqrt(sum) : limit;
}

static int compare_bounds(const void *a, const void *b, void *bounds) {
    const int i = *(const int *)a, j = *(const int *)b;
    const double *bound = bounds;
    return bound[i] == bound[j] ? i - j : bound[i] > bound[j] ? -1 : 1;
}

static bool lies_apart(const float *features, size_t F, int candidate, const int *others, int count, double spacing) {
    for (int k = 0; k < count; k++)
        if (distance(features + (size_t)candidate * F, features + (size_t)others[k] * F, F, spacing) < spacing)
            return false;
    return true;
}

orw_status orw_screen_choose(const orw_archive *archive, int count, const float *features, const double *bound,
                             double spacing, int least, int most, int *chosen, int *found) {
    const double shrink = 0.8, rounding = 1e-6;
    const size_t F = (size_t)orw_columns_feature_count(archive->columns);
    ORW_LOCAL(orw_free) double *nearest = calloc((size_t)count, sizeof *nearest);
    ORW_LOCAL(orw_free) int *compared = calloc((size_t)count, sizeof *compared); /* with so many of the archive */
    ORW_LOCAL(orw_free) int *order = calloc((size_t)count, sizeof *order);
    if (!nearest || !compared || !order) return orw_error(ORW_ERR_SYSTEM, "no memory for %d candidates", count);
    spacing = fmax(spacing * sqrt(archive->columns->varying), rounding);
    for (int c = 0; c < count; c++) nearest[c] = spacing, order[c] = c;
    qsort_r(order, (size_t)count, sizeof *order, compare_bounds, (void *)bound);
    for (*found = 0; *found < least && spacing >= rounding; spacing *= shrink, most = least)
        for (int k = 0; k < count && *found < most; k++) {
            const int c = order[k];
            while (compared[c] < archive->count && nearest[c] >= spacing)
                nearest[c] =
                    distance(features + (size_t)c * F, orw_archive_features(archive, compared[c]++), F, nearest[c]);
            if (nearest[c] >= spacing && lies_apart(features, F, c, chosen, *found, spacing)) chosen[(*found)++] = c;
        }
    return ORW_OK;
}
