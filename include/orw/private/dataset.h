/* dataset.h - data sets of images and of rows alike, and arrays in the place of rows. */
#ifndef ORW_PRIVATE_DATASET_H
#define ORW_PRIVATE_DATASET_H

#include "orw/data.h"
#include "orw/tabular.h"

/* An empty data set, for orw_dataset_destroy; NULL: no memory. It has room for an orw_tabular, since images of 1 x 1
 * look like a table until they have their pixels. */
orw_dataset *orw_dataset_allocate(void);
/* Sample i as metrics see it: an image's pixels, or a standardised row. */
size_t orw_dataset_vector_size(const orw_dataset *dataset);
void orw_dataset_vector(const orw_dataset *dataset, int i, float *x);

/* Samples that are arrays are written and read as an orw_sheet, with one in each row, in C order. Their orw_columns
 * have a shape in place of named columns: `count` is 0, and `text` is such as {"shape":[2,24]}. */
enum { ORW_ARRAY_RANK = 6, ORW_ARRAY_VALUES = 1 << 30 }; /* at most */
typedef struct orw_array_shape {
    int rank, size[ORW_ARRAY_RANK];
} orw_array_shape;
orw_status orw_columns_of_array(const char *shape, orw_columns **columns); /* "2,24"; else ORW_ERR_INPUT */
const orw_array_shape *orw_columns_shape(const orw_columns *columns);      /* NULL: those of a table */
size_t orw_columns_width(const orw_columns *columns);                      /* numbers in a row, of either kind */
const double *orw_sheet_extra(const orw_sheet *sheet, const char *name);   /* NULL: it has none of that name */

#endif
