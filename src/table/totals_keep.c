/* totals_keep.c - moves a row to the nearest one that meets the totals, and whose values are all valid.
 *
 * Each part stays in the interval of valid values that it is in, if that is possible, so zeros stay zero and levels
 * stay as they are. Otherwise a branch-and-bound search moves the parts that were nearest to another interval. Within
 * the intervals the difference is shared in proportion to the columns' variances, which is the shortest move of the
 * standardised row. Whole numbers are rounded by largest remainder. */
#include <float.h>
#include <math.h>
#include <string.h>

#include "totals.h"

/* A part that may move. Its numbers include its sign. */
typedef struct term {
    const orw_total_part *part;
    double position, wanted, weight;
    double rest_low, rest_high; /* of the sum of this and all later terms */
    double low, high;           /* the interval that is being tried */
    double value, unrounded;
} term;

typedef struct search {
    double sum, slack; /* of the terms */
    int count, steps;  /* steps: that are left */
    double least_cost; /* of the rows found so far */
    float *row;
    term terms[ORW_MOST_COLUMNS + 1];
} search;

static bool is_whole(const term *x) {
    return x->part->type->whole && x->low < x->high;
}

static double missing(const search *s) {
    double sum = s->sum;
    for (int i = 0; i < s->count; i++) sum -= s->terms[i].value;
    return sum;
}

static bool has_room(const term *x, double direction) {
    return direction > 0 ? x->value < x->high : x->value > x->low;
}

/* Each pass ends it or takes a term to its bound. */
static void share_difference(search *s, bool with_whole) {
    for (bool bounded = true; bounded;) {
        const double difference = missing(s);
        double weights = 0;
        for (const term *x = s->terms; x < s->terms + s->count; x++)
            if (has_room(x, difference) && (with_whole || !is_whole(x))) weights += x->weight;
        bounded = false;
        for (term *x = s->terms; x < s->terms + s->count; x++) {
            if (!has_room(x, difference) || (!with_whole && is_whole(x))) continue;
            const double moved = x->value + difference * (x->weight / weights);
            x->value = fmin(fmax(moved, x->low), x->high);
            bounded = bounded || x->value != moved;
        }
        if (!(fabs(missing(s)) < fabs(difference))) return;
    }
}

/* Until the other terms can make up the rest. */
static void round_whole(search *s) {
    const double slack = fmin(s->slack, 0.25);
    double low = 0, high = 0;
    for (term *x = s->terms; x < s->terms + s->count; x++) {
        x->unrounded = x->value;
        if (is_whole(x)) x->value = round(x->value);
        low += is_whole(x) ? x->value : x->low;
        high += is_whole(x) ? x->value : x->high;
    }
    for (int step = 0; step < s->count && (high < s->sum - slack || low > s->sum + slack); step++) {
        const double direction = high < s->sum - slack ? 1 : -1;
        term *next = NULL;
        for (term *x = s->terms; x < s->terms + s->count; x++)
            if (is_whole(x) && has_room(x, direction) &&
                (!next || direction * (x->unrounded - x->value) > direction * (next->unrounded - next->value)))
                next = x;
        if (!next) return;
        next->value += direction;
        low += direction;
        high += direction;
    }
}

static void try_intervals(search *s, double cost) {
    for (term *x = s->terms; x < s->terms + s->count; x++) x->value = fmin(fmax(x->wanted, x->low), x->high);
    share_difference(s, true);
    round_whole(s);
    share_difference(s, false);
    if (!(fabs(missing(s)) <= s->slack)) return;
    s->least_cost = cost;
    for (const term *x = s->terms; x < s->terms + s->count; x++)
        s->row[x->part->column] = (float)(x->part->sign * x->value) + 0.0f; /* not -0 */
}

static bool choose_interval(term *x, int k) {
    double low, high;
    if (!orw_column_interval(x->part->type, k, &low, &high)) return false;
    x->low = x->part->sign > 0 ? low : -high;
    x->high = x->part->sign > 0 ? high : -low;
    return true;
}

/* The terms before i have intervals, whose ends add up to low and high. Those of term i come nearest first. */
static void branch(search *s, int i, double low, double high, double cost) {
    term *x = &s->terms[i];
    if (low + x->rest_low > s->sum + s->slack || high + x->rest_high < s->sum - s->slack) return;
    if (i == s->count) return try_intervals(s, cost);
    const int intervals = orw_column_intervals(x->part->type);
    int below = (int)fmin(fmax(floor(x->position), -1), intervals - 1), above = below + 1;
    double nearest = NAN;
    while ((below >= 0 || above < intervals) && s->steps-- > 0) {
        const bool down = above == intervals || (below >= 0 && x->position - below <= above - x->position);
        const int k = down ? below-- : above++;
        if (!choose_interval(x, k)) continue;
        const double square = (x->position - k) * (x->position - k);
        if (isnan(nearest)) nearest = square;
        if (cost + (square - nearest) >= s->least_cost) return;
        branch(s, i + 1, low + x->low, high + x->high, cost + (square - nearest));
    }
}

static term make_term(const orw_total_part *part, double t, float value) {
    const double far = 1e3; /* beyond which squares would no longer tell intervals apart */
    const orw_column_type *type = part->type;
    /* On a log scale a small amount moves little. */
    const double spread = type->log ? fmin(part->spread, fmax(fabsf(value), type->smallest)) : part->spread;
    term x = {.part = part,
              .position = fmin(fmax(orw_column_position(type, t), -far), far),
              .wanted = part->sign * orw_column_unrounded(type, t),
              .weight = fmax(spread * spread, DBL_MIN),
              .rest_low = INFINITY,
              .rest_high = -INFINITY};
    for (int k = 0; k < orw_column_intervals(type); k++) {
        if (!choose_interval(&x, k)) continue;
        x.rest_low = fmin(x.rest_low, x.low);
        x.rest_high = fmax(x.rest_high, x.high);
    }
    return x;
}

/* decided[columns]: an earlier total has this column too, so it stays. */
static bool keep_total(const orw_total *total, const bool *decided, const double *t, float *row) {
    search s; /* too large to fill with zeros for every row */
    bool only_levels = true;
    s.sum = total->sum;
    s.slack = s.count = 0;
    s.steps = 2000 + 50 * total->count;
    s.least_cost = INFINITY;
    s.row = row;
    for (const orw_total_part *part = total->parts; part < total->parts + total->count; part++) {
        const float value = row[part->column];
        if (part->constant || decided[part->column]) {
            s.sum -= part->sign * (double)value;
            s.slack += FLT_EPSILON * fabsf(value);
            continue;
        }
        s.terms[s.count++] = make_term(part, t[part->column], value);
        only_levels = only_levels && part->type->count;
    }
    /* Levels such as 0.333 come no nearer than in the table. */
    s.slack += FLT_EPSILON * (fabs(total->sum) + total->parts[0].spread) + (only_levels ? total->tolerance : 0);
    s.terms[s.count] = (term){.part = NULL};
    for (int i = s.count - 1; i >= 0; i--) {
        s.terms[i].rest_low += s.terms[i + 1].rest_low;
        s.terms[i].rest_high += s.terms[i + 1].rest_high;
    }
    branch(&s, 0, 0, 0, 0);
    return isfinite(s.least_cost);
}

/* Returns how many were kept before one failed. */
static int keep_in_order(const orw_totals *totals, const int *order, const double *t, float *row) {
    bool decided[ORW_MOST_COLUMNS];
    for (int k = 0; k < totals->part_count; k++) decided[totals->parts[k].column] = false;
    for (int i = 0; i < totals->count; i++) {
        const orw_total *total = &totals->total[order[i]];
        if (!keep_total(total, decided, t, row)) return i;
        for (int k = 0; k < total->count; k++) decided[total->parts[k].column] = true;
    }
    return totals->count;
}

/* Earlier totals may leave a later one no room, as a mixture does to its fixed subtotal. That one then goes first. */
bool orw_totals_keep(const orw_totals *totals, const double *t, float *row, int *unmet) {
    enum { MOST_ORDERS = 16 };
    int order[ORW_MOST_COLUMNS];
    for (int i = 0; i < totals->count; i++) order[i] = i;
    for (int tried = 0; tried < MOST_ORDERS; tried++) {
        const int kept = keep_in_order(totals, order, t, row);
        if (kept == totals->count) return true;
        *unmet = order[kept];
        if (kept == 0) break;
        memmove(order + 1, order, (size_t)kept * sizeof *order);
        order[0] = *unmet;
    }
    return false;
}
