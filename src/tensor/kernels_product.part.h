/* kernels_product.part.h - products of large matrices, from packed operands (after Goto and van de Geijn 2008).
 *
 * C[rows, columns] = A B. A is packed [piece of rows][summed][row of the piece], B [tile of columns][summed][column of
 * the tile], a tile being two vectors wide, the last one may be one. So the microkernel reads both from one end to the
 * other. A piece of A stays in the first-level cache while all of B, in the second, passes by. Sums run over `summed`
 * in its order, whatever the other extents are. */

#if REGISTERS >= 28
#define MOST_ROWS 14
#else
#define MOST_ROWS 6
#endif

/* Rows of the piece that begins at `first`: about the same for all, and from half of MOST_ROWS on. */
INLINE int piece_rows(int rows, int first) {
    const int pieces = (rows + MOST_ROWS - 1) / MOST_ROWS, size = rows / pieces, larger = rows % pieces;
    return first < larger * (size + 1) ? size + 1 : size;
}

/* ROWS x VECTORS vectors of C in registers. */
INLINE void product_tile(const int ROWS, const int VECTORS, const float *a, const float *b, int summed,
                         const float *from, size_t from_step, float *to, size_t to_step) {
    vector sum[REGISTERS];
    UNROLL(28) for (int i = 0; i < ROWS; i++) {
        UNROLL(2) for (int v = 0; v < VECTORS; v++) sum[i * VECTORS + v] = from ? load(from + v * WIDTH) : (vector){0};
        if (from) from += from_step;
        __asm__("" : "+r"(from)); /* otherwise all addresses are computed at once, and spilled */
    }
    UNROLL(4) for (int k = 0; k < summed; k++) {
        vector w[2];
        /* Zen 3: 1 to 3 %. The address may lie past the end of b, where C allows no pointer arithmetic. */
        if (WIDTH == 8) __builtin_prefetch((const void *)((uintptr_t)b + 32 * VECTORS * sizeof(vector)));
        UNROLL(2) for (int v = 0; v < VECTORS; v++) w[v] = load(b + v * WIDTH);
        UNROLL(28) for (int i = 0; i < ROWS; i++) {
            const vector x = broadcast(a[i]);
            UNROLL(2) for (int v = 0; v < VECTORS; v++) sum[i * VECTORS + v] += w[v] * x;
        }
        a += ROWS;
        b += VECTORS * WIDTH;
    }
    UNROLL(28) for (int i = 0; i < ROWS; i++) {
        UNROLL(2) for (int v = 0; v < VECTORS; v++) store(to + v * WIDTH, sum[i * VECTORS + v]);
        to += to_step;
        __asm__("" : "+r"(to));
    }
}

typedef void product_function(const float *a, const float *b, int summed, const float *from, size_t from_step,
                              float *to, size_t to_step);
#define PRODUCT(rows, vectors)                                                                                         \
    static void product_##rows##_##vectors(const float *a, const float *b, int summed, const float *from,              \
                                           size_t from_step, float *to, size_t to_step) {                              \
        product_tile(rows, vectors, a, b, summed, from, from_step, to, to_step);                                       \
    }
/* clang-format off */
#if REGISTERS >= 28
PRODUCT(7, 1) PRODUCT(8, 1) PRODUCT(9, 1) PRODUCT(10, 1) PRODUCT(11, 1) PRODUCT(12, 1) PRODUCT(13, 1) PRODUCT(14, 1)
PRODUCT(7, 2) PRODUCT(8, 2) PRODUCT(9, 2) PRODUCT(10, 2) PRODUCT(11, 2) PRODUCT(12, 2) PRODUCT(13, 2) PRODUCT(14, 2)
#else
PRODUCT(3, 1) PRODUCT(4, 1) PRODUCT(5, 1) PRODUCT(6, 1)
PRODUCT(3, 2) PRODUCT(4, 2) PRODUCT(5, 2) PRODUCT(6, 2)
#endif
    /* clang-format on */

    /* [vectors - 1][rows - MOST_ROWS / 2] */
    static product_function *const products[2][MOST_ROWS - MOST_ROWS / 2 + 1] = {
#if REGISTERS >= 28
        {product_7_1, product_8_1, product_9_1, product_10_1, product_11_1, product_12_1, product_13_1, product_14_1},
        {product_7_2, product_8_2, product_9_2, product_10_2, product_11_2, product_12_2, product_13_2, product_14_2},
#else
        {product_3_1, product_4_1, product_5_1, product_6_1},
        {product_3_2, product_4_2, product_5_2, product_6_2},
#endif
};

static void multiply_packed(const struct orw_product *p) {
    const size_t padded = (size_t)(p->summed + ORW_BLOCK - 1) / ORW_BLOCK * ORW_BLOCK;
    const float *a = p->a;
    for (int row = 0, count; row < p->rows; row += count) {
        count = piece_rows(p->rows, row);
        for (int n = 0, vectors; n < p->columns; n += vectors * WIDTH) {
            vectors = tile_vectors(p->columns, n, 2);
            float *to = p->c + (size_t)row * p->step + n;
            const float *from = p->initial ? p->initial + n : p->clear ? NULL : to;
            products[vectors - 1][count - MOST_ROWS / 2](a, p->b + (size_t)n * padded, p->summed, from,
                                                         p->initial ? 0 : p->step, to, p->step);
        }
        a += (size_t)count * (size_t)p->summed;
    }
}

/* Whole vectors are stored: what goes past a column of a piece is overwritten by the next. */

/* A[row, k] = x[row * step + k] */
static void pack_left(const float *x, size_t step, int rows, int summed, float *packed) {
    for (int row = 0, count; row < rows; row += count, x += (size_t)count * step) {
        count = piece_rows(rows, row);
        for (int k = 0; k < summed; k += WIDTH, packed += count * WIDTH)
            for (int i = (count - 1) / WIDTH * WIDTH; i >= 0; i -= WIDTH) {
                vector v[WIDTH];
                UNROLL(16)
                for (int j = 0; j < WIDTH; j++)
                    v[j] = i + j < count ? load(x + (size_t)(i + j) * step + k) : (vector){0};
                transpose(v);
                UNROLL(16) for (int j = 0; j < WIDTH; j++) store(packed + j * count + i, v[j]);
            }
    }
}

/* A[row, k] = x[k * step + row] */
static void pack_left_across(const float *x, size_t step, int rows, int summed, float *packed) {
    for (int row = 0, count; row < rows; row += count) {
        count = piece_rows(rows, row);
        for (int k = 0; k < summed; k++, packed += count)
            for (int i = 0; i < count; i += WIDTH)
                store(packed + i, load_first(x + (size_t)k * step + row + i, rows - row - i));
    }
}

/* ---- the right operand from bfloat16, which is widened on the way ---- */

typedef uint16_t halves __attribute__((vector_size(WIDTH * 2), aligned(2), may_alias));

INLINE vector load_half(const uint16_t *x) {
    return (vector)(__builtin_convertvector(*(const halves *)x, vector_bits) << 16);
}

/* pack_rows of whole vectors. */
static void pack_rows_half(const uint16_t *x, size_t step, int rows, int columns, float *packed) {
    const int padded = (rows + ORW_BLOCK - 1) / ORW_BLOCK * ORW_BLOCK;
    for (int n = 0; n < columns; n += WIDTH)
        for (int k = 0; k < rows; k++)
            store(packed + packed_at(padded, columns, n, k), load_half(x + (size_t)k * step + n));
}

/* pack_columns of whole blocks: two neighbouring numbers change places with others as one, and part afterwards. */
static void pack_columns_half(const uint16_t *x, size_t step, int rows, int columns, float *packed) {
    const bool little = __BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__;
    for (int n = 0; n < rows; n += WIDTH)
        for (int k = 0; k < columns; k += 2 * WIDTH) {
            const int pairs = ORW_BLOCK % (2 * WIDTH) == 0 ? WIDTH : smaller(WIDTH, (columns - k) / 2);
            const uint16_t *from = x + (size_t)n * step + k;
            float *to = packed + packed_at(columns, rows, n, k);
            const size_t row = packed_at(columns, rows, n, 1) - packed_at(columns, rows, n, 0);
            vector v[WIDTH];
            UNROLL(16) for (int i = 0; i < WIDTH; i++) {
                v[i] = load_first((const float *)(const void *)from, pairs);
                from += step;
                __asm__("" : "+r"(from)); /* otherwise all addresses are computed at once, and spilled */
            }
            transpose(v);
            UNROLL(16) for (int i = 0; i < WIDTH; i++) if (i < pairs) {
                const vector_bits lower = (vector_bits)v[i] << 16, upper = (vector_bits)v[i] & 0xffff0000u;
                store(to, (vector)(little ? lower : upper));
                store(to + row, (vector)(little ? upper : lower));
                to += 2 * row;
            }
        }
}

/* ---- one row ---- */

INLINE float dot_of(const float *x, const void *y, size_t count, const bool HALF) {
    vector s[ORW_BLOCK / WIDTH] = {{0}}, all = {0};
    for (size_t i = 0; i < count; i += ORW_BLOCK) UNROLL(4) for (size_t v = 0; v < ORW_BLOCK / WIDTH; v++) {
            const size_t at = i + v * WIDTH;
            s[v] += load(x + at) * (HALF ? load_half((const uint16_t *)y + at) : load((const float *)y + at));
        }
    UNROLL(4) for (size_t v = 0; v < ORW_BLOCK / WIDTH; v++) all += s[v];
    return sum_of(all);
}

static float dot_blocks(const float *x, const void *y, size_t count, bool half) {
    return half ? dot_of(x, y, count, true) : dot_of(x, y, count, false);
}
