/* gate.h - what an undamaged file may hold. Private to src/store. */
#ifndef ORW_STORE_GATE_H
#define ORW_STORE_GATE_H

#include "store.h"

enum { ORW_H5_RANK = 8, ORW_H5_NAME = 256, ORW_H5_TEXT = 1 << 20 };

/* Whether a file holds nothing but what the suite writes: hard links to data sets and to groups of data sets; data sets
 * of the suite's types, in the file itself, unfiltered, whose storage is what their shape says; texts as attributes.
 * Everything together fits into the file: what is read later may be allocated. */
orw_status orw_h5_gate(hid_t file, const char *path);

#endif
