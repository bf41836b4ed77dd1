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
/* The same in integers, on a Zen 5; a gradient sums over SUMMED_TILES. */
enum { INTEGER_TILES = 32, SUMMED_TILES = 128, INTEGER_CHANNELS = 128 };

static bool is_wide(const struct extents *e) {
    return (size_t)e->channels * (size_t)e->outputs >= WIDE_LAYER;
}

/* In bfloat16 the operands are the images and weights themselves, not what transforms make of them. */
bool orw_winograd_suits(const struct extents *e) {
    const int most = ORW_TERMS * ORW_BLOCK;
    return e->kernels->operands != ORW_BF16 && e->stride == 1 && e->channels >= LEAST_CHANNELS &&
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
    return orw_equal_parts(total, most, 2);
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
    bool whole;           /* all weights are one block */
    int depth, width;     /* channels and outputs in a block */
    float *v, *u, *m;     /* transformed inputs, one block of transformed weights, and their products */
    float *turned;        /* a block of weights, transposed and mirrored */
    float *tile, *scales; /* integers: one transformed tile before it is rounded, and [tile][36] scales */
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

/* A block of weights as this pass multiplies by it. */
static struct orw_weight_block oriented_weights(const struct pass *p, int k, int n) {
    const struct orw_weight_block w = weights_at(p, k, n);
    if (!p->transposed) return w;
    const struct orw_tile_product product = product_at(p, k, n);
    const size_t row = (size_t)product.outputs, tap_step = orw_number_step(&product);
    for (size_t tap = 0; tap < ORW_TAPS; tap++)
        p->e->kernels->transpose(w.first + tap * w.tap_step, w.row_step, w.rows, w.columns,
                                 p->turned + (ORW_TAPS - 1 - tap) * tap_step, row);
    return (struct orw_weight_block){p->turned, tap_step, row, w.columns, w.rows};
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
    kernels->winograd_input(&p->in, p->in.channels, x, p->v);
    for (int n = 0; n < p->out.channels; n += p->width) {
        for (int k = 0; k < p->in.channels; k += p->depth) {
            const struct orw_tile_product product = product_at(p, k, n);
            if (p->in.first == 0) {
                const struct orw_weight_block w = oriented_weights(p, k, n);
                kernels->winograd_weights(&product, &w, p->u);
            }
            kernels->winograd_product(&product, p->v + transformed_count(product.tiles, k), p->u, p->m);
        }
        kernels->winograd_output(&p->out, smaller(p->width, p->out.channels - n), p->m, p->bias ? p->bias + n : NULL,
                                 y + n, p->add);
    }
}

/* ---- the same in integers ---- */

/* 36 operands of products, one behind the other: each has its scales, then its pairs. */
struct operands {
    float *first;
    size_t scales, step;
};

/* The step is an odd number of cache lines, as in orw_number_step. */
static struct operands operands_of(int lines, int pairs) {
    const size_t scales = (size_t)orw_round_up(lines, ORW_BLOCK);
    return (struct operands){NULL, scales,
                             ((scales + (size_t)lines * (size_t)pairs + ORW_BLOCK - 1) / ORW_BLOCK | 1) * ORW_BLOCK};
}

static float *scales_at(const struct operands *o, size_t number) {
    return o->first + number * o->step;
}

static float *pairs_at(const struct operands *o, size_t number) {
    return scales_at(o, number) + o->scales;
}

static bool uses_integers(const struct extents *e) {
    return orw_integers_suit(e->kernels, e->channels, e->outputs);
}

static int row_pairs(const struct pass *p) {
    return orw_round_up(orw_pairs(p->in.channels), ORW_BLOCK);
}

/* The 36 scales of a tile lie together, in p->scales. */
static struct operands rounded_inputs(const struct pass *p) {
    struct operands v = operands_of(p->in.count, row_pairs(p));
    v.first = p->v;
    return v;
}

static struct operands rounded_weights(const struct pass *p, int k, int n) {
    struct operands u = operands_of(ORW_PANELS, orw_pairs(p->depth));
    const int block = n / p->width * ((p->in.channels + p->depth - 1) / p->depth) + k / p->depth;
    u.first = p->u + (p->whole ? (size_t)block * ORW_NUMBERS * u.step : 0);
    return u;
}

/* Each block of weights has scales of its own, so the depth must not depend on the number of images. */
static bool integers_prepare(orw_tape *tape, struct pass *p) {
    const int tiles = tiles_at_once(p->in.total, INTEGER_TILES), channels = p->in.channels;
    p->whole = p->in.total > INTEGER_TILES;
    p->depth = smaller(channels, INTEGER_CHANNELS);
    p->width = ORW_PANELS;
    const struct orw_tile_product largest = product_at(p, 0, 0);
    const int blocks =
        p->whole ? (channels + p->depth - 1) / p->depth * ((p->out.channels + p->width - 1) / p->width) : 1;
    p->tile = orw_tape_floats(tape, transformed_count(1, channels));
    p->scales = orw_tape_floats(tape, (size_t)tiles * ORW_NUMBERS);
    p->v = orw_tape_floats(tape, ORW_NUMBERS * operands_of(tiles, row_pairs(p)).step);
    p->u = orw_tape_floats(tape, (size_t)blocks * ORW_NUMBERS * operands_of(ORW_PANELS, orw_pairs(p->depth)).step);
    p->m = orw_tape_floats(tape, transformed_count(tiles, p->width));
    if (p->transposed) p->turned = orw_tape_floats(tape, ORW_TAPS * orw_number_step(&largest));
    return !orw_tape_failed(tape);
}

/* A tile is rounded while it is in the first-level cache. */
static void round_inputs(const struct pass *p, const float *x, const struct operands *v) {
    const struct orw_matrix numbers = {p->tile, false, ORW_BLOCK, ORW_TILE_FLOATS, ORW_NUMBERS, p->in.channels};
    struct orw_tiles one = p->in;
    one.count = 1;
    for (int i = 0; i < p->in.count; i++, one.first++) {
        p->e->kernels->winograd_input(&one, one.channels, x, p->tile);
        p->e->kernels->round_rows(&numbers, pairs_at(v, 0) + i * row_pairs(p), v->step, p->scales + i * ORW_NUMBERS);
    }
}

static void convolve_integers(const struct pass *p, const float *x, float *y) {
    const struct orw_kernels *kernels = p->e->kernels;
    const struct operands v = rounded_inputs(p);
    struct orw_integer_product product = {.a_row = (size_t)row_pairs(p),
                                          .a_scale_step = ORW_NUMBERS,
                                          .rows = smaller(p->in.count, p->in.total - p->in.first),
                                          .c_row = ORW_TILE_FLOATS,
                                          .c_block = transformed_count(p->in.count, ORW_BLOCK)};
    round_inputs(p, x, &v);
    for (int n = 0; n < p->out.channels; n += p->width) {
        product.columns = smaller(p->width, p->out.channels - n);
        for (int k = 0; k < p->in.channels; k += p->depth) {
            const struct operands u = rounded_weights(p, k, n);
            if (p->in.first == 0) {
                const struct orw_weight_block w = oriented_weights(p, k, n);
                kernels->winograd_round_weights(&w, pairs_at(&u, 0), u.first, u.step);
            }
            product.pairs = orw_pairs(smaller(p->depth, p->in.channels - k));
            product.add = k > 0;
            for (size_t number = 0; number < ORW_NUMBERS; number++) {
                product.a = pairs_at(&v, number) + k / 2;
                product.a_scales = p->scales + number;
                product.b = pairs_at(&u, number);
                product.b_scales = scales_at(&u, number);
                product.c = p->m + number * ORW_BLOCK;
                kernels->multiply_integers(&product);
            }
        }
        kernels->winograd_output(&p->out, product.columns, p->m, p->bias ? p->bias + n : NULL, y + n, p->add);
    }
}

static bool pass_run(orw_tape *tape, struct pass *p, const float *x, float *y) {
    const orw_arena_mark mark = orw_tape_save(tape);
    const bool integers = uses_integers(p->e), ready = (integers ? integers_prepare : pass_prepare)(tape, p);
    while (ready && next_tiles(&p->in, &p->out, integers ? INTEGER_TILES : TILES))
        (integers ? convolve_integers : convolve_tiles)(p, x, y);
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
        e->kernels->winograd_input(&in, in.channels, x, v);
        e->kernels->winograd_gradient(&out, out.channels, dy, m);
        add_gradient(e, in.count, v, m, u, dw);
    }
    orw_tape_restore(tape, mark);
    return ready;
}

/* In integers the sums run over tiles, so each channel of a transform has a scale. Both sides are transformed a few
 * channels at a time, into `tiles`, and rounded from there. */
struct integer_gradient {
    const struct extents *e;
    struct orw_tiles in, out;
    struct operands v, m; /* v: of the first block of channels; the others follow it */
    float *tiles, *u;
};

static void round_tiles(const struct integer_gradient *g, const float *tiles, int channels, int panel,
                        const struct operands *to) {
    struct orw_matrix numbers = {NULL,        false,   ORW_TILE_FLOATS, transformed_count(g->in.count, ORW_BLOCK),
                                 g->in.count, channels};
    for (size_t number = 0; number < ORW_NUMBERS; number++) {
        numbers.x = tiles + number * ORW_BLOCK;
        g->e->kernels->round_columns(&numbers, panel, pairs_at(to, number), scales_at(to, number));
    }
}

static struct operands channel_block(const struct integer_gradient *g, int k) {
    return (struct operands){scales_at(&g->v, (size_t)(k / ORW_BLOCK) * ORW_NUMBERS), g->v.scales, g->v.step};
}

/* What the rounded tiles add to a block of dw. */
static void add_integer_block(const struct integer_gradient *g, int k, int n, float *dw) {
    const struct orw_kernels *kernels = g->e->kernels;
    const struct orw_weight_block block = block_of(g->e, dw, k, ORW_BLOCK, n, ORW_PANELS);
    const struct orw_tile_product shape = {
        .channels = ORW_BLOCK, .outputs = orw_round_up(block.columns, kernels->width), .coming = block};
    const struct operands v = channel_block(g, k);
    struct orw_integer_product product = {.a_scale_step = 1,
                                          .rows = block.rows,
                                          .pairs = orw_pairs(g->in.count),
                                          .columns = shape.outputs,
                                          .c_row = (size_t)shape.outputs,
                                          .c_block = ORW_BLOCK};
    for (size_t number = 0; number < ORW_NUMBERS; number++) {
        product.a = pairs_at(&v, number);
        product.a_scales = scales_at(&v, number);
        product.b = pairs_at(&g->m, number);
        product.b_scales = scales_at(&g->m, number);
        product.c = g->u + number * orw_number_step(&shape);
        kernels->multiply_integers(&product);
    }
    kernels->winograd_add_weights(&shape, g->u, dw + (block.first - dw));
}

static void add_integer_gradient(const struct integer_gradient *g, const float *x, const float *dy, float *dw) {
    const struct extents *e = g->e;
    for (int k = 0; k < e->channels; k += ORW_BLOCK) {
        const int channels = smaller(ORW_BLOCK, e->channels - k);
        const struct operands v = channel_block(g, k);
        e->kernels->winograd_input(&g->in, channels, x + k, g->tiles);
        round_tiles(g, g->tiles, channels, ORW_BLOCK, &v);
    }
    for (int n = 0; n < e->outputs; n += ORW_PANELS) {
        const int outputs = smaller(ORW_PANELS, e->outputs - n);
        e->kernels->winograd_gradient(&g->out, outputs, dy + n, g->tiles);
        round_tiles(g, g->tiles, outputs, e->kernels->panel, &g->m);
        for (int k = 0; k < e->channels; k += ORW_BLOCK) add_integer_block(g, k, n, dw);
    }
}

static bool integer_gradient(orw_tape *tape, const struct extents *e, const float *x, const float *dy, float *dw) {
    struct integer_gradient g = {.e = e, .in = tiles_of(e, e->channels), .out = tiles_of(e, e->outputs)};
    const struct orw_tile_product largest = {
        .tiles = tiles_at_once(g.in.total, SUMMED_TILES), .channels = ORW_BLOCK, .outputs = ORW_PANELS};
    const orw_arena_mark mark = orw_tape_save(tape);
    g.in.doubled = e->doubled;
    g.v = operands_of(ORW_BLOCK, orw_pairs(largest.tiles));
    g.m = operands_of(ORW_PANELS, orw_pairs(largest.tiles));
    g.v.first = orw_tape_floats(tape, (size_t)orw_blocks(e->channels) * ORW_NUMBERS * g.v.step);
    g.m.first = orw_tape_floats(tape, ORW_NUMBERS * g.m.step);
    g.tiles = orw_tape_floats(tape, transformed_count(largest.tiles, ORW_PANELS));
    g.u = orw_tape_floats(tape, ORW_NUMBERS * orw_number_step(&largest));
    const bool ready = !orw_tape_failed(tape);
    while (ready && next_tiles(&g.in, &g.out, SUMMED_TILES)) add_integer_gradient(&g, x, dy, dw);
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
    return (!dx || pass_run(tape, &pass, dy, dx)) &&
           (!dw || (uses_integers(e) ? integer_gradient : weights_gradient)(tape, e, x, dy, dw));
}
