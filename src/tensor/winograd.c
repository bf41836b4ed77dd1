/* winograd.c - the 3x3 convolution of stride 1 by Winograd's minimal filtering F(4x4, 3x3): Lavin and Gray, "Fast
 * Algorithms for Convolutional Neural Networks" (2016), equations 8 to 12.
 *
 * 4x4 outputs need the 6x6 inputs d around them. With small fixed matrices A, B, G: y = A^T [ (G g G^T) . (B^T d B) ]
 * A, the dot an elementwise product that is summed over channels: 36 products for 16 outputs, where the plain sum has
 * 144. All tiles together that is 36 matrix products [tiles, C] [C, N].
 *
 * The input gradient is a convolution of dy with the transposed, mirrored weights. The gradient of a transformed weight
 * is the sum over tiles of B^T d B times A dy A^T.
 *
 * Transformed weights are four times as many, and fit no near cache in a wide layer. Where there are many tiles they
 * are transformed once and streamed. Where there are few, and in the gradient, only one block of them exists at a time.
 * Both ways give a convolution the same bits. */
#include "extents.h"

enum { SIDE = 4, LEAST_CHANNELS = 8, LEAST_PIXELS = 36, WIDE_LAYER = 128 * 128 };
/* Tiles at a time, and a block of weights: the fastest on a Skylake Xeon, whose second-level cache has 1 MB. */
enum { TILES = 64, GRADIENT_TILES = 32, CHANNELS = 32, OUTPUTS = 48 };

static bool is_wide(const struct extents *e) {
    return (size_t)e->channels * (size_t)e->outputs >= WIDE_LAYER;
}

/* Rounded operands are the images and weights themselves, not what transforms make of them. */
bool orw_winograd_suits(const struct extents *e) {
    const int most = ORW_TERMS * ORW_BLOCK;
    return e->kernels->operands == ORW_F32 && e->stride == 1 && e->channels >= LEAST_CHANNELS &&
           e->outputs >= LEAST_CHANNELS && e->height * e->width >= (is_wide(e) ? SIDE * SIDE : LEAST_PIXELS) &&
           e->channels <= most && e->outputs <= most;
}

/* ---- tiles ---- */

static int smaller(int a, int b) {
    return a < b ? a : b;
}

static struct orw_tiles tiles_of(const struct extents *e, int channels) {
    struct orw_tiles t = {.height = e->height,
                          .width = e->width,
                          .channels = channels,
                          .down = (e->height + SIDE - 1) / SIDE,
                          .across = (e->width + SIDE - 1) / SIDE};
    t.total = e->images * t.down * t.across;
    return t;
}

/* The largest even number of tiles that is needed at once: pieces of equal size. */
static int tiles_at_once(int total, int most) {
    const int pieces = (total + most - 1) / most;
    return orw_round_up((total + pieces - 1) / pieces, 2);
}

static size_t transformed_count(int tiles, int channels) {
    return (size_t)ORW_TILE_FLOATS * (size_t)tiles * (size_t)orw_blocks(channels);
}

/* Moves both sides on to their next tiles, and returns false after the last. */
static bool next_tiles(struct orw_tiles *in, struct orw_tiles *out, int most) {
    out->first = in->first += in->count;
    if (in->first >= in->total) return false;
    out->count = in->count = smaller(tiles_at_once(in->total, most), orw_round_up(in->total - in->first, 2));
    return true;
}

/* At most rows x columns of the weights w[tap][channel][output], from a channel and an output on. */
static struct orw_weight_block block_of(const struct extents *e, const float *w, int channel, int rows, int output,
                                        int columns) {
    if (channel >= e->channels || output >= e->outputs) return (struct orw_weight_block){0};
    const size_t row = (size_t)e->outputs;
    return (struct orw_weight_block){.first = w + (size_t)channel * row + output,
                                     .tap_step = (size_t)e->channels * row,
                                     .row_step = row,
                                     .rows = smaller(rows, e->channels - channel),
                                     .columns = smaller(columns, e->outputs - output)};
}

/* ---- one convolution, forward or for the input gradient ---- */

struct pass {
    const struct extents *e;
    const float *w, *bias;
    bool transposed, add;
    struct orw_tiles in, out;
    bool whole;       /* all weights are one block */
    int depth, width; /* channels and outputs in a block */
    float *v, *u, *m; /* transformed inputs, one block of transformed weights, and their products */
    float *turned;    /* a block of weights, transposed and mirrored */
};

static struct orw_weight_block weights_at(const struct pass *p, int k, int n) {
    if (k >= p->in.channels) k = 0, n += p->width;
    return p->transposed ? block_of(p->e, p->w, n, p->width, k, p->depth)
                         : block_of(p->e, p->w, k, p->depth, n, p->width);
}

static struct orw_tile_product product_at(const struct pass *p, int k, int n) {
    return (struct orw_tile_product){.tiles = p->in.count,
                                     .channels = orw_round_up(smaller(p->depth, p->in.channels - k), ORW_BLOCK),
                                     .outputs =
                                         orw_round_up(smaller(p->width, p->out.channels - n), p->e->kernels->width),
                                     .add = k > 0,
                                     .streamed = p->whole,
                                     .coming = weights_at(p, k + p->depth, n)};
}

static void transform_block(const struct pass *p, const struct orw_tile_product *product, struct orw_weight_block w) {
    if (p->transposed) {
        const size_t row = (size_t)product->outputs, tap_step = orw_number_step(product);
        for (size_t tap = 0; tap < ORW_TAPS; tap++)
            p->e->kernels->transpose(w.first + tap * w.tap_step, w.row_step, w.rows, w.columns,
                                     p->turned + (ORW_TAPS - 1 - tap) * tap_step, row);
        w = (struct orw_weight_block){p->turned, tap_step, row, w.columns, w.rows};
    }
    p->e->kernels->winograd_weights(product, &w, p->u);
}

/* With whole weights, inputs lie in slots 1 to 36 of a tile, and the product of each goes into the slot before it. */
static bool pass_prepare(orw_tape *tape, struct pass *p) {
    const int tiles = tiles_at_once(p->in.total, TILES);
    p->whole = p->in.total > TILES || !is_wide(p->e);
    p->depth = p->whole ? p->in.channels : CHANNELS;
    p->width = p->whole ? p->out.channels : OUTPUTS;
    const struct orw_tile_product largest = product_at(p, 0, 0);
    p->m = orw_tape_floats(tape, transformed_count(tiles, p->depth > p->width ? p->depth : p->width) + ORW_BLOCK);
    if (!p->m) return false;
    p->v = p->whole ? p->m + ORW_BLOCK : orw_tape_floats(tape, transformed_count(tiles, p->in.channels));
    p->u = orw_tape_floats(tape, ORW_NUMBERS * orw_number_step(&largest));
    if (p->transposed) p->turned = orw_tape_floats(tape, ORW_TAPS * orw_number_step(&largest));
    return p->v && p->u && (p->turned || !p->transposed);
}

static void convolve_tiles(const struct pass *p, const float *x, float *y) {
    const struct orw_kernels *kernels = p->e->kernels;
    kernels->winograd_input(&p->in, x, p->v);
    for (int n = 0; n < p->out.channels; n += p->width) {
        for (int k = 0; k < p->in.channels; k += p->depth) {
            const struct orw_tile_product product = product_at(p, k, n);
            if (p->in.first == 0) transform_block(p, &product, weights_at(p, k, n));
            kernels->winograd_product(&product, p->v + transformed_count(product.tiles, k), p->u, p->m);
        }
        kernels->winograd_output(&p->out, smaller(p->width, p->out.channels - n), p->m, p->bias ? p->bias + n : NULL,
                                 y + n, p->add);
    }
}

static bool pass_run(orw_tape *tape, struct pass *p, const float *x, float *y) {
    const orw_arena_mark mark = orw_tape_save(tape);
    const bool ready = pass_prepare(tape, p);
    while (ready && next_tiles(&p->in, &p->out, TILES)) convolve_tiles(p, x, y);
    orw_tape_restore(tape, mark);
    return ready;
}

/* ---- the weights' gradient ---- */

static void add_gradient(const struct extents *e, int tiles, const float *v, const float *m, float *u, float *dw) {
    for (int n = 0; n < e->outputs; n += OUTPUTS)
        for (int k = 0; k < e->channels; k += ORW_BLOCK) {
            const struct orw_weight_block block = block_of(e, dw, k, ORW_BLOCK, n, OUTPUTS);
            const struct orw_tile_product product = {.tiles = tiles,
                                                     .channels = ORW_BLOCK,
                                                     .outputs = orw_round_up(block.columns, e->kernels->width),
                                                     .coming = block};
            e->kernels->winograd_weights_product(&product, v + transformed_count(tiles, k),
                                                 m + transformed_count(tiles, n), u);
            e->kernels->winograd_add_weights(&product, u, dw + (block.first - dw));
        }
}

static bool weights_gradient(orw_tape *tape, const struct extents *e, const float *x, const float *dy, float *dw) {
    struct orw_tiles in = tiles_of(e, e->channels), out = tiles_of(e, e->outputs);
    const struct orw_tile_product largest = {
        .tiles = tiles_at_once(in.total, GRADIENT_TILES), .channels = ORW_BLOCK, .outputs = OUTPUTS};
    const orw_arena_mark mark = orw_tape_save(tape);
    float *v = orw_tape_floats(tape, transformed_count(largest.tiles, e->channels));
    float *m = orw_tape_floats(tape, transformed_count(largest.tiles, e->outputs));
    float *u = orw_tape_floats(tape, ORW_NUMBERS * orw_number_step(&largest));
    const bool ready = v && m && u;
    in.doubled = e->doubled;
    while (ready && next_tiles(&in, &out, GRADIENT_TILES)) {
        e->kernels->winograd_input(&in, x, v);
        e->kernels->winograd_gradient(&out, dy, m);
        add_gradient(e, in.count, v, m, u, dw);
    }
    orw_tape_restore(tape, mark);
    return ready;
}

/* ---- what convolution.c asks for ---- */

bool orw_winograd_forward(orw_tape *tape, const struct extents *e, const float *x, const float *w, const float *b,
                          float *y) {
    struct pass pass = {.e = e, .w = w, .bias = b, .in = tiles_of(e, e->channels), .out = tiles_of(e, e->outputs)};
    pass.in.doubled = e->doubled;
    return pass_run(tape, &pass, x, y);
}

bool orw_winograd_backward(orw_tape *tape, const struct extents *e, const float *x, const float *w, const float *dy,
                           float *dx, bool add, float *dw) {
    struct pass pass = {
        .e = e, .w = w, .transposed = true, .add = add, .in = tiles_of(e, e->outputs), .out = tiles_of(e, e->channels)};
    pass.out.doubled = e->doubled;
    return (!dx || pass_run(tape, &pass, dy, dx)) && (!dw || weights_gradient(tape, e, x, dy, dw));
}
