/* test_forget.c - results that are not kept but made again in the backward pass: the same gradients, to the bit, in
 * less memory; and memory of any size that serves any other. */
#include "../tap.h"
#include "tensor/recompute.h"

#include <string.h>

enum { B = 2, SIDE = 16, HALF = 64, C = 2 * HALF, BLOCKS = 3, GROUPS = 8, ROWS = B * SIDE * SIDE, X = ROWS * HALF };

/* Of the memory, what is left at most. A build for the address sanitizer was measured at 0.634, others at 0.609. */
#ifdef __SANITIZE_ADDRESS__
static const double share = 0.65;
#else
static const double share = 0.625;
#endif

/* Of a block, one after the other: two norms, a convolution, two layers. */
enum { NORM = 0, CONV = NORM + 2 * C, QKV = CONV + 9 * C * C, OUT = QKV + 3 * C * C, BLOCK = OUT + HALF * C };

typedef struct result {
    float x[X], modulation[B * 2 * C], w[BLOCKS * BLOCK];
    size_t peak;
} result;

typedef void giver(orw_tape *tape, orw_tensor *x);

/* Every operator that can make its result again, and every one that reads such results on its way back. */
static orw_tensor *run(orw_tape *tape, giver *give, orw_tensor *x, orw_tensor *modulation, float *w, float *dw) {
#define PARAMETER(at, rank, ...) orw_tape_view(tape, w + (at), dw + (at), rank, (int[]){__VA_ARGS__})
    orw_tensor *joined = orw_concat(tape, x, x), *scale = PARAMETER(NORM, 1, C), *shift = PARAMETER(NORM + C, 1, C);
    orw_tensor *h = orw_group_norm(tape, joined, scale, shift, GROUPS, 1e-5f, modulation, true);
    orw_tensor *y = orw_conv3x3(tape, h, PARAMETER(CONV, 4, 3, 3, C, C), NULL, 1);
    give(tape, h);
    h = orw_add(tape, joined, y);
    give(tape, joined);
    orw_tape_discard(tape, y);
    y = orw_group_norm(tape, h, scale, shift, GROUPS, 1e-5f, NULL, false);
    orw_tape_release(tape, h);
    h = orw_linear(tape, y, PARAMETER(QKV, 2, 3 * C, C), NULL);
    give(tape, y);
    y = orw_attention(tape, h, 2, false);
    give(tape, h);
    h = orw_linear(tape, y, PARAMETER(OUT, 2, HALF, C), NULL);
    give(tape, y);
    y = orw_add(tape, x, h);
    orw_tape_discard(tape, h);
    orw_tape_release(tape, x);
    return y;
}

static bool learn(giver *give, orw_type precision, float *x, float *modulation, float *w, result *r) {
    orw_tape *tape = NULL;
    memset(r, 0, sizeof *r);
    if (orw_tape_create(&tape) != ORW_OK) return false;
    orw_tape_begin(tape, true);
    orw_tape_precision(tape, precision);
    orw_tensor *begin = orw_tape_view(tape, x, r->x, 4, (int[]){B, SIDE, SIDE, HALF}), *y = orw_scale(tape, begin, 1);
    orw_tensor *m = orw_tape_view(tape, modulation, r->modulation, 2, (int[]){B, 2 * C});
    for (int i = 0; i < BLOCKS; i++) y = run(tape, give, y, m, w + i * BLOCK, r->w + i * BLOCK);
    orw_tape_precision(tape, ORW_F32);
    const bool good =
        orw_tape_backward(tape, orw_weighted_sum(tape, orw_squared_error(tape, y, begin), NULL), 1) == ORW_OK;
    r->peak = orw_tape_peak(tape);
    orw_tape_destroy(&tape);
    return good;
}

/* Ten arrays, released in an order that leaves no neighbours until the end, make room for a large one. */
static void check_neighbours(void) {
    enum { ARRAYS = 10, SIZE = 10000 };
    orw_tape *tape = NULL;
    orw_tensor *array[ARRAYS];
    if (!ok(orw_tape_create(&tape) == ORW_OK, "a tape")) return;
    orw_tape_begin(tape, false);
    for (int i = 0; i < ARRAYS; i++) array[i] = orw_tape_tensor(tape, 1, (int[]){SIZE});
    const size_t peak = orw_tape_peak(tape);
    for (int i = 0; i < ARRAYS; i++) orw_tape_release(tape, array[i * 3 % ARRAYS]);
    orw_tensor *large = orw_tape_tensor(tape, 1, (int[]){ARRAYS * SIZE});
    ok(large && orw_tape_peak(tape) - peak < SIZE, "a tensor takes the place of %d smaller ones", ARRAYS);
    orw_tape_destroy(&tape);
}

/* A small tensor that was released at the end of a chunk is no reason to take a large one's memory twice. */
static void check_growth(void) {
    enum { SMALL = 30000, LARGE = 10000000 };
    orw_tape *tape = NULL;
    if (!ok(orw_tape_create(&tape) == ORW_OK, "a tape")) return;
    orw_tape_begin(tape, false);
    orw_tape_release(tape, orw_tape_tensor(tape, 1, (int[]){SMALL}));
    const orw_tensor *large = orw_tape_tensor(tape, 1, (int[]){LARGE});
    const size_t peak = orw_tape_peak(tape);
    ok(large && peak < (LARGE + 2 * SMALL) * sizeof(float), "%d numbers after %d take %zu bytes", LARGE, SMALL, peak);
    orw_tape_destroy(&tape);
}

/* What is made again needs its arguments: without them there is no wrong gradient, but an error. */
static void check_discarded(float *x, float *w) {
    static float gradient[X];
    orw_tape *tape = NULL;
    if (!ok(orw_tape_create(&tape) == ORW_OK, "a tape")) return;
    orw_tape_begin(tape, true);
    orw_tensor *begin = orw_tape_view(tape, x, gradient, 4, (int[]){B, SIDE, SIDE, HALF});
    orw_tensor *half = orw_scale(tape, begin, 1), *joined = orw_concat(tape, half, begin);
    orw_tensor *y = orw_linear(tape, joined, orw_tape_view(tape, w, NULL, 2, (int[]){HALF, C}), NULL);
    orw_tape_discard(tape, half);
    orw_tape_forget(tape, joined);
    ok(orw_tape_backward(tape, orw_weighted_sum(tape, orw_squared_error(tape, y, begin), NULL), 1) == ORW_ERR_INTERNAL,
       "its arguments were discarded: %s", orw_error_text());
    orw_tape_destroy(&tape);
}

int main(void) {
    static float x[X], modulation[B * 2 * C], w[BLOCKS * BLOCK];
    static result kept, again;
    orw_stream stream = orw_stream_open(3, ORW_PURPOSE_TEST, 0, 0);
    orw_stream_normals(&stream, x, X);
    orw_stream_normals(&stream, modulation, B * 2 * C);
    orw_stream_normals(&stream, w, BLOCKS * BLOCK);
    for (int i = 0; i < BLOCKS * BLOCK; i++) w[i] = i % BLOCK < C ? 1 + 0.1f * w[i] : 0.05f * w[i];
    for (int rounded = 0; rounded < 2; rounded++) {
        const orw_type precision = rounded ? ORW_BF16 : ORW_F32;
        ok(learn(orw_tape_release, precision, x, modulation, w, &kept) &&
               learn(orw_tape_forget, precision, x, modulation, w, &again),
           "%s: results kept, and made again: %s", rounded ? "bfloat16" : "float32", orw_error_text());
        ok(kept.x[3] != 0 && memcmp(kept.x, again.x, sizeof kept.x) == 0, "the same gradient of the input");
        ok(kept.modulation[3] != 0 && memcmp(kept.modulation, again.modulation, sizeof kept.modulation) == 0,
           "of the modulation");
        ok(kept.w[CONV] != 0 && memcmp(kept.w, again.w, sizeof kept.w) == 0, "and of the parameters");
        ok((double)again.peak < share * (double)kept.peak, "in %zu bytes instead of %zu", again.peak, kept.peak);
    }
    check_neighbours();
    check_growth();
    check_discarded(x, w);
    return done_testing();
}
