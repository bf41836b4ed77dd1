/* extents.h - what those share that multiply in the convolution's kernels: convolution.c sums directly, winograd.c
 * has fewer products, attention.c and linear.c multiply blocks of rows. */
#ifndef ORW_TENSOR_EXTENTS_H
#define ORW_TENSOR_EXTENTS_H

#include "tape.h"

/* The extents of one call. */
struct extents {
    int images, height, width, channels; /* input; doubled: after upsampling */
    int rows, columns, outputs;          /* output */
    int stride;
    int ahead;    /* 1: stride 2 with the zeros behind the last row and column; 0: zeros all round */
    bool doubled; /* the input in memory has half the height and width, and is upsampled on the way */
    const struct orw_kernels *kernels;
};

static inline int orw_round_up(int count, int unit) {
    return (count + unit - 1) / unit * unit;
}

/* The size of the fewest parts of `count` that have at most `most`, a multiple of `unit`; the last may be smaller. */
static inline int orw_equal_parts(int count, int most, int unit) {
    const int parts = (count + most - 1) / most;
    return orw_round_up((count + parts - 1) / parts, unit);
}

/* Whether a layer is computed in integers: in a narrow one, rounding costs what the products save. */
static inline bool orw_integers_suit(const struct orw_kernels *kernels, int inputs, int outputs) {
    return kernels->operands == ORW_INT16 && inputs >= 32 && outputs >= 32;
}

/* Whether Winograd's algorithm is the faster one. Only the network's shapes decide, not the number of images, so that
 * an image's result does not depend on its company. */
bool orw_winograd_suits(const struct extents *e);
/* y = x * w + b; b may be NULL. False (sticky): no memory. */
bool orw_winograd_forward(orw_tape *tape, const struct extents *e, const float *x, const float *w, const float *b,
                          float *y);
/* dx (= or, with `add`, +=) and dw (+=) from dy; either may be NULL. */
bool orw_winograd_backward(orw_tape *tape, const struct extents *e, const float *x, const float *w, const float *dy,
                           float *dx, bool add, float *dw);

#endif
