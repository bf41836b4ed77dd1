/* dataset.h - allocation of data sets. */
#ifndef ORW_PRIVATE_DATASET_H
#define ORW_PRIVATE_DATASET_H

#include "orw/data.h"

/* An empty data set, for orw_dataset_destroy; NULL: no memory. It has room for an orw_tabular, since images of 1 x 1
 * look like a table until they have their pixels. */
orw_dataset *orw_dataset_allocate(void);

#endif
