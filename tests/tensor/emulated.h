/* emulated.h - the kernels on TDPBF16PS with the instruction written in C: what they compute on CPUs that have it, on
 * any. */
#ifndef ORW_TESTS_TENSOR_EMULATED_H
#define ORW_TESTS_TENSOR_EMULATED_H

#define ORW_EMULATED
#include "tensor/amx.c"

/* From now on bfloat16's products are theirs in this process; false: operands are packed in other vectors here. */
static inline bool emulate(void) {
    struct orw_kernels *kernels = (struct orw_kernels *)orw_kernels_in(ORW_BF16); /* no constant: it was put together */
    if (kernels->width != LINE) return false;
    kernels->convolve = convolve_tiles;
    kernels->convolve_weights = convolve_weights_tiles;
    return true;
}

#endif
