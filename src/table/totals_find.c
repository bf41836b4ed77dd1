/* totals_find.c - finds the totals of a table.
 *
 * A column that is part of a total is a linear function of the others, with coefficients of 1 and -1. So each column is
 * regressed on the others, by sweeping their correlation matrix, and the rounded coefficients are checked on all rows.
 * That needs more rows than columns. Runs of neighbouring columns are tried as well, which does not. */
#include <float.h>
#include <gsl/gsl_sort_double.h>
#include <math.h>
#include <stdlib.h>

#include "data/folder.h"
#include "totals.h"
#include "typed.h"

enum { FEWEST_ROWS = 10, MOST_REGRESSED = 500, SAMPLED_ROWS = 32 };
static const double exceptions = 0.1; /* the share of rows that may miss a total of which a warning still tells */
static const double most_work = 2e8;  /* operations of each search */

/* Of a total: how far measured parts, or parts that are rounded to whole percent, may add up from it. */
static double rounding(int parts) {
    return fmin(fmax(0.005 * parts, 0.03), 0.1);
}

typedef struct candidate {
    int column;
    double mean, spread;
    bool used;  /* by a total, or by a warning of one */
    bool swept; /* it is among the columns on which others are regressed */
    int sign;   /* in the total that is being checked; 0: it is no part of that */
} candidate;

typedef struct finder {
    orw_table_draft *draft;
    int rows, count;
    candidate *columns;
    double *sums, *sizes, *sorted; /* [rows]: of the parts, and of their magnitudes */
    double work;
} finder;

static double value_at(const finder *f, int row, int k) {
    const orw_tabular *table = f->draft->table;
    return table->rows[(size_t)row * (size_t)table->set.channels + (size_t)f->columns[k].column];
}

/* Numbers, and the ways in which one-hot columns are written. */
static bool may_be_part(const orw_typed_column *column) {
    const orw_column_type *type = &column->type;
    if (column->unbound || type->kind == ORW_COLUMN_ID) return false;
    if (type->kind < ORW_COLUMN_CATEGORY) return true;
    if (type->count != 2 || type->values[0] != 0 || type->values[1] != 1) return false;
    return type->labels ? orw_word_among(orw_column_label(type, 1), "true|yes|y|x") : column->declared;
}

static void list_candidates(finder *f) {
    for (int c = 0; c < f->draft->table->set.channels; c++) {
        const orw_typed_column *column = &f->draft->typed[c];
        if (!may_be_part(column) || column->type.min == column->type.max) continue;
        candidate *x = &f->columns[f->count];
        double squares = 0;
        *x = (candidate){.column = c};
        for (int i = 0; i < f->rows; i++) x->mean += value_at(f, i, f->count) / f->rows;
        for (int i = 0; i < f->rows; i++) squares += pow(value_at(f, i, f->count) - x->mean, 2);
        x->spread = sqrt(squares / f->rows);
        f->count++;
    }
}

/* ---------------------------------------------------------------- checking a total ------------------------------ */

typedef struct verdict {
    int parts, negative, used;
    double sum, tolerance;
    int misses, first_miss;
} verdict;

static void add_up(finder *f, verdict *v) {
    memset(f->sums, 0, 2 * (size_t)f->rows * sizeof *f->sums);
    for (int k = 0; k < f->count; k++) {
        const candidate *x = &f->columns[k];
        if (!x->sign) continue;
        v->parts++;
        v->negative += x->sign < 0;
        v->used += x->used;
        for (int i = 0; i < f->rows; i++) {
            f->sums[i] += x->sign * value_at(f, i, k);
            f->sizes[i] += fabs(value_at(f, i, k));
        }
    }
    f->work += (double)f->rows * (v->parts + 20);
}

/* The roundest number among the usual sums. */
static double usual_sum(finder *f) {
    const size_t rows = (size_t)f->rows;
    double noise = 0;
    for (size_t i = 0; i < rows; i++) noise += FLT_EPSILON * f->sizes[i] / f->rows;
    gsl_sort(memcpy(f->sorted, f->sums, rows * sizeof *f->sums), 1, rows);
    const double median = f->sorted[rows / 2], low = f->sorted[rows / 10] - noise,
                 high = f->sorted[rows - 1 - rows / 10] + noise;
    if (low <= 0 && high >= 0) return 0;
    for (int digits = 1; digits < DBL_DIG; digits++) {
        const double rounded = strtod(ORW_FORMAT("%.*g", digits, median), NULL);
        if (rounded >= low && rounded <= high) return rounded;
    }
    return median;
}

static bool is_miss(const finder *f, const verdict *v, int row) {
    return fabs(f->sums[row] - v->sum) >
           rounding(v->parts) * (v->negative ? f->sizes[row] / 2 : fabs(v->sum)) + FLT_EPSILON * f->sizes[row];
}

/* In the rows that meet the total, every part must vary, and their sum far less than they do. */
static bool parts_cancel(const finder *f, const verdict *v) {
    double of_parts = 0, of_sum = 0;
    for (int k = 0; k < f->count; k++) {
        double mean = 0, squares = 0;
        for (int i = 0, n = 0; i < f->rows && f->columns[k].sign; i++) {
            if (is_miss(f, v, i)) continue;
            const double step = value_at(f, i, k) - mean;
            mean += step / ++n;
            squares += step * (value_at(f, i, k) - mean);
        }
        if (f->columns[k].sign && squares == 0) return false;
        of_parts += squares;
    }
    for (int i = 0; i < f->rows; i++) of_sum += is_miss(f, v, i) ? 0 : pow(f->sums[i] - v->sum, 2);
    return sqrt(of_sum) <= (v->negative ? 0.02 : 0.15) * sqrt(of_parts);
}

/* Two columns that rise together are more often a plan of experiments than a law. So a minus sign needs a column that
 * is the sum of others, or an earlier total through which the regression has expressed this one. */
static bool judge(finder *f, verdict *v) {
    *v = (verdict){0};
    add_up(f, v);
    if (v->parts < 2) return false;
    v->sum = usual_sum(f);
    if (v->negative && !v->used && (v->parts < 3 || v->sum != 0)) return false;
    for (int i = 0; i < f->rows; i++) {
        const double off = fabs(f->sums[i] - v->sum);
        if (is_miss(f, v, i) && !v->misses++) v->first_miss = i;
        if (off > FLT_EPSILON * f->sizes[i]) v->tolerance = fmax(v->tolerance, off);
    }
    return v->misses <= exceptions * f->rows && parts_cancel(f, v);
}

static json_t *describe(const finder *f, const verdict *v) {
    json_auto_t *parts = json_array();
    int first = 0;
    for (int k = 0; k < f->count; k++) {
        const candidate *x = &f->columns[k];
        if (!first) first = x->sign;
        if (x->sign &&
            json_array_append_new(parts, json_pack("{ss si sf sf}", "name", f->draft->typed[x->column].name, "sign",
                                                   x->sign * first, "spread", x->spread, "example", 0.0)) != 0)
            return NULL;
    }
    return json_pack("[{sf sf sO}]", "sum", first * v->sum + 0.0, "tolerance", v->tolerance, "parts", parts);
}

static bool is_evenly_spaced(const orw_column_type *type) {
    const double step = ((double)type->max - type->min) / (type->count - 1);
    for (int k = 0; k < type->count; k++)
        if (fabs(type->values[k] - (type->min + k * step)) > 0.02 * step) return false;
    return true;
}

/* Uneven levels alone may add up in no other way than in the table's own rows. */
static void loosen_levels(finder *f) {
    for (int k = 0; k < f->count; k++)
        if (f->columns[k].sign && !f->draft->typed[f->columns[k].column].type.count) return;
    for (int k = 0; k < f->count; k++) {
        orw_typed_column *column = &f->draft->typed[f->columns[k].column];
        orw_column_type *type = &column->type;
        if (!f->columns[k].sign || column->declared || type->kind != ORW_COLUMN_LEVELS || is_evenly_spaced(type))
            continue;
        type->kind = type->whole ? ORW_COLUMN_INTEGER : ORW_COLUMN_REAL;
        type->count = 0;
        orw_draft_warn_of_guess(f->draft, column, "is part of a total, so it also takes values between its levels",
                                "levels", "keeps it on them");
    }
}

/* Keeps the total that the columns' signs give, or warns if it holds in nearly all rows. Clears the signs. */
static orw_status try_total(finder *f, bool *found) {
    orw_table_draft *draft = f->draft;
    verdict v;
    *found = judge(f, &v);
    json_auto_t *json = *found ? describe(f, &v) : NULL;
    ORW_LOCAL(orw_totals_clear) orw_totals one = {0};
    if (*found && !json) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its totals", draft->path);
    ORW_CALL(orw_totals_parse(json, draft->table->columns, &one));
    if (*found && v.misses) {
        orw_warn("%s: %s in all but %d of %d rows, first row %d, so samples do not keep this total; correct or remove "
                 "those rows if they should",
                 draft->path, ORW_TOTAL_TEXT(one.total), v.misses, f->rows, v.first_miss + 1);
    } else if (*found) {
        loosen_levels(f);
        if (!draft->totals) draft->totals = json_array();
        if (json_array_extend(draft->totals, json) != 0)
            return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its totals", draft->path);
    }
    for (candidate *x = f->columns; x < f->columns + f->count; x++) {
        x->used = x->used || (*found && x->sign);
        x->sign = 0;
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- by regression --------------------------------- */

/* a[count, count], of `used` evenly spread rows. z[2 * count] is scratch, and comes as zeros. */
static void correlate(const finder *f, int used, double *a, double *z) {
    const int D = f->count;
    double *mean = z + D;
    for (int i = 0; i < used; i++) {
        for (int k = 0; k < D; k++) {
            z[k] = (value_at(f, (int)((int64_t)i * f->rows / used), k) - f->columns[k].mean) / f->columns[k].spread;
            mean[k] += z[k] / used;
        }
        for (int j = 0; j < D; j++)
            for (int k = 0; k <= j; k++) a[j * D + k] += z[j] * z[k];
    }
    for (int j = 0; j < D; j++)
        for (int k = 0; k <= j; k++) a[k * D + j] = a[j * D + k] = a[j * D + k] / used - mean[j] * mean[k];
}

/* The sweep operator. Among the swept columns a is then the negated inverse; another column has its coefficients on
 * them, and on the diagonal the variance that they leave. Sweeping a column again takes it out. */
static void sweep(finder *f, double *a, int j) {
    const int D = f->count;
    const double pivot = a[j * D + j], sign = f->columns[j].swept ? -1 : 1;
    for (int i = 0; i < D; i++)
        for (int k = 0; k < D && i != j; k++)
            if (k != j) a[i * D + k] -= a[i * D + j] * a[j * D + k] / pivot;
    for (int k = 0; k < D; k++) a[k * D + j] = a[j * D + k] = sign * a[j * D + k] / pivot;
    a[j * D + j] = -1 / pivot;
    f->columns[j].swept = !f->columns[j].swept;
}

/* Of column j, which is not swept, on those that are. */
static orw_status try_regression(finder *f, const double *a, int j, int freedom) {
    const int D = f->count;
    const double noise = fmax(a[j * D + j], 1e-15) / freedom;
    bool found;
    for (int k = 0; k < D; k++) {
        const double coefficient = a[k * D + j],
                     rounded = round(coefficient * f->columns[j].spread / f->columns[k].spread);
        const bool significant = coefficient * coefficient > 12 * noise * -a[k * D + k];
        if (f->columns[k].swept && significant && fabs(rounded) == 1) f->columns[k].sign = -(int)rounded;
    }
    f->columns[j].sign = 1;
    return try_total(f, &found);
}

/* An exact total shows when its last column is reached. A rounded one needs all columns, or a small part is missed. */
static orw_status find_by_regression(finder *f) {
    enum { LEAST_FREEDOM = 5 };
    const int D = f->count, used = (int)fmin(f->rows, most_work / ((double)D * D));
    ORW_LOCAL(orw_free) double *a = calloc((size_t)D * (size_t)(D + 2), sizeof *a);
    int freedom = used - 1;
    if (!a) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to look for totals", f->draft->path);
    correlate(f, used, a, a + D * D);
    for (int j = 0; j < D; j++) {
        if (a[j * D + j] < 1e-10) {
            ORW_CALL(try_regression(f, a, j, freedom));
            continue;
        }
        if (freedom == LEAST_FREEDOM) return ORW_OK;
        sweep(f, a, j);
        freedom--;
    }
    for (int j = 0; j < D && f->work < most_work; j++) {
        if (!f->columns[j].swept || f->columns[j].used || -1 / a[j * D + j] > 0.3) continue;
        sweep(f, a, j);
        ORW_CALL(try_regression(f, a, j, freedom + 1));
        if (!f->columns[j].used) sweep(f, a, j);
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- among neighbours ------------------------------ */

/* Sums over the columns before one, in some of the rows. */
typedef struct prefix {
    int next; /* that column */
    double sums[SAMPLED_ROWS];
} prefix;

static bool is_nearly_constant(const prefix *from, const prefix *to) {
    const double first = to->sums[0] - from->sums[0];
    int misses = 0;
    for (int i = 1; i < SAMPLED_ROWS && 8 * misses <= SAMPLED_ROWS; i++)
        misses += fabs(to->sums[i] - from->sums[i] - first) > 1e-5 * fabs(first);
    return first != 0 && 8 * misses <= SAMPLED_ROWS;
}

/* The largest relative distance of the run's sums from 1 or 100, or at least `limit`. */
static double distance_from_whole(const prefix *from, const prefix *to, double limit) {
    const double whole = to->sums[0] - from->sums[0] > 10 ? 100 : 1;
    double most = 0;
    for (int i = 0; i < SAMPLED_ROWS && most < limit; i++)
        most = fmax(most, fabs((to->sums[i] - from->sums[i]) / whole - 1));
    return most;
}

static orw_status try_run(finder *f, const prefix *from, const prefix *to, bool *found) {
    for (; from < to; from++) f->columns[from->next].sign = 1;
    return try_total(f, found);
}

/* The columns that no total has are kept on a stack, so the shortest runs are found, and their neighbours then meet.
 * Of rounded runs only one is found, which *rounded tells. */
static orw_status find_in_runs(finder *f, bool *rounded) {
    ORW_LOCAL(orw_free) prefix *stack = calloc((size_t)f->count + 1, sizeof *stack);
    if (!stack) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to look for totals", f->draft->path);
    int top = 0, first = 0, end = 0;
    bool found;
    for (int k = 0; k < f->count; k++) {
        if (f->columns[k].used) continue;
        stack[top++].next = k;
        for (int i = 0; i < SAMPLED_ROWS; i++)
            stack[top].sums[i] = stack[top - 1].sums[i] + value_at(f, (int)((int64_t)i * f->rows / SAMPLED_ROWS), k);
        for (int from = top - 2; from >= 0 && f->work < most_work; from--) {
            if (!is_nearly_constant(&stack[from], &stack[top])) continue;
            ORW_CALL(try_run(f, &stack[from], &stack[top], &found));
            if (found) top = from;
            if (found) break;
        }
    }
    double least = rounding(top); /* rounded shares: the run that comes nearest */
    for (int to = 2; to <= top; to++)
        for (int from = 0; from < to - 1; from++) {
            const double distance = distance_from_whole(&stack[from], &stack[to], least);
            if (distance < least) least = distance, first = from, end = to;
        }
    f->work += (double)top * top;
    *rounded = false;
    return end ? try_run(f, &stack[first], &stack[end], rounded) : ORW_OK;
}

orw_status orw_draft_find_totals(orw_table_draft *draft) {
    const orw_dataset *set = &draft->table->set;
    if (draft->known) {
        const json_t *known = json_object_get(draft->known->json, "totals");
        draft->totals = json_deep_copy(known);
        return draft->totals || !known ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: no memory for totals", draft->path);
    }
    if (set->count < FEWEST_ROWS) return ORW_OK;
    ORW_LOCAL(orw_free) candidate *columns = calloc((size_t)set->channels, sizeof *columns);
    ORW_LOCAL(orw_free) double *sums = calloc(3 * (size_t)set->count, sizeof *sums);
    if (!columns || !sums) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to look for totals", draft->path);
    finder f = {.draft = draft,
                .rows = set->count,
                .columns = columns,
                .sums = sums,
                .sizes = sums + set->count,
                .sorted = sums + 2 * (size_t)set->count};
    list_candidates(&f);
    if (f.count < 2) return ORW_OK;
    if (f.count <= MOST_REGRESSED) ORW_CALL(find_by_regression(&f));
    f.work = 0;
    for (bool rounded = true; rounded && f.work < most_work;) ORW_CALL(find_in_runs(&f, &rounded));
    return ORW_OK;
}
