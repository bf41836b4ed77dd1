/* dense.c - fully connected layers of small networks: y = x W + b with W stored inputs first, so that no operand of the
 * forward pass is packed. A network's layers follow each other in memory, so each product can prefetch for the next. */
#include <string.h>

#include "tape.h"

struct dense {
    struct node node;
    orw_tensor *x, *w, *b;
};

/* x[count] in the precision of the moment, as scratch where that is bfloat16. NULL (sticky): no memory. */
static const float *operand(orw_tape *tape, const float *x, size_t count) {
    if (!x || orw_tape_kernels(tape)->operands != ORW_BF16) return x;
    float *rounded = orw_tape_floats(tape, count);
    if (!rounded) return NULL;
    memcpy(rounded, x, count * sizeof *x);
    orw_kernels()->round(rounded, count);
    return rounded;
}

static size_t bytes_of(const orw_tensor *x) {
    return orw_tensor_count(x) * sizeof *x->data;
}

/* dx = or += dy W^T */
static void input_gradient(orw_tape *tape, const orw_tensor *w, const float *dy, int rows, float *dx, bool add) {
    const int inputs = w->shape[0], outputs = w->shape[1];
    const size_t padded = (size_t)orw_blocks(inputs) * ORW_BLOCK;
    const float *weights = operand(tape, w->data, orw_tensor_count(w));
    float *across = orw_tape_floats(tape, (size_t)outputs * padded);
    if (!weights || !across) return;
    orw_kernels()->transpose(weights, (size_t)outputs, inputs, outputs, across, padded);
    orw_kernels()->multiply_dense(&(struct orw_dense){.a = dy,
                                                      .a_row = (size_t)outputs,
                                                      .a_summed = 1,
                                                      .b = across,
                                                      .b_row = padded,
                                                      .rows = rows,
                                                      .summed = outputs,
                                                      .columns = inputs,
                                                      .add = add,
                                                      .c = dx,
                                                      .next = (uintptr_t)(w->grad ? w->grad : across),
                                                      .next_bytes = bytes_of(w)});
}

/* dw = or += x^T dy */
static void weight_gradient(const orw_tensor *w, const float *x, const float *dy, int rows, float *dw, bool add) {
    const int inputs = w->shape[0], outputs = w->shape[1];
    orw_kernels()->multiply_dense(&(struct orw_dense){.a = x,
                                                      .a_row = 1,
                                                      .a_summed = (size_t)inputs,
                                                      .b = dy,
                                                      .b_row = (size_t)outputs,
                                                      .rows = inputs,
                                                      .summed = rows,
                                                      .columns = outputs,
                                                      .add = add,
                                                      .c = dw,
                                                      .next = (uintptr_t)w->data - bytes_of(w),
                                                      .next_bytes = bytes_of(w)});
}

static void dense_backward(orw_tape *tape, struct node *node) {
    const struct dense *layer = (struct dense *)node;
    const int rows = (int)orw_rows(layer->x), outputs = layer->w->shape[1];
    const float *x = orw_tape_read(layer->x);
    bool add_x = false, add_w = false;
    float *dx = orw_gradient(layer->x, &add_x), *dw = orw_gradient(layer->w, &add_w);
    float *db = orw_gradient_cleared(layer->b);
    const orw_arena_mark mark = orw_tape_save(tape);
    const float *dy = operand(tape, node->output->grad, orw_tensor_count(node->output));
    x = operand(tape, x, orw_tensor_count(layer->x));
    orw_tape_count(tape, (dx ? 1 : 0) + (dw ? 1 : 0), (double)rows * (double)orw_tensor_count(layer->w));
    if (dy && dx) input_gradient(tape, layer->w, dy, rows, dx, add_x);
    if (dy && x && dw) weight_gradient(layer->w, x, dy, rows, dw, add_w);
    if (db) orw_kernels()->add_column_sums(node->output->grad, (size_t)outputs, (size_t)rows, outputs, db);
    orw_tape_restore(tape, mark);
}

static bool dense_forward(orw_tape *tape, const struct dense *layer, float *y) {
    const int rows = (int)orw_rows(layer->x), inputs = layer->w->shape[0], outputs = layer->w->shape[1];
    const size_t first_block = (size_t)(inputs < ORW_DENSE_DEPTH ? inputs : ORW_DENSE_DEPTH) * (size_t)outputs;
    const orw_arena_mark mark = orw_tape_save(tape);
    const struct orw_dense product = {.a = operand(tape, layer->x->data, orw_tensor_count(layer->x)),
                                      .a_row = (size_t)inputs,
                                      .a_summed = 1,
                                      .b = operand(tape, layer->w->data, orw_tensor_count(layer->w)),
                                      .b_row = (size_t)outputs,
                                      .rows = rows,
                                      .summed = inputs,
                                      .columns = outputs,
                                      .initial = layer->b ? layer->b->data : NULL,
                                      .c = y,
                                      .next = (uintptr_t)(layer->w->data + first_block),
                                      .next_bytes = bytes_of(layer->w)};
    if (product.a && product.b) orw_kernels()->multiply_dense(&product);
    orw_tape_restore(tape, mark);
    orw_tape_count(tape, 1, (double)rows * inputs * outputs);
    return product.a && product.b;
}

orw_tensor *orw_dense(orw_tape *tape, orw_tensor *x, orw_tensor *w, orw_tensor *b) {
    if (!x || !w || orw_tape_failed(tape)) return NULL;
    if (x->rank < 1 || w->rank != 2 || !w->data || orw_last(x) != w->shape[0] ||
        (b && (b->rank != 1 || b->shape[0] != w->shape[1])))
        return orw_tape_fail(tape, ORW_ERR_INTERNAL, "dense: x %s, w %s, b %s", SHAPE(x), SHAPE(w),
                             b ? SHAPE(b) : "absent");
    int shape[4];
    memcpy(shape, x->shape, sizeof shape);
    shape[x->rank - 1] = w->shape[1];
    orw_tensor *y = orw_tape_tensor(tape, x->rank, shape);
    if (!y || !dense_forward(tape, &(struct dense){.x = x, .w = w, .b = b}, y->data)) return NULL;
    if (!orw_tape_follows(tape, x) && !orw_tape_follows(tape, w) && !orw_tape_follows(tape, b)) return y;
    struct dense *layer = orw_tape_remember(tape, sizeof *layer, y, dense_backward);
    if (!layer) return NULL;
    layer->x = x;
    layer->w = w;
    layer->b = b;
    return y;
}
