/* type.c - the encoding of a typed column. Decoding maps every finite vector to a valid value.
 *
 * Levels are encoded by rank. A few categories are one-hot; more take the bits of their rank, because a wide one-hot
 * code uses up a small network and blurs the other columns. A flow never hits a point exactly, so exact zeros are set
 * apart from the other values by a gap, and the nearer half of the gap decodes to zero. */
#include "type.h"

#include <float.h>
#include <math.h>

enum { MOST_ONE_HOT = 6 };

static int nearest_rank(const orw_column_type *type, double value) {
    int rank = 0;
    while (rank + 1 < type->count && 2 * value > (double)type->values[rank] + (double)type->values[rank + 1]) rank++;
    return rank;
}

float orw_column_nearest(const orw_column_type *type, double value) {
    if (type->count) return type->values[nearest_rank(type, value)];
    return (float)fmin(fmax(type->whole ? round(value) : value, type->min), type->max) + 0.0f; /* not -0 */
}

bool orw_column_allows(const orw_column_type *type, float value) {
    return orw_column_nearest(type, value) == value;
}

int orw_column_width(const orw_column_type *type) {
    int bits = 1;
    if (type->kind != ORW_COLUMN_CATEGORY || type->count <= 2) return 1;
    while (1 << bits < type->count) bits++;
    return type->count <= MOST_ONE_HOT ? type->count : bits;
}

/* Number k of a category's code, -1 or 1. */
static double code_of(const orw_column_type *type, int rank, int k) {
    return (type->count <= MOST_ONE_HOT ? k == rank : rank >> k & 1) ? 1 : -1;
}

static double to_scale(const orw_column_type *type, double value) {
    return type->log ? log(value > 0 ? value : type->smallest) : value;
}

static double from_scale(const orw_column_type *type, double t) {
    return type->log ? exp(t) : t;
}

static double encode_scalar(const orw_column_type *type, double value) {
    if (type->count) return nearest_rank(type, value);
    if (!type->zeros) return to_scale(type, value);
    if (value == 0) return 0;
    return copysign(fmax(to_scale(type, fabs(value)) - to_scale(type, type->smallest), 0) + type->gap, value);
}

double orw_column_unrounded(const orw_column_type *type, double t) {
    if (type->count) return type->values[(int)fmin(fmax(round(t), 0), type->count - 1)];
    if (!type->zeros) return from_scale(type, t);
    return copysign(from_scale(type, fmax(fabs(t) - type->gap, 0) + to_scale(type, type->smallest)), t);
}

static float decode_scalar(const orw_column_type *type, double t) {
    if (type->count) return (float)orw_column_unrounded(type, t);
    return type->zeros && fabs(t) < type->gap / 2 ? 0 : orw_column_nearest(type, orw_column_unrounded(type, t));
}

double orw_column_position(const orw_column_type *type, double t) {
    return type->count ? t : type->zeros ? 1 + t / type->gap : 0;
}

int orw_column_intervals(const orw_column_type *type) {
    return type->count ? type->count : type->zeros ? 3 : 1;
}

bool orw_column_interval(const orw_column_type *type, int k, double *low, double *high) {
    *low = type->count ? type->values[k] : type->min;
    *high = type->count ? type->values[k] : type->max;
    if (type->count || !type->zeros) return true;
    if (k > 0) *low = fmax(*low, (k - 1) * type->smallest);
    if (k < 2) *high = fmin(*high, (k - 1) * type->smallest);
    return *low <= *high;
}

void orw_column_encode(const orw_column_type *type, float value, double *t) {
    const int width = orw_column_width(type);
    const double scalar = encode_scalar(type, value);
    for (int k = 0; k < width; k++) t[k] = width == 1 ? scalar : code_of(type, (int)scalar, k);
}

float orw_column_decode(const orw_column_type *type, const double *t) {
    const int width = orw_column_width(type);
    int nearest = 0;
    double best = -INFINITY;
    for (int k = 0; k < width; k++)
        if (!isfinite(t[k])) return NAN;
    if (width == 1) return decode_scalar(type, *t);
    for (int rank = 0; rank < type->count; rank++) {
        double product = 0;
        for (int k = 0; k < width; k++) product += code_of(type, rank, k) * t[k];
        if (product > best) nearest = rank;
        best = fmax(best, product);
    }
    return type->values[nearest];
}

/* Of the encoded values, by Welford's update. */
static void find_moments(const orw_column_type *type, int count, const float *x, bool with_zeros, double *mean,
                         double *deviation) {
    double squares = 0;
    int n = 0;
    *mean = 0;
    for (int i = 0; i < count; i++) {
        if (x[i] == 0 && !with_zeros) continue;
        const double t = encode_scalar(type, x[i]), step = t - *mean;
        *mean += step / ++n;
        squares += step * (t - *mean);
    }
    *deviation = n ? sqrt(squares / n) : 0;
}

void orw_column_fit(orw_column_type *type, int count, const float *x, double *mean, double *scale) {
    bool has_zero = false;
    type->smallest = FLT_MAX;
    for (int i = 0; i < count; i++) {
        has_zero = has_zero || x[i] == 0;
        type->log = type->log && x[i] >= 0;
        if (x[i] != 0) type->smallest = fmin(type->smallest, fabsf(x[i]));
    }
    type->zeros = has_zero && (type->zeros || type->log);
    type->gap = 0;
    if (type->zeros) {
        find_moments(type, count, x, false, mean, scale);
        /* Wide beside the whole column, since a flow blurs a point by a share of that. */
        type->gap = *scale > 0 ? 1.5 * hypot(*mean, *scale) : type->log ? 1 : type->smallest;
    }
    find_moments(type, count, x, true, mean, scale);
    if (*scale == 0) {
        *mean = x[0];
    } else if (orw_column_width(type) > 1) {
        *mean = type->count <= MOST_ONE_HOT ? 2.0 / type->count - 1 : 0;
        *scale = 1;
    }
}
