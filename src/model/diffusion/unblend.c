/* unblend.c - one plain network in place of a blended pair, by least squares on its last convolution.
 *
 * Near noise, the trained network's error is mostly an offset of each channel, which the last layer's inputs predict
 * well. That layer is linear, so its change has a closed form, and needs neither a learning rate nor a backward pass.
 */
#include <gsl/gsl_cblas.h>
#include <gsl/gsl_errno.h>
#include <gsl/gsl_linalg.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "model/blend.h"
#include "parallel/workers.h"
#include "unet2d.h"

enum { POINTS = 192, BATCH = 8, BATCHES = POINTS / BATCH, GRID = 4, DRIFTS = 1 + GRID * GRID };
enum { FEWEST_BLOCKS = 64, MOST_BLOCKS = 1024 }; /* of one size in one point, which stand for the others */
static const double earliest = 0.005, latest = 0.97, ridge = 1e-5;
/* Of the predicted image's errors in a pixel and in its mean, and of errors that last; chosen on ddpm-cifar10.
 * Without the first, DDIM tints the samples. Much more of it costs fine detail. The last balances the other two. */
static const double pixel_weight = 0.003, mean_weight = 0.007, drift_weight = 0.01;

/* A row has the 3 x 3 inputs of a pixel in the order of the layer's weights, a 1 for its bias, and the targets. What
 * points add up to are [columns + DRIFTS, columns] numbers: the lower triangle of the rows' Gram matrix, and the sums
 * of the mean row and of each block's excess over it. */
typedef struct regression {
    const orw_network *network;
    float *values;
    const orw_blend_samples *samples;
    orw_tape *tape;
    int height, width, inputs, targets;
    int unknowns, columns; /* 9 inputs + 1; and with the targets */
    size_t summed;         /* (columns + DRIFTS) columns */
    float *features;       /* [BATCH, height, width, inputs] */
    float *change;         /* [BATCH, height, width, targets]: what the blend does to the layer's output */
    float *rows, *row;     /* [MOST_BLOCKS, columns], [columns] */
    float *sums;           /* [summed], of the batch at hand */
    double *total;         /* [summed], of all */
} regression;

static void clear_regression(regression *self) {
    orw_tape_destroy(&self->tape);
    free(self->features);
    free(self->change);
    free(self->rows);
    free(self->row);
    free(self->total);
}

static orw_status open_regression(const orw_network *network, float *values, const orw_blend_samples *samples,
                                  regression *self) {
    const unet2d *u = network->plan;
    const int inputs = network->parameter[u->conv_out].shape[1];
    const size_t pixels = (size_t)BATCH * (size_t)network->height * (size_t)network->width;
    const size_t columns = (size_t)(9 * inputs + 1 + network->channels), summed = (columns + DRIFTS) * columns;
    *self = (regression){.network = network,
                         .values = values,
                         .samples = samples,
                         .height = network->height,
                         .width = network->width,
                         .inputs = inputs,
                         .targets = network->channels,
                         .unknowns = 9 * inputs + 1,
                         .columns = (int)columns,
                         .summed = summed,
                         .features = calloc(pixels * (size_t)inputs, sizeof(float)),
                         .change = calloc(pixels * (size_t)network->channels, sizeof(float)),
                         .rows = calloc(MOST_BLOCKS * columns, sizeof(float)),
                         .row = calloc(columns, sizeof(float)),
                         .total = calloc(summed, sizeof(double))};
    if (self->features && self->change && self->rows && self->row && self->total) return orw_tape_create(&self->tape);
    return orw_error(ORW_ERR_SYSTEM, "no memory for a regression on %d inputs", self->unknowns);
}

static void keep_stage(void *context, const char *stage, const orw_tensor *x) {
    regression *self = context;
    float *into = strcmp(stage, UNET2D_FEATURES) == 0 ? self->features : self->change;
    memcpy(into, x->data, orw_tensor_count(x) * sizeof *into);
}

static void fill_row(const regression *self, int point, int pixel, float *row) {
    const size_t inputs = (size_t)self->inputs, first = (size_t)point * (size_t)self->height * (size_t)self->width;
    for (int k = 0; k < 9; k++, row += inputs) {
        const int y = pixel / self->width + k / 3 - 1, x = pixel % self->width + k % 3 - 1;
        if (y < 0 || y >= self->height || x < 0 || x >= self->width)
            memset(row, 0, inputs * sizeof *row);
        else
            memcpy(row, self->features + (first + (size_t)(y * self->width + x)) * inputs, inputs * sizeof *row);
    }
    *row++ = 1;
    memcpy(row, self->change + (first + (size_t)pixel) * (size_t)self->targets, (size_t)self->targets * sizeof *row);
}

/* The mean row of a square block of pixels, which the picture's edge may cut. */
static void fill_block(const regression *self, int point, int top, int left, int side, float *row) {
    const int bottom = (int)fmin(top + side, self->height), right = (int)fmin(left + side, self->width);
    const float share = 1.0f / (float)((bottom - top) * (right - left));
    memset(row, 0, (size_t)self->columns * sizeof *row);
    for (int y = top; y < bottom; y++)
        for (int x = left; x < right; x++) {
            fill_row(self, point, y * self->width + x, self->row);
            cblas_saxpy(self->columns, share, self->row, 1, row, 1);
        }
}

/* Adds `weight` times the mean over the point's blocks of their squared mean errors, from `most` of them. */
static void add_blocks(regression *self, int point, int side, double weight, int most, orw_stream *stream) {
    const int across = (self->width + side - 1) / side, blocks = across * ((self->height + side - 1) / side);
    const int count = blocks < most ? blocks : most, n = self->columns;
    for (int i = 0; i < count; i++) {
        const int block = (int)((i + orw_stream_uniform(stream)) * blocks / count);
        fill_block(self, point, block / across * side, block % across * side, side, self->rows + (size_t)i * (size_t)n);
    }
    cblas_ssyrk(CblasRowMajor, CblasLower, CblasTrans, n, count, (float)(weight / count), self->rows, n, 1, self->sums,
                n);
}

/* The square of the factor by which a change at time t, of a pattern of this size, grows until t = 1. That is exact for
 * Gaussian pictures whose power grows as the square of the size, as that of photographs does. */
static double sensitivity(int side, double t) {
    const double power = 0.09 * side * side;
    return power / (t * t * power + (1 - t) * (1 - t));
}

/* An error counts by what it does to the sample: the mean of a large block far more than a pixel, above all near noise.
 * It also counts in the predicted image, where it is `to_image` times as large. Near noise it takes that image out of
 * its range, and what DDIM clips off there it takes out of x, against the colour that was learnt. */
static void add_point(regression *self, int point, double t, double to_image, orw_stream *stream) {
    const double longest = fmax(self->height, self->width);
    const int most = (int)fmax(FEWEST_BLOCKS, fmin(MOST_BLOCKS, 16 / t)); /* early points weigh most */
    double finer = 0;
    for (int side = 1; side < 2 * longest; side *= 2) {
        const double of_image = (side == 1 ? pixel_weight : 0) + (side >= longest ? mean_weight : 0);
        add_blocks(self, point, side, sensitivity(side, t) - finer + of_image * to_image * to_image, most, stream);
        finer = sensitivity(side, t);
    }
}

/* The fit would pay for a good image near noise with errors of one sign at later times. Those add up along a path, so
 * their sum counts as well: that of the colour, and that of the layout on a coarse grid. */
static void add_drift(regression *self, int point, double t) {
    const int longest = (int)fmax(self->height, self->width), side = (longest + GRID - 1) / GRID, n = self->columns;
    const float of_colour = (float)sqrt(sensitivity(longest, t)),
                of_block = (float)sqrt(sensitivity(2 * side, t)) / GRID;
    float *mean = self->rows, *block = mean + n, *drift = self->sums + (size_t)n * (size_t)n;
    fill_block(self, point, 0, 0, longest, mean);
    for (int c = 0; c < n; c++) *drift++ += of_colour * mean[c];
    for (int top = 0; top < self->height; top += side)
        for (int left = 0; left < self->width; left += side) {
            fill_block(self, point, top, left, side, block);
            for (int c = 0; c < n; c++) *drift++ += of_block * (block[c] - mean[c]);
        }
}

/* Evenly in log t, since an error of predicted noise moves a sample by its integral over log t. */
static float time_of_point(const orw_schedule *schedule, int point) {
    const double from = fmax(schedule->least, earliest);
    return (float)(from * pow(latest / from, (point + 0.5) / POINTS));
}

/* A batch has points of all times, since the early ones need both networks. */
static orw_status sum_batch(void *context, int batch, void *sums) {
    regression *self = context;
    const orw_blend_samples *samples = self->samples;
    const orw_schedule *schedule = &((const unet2d *)self->network->plan)->schedule;
    const size_t D = (size_t)self->height * (size_t)self->width * (size_t)self->targets;
    orw_tape *tape = self->tape;
    orw_stream streams[BATCH];
    int labels[BATCH];
    self->sums = sums;
    orw_tape_begin(tape, false);
    const orw_input in = {.x = orw_tape_tensor(tape, 4, (int[]){BATCH, self->height, self->width, self->targets}),
                          .t = orw_tape_tensor(tape, 1, (int[]){BATCH}),
                          .conditions = samples->labels ? labels : NULL,
                          .probe = &(orw_probe){keep_stage, self}};
    if (!in.x || !in.t) return orw_tape_status(tape);
    for (int i = 0; i < BATCH; i++) {
        const int point = i * BATCHES + batch, sample = point % samples->count;
        const float t = in.t->data[i] = time_of_point(schedule, point), *x1 = samples->x + (size_t)sample * D;
        float *x = in.x->data + (size_t)i * D;
        streams[i] = orw_stream_open(0, ORW_PURPOSE_GRADIENT, 0, (uint32_t)point);
        orw_stream_normals(&streams[i], x, D);
        for (size_t k = 0; k < D; k++) x[k] = (1 - t) * x[k] + t * x1[k];
        labels[i] = samples->labels ? samples->labels[sample] : -1;
    }
    const orw_tensor *blended = orw_network_forward(self->network, tape, self->values, NULL, &in);
    ORW_CALL(orw_tape_status(tape));
    for (int i = 0; i < BATCH; i++) {
        const float t = time_of_point(schedule, i * BATCHES + batch), gain = orw_schedule_at(schedule, t).gain;
        for (size_t k = (size_t)i * D; k < (size_t)(i + 1) * D; k++)
            self->change[k] = (blended->data[k] - self->change[k]) / gain;
        add_point(self, i, t, (1 - t) * gain, &streams[i]);
        add_drift(self, i, t);
    }
    return ORW_OK;
}

static orw_status add_batch(void *context, int batch, const void *sums) {
    const regression *self = context;
    (void)batch;
    for (size_t k = 0; k < self->summed; k++) self->total[k] += ((const float *)sums)[k];
    return ORW_OK;
}

/* Adds the solution to the weights [3, 3, inputs, outputs] and the bias. Outputs of a learnt variance stay. */
static orw_status change_layer(regression *self, int outputs, float *weights, float *bias) {
    const size_t n = (size_t)self->unknowns, columns = (size_t)self->columns;
    gsl_matrix_view gram = gsl_matrix_view_array_with_tda(self->total, n, n, columns);
    double trace = 0, targets = 0;
    for (size_t k = 0; k < columns; k++) *(k < n ? &trace : &targets) += self->total[k * columns + k];
    for (size_t k = 0; k < n; k++) self->total[k * columns + k] += ridge * trace / (double)n;
    gsl_error_handler_t *handler = gsl_set_error_handler_off();
    const bool solved = isfinite(trace + targets) && gsl_linalg_cholesky_decomp1(&gram.matrix) == GSL_SUCCESS;
    gsl_set_error_handler(handler);
    if (!solved) return orw_error(ORW_ERR_NUMERIC, "its velocities are not finite, expected a policy that can sample");
    for (size_t c = 0; c < (size_t)self->targets; c++) {
        double *solution = self->total + (n + c) * columns;
        gsl_vector_view vector = gsl_vector_view_array(solution, n);
        gsl_linalg_cholesky_svx(&gram.matrix, &vector.vector);
        for (size_t k = 0; k + 1 < n; k++) weights[k * (size_t)outputs + c] += (float)solution[k];
        bias[c] += (float)solution[n - 1];
    }
    return ORW_OK;
}

static orw_status correct(const orw_network *blended, float *values, const orw_blend_samples *samples, int jobs,
                          float *plain_values) {
    const orw_parameter *last = blended->parameter + ((const unet2d *)blended->plan)->conv_out;
    ORW_LOCAL(clear_regression) regression self = {0};
    ORW_CALL(open_regression(blended, values, samples, &self));
    const int n = self.columns;
    const size_t features = BATCH * sizeof(float) * (size_t)self.height * (size_t)self.width * (size_t)self.inputs;
    ORW_CALL(orw_workers_run(
        jobs, &(orw_items){BATCHES, self.summed * sizeof(float), 16 * features, sum_batch, add_batch, &self}));
    cblas_dsyrk(CblasRowMajor, CblasLower, CblasTrans, n, DRIFTS, drift_weight, self.total + (size_t)n * (size_t)n, n,
                1, self.total, n);
    return change_layer(&self, last->shape[0], plain_values + last[0].offset, plain_values + last[1].offset);
}

orw_status orw_network_unblend(const orw_network *blended, float *values, const orw_blend_samples *samples, int jobs,
                               orw_network **plain, float **plain_values) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *description = NULL;
    ORW_CALL(orw_dictionary_create(&description));
    ORW_CALL(orw_dictionary_add(description, blended->description));
    orw_dictionary_remove(description, ORW_BLEND_KEY);
    ORW_CALL(orw_network_remake(blended, values, description, plain, plain_values));
    const orw_status status = correct(blended, values, samples, jobs, *plain_values);
    if (status == ORW_OK) return ORW_OK;
    free(*plain_values);
    *plain_values = NULL;
    orw_network_destroy(plain);
    return status;
}
