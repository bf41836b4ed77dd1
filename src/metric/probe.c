/* probe.c - classes from an encoder's vectors, by one linear layer: asking it, and fitting it. */
#include <gsl/gsl_errno.h>
#include <gsl/gsl_multimin.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "judge.h"

void orw_probe_clear(orw_linear_probe *probe) {
    free(probe->weights);
    memset(probe, 0, sizeof *probe);
}

static double inverse_length(const float *vector, int width) {
    double square = 0;
    for (int d = 0; d < width; d++) square += (double)vector[d] * (double)vector[d];
    return square > 0 ? 1 / sqrt(square) : 0;
}

/* log_p[classes] by these weights; returns the most probable class. */
static int log_softmax(const orw_linear_probe *probe, const double *weights, const float *vector, double *log_p) {
    const double inverse = inverse_length(vector, probe->width);
    double sum = 0, largest = -INFINITY;
    int best = 0;
    for (int c = 0; c < probe->classes; c++, weights += probe->width + 1) {
        double product = 0;
        for (int d = 0; d < probe->width; d++) product += weights[d] * (double)vector[d];
        log_p[c] = product * inverse + weights[probe->width];
        if (log_p[c] > largest) largest = log_p[best = c];
    }
    for (int c = 0; c < probe->classes; c++) sum += exp(log_p[c] - largest);
    for (int c = 0; c < probe->classes; c++) log_p[c] -= largest + log(sum);
    return best;
}

int orw_probe_classify(const orw_linear_probe *probe, const float *vector, double *probability) {
    double log_p[ORW_PROBE_CLASSES];
    const int best = log_softmax(probe, probe->weights, vector, log_p);
    *probability = exp(log_p[best]);
    return best;
}

orw_status orw_probe_class(const orw_linear_probe *probe, const char *key, const char *name, int *number) {
    char names[400] = "";
    if (!probe->classes)
        return orw_error(ORW_ERR_INPUT,
                         "%s: found '%s', but no probe for this encoder and these images; `orw probe` makes one", key,
                         name);
    for (int c = 0; c < probe->classes; c++) {
        *number = c;
        if (strcmp(probe->names[c], name) == 0) return ORW_OK;
        snprintf(names + strlen(names), sizeof names - strlen(names), "%s%s", c ? ", " : "", probe->names[c]);
    }
    return orw_error(ORW_ERR_INPUT, "%s: found '%s', expected a class of the probe: %s", key, name, names);
}

void orw_probe_name_of(const orw_dataset *images, int label, char name[ORW_NOUN_BYTES]) {
    if (images->nouns)
        memcpy(name, images->nouns[label], ORW_NOUN_BYTES);
    else
        snprintf(name, ORW_NOUN_BYTES, "%d", label);
}

/* ---------------------------------------------------------------- fitting --------------------------------------- */

typedef struct regression {
    const orw_linear_probe *probe;
    int count;
    const float *vectors;
    const uint8_t *labels;
    double penalty;
} regression;

/* `slope` may be NULL. */
static void loss_and_slope(const gsl_vector *weights, void *context, double *loss, gsl_vector *slope) {
    const regression *r = context;
    const int width = r->probe->width;
    *loss = 0;
    for (size_t k = 0; k < weights->size; k++) {
        *loss += r->penalty / 2 * weights->data[k] * weights->data[k];
        if (slope) slope->data[k] = r->penalty * weights->data[k];
    }
    for (int i = 0; i < r->count; i++) {
        const float *vector = r->vectors + (size_t)i * (size_t)width;
        const double inverse = inverse_length(vector, width);
        double log_p[ORW_PROBE_CLASSES];
        log_softmax(r->probe, weights->data, vector, log_p);
        *loss -= log_p[r->labels[i]];
        for (int c = 0; slope && c < r->probe->classes; c++) {
            const double error = exp(log_p[c]) - (c == r->labels[i]);
            double *row = slope->data + c * (width + 1);
            for (int d = 0; d < width; d++) row[d] += error * inverse * (double)vector[d];
            row[width] += error;
        }
    }
}

static double loss_alone(const gsl_vector *weights, void *context) {
    double loss;
    loss_and_slope(weights, context, &loss, NULL);
    return loss;
}

static void slope_alone(const gsl_vector *weights, void *context, gsl_vector *slope) {
    double loss;
    loss_and_slope(weights, context, &loss, slope);
}

/* The penalty bounds the curvature from below: at a slope of `penalty` / 100 the weights are within 0.01 of the best.
 */
static orw_status minimise(gsl_multimin_fdfminimizer *solver, regression *r, gsl_vector *weights) {
    enum { MOST_STEPS = 5000 };
    gsl_multimin_function_fdf function = {loss_alone, slope_alone, loss_and_slope, weights->size, r};
    int code = gsl_multimin_fdfminimizer_set(solver, &function, weights, 1, 0.1);
    for (int step = 0; gsl_multimin_test_gradient(solver->gradient, r->penalty / 100) != GSL_SUCCESS; step++) {
        if (code != GSL_SUCCESS || step == MOST_STEPS)
            return orw_error(ORW_ERR_NUMERIC, "the probe did not converge in %d steps; a larger penalty helps", step);
        code = gsl_multimin_fdfminimizer_iterate(solver);
    }
    gsl_vector_memcpy(weights, solver->x);
    return ORW_OK;
}

orw_status orw_probe_fit(orw_linear_probe *probe, int count, const float *vectors, const uint8_t *labels,
                         double penalty) {
    const size_t size = (size_t)probe->classes * ((size_t)probe->width + 1);
    regression r = {probe, count, vectors, labels, penalty};
    probe->weights = calloc(size, sizeof *probe->weights);
    if (!probe->weights) return orw_error(ORW_ERR_SYSTEM, "no memory for a probe");
    gsl_vector_view weights = gsl_vector_view_array(probe->weights, size);
    gsl_error_handler_t *handler = gsl_set_error_handler_off(); /* its default ends the program */
    gsl_multimin_fdfminimizer *solver = gsl_multimin_fdfminimizer_alloc(gsl_multimin_fdfminimizer_vector_bfgs2, size);
    const orw_status status =
        solver ? minimise(solver, &r, &weights.vector) : orw_error(ORW_ERR_SYSTEM, "no memory to fit a probe");
    gsl_multimin_fdfminimizer_free(solver);
    gsl_set_error_handler(handler);
    return status;
}
