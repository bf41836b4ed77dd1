/* tabular.h - tables of numbers as data: a sample is a row. Rewards and files get it in the user's units, as an image
 * of 1 x 1 x columns. The flow and the metrics see the columns that vary, standardised. Nothing here is collective. */
#ifndef ORW_TABLE_TABULAR_H
#define ORW_TABLE_TABULAR_H

#include "data/dataset.h"

/* ---------------------------------------------------------------- columns --------------------------------------- */

enum { ORW_MOST_COLUMNS = 4000, ORW_COLUMN_NAME = 100 }; /* bytes of a name, at most */

enum { ORW_ARRAY_RANK = 6, ORW_ARRAY_VALUES = 1 << 30 }; /* at most */
typedef struct orw_array_shape {
    int rank, size[ORW_ARRAY_RANK];
} orw_array_shape;

/* All that turns a flow's sample into a row. Read-only; everything in it is its own. */
typedef struct orw_columns {
    int count, varying;       /* varying: those whose scale is not 0 */
    const char **names;       /* [count] */
    double *mean, *scale;     /* [count]; a constant column has scale 0 */
    const char *class_column; /* its name; NULL: there is none */
    int classes;
    const char **class_names; /* [classes]; classes 0: they go by number */
    char *text;               /* all of this as JSON, as files carry it: equal columns have equal texts */
    /* The rest is for this module alone. */
    struct json_t *json;
    struct orw_column_type *types; /* [count]; NULL: they have none */
    struct orw_totals *totals;     /* never NULL */
    orw_array_shape shape;         /* of rank 0 for a table */
} orw_columns;
/* ORW_ERR_INPUT where the text is not such a one. */
orw_status orw_columns_parse(const char *text, orw_columns **columns);
void orw_columns_destroy(orw_columns **columns);
/* z[count, varying] of rows[count, columns], in place only without data.types; and back, into other memory. */
void orw_columns_standardise(const orw_columns *columns, int count, const float *rows, float *z);
void orw_columns_restore(const orw_columns *columns, int count, const float *z, float *rows);

/* ---------------------------------------------------------------- data sets ------------------------------------- */

extern const orw_option orw_tabular_options[]; /* how a file is read: data.columns, data.header, .. */
bool orw_tabular_is_named(const char *name);   /* does it begin with "table:"? */
/* table:FILE (CSV, TSV, .npy, .npz), table:FILE.npz:/ARRAY or table:FILE.h5:/SET, by these keys of `config`.
 * ORW_ERR_INPUT names the line and the column of what is no number. */
orw_status orw_tabular_open(const char *name, const orw_config *config, orw_dataset **dataset);
/* ORW_ERR_INPUT where one of these keys is given although the data set `name` is no table. */
orw_status orw_tabular_check_keys(const orw_config *config, const char *name);

/* ---------------------------------------------------------------- writing --------------------------------------- */

/* Rows on their way out, with a class and further numbers for each; borrowed. */
typedef struct orw_sheet {
    const orw_columns *columns;
    int count;
    const float *rows;    /* [count, columns] */
    const float *classes; /* [count]; NULL: none */
    int extras;
    const char *const *extra_names; /* [extras], "reward" */
    const double *const *extra;     /* [extras][count] */
} orw_sheet;
/* A header and the rows. Numbers have the fewest digits that read back as the same float32, or as the same double where
 * they are no float32. A text that a spreadsheet would take for a formula gets an apostrophe in front, which
 * orw_tabular_open takes off. */
void orw_sheet_print(const orw_sheet *sheet, char separator, char decimal, FILE *out);
bool orw_sheet_takes(const char *path); /* NAME.csv, NAME.tsv or NAME.npy */
/* Written aside and renamed. NAME.npy is float32 [count, columns] and nothing else. With `decimal_comma` NAME.csv has
 * semicolons. */
orw_status orw_sheet_write(const orw_sheet *sheet, const char *path, bool decimal_comma);

/* Samples that are arrays are written and read as an orw_sheet, with one in each row, in C order. Their orw_columns
 * have a shape in place of named columns: `count` is 0, and `text` is such as {"shape":[2,24]}. */
orw_status orw_columns_of_array(const char *shape, orw_columns **columns); /* "2,24"; else ORW_ERR_INPUT */
const orw_array_shape *orw_columns_shape(const orw_columns *columns);      /* NULL: those of a table */
size_t orw_columns_width(const orw_columns *columns);                      /* numbers in a row, of either kind */
const double *orw_sheet_extra(const orw_sheet *sheet, const char *name);   /* NULL: it has none of that name */

#endif
