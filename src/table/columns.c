/* columns.c - names and standardisation of a table's columns, as JSON:
 * {"names": [..], "mean": [..], "scale": [..], "class": NAME, "classes": [..]}, the last two where there are any.
 * Typed columns add "types" (type_text.c), the "omitted" identifiers, the "settings" that they were made with, and
 * any "totals" (totals.h). Arrays have only {"shape": [..]}. */
#include <float.h>
#include <jansson.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "data/dataset.h"
#include "table.h"
#include "totals.h"

bool orw_columns_are_typed(const orw_columns *columns) {
    return columns->types != NULL;
}

const orw_array_shape *orw_columns_shape(const orw_columns *columns) {
    return columns->shape.rank ? &columns->shape : NULL;
}

size_t orw_columns_width(const orw_columns *columns) {
    const orw_array_shape *shape = orw_columns_shape(columns);
    size_t width = shape ? 1 : (size_t)columns->count;
    for (int d = 0; shape && d < shape->rank; d++) width *= (size_t)shape->size[d];
    return width;
}

/* The numbers that column c has in z. */
static int width_of(const orw_columns *columns, const orw_column_type *types, int c) {
    return columns->scale[c] == 0 ? 0 : types ? orw_column_width(&types[c]) : 1;
}

static bool is_name(const json_t *value) {
    const char *text = json_string_value(value);
    return text && *text && strlen(text) <= ORW_COLUMN_NAME && !orw_text_flaw(text);
}

static bool take_names(const json_t *list, int count, const char **names) {
    for (int i = 0; i < count; i++) {
        if (!is_name(json_array_get(list, (size_t)i))) return false;
        names[i] = json_string_value(json_array_get(list, (size_t)i));
    }
    return true;
}

static bool take_numbers(const json_t *list, int count, double least, double *numbers) {
    for (int i = 0; i < count; i++) {
        numbers[i] = json_number_value(json_array_get(list, (size_t)i));
        if (!json_is_number(json_array_get(list, (size_t)i)) || numbers[i] < least || numbers[i] > FLT_MAX)
            return false;
    }
    return json_array_size(list) == (size_t)count;
}

static orw_status take_totals(orw_columns *columns) {
    orw_totals *totals = columns->totals;
    ORW_CALL(orw_totals_parse(json_object_get(columns->json, "totals"), columns, totals));
    for (orw_total_part *part = totals->parts; part < totals->parts + totals->part_count; part++) {
        part->type = &columns->types[part->column];
        part->constant = columns->scale[part->column] == 0;
        if (orw_column_width(part->type) > 1)
            return orw_error(ORW_ERR_INPUT, "columns: expected numbers in column '%s', which is in a total",
                             part->name);
    }
    return ORW_OK;
}

static orw_status take_shape(orw_columns *columns, const json_t *sizes) {
    const size_t rank = json_array_size(sizes);
    bool good = rank >= 1 && rank <= ORW_ARRAY_RANK && json_object_size(columns->json) == 1;
    for (json_int_t values = 1; good && (size_t)columns->shape.rank < rank;) {
        const json_int_t size = json_integer_value(json_array_get(sizes, (size_t)columns->shape.rank));
        good = size >= 1 && size <= ORW_ARRAY_VALUES / values;
        values *= good ? size : 1;
        columns->shape.size[columns->shape.rank++] = (int)size;
    }
    if (!good)
        return orw_error(ORW_ERR_INPUT, "expected a shape of 1 to %d positive sizes, with at most %d values in all",
                         ORW_ARRAY_RANK, ORW_ARRAY_VALUES);
    columns->text = json_dumps(columns->json, JSON_COMPACT);
    return columns->text ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for a shape");
}

static orw_status fill(orw_columns *c) {
    const json_t *types = json_object_get(c->json, "types");
    const json_t *names = json_object_get(c->json, "names"), *classes = json_object_get(c->json, "classes");
    const json_t *class_column = json_object_get(c->json, "class");
    const size_t count = json_array_size(names), named = json_array_size(classes);
    bool good = count >= 1 && count <= ORW_MOST_COLUMNS && named <= ORW_MOST_CLASSES;
    if (good) {
        c->count = (int)count;
        c->classes = (int)named;
        c->names = malloc((count + named) * sizeof *c->names);
        c->mean = malloc(2 * count * sizeof *c->mean);
        c->text = json_dumps(c->json, JSON_COMPACT);
        c->types = types ? calloc(count, sizeof *c->types) : NULL;
        if (!c->names || !c->mean || !c->text || (types && !c->types))
            return orw_error(ORW_ERR_SYSTEM, "no memory for %zu columns", count);
        c->class_names = c->names + count;
        c->scale = c->mean + count;
        c->class_column = json_string_value(class_column);
    }
    good = good && take_names(names, c->count, c->names) && take_names(classes, c->classes, c->class_names) &&
           take_numbers(json_object_get(c->json, "mean"), c->count, -FLT_MAX, c->mean) &&
           take_numbers(json_object_get(c->json, "scale"), c->count, 0, c->scale) &&
           (!class_column || is_name(class_column));
    for (int i = 0; good && i < c->count; i++) {
        if (types &&
            (json_array_size(types) != count || !orw_column_from_json(json_array_get(types, (size_t)i), &c->types[i])))
            return orw_error(ORW_ERR_INPUT, "columns: expected a valid type for column '%s'", c->names[i]);
        c->varying += width_of(c, c->types, i);
    }
    if (good) return types ? take_totals(c) : ORW_OK;
    return orw_error(ORW_ERR_INPUT, "columns: expected JSON with 1 to %d names, and a mean and a scale for each",
                     ORW_MOST_COLUMNS);
}

/* Takes `json` over, which may be NULL. */
static orw_status of_json(json_t *json, orw_columns **columns) {
    orw_columns *made = *columns = calloc(1, sizeof *made);
    if (!made) {
        json_decref(json);
        return orw_error(ORW_ERR_SYSTEM, "no memory for columns");
    }
    made->json = json;
    made->totals = calloc(1, sizeof *made->totals);
    const json_t *shape = json_object_get(json, "shape");
    const orw_status status = !made->totals ? orw_error(ORW_ERR_SYSTEM, "no memory for columns")
                              : shape       ? take_shape(made, shape)
                                            : fill(made);
    if (status != ORW_OK) orw_columns_destroy(columns);
    return status;
}

orw_status orw_columns_parse(const char *text, orw_columns **columns) {
    return of_json(json_loads(text, JSON_REJECT_DUPLICATES, NULL), columns);
}

orw_status orw_columns_of_array(const char *shape, orw_columns **columns) {
    json_t *sizes = json_loads(ORW_FORMAT("[%s]", shape), 0, NULL);
    return of_json(json_pack("{so}", "shape", sizes ? sizes : json_null()), columns);
}

orw_status orw_columns_make(const orw_dataset *of, const char *const *names, const double *mean, const double *scale,
                            const char *class_column, orw_columns **columns) {
    json_t *json = json_pack("{s[]s[]s[]}", "names", "mean", "scale");
    for (int c = 0; c < of->channels; c++) {
        json_array_append_new(json_object_get(json, "names"), json_string(names[c]));
        json_array_append_new(json_object_get(json, "mean"), json_real(mean[c]));
        json_array_append_new(json_object_get(json, "scale"), json_real(scale[c]));
    }
    if (class_column) json_object_set_new(json, "class", json_string(class_column));
    if (of->nouns) json_object_set_new(json, "classes", json_array());
    for (int c = 0; of->nouns && c < of->classes; c++)
        json_array_append_new(json_object_get(json, "classes"), json_string(of->nouns[c]));
    return of_json(json, columns);
}

void orw_columns_destroy(orw_columns **columns) {
    if (!columns || !*columns) return;
    if ((*columns)->totals) orw_totals_clear((*columns)->totals);
    free((*columns)->totals);
    free((*columns)->types);
    json_decref((*columns)->json);
    free((*columns)->names);
    free((*columns)->mean);
    free((*columns)->text);
    free(*columns);
    *columns = NULL;
}

/* ---------------------------------------------------------------- rows and vectors ------------------------------ */

/* These two handle one cell, whose numbers begin at z. `types` may be NULL. */
static void encode(const orw_columns *columns, const orw_column_type *types, int c, float value, float *z) {
    double t[ORW_WIDEST_CODE];
    const int width = width_of(columns, types, c);
    t[0] = value;
    if (types) orw_column_encode(&types[c], value, t);
    for (int k = 0; k < width; k++) z[k] = (float)((t[k] - columns->mean[c]) / columns->scale[c]);
}

static float decode(const orw_columns *columns, const orw_column_type *types, int c, const float *z) {
    double t[ORW_WIDEST_CODE];
    const int width = width_of(columns, types, c);
    if (width < 1) return (float)columns->mean[c];
    for (int k = 0; k < width; k++) t[k] = columns->mean[c] + columns->scale[c] * (double)z[k];
    return types ? orw_column_decode(&types[c], t) : (float)t[0];
}

void orw_columns_standardise(const orw_columns *columns, int count, const float *rows, float *z) {
    const orw_column_type *types = columns->types;
    for (int i = 0; i < count; i++)
        for (int c = 0; c < columns->count; z += width_of(columns, types, c++)) encode(columns, types, c, *rows++, z);
}

/* A row that is not finite stays so. */
static void keep_totals(const orw_columns *columns, const orw_column_type *types, const float *z, float *row) {
    double t[ORW_MOST_COLUMNS];
    int unmet;
    for (int c = 0; c < columns->count; z += width_of(columns, types, c++)) {
        if (!isfinite(row[c])) return;
        t[c] = columns->mean[c] + (columns->scale[c] > 0 ? columns->scale[c] * (double)*z : 0);
    }
    if (!orw_totals_keep(columns->totals, t, row, &unmet)) orw_totals_copy_example(columns->totals, row);
}

void orw_columns_restore(const orw_columns *columns, int count, const float *z, float *rows) {
    const orw_column_type *types = columns->types;
    for (int i = 0; i < count; i++, z += columns->varying, rows += columns->count) {
        const float *cell = z;
        for (int c = 0; c < columns->count; cell += width_of(columns, types, c++))
            rows[c] = decode(columns, types, c, cell);
        if (columns->totals->count) keep_totals(columns, types, z, rows);
    }
}

void orw_columns_quantise(const orw_columns *columns, const float *z, size_t first, size_t width, float *out) {
    const orw_column_type *types = columns->types;
    const bool coupled = columns->totals->count > 0;
    float cell[ORW_WIDEST_CODE] = {0}, row[ORW_MOST_COLUMNS];
    size_t start = 0;
    memcpy(out, z + first, width * sizeof *out);
    if (coupled) orw_columns_restore(columns, 1, z, row);
    for (int c = 0; types && start < first + width; c++) {
        const size_t end = start + (size_t)width_of(columns, types, c);
        if (end > first) encode(columns, types, c, coupled ? row[c] : decode(columns, types, c, z + start), cell);
        for (size_t k = start > first ? start : first; k < end && k < first + width; k++)
            out[k - first] = cell[k - start];
        start = end;
    }
}
