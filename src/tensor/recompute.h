/* recompute.h - what the backward pass makes again instead of keeping it: memory for time. First parts of a model, of
 * which nothing is kept but what they began with, then single results. */
#ifndef ORW_TENSOR_RECOMPUTE_H
#define ORW_TENSOR_RECOMPUTE_H

#include "tensor.h"

#define ORW_PART_TENSORS 4

/* Some operators, from `inputs` tensors to `outputs`. `run` may release what it is given, and must compute the same
 * whenever it is called until the next orw_tape_begin; out[i] begins as NULL and may stay so, but for the first. */
typedef struct orw_part {
    void (*run)(orw_tape *tape, const void *context, orw_tensor *const *in, orw_tensor **out);
    const void *context; /* `size` bytes, copied */
    size_t size;
    int inputs, outputs; /* at most ORW_PART_TENSORS */
    bool learns;         /* has parameters with gradients */
} orw_part;

/* run(in, out), with the same results and gradients, to the bit. Where the tape records, its activations are forgotten,
 * and computed a second time when the backward pass comes to them: a third more arithmetic, and memory for the
 * activations of one part instead of all. Failures are the tape's. Not collective. */
void orw_tape_recompute(orw_tape *tape, const orw_part *part, orw_tensor *const *in, orw_tensor **out);

/* orw_tape_release, but x is not kept for the backward pass if that can make it again cheaply, to the bit. For what
 * only operators (*) have seen, and orw_linear, _conv3x3, _group_norm, _attention as their first argument. What x was
 * made of must not have been discarded, even if that was an operator (*). */
void orw_tape_forget(orw_tape *tape, orw_tensor *x);
bool orw_tape_forgets(const orw_tensor *x); /* whether _forget would not keep it */

#endif
