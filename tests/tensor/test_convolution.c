/* test_convolution.c - the 3x3 convolution on awkward shapes: odd sizes, single pixels, channel counts around the
 * vector widths; shapes that Winograd's algorithm takes (from 6x6 pixels and 8 channels on), with tiles that the edges
 * cut and numbers of tiles that make several pieces; and the one that upsamples on the way. */
#include "emulated.h"
#include "kernels.h"
#include "precision.h"

/* option: stride (HALVE: 2, with the zeros behind), how many times larger the image is than the input. */
enum { HALVE = 3 };

static orw_tensor *run(orw_tape *tape, orw_tensor **input, const struct problem *p) {
    orw_tensor *bias = p->inputs > 2 ? input[2] : NULL;
    if (p->option[0] == HALVE) return orw_conv3x3_halve(tape, input[0], input[1], bias);
    return p->option[1] == 2 ? orw_upsample2_conv3x3(tape, input[0], input[1], bias)
                             : orw_conv3x3(tape, input[0], input[1], bias, p->option[0]);
}

static void reference(const struct problem *p, double *y) {
    const int *x = p->shape[0], channels = x[3], outputs = p->shape[1][3], times = p->option[1];
    const int before = p->option[0] == HALVE ? 0 : 1, stride = p->option[0] == 1 ? 1 : 2;
    const int height = x[1] * times, width = x[2] * times;
    const int rows = (height + stride - 1) / stride, columns = (width + stride - 1) / stride;
    for (int i = 0; i < x[0] * rows * columns; i++, y += outputs) {
        const int image = i / (rows * columns), row = i / columns % rows, column = i % columns;
        for (int n = 0; n < outputs; n++) y[n] = p->inputs > 2 ? p->value[2][n] : 0;
        for (int tap = 0; tap < 9; tap++) {
            const int r = row * stride + tap / 3 - before, s = column * stride + tap % 3 - before;
            if (r < 0 || r >= height || s < 0 || s >= width) continue;
            for (int c = 0; c < channels; c++) {
                const double pixel = p->value[0][((image * x[1] + r / times) * x[2] + s / times) * channels + c];
                const double *weights = p->value[1] + (tap * channels + c) * outputs;
                for (int n = 0; n < outputs; n++) y[n] += pixel * weights[n];
            }
        }
    }
}

static void check_times(int images, int height, int width, int channels, int outputs, int stride, int times, bool bias,
                        bool rounded) {
    char name[100];
    struct problem p = {.run = run, .reference = reference, .option = {stride, times}};
    add_input(&p, 4, images, height, width, channels);
    add_input(&p, 4, 3, 3, channels, outputs);
    if (bias) add_input(&p, 1, outputs, 0, 0, 0);
    const int step = stride == 1 ? 1 : 2;
    p.count = images * ((times * height + step - 1) / step) * ((times * width + step - 1) / step) * outputs;
    snprintf(name, sizeof name, "%sconv3x3 [%d,%d,%d,%d] to %d, stride %d%s%s", times == 2 ? "upsample2_" : "", images,
             height, width, channels, outputs, step, stride == HALVE ? ", zeros behind" : "", bias ? "" : ", no bias");
    if (rounded)
        check_rounded(&p, 2, 9 * channels + 1, name);
    else
        check_operator(&p, name);
    free_problem(&p);
}

static void check(int images, int height, int width, int channels, int outputs, int stride, bool bias) {
    check_times(images, height, width, channels, outputs, stride, 1, bias, false);
}

static void check_rounded_shapes(void) {
    check_times(2, 7, 9, 3, 17, 1, 1, true, true);
    check_times(1, 8, 8, 33, 4, 1, 1, true, true);
    check_times(1, 7, 6, 17, 33, 2, 1, false, true);
    check_times(1, 6, 4, 17, 33, HALVE, 1, false, true);
    check_times(1, 5, 3, 17, 16, 1, 2, true, true);
}

/* An image's results, and the gradient that it gets, come out the same whatever other images there are: Winograd's
 * weights are transformed at once for many images, and a part at a time for few. */
enum { IMAGES = 17, HEIGHT = 7, FROM = 113, TO = 150, AREA = HEIGHT * HEIGHT };

static bool convolve_and_back(orw_tape *tape, int images, float *x, float *dx, float *w, float *up, float *y) {
    const int shape[4] = {images, HEIGHT, HEIGHT, FROM}, w_shape[4] = {3, 3, FROM, TO}, all = images * AREA * TO;
    memset(dx, 0, (size_t)(images * AREA * FROM) * sizeof *dx);
    orw_tape_begin(tape, true);
    orw_tensor *result =
        orw_conv3x3(tape, orw_tape_view(tape, x, dx, 4, shape), orw_tape_view(tape, w, NULL, 4, w_shape), NULL, 1);
    if (!result) return false;
    memcpy(y, result->data, (size_t)all * sizeof *y);
    orw_tensor *product =
        orw_multiply(tape, orw_reshape(tape, result, 1, &all), orw_tape_view(tape, up, NULL, 1, &all));
    return orw_tape_backward(tape, orw_weighted_sum(tape, product, NULL), 1) == ORW_OK;
}

static void check_company(void) {
    static float x[IMAGES * AREA * FROM], dx[IMAGES * AREA * FROM], w[9 * FROM * TO], up[IMAGES * AREA * TO],
        y[IMAGES * AREA * TO], one_dx[AREA * FROM], one_y[AREA * TO];
    for (int i = 0; i < IMAGES * AREA * FROM; i++) x[i] = (float)draw();
    for (int i = 0; i < 9 * FROM * TO; i++) w[i] = (float)draw();
    for (int i = 0; i < IMAGES * AREA * TO; i++) up[i] = (float)draw();
    orw_tape *tape;
    orw_tape_create(&tape);
    bool good = convolve_and_back(tape, IMAGES, x, dx, w, up, y);
    int same = 0;
    for (int i = 0; i < IMAGES && good; i++) {
        good = convolve_and_back(tape, 1, x + i * AREA * FROM, one_dx, w, up + i * AREA * TO, one_y);
        same += memcmp(one_y, y + i * AREA * TO, sizeof one_y) == 0 &&
                memcmp(one_dx, dx + i * AREA * FROM, sizeof one_dx) == 0;
    }
    ok(good && same == IMAGES, "each of %d images alone has the same bits, and its gradient: %d have", IMAGES, same);
    orw_tape_destroy(&tape);
}

static void checks(void) {
    check_company();
    check(1, 1, 1, 1, 1, 1, true);
    check(2, 3, 5, 1, 3, 1, true);
    check(1, 5, 3, 3, 1, 1, false);
    check(2, 4, 4, 17, 33, 1, true);
    check(1, 3, 15, 16, 16, 1, true);
    check(1, 2, 28, 2, 17, 1, true);
    check(2, 7, 7, 5, 32, 1, true);
    check(1, 3, 31, 3, 48, 1, false);
    check(1, 2, 13, 33, 3, 1, true);
    check(2, 5, 9, 33, 4, 1, true);
    check(1, 1, 1, 1, 1, 2, true);
    check(2, 3, 5, 3, 17, 2, true);
    check(1, 7, 7, 16, 16, 2, true);
    check(1, 4, 6, 17, 33, 2, false);
    check(1, 1, 8, 2, 1, 2, true);
    check(1, 5, 1, 4, 3, 2, true);
    check(1, 5, 6, 18, 2, 2, true);
    check(2, 3, 18, 1, 19, 1, true); /* grey images */
    check(2, 5, 4, 1, 16, 2, false);
    check(2, 4, 6, 1, 5, HALVE, true);
    check(2, 2, 2, 3, 5, HALVE, true);
    check(1, 4, 6, 17, 33, HALVE, false);
    check(1, 8, 8, 16, 2, HALVE, true);
    check(1, 6, 6, 8, 8, 1, true);
    check(1, 7, 7, 16, 16, 1, true);
    check(1, 4, 13, 9, 33, 1, false);
    check(1, 6, 9, 33, 8, 1, true);
    check(7, 1, 36, 8, 8, 1, true);
    check(1, 6, 7, 18, 53, 1, true);
    check(1, 7, 6, 80, 8, 1, false);
    check(1, 1, 260, 9, 40, 1, true); /* more tiles than are taken at once */
    check_times(1, 3, 3, 8, 8, 1, 2, true, false);
    check_times(1, 5, 3, 17, 16, 1, 2, false, false);
    check_times(1, 2, 2, 3, 5, 1, 2, true, false);
    check_rounded_shapes();
    if (emulate()) check_rounded_shapes();
}

int main(void) {
    return with_each_kernel(checks);
}
