/* dataset.h - data sets of images and of rows alike. */
#ifndef ORW_DATA_DATASET_H
#define ORW_DATA_DATASET_H

#include "data.h"

/* A data set without pixels, of height and width 1, whose channels are the columns. orw_dataset_image gives a row;
 * orw_dataset_hold_out and orw_dataset_destroy work as on any other. */
typedef struct orw_tabular {
    orw_dataset set;
    float *rows; /* [set.count, set.channels], in the user's units */
    struct orw_columns *columns;
    const struct orw_column_methods *methods;
} orw_tabular;
const orw_tabular *orw_tabular_of(const orw_dataset *dataset); /* NULL of images, and of NULL */

/* What a data set asks of its columns, which the module table defines. */
typedef struct orw_column_methods {
    const char *(*text)(const struct orw_columns *columns);
    int (*varying)(const struct orw_columns *columns);
    void (*standardise)(const struct orw_columns *columns, int count, const float *rows, float *z);
    orw_status (*parse)(const char *text, struct orw_columns **columns);
    void (*destroy)(struct orw_columns **columns);
    void (*log)(const orw_tabular *table);
} orw_column_methods;

/* An empty data set, for orw_dataset_destroy; NULL: no memory. It has room for an orw_tabular, since images of 1 x 1
 * look like a table until they have their pixels. */
orw_dataset *orw_dataset_allocate(void);
/* Sample i as metrics see it: an image's pixels, or a standardised row. */
size_t orw_dataset_vector_size(const orw_dataset *dataset);
void orw_dataset_vector(const orw_dataset *dataset, int i, float *x);

#endif
