/* kernels_integers.part.h - products in 16-bit integers, of which a CPU makes up to twice as many as in float32.
 * integers.h describes the rounding and the layouts. */

#if WIDTH == 16
#define PANEL_VECTORS 4
#else
#define PANEL_VECTORS 2
#endif
enum { PANEL = PANEL_VECTORS * WIDTH, PIECE_ROWS = 6 };

/* ---- rounding ---- */

/* The length of numbers from the sum of their squares. The floor covers squares that have underflowed. */
INLINE vector length_of(vector squares) {
    UNROLL(16) for (int i = 0; i < WIDTH; i++) squares[i] = sqrtf(squares[i] + 1e-32f);
    return squares;
}

/* Adding 1.5 2^23 leaves the nearest integer in the low bits. */
INLINE void store_pairs(float *to, vector low, vector high, vector factor) {
    const vector_bits a = (vector_bits)(low * factor + 12582912.0f), b = (vector_bits)(high * factor + 12582912.0f);
    store(to, (vector)((a & 0xffff) | b << 16));
}

/* The vector at `at`, of which `count` numbers exist; that may be none. */
INLINE vector load_matrix(const bool HALF, const void *x, size_t at, int count) {
    if (count <= 0) return (vector){0};
    if (!HALF) return load_first((const float *)x + at, count);
    if (count >= WIDTH) return load_half((const uint16_t *)x + at);
    uint16_t some[WIDTH] = {0};
    memcpy(some, (const uint16_t *)x + at, (size_t)count * sizeof *some);
    return load_half(some);
}

INLINE void prefetch_number(const struct orw_matrix *m, size_t at) {
    prefetch(m->x, m->half ? at / 2 : at);
}

/* The two vectors of a row that make one of pairs, from column c on. WHOLE: both exist. */
INLINE void load_partners(const bool HALF, const bool WHOLE, const struct orw_matrix *m, size_t at, int c,
                          vector v[2]) {
    v[0] = load_matrix(HALF, m->x, at, WHOLE ? WIDTH : m->columns - c);
    v[1] = load_matrix(HALF, m->x, at + m->block, WHOLE ? WIDTH : m->columns - c - ORW_BLOCK);
}

INLINE void round_rows_of(const bool HALF, const bool WHOLE, const struct orw_matrix m, float *pairs, size_t step,
                          float *scales) {
    for (int first = 0; first < m.rows; first += WIDTH) {
        const int rows = smaller(WIDTH, m.rows - first);
        float number[WIDTH] = {0};
        vector v[2];
        for (int i = 0; i < rows; i++) {
            vector low = {0}, high = {0};
            size_t at = (size_t)(first + i) * m.row;
            for (int c = 0; c < m.columns; c += 2 * ORW_BLOCK, at += 2 * m.block)
                UNROLL(4) for (int j = 0; j < ORW_BLOCK; j += WIDTH) {
                    load_partners(HALF, WHOLE, &m, at + (size_t)j, c + j, v);
                    low += v[0] * v[0];
                    high += v[1] * v[1];
                }
            number[i] = sum_of(low + high);
        }
        const vector length = length_of(load(number));
        store_first(scales + first, length * (1 / ORW_INTEGER_LENGTH), rows);
        store(number, ORW_INTEGER_LENGTH / length);
        for (int i = 0; i < rows; i++) {
            const vector factor = broadcast(number[i]);
            float *to = pairs + (size_t)(first + i) * step;
            size_t at = (size_t)(first + i) * m.row;
            for (int c = 0; c < m.columns; c += 2 * ORW_BLOCK, at += 2 * m.block, to += ORW_BLOCK)
                UNROLL(4) for (int j = 0; j < ORW_BLOCK; j += WIDTH) {
                    load_partners(HALF, WHOLE, &m, at + (size_t)j, c + j, v);
                    store_pairs(to + j, v[0], v[1], factor);
                    prefetch_number(&m, at + WIDTH * m.row);
                    if (!HALF) prefetch_number(&m, at + WIDTH * m.row + m.block);
                }
        }
    }
}

static void round_rows(const struct orw_matrix *m, float *pairs, size_t step, float *scales) {
    const bool whole = m->columns % (2 * ORW_BLOCK) == 0;
    if (m->half && whole)
        round_rows_of(true, true, *m, pairs, step, scales);
    else if (m->half)
        round_rows_of(true, false, *m, pairs, step, scales);
    else if (whole)
        round_rows_of(false, true, *m, pairs, step, scales);
    else
        round_rows_of(false, false, *m, pairs, step, scales);
}

static void round_rows_across(const struct orw_matrix *m, float *pairs, float *scales) {
    enum { STEP = ORW_MOST_ACROSS / 2 + ORW_BLOCK };
    float rows[WIDTH * STEP] __attribute__((aligned(64)));
    const int count = orw_pairs(m->columns);
    struct orw_matrix some = *m;
    for (int n = 0; n < m->rows; n += WIDTH) {
        some.x = (const char *)m->x + (size_t)n * m->row * (m->half ? sizeof(uint16_t) : sizeof(float));
        some.rows = smaller(WIDTH, m->rows - n);
        round_rows(&some, rows, STEP, scales + n);
        transpose_matrix(rows, STEP, some.rows, count, pairs + (size_t)(n / PANEL * PANEL) * (size_t)count + n % PANEL,
                         PANEL);
    }
}

/* The first of the two summed numbers in a pair. */
INLINE int low_of(int pair) {
    return pair / ORW_BLOCK * 2 * ORW_BLOCK + pair % ORW_BLOCK;
}

/* VECTORS vectors of columns from n on. Several at a time use whole cache lines of a row and hide latencies. */
INLINE void round_columns_of(const bool HALF, const int VECTORS, const struct orw_matrix m, int n, int panel,
                             float *pairs, float *scales) {
    const int count = orw_pairs(m.rows), columns = VECTORS > 1 ? WIDTH : m.columns - n;
    vector factor[PANEL_VECTORS] = {{0}};
    size_t from[PANEL_VECTORS], to[PANEL_VECTORS];
    EACH(v, VECTORS) {
        const int c = n + v * WIDTH;
        from[v] = vector_at(m.block, c / WIDTH);
        to[v] = (size_t)(c / panel * panel) * (size_t)count + (size_t)(c % panel);
    }
    for (size_t k = 0; k < (size_t)m.rows; k++) EACH(v, VECTORS) {
            const vector x = load_matrix(HALF, m.x, k * m.row + from[v], columns);
            factor[v] += x * x;
        }
    EACH(v, VECTORS) {
        const vector length = length_of(factor[v]);
        store(scales + n + v * WIDTH, length * (1 / ORW_INTEGER_LENGTH));
        factor[v] = ORW_INTEGER_LENGTH / length;
    }
    for (int pair = 0; pair < count; pair++, pairs += panel) {
        const int k = low_of(pair);
        EACH(v, VECTORS) {
            const size_t at = (size_t)k * m.row + from[v];
            store_pairs(pairs + to[v], load_matrix(HALF, m.x, at, columns),
                        load_matrix(HALF, m.x, at + ORW_BLOCK * m.row, k + ORW_BLOCK < m.rows ? columns : 0),
                        factor[v]);
        }
    }
}

INLINE void round_all_columns(const bool HALF, const struct orw_matrix *m, int panel, float *pairs, float *scales) {
    int n = 0;
    for (; n + PANEL <= m->columns; n += PANEL) round_columns_of(HALF, PANEL_VECTORS, *m, n, panel, pairs, scales);
    for (; n < m->columns; n += WIDTH) round_columns_of(HALF, 1, *m, n, panel, pairs, scales);
}

static void round_columns(const struct orw_matrix *m, int panel, float *pairs, float *scales) {
    if (m->half)
        round_all_columns(true, m, panel, pairs, scales);
    else
        round_all_columns(false, m, panel, pairs, scales);
}

/* ---- Winograd's weights ---- */

/* Three lengths to bounds on those of their six transforms, up to the sign: G's rows 2 and 4 are rows 1 and 3 with
 * other signs. */
INLINE void bound_transforms(const vector g[3], vector u[6]) {
    transform_weights(g, u);
    u[2] = u[1] = -u[1];
    u[4] = u[3];
}

/* factor[36][PANEL] for a panel of outputs from n on. By the triangle inequality the lengths of the nine taps bound
 * those of their transforms, which therefore need no pass of their own. */
static void scale_weights(const struct orw_weight_block *w, int n, float *factor, float *scales, size_t step) {
    vector length[PANEL_VECTORS][3][3];
    for (int tap = 0; tap < ORW_TAPS; tap++) {
        vector squares[PANEL_VECTORS] = {{0}};
        size_t at = (size_t)tap * w->tap_step + (size_t)n;
        for (int k = 0; k < w->rows; k++, at += w->row_step) EACH(v, PANEL_VECTORS) {
                const vector x = load_matrix(false, w->first, at + (size_t)(v * WIDTH), w->columns - n - v * WIDTH);
                prefetch(w->first, at + (size_t)(v * WIDTH) + 16 * w->row_step);
                squares[v] += x * x;
            }
        EACH(v, PANEL_VECTORS) length[v][tap % 3][tap / 3] = length_of(squares[v]);
    }
    for (int v = 0; v < PANEL_VECTORS; v++) {
        vector half[3][6], bound[6];
        for (int j = 0; j < 3; j++) bound_transforms(length[v][j], half[j]);
        for (int i = 0; i < 6; i++) {
            bound_transforms((const vector[]){half[0][i], half[1][i], half[2][i]}, bound);
            for (int j = 0; j < 6; j++) {
                store(scales + (size_t)(6 * i + j) * step + n + v * WIDTH, bound[j] * (1 / ORW_INTEGER_LENGTH));
                store(factor + (6 * i + j) * PANEL + v * WIDTH, ORW_INTEGER_LENGTH / bound[j]);
            }
        }
    }
}

static void winograd_round_weights(const struct orw_weight_block *w, float *pairs, float *scales, size_t step) {
    float factor[ORW_NUMBERS * PANEL] __attribute__((aligned(64)));
    float u[2][ORW_NUMBERS * WIDTH] __attribute__((aligned(64)));
    for (int n = 0; n < w->columns; n += PANEL) {
        scale_weights(w, n, factor, scales, step);
        for (int pair = 0; pair < orw_pairs(w->rows); pair++, pairs += PANEL)
            for (int c = 0; c < PANEL && n + c < w->columns; c += WIDTH) {
                for (int part = 0, k = low_of(pair); part < 2; part++, k += ORW_BLOCK)
                    if (k < w->rows)
                        weights_forth(w->first + (size_t)k * w->row_step + n + c, w->tap_step, w->columns - n - c,
                                      u[part], WIDTH);
                    else
                        memset(u[part], 0, sizeof u[part]);
                UNROLL(6)
                for (size_t i = 0; i < ORW_NUMBERS; i++)
                    store_pairs(pairs + i * step + c, load(u[0] + i * WIDTH), load(u[1] + i * WIDTH),
                                load(factor + i * PANEL + c));
            }
    }
}

/* ---- the product ---- */

/* sum + both products of each pair. AVX-512 does not imply VNNI, so its instruction is named to the assembler alone. */
INLINE vector_bits add_pairs(const bool VNNI, vector_bits sum, vector_int a, vector_int b) {
    (void)VNNI;
#if defined(__AVX512F__)
    if (!VNNI) return sum + (vector_bits)_mm512_madd_epi16((__m512i)a, (__m512i)b);
    __asm__("vpdpwssd %2, %1, %0" : "+v"(sum) : "v"(a), "v"(b));
#elif defined(__AVX2__)
    sum += (vector_bits)_mm256_madd_epi16((__m256i)a, (__m256i)b);
    __asm__("" : "+x"(sum)); /* otherwise the sums are reordered, and spilled */
#else
    const vector_int a_low = (vector_int)((vector_bits)a << 16) >> 16, b_low = (vector_int)((vector_bits)b << 16) >> 16;
    sum += (vector_bits)(a_low * b_low) + (vector_bits)((a >> 16) * (b >> 16));
#endif
    return sum;
}

/* Left to the compiler, some microkernels would round the product, and a row's bits would depend on its place. */
INLINE vector multiply_add(vector a, vector b, vector c) {
#if defined(__AVX512F__)
    return (vector)_mm512_fmadd_ps((__m512)a, (__m512)b, (__m512)c);
#elif defined(__AVX2__)
    return (vector)_mm256_fmadd_ps((__m256)a, (__m256)b, (__m256)c);
#else
    vector product = a * b;
    __asm__("" : "+m"(product));
    return product + c;
#endif
}

typedef int pair_bits __attribute__((may_alias));

/* Some rows against one panel: an orw_integer_product that begins there. */
struct integer_piece {
    struct orw_integer_product p;
    size_t a_pair;            /* from pair to pair of a row */
    size_t ahead, ahead_step; /* from b to what is prefetched, and from pair to pair */
};

INLINE void multiply_piece(const bool VNNI, const int ROWS, const int VECTORS, const struct integer_piece *piece) {
    const struct orw_integer_product *p = &piece->p;
    const float *a = p->a;
    const float *b = p->b, *const start = b;
    const size_t a_row = p->a_row, a_pair = piece->a_pair, step = piece->ahead_step, c_row = p->c_row;
    size_t ahead = piece->ahead;
    vector_bits sum[PIECE_ROWS][PANEL_VECTORS];
    UNROLL(6) for (int i = 0; i < ROWS; i++) EACH(v, VECTORS) {
        sum[i][v] = (vector_bits){0};
        if (v * WIDTH % ORW_BLOCK == 0) __builtin_prefetch(p->c + (size_t)i * c_row + vector_at(p->c_block, v), 1);
    }
    for (int k = p->pairs; k > 0; k--, a += a_pair, b += PANEL, ahead += step) {
        vector_int w[PANEL_VECTORS];
        prefetch(start, ahead);
        EACH(v, VECTORS) w[v] = (vector_int)load(b + v * WIDTH);
        UNROLL(6) for (int i = 0; i < ROWS; i++) {
            const vector_int x = *(const pair_bits *)(const void *)(a + (size_t)i * a_row) - (vector_int){0};
            EACH(v, VECTORS) sum[i][v] = add_pairs(VNNI, sum[i][v], x, w[v]);
        }
    }
    const float *scales = p->a_scales;
    const size_t scale_step = p->a_scale_step;
    const bool add = p->add;
    EACH(v, VECTORS) {
        const int count = v + 1 < VECTORS ? WIDTH : p->columns - v * WIDTH;
        const vector scale = load_first(p->b_scales + v * WIDTH, count),
                     initial = p->initial ? load_first(p->initial + v * WIDTH, count) : (vector){0};
        float *c = p->c + vector_at(p->c_block, v);
        UNROLL(6) for (int i = 0; i < ROWS; i++, c = (float *)further(c, i < ROWS ? c_row : 0)) {
            const vector product = __builtin_convertvector((vector_int)sum[i][v], vector) * scale;
            const vector before = add ? load_first(c, count) : initial;
            store_first(c, multiply_add(product, broadcast(scales[(size_t)i * scale_step]), before), count);
        }
    }
}

/* clang-format off */
#define PIECES_OF(F, vnni, v) F(vnni, 1, v) F(vnni, 2, v) F(vnni, 3, v) F(vnni, 4, v) F(vnni, 5, v) F(vnni, 6, v)
#if WIDTH == 16
#define PIECES_WITH(F, vnni) PIECES_OF(F, vnni, 1) PIECES_OF(F, vnni, 2) PIECES_OF(F, vnni, 3) PIECES_OF(F, vnni, 4)
#define EACH_PIECE(F) PIECES_WITH(F, 0) PIECES_WITH(F, 1)
#define HAS_VNNI (__builtin_cpu_supports("avx512vnni") != 0)
#else
#define EACH_PIECE(F) PIECES_OF(F, 0, 1) PIECES_OF(F, 0, 2)
#define HAS_VNNI 0
#endif
#define DEFINE_PIECE(vnni, n, v) \
    static void integers_##vnni##_##n##_##v(const struct integer_piece *p) { multiply_piece(vnni, n, v, p); }
#define LIST_PIECE(vnni, n, v) [vnni][(v) - 1][(n) - 1] = integers_##vnni##_##n##_##v,
EACH_PIECE(DEFINE_PIECE)
static void (*const integer_pieces[2][PANEL_VECTORS][PIECE_ROWS])(const struct integer_piece *) = {EACH_PIECE(LIST_PIECE)};
/* clang-format on */

/* Some rows from *row on. */
INLINE void prefetch_rows(const struct orw_matrix *m, int count, int *row) {
    const int line = m->half ? 2 * ORW_BLOCK : ORW_BLOCK;
    for (; count > 0 && *row < m->rows; count--, ++*row)
        for (int c = 0; c < m->columns; c += line) prefetch_number(m, (size_t)*row * m->row + (size_t)c);
}

/* A panel stays in a near cache while all rows meet it, and they share the prefetching of the next. */
static void multiply_integers(const struct orw_integer_product *p) {
    const bool across = p->a_row == 0;
    const int together = across ? ORW_BLOCK : p->rows, all = (p->rows + PIECE_ROWS - 1) / PIECE_ROWS;
    const size_t pairs = (size_t)p->pairs;
    struct integer_piece piece = {*p, across ? ORW_BLOCK : 1, 0, (size_t)smaller(ORW_BLOCK, (PANEL + all - 1) / all)};
    const int share = (p->coming.rows + all - 1) / all;
    int fetched = 0;
    if (across) piece.p.a_row = 1;
    for (int n = 0; n < p->columns; n += PANEL) {
        piece.p.columns = smaller(PANEL, p->columns - n);
        piece.p.b = p->b + (size_t)n * pairs;
        piece.p.b_scales = p->b_scales + n;
        piece.p.initial = p->initial ? p->initial + n : NULL;
        piece.ahead = PANEL * pairs;
        for (int first = 0; first < p->rows; first += together)
            for (int row = first, end = smaller(first + together, p->rows), rows; row < end; row += rows) {
                const int left = end - row;
                rows = left <= PIECE_ROWS ? left : left <= 10 ? (left + 1) / 2 : PIECE_ROWS;
                piece.p.a = p->a + (size_t)first * pairs + (size_t)(row - first) * piece.p.a_row;
                piece.p.a_scales = p->a_scales + (size_t)row * p->a_scale_step;
                piece.p.c = p->c + (size_t)row * p->c_row + vector_at(p->c_block, n / WIDTH);
                prefetch_rows(&p->coming, share, &fetched);
                integer_pieces[HAS_VNNI][(piece.p.columns - 1) / WIDTH][rows - 1](&piece);
                piece.ahead += piece.ahead_step * pairs;
            }
    }
}
