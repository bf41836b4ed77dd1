/* fold.h - a network for many passes with the same weights, in which layers that follow each other without an
 * activation are multiplied beforehand. Its results differ from the network's by rounding. */
#ifndef ORW_MODEL_FOLD_H
#define ORW_MODEL_FOLD_H

#include "model.h"

/* *folded stands for `network` with these values[P], in passes that are not recorded. It borrows from `network`, and is
 * released with free(). It is NULL where nothing is gained, which depends on the network's description and precision
 * alone. Begins the tape anew. Not collective. */
orw_status orw_network_fold(const orw_network *network, float *values, orw_tape *tape, orw_network **folded);

#endif
