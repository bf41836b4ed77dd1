/* kernels_winograd_product.part.h - the matrix products between Winograd's transforms, by the microkernels of the
 * direct convolution: tiles are their pixels, blocks of channels their taps.
 *
 * One of a transformed tile's 36 numbers fills every 36th cache line, which is a quarter of a cache's sets. A product
 * reads it once per 16 to 48 outputs, so it is copied into dense memory, [block][tile][16]. */

static void gather_number(const float *number, int count, int channels, float *dense) {
    for (int i = 0; i < orw_blocks(channels) * count; i++, number += ORW_NUMBERS * ORW_BLOCK, dense += ORW_BLOCK)
        UNROLL(4) for (int part = 0; part < ORW_BLOCK; part += WIDTH) store(dense + part, load(number + part));
}

static void winograd_product(const struct orw_tile_product *p, const float *v, const float *u, float *m) {
    struct orw_convolution plan = {.stride = 1};
    const struct place zero = {0};
    gather_number(v, p->tiles, p->channels, p->dense);
    orw_row_terms(p->channels, p->tiles, &plan.taps, plan.offset);
    for (int n = 0, vectors; n < p->outputs; n += vectors * WIDTH) {
        vectors = tile_vectors(p->outputs, n, WIDEST);
        const int most = vectors == 3 ? 9 : LONGEST, pieces = (p->tiles + most - 1) / most;
        const int lines = plan.taps * vectors * WIDTH, share = (lines + pieces - 1) / pieces;
        const float *next = u + (size_t)lines * ORW_BLOCK;
        const int ahead = smaller(lines, (int)((p->weights_end - next) / ORW_BLOCK));
        for (int piece = 0, first = 0, length; piece < pieces; piece++, first += length) {
            /* The weights of a wide layer are in no near cache: each piece fetches a share of those that come next. */
            for (int line = piece * share; line < smaller(ahead, (piece + 1) * share); line++)
                __builtin_prefetch(next + (size_t)line * ORW_BLOCK, 0, 2);
            length = (p->tiles - first) / (pieces - piece);
            const struct place to = {m + (size_t)(first * p->outputs + n), 0, (size_t)p->outputs, WIDTH};
            tiles[0][vectors - 1][length](&plan, p->dense + (size_t)first * ORW_BLOCK, u, ORW_BLOCK, &zero, &to);
        }
        u = next;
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
