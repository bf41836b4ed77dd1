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
static const double earliest = 0.005, latest = 0.97, ridge = 1e-4;
/* An error that all pixels share tints the picture if it is made near noise, so there it counts so many times more. */
static const double offset_weight = 10;

/* A row has the 3 x 3 inputs of a pixel in the order of the layer's weights, a 1 for its bias, and the targets. */
typedef struct regression {
    int height, width, inputs, targets;
    int unknowns, columns; /* 9 inputs + 1; and with the targets */
    float *features;       /* [BATCH, height, width, inputs] */
    float *change;         /* [BATCH, height, width, targets]: what the blend does to the layer's output */
    float *rows, *product; /* [CHUNK, columns], [columns, columns] */
    double *mean, *gram;   /* [columns] of one point; [columns, columns], summed over the points */
} regression;

static void clear_regression(regression *self) {
    free(self->features);
    free(self->change);
    free(self->rows);
    free(self->product);
    free(self->mean);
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
                         .mean = calloc(columns, sizeof(double)),
                         .gram = calloc(columns * columns, sizeof(double))};
    if (self->features && self->change && self->rows && self->product && self->mean && self->gram) return ORW_OK;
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

/* The mean over the point's pixels of their squared errors, plus `of_mean` times their squared mean error. */
static void add_point(regression *self, int point, double of_mean) {
    const int pixels = self->height * self->width, n = self->columns;
    memset(self->mean, 0, (size_t)n * sizeof *self->mean);
    for (int first = 0; first < pixels; first += CHUNK) {
        const int count = pixels - first < CHUNK ? pixels - first : CHUNK;
        for (int i = 0; i < count; i++) {
            float *row = self->rows + (size_t)i * (size_t)n;
            fill_row(self, point, first + i, row);
            for (int c = 0; c < n; c++) self->mean[c] += (double)row[c] / pixels;
        }
        orw_gemm(true, false, n, n, count, 1.0f / (float)pixels, self->rows, n, self->rows, n, 0, self->product, n);
        for (size_t k = 0; k < (size_t)n * (size_t)n; k++) self->gram[k] += self->product[k];
    }
    for (size_t k = 0; k < (size_t)n * (size_t)n; k++)
        self->gram[k] += of_mean * self->mean[k / (size_t)n] * self->mean[k % (size_t)n];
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
        add_point(self, i, t < network->blend_until ? offset_weight : 0);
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
