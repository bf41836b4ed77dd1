/* kernels_winograd_product.part.h - the matrix products between Winograd's transforms.
 *
 * The operands of a wide layer fit no near cache. Prefetches are spread among the multiplications, because a burst of
 * them stalls the core once its fill buffers are taken. */

/* Goes through the rows of a block of weights, tap by tap, in a known number of turns. */
struct prefetcher {
    struct orw_weight_block block;
    int tap, row, turns, due;
};

INLINE void prefetch_turn(struct prefetcher *p) {
    for (p->due += ORW_TAPS * p->block.rows; p->due >= p->turns; p->due -= p->turns) {
        const size_t at = (size_t)p->tap * p->block.tap_step + (size_t)p->row * p->block.row_step;
        for (int n = 0; n < p->block.columns; n += ORW_BLOCK) prefetch(p->block.first, at + (size_t)n);
        if (++p->row == p->block.rows) p->row = 0, p->tap++;
    }
}

/* One of the 36 numbers, from some tile, channel and output on. */
struct tile_operands {
    float *v, *u, *m;
    int terms;                /* blocks of channels, or tiles */
    size_t plane, row;        /* floats between blocks of v and m, and between channels of u's gradient */
    size_t ahead, ahead_step; /* floats from u to the weights to prefetch, and from channel to channel */
    size_t next_input;        /* floats from v to the number that follows it */
    bool add;
};

INLINE size_t vector_at(size_t plane, int v) {
    return (size_t)(v * WIDTH / ORW_BLOCK) * plane + (size_t)(v * WIDTH % ORW_BLOCK);
}

/* The microkernel of m = v u: TILES tiles by VECTORS vectors of outputs in registers. */
INLINE void multiply_tiles(const int TILES, const int VECTORS, const struct tile_operands *p) {
    const float *u = p->u, *const start = u;
    const size_t step = p->ahead_step, plane = p->plane;
    size_t ahead = p->ahead;
    float *const m = p->m;
    vector sum[REGISTERS];
    UNROLL(28) for (int i = 0; i < TILES * VECTORS; i++) sum[i] = (vector){0};
    if (p->add) {
        UNROLL(28) for (int i = 0; i < TILES * VECTORS; i++) {
            sum[i] = load(m + vector_at(plane, i % VECTORS) + i / VECTORS * ORW_TILE_FLOATS);
        }
    }
    for (int block = 0; block < p->terms; block++) {
        const float *input = p->v + (size_t)block * plane;
        UNROLL(14) for (int i = 0; i < TILES; i++) prefetch(input, (size_t)(i * ORW_TILE_FLOATS) + p->next_input);
        UNROLL(2) for (int c = 0; c < ORW_BLOCK; c++, u += VECTORS * WIDTH, ahead += step) {
            vector w[WIDEST];
            prefetch(start, ahead);
            UNROLL(3) for (int v = 0; v < VECTORS; v++) w[v] = load(u + v * WIDTH);
            UNROLL(14) for (int i = 0; i < TILES; i++) {
                const vector x = broadcast(input[i * ORW_TILE_FLOATS + c]);
                UNROLL(3) for (int v = 0; v < VECTORS; v++) sum[i * VECTORS + v] += w[v] * x;
            }
        }
    }
    UNROLL(3) for (int v = 0; v < VECTORS; v++) {
        float *output = (float *)further(m, vector_at(plane, v));
        UNROLL(14) for (int i = 0; i < TILES; i++) store(output + i * ORW_TILE_FLOATS, sum[i * VECTORS + v]);
    }
}

/* The microkernel of u = v' m: CHANNELS channels by VECTORS vectors of outputs in registers. */
INLINE void sum_tiles(const int CHANNELS, const int VECTORS, const struct tile_operands *p) {
    const size_t plane = p->plane, row = p->row, ahead = p->next_input;
    float *u = p->u;
    vector sum[REGISTERS];
    UNROLL(28) for (int i = 0; i < CHANNELS * VECTORS; i++) sum[i] = (vector){0};
    const float *input = p->v, *m = p->m;
    for (int tile = p->terms; tile > 0; tile--, input += ORW_TILE_FLOATS, m += ORW_TILE_FLOATS) {
        vector d[WIDEST];
        prefetch(input, ahead);
        UNROLL(3) for (int v = 0; v < VECTORS; v++) d[v] = load(m + vector_at(plane, v));
        UNROLL(14) for (int c = 0; c < CHANNELS; c++) {
            const vector x = broadcast(input[c]);
            UNROLL(3) for (int v = 0; v < VECTORS; v++) sum[c * VECTORS + v] += d[v] * x;
        }
    }
    UNROLL(14) for (int c = 0; c < CHANNELS; c++, u += row) {
        UNROLL(3) for (int v = 0; v < VECTORS; v++) store(u + v * WIDTH, sum[c * VECTORS + v]);
    }
}

/* Microkernels exist for even numbers of tiles and channels. */
/* clang-format off */
#define SHORT_SHAPES(F, v) F(2, v) F(4, v) F(6, v)
#if REGISTERS >= 28
#define EACH_SHAPE(F) SHORT_SHAPES(F, 1) SHORT_SHAPES(F, 2) SHORT_SHAPES(F, 3) F(8, 1) F(8, 2) F(8, 3)
#else
#define EACH_SHAPE(F) SHORT_SHAPES(F, 1) SHORT_SHAPES(F, 2)
#endif
#define DEFINE_PRODUCTS(n, v) \
    static void winograd_##n##_##v(const struct tile_operands *p) { multiply_tiles(n, v, p); } \
    static void winograd_sum_##n##_##v(const struct tile_operands *p) { sum_tiles(n, v, p); }
#define LIST_PRODUCTS(n, v) [(v) - 1][(n) / 2 - 1] = {winograd_##n##_##v, winograd_sum_##n##_##v},
EACH_SHAPE(DEFINE_PRODUCTS)
static const struct {
    void (*multiply)(const struct tile_operands *), (*sum)(const struct tile_operands *);
} tile_products[WIDEST][4] = {EACH_SHAPE(LIST_PRODUCTS)};
/* clang-format on */

/* How an even count of tiles or channels is divided among calls of microkernels. */
struct division {
    int calls, pairs, longer; /* the first `longer` calls take one more pair */
    int panels;               /* of outputs */
};

static struct division divide_pairs(int count, int outputs) {
    const int most = REGISTERS >= 28 ? 8 : 6, calls = (count + most - 1) / most;
    return (struct division){calls, count / 2 / calls, count / 2 % calls, (outputs / WIDTH + WIDEST - 1) / WIDEST};
}

static void winograd_product(const struct orw_tile_product *p, const float *v, const float *u, float *m) {
    const struct division d = divide_pairs(p->tiles, p->outputs);
    const size_t step = orw_number_step(p);
    struct prefetcher weights = {.block = p->coming, .turns = ORW_NUMBERS * d.calls * d.panels};
    struct tile_operands o = {
        .terms = p->channels / ORW_BLOCK, .plane = channel_at(p->tiles, ORW_BLOCK), .add = p->add};
    o.ahead_step = p->streamed ? (size_t)smaller(ORW_BLOCK, (WIDEST * WIDTH + d.calls - 1) / d.calls) : 0;
    for (size_t number = 0; number < ORW_NUMBERS; number++) {
        o.next_input = number + 1 < ORW_NUMBERS ? ORW_BLOCK : (size_t)o.terms * o.plane - number * ORW_BLOCK;
        for (int n = 0, vectors; n < p->outputs; n += vectors * WIDTH) {
            vectors = tile_vectors(p->outputs, n, WIDEST);
            size_t at = number * ORW_BLOCK;
            o.u = (float *)u + number * step + n * p->channels;
            o.ahead = p->streamed ? (size_t)(vectors * WIDTH * p->channels) : 0;
            for (int call = 0; call < d.calls; call++) {
                const int pairs = d.pairs + (call < d.longer);
                o.v = (float *)v + at;
                o.m = m + at + channel_at(p->tiles, n);
                prefetch_turn(&weights);
                tile_products[vectors - 1][pairs - 1].multiply(&o);
                o.ahead += o.ahead_step * (size_t)p->channels;
                at += (size_t)(2 * pairs * ORW_TILE_FLOATS);
            }
        }
    }
}

static void winograd_weights_product(const struct orw_tile_product *p, const float *v, const float *m, float *u) {
    const struct division d = divide_pairs(ORW_BLOCK, p->outputs);
    struct prefetcher weights = {.block = p->coming, .turns = ORW_NUMBERS * d.calls * d.panels};
    struct tile_operands o = {.terms = p->tiles, .plane = channel_at(p->tiles, ORW_BLOCK), .row = (size_t)p->outputs};
    for (size_t number = 0; number < ORW_NUMBERS; number++, u += orw_number_step(p)) {
        o.next_input = number + 1 < ORW_NUMBERS ? ORW_BLOCK : o.plane - number * ORW_BLOCK;
        for (int n = 0, vectors; n < p->outputs; n += vectors * WIDTH) {
            vectors = tile_vectors(p->outputs, n, WIDEST);
            o.m = (float *)m + number * ORW_BLOCK + channel_at(p->tiles, n);
            for (int call = 0, c = 0; call < d.calls; call++) {
                const int pairs = d.pairs + (call < d.longer);
                o.v = (float *)v + number * ORW_BLOCK + c;
                o.u = u + (size_t)c * o.row + n;
                prefetch_turn(&weights);
                tile_products[vectors - 1][pairs - 1].sum(&o);
                c += 2 * pairs;
            }
        }
    }
}
