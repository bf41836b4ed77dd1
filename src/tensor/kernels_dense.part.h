/* kernels_dense.part.h - products of small matrices, which are read where they lie.
 *
 * Packing a matrix of 200 x 200 costs a tenth of its product with 64 rows. Here a block of the right operand stays in
 * the first-level cache while the rows pass by, and the left operand is broadcast number by number. Every sum runs over
 * `summed` in its order, so a row's result depends neither on the other rows nor on the blocks. */

enum {
    DENSE_ROWS = 6,
    DENSE_VECTORS = REGISTERS / DENSE_ROWS,
    DENSE_BAND = 32 * DENSE_ROWS, /* rows whose partial sums wait in the second-level cache */
    /* Narrower vectors have tiles of one cache line at most, and read the right operand at half the rate or less. */
    DENSE_BLOCKED = WIDTH == 16,
    DENSE_PREFETCH = 6 /* floats per step of a tile: with 64 rows, as many as the product reads of its right operand */
};

/* Rows from `row` on and columns from `n` on. PART: of the one vector only the columns that are left. */
INLINE void dense_tile(const int ROWS, const int VECTORS, const bool PART, const struct orw_dense *p, int row, int n,
                       uintptr_t next) {
    const int count = PART ? p->columns - n : WIDTH;
    const size_t a_row = p->a_row, a_summed = p->a_summed, b_row = p->b_row, c_row = (size_t)p->columns;
    const float *a = p->a + (size_t)row * a_row, *b = p->b + n;
    float *c = p->c + (size_t)row * c_row + n;
    static const float zeros[DENSE_VECTORS * WIDTH] = {0};
    const float *from = p->initial ? p->initial + n : p->add ? c : zeros;
    const size_t from_row = !p->initial && p->add ? c_row : 0;
    vector sum[DENSE_ROWS][DENSE_VECTORS];
    UNROLL(6) for (int i = 0; i < ROWS; i++) {
        UNROLL(4) for (int v = 0; v < VECTORS; v++) sum[i][v] = load_first(from + i * from_row + v * WIDTH, count);
    }
    UNROLL(4) for (int k = p->summed; k > 0; k--, a += a_summed, b += b_row, next += DENSE_PREFETCH * sizeof *b) {
        vector w[DENSE_VECTORS];
        if (DENSE_BLOCKED && VECTORS > 1) prefetch((const float *)next, 0);
        UNROLL(4) for (int v = 0; v < VECTORS; v++) w[v] = load_first(b + v * WIDTH, count);
        UNROLL(6) for (int i = 0; i < ROWS; i++) {
            const vector x = broadcast(a[(size_t)i * a_row]);
            UNROLL(4) for (int v = 0; v < VECTORS; v++) sum[i][v] += w[v] * x;
        }
    }
    UNROLL(6) for (int i = 0; i < ROWS; i++) {
        UNROLL(4) for (int v = 0; v < VECTORS; v++) store_first(c + (size_t)i * c_row + v * WIDTH, sum[i][v], count);
    }
}

/* `share`: bytes from p->next on that fall to each row. */
#define DENSE_COLUMNS(name, VECTORS, PART)                                                                             \
    static __attribute__((noinline)) void name(const struct orw_dense *p, int n, size_t share) {                       \
        int row = 0;                                                                                                   \
        for (; p->rows - row >= DENSE_ROWS && p->rows - row != 8; row += DENSE_ROWS)                                   \
            dense_tile(DENSE_ROWS, VECTORS, PART, p, row, n, p->next + row * share);                                   \
        for (; p->rows - row >= 4; row += 4) dense_tile(4, VECTORS, PART, p, row, n, p->next + row * share);           \
        for (; row < p->rows; row++) dense_tile(1, VECTORS, PART, p, row, n, p->next + row * share);                   \
    }
DENSE_COLUMNS(dense_wide, DENSE_VECTORS, false)
DENSE_COLUMNS(dense_vector, 1, false)
DENSE_COLUMNS(dense_rest, 1, true)

static void dense_block(struct orw_dense p) {
    enum { WIDE = DENSE_VECTORS * WIDTH };
    const size_t share = p.next_bytes / (size_t)p.rows / (size_t)(p.columns < WIDE ? 1 : p.columns / WIDE);
    int n = 0;
    for (; p.columns - n >= WIDE; n += WIDE, p.next += (size_t)p.rows * share) dense_wide(&p, n, share);
    for (; p.columns - n >= WIDTH; n += WIDTH) dense_vector(&p, n, 0);
    if (n < p.columns) dense_rest(&p, n, 0);
}

static void multiply_dense(const struct orw_dense *p) {
    const bool blocked = DENSE_BLOCKED && p->columns >= DENSE_VECTORS * WIDTH;
    const int depth = blocked ? ORW_DENSE_DEPTH : p->summed;
    const int blocks = ((p->rows - 1) / DENSE_BAND + 1) * ((p->summed - 1) / depth + 1);
    struct orw_dense block = *p;
    block.next_bytes /= (size_t)blocks;
    for (int row = 0; row < p->rows; row += DENSE_BAND)
        for (int k = 0; k < p->summed; k += depth, block.next += block.next_bytes) {
            block.a = p->a + (size_t)row * p->a_row + (size_t)k * p->a_summed;
            block.b = p->b + (size_t)k * p->b_row;
            block.c = p->c + (size_t)row * (size_t)p->columns;
            block.rows = smaller(DENSE_BAND, p->rows - row);
            block.summed = smaller(depth, p->summed - k);
            block.initial = k ? NULL : p->initial;
            block.add = k || p->add;
            dense_block(block);
        }
}
