/* linear.c - matrix products: GEMM, the fully connected layer, embedding rows.
 *
 * A large matrix is multiplied a panel of its rows at a time. One that is stored as bfloat16 is widened panel by panel,
 * into memory that stays in the last cache, and the products are the same calls on the same numbers: it makes no
 * difference to a result what a matrix is stored as. Measured on Zen 1: neither costs time that can be seen. Layers
 * that linear_blocks.c or product.c is better at go there. */
#include "linear_blocks.h"
#include "panel.h"
#include "product.h"

#include <cblas.h>
#include <string.h>

void orw_gemm(bool transpose_a, bool transpose_b, int m, int n, int k, float alpha, const float *a, int lda,
              const float *b, int ldb, float beta, float *c, int ldc) {
    cblas_sgemm(CblasRowMajor, transpose_a ? CblasTrans : CblasNoTrans, transpose_b ? CblasTrans : CblasNoTrans, m, n,
                k, alpha, a, lda, b, ldb, beta, c, ldc);
}

struct linear {
    struct node node;
    orw_tensor *x, *w, *b;
};

/* ---- in OpenBLAS ---- */

/* y = x W^T + b */
static bool wide_forward(orw_tape *tape, const float *x, const orw_tensor *w, const float *b, int rows, float *y) {
    const int inputs = w->shape[1], outputs = w->shape[0], step = orw_panel_rows(w);
    const orw_arena_mark mark = orw_tape_save(tape);
    float *panel;
    const bool ready = orw_panel_take(tape, w, &panel);
    if (b) orw_kernels()->copy_rows(b, 0, y, (size_t)outputs, (size_t)rows, outputs, false);
    for (int first = 0, count; ready && first < outputs; first += count) {
        count = outputs - first < step ? outputs - first : step;
        orw_gemm(false, true, rows, count, inputs, 1, x, inputs, orw_panel_of(w, first, count, panel), inputs,
                 b ? 1 : 0, y + first, outputs);
    }
    orw_tape_restore(tape, mark);
    return ready;
}

/* dx = or += dy W */
static void wide_backward(orw_tape *tape, const float *dy, const orw_tensor *w, int rows, float *dx, bool add) {
    const int inputs = w->shape[1], outputs = w->shape[0], step = orw_panel_rows(w);
    const orw_arena_mark mark = orw_tape_save(tape);
    float *panel;
    const bool ready = orw_panel_take(tape, w, &panel);
    for (int first = 0, count; ready && first < outputs; first += count) {
        count = outputs - first < step ? outputs - first : step;
        orw_gemm(false, false, rows, inputs, count, 1, dy + first, outputs, orw_panel_of(w, first, count, panel),
                 inputs, add || first > 0 ? 1 : 0, dx, inputs);
    }
    orw_tape_restore(tape, mark);
}

/* ---- few rows ---- */

/* A matrix that fits no cache is then read once, as fast as memory gives it. Rows count as images do. */
static bool few_rows(const orw_tensor *x, int outputs) {
    enum { LEAST = 1 << 20 };
    const int inputs = orw_last(x);
    return x->rank <= 2 && inputs % ORW_BLOCK == 0 && (size_t)inputs * (size_t)outputs >= LEAST;
}

static bool few_forward(orw_tape *tape, const float *x, const orw_tensor *w, const float *b, int rows, float *y) {
    const size_t inputs = (size_t)w->shape[1], outputs = (size_t)w->shape[0];
    const struct storage *storage = ((const struct tensor *)w)->storage;
    const bool half = storage->type != ORW_F32;
    const char *row = half ? storage->stored : (const void *)w->data;
    (void)tape;
    for (size_t n = 0; n < outputs; n++, row += inputs * orw_type_of(storage->type)->size)
        for (size_t i = 0; i < (size_t)rows; i++)
            y[i * outputs + n] = (b ? b[n] : 0) + orw_kernels()->dot_blocks(x + i * inputs, row, inputs, half);
    return true;
}

/* ---- the layer ---- */

typedef bool forward_function(orw_tape *tape, const float *x, const orw_tensor *w, const float *b, int rows, float *y);

static forward_function *forward_of(const orw_tape *tape, const orw_tensor *x, int outputs) {
    if (orw_linear_suits_product(tape, x, outputs)) return orw_product_forward;
    if (orw_linear_suits_blocks(tape, x, outputs)) return orw_blocks_forward;
    return few_rows(x, outputs) ? few_forward : wide_forward;
}

static void linear_backward(orw_tape *tape, struct node *node) {
    struct linear *record = (struct linear *)node;
    const float *dy = node->output->grad, *x = orw_tape_read(record->x);
    const int rows = (int)orw_rows(record->x), inputs = orw_last(record->x), outputs = orw_last(node->output);
    if (!x) return;
    bool add_x = false, add_w = false;
    float *dx = orw_gradient(record->x, &add_x), *dw = orw_gradient(record->w, &add_w);
    orw_tape_count(tape, (dx ? 1 : 0) + (dw ? 1 : 0), (double)rows * inputs * outputs);
    if (orw_linear_suits_product(tape, record->x, outputs)) {
        if (dx) orw_product_inputs(tape, dy, record->w, rows, dx, add_x);
        if (dw) orw_product_weights(tape, dy, x, record->w, rows, dw, add_w);
    } else if (orw_linear_suits_blocks(tape, record->x, outputs)) {
        const struct orw_linear_gradient gradient = {x, dy, rows, dx, dw, add_x, add_w};
        orw_blocks_backward(tape, record->w, &gradient);
    } else {
        if (dx) wide_backward(tape, dy, record->w, rows, dx, add_x);
        if (dw) orw_gemm(true, false, outputs, inputs, rows, 1, dy, outputs, x, inputs, add_w ? 1 : 0, dw, inputs);
    }
    float *db = orw_gradient_cleared(record->b);
    if (db) orw_kernels()->add_column_sums(dy, (size_t)outputs, (size_t)rows, outputs, db);
}

static bool linear_forward(orw_tape *tape, const float *x, const struct linear *l, int rows, float *y) {
    return forward_of(tape, l->x, l->w->shape[0])(tape, x, l->w, l->b ? l->b->data : NULL, rows, y);
}

static void linear_again(orw_tape *tape, struct node *node) {
    const struct linear *record = (struct linear *)node;
    const float *x = orw_tape_read(record->x);
    if (x) linear_forward(tape, x, record, (int)orw_rows(record->x), node->output->data);
}

orw_tensor *orw_linear(orw_tape *tape, orw_tensor *x, orw_tensor *w, orw_tensor *b) {
    if (!x || !w || orw_tape_failed(tape)) return NULL;
    if (x->rank < 1 || w->rank != 2 || orw_last(x) != w->shape[1] ||
        (b && (b->rank != 1 || b->shape[0] != w->shape[0])))
        return orw_tape_fail(tape, ORW_ERR_INTERNAL, "linear: x %s, w %s, b %s", SHAPE(x), SHAPE(w),
                             b ? SHAPE(b) : "absent");
    const int rows = (int)orw_rows(x), inputs = w->shape[1], outputs = w->shape[0];
    int shape[4] = {0};
    memcpy(shape, x->shape, sizeof shape);
    shape[x->rank - 1] = outputs;
    orw_tensor *y = orw_tape_tensor(tape, x->rank, shape);
    if (!y) return NULL;
    orw_tape_count(tape, 1, (double)rows * inputs * outputs);
    const struct linear plan = {.x = x, .w = w, .b = b};
    if (!linear_forward(tape, x->data, &plan, rows, y->data)) return NULL;
    if (!orw_tape_follows(tape, x) && !orw_tape_follows(tape, w) && !orw_tape_follows(tape, b)) return y;
    struct linear *record = orw_tape_remember(tape, sizeof *record, y, linear_backward);
    if (!record) return NULL;
    record->node.again = linear_again;
    record->node.lasts = true;
    record->x = x;
    record->w = w;
    record->b = b;
    return y;
}

struct embedding {
    struct node node;
    orw_tensor *table;
    int *rows;
};

static void embedding_backward(orw_tape *tape, struct node *node) {
    (void)tape;
    struct embedding *record = (struct embedding *)node;
    const int width = orw_last(record->table);
    float *grad = orw_gradient_cleared(record->table);
    for (int i = 0; i < node->output->shape[0]; i++)
        for (int d = 0; grad && d < width && record->rows[i] >= 0; d++)
            grad[(size_t)record->rows[i] * (size_t)width + (size_t)d] +=
                node->output->grad[(size_t)i * (size_t)width + (size_t)d];
}

orw_tensor *orw_embedding(orw_tape *tape, orw_tensor *table, const int *rows, int count) {
    if (!table || orw_tape_failed(tape)) return NULL;
    if (table->rank != 2)
        return orw_tape_fail(tape, ORW_ERR_INTERNAL, "embedding: table %s, expected rank 2", SHAPE(table));
    for (int i = 0; i < count; i++)
        if (rows[i] < -1 || rows[i] >= table->shape[0])
            return orw_tape_fail(tape, ORW_ERR_INTERNAL, "embedding: row %d of table %s", rows[i], SHAPE(table));
    const int width = table->shape[1];
    orw_tensor *y = orw_tape_tensor(tape, 2, (int[]){count, width});
    if (!y) return NULL;
    for (int i = 0; i < count; i++) {
        float *row = y->data + (size_t)i * (size_t)width;
        if (rows[i] < 0)
            memset(row, 0, (size_t)width * sizeof(float));
        else
            memcpy(row, table->data + (size_t)rows[i] * (size_t)width, (size_t)width * sizeof(float));
    }
    if (!orw_tape_follows(tape, table)) return y;
    struct embedding *record = orw_tape_remember(tape, sizeof *record, y, embedding_backward);
    int *kept = orw_tape_scratch(tape, (size_t)count * sizeof *kept);
    if (!record || !kept) return NULL;
    memcpy(kept, rows, (size_t)count * sizeof *kept);
    record->table = table;
    record->rows = kept;
    return y;
}
