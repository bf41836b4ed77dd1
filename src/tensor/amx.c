/* amx.c - convolve and convolve_weights (kernels.h) on AMX: TDPBF16PS adds to a tile of 16 x 16 sums in float32 the
 * products of 16 x 32 and 32 x 16 numbers in bfloat16.
 *
 * Operands come as in float32, rounded (rounded.c), and are brought into tiles of pairs (pairs.h) first. 2 x 2 tiles of
 * sums stay in registers, so that four tiles are loaded for four products.
 * convolve sums over terms, a tap of 16 channels each, two of them per tile: a band of up to BAND pixels, STEPS tiles
 * deep (144 KB, for the second-level cache), meets 32 outputs at a time, whose weights (18 KB) fit the first-level one.
 * convolve_weights sums over pixels: a band's gradients are made pairs once for up to MOST_OUTPUTS outputs, and meet
 * two terms at a time, whose tiles must be transposed.
 * Verified in emulation (scripts/dev/emulate.sh), not timed.
 *
 * Tiles are configured in each call and released at its end, so that nothing else need know of them. */
#include "amx.h"

#include "base/base.h"

#if defined(ORW_EMULATED) || defined(ORW_HAS_AMX)
#include "pairs.h"

#define WHOLE_LINES __attribute__((aligned(64))) /* of the cache: a tile's row is as long as one */
enum {
    TILE = LINE * LINE,       /* words */
    STEPS = 9,                /* tiles along a sum of convolve */
    DEEP = BAND / (2 * LINE), /* and of convolve_weights */
    MOST_OUTPUTS = 256
};

#ifdef ORW_EMULATED
#define WITH_TILES
static sums emulated_tile[8][LINE];

static void emulated_load(sums *tile, const void *from, size_t step) {
    for (int row = 0; row < LINE; row++) memcpy(&tile[row], (const char *)from + (size_t)row * step, sizeof *tile);
}
static void emulated_store(const sums *tile, void *to, size_t step) {
    for (int row = 0; row < LINE; row++) memcpy((char *)to + (size_t)row * step, &tile[row], sizeof *tile);
}
static void emulated_multiply(sums *c, const sums *a, const sums *b) {
    const sums one = {1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1};
    for (int row = 0; row < LINE; row++) {
        sums lower = {0}, upper = {0};
        for (int k = 0; k < LINE; k++) {
            const pairs x = BROADCAST(((pairs)a[row])[k]), y = (pairs)b[k];
            ADD(lower, x << 16, y << 16);
            ADD(upper, x & 0xffff0000u, y & 0xffff0000u);
        }
        ADD(lower, upper, one);
        ADD(c[row], lower, one);
    }
}
#define CONFIGURE()
#define RELEASE()
#define TILE_ZERO(t)             memset(emulated_tile[t], 0, sizeof emulated_tile[t])
#define TILE_LOAD(t, from, step) emulated_load(emulated_tile[t], from, step)
#define TILE_STORE(t, to, step)  emulated_store(emulated_tile[t], to, step)
#define TILE_MULTIPLY(c, a, b)   emulated_multiply(emulated_tile[c], emulated_tile[a], emulated_tile[b])
#else
#define WITH_TILES               __attribute__((target("avx512f,avx512bw,avx512dq,avx512vl,avx512bf16,amx-tile,amx-bf16")))
/* Palette 1: eight tiles of 16 rows of 64 bytes. */
static const struct {
    uint8_t palette, reserved[15];
    uint16_t bytes[16];
    uint8_t rows[16];
} all_tiles = {1, {0}, {64, 64, 64, 64, 64, 64, 64, 64}, {16, 16, 16, 16, 16, 16, 16, 16}};
#define CONFIGURE()              _tile_loadconfig(&all_tiles)
#define RELEASE()                _tile_release()
#define TILE_ZERO(t)             _tile_zero(t)
#define TILE_LOAD(t, from, step) _tile_loadd(t, from, step)
#define TILE_STORE(t, to, step)  _tile_stored(t, to, step)
#define TILE_MULTIPLY(c, a, b)   _tile_dpbf16ps(c, a, b)
#endif

/* ---- products ---- */

/* Up to two rows (or columns) of tiles of an operand: words to the second, and to the next tile along the sum. */
struct factor {
    const uint32_t *at;
    size_t second, next;
};

/* 16 rows of sums, two tiles wide or one: bytes from row to row, and numbers to the second tile; NULL: zeros. */
struct place {
    float *at;
    size_t row, second;
};

/* ROWS x COLUMNS tiles of sums, 0 to 3, from A's, 4 and 5, and B's, 6 and 7. */
WITH_TILES INLINE void add_products(const int ROWS, const int COLUMNS, int steps, const struct factor *a,
                                    const struct factor *b, const struct place *from, const struct place *to) {
    const uint32_t *x = a->at, *w = b->at;
    __asm__ volatile("" ::: "memory"); /* GCC's loads of tiles do not say that they read memory */
    TILE_ZERO(0);
    TILE_ZERO(1);
    TILE_ZERO(2);
    TILE_ZERO(3);
    if (from[0].at) {
        TILE_LOAD(0, from[0].at, from[0].row);
        if (COLUMNS == 2) TILE_LOAD(1, from[0].at + from[0].second, from[0].row);
        if (ROWS == 2) TILE_LOAD(2, from[1].at, from[1].row);
        if (ROWS == 2 && COLUMNS == 2) TILE_LOAD(3, from[1].at + from[1].second, from[1].row);
    }
    for (int step = 0; step < steps; step++, x += a->next, w += b->next) {
        TILE_LOAD(4, x, sizeof(sums));
        TILE_LOAD(6, w, sizeof(sums));
        TILE_MULTIPLY(0, 4, 6);
        if (COLUMNS == 2) {
            TILE_LOAD(7, w + b->second, sizeof(sums));
            TILE_MULTIPLY(1, 4, 7);
        }
        if (ROWS == 2) {
            TILE_LOAD(5, x + a->second, sizeof(sums));
            TILE_MULTIPLY(2, 5, 6);
        }
        if (ROWS == 2 && COLUMNS == 2) TILE_MULTIPLY(3, 5, 7);
    }
    TILE_STORE(0, to[0].at, to[0].row);
    if (COLUMNS == 2) TILE_STORE(1, to[0].at + to[0].second, to[0].row);
    if (ROWS == 2) TILE_STORE(2, to[1].at, to[1].row);
    if (ROWS == 2 && COLUMNS == 2) TILE_STORE(3, to[1].at + to[1].second, to[1].row);
}

/* Up to 16 rows of sums in memory, each at its own distance from `at`, `tiles` tiles wide. */
struct target {
    float *at;
    const size_t *row;
    int count, tiles;
    size_t second;
};

typedef float waiting_rows[LINE][2 * LINE] WHOLE_LINES;

static void move_rows(const struct target *t, waiting_rows waiting, bool back) {
    for (int i = 0; i < t->count; i++)
        for (int v = 0; v < t->tiles; v++) {
            float *at = t->at + t->row[i] + (size_t)v * t->second, *sum = waiting[i] + v * LINE;
            memcpy(back ? at : sum, back ? sum : at, LINE * sizeof *at);
        }
}

/* One or two targets = `start` + or, where that is NULL, += the product of a and b, `steps` tiles deep. Tiles need 16
 * rows at one distance: others wait elsewhere. A band has two distances at most, to the next pixel and to the next row,
 * so that the first and the sum of all tell. */
WITH_TILES static void multiply_tiles(const struct factor *a, const struct factor *b, int steps, const struct target *t,
                                      int targets, const struct place *start) {
    waiting_rows waiting[2];
    struct place from[2], to[2];
    bool direct[2];
    for (int i = 0; i < targets; i++) {
        const size_t *row = t[i].row;
        direct[i] = t[i].count == LINE && row[LINE - 1] - row[0] == (LINE - 1) * (row[1] - row[0]);
        to[i] = direct[i] ? (struct place){t[i].at + row[0], (row[1] - row[0]) * sizeof(float), t[i].second}
                          : (struct place){waiting[i][0], sizeof waiting[i][0], LINE};
        if (!direct[i] && !start) move_rows(&t[i], waiting[i], false);
        from[i] = start ? *start : to[i];
    }
    if (targets == 2 && t->tiles == 2)
        add_products(2, 2, steps, a, b, from, to);
    else if (targets == 2)
        add_products(2, 1, steps, a, b, from, to);
    else if (t->tiles == 2)
        add_products(1, 2, steps, a, b, from, to);
    else
        add_products(1, 1, steps, a, b, from, to);
    for (int i = 0; i < targets; i++)
        if (!direct[i]) move_rows(&t[i], waiting[i], true);
}

/* Term t of a sum, a tap of a block of channels: where it begins in the input and, in rows, in packed weights. */
struct term {
    size_t in, weights;
    int depth;
};

static struct term term_of(int channels, int taps, const size_t *offset, size_t plane, int t) {
    const int block = t / taps, tap = t % taps, depth = smaller(LINE, channels - block * LINE);
    return (struct term){offset[tap] + (size_t)block * plane, (size_t)(block * taps * LINE + tap * depth), depth};
}

/* Rows of pixels in a band: about the same for all. */
static int band_rows(int rows, int columns) {
    const int most = BAND / columns, bands = (rows + most - 1) / most;
    return (rows + bands - 1) / bands;
}

/* ---- convolve ---- */

struct term_tiles {
    uint32_t x[BAND / (2 * LINE)][STEPS][2 * TILE] WHOLE_LINES;
    uint32_t weights[2][STEPS][TILE] WHOLE_LINES;
};

/* `in`: the band's first pixel, at a tap offset of 0, in the first block of channels. */
WITH_TILES static void pair_inputs(const struct orw_convolution *p, const struct band *band, const float *in, int first,
                                   int terms, struct term_tiles *o) {
    for (int t = 0; t < terms; t += 2) {
        const size_t lower = term_of(p->channels, p->taps, p->offset, p->input_plane, first + t).in,
                     upper = term_of(p->channels, p->taps, p->offset, p->input_plane, first + t + 1).in;
        for (int i = 0; i < band->pixels; i++)
            make_line(in + band->in[i] + lower, t + 1 < terms ? in + band->in[i] + upper : NULL,
                      o->x[i / (2 * LINE)][t / 2] + i % (2 * LINE) * LINE);
    }
}

/* `weights`: of a tile of outputs. */
WITH_TILES static void pair_weights(const struct orw_convolution *p, const float *weights, int tile, int first,
                                    int terms, struct term_tiles *o) {
    for (int t = 0; t < terms; t += 2) {
        const struct term lower = term_of(p->channels, p->taps, p->offset, p->input_plane, first + t),
                          upper = term_of(p->channels, p->taps, p->offset, p->input_plane, first + t + 1);
        for (int v = 0; v < tile; v += LINE)
            for (int k = 0; k < LINE; k++) {
                const size_t at = (size_t)(k * tile + v);
                make_line(k < lower.depth ? weights + lower.weights * (size_t)tile + at : NULL,
                          t + 1 < terms && k < upper.depth ? weights + upper.weights * (size_t)tile + at : NULL,
                          o->weights[v / LINE][t / 2] + k * LINE);
            }
    }
}

/* Adds `terms` terms from `first` on to all outputs of a band. */
static void convolve_terms(const struct orw_convolution *p, const struct band *band, const float *in, float *out,
                           int first, int terms, struct term_tiles *o) {
    pair_inputs(p, band, in, first, terms, o);
    for (int n = 0, tile; n < p->outputs; n += tile) {
        tile = p->outputs - n >= 2 * LINE ? 2 * LINE : LINE;
        pair_weights(p, p->weights + (size_t)(p->taps * p->channels) * (size_t)n, tile, first, terms, o);
        const struct place begin = {p->initial ? (float *)p->initial + n : NULL, 0, LINE};
        const struct factor weights = {o->weights[0][0], STEPS * TILE, TILE};
        for (int i = 0; i < band->pixels; i += 2 * LINE) {
            const int left = band->pixels - i;
            struct target t = {out + output_at(p, n), band->out + i, smaller(left, LINE), tile / LINE,
                               output_at(p, n + LINE) - output_at(p, n)};
            struct target both[2] = {t, t};
            both[1].row += LINE;
            both[1].count = smaller(left - LINE, LINE);
            multiply_tiles(&(struct factor){o->x[i / (2 * LINE)][0], TILE, 2 * TILE}, &weights, (terms + 1) / 2, both,
                           left > LINE ? 2 : 1, first == 0 && (p->initial || p->clear) ? &begin : NULL);
        }
    }
}

WITH_TILES static void convolve_tiles(const struct orw_convolution *p) {
    struct term_tiles o;
    struct band band;
    const int columns = smaller(p->columns, BAND), rows = band_rows(p->rows, columns),
              terms = orw_blocks(p->channels) * p->taps;
    const size_t pixel = (size_t)p->stride * LINE;
    CONFIGURE();
    for (int y = 0; y < p->rows; y += rows)
        for (int x = 0; x < p->columns; x += columns) {
            fill_band(&band, smaller(rows, p->rows - y), smaller(columns, p->columns - x),
                      (struct steps){p->input_row, pixel}, (struct steps){p->output_row, p->output_pixel});
            for (int first = 0; first < terms; first += 2 * STEPS)
                convolve_terms(p, &band, p->input + (size_t)y * p->input_row + (size_t)x * pixel,
                               p->output + (size_t)y * p->output_row + (size_t)x * p->output_pixel, first,
                               smaller(2 * STEPS, terms - first), &o);
        }
    RELEASE();
}

/* ---- convolve_weights ---- */

struct band_tiles {
    uint32_t gradient[MOST_OUTPUTS / LINE][DEEP][TILE] WHOLE_LINES;
    uint32_t x[2][DEEP][TILE] WHOLE_LINES;
};

/* Pairs of a band's pixels, zeros up to the next whole tile. */
WITH_TILES static void pair_band(const float *first, const size_t *offset, int pixels, uint32_t *words) {
    const int lines = (pixels + 1) / 2, whole = (lines + LINE - 1) / LINE * LINE;
    pair_pixels(first, offset, pixels, words, LINE);
    memset(words + lines * LINE, 0, (size_t)((whole - lines) * LINE) * sizeof *words);
}

#ifdef __clang__
#define SHUFFLE(a, b, ...) __builtin_shufflevector(a, b, __VA_ARGS__)
#else
#define SHUFFLE(a, b, ...) __builtin_shuffle(a, b, (pairs){__VA_ARGS__})
#endif

/* Row i and column i change places: to interleave rows i and i + 8, four times, is to do that. */
WITH_TILES static void transpose_tile(uint32_t *words) {
    pairs v[LINE], next[LINE];
    UNROLL for (int i = 0; i < LINE; i++) v[i] = LOAD_PAIRS(words + i * LINE);
    UNROLL for (int round = 0; round < 4; round++) {
        UNROLL for (int i = 0; i < LINE / 2; i++) {
            next[2 * i] = SHUFFLE(v[i], v[i + 8], 0, 16, 1, 17, 2, 18, 3, 19, 4, 20, 5, 21, 6, 22, 7, 23);
            next[2 * i + 1] = SHUFFLE(v[i], v[i + 8], 8, 24, 9, 25, 10, 26, 11, 27, 12, 28, 13, 29, 14, 30, 15, 31);
        }
        UNROLL for (int i = 0; i < LINE; i++) v[i] = next[i];
    }
    UNROLL for (int i = 0; i < LINE; i++) * (pairs_anywhere *)(words + i * LINE) = v[i];
}

/* Up to MOST_OUTPUTS outputs; `gradient`: the band's first pixel, at the first of them. */
static void add_band(const struct orw_convolution_weights *p, int outputs, const struct band *band, const float *in,
                     const float *gradient, float *packed, struct band_tiles *n) {
    const int terms = orw_blocks(p->channels) * p->taps, steps = (band->pixels + 2 * LINE - 1) / (2 * LINE);
    for (int v = 0; v < outputs; v += LINE)
        pair_band(gradient + (size_t)(v / LINE) * p->gradient_plane, band->out, band->pixels, n->gradient[v / LINE][0]);
    for (int first = 0; first < terms; first += 2) {
        const int together = smaller(2, terms - first);
        struct term term[2];
        for (int i = 0; i < together; i++) {
            term[i] = term_of(p->channels, p->taps, p->offset, p->input_plane, first + i);
            pair_band(in + term[i].in, band->in, band->pixels, n->x[i][0]);
            for (int step = 0; step < steps; step++) transpose_tile(n->x[i][step]);
        }
        for (int v = 0, tile; v < outputs; v += tile) {
            size_t row[LINE];
            struct target t[2];
            tile = outputs - v >= 2 * LINE ? 2 * LINE : LINE;
            for (int i = 0; i < LINE; i++) row[i] = (size_t)(i * tile);
            for (int i = 0; i < together; i++)
                t[i] = (struct target){packed + (size_t)(p->taps * p->channels) * (size_t)v +
                                           term[i].weights * (size_t)tile,
                                       row, term[i].depth, tile / LINE, LINE};
            multiply_tiles(&(struct factor){n->x[0][0], DEEP * TILE, TILE},
                           &(struct factor){n->gradient[v / LINE][0], DEEP * TILE, TILE}, steps, t, together, NULL);
        }
    }
}

WITH_TILES static void convolve_weights_tiles(const struct orw_convolution_weights *p) {
    struct band_tiles tiles;
    struct band band;
    const int columns = smaller(p->columns, BAND), rows = band_rows(p->rows, columns);
    const size_t pixel = (size_t)p->stride * LINE;
    CONFIGURE();
    for (int y = 0; y < p->rows; y += rows)
        for (int x = 0; x < p->columns; x += columns) {
            const float *gradient = p->gradient + (size_t)y * p->gradient_row + (size_t)x * LINE;
            fill_band(&band, smaller(rows, p->rows - y), smaller(columns, p->columns - x),
                      (struct steps){p->input_row, pixel}, (struct steps){p->gradient_row, LINE});
            for (int n = 0; n < p->outputs; n += MOST_OUTPUTS)
                add_band(p, smaller(MOST_OUTPUTS, p->outputs - n), &band,
                         p->input + (size_t)y * p->input_row + (size_t)x * pixel,
                         gradient + (size_t)(n / LINE) * p->gradient_plane,
                         p->packed + (size_t)(p->taps * p->channels) * (size_t)n, &tiles);
        }
    RELEASE();
}

#endif

#ifndef ORW_EMULATED
bool orw_amx_use(struct orw_kernels *kernels) {
#ifdef ORW_HAS_AMX
    if (orw_cpu_isa() != ORW_ISA_AMX) return false;
    kernels->convolve = convolve_tiles;
    kernels->convolve_weights = convolve_weights_tiles;
    return true;
#else
    (void)kernels;
    return false;
#endif
}
#endif
