/* test_product.c - layers with large matrices and many rows, which are cut into blocks: results and gradients against
 * plain sums in double, at extents on both sides of the blocks' ends; and that an image's numbers do not depend on how
 * many there are. */
#include "../tap.h"
#include "kernels.h"
#include "tensor/tensor.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { EACH = 37 }; /* of so many neighbours one is summed in double; in turn they stand at all places of a vector */

typedef struct layer {
    int images, rows, inputs, outputs;
    float *x, *w, *b, *up; /* up: the gradient that comes to y */
    float *y, *dx, *dw;
} layer;

static float *room(int count) {
    float *x = malloc((size_t)count * sizeof *x);
    if (!x) abort();
    return x;
}

static float *draw(int count, uint32_t which) {
    float *x = room(count);
    orw_stream stream = orw_stream_open(9, ORW_PURPOSE_TEST, 0, which);
    orw_stream_normals(&stream, x, (size_t)count);
    return x;
}

/* The gradients begin as ones and are added to; that of `direct` false goes through another operator, so that the layer
 * has memory to overwrite. */
static bool run(layer *l, orw_tape *tape, int images, bool direct) {
    const int x_shape[3] = {images, l->rows, l->inputs}, y_shape[3] = {images, l->rows, l->outputs},
              w_shape[2] = {l->outputs, l->inputs}, all = images * l->rows * l->outputs;
    for (int i = 0; i < images * l->rows * l->inputs; i++) l->dx[i] = 1;
    for (int i = 0; i < l->outputs * l->inputs; i++) l->dw[i] = 1;
    orw_tape_begin(tape, true);
    orw_tensor *x = orw_tape_view(tape, l->x, l->dx, 3, x_shape), *w = orw_tape_view(tape, l->w, l->dw, 2, w_shape);
    if (!direct) {
        x = orw_scale(tape, x, 1);
        w = orw_scale(tape, w, 1);
    }
    orw_tensor *y = orw_linear(tape, x, w, direct ? orw_tape_view(tape, l->b, NULL, 1, &l->outputs) : NULL);
    if (!y) return false;
    memcpy(l->y, y->data, (size_t)all * sizeof *l->y);
    orw_tensor *product = orw_multiply(tape, y, orw_tape_view(tape, l->up, NULL, 3, y_shape));
    return orw_tape_backward(tape, orw_weighted_sum(tape, orw_reshape(tape, product, 1, &all), NULL), 1) == ORW_OK;
}

/* As a part of twice what rounding comes to at most in sums of so many products of normal numbers. */
static double error_of(double found, double sum, int terms) {
    return isfinite(found) ? fabs(found - sum) / (4e-7 * terms) : INFINITY;
}

static double largest_error(const layer *l, bool direct) {
    const int rows = l->images * l->rows, inputs = l->inputs, outputs = l->outputs;
    double worst = 0;
    for (int i = 0; i < rows; i++)
        for (int n = i % EACH; n < outputs; n += EACH) {
            double sum = direct ? l->b[n] : 0;
            for (int k = 0; k < inputs; k++) sum += (double)l->x[i * inputs + k] * l->w[n * inputs + k];
            worst = fmax(worst, error_of(l->y[i * outputs + n], sum, inputs));
        }
    for (int i = 0; i < rows; i++)
        for (int k = i % EACH; k < inputs; k += EACH) {
            double sum = 1;
            for (int n = 0; n < outputs; n++) sum += (double)l->up[i * outputs + n] * l->w[n * inputs + k];
            worst = fmax(worst, error_of(l->dx[i * inputs + k], sum, outputs));
        }
    for (int n = 0; n < outputs; n++)
        for (int k = n % EACH; k < inputs; k += EACH) {
            double sum = 1;
            for (int i = 0; i < rows; i++) sum += (double)l->up[i * outputs + n] * l->x[i * inputs + k];
            worst = fmax(worst, error_of(l->dw[n * inputs + k], sum, rows));
        }
    return worst;
}

static void check(int images, int rows, int inputs, int outputs) {
    const int xs = images * rows * inputs, ys = images * rows * outputs;
    layer l = {images,           rows,        inputs,   outputs,  draw(xs, 0),           draw(inputs * outputs, 1),
               draw(outputs, 2), draw(ys, 3), room(ys), room(xs), room(inputs * outputs)};
    orw_tape *tape = NULL;
    bool good = orw_tape_create(&tape) == ORW_OK;
    for (int direct = 0; direct < 2; direct++) {
        good = good && run(&l, tape, images, direct);
        const double error = good ? largest_error(&l, direct) : INFINITY;
        ok(error < 1, "%d x %d rows of %d to %d, %s gradients: right (%.1f)", images, rows, inputs, outputs,
           direct ? "the caller's" : "new", error);
    }
    float *all = room(ys), *dx = room(xs);
    memcpy(all, l.y, (size_t)ys * sizeof *all);
    memcpy(dx, l.dx, (size_t)xs * sizeof *dx);
    good = good && run(&l, tape, 1, true);
    ok(good && memcmp(all, l.y, (size_t)(ys / images) * sizeof *all) == 0 &&
           memcmp(dx, l.dx, (size_t)(xs / images) * sizeof *dx) == 0,
       "and an image alone has the same bits");
    float *const memory[] = {l.x, l.w, l.b, l.up, l.y, l.dx, l.dw, all, dx};
    for (size_t i = 0; i < sizeof memory / sizeof *memory; i++) free(memory[i]);
    orw_tape_destroy(&tape);
}

static void check_all(void) {
    check(1, 16, 1024, 1024); /* the fewest rows and weights */
    check(3, 29, 1040, 1072); /* no whole blocks */
    check(2, 265, 4096, 272); /* more rows than are packed at once */
    check(5, 17, 1152, 1536); /* whole blocks */
}

int main(void) {
    return with_each_kernel(check_all);
}
