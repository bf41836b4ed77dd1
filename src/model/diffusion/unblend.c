/* unblend.c - one plain network in place of a blended pair, by least squares on its last convolution.
 *
 * Near noise, the trained network's error is mostly an offset of each channel, which the last layer's inputs predict
 * well. That layer is linear, so its change has a closed form, and needs neither a learning rate nor a backward pass.
 */
#include <gsl/gsl_errno.h>
#include <gsl/gsl_linalg.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "orw/local.h"
#include "orw/private/blend.h"
#include "unet2d.h"

enum { POINTS = 96, BATCH = 4, CHUNK = 1024 /* pixels */ };
static const double earliest = 0.005, latest = 0.97, ridge = 1e-3;

/* A row has the 3 x 3 inputs of a pixel in the order of the layer's weights, a 1 for its bias, and the targets. */
typedef struct regression {
    int height, width, inputs, targets;
    int unknowns, columns; /* 9 inputs + 1; and with the targets */
    float *features;       /* [BATCH, height, width, inputs] */
    float *change;         /* [BATCH, height, width, targets]: what the blend does to the layer's output */
    float *rows, *product; /* [CHUNK, columns], [columns, columns] */
    float *row;            /* [columns] */
    double *gram;          /* [columns, columns], summed over the points */
} regression;

static void clear_regression(regression *self) {
    free(self->features);
    free(self->change);
    free(self->rows);
    free(self->product);
    free(self->row);
    free(self->gram);
}

static orw_status open_regression(const orw_network *network, regression *self) {
    const unet2d *u = network->plan;
    const int inputs = network->parameter[u->conv_out].shape[1];
    const size_t pixels = (size_t)BATCH * (size_t)network->height * (size_t)network->width;
    const size_t columns = (size_t)(9 * inputs + 1 + network->channels);
    *self = (regression){.height = network->height,
                         .width = network->width,
                         .inputs = inputs,
                         .targets = network->channels,
                         .unknowns = 9 * inputs + 1,
                         .columns = (int)columns,
                         .features = calloc(pixels * (size_t)inputs, sizeof(float)),
                         .change = calloc(pixels * (size_t)network->channels, sizeof(float)),
                         .rows = calloc(CHUNK * columns, sizeof(float)),
                         .product = calloc(columns * columns, sizeof(float)),
                         .row = calloc(columns, sizeof(float)),
                         .gram = calloc(columns * columns, sizeof(double))};
    if (self->features && self->change && self->rows && self->product && self->row && self->gram) return ORW_OK;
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
            for (int c = 0; c < self->columns; c++) row[c] += share * self->row[c];
        }
}

/* Adds `weight` times the mean over the point's blocks of their squared mean errors. */
static void add_blocks(regression *self, int point, int side, double weight) {
    const int across = (self->width + side - 1) / side, blocks = across * ((self->height + side - 1) / side);
    const int n = self->columns;
    for (int first = 0; first < blocks; first += CHUNK) {
        const int count = blocks - first < CHUNK ? blocks - first : CHUNK;
        float *row = self->rows;
        for (int i = first; i < first + count; i++, row += n)
            fill_block(self, point, i / across * side, i % across * side, side, row);
        orw_gemm(true, false, n, n, count, (float)(weight / blocks), self->rows, n, self->rows, n, 0, self->product, n);
        for (size_t k = 0; k < (size_t)n * (size_t)n; k++) self->gram[k] += self->product[k];
    }
}

/* The square of the factor by which a change at time t, of a pattern of this size, grows until t = 1. That is exact for
 * Gaussian pictures whose power grows as the square of the size, as that of photographs does. */
static double sensitivity(int side, double t) {
    const double power = 0.09 * side * side;
    return power / (t * t * power + (1 - t) * (1 - t));
}

/* An error counts by what it does to the sample: the mean of a large block far more than a pixel, above all near noise.
 */
static void add_point(regression *self, int point, double t) {
    double finer = 0;
    for (int side = 1; side < 2 * fmax(self->height, self->width); side *= 2) {
        add_blocks(self, point, side, sensitivity(side, t) - finer);
        finer = sensitivity(side, t);
    }
}

/* Evenly in log t, since an error of predicted noise moves a sample by its integral over log t. */
static float time_of_point(const orw_schedule *schedule, int point) {
    const double from = fmax(schedule->least, earliest);
    return (float)(from * pow(latest / from, (point + 0.5) / POINTS));
}

static orw_status add_batch(const orw_network *network, float *values, const orw_blend_samples *samples, int first,
                            orw_tape *tape, regression *self) {
    const orw_schedule *schedule = &((const unet2d *)network->plan)->schedule;
    const size_t D = (size_t)self->height * (size_t)self->width * (size_t)self->targets;
    int labels[BATCH];
    orw_tape_begin(tape, false);
    const orw_input in = {.x = orw_tape_tensor(tape, 4, (int[]){BATCH, self->height, self->width, self->targets}),
                          .t = orw_tape_tensor(tape, 1, (int[]){BATCH}),
                          .conditions = samples->labels ? labels : NULL,
                          .probe = &(orw_probe){keep_stage, self}};
    if (!in.x || !in.t) return orw_tape_status(tape);
    for (int i = 0; i < BATCH; i++) {
        const int sample = (first + i) % samples->count;
        const float t = in.t->data[i] = time_of_point(schedule, first + i), *x1 = samples->x + (size_t)sample * D;
        float *x = in.x->data + (size_t)i * D;
        orw_stream stream = orw_stream_open(0, ORW_PURPOSE_GRADIENT, 0, (uint32_t)(first + i));
        orw_stream_normals(&stream, x, D);
        for (size_t k = 0; k < D; k++) x[k] = (1 - t) * x[k] + t * x1[k];
        labels[i] = samples->labels ? samples->labels[sample] : -1;
    }
    const orw_tensor *blended = orw_network_forward(network, tape, values, NULL, &in);
    ORW_CALL(orw_tape_status(tape));
    for (int i = 0; i < BATCH; i++) {
        const float t = time_of_point(schedule, first + i), gain = orw_schedule_at(schedule, t).gain;
        for (size_t k = (size_t)i * D; k < (size_t)(i + 1) * D; k++)
            self->change[k] = (blended->data[k] - self->change[k]) / gain;
        add_point(self, i, t);
    }
    return ORW_OK;
}

/* Adds the solution to the weights [3, 3, inputs, outputs] and the bias. Outputs of a learnt variance stay. */
static orw_status change_layer(regression *self, int outputs, float *weights, float *bias) {
    const size_t n = (size_t)self->unknowns, columns = (size_t)self->columns;
    gsl_matrix_view gram = gsl_matrix_view_array_with_tda(self->gram, n, n, columns);
    double trace = 0, targets = 0;
    for (size_t k = 0; k < columns; k++) *(k < n ? &trace : &targets) += self->gram[k * columns + k];
    for (size_t k = 0; k < n; k++) self->gram[k * columns + k] += ridge * trace / (double)n;
    gsl_error_handler_t *handler = gsl_set_error_handler_off();
    const bool solved = isfinite(trace + targets) && gsl_linalg_cholesky_decomp1(&gram.matrix) == GSL_SUCCESS;
    gsl_set_error_handler(handler);
    if (!solved) return orw_error(ORW_ERR_NUMERIC, "its velocities are not finite, expected a policy that can sample");
    for (size_t c = 0; c < (size_t)self->targets; c++) {
        double *solution = self->gram + (n + c) * columns;
        gsl_vector_view vector = gsl_vector_view_array(solution, n);
        gsl_linalg_cholesky_svx(&gram.matrix, &vector.vector);
        for (size_t k = 0; k + 1 < n; k++) weights[k * (size_t)outputs + c] += (float)solution[k];
        bias[c] += (float)solution[n - 1];
    }
    return ORW_OK;
}

static orw_status correct(const orw_network *blended, float *values, const orw_blend_samples *samples,
                          float *plain_values) {
    const orw_parameter *last = blended->parameter + ((const unet2d *)blended->plan)->conv_out;
    ORW_LOCAL(clear_regression) regression self = {0};
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_CALL(open_regression(blended, &self));
    ORW_CALL(orw_tape_create(&tape));
    for (int first = 0; first < POINTS; first += BATCH)
        ORW_CALL(add_batch(blended, values, samples, first, tape, &self));
    return change_layer(&self, last->shape[0], plain_values + last[0].offset, plain_values + last[1].offset);
}

orw_status orw_network_unblend(const orw_network *blended, float *values, const orw_blend_samples *samples,
                               orw_network **plain, float **plain_values) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *description = NULL;
    ORW_CALL(orw_dictionary_create(&description));
    ORW_CALL(orw_dictionary_add(description, blended->description));
    orw_dictionary_remove(description, ORW_BLEND_KEY);
    ORW_CALL(orw_network_remake(blended, values, description, plain, plain_values));
    const orw_status status = correct(blended, values, samples, *plain_values);
    if (status == ORW_OK) return ORW_OK;
    free(*plain_values);
    *plain_values = NULL;
    orw_network_destroy(plain);
    return status;
}
