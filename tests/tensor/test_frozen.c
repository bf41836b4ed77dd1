/* test_frozen.c - packed layers against plain sums in double, at extents around those of their blocks. */
#include <math.h>
#include <string.h>

#include "../tap.h"
#include "tensor/frozen.h"

static void check(orw_tape *tape, orw_type precision, int rows, int N, int K) {
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, 0);
    orw_tape_begin(tape, false);
    orw_tensor *x = orw_tape_tensor(tape, 3, (int[]){1, rows, K});
    float *w = orw_tape_scratch(tape, (size_t)(N * K + N) * sizeof *w), *b = w + N * K;
    const orw_frozen layer = {N, K, orw_tape_scratch(tape, orw_frozen_count(N, K, precision) * sizeof(float)),
                              precision};
    orw_stream_normals(&stream, x->data, orw_tensor_count(x));
    orw_stream_normals(&stream, w, (size_t)(N * K + N));
    orw_frozen_fill(&layer, w, b);
    const orw_tensor *y = orw_frozen_linear(tape, x, &layer, ORW_ACTIVATION_GELU);
    int wrong = 0;
    for (int i = 0; i < rows * N; i++) {
        double sum = b[i % N];
        for (int k = 0; k < K; k++) sum += (double)x->data[i / N * K + k] * w[i % N * K + k];
        wrong += !(fabs(y->data[i] - sum * erfc(-sum / sqrt(2)) / 2) < (precision == ORW_F32 ? 1e-6 : 1e-4) * K);
    }
    ok(wrong == 0, "%d rows of %d inputs to %d outputs, through GELU", rows, K, N);
    const orw_tensor *last =
        orw_frozen_linear(tape, orw_slice_tokens(tape, x, rows - 1, 1), &layer, ORW_ACTIVATION_GELU);
    ok(memcmp(last->data, y->data + (rows - 1) * N, (size_t)N * sizeof(float)) == 0, "a row alone has the same bits");
}

/* Rows of x and of W of any size, zero too, with one input a thousand times the others, as transformers have them. */
static void check_scales(orw_tape *tape, orw_type precision) {
    enum { ROWS = 5, K = 768 };
    static const float size[ROWS] = {0, 1e-9f, 1e-3f, 1, 1e7f}, b[ROWS] = {0};
    static float w[ROWS * K];
    orw_stream stream = orw_stream_open(2, ORW_PURPOSE_TEST, 0, 0);
    orw_tape_begin(tape, false);
    orw_tensor *x = orw_tape_tensor(tape, 3, (int[]){1, ROWS, K});
    const orw_frozen layer = {ROWS, K, orw_tape_scratch(tape, orw_frozen_count(ROWS, K, precision) * sizeof(float)),
                              precision};
    orw_stream_normals(&stream, x->data, ROWS * K);
    orw_stream_normals(&stream, w, ROWS * K);
    for (int i = 0; i < ROWS * K; i++) {
        x->data[i] *= size[i / K] * (i % K == 7 ? 1000 : 1);
        w[i] *= size[i / K];
    }
    orw_frozen_fill(&layer, w, b);
    const orw_tensor *y = orw_frozen_linear(tape, x, &layer, ORW_ACTIVATION_NONE);
    const double most = precision == ORW_F32 ? 2e-7 : 1e-4;
    int wrong = 0;
    for (int i = 0; i < ROWS * ROWS; i++) {
        double sum = 0, left = 0, right = 0;
        for (int k = 0; k < K; k++) {
            const double from = x->data[i / ROWS * K + k], weight = w[i % ROWS * K + k];
            sum += from * weight, left += from * from, right += weight * weight;
        }
        wrong += !(fabs(y->data[i] - sum) <= most * sqrt(left * right));
    }
    ok(wrong == 0, "rows from 0 to 1e7: errors are %g of the rows' lengths at most (%d are larger)", most, wrong);
}

static void check_in(orw_tape *tape, orw_type precision) {
    check(tape, precision, 17, 272, 784);
    check(tape, precision, 15, 131, 389);
    check(tape, precision, 1031, 16, 32);
    check(tape, precision, 513, 5, 3);
    check(tape, precision, 64, 40, 100);
    check(tape, precision, 196, 48, 96);
    check_scales(tape, precision);
}

int main(void) {
    orw_tape *tape;
    if (orw_tape_create(&tape) != ORW_OK) return 1;
    check_in(tape, ORW_F32);
    check_in(tape, ORW_INT16);
    orw_tape_destroy(&tape);
    return done_testing();
}
