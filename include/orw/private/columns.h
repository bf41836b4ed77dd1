/* columns.h - typed columns of a table (docs/tables.md). With types, orw_columns_restore gives only valid rows, and a
 * category may take several of the `varying` numbers. */
#ifndef ORW_PRIVATE_COLUMNS_H
#define ORW_PRIVATE_COLUMNS_H

#include "orw/tabular.h"

extern const orw_option orw_column_type_options[]; /* data.types, data.fix */

bool orw_columns_are_typed(const orw_columns *columns);
void orw_columns_log_types(const orw_columns *columns); /* a line for each, if they are typed */
/* Numbers [first, first + width) of one z[varying], after it has been decoded to a valid row and encoded again. Without
 * types they are copied. */
void orw_columns_quantise(const orw_columns *columns, const float *z, size_t first, size_t width, float *out);

#endif
