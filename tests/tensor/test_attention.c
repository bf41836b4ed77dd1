/* test_attention.c - attention whose products have operands rounded to bfloat16, beside float32's. */
#include "emulated.h"
#include "kernels.h"
#include "precision.h"

static orw_tensor *attention(orw_tape *tape, orw_tensor **input, const struct problem *p) {
    return orw_attention(tape, input[0], 1, p->option[0] == 1);
}

/* Norm of x - y over that of y. */
static double distance(const float *x, const float *y, int count) {
    double difference = 0, size = 0;
    for (int i = 0; i < count; i++) difference += pow((double)x[i] - y[i], 2), size += pow(y[i], 2);
    return sqrt(difference / size);
}

/* With u = 2^-8 for each rounded operand, scores are off by at most e = (2u + u^2) max sum |q| |k| / sqrt(width), so
 * that probabilities grow or shrink by exp(2e) at most, and their products with values by (1 + u)^2 more. */
static double bound_of(const double *qkv, int tokens, int width) {
    const double u = 0x1p-8;
    double largest = 0, score = 0;
    for (int i = 0; i < tokens * tokens; i++) {
        const double *q = qkv + i / tokens * 3 * width, *k = qkv + i % tokens * 3 * width + width;
        double sum = 0;
        for (int d = 0; d < width; d++) sum += fabs(q[d] * k[d]), largest = fmax(largest, fabs(k[width + d]));
        score = fmax(score, sum / sqrt(width));
    }
    return largest * (exp(2 * (2 * u + u * u) * score) * (1 + u) * (1 + u) - 1);
}

static void check(int tokens, int width) {
    struct problem p = {.run = attention, .option = {1}, .count = tokens * width};
    add_input(&p, 3, 1, tokens, 3 * width, 0);
    const double bound = bound_of(p.value[0], tokens, width);
    double worst = 0;
    orw_tape *tape = NULL;
    ok(orw_tape_create(&tape) == ORW_OK, "tape");
    struct outcome exact = run_once(&p, tape, LEAVES, true, NULL);
    in_float32 = attention;
    p.run = in_bfloat16;
    struct outcome rounded = run_once(&p, tape, LEAVES, true, NULL), bare = run_once(&p, tape, RESULTS, true, NULL);
    for (int i = 0; i < p.count; i++) worst = fmax(worst, fabs((double)rounded.y[i] - exact.y[i]));
    ok(rounded.status == ORW_OK && worst < bound && worst > 1e-4, "%d tokens: error %.1e, bound %.1e", tokens, worst,
       bound);
    ok(memcmp(rounded.y, bare.y, (size_t)p.count * sizeof(float)) == 0, "the same bits again");
    for (int i = 0; i < 3 * p.count; i++) rounded.grad[0][i] -= 0.5f, exact.grad[0][i] -= 0.5f;
    const double wrong = distance(rounded.grad[0], exact.grad[0], 3 * p.count);
    ok(wrong < 0x1p-6 && wrong > 1e-5, "its gradient is off by %.1e of it", wrong);
    free_outcome(&p, &exact);
    free_outcome(&p, &rounded);
    free_outcome(&p, &bare);
    free_problem(&p);
    orw_tape_destroy(&tape);
}

static void checks(void) {
    for (int own = 0; own < 2; own++) {
        if (own > 0 && !emulate()) break;
        check(9, 5);
        check(150, 20);
    }
}

int main(void) {
    return with_each_kernel(checks);
}
