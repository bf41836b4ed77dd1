/* pairs.h - pairs of bfloat16 numbers, which the CPU's instructions for them multiply and add (amx.c).
 *
 * Operands come as in float32, rounded, so that the lower halves of their numbers are zero: a pair is one number
 * shifted into the lower half of the other.
 *
 * ORW_EMULATED: the instructions in C, as Intel's manual describes them, for tests on other CPUs. */
#ifndef ORW_TENSOR_PAIRS_H
#define ORW_TENSOR_PAIRS_H

#include "kernels.h"

#include <string.h>

enum { LINE = 16, BAND = 256 };

typedef float sums __attribute__((vector_size(4 * LINE)));
typedef uint32_t pairs __attribute__((vector_size(4 * LINE)));
typedef float sums_anywhere __attribute__((vector_size(4 * LINE), aligned(4), may_alias));
typedef uint32_t pairs_anywhere __attribute__((vector_size(4 * LINE), aligned(4), may_alias));
#define LOAD(x)       (*(const sums_anywhere *)(x))
#define STORE(x, v)   (*(sums_anywhere *)(x) = (v))
#define LOAD_PAIRS(x) (*(const pairs_anywhere *)(const void *)(x))
#define BROADCAST(x)  ((x) + (pairs){0})

#ifdef ORW_EMULATED
#define TARGET
#define INLINE static __attribute__((noinline)) /* small rather than fast */
#define UNROLL
/* Denormal operands and results count as zero. */
#define FLUSHED(v) ((sums)((pairs)(v) & ((pairs)(((pairs)(v)&0x7f800000u) != 0) | 0x80000000u)))
#define ADD(sum, a, b)                                                                                                 \
    do {                                                                                                               \
        const sums flushed_ = FLUSHED(sum), all_ = flushed_ + FLUSHED(a) * FLUSHED(b);                                 \
        (sum) = FLUSHED(all_);                                                                                         \
    } while (0)
#else
#include <immintrin.h>
#define INLINE static inline __attribute__((always_inline))
#define UNROLL _Pragma("GCC unroll 28")
#define TARGET __attribute__((target("avx512f,avx512bw,avx512dq,avx512vl,avx512bf16")))
#endif

static inline int smaller(int a, int b) {
    return a < b ? a : b;
}

/* LINE pairs of a number of `first`, below, and one of `second`; NULL stands for zeros. */
TARGET INLINE void make_line(const float *first, const float *second, uint32_t *words) {
    const pairs none = {0};
    *(pairs_anywhere *)words =
        (first ? (pairs)LOAD_PAIRS(first) >> 16 : none) | (second ? (pairs)LOAD_PAIRS(second) : none);
}

/* Up to BAND pixels of an image, row after row: how far each is from the first, in the input and in what is opposite,
 * the output or its gradient. */
struct band {
    int pixels;
    size_t in[BAND], out[BAND];
};

struct steps {
    size_t row, pixel;
};

static inline void fill_band(struct band *band, int rows, int columns, struct steps in, struct steps out) {
    band->pixels = rows * columns;
    for (int y = 0, i = 0; y < rows; y++)
        for (int x = 0; x < columns; x++, i++) {
            band->in[i] = (size_t)y * in.row + (size_t)x * in.pixel;
            band->out[i] = (size_t)y * out.row + (size_t)x * out.pixel;
        }
}

/* LINE numbers of pixels 2i and 2i + 1, `step` words from pair to pair. */
TARGET static inline void pair_pixels(const float *first, const size_t *offset, int pixels, uint32_t *words,
                                      size_t step) {
    for (int i = 0; i < pixels; i += 2, words += step)
        make_line(first + offset[i], i + 1 < pixels ? first + offset[i + 1] : NULL, words);
}

/* From the first output to output n of the same pixel. */
static inline size_t output_at(const struct orw_convolution *p, int n) {
    return p->output_plane ? (size_t)(n / LINE) * p->output_plane + (size_t)(n % LINE) : (size_t)n;
}

#endif
