/* type_text.c - a column's type in words, and as JSON: kind, whole and constrained, and then either values and
 * optionally labels or spellings, or min, max, log, smallest and gap, which is 0 without exact zeros. */
#include <float.h>
#include <math.h>
#include <string.h>

#include "base/local.h"
#include "table.h"

static const char *const kind_names[] = {"real", "integer", "levels", "category", "boolean", "id"};

const char *orw_column_label(const orw_column_type *type, float value) {
    if (type->spellings) return json_string_value(json_object_get(type->spellings, ORW_NUMBER_TEXT(value)));
    return value >= 0 && value < ORW_MOST_LEVELS ? json_string_value(json_array_get(type->labels, (size_t)value))
                                                 : NULL;
}

char *orw_text_shortened(const char *text, char shortened[ORW_SHORT_TEXT]) {
    size_t length = 0;
    for (int next; (next = orw_text_character(text + length)) && length + (size_t)next < ORW_SHORT_TEXT - 2;)
        length += (size_t)next;
    snprintf(shortened, ORW_SHORT_TEXT, "%.*s%s", (int)length, text, text[length] ? ".." : "");
    return shortened;
}

static void append_value(const orw_column_type *type, const char *before, float value, char *text, size_t capacity) {
    const char *label = orw_column_label(type, value);
    if (label)
        orw_append(text, capacity, "%s%s", before, *label ? ORW_SHORTENED(label) : "\"\"");
    else
        orw_append(text, capacity, "%s%.7g", before,
                   fabsf(value) == FLT_MAX ? copysign(INFINITY, value) : (double)value);
}

void orw_column_describe_kind(const orw_column_type *type, char *text, size_t capacity) {
    orw_append(text, capacity, "%s%s%s", type->count == 1 ? "fixed" : kind_names[type->kind], type->log ? " log" : "",
               type->zeros ? " zeros" : "");
}

void orw_column_describe_values(const orw_column_type *type, char *text, size_t capacity) {
    enum { SHOWN = 20 };
    for (int k = 0; k < type->count && k < SHOWN; k++)
        append_value(type, k ? "|" : "", type->values[k], text, capacity);
    if (type->count > SHOWN) orw_append(text, capacity, " and %d more", type->count - SHOWN);
    if (type->count) return;
    append_value(type, "", type->min, text, capacity);
    append_value(type, "..", type->max, text, capacity);
}

void orw_column_describe(const orw_column_type *type, char *text, size_t capacity) {
    orw_column_describe_kind(type, text, capacity);
    orw_append(text, capacity, " ");
    orw_column_describe_values(type, text, capacity);
}

json_t *orw_column_to_json(const orw_column_type *type) {
    if (!type->count)
        return json_pack("{ss sb sb sf sf sb sf sf}", "kind", kind_names[type->kind], "whole", type->whole,
                         "constrained", type->constrained, "min", (double)type->min, "max", (double)type->max, "log",
                         type->log, "smallest", type->smallest, "gap", type->gap);
    json_auto_t *values = json_array();
    for (int k = 0; k < type->count; k++)
        if (json_array_append_new(values, json_real(type->values[k])) != 0) return NULL;
    return json_pack("{ss sb sb sO sO* sO*}", "kind", kind_names[type->kind], "whole", type->whole, "constrained",
                     type->constrained, "values", values, "labels", type->labels, "spellings", type->spellings);
}

static bool read_range(json_t *json, orw_column_type *type) {
    double min, max;
    if (json_unpack(json, "{sF sF sF sF}", "min", &min, "max", &max, "smallest", &type->smallest, "gap", &type->gap) !=
        0)
        return false;
    if (min < -FLT_MAX || min > max || max > FLT_MAX) return false;
    type->min = (float)min;
    type->max = (float)max;
    type->log = json_is_true(json_object_get(json, "log"));
    type->zeros = type->gap > 0;
    return type->smallest > 0;
}

static bool read_values(const json_t *json, orw_column_type *type) {
    const json_t *values = json_object_get(json, "values");
    type->labels = json_object_get(json, "labels");
    type->spellings = json_object_get(json, "spellings");
    for (void *at = json_object_iter(type->spellings); at; at = json_object_iter_next(type->spellings, at)) {
        const char *spelling = json_string_value(json_object_iter_value(at));
        if (type->labels || !spelling || !orw_is_number_or_percentage(spelling) || orw_text_flaw(spelling))
            return false;
    }
    if (json_array_size(values) > ORW_MOST_LEVELS || json_array_size(type->labels) > ORW_MOST_LEVELS) return false;
    for (size_t k = 0; k < json_array_size(type->labels); k++) {
        const char *label = json_string_value(json_array_get(type->labels, k));
        if (!label || orw_text_flaw(label)) return false;
    }
    for (size_t k = 0; k < json_array_size(values); k++) {
        const json_t *value = json_array_get(values, k);
        if (!json_is_number(value) || fabs(json_number_value(value)) > FLT_MAX) return false;
        type->values[type->count++] = (float)json_number_value(value);
        if (k && type->values[k] <= type->values[k - 1]) return false;
        if (type->labels && !orw_column_label(type, type->values[k])) return false;
    }
    return type->count > 0;
}

bool orw_column_from_json(json_t *json, orw_column_type *type) {
    const char *name = json_string_value(json_object_get(json, "kind"));
    const int kind = name ? orw_choice_of(ORW_COLUMN_KINDS, name, strlen(name)) : -1;
    if (kind < 0 || kind == ORW_COLUMN_ID) return false;
    *type = (orw_column_type){.kind = (orw_column_kind)kind,
                              .whole = json_is_true(json_object_get(json, "whole")),
                              .constrained = json_is_true(json_object_get(json, "constrained"))};
    return kind < ORW_COLUMN_LEVELS ? read_range(json, type) : read_values(json, type);
}
