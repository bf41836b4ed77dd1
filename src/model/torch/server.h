/* server.h - private: the Python process that answers this rank's passes (python/orw/passes.py). Arrays lie in shared
 * memory, and a request only says what to do with them. */
#ifndef ORW_MODEL_TORCH_SERVER_H
#define ORW_MODEL_TORCH_SERVER_H

#include "base/base.h"

/* The description of the open source, with its notes "about.*"; NULL: none is open. */
const orw_dictionary *orw_server_description(void);
orw_status orw_server_base_values(float *values);

typedef struct orw_server_batch {
    int count;
    size_t D;              /* numbers of one x */
    const float *x, *t;    /* [count, D], [count] */
    const int *conditions; /* [count], or NULL */
} orw_server_batch;

/* out[count, D]. With `record` the server keeps the pass until its backward pass, or until another one has the same
 * `out`. */
orw_status orw_server_forward(const orw_server_batch *batch, const float *values, bool record, float *out);
/* Adds the gradient of the parameters to grads[P], given gradient[count, D] of the pass into `out`. */
orw_status orw_server_backward(int count, size_t D, const float *values, const float *out, const float *gradient,
                               float *grads);
/* samples[count, size] of the batch's x. */
orw_status orw_server_decode(const orw_server_batch *batch, size_t size, float *samples);

#endif
