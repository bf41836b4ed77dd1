/* bfloat16.c - convolve and convolve_weights (kernels.h) on the instruction VDPBF16PS, which adds to each of 16 sums in
 * float32 the products of a pair of bfloat16 numbers.
 *
 * A band of PIXELS pixels is brought into pairs (pairs.h) that lie close together, TERMS terms (taps, blocks of
 * channels) at a time, and so are the weights that it meets; the dot product of either then makes up for it 8 to 28
 * times. Sums of convolve run over terms and pairs of channels (c, c + 8), those of convolve_weights over pairs of
 * neighbouring pixels. */
#include "bfloat16.h"

#if defined(ORW_EMULATED) || defined(ORW_HAS_BFLOAT16)
#include "pairs.h"

enum { PAIRS = LINE / 2, LONGEST = 14, PIXELS = 56, TERMS = 9 };

typedef uint32_t half_line __attribute__((vector_size(4 * PAIRS), aligned(4), may_alias));
#define LOAD_HALF(x) (*(const half_line *)(const void *)(x))

#ifdef ORW_EMULATED
/* The upper numbers' products are added first. */
#define DOT(sum, a, b)                                                                                                 \
    do {                                                                                                               \
        const pairs a_ = (a), b_ = (b);                                                                                \
        ADD(sum, a_ & 0xffff0000u, b_ & 0xffff0000u);                                                                  \
        ADD(sum, a_ << 16, b_ << 16);                                                                                  \
    } while (0)
#else
#define DOT(sum, a, b) ((sum) = (sums)_mm512_dpbf16_ps((__m512)(sum), (__m512bh)(a), (__m512bh)(b)))
#endif

/* ---- convolve ---- */

struct operands {
    uint32_t x[TERMS][PIXELS + 1][PAIRS]; /* one pixel more, where their number is odd */
    uint32_t weights[TERMS][PAIRS][2 * LINE];
    float sum[PIXELS + 1][2 * LINE];
};

/* COUNT pixels by VECTORS lines of outputs. */
TARGET INLINE void add_piece(const int COUNT, const int VECTORS, struct operands *o, int first, int terms) {
    sums sum[2 * LONGEST];
    UNROLL for (int i = 0; i < COUNT; i++) UNROLL for (int v = 0; v < VECTORS; v++) sum[i * VECTORS + v] =
        LOAD(o->sum[first + i] + v * LINE);
    for (int term = 0; term < terms; term++)
        for (int c = 0; c < PAIRS; c++) {
            const uint32_t *x = &o->x[term][first][c], *weights = o->weights[term][c];
            UNROLL for (int i = 0; i < COUNT; i++) {
                const pairs one = BROADCAST(x[i * PAIRS]);
                UNROLL for (int v = 0; v < VECTORS; v++) DOT(sum[i * VECTORS + v], LOAD_PAIRS(weights + v * LINE), one);
            }
        }
    UNROLL for (int i = 0; i < COUNT; i++) UNROLL for (int v = 0; v < VECTORS; v++)
        STORE(o->sum[first + i] + v * LINE, sum[i * VECTORS + v]);
}

/* An even number of pixels, in pieces of about the same size. */
TARGET static void add_products_of(struct operands *o, int count, int vectors, int terms) {
    const int pieces = (count + LONGEST - 1) / LONGEST;
    for (int piece = 0, first = 0, length; piece < pieces; piece++, first += length) {
        length = ((count - first) / (pieces - piece) + 1) / 2 * 2;
        switch (length * 2 + vectors) {
#define PIECE(length, vectors)                                                                                         \
    case length * 2 + vectors:                                                                                         \
        add_piece(length, vectors, o, first, terms);                                                                   \
        break;
            PIECE(2, 1)
            PIECE(4, 1)
            PIECE(6, 1)
            PIECE(8, 1)
            PIECE(10, 1)
            PIECE(12, 1)
            PIECE(14, 1)
            PIECE(2, 2)
            PIECE(4, 2)
            PIECE(6, 2)
            PIECE(8, 2)
            PIECE(10, 2)
            PIECE(12, 2)
            PIECE(14, 2)
        }
    }
}

/* Outputs [n, n + tile) of a band whose first pixel is at `out`: what sums start from, and where they go. */
static void move_sums(const struct orw_convolution *p, int n, int tile, const struct band *band, float *out,
                      struct operands *o, bool begin) {
    for (int i = 0; i < band->pixels; i++)
        for (int v = 0; v < tile; v += LINE) {
            float *at = out + band->out[i] + output_at(p, n + v), *sum = o->sum[i] + v;
            if (!begin)
                memcpy(at, sum, LINE * sizeof *at);
            else if (p->initial)
                memcpy(sum, p->initial + n + v, LINE * sizeof *at);
            else if (p->clear)
                memset(sum, 0, LINE * sizeof *at);
            else
                memcpy(sum, at, LINE * sizeof *at);
        }
}

/* One term: channels c and c + PAIRS of each pixel, and the same two of the weights [depth][tile]. */
TARGET static void make_term(const struct band *band, const float *in, const float *weights, int depth, int tile,
                             uint32_t x[][PAIRS], uint32_t w[][2 * LINE]) {
    for (int i = 0; i < band->pixels; i++) {
        const float *from = in + band->in[i];
        *(half_line *)x[i] = LOAD_HALF(from) >> 16 | LOAD_HALF(from + PAIRS);
    }
    for (int k = 0; k < PAIRS; k++)
        for (int v = 0; v < tile; v += LINE)
            make_line(k < depth ? weights + k * tile + v : NULL,
                      k + PAIRS < depth ? weights + (k + PAIRS) * tile + v : NULL, w[k] + v);
}

/* `in`: the first pixel, at a tap offset of 0, in the first block of channels. */
static void convolve_band(const struct orw_convolution *p, int tile, const struct band *band, const float *in,
                          const float *weights, struct operands *o) {
    for (int c = 0; c < p->channels; c += LINE, in += p->input_plane) {
        const int depth = smaller(LINE, p->channels - c);
        for (int first = 0, terms; first < p->taps; first += terms) {
            terms = smaller(TERMS, p->taps - first);
            for (int term = 0; term < terms; term++, weights += depth * tile)
                make_term(band, in + p->offset[first + term], weights, depth, tile, o->x[term], o->weights[term]);
            add_products_of(o, (band->pixels + 1) / 2 * 2, tile / LINE, terms);
        }
    }
}

static void convolve(const struct orw_convolution *p) {
    struct operands o;
    struct band band;
    const int columns = smaller(p->columns, PIXELS), rows = PIXELS / columns;
    memset(&o, 0, sizeof o); /* the pixel that makes their number even is read */
    for (int y = 0; y < p->rows; y += rows)
        for (int x = 0; x < p->columns; x += columns) {
            const size_t pixel = (size_t)p->stride * LINE;
            const float *in = p->input + (size_t)y * p->input_row + (size_t)x * pixel, *weights = p->weights;
            float *out = p->output + (size_t)y * p->output_row + (size_t)x * p->output_pixel;
            fill_band(&band, smaller(rows, p->rows - y), smaller(columns, p->columns - x),
                      (struct steps){p->input_row, pixel}, (struct steps){p->output_row, p->output_pixel});
            for (int n = 0, tile; n < p->outputs; n += tile) {
                tile = p->outputs - n >= 2 * LINE ? 2 * LINE : LINE;
                move_sums(p, n, tile, &band, out, &o, true);
                convolve_band(p, tile, &band, in, weights, &o);
                move_sums(p, n, tile, &band, out, &o, false);
                weights += (size_t)p->taps * (size_t)p->channels * (size_t)tile;
            }
        }
}

/* ---- convolve_weights ---- */

struct neighbours {
    uint32_t x[PIXELS / 2][LINE];
    uint32_t gradient[PIXELS / 2][2 * LINE];
};

/* COUNT channels from `first` on: packed[c][output] += their products with the gradient. */
TARGET INLINE void add_gradient_half(const int VECTORS, const struct neighbours *n, int count, int first, int depth,
                                     float *packed) {
    sums sum[PAIRS * 2];
    UNROLL for (int c = 0; c < PAIRS; c++) UNROLL for (int v = 0; v < VECTORS; v++) sum[c * VECTORS + v] =
        first + c < depth ? (sums)LOAD(packed + (size_t)((first + c) * VECTORS + v) * LINE) : (sums){0};
    for (int i = 0; i < count; i++) UNROLL for (int c = 0; c < PAIRS; c++) {
            const pairs one = BROADCAST(n->x[i][first + c]);
            UNROLL for (int v = 0; v < VECTORS; v++)
                DOT(sum[c * VECTORS + v], LOAD_PAIRS(n->gradient[i] + v * LINE), one);
        }
    UNROLL for (int c = 0; c < PAIRS; c++) UNROLL for (int v = 0; v < VECTORS; v++) if (first + c < depth)
        STORE(packed + (size_t)((first + c) * VECTORS + v) * LINE, sum[c * VECTORS + v]);
}

TARGET static void add_gradient_block(const struct neighbours *n, int vectors, int count, int depth, float *packed) {
    for (int first = 0; first < depth; first += PAIRS)
        if (vectors == 2)
            add_gradient_half(2, n, count, first, depth, packed);
        else
            add_gradient_half(1, n, count, first, depth, packed);
}

/* `gradient`: the band's first pixel, at the first of `tile` outputs. */
static void weights_band(const struct orw_convolution_weights *p, int tile, const struct band *band, const float *in,
                         const float *gradient, float *packed, struct neighbours *n) {
    for (int v = 0; v < tile; v += LINE, gradient += p->gradient_plane)
        pair_pixels(gradient, band->out, band->pixels, n->gradient[0] + v, 2 * LINE);
    for (int c = 0; c < p->channels; c += LINE, in += p->input_plane) {
        const int depth = smaller(LINE, p->channels - c);
        for (int tap = 0; tap < p->taps; tap++, packed += depth * tile) {
            pair_pixels(in + p->offset[tap], band->in, band->pixels, n->x[0], LINE);
            add_gradient_block(n, tile / LINE, (band->pixels + 1) / 2, depth, packed);
        }
    }
}

static void convolve_weights(const struct orw_convolution_weights *p) {
    struct neighbours neighbours;
    struct band band;
    const int columns = smaller(p->columns, PIXELS), rows = PIXELS / columns;
    const size_t pixel = (size_t)p->stride * LINE;
    for (int y = 0; y < p->rows; y += rows)
        for (int x = 0; x < p->columns; x += columns) {
            const float *in = p->input + (size_t)y * p->input_row + (size_t)x * pixel,
                        *gradient = p->gradient + (size_t)y * p->gradient_row + (size_t)x * LINE;
            float *packed = p->packed;
            fill_band(&band, smaller(rows, p->rows - y), smaller(columns, p->columns - x),
                      (struct steps){p->input_row, pixel}, (struct steps){p->gradient_row, LINE});
            for (int n = 0, tile; n < p->outputs; n += tile) {
                tile = p->outputs - n >= 2 * LINE ? 2 * LINE : LINE;
                weights_band(p, tile, &band, in, gradient + (size_t)(n / LINE) * p->gradient_plane, packed,
                             &neighbours);
                packed += (size_t)p->taps * (size_t)p->channels * (size_t)tile;
            }
        }
}

#endif

#ifndef ORW_EMULATED
bool orw_bfloat16_use(struct orw_kernels *kernels) {
#ifdef ORW_HAS_BFLOAT16
    if (kernels->width != LINE || !__builtin_cpu_supports("avx512bf16")) return false;
    kernels->convolve = convolve;
    kernels->convolve_weights = convolve_weights;
    return true;
#else
    (void)kernels;
    return false;
#endif
}
#endif
