/* typed.h - a table with typed columns while it is read. Private to data. */
#ifndef ORW_DATA_TYPED_H
#define ORW_DATA_TYPED_H

#include "table.h"

/* ---- settings.c: data.types and data.fix */

bool orw_types_are_asked(const orw_config *config);
/* The keys as JSON, which a model keeps; and whether they agree with those of the model that the key `of` names. */
json_t *orw_types_settings(const orw_config *config);
orw_status orw_types_check_settings(const orw_config *config, const orw_columns *known, const char *of);
/* Makes draft->typed, if types are asked for or known, once the columns have names. numeric[width] says which of them
 * mostly hold numbers; NULL: the file holds no text. */
orw_status orw_draft_declare_types(orw_table_draft *draft, const bool *numeric);
/* Narrows the columns' types by data.fix. */
orw_status orw_draft_constrain(orw_table_draft *draft);

/* ---- constraint.c */

/* Records one item of data.fix. `relation` is '=', or '<' and '>' for <= and >=. */
orw_status orw_constraint_add(orw_typed_column *column, char relation, char *value);
orw_status orw_constraint_apply(orw_typed_column *column);

/* ---- category.c: columns of text */

/* Puts the number of a cell's text into the last row. */
orw_status orw_draft_put_text(orw_table_draft *draft, int place, const char *cell, int line);
/* Decides the kind of such a column, and renumbers its x[rows] in the order of the labels. */
orw_status orw_category_finish(const orw_table_draft *draft, orw_typed_column *column, float *x);

/* ---- typed.c */

/* After orw_draft_finish: leaves out identifiers, makes the rows meet data.fix, and gives the table typed columns. */
orw_status orw_draft_apply_types(orw_table_draft *draft);

#endif
