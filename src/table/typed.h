/* typed.h - a table with typed columns while it is read. Private to data. */
#ifndef ORW_DATA_TYPED_H
#define ORW_DATA_TYPED_H

#include "base/local.h"
#include "table.h"

/* ---- settings.c: data.types and data.fix */

bool orw_types_are_asked(const orw_config *config);
/* The keys as JSON, which a model keeps; and whether they agree with those of the model that the key `of` names. */
json_t *orw_types_settings(const orw_config *config);
orw_status orw_types_check_settings(const orw_config *config, const orw_columns *known, const char *of);
orw_status orw_types_check_word(char *type); /* what follows COLUMN= in data.types */
/* Makes draft->typed, if types are asked for or known, once the columns have names. */
orw_status orw_draft_declare_types(orw_table_draft *draft);
/* Narrows the columns' types by data.fix. */
orw_status orw_draft_constrain(orw_table_draft *draft);

/* For a column whose type was guessed: what is the matter with it, and the `type` that would do what is said next. */
void orw_draft_warn_of_guess(const orw_table_draft *draft, const orw_typed_column *column, const char *matter,
                             const char *type, const char *effect);

/* ---- survey.c: all cells of a text are seen before any becomes a number */

orw_status orw_survey_add(orw_survey *survey, const char *cell);
/* Decides whether a column is read as text, as numbers, or as numbers with a unit. `numeric`: it is mostly numbers. */
orw_status orw_survey_finish(const orw_table_draft *draft, orw_typed_column *column, bool numeric);
void orw_survey_warn_of_levels(const orw_table_draft *draft, const orw_typed_column *column); /* 3.1 beside 3.10 */

/* ---- constraint.c */

/* Records one item of data.fix. `relation` is '=', or '<' and '>' for <= and >=. */
orw_status orw_constraint_add(orw_typed_column *column, char relation, char *value);
orw_status orw_constraint_apply(const orw_table_draft *draft, orw_typed_column *column);

/* ---- category.c: columns of text */

/* Puts the number of a cell's text into the last row. */
orw_status orw_draft_put_text(orw_table_draft *draft, int place, const char *cell, int line);
/* Decides the kind of such a column, and renumbers its x[rows] in the order of the labels. */
orw_status orw_category_finish(const orw_table_draft *draft, orw_typed_column *column, float *x);

/* ---- totals_find.c */

/* Sets draft->totals, once the columns have their types and before any row is changed. */
orw_status orw_draft_find_totals(orw_table_draft *draft);

/* ---- describe.c */

orw_column_type orw_column_shown_type(const orw_columns *columns, int c); /* with its only value, if it is constant */
char *orw_columns_describe_one(const orw_columns *columns, int c, char text[ORW_FORMATTED]);
#define DESCRIBED(columns, c) orw_columns_describe_one(columns, c, (char[ORW_FORMATTED]){""})

/* ---- typed.c */

/* After orw_draft_finish: leaves out identifiers, makes the rows meet data.fix, and gives the table typed columns. */
orw_status orw_draft_apply_types(orw_table_draft *draft);

#endif
