/* kernels_winograd_product.part.h - the matrix products between Winograd's transforms.
 *
 * The operands of a wide layer fit no near cache. Prefetches are spread among the multiplications, because a burst of
 * them stalls the core once its fill buffers are taken. */

/* Some tiles times one panel of packed weights. */
struct tile_operands {
    const float *input, *weights;
    float *output[WIDEST]; /* by vector */
    int blocks;
    size_t plane;            /* floats between blocks of the input */
    const float *prefetched; /* weights that come later */
    size_t prefetch_step;    /* floats of those per channel */
};

/* The microkernel: TILES tiles by VECTORS vectors of outputs in registers. */
INLINE void multiply_tiles(const int TILES, const int VECTORS, const struct tile_operands *p) {
    const float *weights = p->weights, *prefetched = p->prefetched;
    const size_t step = p->prefetch_step;
    vector sum[REGISTERS];
    UNROLL(28) for (int i = 0; i < TILES * VECTORS; i++) sum[i] = (vector){0};
    for (int block = 0; block < p->blocks; block++) {
        const float *input = p->input + (size_t)block * p->plane;
        UNROLL(14) for (int i = 0; i < TILES; i++) prefetch(input, (size_t)(i * ORW_TILE_FLOATS + ORW_BLOCK));
        UNROLL(2) for (int c = 0; c < ORW_BLOCK; c++, weights += VECTORS * WIDTH, prefetched += step) {
            vector w[WIDEST];
            prefetch(prefetched, 0);
            UNROLL(3) for (int v = 0; v < VECTORS; v++) w[v] = load(weights + v * WIDTH);
            UNROLL(14) for (int i = 0; i < TILES; i++) {
                const vector x = broadcast(input[i * ORW_TILE_FLOATS + c]);
                UNROLL(3) for (int v = 0; v < VECTORS; v++) sum[i * VECTORS + v] += w[v] * x;
            }
        }
    }
    UNROLL(3) for (int v = 0; v < VECTORS; v++) {
        float *output = p->output[v];
        UNROLL(14) for (int i = 0; i < TILES; i++) store(output + i * ORW_TILE_FLOATS, sum[i * VECTORS + v]);
    }
}

/* clang-format off */
#if REGISTERS >= 28
#define MOST_TILES 9
#define EACH_LENGTH(F, v) F(1, v) F(2, v) F(3, v) F(4, v) F(5, v) F(6, v) F(7, v) F(8, v) F(9, v)
#define EACH_SHAPE(F) EACH_LENGTH(F, 1) EACH_LENGTH(F, 2) EACH_LENGTH(F, 3)
#else
#define MOST_TILES 6
#define EACH_LENGTH(F, v) F(1, v) F(2, v) F(3, v) F(4, v) F(5, v) F(6, v)
#define EACH_SHAPE(F) EACH_LENGTH(F, 1) EACH_LENGTH(F, 2)
#endif
#define DEFINE_PRODUCT(n, v) static void winograd_##n##_##v(const struct tile_operands *p) { multiply_tiles(n, v, p); }
#define LIST_PRODUCT(n, v) [(v) - 1][(n) - 1] = winograd_##n##_##v,
EACH_SHAPE(DEFINE_PRODUCT)
static void (*const tile_products[WIDEST][MOST_TILES])(const struct tile_operands *) = {EACH_SHAPE(LIST_PRODUCT)};
/* clang-format on */

static void winograd_product(const struct orw_tile_product *p, const float *v, const float *u, float *m) {
    struct tile_operands o = {.blocks = orw_blocks(p->channels), .plane = channel_at(p->tiles, ORW_BLOCK)};
    const int pieces = (p->tiles + MOST_TILES - 1) / MOST_TILES;
    const size_t depth = (size_t)o.blocks * ORW_BLOCK,
                 step = (size_t)smaller(ORW_BLOCK, (WIDEST * WIDTH + pieces - 1) / pieces);
    for (int n = 0, vectors; n < p->outputs; n += vectors * WIDTH) {
        vectors = tile_vectors(p->outputs, n, WIDEST);
        o.weights = u;
        o.prefetched = u += depth * (size_t)(vectors * WIDTH);
        for (int piece = 0, first = 0, length; piece < pieces; piece++, first += length) {
            const size_t at = (size_t)first * ORW_TILE_FLOATS;
            length = (p->tiles - first) / (pieces - piece);
            o.input = v + at;
            for (int i = 0; i < vectors; i++) o.output[i] = m + at + channel_at(p->tiles, n + i * WIDTH);
            o.prefetch_step = (size_t)(p->weights_end - o.prefetched) >= step * depth ? step : 0;
            tile_products[vectors - 1][length - 1](&o);
            o.prefetched += o.prefetch_step * depth;
        }
    }
}

/* One number of all tiles as [block][tile][16], for the microkernels of the direct convolution: tiles are their pixels,
 * blocks of channels their taps. */
static void gather_number(const float *number, int count, int channels, float *dense) {
    for (int i = 0; i < orw_blocks(channels) * count; i++, dense += ORW_BLOCK) {
        const float *from = number + (size_t)i * ORW_TILE_FLOATS;
        UNROLL(4) for (int part = 0; part < ORW_BLOCK; part += WIDTH) store(dense + part, load(from + part));
    }
}

static void winograd_weights_product(const struct orw_tile_product *p, const float *v, const float *m, float *u,
                                     bool add) {
    const size_t plane = (size_t)p->tiles * ORW_BLOCK;
    float *gradient = p->dense + (size_t)orw_blocks(p->channels) * plane;
    struct orw_convolution_weights plan = {.input = p->dense,
                                           .stride = 1,
                                           .channels = ORW_BLOCK,
                                           .gradient = gradient,
                                           .gradient_plane = plane,
                                           .rows = 1,
                                           .columns = p->tiles,
                                           .outputs = p->outputs,
                                           .clear = !add,
                                           .packed = u};
    gather_number(v, p->tiles, p->channels, p->dense);
    gather_number(m, p->tiles, p->outputs, gradient);
    orw_row_terms(p->channels, p->tiles, &plan.taps, plan.offset);
    convolve_weights_by(&plan, WIDEST);
}
