/* linear_blocks.c - fully connected layers that run in the convolution's kernels, ROWS rows at a time.
 *
 * In float32 these are layers from many rows to few outputs, such as a 1x1 convolution: the small matrix is packed
 * once, and rows come into blocks of 16 columns while they are in the first-level cache, where OpenBLAS would pack
 * both. Measured on Zen 4, one core, three turns: training TorchCFM's MNIST U-Net is 2 to 7 % faster.
 *
 * Where operands are bfloat16, which not every BLAS has products for, it is all layers. Their matrices are cut into
 * squares of CUT x CUT numbers, which fit the second-level cache when they are packed. */
#include "linear_blocks.h"
#include "extents.h"
#include "panel.h"

#include <string.h>

enum { ROWS = 112, LEAST_ROWS = 16, MOST_WEIGHTS = 32768, MOST_COLUMNS = 512, CUT = 256 };

/* Rows are an image's own: like all that decides how sums are made, it does not depend on the number of images. */
bool orw_linear_suits_blocks(const orw_tape *tape, const orw_tensor *x, int outputs) {
    const int inputs = orw_last(x), images = x->rank > 2 ? x->shape[0] : (int)orw_rows(x);
    if (orw_tape_kernels(tape)->operands == ORW_BF16) return true;
    return orw_rows(x) >= LEAST_ROWS * (size_t)images && inputs % ORW_BLOCK == 0 && outputs % ORW_BLOCK == 0 &&
           inputs <= MOST_COLUMNS && outputs <= MOST_COLUMNS && inputs * outputs <= MOST_WEIGHTS;
}

static int smaller(int a, int b) {
    return a < b ? a : b;
}

/* Working memory, and the piece of the matrix that it is about. */
struct work {
    const struct orw_kernels *kernels;
    int most_outputs, most_inputs;                      /* of a piece */
    int first_output, outputs, first_input, inputs;     /* the piece */
    float *panel, *packed, *d_packed, *x, *dy, *ragged; /* ragged: results that are no whole vectors */
};

static bool work_take(orw_tape *tape, const orw_tensor *w, bool backward, struct work *work) {
    const struct orw_kernels *kernels = orw_tape_kernels(tape);
    const bool whole = kernels->operands != ORW_BF16;
    *work = (struct work){.kernels = kernels,
                          .most_outputs = whole ? w->shape[0] : smaller(w->shape[0], CUT),
                          .most_inputs = whole ? w->shape[1] : smaller(w->shape[1], CUT)};
    const size_t outputs = (size_t)orw_round_up(work->most_outputs, ORW_BLOCK),
                 inputs = (size_t)orw_round_up(work->most_inputs, ORW_BLOCK);
    work->packed = orw_tape_floats(tape, outputs * inputs);
    work->x = orw_tape_floats(tape, ROWS * inputs);
    if (!orw_panel_take(tape, w, &work->panel) || !work->packed || !work->x) return false;
    if (!whole && !(work->ragged = orw_tape_floats(tape, ROWS * CUT))) return false;
    if (!backward) return true;
    work->d_packed = orw_tape_floats(tape, outputs * inputs);
    work->dy = orw_tape_floats(tape, ROWS * outputs);
    return work->d_packed && work->dy;
}

/* The next piece; false: that was the last. To begin with, there is none. */
static bool next_piece(struct work *work, const orw_tensor *w) {
    if (work->outputs > 0 && work->first_input + work->inputs < w->shape[1]) {
        work->first_input += work->inputs;
    } else {
        work->first_output += work->outputs;
        work->first_input = 0;
    }
    work->outputs = smaller(work->most_outputs, w->shape[0] - work->first_output);
    work->inputs = smaller(work->most_inputs, w->shape[1] - work->first_input);
    return work->outputs > 0;
}

/* A block of rows, `summed` columns, times a packed matrix: y[row * step + n] = bias (may be NULL) or, with `add`, +=
 * it. The packed matrix has `padded` outputs, of which there are `outputs`. */
struct product {
    int rows, summed, outputs, padded;
    const float *block, *bias;
    bool add;
    float *y;
    size_t step;
};

static void multiply(const struct work *work, const struct product *p) {
    const bool direct = p->padded == p->outputs;
    const int together = p->rows % 2 ? 1 : 2, columns = p->rows / together;
    const size_t step = direct ? p->step : (size_t)p->padded;
    struct orw_convolution plan = {.input = p->block,
                                   .input_row = (size_t)columns * ORW_BLOCK,
                                   .stride = 1,
                                   .channels = ORW_BLOCK,
                                   .weights = work->packed,
                                   .initial = direct ? p->bias : NULL,
                                   .clear = !direct || (!p->bias && !p->add),
                                   .output = direct ? p->y : work->ragged,
                                   .output_row = (size_t)columns * step,
                                   .output_pixel = step,
                                   .rows = together,
                                   .columns = columns,
                                   .outputs = p->padded};
    orw_row_terms(p->summed, p->rows, &plan.taps, plan.offset);
    work->kernels->convolve(&plan);
    if (direct) return;
    if (p->bias) work->kernels->copy_rows(p->bias, 0, p->y, p->step, (size_t)p->rows, p->outputs, false);
    work->kernels->copy_rows(work->ragged, step, p->y, p->step, (size_t)p->rows, p->outputs, p->bias || p->add);
}

bool orw_blocks_forward(orw_tape *tape, const float *x, const orw_tensor *w, const float *b, int rows, float *y) {
    const size_t x_step = (size_t)w->shape[1], y_step = (size_t)w->shape[0];
    struct work work;
    const orw_arena_mark mark = orw_tape_save(tape);
    const bool ready = work_take(tape, w, false, &work);
    while (ready && next_piece(&work, w)) {
        const bool begins = work.first_input == 0;
        const float *piece = orw_panel_of(w, work.first_output, work.outputs, work.panel) + work.first_input;
        work.kernels->pack_columns(piece, x_step, work.outputs, work.inputs, work.packed);
        for (int first = 0, count; first < rows; first += count) {
            count = smaller(ROWS, rows - first);
            work.kernels->block_rows(x + (size_t)first * x_step + work.first_input, x_step, count, work.inputs, 1,
                                     work.x);
            const struct product p = {.rows = count,
                                      .summed = work.inputs,
                                      .outputs = work.outputs,
                                      .padded = orw_round_up(work.outputs, ORW_BLOCK),
                                      .block = work.x,
                                      .bias = b && begins ? b + work.first_output : NULL,
                                      .add = !begins,
                                      .y = y + (size_t)first * y_step + work.first_output,
                                      .step = y_step};
            multiply(&work, &p);
        }
    }
    orw_tape_restore(tape, mark);
    return ready;
}

/* Rows [first, first + count) of what a piece adds to both gradients. */
static void backward_rows(const struct work *work, const orw_tensor *w, const struct orw_linear_gradient *g, int first,
                          int count) {
    const size_t x_step = (size_t)w->shape[1], y_step = (size_t)w->shape[0],
                 at = (size_t)first * x_step + (size_t)work->first_input;
    const int padded = orw_round_up(work->inputs, work->kernels->width);
    work->kernels->block_rows(g->dy + (size_t)first * y_step + work->first_output, y_step, count, work->outputs, 1,
                              work->dy);
    if (g->dx) {
        const struct product p = {.rows = count,
                                  .summed = work->outputs,
                                  .outputs = work->inputs,
                                  .padded = padded,
                                  .block = work->dy,
                                  .add = g->add_x || work->first_output > 0,
                                  .y = g->dx + at,
                                  .step = x_step};
        multiply(work, &p);
    }
    if (!g->dw) return;
    work->kernels->block_rows(g->x + at, x_step, count, work->inputs, 1, work->x);
    struct orw_convolution_weights plan = {.input = work->dy,
                                           .stride = 1,
                                           .channels = ORW_BLOCK,
                                           .gradient = work->x,
                                           .gradient_plane = (size_t)count * ORW_BLOCK,
                                           .rows = 1,
                                           .columns = count,
                                           .outputs = padded,
                                           .packed = work->d_packed};
    orw_row_terms(work->outputs, count, &plan.taps, plan.offset);
    work->kernels->convolve_weights(&plan);
}

void orw_blocks_backward(orw_tape *tape, const orw_tensor *w, const struct orw_linear_gradient *g) {
    const size_t x_step = (size_t)w->shape[1];
    struct work work;
    const orw_arena_mark mark = orw_tape_save(tape);
    const bool ready = work_take(tape, w, true, &work);
    while (ready && next_piece(&work, w)) {
        const float *piece = orw_panel_of(w, work.first_output, work.outputs, work.panel) + work.first_input;
        const size_t packed =
            (size_t)orw_round_up(work.outputs, ORW_BLOCK) * (size_t)orw_round_up(work.inputs, ORW_BLOCK);
        if (g->dx) work.kernels->pack_rows(piece, x_step, work.outputs, work.inputs, work.packed);
        if (g->dw) memset(work.d_packed, 0, packed * sizeof(float));
        for (int first = 0, count; first < g->rows; first += count) {
            count = smaller(ROWS, g->rows - first);
            backward_rows(&work, w, g, first, count);
        }
        if (g->dw)
            work.kernels->unpack_rows(work.d_packed, 1, x_step, work.outputs, work.inputs,
                                      g->dw + (size_t)work.first_output * x_step + work.first_input, g->add_w);
    }
    orw_tape_restore(tape, mark);
}
