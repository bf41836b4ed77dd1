/* h5_half.h - numbers of two bytes in HDF5. Private to src/store. */
#ifndef ORW_STORE_H5_HALF_H
#define ORW_STORE_H5_HALF_H

#include "store.h"

const char *orw_h5_half(hid_t type);      /* "BF16", "F16"; NULL: another type */
hid_t orw_h5_half_type(const char *name); /* of one of these names; the caller closes it. Negative: HDF5 refused */

#endif
