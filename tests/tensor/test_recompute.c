/* test_recompute.c - a part that is run again in the backward pass: values and gradients to the bit, in less memory. */
#include "../tap.h"
#include "tensor/recompute.h"

#include <stdlib.h>
#include <string.h>

enum { ROWS = 64, WIDTH = 48, PARTS = 12, NUMBERS = ROWS * WIDTH };

typedef struct layer {
    float *w, *dw;
} layer;

/* Two streams that meet: x' = x + silu(x W) y, y' = y + gelu(x); z is read by both and stays. */
static void run(orw_tape *tape, const void *context, orw_tensor *const *in, orw_tensor **out) {
    const layer *l = context;
    const int shape[2] = {WIDTH, WIDTH};
    orw_tensor *h = orw_linear(tape, in[0], orw_tape_view(tape, l->w, l->dw, 2, shape), NULL);
    orw_tensor *active = orw_silu(tape, h), *joined = orw_multiply(tape, active, in[1]);
    orw_tape_release(tape, h);
    orw_tape_release(tape, active);
    orw_tensor *with = orw_multiply(tape, joined, in[2]), *other = orw_gelu(tape, in[0]);
    orw_tape_release(tape, joined);
    out[0] = orw_add(tape, in[0], with);
    out[1] = orw_add(tape, in[1], other);
    orw_tape_discard(tape, with);
    orw_tape_discard(tape, other);
    orw_tape_release(tape, in[0]);
    orw_tape_release(tape, in[1]);
}

typedef struct result {
    float x[NUMBERS], dx[NUMBERS], dz[NUMBERS], dw[PARTS * WIDTH * WIDTH];
    size_t peak;
    double operations;
} result;

/* `second`: the loss reads the second stream alone, which the last part's first result has no share in. */
static bool learn(orw_tape *tape, bool again, bool second, const float *x, float *w, result *r) {
    const int shape[3] = {1, ROWS, WIDTH};
    memset(r, 0, sizeof *r);
    orw_tape_begin(tape, true);
    orw_tensor *z = orw_tape_view(tape, (float *)x + NUMBERS, r->dz, 3, shape);
    orw_tensor *now[3] = {orw_scale(tape, orw_tape_view(tape, (float *)x, r->dx, 3, shape), 2),
                          orw_scale(tape, z, 0.5f), z};
    for (int i = 0; i < PARTS; i++) {
        const layer l = {w + i * WIDTH * WIDTH, r->dw + i * WIDTH * WIDTH};
        const orw_part part = {run, &l, sizeof l, 3, 2, true};
        orw_tensor *next[2] = {NULL, NULL};
        if (again)
            orw_tape_recompute(tape, &part, now, next);
        else
            run(tape, &l, now, next);
        memcpy(now, next, sizeof next);
    }
    orw_tensor *end = now[second];
    if (!end) return false;
    memcpy(r->x, end->data, sizeof r->x);
    orw_tensor *error = orw_squared_error(tape, end, z);
    const bool good = orw_tape_backward(tape, orw_weighted_sum(tape, error, NULL), 1) == ORW_OK;
    r->operations = orw_tape_operations(tape);
    r->peak = orw_tape_peak(tape);
    return good;
}

int main(void) {
    static float x[2 * NUMBERS], w[PARTS * WIDTH * WIDTH];
    static result plain, again;
    orw_stream stream = orw_stream_open(2, ORW_PURPOSE_TEST, 0, 0);
    orw_stream_normals(&stream, x, 2 * NUMBERS);
    orw_stream_normals(&stream, w, PARTS * WIDTH * WIDTH);
    for (int i = 0; i < 2 * NUMBERS; i++) x[i] *= 0.3f;
    for (int i = 0; i < PARTS * WIDTH * WIDTH; i++) w[i] *= 0.05f;
    for (int second = 0; second < 2; second++) {
        orw_tape *one = NULL, *two = NULL;
        ok(orw_tape_create(&one) == ORW_OK && orw_tape_create(&two) == ORW_OK &&
               learn(one, false, second, x, w, &plain) && learn(two, true, second, x, w, &again),
           "%d parts, kept and run again: %s", PARTS, orw_error_text());
        ok(memcmp(plain.x, again.x, sizeof plain.x) == 0, "the same result");
        ok(memcmp(plain.dx, again.dx, sizeof plain.dx) == 0 && plain.dx[5] != 0,
           "the same gradient of what they begin with");
        ok(memcmp(plain.dz, again.dz, sizeof plain.dz) == 0, "of what all of them read");
        ok(memcmp(plain.dw, again.dw, sizeof plain.dw) == 0 && plain.dw[5] != 0, "and of the parameters");
        ok(second || plain.operations == again.operations, "no operation is counted twice");
        ok(3 * again.peak < 2 * plain.peak, "%zu bytes instead of %zu", again.peak, plain.peak);
        ok(learn(two, true, second, x, w, &again) && memcmp(plain.dw, again.dw, sizeof plain.dw) == 0,
           "a second time, too");
        orw_tape_destroy(&one);
        orw_tape_destroy(&two);
    }
    return done_testing();
}
