/* emulated.h - the kernels on VDPBF16PS and TDPBF16PS with the instructions written in C: what they compute on CPUs
 * that have them, on any. */
#ifndef ORW_TESTS_TENSOR_EMULATED_H
#define ORW_TESTS_TENSOR_EMULATED_H

#define ORW_EMULATED
#include "tensor/amx.c"
#include "tensor/bfloat16.c"

/* From now on bfloat16's products are theirs in this process; false: operands are packed in other vectors here. */
static inline bool emulate(bool tiles) {
    struct orw_kernels *kernels = (struct orw_kernels *)orw_kernels_in(ORW_BF16); /* no constant: it was put together */
    if (kernels->width != LINE) return false;
    kernels->convolve = tiles ? convolve_tiles : convolve;
    kernels->convolve_weights = tiles ? convolve_weights_tiles : convolve_weights;
    return true;
}

#endif
