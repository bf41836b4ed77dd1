/* test_dense.c - the operators of small networks and decoders, with every instruction set: values and gradients against
 * plain references in double, at extents that end inside a tile. */
#include "gradient.h"
#include "kernels.h"

static orw_tensor *run_dense(orw_tape *tape, orw_tensor **input, const struct problem *p) {
    return orw_dense(tape, input[0], input[1], p->inputs > 2 ? input[2] : NULL);
}
static void dense(const struct problem *p, double *y) {
    const int K = p->shape[1][0], N = p->shape[1][1];
    for (int i = 0; i < p->count; i++) {
        y[i] = p->inputs > 2 ? p->value[2][i % N] : 0;
        for (int k = 0; k < K; k++) y[i] += p->value[0][i / N * K + k] * p->value[1][k * N + i % N];
    }
}

static orw_tensor *run_tanh(orw_tape *tape, orw_tensor **input, const struct problem *p) {
    (void)p;
    return orw_tanh(tape, input[0]);
}
static void plain_tanh(const struct problem *p, double *y) {
    for (int i = 0; i < p->count; i++) y[i] = tanh(p->value[0][i]);
}

static float pixel(int i) {
    return (float)(i % 5) / 2 - 1;
}
static orw_tensor *run_entropy(orw_tape *tape, orw_tensor **input, const struct problem *p) {
    orw_tensor *x = orw_tape_tensor(tape, 2, p->shape[0]);
    for (int i = 0; x && i < input_count(p, 0); i++) x->data[i] = pixel(i);
    return orw_pixel_cross_entropy(tape, input[0], x);
}
static void entropy(const struct problem *p, double *y) {
    for (int i = 0; i < p->count; i++) y[i] = 0;
    for (int i = 0; i < input_count(p, 0); i++) {
        const double wanted = (1 + pixel(i)) / 2, said = (1 + tanh(p->value[0][i])) / 2;
        y[i / p->shape[0][1]] -= wanted * log(said) + (1 - wanted) * log(1 - said);
    }
}

/* One row of many alone, and the same in bfloat16, whose operands differ. */
static void check_rows(void) {
    enum { ROWS = 13, K = 21, N = 70 };
    static float x[ROWS * K], w[K * N], whole[N];
    orw_tape *tape = NULL;
    for (int i = 0; i < ROWS * K; i++) x[i] = (float)draw();
    for (int i = 0; i < K * N; i++) w[i] = (float)draw();
    if (orw_tape_create(&tape) != ORW_OK) return;
    orw_tape_begin(tape, false);
    orw_tensor *weights = orw_tape_view(tape, w, NULL, 2, (int[]){K, N});
    orw_tensor *one = orw_tape_view(tape, x + 5 * K, NULL, 2, (int[]){1, K});
    memcpy(whole, orw_dense(tape, orw_tape_view(tape, x, NULL, 2, (int[]){ROWS, K}), weights, NULL)->data + 5 * N,
           sizeof whole);
    ok(memcmp(whole, orw_dense(tape, one, weights, NULL)->data, sizeof whole) == 0, "a row has the same bits alone");
    orw_tape_precision(tape, ORW_BF16);
    const float *rounded = orw_dense(tape, one, weights, NULL)->data;
    float apart = 0;
    for (int n = 0; n < N; n++) apart = fmaxf(apart, fabsf(rounded[n] - whole[n]));
    ok(apart > 1e-3f && apart < 0.1f, "bfloat16 rounds its operands: results move by %.2g", (double)apart);
    ok(!orw_dense(tape, weights, weights, NULL) && strstr(orw_error_text(), "dense"), "unequal extents are refused");
    orw_tape_destroy(&tape);
}

/* Several blocks of rows and of inputs. Small integers make every sum exact. */
static void check_blocks(void) {
    enum { ROWS = 203, K = 131, N = 83 };
    static float x[ROWS * K], w[K * N], b[N], dx[ROWS * K], dw[K * N];
    orw_tape *tape = NULL;
    for (int i = 0; i < ROWS * K; i++) x[i] = (float)(i % 7 - 3), dx[i] = 1;
    for (int i = 0; i < K * N; i++) w[i] = (float)(i % 5 - 2), dw[i] = 1;
    for (int i = 0; i < N; i++) b[i] = (float)i;
    if (orw_tape_create(&tape) != ORW_OK) return;
    orw_tape_begin(tape, true);
    orw_tensor *y =
        orw_dense(tape, orw_tape_view(tape, x, dx, 2, (int[]){ROWS, K}), orw_tape_view(tape, w, dw, 2, (int[]){K, N}),
                  orw_tape_view(tape, b, NULL, 1, (int[]){N}));
    static float dy[ROWS * N], found[ROWS * N];
    for (int i = 0; i < ROWS * N; i++) dy[i] = (float)(i % 3 - 1), found[i] = y->data[i];
    int wrong =
        orw_tape_backward(tape, orw_weighted_sum(tape, orw_reshape(tape, y, 1, (int[]){ROWS * N}), dy), 1) != ORW_OK;
    for (int i = 0; i < ROWS * N; i++) {
        for (int k = 0; k < K; k++) {
            found[i] -= x[i / N * K + k] * w[k * N + i % N];
            dx[i / N * K + k] -= dy[i] * w[k * N + i % N];
            dw[k * N + i % N] -= dy[i] * x[i / N * K + k];
        }
        wrong += found[i] != b[i % N];
    }
    for (int i = 0; i < ROWS * K; i++) wrong += dx[i] != 1;
    for (int i = 0; i < K * N; i++) wrong += dw[i] != 1;
    ok(wrong == 0, "a product of several blocks and its gradients are exact");
    orw_tape_destroy(&tape);
}

static void checks(void) {
    static const int extents[][3] = {{1, 1, 1}, {8, 7, 18}, {11, 33, 83}, {16, 16, 64}};
    for (size_t e = 0; e < sizeof extents / sizeof *extents; e++) {
        const int rows = extents[e][0], K = extents[e][1], N = extents[e][2];
        struct problem p = {.run = run_dense, .reference = dense, .count = rows * N};
        char name[64];
        add_input(&p, 2, rows, K, 0, 0);
        add_input(&p, 2, K, N, 0, 0);
        if (e != 1) add_input(&p, 1, N, 0, 0, 0);
        snprintf(name, sizeof name, "dense %dx%dx%d", rows, K, N);
        check_operator(&p, name);
        free_problem(&p);
    }
    struct problem p = {.run = run_tanh, .reference = plain_tanh, .count = 85};
    add_input(&p, 1, 85, 0, 0, 0);
    check_operator(&p, "tanh");
    free_problem(&p);
    p = (struct problem){.run = run_entropy, .reference = entropy, .count = 2};
    add_input(&p, 2, 2, 1100, 0, 0);
    check_operator(&p, "pixel_cross_entropy");
    free_problem(&p);
    check_rows();
    check_blocks();
}

int main(void) {
    return with_each_kernel(checks);
}
