/* type.h - the type of a table's column: which values are valid, and how a flow sees them. Private to data. */
#ifndef ORW_DATA_TYPE_H
#define ORW_DATA_TYPE_H

#include <jansson.h>

#include "columns.h"

enum { ORW_WIDEST_CODE = 8, ORW_MOST_LEVELS = 1 << ORW_WIDEST_CODE, ORW_LONGEST_LABEL = 4000 };
#define ORW_COLUMN_KINDS "real|integer|levels|category|boolean|id"
typedef enum orw_column_kind {
    ORW_COLUMN_REAL,
    ORW_COLUMN_INTEGER,
    ORW_COLUMN_LEVELS,
    ORW_COLUMN_CATEGORY,
    ORW_COLUMN_BOOLEAN,
    ORW_COLUMN_ID
} orw_column_kind;

typedef struct orw_column_type {
    orw_column_kind kind;
    bool whole;       /* all valid values are integers */
    bool constrained; /* by data.fix */
    /* Reals and integers. */
    float min, max;
    bool log, zeros;
    double smallest, gap; /* with zeros: the least other magnitude, and how far from zero the flow sees it */
    /* The other kinds. */
    int count;
    float values[ORW_MOST_LEVELS]; /* ascending */
    json_t *labels;                /* the texts that values index; NULL: they are numbers. Borrowed. */
    json_t *spellings;             /* of categories that are numbers, by orw_number_text; may be NULL. Borrowed. */
} orw_column_type;

/* ---- type.c */

bool orw_column_allows(const orw_column_type *type, float value);
float orw_column_nearest(const orw_column_type *type, double value); /* of the valid values */
int orw_column_width(const orw_column_type *type);                   /* numbers of an encoded value */
/* t[width], not yet standardised. Decoding gives a valid value, or NaN if t is not finite. */
void orw_column_encode(const orw_column_type *type, float value, double *t);
float orw_column_decode(const orw_column_type *type, const double *t);
/* Adapts the encoding to a column x[count] of valid values, and finds its standardisation. Scale 0: it is constant. */
void orw_column_fit(orw_column_type *type, int count, const float *x, double *mean, double *scale);
/* The valid values form ascending intervals: each level, or zero and the range on either side of it, or one range.
 * False: this one is empty. */
int orw_column_intervals(const orw_column_type *type);
bool orw_column_interval(const orw_column_type *type, int k, double *low, double *high);
/* Of a type of width 1: where t lies on a scale on which interval k is at k; and its value before it is made valid. */
double orw_column_position(const orw_column_type *type, double t);
double orw_column_unrounded(const orw_column_type *type, double t);

/* ---- type_text.c */

const char *orw_column_label(const orw_column_type *type, float value); /* NULL: it has none */
/* These append "integer log" or "category"; "1..365" or "oak|steel"; and both. */
void orw_column_describe_kind(const orw_column_type *type, char *text, size_t capacity);
void orw_column_describe_values(const orw_column_type *type, char *text, size_t capacity);
void orw_column_describe(const orw_column_type *type, char *text, size_t capacity);
json_t *orw_column_to_json(const orw_column_type *type); /* NULL: no memory */
bool orw_column_from_json(json_t *json, orw_column_type *type);

/* ---- infer.c: of a column x[count] */

/* Sets the kind, log and zeros that its numbers suggest. It is sorted. */
void orw_column_infer(int count, const float *x, orw_column_type *type);
/* Sets the bounds or values for the type's kind. It is sorted. False: it has too many values for that kind. */
bool orw_column_set_domain(int count, const float *x, orw_column_type *type);
/* What suggests that it is an identifier, to follow its name in a sentence; NULL: nothing. *likely: more than not. */
const char *orw_column_identifier_sign(const char *name, bool first_column, int count, const float *x,
                                       const float *sorted, bool *likely);

#endif
