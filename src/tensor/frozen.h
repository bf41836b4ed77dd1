/* frozen.h - operators for networks that never learn. Their matrices are laid out for the kernels once, not at every
 * call. Forward only, on a tape that does not record; errors are sticky, as in tensor/tensor.h. A
 * sample's result does not depend on the samples beside it. Not collective. */
#ifndef ORW_TENSOR_FROZEN_H
#define ORW_TENSOR_FROZEN_H

#include "tensor.h"

typedef struct orw_frozen {
    int outputs, inputs; /* N, K */
    float *numbers;      /* [orw_frozen_count], the caller's; in an order that holds for this CPU's kernels alone */
    orw_type precision;  /* ORW_INT16; any other means float32 */
} orw_frozen;
size_t orw_frozen_count(int outputs, int inputs, orw_type precision);
void orw_frozen_fill(const orw_frozen *layer, const float *w, const float *b); /* w[N,K], b[N] */

typedef enum orw_activation {
    ORW_ACTIVATION_NONE,
    ORW_ACTIVATION_GELU,       /* x Phi(x) */
    ORW_ACTIVATION_GELU_TANH,  /* orw_gelu */
    ORW_ACTIVATION_GELU_QUICK, /* x sigmoid(1.702 x) */
    ORW_ACTIVATION_SILU
} orw_activation;

/* activation(x W^T + b). x[B,T,K] -> [B,T,N]. */
orw_tensor *orw_frozen_linear(orw_tape *tape, const orw_tensor *x, const orw_frozen *layer, orw_activation activation);
/* LayerNorm over the last index; affine[2,D]: its weight, then its bias. */
orw_tensor *orw_frozen_norm(orw_tape *tape, const orw_tensor *x, const float *affine, float eps);
/* Attention a query at a time, which suits few of them. Queries are the first `width` channels of q[B,Q,..], keys and
 * values the last 2 `width` of kv[B,T,..] -> [B,Q,width]. `causal`: query i sees keys 0 to i. */
orw_tensor *orw_frozen_attention(orw_tape *tape, const orw_tensor *q, const orw_tensor *kv, int width, int heads,
                                 bool causal);

#endif
