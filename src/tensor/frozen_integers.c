/* frozen_integers.c - frozen layers in 16-bit integers (integers.h). The inputs are cut into parts, each of which has
 * its own scales. Behind the bias lie, part after part, the scales and the pairs of all outputs. */
#include <string.h>

#include "extents.h"
#include "frozen_ways.h"

enum { DEPTH = 768 }; /* inputs of a part at most */

static int smaller(int a, int b) {
    return a < b ? a : b;
}

static int depth_of(int inputs) {
    return orw_equal_parts(inputs, DEPTH, 2 * ORW_BLOCK);
}

/* Floats before the part that begins at input k. */
static size_t part_at(int outputs, int inputs, int k) {
    const int depth = depth_of(inputs);
    return (size_t)orw_round_up(outputs, ORW_PANELS) * (size_t)(1 + (k + depth - 1) / depth + orw_pairs(k));
}

static size_t count(int outputs, int inputs) {
    return part_at(outputs, inputs, inputs);
}

static void fill(const orw_frozen *layer, const float *w, const float *b) {
    const int N = layer->outputs, K = layer->inputs, depth = depth_of(K);
    memset(layer->numbers, 0, count(N, K) * sizeof(float));
    memcpy(layer->numbers, b, (size_t)N * sizeof *b);
    for (int k = 0; k < K; k += depth) {
        float *scales = layer->numbers + part_at(N, K, k);
        const struct orw_matrix m = {w + k, false, (size_t)K, ORW_BLOCK, N, smaller(depth, K - k)};
        orw_kernels()->round_rows_across(&m, scales + orw_round_up(N, ORW_PANELS), scales);
    }
}

static void multiply(orw_tape *tape, const orw_frozen *layer, const float *x, int rows, float *y) {
    const int N = layer->outputs, K = layer->inputs, depth = depth_of(K);
    const size_t step = (size_t)depth / 2 | ORW_BLOCK;
    float *pairs = orw_tape_floats(tape, (size_t)rows * step);
    float *scales = orw_tape_floats(tape, (size_t)rows);
    struct orw_integer_product product = {.a = pairs,
                                          .a_row = step,
                                          .a_scales = scales,
                                          .a_scale_step = 1,
                                          .rows = rows,
                                          .columns = N,
                                          .initial = layer->numbers,
                                          .c = y,
                                          .c_row = (size_t)N,
                                          .c_block = ORW_BLOCK};
    for (int k = 0; pairs && scales && k < K; k += depth) {
        const struct orw_matrix m = {x + k, false, (size_t)K, ORW_BLOCK, rows, smaller(depth, K - k)};
        orw_kernels()->round_rows(&m, pairs, step, scales);
        product.b_scales = layer->numbers + part_at(N, K, k);
        product.b = product.b_scales + orw_round_up(N, ORW_PANELS);
        product.pairs = orw_pairs(m.columns);
        product.add = k > 0;
        orw_kernels()->multiply_integers(&product);
    }
}

const orw_frozen_way orw_frozen_integers = {count, fill, multiply};
