/* test_bfloat16.c - the kernels on TDPBF16PS against plain sums of their plans: with the instruction emulated, and with
 * the instruction itself where the CPU has it. */
#include "../tap.h"
#include "emulated.h"

#include <math.h>

/* H x W pixels of C channels with a border, N outputs. */
typedef struct shape {
    int H, W, C, N, stride, taps;
} shape;

static float *draw_rounded(size_t count, uint32_t which) {
    float *x = malloc(count * sizeof *x);
    uint16_t *stored = malloc(count * sizeof *stored);
    orw_stream stream = orw_stream_open(9, ORW_PURPOSE_TEST, 0, which);
    if (!x || !stored) abort();
    orw_stream_normals(&stream, x, count);
    orw_type_of(ORW_BF16)->narrow(x, stored, count);
    orw_type_of(ORW_BF16)->widen(stored, x, count);
    free(stored);
    return x;
}

/* Where weight (tap, c, n) is packed: [tile of outputs][block of channels][tap][channel][output]. */
static size_t packed_at(const shape *s, int tap, int c, int n) {
    const int first = n / (2 * LINE) * 2 * LINE, tile = smaller(2 * LINE, s->N - first), block = c / LINE * LINE,
              depth = smaller(LINE, s->C - block);
    return (size_t)(s->taps * (first * s->C + block * tile) + (tap * depth + c - block) * tile + n - first);
}

static void set_taps(const shape *s, size_t offset[ORW_TERMS]) {
    for (int tap = 0; tap < s->taps; tap++) offset[tap] = (size_t)((tap / 3 * (s->W + 2) + tap % 3) * LINE);
}

/* Sums, and those of the absolute values. */
typedef struct total {
    double sum, size;
} total;

static void add(total *t, double x) {
    t->sum += x;
    t->size += fabs(x);
}

/* The largest error, in units of what float32 allows: products are exact there, and `terms` of them and a bias, summed
 * in any order, are wrong by terms 2^-24 of their absolute values' sum at most (Higham 2002, 4.2). */
static void judge(const char *what, const shape *s, const total *expected, const float *found, size_t count,
                  int terms) {
    double worst = 0;
    for (size_t i = 0; i < count; i++) {
        const double wrong = fabs(expected[i].sum - found[i]),
                     error = wrong == 0 ? 0 : wrong / (terms * 0x1p-24 * expected[i].size);
        if (!(error <= worst)) worst = error;
    }
    ok(worst <= 1, "%s [%d,%d,%d] to %d, stride %d, %d taps: %.2g of the bound", what, s->H, s->W, s->C, s->N,
       s->stride, s->taps, worst);
}

/* A convolution and its weights' gradient on random numbers, and what they should give. */
typedef struct plans {
    float *x, *w, *b, *dy, *y, *dw;
    total *sum, *d_sum;
    struct orw_convolution forward;
    struct orw_convolution_weights backward;
} plans;

/* Each row of them ends with a pixel that nothing may write to. */
static size_t outputs_of(const shape *s) {
    return (size_t)((s->H + s->stride - 1) / s->stride * ((s->W + s->stride - 1) / s->stride + 1) * s->N);
}
static size_t weights_of(const shape *s) {
    return (size_t)(s->taps * s->C * s->N);
}

static void make_plans(const shape *s, plans *p) {
    const int rows = (s->H + s->stride - 1) / s->stride, columns = (s->W + s->stride - 1) / s->stride;
    const size_t plane = orw_blocked_plane(s->H, s->W), row = (size_t)(s->stride * (s->W + 2) * LINE), N = (size_t)s->N;
    p->x = draw_rounded((size_t)orw_blocks(s->C) * plane, 0);
    p->w = draw_rounded(weights_of(s), 1);
    p->b = draw_rounded(N, 2);
    p->dy = draw_rounded(outputs_of(s), 3);
    p->y = calloc(outputs_of(s), sizeof *p->y);
    p->dw = calloc(weights_of(s), sizeof *p->dw);
    p->sum = calloc(outputs_of(s), sizeof *p->sum);
    p->d_sum = calloc(weights_of(s), sizeof *p->d_sum);
    if (!p->y || !p->dw || !p->sum || !p->d_sum) abort();
    struct orw_convolution *f = &p->forward;
    *f = (struct orw_convolution){.input = p->x, .input_row = row, .input_plane = plane, .stride = s->stride};
    f->channels = s->C, f->taps = s->taps, f->weights = p->w, f->initial = p->b, f->output = p->y;
    f->output_row = (size_t)(columns + 1) * N, f->output_pixel = N, f->rows = rows, f->columns = columns,
    f->outputs = s->N;
    struct orw_convolution_weights *g = &p->backward;
    *g = (struct orw_convolution_weights){.input = p->x, .input_row = row, .input_plane = plane, .stride = s->stride};
    g->channels = s->C, g->taps = s->taps, g->gradient = p->dy, g->gradient_row = (size_t)(columns * LINE);
    g->gradient_plane = (size_t)(rows * columns * LINE), g->packed = p->dw;
    g->rows = rows, g->columns = columns, g->outputs = s->N;
    set_taps(s, f->offset);
    set_taps(s, g->offset);
}

static void sum_plainly(const shape *s, const plans *p) {
    const struct orw_convolution *f = &p->forward;
    for (int i = 0; i < f->rows * f->columns; i++)
        for (int n = 0; n < s->N; n++) {
            total *sum = &p->sum[(i + i / f->columns) * s->N + n];
            const double gradient =
                p->dy[(size_t)(n / LINE) * p->backward.gradient_plane + (size_t)(i * LINE + n % LINE)];
            add(sum, p->b[n]);
            for (int tap = 0; tap < s->taps; tap++)
                for (int c = 0; c < s->C; c++) {
                    const size_t k = packed_at(s, tap, c, n), pixel = (size_t)(i % f->columns * s->stride * LINE);
                    const double x = p->x[(size_t)(c / LINE) * f->input_plane + f->offset[tap] +
                                          (size_t)(i / f->columns) * f->input_row + pixel + (size_t)(c % LINE)];
                    add(sum, x * p->w[k]);
                    add(&p->d_sum[k], x * gradient);
                }
        }
}

static void judge_both(const char *how, const shape *s, const plans *p, void (*one)(const struct orw_convolution *),
                       void (*other)(const struct orw_convolution_weights *)) {
    memset(p->dw, 0, weights_of(s) * sizeof *p->dw);
    one(&p->forward);
    other(&p->backward);
    diag("%s", how);
    judge("convolution", s, p->sum, p->y, outputs_of(s), s->taps * s->C);
    judge("its weights' gradient", s, p->d_sum, p->dw, weights_of(s), p->forward.rows * p->forward.columns);
}

static void check(shape s) {
    struct orw_kernels own = *orw_kernels();
    plans p;
    make_plans(&s, &p);
    sum_plainly(&s, &p);
    judge_both("TDPBF16PS, emulated", &s, &p, convolve_tiles, convolve_weights_tiles);
    if (orw_amx_use(&own))
        judge_both("TDPBF16PS", &s, &p, own.convolve, own.convolve_weights);
    else
        skip("this CPU has no AMX");
    void *const all[] = {p.x, p.w, p.b, p.dy, p.y, p.dw, p.sum, p.d_sum};
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) free(all[i]);
}

int main(void) {
    check((shape){7, 9, 3, 16, 1, 9});
    check((shape){5, 5, 33, 48, 1, 9});
    check((shape){8, 6, 17, 32, 2, 9});
    check((shape){1, 61, 16, 64, 1, 1});
    check((shape){3, 1, 24, 16, 1, 7});
    check((shape){17, 17, 16, 32, 1, 9}); /* more than a band */
    check((shape){1, 300, 16, 32, 1, 2});
    check((shape){2, 3, 16, 288, 1, 1}); /* more outputs than amx.c takes at once */
    return done_testing();
}
