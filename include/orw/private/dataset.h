/* dataset.h - data sets of images and of rows alike. */
#ifndef ORW_PRIVATE_DATASET_H
#define ORW_PRIVATE_DATASET_H

#include "orw/data.h"

/* An empty data set, for orw_dataset_destroy; NULL: no memory. It has room for an orw_tabular, since images of 1 x 1
 * look like a table until they have their pixels. */
orw_dataset *orw_dataset_allocate(void);
/* Sample i as metrics see it: an image's pixels, or a standardised row. */
size_t orw_dataset_vector_size(const orw_dataset *dataset);
void orw_dataset_vector(const orw_dataset *dataset, int i, float *x);

#endif
