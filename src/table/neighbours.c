/* neighbours.c - which rows are near each other, for a search among them. */
#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "totals.h"
#include "type.h"

/* The values of column c, if they have no order; otherwise 0. */
static int categories_of(const orw_column_type *types, int c) {
    return types && (types[c].kind == ORW_COLUMN_CATEGORY || types[c].kind == ORW_COLUMN_BOOLEAN) ? types[c].count : 0;
}

int orw_columns_feature_count(const orw_columns *columns) {
    const orw_column_type *types = columns->types;
    int count = 0;
    for (int c = 0; c < columns->count; c++)
        if (columns->scale[c] != 0) count += categories_of(types, c) ? categories_of(types, c) : 1;
    return count;
}

/* The gap that sets zeros apart for the flow would hide the amounts. A uniform column's range is 3.5 deviations. */
static double feature_of(const orw_columns *columns, const orw_column_type *type, int c, float value) {
    double t = value;
    if (type && type->zeros && type->min > -FLT_MAX && type->max < FLT_MAX) {
        const double share = t / ((double)type->max - type->min);
        return 3.5 * (type->log ? sqrt(fabs(share)) : share);
    }
    if (type) orw_column_encode(type, value, &t);
    return (t - columns->mean[c]) / columns->scale[c];
}

void orw_columns_features(const orw_columns *columns, const float *row, float *features) {
    const orw_column_type *types = columns->types;
    for (int c = 0; c < columns->count; c++) {
        if (columns->scale[c] == 0) continue;
        for (int k = 0; k < categories_of(types, c); k++) *features++ = types[c].values[k] == row[c];
        if (!categories_of(types, c)) *features++ = (float)feature_of(columns, types ? &types[c] : NULL, c, row[c]);
    }
}

static bool may_take(const orw_column_type *types, bool discrete, const float *row, const float *donor, int c) {
    return row[c] != donor[c] && (!discrete || (types && types[c].count));
}

/* One of the columns in which the rows differ is copied, and after each another with probability `more`. With
 * `discrete`, only categories and levels are. */
static void take_columns(const orw_columns *columns, const float *donor, bool discrete, orw_stream *stream,
                         float *row) {
    const orw_column_type *types = columns->types;
    const double more = 0.4;
    do {
        int count = 0, c = -1;
        for (int k = 0; k < columns->count; k++) count += may_take(types, discrete, row, donor, k);
        if (count == 0) return;
        for (int left = (int)orw_stream_below(stream, (uint32_t)count); left >= 0;)
            left -= may_take(types, discrete, row, donor, ++c);
        row[c] = donor[c];
    } while (orw_stream_uniform(stream) < more);
}

/* Steps of one random size, in some of the ordered columns. Zeros that stand apart stay. */
static void shift_numbers(const orw_columns *columns, const float *row, orw_stream *stream, float *z) {
    const orw_column_type *types = columns->types;
    const double least = 0.1, most = 1.5; /* standard deviations */
    const double step = least * pow(most / least, orw_stream_uniform(stream)), share = orw_stream_uniform(stream);
    for (int c = 0; c < columns->count; c++) {
        if (columns->scale[c] == 0) continue;
        const bool stays = categories_of(types, c) || (types && types[c].zeros && row[c] == 0);
        if (!stays && orw_stream_uniform(stream) < share) *z += (float)(step * (2 * orw_stream_uniform(stream) - 1));
        z += types ? orw_column_width(&types[c]) : 1;
    }
}

/* Unless they are discrete, a third of the mutants are only shifted, a third only take columns, and a third do both. */
orw_status orw_columns_mutate(const orw_columns *columns, const float *row, const float *donor, bool discrete,
                              orw_stream *stream, float *mutant) {
    enum { TAKES = 1, SHIFTS = 2 };
    const size_t bytes = (size_t)columns->count * sizeof *row;
    const uint32_t kind = discrete ? TAKES : 1 + orw_stream_below(stream, 3);
    ORW_LOCAL(orw_free) float *z = malloc((size_t)columns->varying * sizeof *z + bytes);
    if (!z) return orw_error(ORW_ERR_SYSTEM, "no memory for a row");
    float *crossed = memcpy(z + columns->varying, row, bytes);
    if (kind & TAKES) take_columns(columns, donor, discrete, stream, crossed);
    memcpy(mutant, crossed, bytes);
    if (kind == TAKES && (memcmp(mutant, row, bytes) == 0 || columns->totals->count == 0)) return ORW_OK;
    orw_columns_standardise(columns, 1, crossed, z);
    if (kind & SHIFTS) shift_numbers(columns, crossed, stream, z);
    orw_columns_restore(columns, 1, z, mutant);
    for (int c = 0; c < columns->count; c++) /* a value keeps the digits that encoding has rounded */
        if (fabsf(mutant[c] - crossed[c]) <= 4 * FLT_EPSILON * fabsf(crossed[c])) mutant[c] = crossed[c];
    return ORW_OK;
}
