/* test_frozen.c - packed layers against plain sums in double, at extents around those of their blocks. */
#include <math.h>
#include <string.h>

#include "../tap.h"
#include "orw/frozen.h"

static void check(orw_tape *tape, int rows, int N, int K) {
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, 0);
    orw_tape_begin(tape, false);
    orw_tensor *x = orw_tape_tensor(tape, 3, (int[]){1, rows, K});
    float *w = orw_tape_scratch(tape, (size_t)(N * K + N) * sizeof *w), *b = w + N * K;
    const orw_frozen layer = {N, K, orw_tape_scratch(tape, orw_frozen_count(N, K) * sizeof(float))};
    orw_stream_normals(&stream, x->data, orw_tensor_count(x));
    orw_stream_normals(&stream, w, (size_t)(N * K + N));
    orw_frozen_fill(&layer, w, b);
    const orw_tensor *y = orw_frozen_linear(tape, x, &layer, ORW_ACTIVATION_GELU);
    int wrong = 0;
    for (int i = 0; i < rows * N; i++) {
        double sum = b[i % N];
        for (int k = 0; k < K; k++) sum += (double)x->data[i / N * K + k] * w[i % N * K + k];
        wrong += !(fabs(y->data[i] - sum * erfc(-sum / sqrt(2)) / 2) < 1e-6 * K);
    }
    ok(wrong == 0, "%d rows of %d inputs to %d outputs, through GELU", rows, K, N);
    const orw_tensor *last =
        orw_frozen_linear(tape, orw_slice_tokens(tape, x, rows - 1, 1), &layer, ORW_ACTIVATION_GELU);
    ok(memcmp(last->data, y->data + (rows - 1) * N, (size_t)N * sizeof(float)) == 0, "a row alone has the same bits");
}

int main(void) {
    orw_tape *tape;
    if (orw_tape_create(&tape) != ORW_OK) return 1;
    check(tape, 17, 272, 784);
    check(tape, 15, 131, 389);
    check(tape, 1031, 16, 32);
    check(tape, 513, 5, 3);
    orw_tape_destroy(&tape);
    return done_testing();
}
