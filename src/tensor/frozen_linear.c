/* frozen_linear.c - the products of product.c with a matrix that is packed already: its blocks lie in the order in
 * which they are used, behind the bias. Extents are padded with zeros to multiples of ORW_BLOCK. */
#include "frozen.h"

#include <string.h>

#include "extents.h"
#include "frozen_ways.h"

enum { LEAST_ROWS = 16, ROWS = 512, SUMMED = 384, COLUMNS = 128 };

static int smaller(int a, int b) {
    return a < b ? a : b;
}

static int padded(int extent) {
    return orw_round_up(extent, ORW_BLOCK);
}

static size_t count_plain(int outputs, int inputs) {
    return (size_t)padded(outputs) * ((size_t)padded(inputs) + 1);
}

static void fill_plain(const orw_frozen *layer, const float *w, const float *b) {
    const int N = layer->outputs, K = layer->inputs;
    float *to = layer->numbers;
    for (int n = 0; n < padded(N); n++) *to++ = n < N ? b[n] : 0;
    for (int n = 0; n < N; n += COLUMNS)
        for (int k = 0; k < K; k += SUMMED) {
            const int columns = smaller(COLUMNS, N - n), summed = smaller(SUMMED, K - k);
            orw_kernels()->pack_columns(w + (size_t)n * (size_t)K + k, (size_t)K, columns, summed, to);
            to += padded(columns) * padded(summed);
        }
}

static void activate(orw_activation activation, float *y, size_t count) {
    const struct orw_kernels *kernels = orw_kernels();
    switch (activation) {
    case ORW_ACTIVATION_NONE:
        break;
    case ORW_ACTIVATION_GELU:
        kernels->gelu_exact(y, y, count);
        break;
    case ORW_ACTIVATION_GELU_TANH:
        kernels->gelu(y, y, count);
        break;
    case ORW_ACTIVATION_GELU_QUICK:
        kernels->gelu_quick(y, y, count);
        break;
    case ORW_ACTIVATION_SILU:
        kernels->silu(y, y, count);
        break;
    }
}

/* x and y have padded rows, LEAST_ROWS or more. */
static void multiply(orw_tape *tape, const orw_frozen *layer, const float *x, int rows, float *y) {
    const struct orw_kernels *kernels = orw_kernels();
    const int N = padded(layer->outputs), K = padded(layer->inputs);
    float *left = orw_tape_floats(tape, (size_t)rows * (size_t)K + ORW_BLOCK);
    if (!left) return;
    for (int k = 0; k < K; k += SUMMED)
        kernels->pack_left(x + k, (size_t)K, rows, smaller(SUMMED, K - k), left + (size_t)k * (size_t)rows);
    struct orw_product plan = {.b = layer->numbers + N, .rows = rows, .step = (size_t)N};
    for (int n = 0; n < N; n += COLUMNS)
        for (int k = 0; k < K; k += SUMMED, plan.b += plan.summed * plan.columns) {
            plan.a = left + (size_t)k * (size_t)rows;
            plan.summed = smaller(SUMMED, K - k);
            plan.columns = smaller(COLUMNS, N - n);
            plan.initial = k == 0 ? layer->numbers + n : NULL;
            plan.c = y + n;
            kernels->multiply_packed(&plan);
        }
}

/* Any extents, by way of padded copies. */
static void multiply_ragged(orw_tape *tape, const orw_frozen *layer, const float *x, int rows, float *y) {
    const size_t N = (size_t)padded(layer->outputs), K = (size_t)padded(layer->inputs),
                 all = (size_t)(rows < LEAST_ROWS ? LEAST_ROWS : rows);
    float *from = orw_tape_floats(tape, all * K), *to = orw_tape_floats(tape, all * N);
    if (!from || !to) return;
    memset(from, 0, all * K * sizeof *from);
    orw_kernels()->copy_rows(x, (size_t)layer->inputs, from, K, (size_t)rows, layer->inputs, false);
    multiply(tape, layer, from, (int)all, to);
    orw_kernels()->copy_rows(to, N, y, (size_t)layer->outputs, (size_t)rows, layer->outputs, false);
}

static void multiply_plain(orw_tape *tape, const orw_frozen *layer, const float *x, int rows, float *y) {
    const bool ragged = rows < LEAST_ROWS || layer->outputs % ORW_BLOCK || layer->inputs % ORW_BLOCK;
    (ragged ? multiply_ragged : multiply)(tape, layer, x, rows, y);
}

static const orw_frozen_way *way(orw_type precision) {
    static const orw_frozen_way plain = {count_plain, fill_plain, multiply_plain};
    const orw_frozen_way *paired = orw_frozen_paired();
    return precision == ORW_INT16 ? &orw_frozen_integers : paired ? paired : &plain;
}

size_t orw_frozen_count(int outputs, int inputs, orw_type precision) {
    return way(precision)->count(outputs, inputs);
}

void orw_frozen_fill(const orw_frozen *layer, const float *w, const float *b) {
    way(layer->precision)->fill(layer, w, b);
}

orw_tensor *orw_frozen_linear(orw_tape *tape, const orw_tensor *x, const orw_frozen *layer, orw_activation activation) {
    if (!x || orw_tape_failed(tape)) return NULL;
    if (x->rank != 3 || orw_last(x) != layer->inputs)
        return orw_tape_fail(tape, ORW_ERR_INTERNAL, "frozen_linear: x %s, %d inputs", SHAPE(x), layer->inputs);
    orw_tensor *y = orw_tape_tensor(tape, 3, (int[]){x->shape[0], x->shape[1], layer->outputs});
    const size_t all = orw_rows(x), N = (size_t)layer->outputs, K = (size_t)layer->inputs;
    orw_tape_count(tape, 1, (double)(all * N * K));
    for (size_t first = 0, parts = (all + ROWS - 1) / ROWS, rows; y && parts > 0; first += rows, parts--) {
        const orw_arena_mark mark = orw_tape_save(tape);
        rows = (all - first) / parts;
        way(layer->precision)->multiply(tape, layer, x->data + first * K, (int)rows, y->data + first * N);
        orw_tape_restore(tape, mark);
        if (orw_tape_failed(tape)) return NULL;
        activate(activation, y->data + first * N, rows * N);
    }
    return y;
}
