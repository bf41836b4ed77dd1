/* totals.c - totals from their JSON, and in words. */
#include "totals.h"

#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

/* last[columns]: the number of the latest total that has each, from 1. */
static bool read_part(json_t *json, const orw_columns *columns, int number, int *last, orw_total_part *part) {
    double example;
    if (json_unpack(json, "{ss si sF sF}", "name", &part->name, "sign", &part->sign, "spread", &part->spread, "example",
                    &example) != 0)
        return false;
    while (part->column < columns->count && strcmp(columns->names[part->column], part->name) != 0) part->column++;
    if (part->column == columns->count || last[part->column] == number || fabs(example) > FLT_MAX) return false;
    part->example = (float)example;
    part->json = json;
    last[part->column] = number;
    return (part->sign == 1 || part->sign == -1) && part->spread > 0 && part->spread <= FLT_MAX;
}

orw_status orw_totals_parse(json_t *json, const orw_columns *columns, orw_totals *totals) {
    const size_t count = json_array_size(json);
    size_t parts = 0;
    int last[ORW_MOST_COLUMNS] = {0};
    if (!json) return ORW_OK;
    for (size_t k = 0; k < count; k++) parts += json_array_size(json_object_get(json_array_get(json, k), "parts"));
    totals->total = calloc(count + 1, sizeof *totals->total);
    totals->parts = calloc(parts + 1, sizeof *totals->parts);
    if (!totals->total || !totals->parts) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu totals", count);
    bool good = count >= 1 && count <= (size_t)columns->count;
    for (size_t k = 0; k < count && good; k++) {
        orw_total *total = &totals->total[totals->count++];
        json_t *list = NULL;
        good = json_unpack(json_array_get(json, k), "{sF sF so}", "sum", &total->sum, "tolerance", &total->tolerance,
                           "parts", &list) == 0 &&
               total->tolerance >= 0 && json_array_size(list) > 1;
        total->parts = totals->parts + totals->part_count;
        for (; good && (size_t)total->count < json_array_size(list); total->count++)
            good = read_part(json_array_get(list, (size_t)total->count), columns, totals->count, last,
                             &totals->parts[totals->part_count++]);
    }
    return good ? ORW_OK : orw_error(ORW_ERR_INPUT, "columns: expected totals of two or more of the table's columns");
}

void orw_totals_clear(orw_totals *totals) {
    free(totals->total);
    free(totals->parts);
    *totals = (orw_totals){0};
}

bool orw_totals_set_example(orw_totals *totals, const float *row) {
    for (orw_total_part *part = totals->parts; part < totals->parts + totals->part_count; part++) {
        part->example = row[part->column];
        if (json_object_set_new(part->json, "example", json_real(part->example)) != 0) return false;
    }
    return true;
}

void orw_totals_copy_example(const orw_totals *totals, float *row) {
    for (int k = 0; k < totals->part_count; k++) row[totals->parts[k].column] = totals->parts[k].example;
}

bool orw_totals_hold(const orw_totals *totals, const float *row) {
    for (const orw_total *total = totals->total; total < totals->total + totals->count; total++) {
        double sum = 0, size = 0;
        for (const orw_total_part *part = total->parts; part < total->parts + total->count; part++) {
            sum += part->sign * (double)row[part->column];
            size += fabsf(row[part->column]);
        }
        if (!(fabs(sum - total->sum) <= total->tolerance + 2 * FLT_EPSILON * size)) return false;
    }
    return true;
}

char *orw_total_text(const orw_total *total, char text[ORW_FORMATTED]) {
    enum { SHOWN = 12 };
    *text = '\0';
    for (int k = 0; k < total->count; k++) {
        const char *sign = total->parts[k].sign < 0 ? " - " : " + ";
        if (k < SHOWN - 1 || k == total->count - 1)
            orw_append(text, ORW_FORMATTED, "%s%s", k ? sign : "", total->parts[k].name);
        else if (k == SHOWN - 1)
            orw_append(text, ORW_FORMATTED, " + ..");
    }
    orw_append(text, ORW_FORMATTED, " = %.9g", total->sum);
    return text;
}
