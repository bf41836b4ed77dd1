/* scale.c - a number for each sample, applied to all its pixels. */
#include "model/diffusion.h"
#include "unet2d.h"

orw_tensor *orw_broadcast_samples(orw_tape *tape, const orw_tensor *x, const float *value) {
    orw_tensor *y = x ? orw_tape_tensor(tape, x->rank, x->shape) : NULL;
    if (!y) return NULL;
    const size_t batch = (size_t)x->shape[0], D = orw_tensor_count(x) / batch;
    for (size_t i = 0; i < batch; i++)
        for (size_t k = 0; k < D; k++) y->data[i * D + k] = value[i];
    return y;
}

orw_tensor *orw_scale_samples(orw_tape *tape, orw_tensor *x, const float *factor) {
    return orw_multiply(tape, x, orw_broadcast_samples(tape, x, factor));
}
