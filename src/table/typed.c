/* typed.c - turns a table that has been read into one with typed columns, all of whose rows are valid. */
#include "typed.h"

#include <float.h>
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "totals.h"

static float *cell_at(const orw_tabular *table, int row, int column) {
    return table->rows + (size_t)row * (size_t)table->set.channels + (size_t)column;
}

static void get_column(const orw_tabular *table, int c, float *x) {
    for (int i = 0; i < table->set.count; i++) x[i] = *cell_at(table, i, c);
}

static void set_column(orw_tabular *table, int c, const float *x) {
    for (int i = 0; i < table->set.count; i++) *cell_at(table, i, c) = x[i];
}

/* Before set_column: a row that changes is another design, whose score is not known. */
static void forget_changed_scores(orw_table_draft *draft, int c, const float *x) {
    for (int i = 0; i < draft->table->set.count; i++)
        if (*cell_at(draft->table, i, c) != x[i]) draft->scores[i] = NAN;
}

static int compare_floats(const void *a, const void *b) {
    return (*(const float *)a > *(const float *)b) - (*(const float *)a < *(const float *)b);
}

static void infer_from_numbers(orw_table_draft *draft, int c, const float *x, const float *sorted) {
    orw_typed_column *column = &draft->typed[c];
    const int rows = draft->table->set.count;
    bool is_identifier;
    const char *sign = orw_column_identifier_sign(column->name, c == 0, rows, x, sorted, &is_identifier);
    if (is_identifier) {
        column->type.kind = ORW_COLUMN_ID;
        orw_draft_warn_of_guess(draft, column, ORW_FORMAT("%s, and is left out", sign), "integer", "keeps it");
        return;
    }
    if (sign)
        orw_draft_warn_of_guess(draft, column, ORW_FORMAT("%s, but is sampled like the others", sign), "id",
                                "leaves it out");
    orw_column_infer(rows, sorted, &column->type);
    if (column->type.kind == ORW_COLUMN_LEVELS) orw_survey_warn_of_levels(draft, column);
}

/* x has room for two columns. */
static orw_status find_type(orw_table_draft *draft, int c, float *x) {
    orw_typed_column *column = &draft->typed[c];
    orw_column_type *type = &column->type;
    const int rows = draft->table->set.count;
    get_column(draft->table, c, x);
    if (column->codes) ORW_CALL(orw_category_finish(draft, column, x));
    set_column(draft->table, c, x);
    if (column->inherited || type->kind == ORW_COLUMN_ID) return ORW_OK;
    float *sorted = memcpy(x + rows, x, (size_t)rows * sizeof *x);
    qsort(sorted, (size_t)rows, sizeof *sorted, compare_floats);
    if (!column->declared && !column->codes) infer_from_numbers(draft, c, x, sorted);
    if (type->kind == ORW_COLUMN_ID) return ORW_OK;
    const int most = type->kind == ORW_COLUMN_BOOLEAN ? 2 : ORW_MOST_LEVELS;
    if (!orw_column_set_domain(rows, sorted, type) || type->count > most)
        return orw_error(ORW_ERR_INPUT, "found more than %d values, expected fewer for its type in data.types", most);
    if (!type->log || type->min >= 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "found %g, expected no negative number on a log scale (data.types)",
                     (double)type->min);
}

static void round_integers(orw_table_draft *draft, float *x) {
    for (int c = 0; c < draft->table->set.channels; c++) {
        if (draft->typed[c].type.kind != ORW_COLUMN_INTEGER) continue;
        get_column(draft->table, c, x);
        for (int i = 0; i < draft->table->set.count; i++) x[i] = roundf(x[i]) + 0.0f;
        forget_changed_scores(draft, c, x);
        set_column(draft->table, c, x);
    }
}

/* ---------------------------------------------------------------- constraints ----------------------------------- */

/* The rows that meet a constraint show which values of the other columns go with it, if there are enough of them. */
static void select_rows(orw_tabular *table, double *scores, int c, const orw_column_type *type) {
    enum { ENOUGH = 50 };
    int allowed = 0, kept = 0;
    for (int i = 0; i < table->set.count; i++) allowed += orw_column_allows(type, *cell_at(table, i, c));
    if (allowed < ENOUGH) return;
    for (int i = 0; i < table->set.count; i++) {
        if (!orw_column_allows(type, *cell_at(table, i, c))) continue;
        if (table->set.labels) table->set.labels[kept] = table->set.labels[i];
        scores[kept] = scores[i];
        memmove(cell_at(table, kept++, 0), cell_at(table, i, 0), (size_t)table->set.channels * sizeof *table->rows);
    }
    table->set.count = kept;
}

/* A valid value that is uniform over the rows, and independent from column to column. */
static float random_value(const orw_column_type *type, int row, int column) {
    orw_stream stream = orw_stream_open(0, ORW_PURPOSE_PRETRAIN, (uint32_t)column, (uint32_t)row);
    if (type->count) return type->values[orw_stream_below(&stream, (uint32_t)type->count)];
    const double u = orw_stream_uniform(&stream);
    return orw_column_nearest(type, (1 - u) * (double)type->min + u * (double)type->max);
}

/* Moves x[rows] to valid values. If that leaves a single one, the flow could not explore, so they are drawn instead. */
static void enforce(const orw_column_type *type, int c, int rows, float *x) {
    const bool bounded = type->count || (type->min > -FLT_MAX && type->max < FLT_MAX);
    bool constant = true;
    for (int i = 0; i < rows; i++) {
        if (!orw_column_allows(type, x[i]))
            x[i] = type->kind == ORW_COLUMN_CATEGORY ? random_value(type, i, c) : orw_column_nearest(type, x[i]);
        constant = constant && x[i] == x[0];
    }
    for (int i = 0; i < rows && constant && bounded; i++) x[i] = random_value(type, i, c);
}

static void enforce_constraints(orw_table_draft *draft, float *x) {
    for (int c = 0; c < draft->table->set.channels; c++) {
        if (!draft->typed[c].type.constrained) continue;
        get_column(draft->table, c, x);
        enforce(&draft->typed[c].type, c, draft->table->set.count, x);
        forget_changed_scores(draft, c, x);
        set_column(draft->table, c, x);
    }
}

/* ---------------------------------------------------------------- totals ---------------------------------------- */

static orw_status refuse_total(const orw_table_draft *draft, const orw_totals *totals, int unmet) {
    const orw_total *total = &totals->total[unmet];
    char levels[ORW_FORMATTED] = "";
    for (const orw_total_part *part = total->parts; part < total->parts + total->count; part++)
        if (part->type->kind == ORW_COLUMN_LEVELS && !part->type->constrained)
            orw_format(levels, "allow numbers between the levels with %s=real, ", part->name);
    return orw_error(
        ORW_ERR_INPUT,
        "%s: found %s in every row, expected bounds and values that allow it; widen them in data.fix, %sor "
        "lift the total with %s=free in data.types",
        draft->path, ORW_TOTAL_TEXT(total), levels, total->parts[0].name);
}

/* Moves the rows that rounding or data.fix has changed back to the totals. One that cannot be moved becomes like the
 * example. */
static orw_status enforce_totals(orw_table_draft *draft, float *x) {
    orw_tabular *table = draft->table;
    ORW_LOCAL(orw_totals_clear) orw_totals totals = {0};
    ORW_LOCAL(orw_free) double *t = calloc((size_t)table->set.channels, sizeof *t);
    if (!t) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a row", draft->path);
    ORW_CALL(orw_blame(draft->path, orw_totals_parse(draft->totals, table->columns, &totals)));
    for (orw_total_part *part = totals.parts; part < totals.parts + totals.part_count; part++) {
        double mean, scale;
        get_column(table, part->column, x);
        orw_column_fit(&draft->typed[part->column].type, table->set.count, x, &mean, &scale);
        part->type = &draft->typed[part->column].type;
    }
    int example = -1, unmet = 0;
    for (int i = 0; i < table->set.count; i++) {
        float *row = cell_at(table, i, 0);
        for (const orw_total_part *part = totals.parts; part < totals.parts + totals.part_count; part++)
            orw_column_encode(part->type, row[part->column], &t[part->column]);
        if (!orw_totals_hold(&totals, row)) draft->scores[i] = NAN;
        if ((orw_totals_hold(&totals, row) || orw_totals_keep(&totals, t, row, &unmet)) && example < 0) example = i;
    }
    if (example < 0) return refuse_total(draft, &totals, unmet);
    if (!orw_totals_set_example(&totals, cell_at(table, example, 0)))
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its totals", draft->path);
    for (int i = 0; i < table->set.count; i++)
        if (!orw_totals_hold(&totals, cell_at(table, i, 0))) orw_totals_copy_example(&totals, cell_at(table, i, 0));
    return ORW_OK;
}

/* ---------------------------------------------------------------- the new columns ------------------------------- */

static void remove_identifiers(orw_table_draft *draft, int kept) {
    orw_tabular *table = draft->table;
    float *to = table->rows;
    for (int i = 0; i < table->set.count; i++)
        for (int c = 0; c < table->set.channels; c++)
            if (draft->typed[c].type.kind != ORW_COLUMN_ID) *to++ = *cell_at(table, i, c);
    table->set.channels = kept;
}

/* Adds column c to the description of the typed columns. False: no memory. */
static bool add_column(orw_table_draft *draft, int c, float *x, json_t *json) {
    orw_typed_column *column = &draft->typed[c];
    const orw_columns *plain = draft->table->columns;
    const int rows = draft->table->set.count;
    double mean, scale;
    if (column->type.kind == ORW_COLUMN_ID)
        return json_object_set_new(json_object_get(json, "omitted"), column->name, json_true()) == 0;
    get_column(draft->table, c, x);
    orw_column_fit(&column->type, rows, x, &mean, &scale);
    if (scale == 0 && plain->scale[c] == 0 && (float)plain->mean[c] == x[0]) mean = plain->mean[c]; /* all its digits */
    return json_array_append_new(json_object_get(json, "names"), json_string(column->name)) == 0 &&
           json_array_append_new(json_object_get(json, "mean"), json_real(mean)) == 0 &&
           json_array_append_new(json_object_get(json, "scale"), json_real(scale)) == 0 &&
           json_array_append_new(json_object_get(json, "types"), orw_column_to_json(&column->type)) == 0;
}

static orw_status replace_columns(orw_table_draft *draft, float *x) {
    orw_tabular *table = draft->table;
    json_auto_t *json = json_pack("{s[] s[] s[] s[] s{} so}", "names", "mean", "scale", "types", "omitted", "settings",
                                  orw_types_settings(draft->config));
    bool good = json_object_update_missing(json, table->columns->json) == 0;
    if (draft->totals) good = good && json_object_set(json, "totals", draft->totals) == 0;
    for (int c = 0; c < table->set.channels && good; c++) good = add_column(draft, c, x, json);
    ORW_LOCAL(orw_free) char *text = good ? json_dumps(json, JSON_COMPACT) : NULL;
    if (!text) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its columns", draft->path);
    const int kept = (int)json_array_size(json_object_get(json, "names"));
    if (kept == 0)
        return orw_error(ORW_ERR_INPUT, "%s: found only identifiers, expected another column or data.types",
                         draft->path);
    remove_identifiers(draft, kept);
    orw_columns_destroy(&table->columns);
    return orw_blame(draft->path, orw_columns_parse(text, &table->columns));
}

orw_status orw_draft_apply_types(orw_table_draft *draft) {
    orw_tabular *table = draft->table;
    const int rows = table->set.count;
    ORW_LOCAL(orw_free) float *x = calloc(2 * (size_t)rows, sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a column", draft->path);
    for (int c = 0; c < table->set.channels; c++)
        ORW_CALL(orw_blame(ORW_FORMAT("%s: column '%s'", draft->path, draft->typed[c].name), find_type(draft, c, x)));
    ORW_CALL(orw_draft_find_totals(draft));
    round_integers(draft, x);
    ORW_CALL(orw_draft_constrain(draft));
    orw_draft_warn(draft);
    for (int c = 0; c < table->set.channels; c++)
        if (draft->typed[c].type.constrained) select_rows(table, draft->scores, c, &draft->typed[c].type);
    enforce_constraints(draft, x);
    if (draft->totals) ORW_CALL(enforce_totals(draft, x));
    ORW_CALL(replace_columns(draft, x));
    if (table->set.count < rows)
        orw_log("data: %s: data.fix selects %d of %d rows", table->set.name, table->set.count, rows);
    return orw_dataset_seal(&table->set);
}
