/* test_integers.c - convolutions and linear layers in 16-bit integers: results and gradients against plain sums in
 * double, at extents on both sides of the blocks' ends, and at the ends of the range of numbers. */
#include "kernels.h"
#include "tensor/tensor.h"

#include <math.h>
#include <stdlib.h>

/* With a height of 0 it is a linear layer on `width` tokens. */
typedef struct shape {
    int images, height, width, inputs, outputs;
    bool doubles; /* the image, before the convolution */
} shape;

enum { X, W, Y, PARTS };
enum { MOST = 1 << 19, EACH = 151 }; /* of so many neighbours one is summed in double */

/* `gradient[Y]` is given, like `value[X]` and `value[W]`. */
typedef struct layer {
    shape s;
    int count[PARTS];
    float value[PARTS][MOST], gradient[PARTS][MOST], bias[1024];
} layer;

static int taps_of(const shape *s) {
    return s->height ? 9 : 1;
}

static void draw(layer *l, shape s) {
    const int pixels = s.images * (s.height ? s.height : 1) * s.width;
    orw_stream stream = orw_stream_open(9, ORW_PURPOSE_TEST, 0, 0);
    l->s = s;
    l->count[X] = pixels * s.inputs;
    l->count[W] = taps_of(&s) * s.inputs * s.outputs;
    l->count[Y] = pixels * (s.doubles ? 4 : 1) * s.outputs;
    for (int part = X; part <= Y; part++) {
        if (l->count[part] > MOST) abort();
        orw_stream_normals(&stream, part == Y ? l->gradient[Y] : l->value[part], (size_t)l->count[part]);
    }
    orw_stream_normals(&stream, l->bias, (size_t)s.outputs);
}

static orw_tensor *apply(orw_tape *tape, layer *l, int images, orw_tensor *b) {
    const shape *s = &l->s;
    if (!s->height)
        return orw_linear(tape,
                          orw_tape_view(tape, l->value[X], l->gradient[X], 3, (int[]){images, s->width, s->inputs}),
                          orw_tape_view(tape, l->value[W], l->gradient[W], 2, (int[]){s->outputs, s->inputs}), b);
    orw_tensor *x =
        orw_tape_view(tape, l->value[X], l->gradient[X], 4, (int[]){images, s->height, s->width, s->inputs});
    orw_tensor *w = orw_tape_view(tape, l->value[W], l->gradient[W], 4, (int[]){3, 3, s->inputs, s->outputs});
    return s->doubles ? orw_upsample2_conv3x3(tape, x, w, b) : orw_conv3x3(tape, x, w, b, 1);
}

/* The gradients begin at `before`, and are added to. */
static void run(orw_tape *tape, layer *l, int images, float before) {
    for (int part = X; part <= W; part++)
        for (int i = 0; i < l->count[part]; i++) l->gradient[part][i] = before;
    orw_tape_begin(tape, true);
    orw_tape_precision(tape, ORW_INT16);
    orw_tensor *y = apply(tape, l, images, orw_tape_view(tape, l->bias, NULL, 1, &l->s.outputs));
    if (!y) abort();
    const int all = (int)orw_tensor_count(y);
    memcpy(l->value[Y], y->data, (size_t)all * sizeof(float));
    if (orw_tape_backward(tape, orw_weighted_sum(tape, orw_reshape(tape, y, 1, &all), l->gradient[Y]), 1) != ORW_OK)
        abort();
}

/* The pixel of x that a pixel of y meets through a tap; -1: the padding. */
static int source_of(const shape *s, int pixel, int tap) {
    if (!s->height) return pixel;
    const int factor = s->doubles ? 2 : 1, height = factor * s->height, width = factor * s->width;
    const int row = pixel / width % height + tap / 3 - 1, column = pixel % width + tap % 3 - 1;
    if (row < 0 || row >= height || column < 0 || column >= width) return -1;
    return (pixel / (height * width) * s->height + row / factor) * s->width + column / factor;
}

static int weight_at(const shape *s, int tap, int c, int n) {
    return s->height ? (tap * s->inputs + c) * s->outputs + n : n * s->inputs + c;
}

/* Number i of y, or of the gradient of x or w. */
static double plain_sum(const layer *l, int part, int i) {
    const shape *s = &l->s;
    const int C = s->inputs, N = s->outputs, pixels = l->count[Y] / N;
    const float *x = l->value[X], *w = l->value[W], *dy = l->gradient[Y];
    double sum = part == Y ? l->bias[i % N] : 0;
    for (int tap = 0; part == Y && tap < taps_of(s); tap++)
        for (int c = 0, from = source_of(s, i / N, tap); from >= 0 && c < C; c++)
            sum += (double)x[from * C + c] * w[weight_at(s, tap, c, i % N)];
    for (int tap = 0; part == X && tap < taps_of(s); tap++)
        for (int pixel = 0; pixel < pixels; pixel++)
            for (int n = source_of(s, pixel, tap) == i / C ? 0 : N; n < N; n++)
                sum += (double)dy[pixel * N + n] * w[weight_at(s, tap, i % C, n)];
    for (int pixel = 0; part == W && pixel < pixels; pixel++) {
        const int from = source_of(s, pixel, s->height ? i / N / C : 0);
        if (from >= 0)
            sum += (double)x[from * C + (s->height ? i / N % C : i % C)] * dy[pixel * N + (s->height ? i % N : i / C)];
    }
    return sum;
}

/* The largest error as a share of the root mean square. */
static double error_of(const layer *l, int part, float before) {
    double worst = 0, squares = 0, count = 0;
    for (int i = l->count[part] - 1; i >= 0; i -= EACH, count++) {
        const double sum = plain_sum(l, part, i),
                     error = fabs((part == Y ? l->value[Y][i] : (double)l->gradient[part][i] - before) - sum);
        worst = isnan(error) ? INFINITY : fmax(worst, error);
        squares += sum * sum;
    }
    return worst / sqrt(squares / count);
}

/* Winograd's transforms amplify the rounding. Float32 would stay below the lower bounds. */
static void check_errors(const layer *l, float before, double least, const char *what) {
    const double y = error_of(l, Y, before), dx = error_of(l, X, before), dw = error_of(l, W, before),
                 most = l->s.height ? 1e-2 : 2e-3;
    ok(fmax(y, fmax(dx, dw)) < most && fmin(y, fmin(dx, dw)) >= least,
       "[%d,%d,%d,%d] to %d, %s: y %.1e, dx %.1e, dw %.1e", l->s.images, l->s.height, l->s.width, l->s.inputs,
       l->s.outputs, what, y, dx, dw);
}

static void check(orw_tape *tape, layer *l, shape s) {
    static float y[MOST], dx[MOST];
    draw(l, s);
    run(tape, l, s.images, 1);
    check_errors(l, 1, 1e-5, "normal numbers");
    const size_t y_bytes = (size_t)(l->count[Y] / s.images) * sizeof *y,
                 x_bytes = (size_t)(l->count[X] / s.images) * sizeof *dx;
    memcpy(y, l->value[Y], y_bytes);
    memcpy(dx, l->gradient[X], x_bytes);
    run(tape, l, 1, 1);
    ok(memcmp(y, l->value[Y], y_bytes) == 0 && memcmp(dx, l->gradient[X], x_bytes) == 0,
       "an image alone has the same bits");
}

static void scale_all(float *x, int count, float factor) {
    for (int i = 0; i < count; i++) x[i] *= factor;
}

static int count_finite(const float *x, int count) {
    int finite = 0;
    for (int i = 0; i < count; i++) finite += isfinite(x[i]) ? 1 : 0;
    return finite;
}

static void check_range(orw_tape *tape, layer *l, shape s) {
    draw(l, s);
    scale_all(l->value[X], l->count[X], 1e12f);
    scale_all(l->gradient[Y], l->count[Y], 1e-14f);
    run(tape, l, s.images, 0);
    check_errors(l, 0, 0, "large inputs and small gradients");
    for (int part = X; part <= Y; part++)
        for (int i = 0; i < l->count[part]; i++) (part == Y ? l->gradient : l->value)[part][i] = part == W ? -3 : 3;
    run(tape, l, s.images, 0);
    check_errors(l, 0, 0, "equal numbers, whose sums are the largest");
    draw(l, s);
    scale_all(l->gradient[Y], l->count[Y], 0);
    run(tape, l, s.images, 0);
    bool zero = true;
    for (int part = X; part <= W; part++)
        for (int i = 0; i < l->count[part]; i++) zero = zero && l->gradient[part][i] == 0;
    ok(zero, "a gradient of zeros stays one");
}

/* A number of any operand reaches both results that depend on it. */
static void check_spreading(orw_tape *tape, layer *l, shape s, float bad) {
    bool spreads = true;
    for (int part = X; part <= Y; part++) {
        draw(l, s);
        (part == Y ? l->gradient : l->value)[part][l->count[part] - 1] = bad;
        run(tape, l, s.images, 0);
        for (int other = X; other <= Y; other++)
            spreads = spreads && (other != part) == (count_finite((other == Y ? l->value : l->gradient)[other],
                                                                  l->count[other]) < l->count[other]);
    }
    ok(spreads, "%g is not swallowed", (double)bad);
}

/* Against float32, which test_attention.c holds against plain sums. */
static void check_attention(orw_tape *tape, layer *l, int tokens, int width) {
    const int all = 2 * tokens * width;
    draw(l, (shape){2, 0, tokens, 3 * width, width, false});
    for (int exact = 0; exact < 2; exact++) {
        memset(l->gradient[exact], 0, sizeof l->gradient[exact]);
        orw_tape_begin(tape, true);
        orw_tape_precision(tape, exact ? ORW_F32 : ORW_INT16);
        orw_tensor *qkv = orw_tape_view(tape, l->value[X], l->gradient[exact], 3, (int[]){1, tokens, 6 * width});
        orw_tensor *y = orw_reshape(tape, orw_attention(tape, qkv, 2, true), 1, &all);
        if (!y) abort();
        memcpy(l->gradient[exact] + 3 * all, y->data, (size_t)all * sizeof(float));
        if (orw_tape_backward(tape, orw_weighted_sum(tape, y, l->gradient[Y]), 1) != ORW_OK) abort();
    }
    double errors = 0, squares = 0;
    for (int i = 0; i < 4 * all; i++) {
        errors += pow(l->gradient[0][i] - l->gradient[1][i], 2);
        squares += pow(l->gradient[1][i], 2);
    }
    const double error = sqrt(errors / squares);
    ok(error > 1e-5 && error < 5e-4, "attention of %d tokens of %d: result and gradients to %.1e", tokens, width,
       error);
}

static void check_all(void) {
    static layer l;
    static const shape shapes[] = {{2, 0, 1, 32, 32, false},   {3, 0, 7, 33, 70, false},   {2, 0, 19, 80, 49, false},
                                   {2, 0, 281, 40, 37, false}, {2, 0, 5, 1001, 45, false}, {2, 0, 6, 50, 777, false},
                                   {2, 7, 9, 75, 83, false},   {3, 4, 4, 160, 112, false}, {35, 8, 8, 70, 65, false},
                                   {2, 9, 9, 273, 64, false},  {2, 10, 9, 64, 273, false}, {3, 8, 7, 64, 64, true}};
    static const shape small[] = {{2, 0, 9, 70, 35, false}, {2, 6, 6, 70, 64, false}};
    orw_tape *tape = NULL;
    if (orw_tape_create(&tape) != ORW_OK) abort();
    for (size_t i = 0; i < sizeof shapes / sizeof *shapes; i++) check(tape, &l, shapes[i]);
    for (size_t i = 0; i < sizeof small / sizeof *small; i++) {
        check_range(tape, &l, small[i]);
        check_spreading(tape, &l, small[i], NAN);
        check_spreading(tape, &l, small[i], INFINITY);
    }
    check_attention(tape, &l, 35, 32);
    check_attention(tape, &l, 257, 64);
    check_attention(tape, &l, 150, 83);
    orw_tape_destroy(&tape);
}

int main(void) {
    return with_each_kernel(check_all);
}
