/* test_stored.c - a layer whose matrix is stored as bfloat16: the bits, forward and backward, of the same numbers in
 * float32; and both against a plain sum, where the matrix is large enough to be multiplied in panels. */
#include "../tap.h"
#include "kernels.h"
#include "tensor/tensor.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

typedef struct layer {
    int rows, inputs, outputs;
    float *x, *w, *b, *up; /* up: the gradient that comes to y */
    uint16_t *stored;      /* w */
} layer;

static float *draw(size_t count, uint32_t which) {
    float *x = malloc(count * sizeof *x);
    orw_stream stream = orw_stream_open(8, ORW_PURPOSE_TEST, 0, which);
    if (!x) abort();
    orw_stream_normals(&stream, x, count);
    return x;
}

static layer make(int rows, int inputs, int outputs) {
    const size_t weights = (size_t)inputs * (size_t)outputs;
    layer l = {rows,
               inputs,
               outputs,
               draw((size_t)(rows * inputs), 0),
               draw(weights, 1),
               draw((size_t)outputs, 2),
               draw((size_t)(rows * outputs), 3),
               malloc(weights * 2)};
    if (!l.stored) abort();
    orw_type_of(ORW_BF16)->narrow(l.w, l.stored, weights);
    orw_type_of(ORW_BF16)->widen(l.stored, l.w, weights);
    return l;
}

/* y[rows, outputs] and dx[rows, inputs], which begins as ones, so that the layer has to add. */
static bool run(const layer *l, orw_tape *tape, bool stored, float *y, float *dx) {
    const int x_shape[3] = {1, l->rows, l->inputs}, y_shape[3] = {1, l->rows, l->outputs},
              w_shape[2] = {l->outputs, l->inputs};
    const int rank = l->rows < 3 ? 2 : 3; /* few rows may be images themselves */
    for (int i = 0; i < l->rows * l->inputs; i++) dx[i] = 1;
    orw_tape_begin(tape, true);
    orw_tensor *w = stored ? orw_tape_view_stored(tape, ORW_BF16, l->stored, 2, w_shape)
                           : orw_tape_view_stored(tape, ORW_F32, l->w, 2, w_shape);
    orw_tensor *out = orw_linear(tape, orw_tape_view(tape, l->x, dx, rank, x_shape + 3 - rank), w,
                                 orw_tape_view(tape, l->b, NULL, 1, &l->outputs));
    if (!out) return false;
    memcpy(y, out->data, orw_tensor_count(out) * sizeof *y);
    orw_tensor *product = orw_multiply(tape, out, orw_tape_view(tape, l->up, NULL, rank, y_shape + 3 - rank));
    orw_tensor *each = orw_reshape(tape, product, 1, (int[]){l->rows * l->outputs});
    return orw_tape_backward(tape, orw_weighted_sum(tape, each, NULL), 1) == ORW_OK;
}

/* The largest error of y and dx, against sums in double, of some rows. */
static double error_of(const layer *l, const float *y, const float *dx) {
    double worst = 0;
    for (int i = 0; i < l->rows; i += 7) {
        for (int n = 0; n < l->outputs; n++) {
            double sum = l->b[n];
            for (int k = 0; k < l->inputs; k++)
                sum += (double)l->x[i * l->inputs + k] * l->w[(size_t)n * (size_t)l->inputs + (size_t)k];
            worst = fmax(worst, fabs(sum - y[i * l->outputs + n]));
        }
        for (int k = 0; k < l->inputs; k++) {
            double sum = 1;
            for (int n = 0; n < l->outputs; n++)
                sum += (double)l->up[i * l->outputs + n] * l->w[(size_t)n * (size_t)l->inputs + (size_t)k];
            worst = fmax(worst, fabs(sum - dx[i * l->inputs + k]));
        }
    }
    return worst;
}

static void check(int rows, int inputs, int outputs) {
    layer l = make(rows, inputs, outputs);
    const size_t ys = (size_t)(rows * outputs), xs = (size_t)(rows * inputs);
    float *y[2], *dx[2];
    orw_tape *tape = NULL;
    bool good = orw_tape_create(&tape) == ORW_OK;
    for (int i = 0; i < 2; i++) {
        y[i] = calloc(ys, sizeof(float));
        dx[i] = calloc(xs, sizeof(float));
        good = good && y[i] && dx[i] && run(&l, tape, i == 1, y[i], dx[i]);
    }
    ok(good && memcmp(y[0], y[1], ys * sizeof(float)) == 0 && memcmp(dx[0], dx[1], xs * sizeof(float)) == 0,
       "%d rows of %d to %d: the same bits from bfloat16", rows, inputs, outputs);
    ok(good && error_of(&l, y[1], dx[1]) < 2e-3, "and right to %.1e", error_of(&l, y[1], dx[1]));
    for (int i = 0; i < 2; i++) free(y[i]), free(dx[i]);
    float *const all[] = {l.x, l.w, l.b, l.up};
    for (int i = 0; i < 4; i++) free(all[i]);
    free(l.stored);
    orw_tape_destroy(&tape);
}

static void check_all(void) {
    check(20, 32, 48);     /* the convolution's kernels */
    check(9, 33, 50);      /* one product */
    check(37, 1030, 530);  /* panels, the last one smaller */
    check(1, 1536, 1600);  /* one row, as of a modulation */
    check(2, 1040, 1030);  /* two */
    check(37, 1040, 1072); /* packed blocks, the last ones smaller */
    check(130, 256, 2500);
}

int main(void) {
    return with_each_kernel(check_all);
}
