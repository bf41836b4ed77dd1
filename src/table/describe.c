/* describe.c - typed columns and their totals in words, for the log. */
#include <string.h>

#include "totals.h"
#include "typed.h"

orw_column_type orw_column_shown_type(const orw_columns *columns, int c) {
    const orw_column_type type = columns->types[c];
    if (columns->scale[c] > 0) return type;
    return (orw_column_type){
        .count = 1, .values = {(float)columns->mean[c]}, .labels = type.labels, .spellings = type.spellings};
}

char *orw_columns_describe_one(const orw_columns *columns, int c, char text[ORW_FORMATTED]) {
    const orw_column_type type = orw_column_shown_type(columns, c);
    orw_column_describe(&type, text, ORW_FORMATTED);
    return text;
}

void orw_columns_log_types(const orw_columns *columns) {
    const orw_totals *totals = columns->totals;
    json_t *omitted = json_object_get(columns->json, "omitted");
    if (!orw_columns_are_typed(columns)) return;
    orw_log("data: the columns' types (data.types corrects them, data.fix sets bounds and values):");
    for (int c = 0; c < columns->count; c++) orw_log("  %-20s %s", columns->names[c], DESCRIBED(columns, c));
    for (void *at = json_object_iter(omitted); at; at = json_object_iter_next(omitted, at))
        orw_log("  %-20s id, left out", json_object_iter_key(at));
    for (int k = 0; k < totals->count; k++)
        orw_log("  every sample keeps %s (the type free lifts this)", ORW_TOTAL_TEXT(&totals->total[k]));
}

void orw_columns_describe_changes(const orw_columns *columns, const orw_columns *before, char *text, size_t capacity) {
    const orw_totals *totals = columns->totals;
    json_t *omitted = json_object_get(columns->json, "omitted");
    int count = 0;
    for (int k = before->totals->count; k < totals->count; k++)
        orw_append(text, capacity, "%sthe total %s", count++ ? ", " : "", ORW_TOTAL_TEXT(&totals->total[k]));
    for (int c = 0; c < columns->count; c++) {
        int b = 0;
        while (b < before->count && strcmp(before->names[b], columns->names[c]) != 0) b++;
        if (b == before->count || strcmp(DESCRIBED(before, b), DESCRIBED(columns, c)) != 0)
            orw_append(text, capacity, "%s'%s' as %s", count++ ? ", " : "", columns->names[c], DESCRIBED(columns, c));
    }
    for (void *at = json_object_iter(omitted); at; at = json_object_iter_next(omitted, at))
        if (!json_object_get(json_object_get(before->json, "omitted"), json_object_iter_key(at)))
            orw_append(text, capacity, "%s'%s' left out", count++ ? ", " : "", json_object_iter_key(at));
    if (!count) orw_append(text, capacity, "the same types in another encoding");
}
