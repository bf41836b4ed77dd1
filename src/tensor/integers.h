/* integers.h - operands of products in 16-bit integers.
 *
 * Each row of the left operand, and each column of the right one, is scaled to a Euclidean length of at most
 * ORW_INTEGER_LENGTH and rounded. Every number then fits 16 bits, and by Cauchy-Schwarz every sum fits 32, where it is
 * exact in any order. A result is its sum times both scales, so a NaN or an infinity spreads through the scale.
 * Lengths beyond 1e19 count as infinite, and those below 1e-16 keep fewer bits.
 *
 * Summed numbers k and k + 16 of every 32 are a *pair*, which takes the place of one float. Rows lie as [row][pair],
 * columns as [panel][pair][column of the panel]. */
#ifndef ORW_TENSOR_INTEGERS_H
#define ORW_TENSOR_INTEGERS_H

#include <stddef.h>

#define ORW_INTEGER_LENGTH 32700.0f
enum { ORW_PANELS = 64 };        /* columns that are whole panels for every instruction set */
enum { ORW_MOST_ACROSS = 1024 }; /* summed numbers, where rows become columns */

static inline int orw_pairs(int summed) {
    return summed / 32 * 16 + (summed % 32 < 16 ? summed % 32 : 16);
}

/* Number (i, j) is x[i * row + j / 16 * block + j % 16]. */
struct orw_matrix {
    const void *x;
    bool half; /* bfloat16, not float32 */
    size_t row, block;
    int rows, columns;
};

/* c = initial + a b, or c += a b. c lies like an orw_matrix. */
struct orw_integer_product {
    const float *a, *b;
    size_t a_row; /* pairs between rows; 0: they were rounded as columns, in panels of 16 */
    const float *a_scales, *b_scales;
    size_t a_scale_step;
    int rows, pairs, columns;
    const float *initial; /* [columns]; NULL: zeros */
    bool add;
    float *c;
    size_t c_row, c_block;
    struct orw_matrix coming; /* plain rows that are rounded next, to be prefetched meanwhile; may have none */
};

#endif
