/* frozen_paired.c - products that keep a CPU's adders at work beside its multipliers (Winograd 1968, "A new algorithm
 * for inner product"):
 *
 *     x0 w0 + x1 w1 = (x0 + w1) (x1 + w0) - x0 x1 - w0 w1.
 *
 * The last two terms belong to a row of x or of W alone, and are summed once. With a third input multiplied plainly,
 * three terms cost two multiply-adds and two additions, which AMD's Zen 4 does at the same time. Rows of x and of W are
 * scaled to a mean square of 1, or the smaller would be lost in the sums; the error is then a few times the plain
 * product's, relative to the rows' lengths.
 *
 * Inputs come in groups of three vectors: lane j of the first two is a pair, of the third the plain one. */
#include "frozen_ways.h"

#ifdef __x86_64__
#include <immintrin.h>
#include <math.h>
#include <string.h>

#include "extents.h"

#define WIDE __attribute__((target("avx512f")))
enum { LANES = 16, GROUP = 3 * LANES, MOST_ROWS = 26 };

/* A tile has LANES outputs: these three vectors, then [group][lane j][3] vectors of weights. */
enum { BIAS, SCALE, PAIRS, HEAD };

/* What a row of x is multiplied by in the end, and its sum of x0 x1. */
typedef struct row_terms {
    float scale, pairs;
} row_terms;

/* Some rows of x against one tile. */
typedef struct piece {
    const float *x; /* [group][row][GROUP] */
    const row_terms *terms;
    const float *tile, *ahead; /* `ahead`: weights to fetch into the cache meanwhile, a third of a tile's */
    int groups, rows;          /* the kernel's other rows are not stored */
    __mmask16 outputs;
    float *y;
    size_t step;
} piece;

static size_t tile_count(int inputs) {
    return LANES * (HEAD + (size_t)orw_round_up(inputs, GROUP));
}

static size_t count(int outputs, int inputs) {
    return (size_t)(orw_round_up(outputs, LANES) / LANES) * tile_count(inputs);
}

static void fill(const orw_frozen *layer, const float *w, const float *b) {
    const int K = layer->inputs;
    memset(layer->numbers, 0, count(layer->outputs, K) * sizeof(float));
    for (int n = 0; n < layer->outputs; n++, w += K) {
        float *own = layer->numbers + (size_t)(n / LANES) * tile_count(K) + n % LANES, *to = own + HEAD * LANES;
        double squares = 0, pairs = 0;
        for (int k = 0; k < K; k++) squares += (double)w[k] * w[k];
        const float scale = (float)sqrt(squares / K), inverse = scale >= 1e-30f ? 1 / scale : 0;
        for (int first = 0; first < K; first += GROUP)
            for (int j = first; j < first + LANES; j++, to += GROUP) {
                for (int part = 0; part < 3 && j + part * LANES < K; part++)
                    to[part * LANES] = inverse * w[j + part * LANES];
                pairs += (double)to[0] * to[LANES];
            }
        own[BIAS * LANES] = b[n];
        own[SCALE * LANES] = scale;
        own[PAIRS * LANES] = (float)pairs;
    }
}

static __mmask16 first_lanes(int lanes) {
    return lanes >= LANES ? 0xffff : lanes <= 0 ? 0 : (__mmask16)((1u << lanes) - 1);
}

WIDE static __m512 load_until(const float *x, int k, int K) {
    return k < K ? _mm512_maskz_loadu_ps(first_lanes(K - k), x + k) : _mm512_setzero_ps();
}

/* x[K] to its place in a piece, whose groups are `step` apart. */
WIDE static row_terms pack_row(const float *x, int K, size_t step, float *to) {
    __m512 squares = _mm512_setzero_ps(), pairs = squares;
    for (int k = 0; k < K; k += LANES) squares = _mm512_fmadd_ps(load_until(x, k, K), load_until(x, k, K), squares);
    const float scale = sqrtf(_mm512_reduce_add_ps(squares) / (float)K), inverse = scale > 0 ? 1 / scale : 0;
    for (int k = 0; k < K; k += GROUP, to += step) {
        const __m512 x0 = inverse * load_until(x, k, K), x1 = inverse * load_until(x, k + LANES, K);
        _mm512_storeu_ps(to, x0);
        _mm512_storeu_ps(to + LANES, x1);
        _mm512_storeu_ps(to + 2 * LANES, inverse * load_until(x, k + 2 * LANES, K));
        pairs = _mm512_fmadd_ps(x0, x1, pairs);
    }
    return (row_terms){scale, _mm512_reduce_add_ps(pairs)};
}

/* Each number of x is used by one instruction, which spreads it over the lanes for nothing. */
WIDE static inline __attribute__((always_inline)) void multiply_piece(const int ROWS, const piece *p) {
    const float *x = p->x, *w = p->tile + HEAD * LANES, *ahead = p->ahead;
    const int lines = (ROWS * 3 + LANES - 1) / LANES;
    __m512 sum[MOST_ROWS];
#pragma GCC unroll 26
    for (int i = 0; i < ROWS; i++) sum[i] = _mm512_setzero_ps();
    for (int group = 0; group < p->groups; group++, x += ROWS * GROUP - LANES) {
        const float *next = x + ROWS * GROUP;
#pragma GCC unroll 1
        for (int j = 0; j < LANES; j++, x++, w += GROUP, ahead += LANES, next += lines * LANES) {
            const __m512 w0 = _mm512_loadu_ps(w), w1 = _mm512_loadu_ps(w + LANES), w2 = _mm512_loadu_ps(w + 2 * LANES);
            __builtin_prefetch(ahead, 0, 2);
#pragma GCC unroll 5
            for (int line = 0; line < lines; line++) __builtin_prefetch(next + line * LANES);
#pragma GCC unroll 26
            for (int i = 0; i < ROWS; i++) {
                sum[i] = _mm512_fmadd_ps(w1 + x[i * GROUP], w0 + x[i * GROUP + LANES], sum[i]);
                sum[i] = _mm512_fmadd_ps(w2, _mm512_set1_ps(x[i * GROUP + 2 * LANES]), sum[i]);
            }
        }
    }
    const __m512 bias = _mm512_loadu_ps(p->tile + BIAS * LANES), scale = _mm512_loadu_ps(p->tile + SCALE * LANES);
    const __m512 pairs = _mm512_loadu_ps(p->tile + PAIRS * LANES);
#pragma GCC unroll 26
    for (int i = 0; i < ROWS; i++)
        if (i < p->rows)
            _mm512_mask_storeu_ps(p->y + (size_t)i * p->step, p->outputs,
                                  _mm512_fmadd_ps(sum[i] - pairs - p->terms[i].pairs, scale * p->terms[i].scale, bias));
}

#define KERNEL(rows)                                                                                                   \
    WIDE static void multiply_##rows(const piece *p) {                                                                 \
        multiply_piece(rows, p);                                                                                       \
    }
KERNEL(4)
KERNEL(16)
KERNEL(22)
KERNEL(25)
KERNEL(26)

/* 22, 25 and 26 rows divide the usual 64, 77, 196 and 257 tokens with little left over. */
static const struct kernel {
    int rows;
    void (*multiply)(const piece *p);
} kernels[] = {{4, multiply_4}, {16, multiply_16}, {22, multiply_22}, {25, multiply_25}, {MOST_ROWS, multiply_26}};

static void multiply(orw_tape *tape, const orw_frozen *layer, const float *x, int rows, float *y) {
    const int N = layer->outputs, K = layer->inputs, groups = orw_round_up(K, GROUP) / GROUP;
    const int least = (rows + MOST_ROWS - 1) / MOST_ROWS;
    const struct kernel *kernel = kernels;
    while (kernel->rows * least < rows) kernel++;
    const int R = kernel->rows, pieces = (rows + R - 1) / R;
    const size_t step = (size_t)R * GROUP, each = step * (size_t)groups, tile = tile_count(K);
    float *packed = orw_tape_floats(tape, (size_t)pieces * each + 2 * step); /* more, for what is fetched ahead */
    row_terms *terms = orw_tape_scratch(tape, (size_t)rows * sizeof *terms);
    if (!packed || !terms) return;
    memset(packed + (size_t)(pieces - 1) * each, 0, each * sizeof *packed);
    for (int i = 0; i < rows; i++)
        terms[i] = pack_row(x + (size_t)i * (size_t)K, K, step, packed + (size_t)(i / R) * each + i % R * GROUP);
    piece p = {.tile = layer->numbers, .groups = groups, .step = (size_t)N};
    for (int n = 0; n < N; n += LANES, p.tile += tile)
        for (int i = 0; i < pieces; i++) {
            p.x = packed + (size_t)i * each;
            p.terms = terms + i * R;
            p.ahead = p.tile + (n + LANES < N ? tile : 0) + HEAD * LANES + (size_t)(i % 3 * groups) * LANES * LANES;
            p.rows = rows - i * R;
            p.outputs = first_lanes(N - n);
            p.y = y + (size_t)(i * R) * (size_t)N + n;
            kernel->multiply(&p);
        }
}

const orw_frozen_way *orw_frozen_paired(void) {
    static const orw_frozen_way way = {count, fill, multiply};
    return orw_cpu_isa() >= ORW_ISA_AVX512 && __builtin_cpu_is("amd") ? &way : NULL;
}
#else
const orw_frozen_way *orw_frozen_paired(void) {
    return NULL;
}
#endif
