/* deviation.h - the division of a layer norm, applied to other numbers than those that it measures. */
#ifndef ORW_TENSOR_DEVIATION_H
#define ORW_TENSOR_DEVIATION_H

#include "tensor.h"

/* Row by row (z, 1) / sqrt(variance of h + eps): z[B,K], h[B,D] -> [B,K+1]. No gradient flows through it. */
orw_tensor *orw_divide_by_deviation(orw_tape *tape, const orw_tensor *z, const orw_tensor *h, float eps);

#endif
