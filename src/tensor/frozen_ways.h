/* frozen_ways.h - private: the ways to lay out a frozen layer and multiply by it. */
#ifndef ORW_TENSOR_FROZEN_WAYS_H
#define ORW_TENSOR_FROZEN_WAYS_H

#include "frozen.h"

typedef struct orw_frozen_way {
    size_t (*count)(int outputs, int inputs);
    void (*fill)(const orw_frozen *layer, const float *w, const float *b);
    /* y[rows, N] = x[rows, K] W^T + b, any extents. Failures are the tape's. */
    void (*multiply)(orw_tape *tape, const orw_frozen *layer, const float *x, int rows, float *y);
} orw_frozen_way;

/* NULL unless the CPU is AMD's and its AVX-512 is in use. */
const orw_frozen_way *orw_frozen_paired(void);
extern const orw_frozen_way orw_frozen_integers;

#endif
