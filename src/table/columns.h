/* columns.h - typed columns of a table (docs/tables.md). With types, orw_columns_restore gives only valid rows, and a
 * category may take several of the `varying` numbers. */
#ifndef ORW_TABLE_COLUMNS_H
#define ORW_TABLE_COLUMNS_H

#include "data/data.h"
#include "tabular.h"

extern const orw_option orw_column_type_options[]; /* data.types, data.fix */

bool orw_columns_are_typed(const orw_columns *columns);
void orw_columns_log_types(const orw_columns *columns); /* a line for each and for each total, if they are typed */
/* Numbers [first, first + width) of one z[varying], after it has been decoded to a valid row and encoded again. Without
 * types they are copied. */
void orw_columns_quantise(const orw_columns *columns, const float *z, size_t first, size_t width, float *out);

/* A row as a point among which distances are taken: one-hot for any number of categories, and otherwise as in z. Each
 * column that varies adds about 2 to the squared distance of two rows. */
int orw_columns_feature_count(const orw_columns *columns);
void orw_columns_features(const orw_columns *columns, const float *row, float *features);
/* A valid row near `row`, or a copy of it. It takes a few values from `donor`, or has its numbers moved a little. With
 * `discrete` it takes only categories and levels. */
orw_status orw_columns_mutate(const orw_columns *columns, const float *row, const float *donor, bool discrete,
                              orw_stream *stream, float *mutant);

/* orw_tabular_open. `trained` (may be NULL) are the columns of the base model that the results have already. If that
 * was trained on this table with these keys, the table gets its schema. `scored` (may be NULL) receives data.scores. */
orw_status orw_tabular_open_trained(const char *name, const orw_config *config, const orw_columns *trained,
                                    orw_dataset **dataset, orw_score_list *scored);
/* As orw_images_load, of a table. `known` (may be NULL) are the columns of a model that the key `of` names: the table
 * must have their names, and takes their standardisation. Otherwise it is opened as above. */
orw_status orw_tabular_load(const orw_config *config, const orw_columns *known, const char *of,
                            const orw_columns *trained, orw_dictionary *about, orw_images *parts);

/* The data.types that `other` was made with, if every column that this value or that of `columns` names has the same
 * type in both; otherwise NULL. Borrowed. */
const char *orw_columns_confirmed_types(const orw_columns *columns, const orw_columns *other);

/* A schema file is a CSV with the columns `column`, `type` and `found`, and any of the user's. A type that is not the
 * one found is a correction. */
typedef struct orw_schema_corrections {
    char *types;                 /* the value of data.types with them; NULL: there are none */
    struct json_t *rows, *notes; /* private */
} orw_schema_corrections;
/* A missing file has none. A column that `types`, the value of data.types, names keeps that type, with a warning. */
orw_status orw_schema_read(const char *path, const char *encoding, const char *types,
                           orw_schema_corrections *corrections);
void orw_schema_corrections_clear(orw_schema_corrections *corrections);
/* Of typed columns. Corrected rows and the user's columns stay as they were read. */
orw_status orw_schema_write(const char *path, const orw_columns *columns, const orw_schema_corrections *corrections);

#endif
