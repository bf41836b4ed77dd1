/* rows.c - samples of a table: how varied they are, how near to training rows, and whether they leave their range.
 * Distances are root mean squares over the standardised columns. */
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "metrics.h"
#include "table/columns.h"

static const orw_column columns[] = {
    {"variety", "sd", "mean distance of two samples, the root mean square over the standardised columns"},
    {"nearest_row", "sd", "mean distance of a sample to the nearest training row; NaN: there are none"},
    {"outside_range", "", "share of samples with a value beyond the training rows' least or most; NaN likewise"}};

enum { NEAREST, OUTSIDE, FOUND, LANES = 32 };

/* least[count] of squared distances, lowered by one row. `across` is [count / LANES, D, LANES]: every sample has a lane
 * of its own, and its sum one order. */
static void approach(const float *restrict across, size_t count, size_t D, const float *restrict row,
                     float *restrict least) {
    for (size_t first = 0; first < count; first += LANES) {
        float sum[LANES] = {0};
        for (size_t d = 0; d < D; d++, across += LANES)
#pragma GCC unroll 32
            for (int k = 0; k < LANES; k++) sum[k] += (across[k] - row[d]) * (across[k] - row[d]);
        for (int k = 0; k < LANES; k++) least[first + k] = sum[k] < least[first + k] ? sum[k] : least[first + k];
    }
}

/* found[count, FOUND] of standardised z[count, D], in one pass over the table. */
static orw_status compare(const orw_tabular *train, size_t count, const float *z, float *found) {
    const size_t D = (size_t)train->columns->varying, lanes = (count + LANES - 1) / LANES * LANES;
    ORW_LOCAL(orw_free) float *across = calloc((lanes + 3) * D + lanes, sizeof *across);
    if (!across) return orw_error(ORW_ERR_SYSTEM, "no memory to compare %zu samples with the table", count);
    float *row = across + lanes * D, *low = row + D, *high = low + D, *least = high + D;
    for (size_t i = 0; i < count; i++) {
        least[i] = INFINITY;
        for (size_t d = 0; d < D; d++) across[(i / LANES * D + d) * LANES + i % LANES] = z[i * D + d];
    }
    for (size_t r = 0; r < (size_t)train->set.count && count > 0; r++) {
        orw_columns_standardise(train->columns, 1, train->rows + r * (size_t)train->set.channels, row);
        for (size_t d = 0; d < D; d++) {
            low[d] = r == 0 || row[d] < low[d] ? row[d] : low[d];
            high[d] = r == 0 || row[d] > high[d] ? row[d] : high[d];
        }
        approach(across, lanes, D, row, least);
    }
    for (size_t i = 0; i < count; i++) {
        bool outside = false;
        for (size_t d = 0; d < D; d++) outside = outside || z[i * D + d] < low[d] || z[i * D + d] > high[d];
        found[i * FOUND + NEAREST] = sqrtf(least[i] / (float)D);
        found[i * FOUND + OUTSIDE] = outside;
    }
    return ORW_OK;
}

/* The same for the rows that the flow's x[count, D] decode to. */
static orw_status compare_decoded(const orw_tabular *train, size_t count, const float *x, float *found) {
    const size_t D = (size_t)train->columns->varying;
    ORW_LOCAL(orw_free) float *z = calloc(count * D + 1, sizeof *z);
    if (!z) return orw_error(ORW_ERR_SYSTEM, "no memory to compare %zu samples with the table", count);
    for (size_t i = 0; i < count; i++) orw_columns_quantise(train->columns, x + i * D, 0, D, z + i * D);
    return compare(train, count, z, found);
}

static double mean_of(const float *found, int count, int which) {
    double sum = 0;
    for (int i = 0; i < count; i++) sum += (double)found[i * FOUND + which];
    return sum / count;
}

static orw_status measure(void *context, const orw_comm *comm, orw_tape *tape, const orw_batch *batch, const float *all,
                          double *row) {
    const orw_tabular *train = orw_tabular_of(context);
    (void)tape;
    row[0] = orw_pairwise_distance(all, orw_batch_present(batch), batch->D);
    row[1] = row[2] = NAN;
    if (!train) return ORW_OK;
    ORW_LOCAL(orw_free)
    float *found = malloc(((size_t)batch->plan.batch + (size_t)batch->local) * FOUND * sizeof *found);
    float *local = found ? found + (size_t)batch->plan.batch * FOUND : NULL;
    ORW_CALL(orw_comm_agree(comm, found ? compare_decoded(train, (size_t)batch->local, batch->x1, local)
                                        : orw_error(ORW_ERR_SYSTEM, "no memory for %d samples", batch->plan.batch)));
    ORW_CALL(orw_gather(comm, &batch->plan, FOUND, local, found));
    const int present = orw_batch_keep_present(batch, FOUND, found);
    row[1] = mean_of(found, present, NEAREST);
    row[2] = mean_of(found, present, OUTSIDE);
    return ORW_OK;
}

orw_observer orw_rows_observer(const orw_dataset *train) {
    return (orw_observer){columns, sizeof columns / sizeof *columns, measure, (void *)(uintptr_t)train}; /* only read */
}

orw_status orw_rows_nearest_of(const orw_dataset *test, const orw_dataset *train, double *nearest) {
    enum { MOST = 64 };
    const int count = test->count < MOST ? test->count : MOST;
    float found[MOST * FOUND];
    const orw_columns *encoding = orw_tabular_of(train)->columns;
    const size_t D = (size_t)encoding->varying;
    ORW_LOCAL(orw_free) float *z = calloc((size_t)count * D + (size_t)test->channels, sizeof *z);
    if (!z) return orw_error(ORW_ERR_SYSTEM, "no memory for %d test rows", count);
    float *row = z + (size_t)count * D;
    for (int i = 0; i < count; i++) {
        orw_dataset_image(test, orw_dataset_spread(test, i, count), false, row);
        orw_columns_standardise(encoding, 1, row, z + (size_t)i * D);
    }
    ORW_CALL(compare(orw_tabular_of(train), (size_t)count, z, found));
    *nearest = mean_of(found, count, NEAREST);
    return ORW_OK;
}
