/* table.h - what the readers of tables share. Private to the module. */
#ifndef ORW_TABLE_TABLE_H
#define ORW_TABLE_TABLE_H

#include <string.h>

#include "base/textfile.h"
#include "data/sets.h"
#include "type.h"

#define ORW_FORMULA_SIGNS "=+-@" /* what a spreadsheet's formula may begin with */

/* A text without the apostrophe that keeps it from being a formula. */
static inline const char *orw_without_guard(const char *text) {
    return text + (*text == '\'' && text[1] && strchr(ORW_FORMULA_SIGNS, text[1]));
}

/* ---- columns.c */

/* Of a data set's channels and classes. */
orw_status orw_columns_make(const orw_dataset *of, const char *const *names, const double *mean, const double *scale,
                            const char *class_column, orw_columns **columns);

/* ---- schema.c */

/* Appends the types and totals of typed columns that `before` does not have. */
void orw_columns_describe_changes(const orw_columns *columns, const orw_columns *before, char *text, size_t capacity);

/* ---- number.c */

typedef enum orw_decimal { ORW_POINT, ORW_COMMA, ORW_EITHER } orw_decimal;
/* Is the cell a number with this decimal mark? The other mark, a blank or an apostrophe may part thousands. */
bool orw_number_read(const char *cell, orw_decimal mark, double *value);
bool orw_is_number(const char *cell);                                  /* with either */
bool orw_cell_read(const char *cell, orw_decimal mark, double *value); /* also a percentage: 5% is 0.05 */
bool orw_is_number_or_percentage(const char *cell);
char *orw_number_swap_marks(char *text); /* points and commas, in place */
/* As files have it: with the fewest digits that read back as the same float32. */
char *orw_number_text(double value, char text[ORW_REAL_CHARACTERS + 1]);
#define ORW_NUMBER_TEXT(value) orw_number_text(value, (char[ORW_REAL_CHARACTERS + 1]){""})

/* ---- unit.c */

enum { ORW_QUANTITY_TEXT = 64 };
typedef struct orw_quantity {
    char number[ORW_QUANTITY_TEXT], unit[ORW_QUANTITY_TEXT];
    bool known; /* the unit is a usual one, and unlikely to be the end of a name such as 316L */
} orw_quantity;
/* Is the cell a number with a unit or a currency, as "12.5 mm" or "$3.20", unlike "12.5", "17.png" or "0017A"? */
bool orw_quantity_read(const char *cell, orw_quantity *quantity);

/* ---- type_text.c, write.c */

enum { ORW_SHORT_TEXT = 64 };
char *orw_text_shortened(const char *text, char shortened[ORW_SHORT_TEXT]); /* for messages */
#define ORW_SHORTENED(text) orw_text_shortened(text, (char[ORW_SHORT_TEXT]){""})
void orw_cell_print(const char *text, char separator, FILE *out); /* quoted and guarded where it has to be */
void orw_sheet_print_mark(const orw_columns *columns, FILE *out); /* the byte order mark, if they need one */

/* ---- preamble.c */

void orw_preamble_simplify(char *text);

/* ---- header.c */

/* Where a header has more words than there are columns, drops a leading comment sign and joins words into names, in
 * place. False: it still has too many. */
bool orw_header_fit(orw_rows *row, int columns);
bool orw_header_is_note(const char *name); /* of a last column that rows may leave off */
bool orw_header_is_unit(const char *word); /* one that is hardly ever a name */
bool orw_header_is_units(const orw_rows *row);
/* Does a separator seem to stand inside a name, as in "f(x,y)" or "stress, max"? The cells point into one line. */
bool orw_header_looks_split(char *const *cells, int count);

/* ---- layout.c: where a text's header and numbers stand */

typedef struct orw_layout_of_text {
    char separator;                 /* a blank: any number of them */
    int header, first;              /* lines: of the names (0: there are none), and from which on rows are data */
    int width;                      /* cells of the first row of data */
    int widest;                     /* cells of the longest row of numbers, empty ones included */
    bool row_names;                 /* rows begin with a name, for which the header has no cell */
    int numeric;                    /* columns that mostly hold numbers */
    bool numbers[ORW_ROW_CELLS];    /* which these are */
    bool quantities[ORW_ROW_CELLS]; /* columns that mostly hold numbers or percentages */
    bool percentages;               /* they count as numbers, for lack of others; otherwise "5%" may be a name */
    bool filled[ORW_ROW_CELLS];     /* columns that hold anything, in rows of data */
} orw_layout_of_text;
/* By the text's first lines, and by data.header and data.decimal. Where blanks separate cells, tabs become blanks.
 * A `typed` table may be all text. */
orw_status orw_layout_find(const char *path, char *text, const orw_config *config, bool typed,
                           orw_layout_of_text *layout);
/* As orw_rows_next. Cells that a short row lacks are NULL, up to `width`; empty ones are "". */
bool orw_layout_next(orw_rows *row, int width);
/* The cells of a row that was read with this `width`, with the empty ones at its end. */
int orw_layout_cells(const orw_rows *row, int width);
/* In how many of the numeric columns does the row have a number? */
int orw_layout_numbers(const orw_layout_of_text *layout, const orw_rows *row);

/* ---- build.c: a table while it is read */

enum { ORW_STATISTICS = 8 };
typedef struct orw_summary_label { /* the first cell that names a kind of statistic, "Total" before others; how many do
                                    */
    char text[80];
    int line, row, count;
    bool is_class;
} orw_summary_label;

typedef struct orw_constraint {
    float low, high; /* NaN: none */
    int count;
    float values[ORW_MOST_LEVELS]; /* ascending */
} orw_constraint;

/* What the cells of a column look like as text. */
typedef struct orw_survey {
    int cells, numbers, zeros, quantities;
    int digits;                    /* cells that have nothing else */
    bool mixed_units;              /* of the quantities */
    orw_quantity first;            /* of them */
    bool has_odd;                  /* a cell that is neither zero nor a quantity with the first one's unit */
    char odd[ORW_SHORT_TEXT];      /* the first such cell */
    char padded[ORW_SHORT_TEXT];   /* the first of digits alone with a leading zero; "": none */
    char too_long[ORW_SHORT_TEXT]; /* likewise, with digits that float32 loses */
    json_t *texts;                 /* the set of the first ORW_MOST_LEVELS + 1 different numbers */
} orw_survey;

typedef struct orw_typed_column {
    const char *name;
    orw_column_type type;
    bool declared;  /* its kind is given, not inferred */
    bool inherited; /* its whole type is that of a known column */
    bool unbound;   /* it is no part of a total: `free` in data.types */
    orw_survey survey;
    bool has_unit;         /* which is taken off its numbers */
    json_t *codes;         /* the number of each text; NULL: it is read as numbers */
    const char *free_text; /* why its texts cannot be categories; NULL: they can */
    json_t *labels;        /* owns the type's labels or spellings */
    orw_constraint constraint;
} orw_typed_column;

enum { ORW_LEFT_OUT = -1, ORW_CLASS = -2, ORW_SCORE = -3 };
typedef struct orw_table_draft {
    const char *path;
    const orw_config *config;
    orw_tabular *table;
    int width;            /* columns of the file */
    char **names;         /* [width]; "": it has none, and is left out */
    int *place;           /* [width]: among the table's columns, or one of the three above */
    int class_at;         /* among the file's; -1: none */
    int capacity;         /* rows */
    double *least, *most; /* [columns], before they are rounded to float32 */
    orw_summary_label statistics[ORW_STATISTICS];
    orw_decimal mark;         /* once a text has been read */
    const orw_columns *known; /* typed columns that the table is read as; may be NULL */
    orw_typed_column *typed;  /* by place, with room for `width`; NULL: the columns have no types */
    json_t *totals;           /* as totals.h describes them; NULL: none */
    json_t *guesses;          /* collects the warnings of guesses; NULL: they are printed at once */
    const char *score_column; /* NULL: none */
    double *scores;           /* [rows]; NaN: a row has none */
} orw_table_draft;
void orw_draft_clear(orw_table_draft *draft);
/* The file's columns, of which the keys choose. `names` NULL: x0, x1, ..; `filled` (may be NULL) then says which
 * count. */
orw_status orw_draft_name(orw_table_draft *draft, int width, char *const *names, const bool *filled);
/* The file's column that `key` means by a word. */
orw_status orw_draft_find(const orw_table_draft *draft, const char *key, const char *word, int *column);
orw_status orw_draft_add_row(orw_table_draft *draft);
/* False: float32 has no such number. */
bool orw_draft_put(orw_table_draft *draft, int row, int place, double value);
/* Standardisation and digest, once rows and labels are there. */
orw_status orw_draft_finish(orw_table_draft *draft);
void orw_draft_warn(const orw_table_draft *draft); /* then: of columns that count rows, or that float32 blurs */

/* ---- scores.c */

/* Replaces the list by the rows that have a score. Equal rows come once, with their mean. */
orw_status orw_draft_list_scores(const orw_table_draft *draft, orw_score_list *list);

/* ---- summary.c */

/* Looks at a cell of the last row that is left out, or is its class. */
void orw_summary_note(orw_table_draft *draft, const char *cell, int line, bool is_class);
/* Refuses rows of statistics, or warns of them. The table has its columns. */
orw_status orw_summary_check(const orw_table_draft *draft);

/* ---- text.c, array.c */

orw_status orw_draft_read_text(orw_table_draft *draft);
/* `inside`: "/NAME" of an array in the file; NULL: none is named. */
orw_status orw_draft_read_array(orw_table_draft *draft, bool hdf5, const char *inside);

#endif
