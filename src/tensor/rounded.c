/* rounded.c - products of bfloat16 on any CPU: operands are rounded where they are packed, and multiplied in float32,
 * where a product of two of them is exact. What differs from products in hardware is the order of the sums. */
#include "kernels.h"

/* Of float32, in the instruction set that is in use. */
static const struct orw_kernels *plain(void) {
    return orw_kernels();
}

static size_t whole(int count, int unit) {
    return (size_t)((count + unit - 1) / unit * unit);
}

/* ---- convolution ---- */

static void block_image(const float *image, int height, int width, int channels, float *blocked) {
    plain()->block_image(image, height, width, channels, blocked);
    plain()->round(blocked, (size_t)orw_blocks(channels) * orw_blocked_plane(height, width));
}

static void pack_weights(const struct orw_weight_order *order, const float *weights, float *packed) {
    plain()->pack_weights(order, weights, packed);
    plain()->round(packed, plain()->packed_count(order->taps, order->summed, order->outputs));
}

/* ---- rows ---- */

static void block_rows(const float *x, size_t step, int rows, int columns, float factor, float *blocked) {
    plain()->block_rows(x, step, rows, columns, factor, blocked);
    plain()->round(blocked, (size_t)rows * whole(columns, ORW_BLOCK));
}

static void pack_rows(const float *x, size_t step, int rows, int columns, float *packed) {
    plain()->pack_rows(x, step, rows, columns, packed);
    plain()->round(packed, whole(rows, ORW_BLOCK) * whole(columns, plain()->width));
}

static void pack_columns(const float *x, size_t step, int rows, int columns, float *packed) {
    plain()->pack_columns(x, step, rows, columns, packed);
    plain()->round(packed, whole(rows, ORW_BLOCK) * whole(columns, ORW_BLOCK));
}

/* Probabilities are summed as they are and multiplied rounded. */
static void softmax_online(float *scores, int rows, int keys, float *largest, float *sum, float *correction) {
    plain()->softmax_online(scores, rows, keys, largest, sum, correction);
    plain()->round(scores, (size_t)rows * whole(keys, ORW_BLOCK));
}

static void softmax_backward(float *scores, float *dp, int rows, int keys, const float *log_sum, const float *delta) {
    const size_t count = (size_t)rows * whole(keys, ORW_BLOCK);
    plain()->softmax_backward(scores, dp, rows, keys, log_sum, delta);
    plain()->round(scores, count);
    plain()->round(dp, count);
}

struct orw_kernels orw_kernels_rounded(const struct orw_kernels *kernels) {
    struct orw_kernels rounded = *kernels;
    rounded.block_image = block_image;
    rounded.pack_weights = pack_weights;
    rounded.block_rows = block_rows;
    rounded.pack_rows = pack_rows;
    rounded.pack_columns = pack_columns;
    rounded.softmax_online = softmax_online;
    rounded.softmax_backward = softmax_backward;
    return rounded;
}
