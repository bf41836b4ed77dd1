/* kernels_vector.part.h - one vector type for all instruction sets: loads, partial loads, maximum, exponential, sums.
 * Included by kernels.c only. */
#include <string.h>

#if defined(__AVX512F__)
#include <immintrin.h>
#define WIDTH     16
#define REGISTERS 28 /* accumulators a microkernel may hold */
#define WIDEST    3  /* vectors of outputs in one of Winograd's tiles */
#elif defined(__AVX2__)
#include <immintrin.h>
#define WIDTH     8
#define REGISTERS 12
#define WIDEST    2
#else
#define WIDTH     4
#define REGISTERS 12
#define WIDEST    2
#endif

#define INLINE            static inline __attribute__((always_inline))
#define UNROLL(count)     _Pragma(UNROLL_TEXT(GCC unroll count))
#define UNROLL_TEXT(text) #text

typedef float vector __attribute__((vector_size(WIDTH * 4)));
typedef int vector_int __attribute__((vector_size(WIDTH * 4)));
typedef unsigned vector_bits __attribute__((vector_size(WIDTH * 4)));
typedef float vector_unaligned __attribute__((vector_size(WIDTH * 4), aligned(4), may_alias));

INLINE vector load(const float *x) {
    return *(const vector_unaligned *)x;
}
INLINE void store(float *x, vector v) {
    *(vector_unaligned *)x = v;
}
/* x[ahead] into the second-level cache. It may lie past the end of x, where C allows no pointer arithmetic. */
INLINE void prefetch(const float *x, size_t ahead) {
    __builtin_prefetch((const void *)((uintptr_t)x + ahead * sizeof *x), 0, 2);
}
INLINE vector broadcast(float x) {
    return x - (vector){0};
}
/* Element j is element from[j] of a and b, one behind the other. */
#ifdef __clang__
INLINE vector shuffle(vector a, vector b, vector_int from) {
    vector v = {0};
    for (int j = 0; j < WIDTH; j++) v[j] = from[j] < WIDTH ? a[from[j]] : b[from[j] - WIDTH];
    return v;
}
#else
#define shuffle __builtin_shuffle
#endif

/* The first `count` elements, 0 < count <= WIDTH; the others are read as zero and not written. */
#if defined(__AVX512F__)
INLINE vector load_part(const float *x, int count) {
    return (vector)_mm512_maskz_loadu_ps((__mmask16)((1u << count) - 1), x);
}
INLINE void store_part(float *x, vector v, int count) {
    _mm512_mask_storeu_ps(x, (__mmask16)((1u << count) - 1), (__m512)v);
}
INLINE vector maximum(vector a, vector b) {
    return (vector)_mm512_max_ps((__m512)a, (__m512)b);
}
INLINE vector minimum(vector a, vector b) {
    return (vector)_mm512_min_ps((__m512)a, (__m512)b);
}
#else
INLINE vector load_part(const float *x, int count) {
    vector v = {0};
    for (int i = 0; i < WIDTH; i++)
        if (i < count) v[i] = x[i];
    return v;
}
INLINE void store_part(float *x, vector v, int count) {
    for (int i = 0; i < WIDTH; i++)
        if (i < count) x[i] = v[i];
}
#if defined(__AVX2__)
INLINE vector maximum(vector a, vector b) {
    return (vector)_mm256_max_ps((__m256)a, (__m256)b);
}
INLINE vector minimum(vector a, vector b) {
    return (vector)_mm256_min_ps((__m256)a, (__m256)b);
}
#else
INLINE vector choose(vector_int which, vector a, vector b) {
    return (vector)((which & (vector_int)a) | (~which & (vector_int)b));
}
INLINE vector maximum(vector a, vector b) {
    return choose(a > b, a, b);
}
INLINE vector minimum(vector a, vector b) {
    return choose(a < b, a, b);
}
#endif
#endif

INLINE vector load_first(const float *x, int count) {
    return count >= WIDTH ? load(x) : load_part(x, count);
}
INLINE void store_first(float *x, vector v, int count) {
    if (count >= WIDTH)
        store(x, v);
    else
        store_part(x, v, count);
}

/* Pairwise, so the order of the additions is the same everywhere for a given width. */
INLINE float sum_of(vector v) {
#if defined(__AVX512F__)
    return _mm512_reduce_add_ps((__m512)v);
#endif
    float x[WIDTH];
    store(x, v);
    for (int half = WIDTH / 2; half > 0; half /= 2)
        for (int i = 0; i < half; i++) x[i] += x[i + half];
    return x[0];
}
INLINE float largest_of(vector v) {
#if defined(__AVX512F__)
    return _mm512_reduce_max_ps((__m512)v);
#endif
    float x[WIDTH], m;
    store(x, v);
    m = x[0];
    for (int i = 1; i < WIDTH; i++) m = x[i] > m ? x[i] : m;
    return m;
}

/* An exponential is a long chain of dependent steps, more than a core looks ahead. So these functions take N vectors,
 * at most CHAINS, in place, and make each step on all of them. */
enum { CHAINS = 4 };
#define EACH(j, N) UNROLL(4) for (int j = 0; j < (N); j++)

/* 2^x to about two units in the last place, for x at most 127; above, 2^127 or more, or infinity; 2^-126 below -126;
 * NaN stays NaN. */
INLINE void powers_of_two(const int N, vector x[]) {
    vector n[CHAINS], p[CHAINS];
    EACH(j, N) x[j] = maximum(broadcast(-126.0f), x[j]);
#if defined(__AVX512F__)
    EACH(j, N) n[j] = (vector)_mm512_roundscale_ps((__m512)x[j], 0);
    EACH(j, N) x[j] -= n[j];
#else
    EACH(j, N) n[j] = minimum(broadcast(127.0f), x[j]) + 12582912.0f; /* the integer is in the low bits */
    EACH(j, N) x[j] -= n[j] - 12582912.0f;
#endif
    EACH(j, N) p[j] = 1.535336188319500e-4f * x[j] + 1.339887440266574e-3f;
    EACH(j, N) p[j] = p[j] * x[j] + 9.618437357674640e-3f;
    EACH(j, N) p[j] = p[j] * x[j] + 5.550332471162809e-2f;
    EACH(j, N) p[j] = p[j] * x[j] + 2.402264791363012e-1f;
    EACH(j, N) p[j] = p[j] * x[j] + 6.931472028550421e-1f;
    EACH(j, N) p[j] = p[j] * x[j] + 1.0f;
#if defined(__AVX512F__)
    EACH(j, N) x[j] = (vector)_mm512_scalef_ps((__m512)p[j], (__m512)n[j]);
#else
    EACH(j, N) x[j] = p[j] * (vector)(((vector_int)n[j] << 23) + 0x3f800000);
#endif
}

#if defined(__AVX512F__)
/* e^x to about one unit in the last place, for x clamped to [-87.3, 88.3] where e^x is a normal number; NaN stays NaN.
 * x = n ln 2 + r with |r| <= ln 2 / 2 (Cody and Waite); e^r by its polynomial. */
INLINE void exponentials(const int N, vector x[]) {
    const vector magic = broadcast(12582912.0f); /* 1.5 2^23: adding it rounds to an integer */
    vector n[CHAINS], r[CHAINS], p[CHAINS];
    EACH(j, N) x[j] = minimum(broadcast(88.3f), maximum(broadcast(-87.3f), x[j]));
    EACH(j, N) n[j] = (x[j] * 1.44269504088896341f + magic) - magic;
    EACH(j, N) r[j] = x[j] - n[j] * 0.693359375f;
    EACH(j, N) r[j] += n[j] * 2.12194440e-4f;
    EACH(j, N) p[j] = 1.9875691500e-4f * r[j] + 1.3981999507e-3f;
    EACH(j, N) p[j] = p[j] * r[j] + 8.3334519073e-3f;
    EACH(j, N) p[j] = p[j] * r[j] + 4.1665795894e-2f;
    EACH(j, N) p[j] = p[j] * r[j] + 1.6666665459e-1f;
    EACH(j, N) p[j] = p[j] * r[j] + 5.0000001201e-1f;
    EACH(j, N) p[j] = p[j] * (r[j] * r[j]) + r[j];
    EACH(j, N) x[j] = (vector)_mm512_scalef_ps((__m512)(p[j] + 1.0f), (__m512)n[j]);
}

/* The reciprocal is an estimate and a step of Newton's, to about one unit in the last place and several times faster
 * than the division. */
INLINE void sigmoids(const int N, vector x[]) {
    vector estimate[CHAINS];
    EACH(j, N) x[j] = -x[j];
    exponentials(N, x);
    EACH(j, N) x[j] += 1.0f;
    EACH(j, N) estimate[j] = (vector)_mm512_rcp14_ps((__m512)x[j]);
    EACH(j, N) x[j] = 1.0f - x[j] * estimate[j];
    EACH(j, N) x[j] = estimate[j] + estimate[j] * x[j];
}
#else
/* e^-x with a relative error of about |x| 6e-8, which the sum makes smaller for x > 0: fewer steps than above, since
 * here silu's time is their number. */
INLINE void sigmoids(const int N, vector x[]) {
    EACH(j, N) x[j] *= -1.44269504088896341f;
    powers_of_two(N, x);
    EACH(j, N) x[j] = 1.0f / (1.0f + x[j]);
}
#endif

INLINE vector power_of_two(vector x) {
    powers_of_two(1, &x);
    return x;
}
INLINE vector sigmoid(vector x) {
    sigmoids(1, &x);
    return x;
}

/* One round of a transposition: squares of SIDE x SIDE beside the diagonal change places. */
INLINE void exchange_squares(const int SIDE, vector v[WIDTH]) {
    vector_int low, high;
    UNROLL(16) for (int j = 0; j < WIDTH; j++) {
        low[j] = j & SIDE ? WIDTH + j - SIDE : j;
        high[j] = j & SIDE ? WIDTH + j : j + SIDE;
    }
    UNROLL(16) for (int i = 0; i < WIDTH; i++) if (!(i & SIDE)) {
        const vector a = v[i], b = v[i + SIDE];
        v[i] = shuffle(a, b, low);
        v[i + SIDE] = shuffle(a, b, high);
    }
}

/* v[i][j] and v[j][i] change places. */
INLINE void transpose(vector v[WIDTH]) {
    if (WIDTH == 16) exchange_squares(8, v);
    if (WIDTH >= 8) exchange_squares(4, v);
    exchange_squares(2, v);
    exchange_squares(1, v);
}
