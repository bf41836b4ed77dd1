/* rate.c - a learning rate for a network that nobody has tuned before. Adam's first steps move every parameter by the
 * rate, in the direction of its gradient's sign. The rate is the one at which such a step changes v by a given share of
 * the loss's residual. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "flow/flow.h"
#include "model/diffusion.h"
#include "tune.h"

enum { POINTS = 16 };
static const double largest =
    5e-3; /* Fresh adapters look less sensitive than they become, since one of their two factors is zero. */

/* Points of the path to the model's own samples, and the velocities that the loss asks for there. */
typedef struct probe {
    orw_field field;
    orw_tape *tape;
    size_t D;
    int count, conditions[POINTS];
    float t[POINTS], weight[POINTS];
    float *x, *u, *v; /* [count, D] */
} probe;

static orw_status draw_points(probe *self) {
    const orw_network *network = self->field.network;
    const orw_solver solver = {.kind = ORW_EULER, .steps = 6, .guidance = 1};
    const size_t size = (size_t)self->count * self->D;
    orw_stream stream = orw_stream_open(0, ORW_PURPOSE_EVALUATE, 0, 0);
    for (int i = 0; i < self->count; i++) {
        self->t[i] = 0.05f + 0.9f * ((float)i + 0.5f) / (float)self->count;
        self->weight[i] = powf(orw_diffusion_damping(network, ORW_DIFFUSION_GAIN, self->t[i]), 2);
        self->conditions[i] = orw_network_condition_width(network) ? i % orw_network_condition_values(network) : -1;
    }
    orw_stream_normals(&stream, self->u, size);
    ORW_CALL(orw_solve(&self->field, self->tape, &solver, self->count, self->u, self->conditions, NULL));
    orw_stream_normals(&stream, self->x, size);
    for (size_t k = 0; k < size; k++) {
        self->u[k] -= self->x[k];
        self->x[k] += self->t[k / self->D] * self->u[k];
    }
    return ORW_OK;
}

/* The weighted mean square of v - `from` at these values. With `gradient` it adds the gradient of that, and keeps v. */
static orw_status measure(probe *self, float *values, const float *from, float *gradient, double *error) {
    orw_tape_begin(self->tape, gradient != NULL);
    orw_tensor *v = orw_field_velocity(&(orw_field){self->field.network, values}, self->tape, gradient, self->count,
                                       self->t, self->x, self->conditions);
    if (!v) return orw_tape_status(self->tape);
    if (gradient) memcpy(self->v, v->data, (size_t)self->count * self->D * sizeof(float));
    orw_tensor *target = orw_tape_copy(self->tape, from, v->rank, v->shape);
    orw_tensor *loss = orw_weighted_sum(self->tape, orw_squared_error(self->tape, v, target), self->weight);
    if (!loss) return orw_tape_status(self->tape);
    *error = loss->data[0];
    return gradient ? orw_tape_backward(self->tape, loss, 1) : ORW_OK;
}

/* The change is proportional to a small step. Further steps are measured near the answer, past the rounding of 16-bit
 * weights. */
static orw_status find_rate(probe *self, float *gradient, float *moved, double share, double *rate) {
    const size_t P = orw_network_size(self->field.network);
    double residual = 0, change = 0;
    ORW_CALL(draw_points(self));
    ORW_CALL(measure(self, self->field.values, self->u, gradient, &residual));
    *rate = 1e-4;
    for (int attempt = 0; attempt < 3; attempt++) {
        for (size_t k = 0; k < P; k++)
            moved[k] = self->field.values[k] - (float)*rate * (float)((gradient[k] > 0) - (gradient[k] < 0));
        ORW_CALL(measure(self, moved, self->v, NULL, &change));
        *rate *= fmin(fmax(share * sqrt(residual / change), 0.03), 30);
    }
    *rate = fmin(*rate, largest);
    if (isfinite(residual) && isfinite(change) && change > 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s",
                     isfinite(residual) ? "the trained parameters do not change the velocity, expected some that do"
                                        : "the model's own samples are not finite, expected a trained model");
}

orw_status orw_tune_choose_rate(const orw_network *network, float *values, double share, double *rate) {
    int height, width, channels;
    orw_network_shape(network, &height, &width, &channels);
    const size_t D = (size_t)height * (size_t)width * (size_t)channels;
    const int count = D > 1 << 12 ? 4 : POINTS; /* large samples vary less, and take more memory */
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_free) float *points = calloc(3 * (size_t)count * D, sizeof *points);
    ORW_LOCAL(orw_free) float *gradient = orw_network_values(network), *moved = orw_network_values(network);
    if (!points || !gradient || !moved) return orw_error(ORW_ERR_SYSTEM, "no memory to choose a learning rate");
    ORW_CALL(orw_tape_create(&tape));
    probe self = {.field = {network, values},
                  .tape = tape,
                  .D = D,
                  .count = count,
                  .x = points,
                  .u = points + (size_t)count * D,
                  .v = points + 2 * (size_t)count * D};
    return find_rate(&self, gradient, moved, share, rate);
}
