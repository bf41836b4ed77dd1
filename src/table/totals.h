/* totals.h - sums of columns that are the same in every row: mixtures, shares, one-hot columns. Private to data.
 *
 * As JSON they are a list of {"sum", "tolerance", "parts": [{"name", "sign", "spread", "example"}, ..]}. */
#ifndef ORW_DATA_TOTALS_H
#define ORW_DATA_TOTALS_H

#include "base/local.h"
#include "type.h"

typedef struct orw_total_part {
    const char *name; /* borrowed */
    int column, sign;
    double spread; /* the column's standard deviation */
    float example; /* the examples of all parts meet all totals */
    json_t *json;  /* borrowed */
    /* The caller of orw_totals_parse sets these. */
    const orw_column_type *type;
    bool constant;
} orw_total_part;

typedef struct orw_total {
    double sum, tolerance; /* how far the table's own rows are from the sum, at most */
    int count;
    orw_total_part *parts;
} orw_total;

typedef struct orw_totals {
    int count, part_count;
    orw_total *total;
    orw_total_part *parts; /* of all of them */
} orw_totals;

/* ---- totals.c */

/* `json` may be NULL, and must outlive the totals. The caller clears them, also after an error. */
orw_status orw_totals_parse(json_t *json, const orw_columns *columns, orw_totals *totals);
void orw_totals_clear(orw_totals *totals);
bool orw_totals_set_example(orw_totals *totals, const float *row); /* also in the JSON; false: no memory */
void orw_totals_copy_example(const orw_totals *totals, float *row);
bool orw_totals_hold(const orw_totals *totals, const float *row);       /* within their tolerance */
char *orw_total_text(const orw_total *total, char text[ORW_FORMATTED]); /* "resin + filler = 100" */
#define ORW_TOTAL_TEXT(total) orw_total_text(total, (char[ORW_FORMATTED]){""})

/* ---- totals_keep.c */

/* Moves a valid row to one nearby that meets the totals. t[columns] are its encoded values, before they were made
 * valid. False: none was found for the total *unmet. */
bool orw_totals_keep(const orw_totals *totals, const double *t, float *row, int *unmet);

#endif
