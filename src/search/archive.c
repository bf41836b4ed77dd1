/* archive.c - scored designs, their ranking, and draws from them. */
#include "archive.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "table/columns.h"

void orw_archive_clear(orw_archive *archive) {
    free(archive->designs);
    free(archive->x);
    free(archive->features);
    free(archive->reward);
    free(archive->order);
    *archive = (orw_archive){0};
}

bool orw_archive_has(const orw_archive *archive, const float *design) {
    for (int i = 0; i < archive->count; i++)
        if (memcmp(orw_archive_design(archive, i), design, (size_t)archive->columns->count * sizeof *design) == 0)
            return true;
    return false;
}

static bool resize(float **array, size_t count) {
    float *larger = reallocarray(*array, count, sizeof *larger);
    if (larger) *array = larger;
    return larger != NULL;
}

static orw_status grow(orw_archive *self) {
    const size_t capacity = 2 * (size_t)self->capacity + 64;
    int *order = reallocarray(self->order, capacity, sizeof *order);
    if (order) self->order = order;
    double *reward = reallocarray(self->reward, capacity, sizeof *reward);
    if (reward) self->reward = reward;
    self->feature_count = (size_t)orw_columns_feature_count(self->columns);
    if (!order || !reward || !resize(&self->designs, capacity * (size_t)self->columns->count) ||
        !resize(&self->x, capacity * (size_t)self->columns->varying) ||
        !resize(&self->features, capacity * self->feature_count))
        return orw_error(ORW_ERR_SYSTEM, "no memory for an archive of %zu designs", capacity);
    self->capacity = (int)capacity;
    return ORW_OK;
}

orw_status orw_archive_add(orw_archive *archive, const float *design, double reward) {
    if (archive->count == archive->capacity) ORW_CALL(grow(archive));
    const int i = archive->count++;
    memcpy(orw_archive_design(archive, i), design, (size_t)archive->columns->count * sizeof *design);
    orw_columns_standardise(archive->columns, 1, design, orw_archive_x(archive, i));
    orw_columns_features(archive->columns, design, orw_archive_features(archive, i));
    archive->reward[i] = isfinite(reward) ? reward : -INFINITY;
    archive->order[i] = i;
    return ORW_OK;
}

static int compare_rewards(const void *a, const void *b, void *rewards) {
    const int i = *(const int *)a, j = *(const int *)b;
    const double *reward = rewards;
    return reward[i] == reward[j] ? i - j : reward[i] > reward[j] ? -1 : 1;
}

void orw_archive_sort(orw_archive *archive) {
    if (archive->count == 0) return;
    qsort_r(archive->order, (size_t)archive->count, sizeof *archive->order, compare_rewards, archive->reward);
}

int orw_archive_scored(const orw_archive *archive) {
    int count = 0;
    for (int i = 0; i < archive->count; i++) count += archive->reward[i] > -INFINITY;
    return count;
}

/* The probability of the streak is by Laplace's rule of succession. */
int orw_archive_outage(const orw_archive *archive, int i) {
    enum { SHORTEST = 24, WINDOW = 100 };
    const double implausible = 1e-5;
    int first = i, end = i, calls = 0, failures = 0;
    double probability = 1;
    while (end < archive->count && isinf(archive->reward[end])) end++;
    while (end > i && first > archive->from_table && isinf(archive->reward[first - 1])) first--;
    if (end - first < SHORTEST) return 0;
    for (int k = first - 1; k >= archive->from_table && calls < WINDOW; k--, calls++)
        failures += !isfinite(archive->reward[k]);
    for (int k = 0; k < end - first; k++) probability *= (failures + k + 1.0) / (calls + k + 2.0);
    return probability < implausible ? end - first : 0;
}

void orw_archive_draw(const orw_archive *archive, double scale, double offset, int count, int *chosen) {
    const int scored = (int)fmax(orw_archive_scored(archive), 1), *order = archive->order;
    int first = 0, end = 0;   /* the ranks of one reward, */
    double low = 0, high = 0; /* and the cumulative weight before and after them */
    for (int k = 0; k < count; k++) {
        const double u = (k + offset) / count;
        while (u >= high && end < scored) {
            first = end;
            while (end < scored && archive->reward[order[end]] == archive->reward[order[first]]) end++;
            low = high;
            high = expm1(-end / scale) / expm1(-scored / scale);
        }
        chosen[k] = order[(int)fmin(first + (u - low) / (high - low) * (end - first), end - 1)];
    }
}

void orw_archive_draw_uniform(const orw_archive *archive, double offset, int count, int *chosen) {
    for (int k = 0; k < count; k++) chosen[k] = (int)fmin((k + offset) / count * archive->count, archive->count - 1);
}
