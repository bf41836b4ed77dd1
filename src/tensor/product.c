/* product.c - fully connected layers with large matrices and many rows, in products of packed blocks: y = x W^T + b,
 * and the gradients dx = dy W and dW = dy^T x.
 *
 * The left operand is packed once for ROWS rows. The right one is cut into blocks that stay in the second-level cache
 * while all rows meet them; each is packed just before, from float32 or bfloat16. In integers, packing
 * is rounding, and small matrices come here too. */
#include "product.h"

#include "extents.h"

enum { LEAST_ROWS = 16, LEAST_WEIGHTS = 1 << 20, ROWS = 512, MOST_BLOCK = 1 << 16 };

enum { INTEGER_DEPTH = 512 }; /* summed numbers that share a scale */

/* Rows are an image's own: like all that decides how sums are made, it does not depend on the number of images. */
bool orw_linear_suits_product(const orw_tape *tape, const orw_tensor *x, int outputs) {
    const int inputs = orw_last(x);
    if (x->rank > 2 && orw_integers_suit(orw_tape_kernels(tape), inputs, outputs)) return true;
    return orw_tape_kernels(tape)->operands != ORW_BF16 && x->rank > 2 &&
           orw_rows(x) >= LEAST_ROWS * (size_t)x->shape[0] && inputs % ORW_BLOCK == 0 && outputs % ORW_BLOCK == 0 &&
           (size_t)inputs * (size_t)outputs >= LEAST_WEIGHTS;
}

static int smaller(int a, int b) {
    return a < b ? a : b;
}

/* What a block has at most, the fastest of those tried: on a Skylake Xeon with vectors of 16, and on Zen 3 with 8. */
struct extent {
    int summed, columns;
};

static struct extent block_extent(void) {
    return orw_kernels()->width == 16 ? (struct extent){256, 256} : (struct extent){384, 64};
}

/* c[rows, columns] = or += a b. Stored across are a as [summed, rows] and b as [columns, summed]. */
struct product {
    int rows, summed, columns;
    const float *a, *b;
    const uint16_t *half; /* b in bfloat16; NULL: it is float32 */
    bool a_across, b_across, add;
    const float *bias;
    float *c;
};

/* Numbers (k, row) of a: all k, `rows` rows from `first` on. Each piece of the sum has its own place. */
static void pack_left(const struct product *p, int first, int rows, float *packed) {
    const struct orw_kernels *kernels = orw_kernels();
    const int most = block_extent().summed;
    for (int k = 0, summed; k < p->summed; k += summed, packed += (size_t)summed * (size_t)rows) {
        summed = smaller(most, p->summed - k);
        if (p->a_across)
            kernels->pack_left_across(p->a + (size_t)k * (size_t)p->rows + first, (size_t)p->rows, rows, summed,
                                      packed);
        else
            kernels->pack_left(p->a + (size_t)first * (size_t)p->summed + k, (size_t)p->summed, rows, summed, packed);
    }
}

/* Numbers (k, n) of b: `summed` from k on, `columns` from n on. */
static void pack_right(const struct product *p, int k, int summed, int n, int columns, float *packed) {
    const struct orw_kernels *kernels = orw_kernels();
    const size_t step = (size_t)(p->b_across ? p->summed : p->columns),
                 at = p->b_across ? (size_t)n * step + (size_t)k : (size_t)k * step + (size_t)n;
    if (!p->half && p->b_across)
        kernels->pack_columns(p->b + at, step, columns, summed, packed);
    else if (!p->half)
        kernels->pack_rows(p->b + at, step, summed, columns, packed);
    else if (p->b_across)
        kernels->pack_columns_half(p->half + at, step, columns, summed, packed);
    else
        kernels->pack_rows_half(p->half + at, step, summed, columns, packed);
}

static void multiply_rows(const struct product *p, int first, int rows, float *left, float *right) {
    const size_t step = (size_t)p->columns;
    const struct extent most = block_extent();
    pack_left(p, first, rows, left);
    for (int n = 0, columns; n < p->columns; n += columns) {
        columns = smaller(most.columns, p->columns - n);
        for (int k = 0, summed; k < p->summed; k += summed) {
            summed = smaller(most.summed, p->summed - k);
            pack_right(p, k, summed, n, columns, right);
            const struct orw_product plan = {.a = left + (size_t)k * (size_t)rows,
                                             .b = right,
                                             .rows = rows,
                                             .summed = summed,
                                             .columns = columns,
                                             .initial = k == 0 && p->bias ? p->bias + n : NULL,
                                             .clear = k == 0 && !p->add,
                                             .c = p->c + (size_t)first * step + n,
                                             .step = step};
            orw_kernels()->multiply_packed(&plan);
        }
    }
}

/* ---- in integers ---- */

/* Numbers from (row, column) on, of a matrix with `step` columns. */
static struct orw_matrix part_of(const float *x, const uint16_t *half, int step, int row, int rows, int column,
                                 int columns) {
    const size_t at = (size_t)row * (size_t)step + (size_t)column;
    return (struct orw_matrix){
        half ? (const void *)(half + at) : x + at, half != NULL, (size_t)step, ORW_BLOCK, rows, columns};
}

/* The panel of b from column n on; past the last column it is empty. */
static struct orw_matrix right_panel(const struct product *p, int k, int summed, int n) {
    const int columns = smaller(orw_kernels()->panel, p->columns - n);
    if (columns <= 0) return (struct orw_matrix){0};
    return p->b_across ? part_of(p->b, p->half, p->summed, n, columns, k, summed)
                       : part_of(p->b, p->half, p->columns, k, summed, n, columns);
}

struct integer_work {
    float *a, *b;
    float *a_scales, b_scales[ORW_PANELS];
};

/* What `summed` numbers from k on add to `rows` rows from `first` on. */
static void multiply_integer_block(const struct product *p, struct integer_work *w, int k, int summed, int first,
                                   int rows) {
    const struct orw_kernels *kernels = orw_kernels();
    const size_t step = (size_t)orw_round_up(orw_pairs(summed), ORW_BLOCK) | ORW_BLOCK;
    struct orw_integer_product plan = {.a = w->a,
                                       .b = w->b,
                                       .a_row = p->a_across ? 0 : step,
                                       .a_scales = w->a_scales,
                                       .b_scales = w->b_scales,
                                       .a_scale_step = 1,
                                       .rows = rows,
                                       .pairs = orw_pairs(summed),
                                       .add = p->add || k > 0,
                                       .c_row = (size_t)p->columns,
                                       .c_block = ORW_BLOCK};
    const struct orw_matrix a = p->a_across ? part_of(p->a, NULL, p->rows, k, summed, first, rows)
                                            : part_of(p->a, NULL, p->summed, first, rows, k, summed);
    if (p->a_across)
        kernels->round_columns(&a, ORW_BLOCK, w->a, w->a_scales);
    else
        kernels->round_rows(&a, w->a, step, w->a_scales);
    for (int n = 0; n < p->columns; n += kernels->panel) {
        plan.columns = smaller(kernels->panel, p->columns - n);
        const struct orw_matrix b = right_panel(p, k, summed, n);
        plan.coming = right_panel(p, k, summed, n + kernels->panel);
        if (p->b_across)
            kernels->round_rows_across(&b, w->b, w->b_scales);
        else
            kernels->round_columns(&b, kernels->panel, w->b, w->b_scales);
        plan.initial = p->bias ? p->bias + n : NULL;
        plan.c = p->c + (size_t)first * plan.c_row + n;
        kernels->multiply_integers(&plan);
    }
}

static bool multiply_integers(orw_tape *tape, const struct product *p) {
    const int depth = orw_equal_parts(p->summed, INTEGER_DEPTH, 2 * ORW_BLOCK),
              most = orw_equal_parts(p->rows, ROWS, ORW_BLOCK);
    const size_t step = (size_t)depth / 2 + ORW_BLOCK;
    const orw_arena_mark mark = orw_tape_save(tape);
    struct integer_work w = {.a = orw_tape_floats(tape, (size_t)most * step),
                             .b = orw_tape_floats(tape, ORW_PANELS * step),
                             .a_scales = orw_tape_floats(tape, (size_t)most)};
    const bool ready = !orw_tape_failed(tape);
    for (int k = 0; ready && k < p->summed; k += depth)
        for (int first = 0; first < p->rows; first += most)
            multiply_integer_block(p, &w, k, smaller(depth, p->summed - k), first, smaller(most, p->rows - first));
    orw_tape_restore(tape, mark);
    return ready;
}

/* ---- the layer ---- */

/* False (sticky): no memory. */
static bool multiply(orw_tape *tape, const struct product *p) {
    if (orw_tape_kernels(tape)->operands == ORW_INT16) return multiply_integers(tape, p);
    const orw_arena_mark mark = orw_tape_save(tape);
    int parts = (p->rows + ROWS - 1) / ROWS; /* of about the same size */
    float *left = orw_tape_floats(tape, (size_t)((p->rows + parts - 1) / parts) * (size_t)p->summed + ORW_BLOCK),
          *right = orw_tape_floats(tape, MOST_BLOCK);
    const bool ready = left && right;
    for (int first = 0, rows; ready && parts > 0; first += rows, parts--) {
        rows = (p->rows - first) / parts;
        multiply_rows(p, first, rows, left, right);
    }
    orw_tape_restore(tape, mark);
    return ready;
}

static const uint16_t *half_of(const orw_tensor *w) {
    const struct storage *storage = ((const struct tensor *)w)->storage;
    return storage->type == ORW_F32 ? NULL : storage->stored;
}

bool orw_product_forward(orw_tape *tape, const float *x, const orw_tensor *w, const float *b, int rows, float *y) {
    const struct product p = {.rows = rows,
                              .summed = w->shape[1],
                              .columns = w->shape[0],
                              .a = x,
                              .b = w->data,
                              .half = half_of(w),
                              .b_across = true,
                              .bias = b,
                              .c = y};
    return multiply(tape, &p);
}

void orw_product_inputs(orw_tape *tape, const float *dy, const orw_tensor *w, int rows, float *dx, bool add) {
    const struct product p = {.rows = rows,
                              .summed = w->shape[0],
                              .columns = w->shape[1],
                              .a = dy,
                              .b = w->data,
                              .half = half_of(w),
                              .add = add,
                              .c = dx};
    multiply(tape, &p);
}

void orw_product_weights(orw_tape *tape, const float *dy, const float *x, const orw_tensor *w, int rows, float *dw,
                         bool add) {
    const struct product p = {.rows = w->shape[0],
                              .summed = rows,
                              .columns = w->shape[1],
                              .a = dy,
                              .a_across = true,
                              .b = x,
                              .add = add,
                              .c = dw};
    multiply(tape, &p);
}
