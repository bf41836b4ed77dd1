/* field.c - a velocity field, evaluated for a batch: by itself, or as the right-hand side of an ODE, with guidance. */
#include "model/diffusion.h"
#include "model_solver.h"
#include "solver.h"

#include <stdlib.h>
#include <string.h>

orw_tensor *orw_field_velocity(const orw_field *field, orw_tape *tape, float *grads, int batch, const float *t,
                               const float *x, const int *conditions) {
    int height, width, channels;
    orw_network_shape(field->network, &height, &width, &channels);
    const bool vector = height * width == 1 && orw_network_takes_vectors(field->network); /* [B,D]; else an image */
    const int shape[4] = {batch, height, width, channels}, flat[2] = {batch, channels};
    orw_input in = {.x = orw_tape_copy(tape, x, vector ? 2 : 4, vector ? flat : shape),
                    .t = orw_tape_copy(tape, t, 1, &batch),
                    .conditions = conditions};
    return orw_network_forward(field->network, tape, field->values, grads, &in);
}

bool orw_field_is_guided(const orw_field *field, double guidance, const int *conditions) {
    return guidance != 1 && conditions && orw_network_condition_width(field->network) > 0;
}

orw_tensor *orw_field_guided(const orw_field *field, double guidance, orw_tape *tape, float *grads, int batch,
                             const float *t, const float *x, const int *conditions) {
    orw_tensor *conditioned = orw_field_velocity(field, tape, grads, batch, t, x, conditions);
    if (!conditioned || !orw_field_is_guided(field, guidance, conditions)) return conditioned;
    const size_t labelled = (size_t)batch * (size_t)orw_network_condition_width(field->network);
    int *empty = orw_tape_scratch(tape, labelled * sizeof *empty);
    if (!empty) return NULL;
    for (size_t i = 0; i < labelled; i++) empty[i] = -1;
    orw_tensor *none = orw_field_velocity(field, tape, grads, batch, t, x, empty);
    if (!none) return NULL;
    return orw_add(tape, orw_scale(tape, none, (float)(1 - guidance)), orw_scale(tape, conditioned, (float)guidance));
}

orw_status orw_flow_open(const orw_field *field, orw_tape *tape, int batch, const int *conditions,
                         const orw_solver *solver, orw_flow *flow) {
    int height, width, channels;
    orw_network_shape(field->network, &height, &width, &channels);
    *flow = (orw_flow){.field = field, .tape = tape, .batch = batch, .conditions = conditions, .solver = solver};
    flow->count = (size_t)batch * (size_t)height * (size_t)width * (size_t)channels;
    flow->times = malloc(((size_t)batch + 1) * sizeof *flow->times);
    const bool guided = orw_field_is_guided(field, solver->guidance, conditions);
    const size_t labelled = (size_t)batch * (size_t)orw_network_condition_width(field->network);
    if (guided) {
        flow->empty = malloc(labelled * sizeof *flow->empty);
        flow->mixed = malloc(flow->count * sizeof *flow->mixed);
    }
    if (!flow->times || (guided && (!flow->empty || !flow->mixed))) {
        orw_flow_close(flow);
        return orw_error(ORW_ERR_SYSTEM, "no memory for a batch of %d samples", batch);
    }
    for (size_t i = 0; guided && i < labelled; i++) flow->empty[i] = -1;
    return ORW_OK;
}

void orw_flow_close(orw_flow *flow) {
    free(flow->times);
    free(flow->empty);
    free(flow->mixed);
    free(flow->past);
    free(flow->later);
    flow->times = flow->mixed = flow->past = flow->later = NULL;
    flow->empty = NULL;
}

static orw_tensor *evaluate(orw_flow *flow, const float *x, const int *conditions) {
    orw_tape_begin(flow->tape, false);
    flow->evaluations += flow->batch;
    return orw_field_velocity(flow->field, flow->tape, NULL, flow->batch, flow->times, x, conditions);
}

static orw_tensor *evaluate_guided(orw_flow *flow, const float *x) {
    const orw_tensor *none = evaluate(flow, x, flow->empty);
    const float g = (float)flow->solver->guidance;
    if (!none) return NULL;
    memcpy(flow->mixed, none->data, flow->count * sizeof *flow->mixed);
    const orw_tensor *conditioned = evaluate(flow, x, flow->conditions);
    if (!conditioned) return NULL;
    for (size_t i = 0; i < flow->count; i++) flow->mixed[i] += g * (conditioned->data[i] - flow->mixed[i]);
    return orw_tape_view(flow->tape, flow->mixed, NULL, conditioned->rank, conditioned->shape);
}

/* Where v is (x - predicted noise) / t, the network's error at t = 0 counts 160 times or more. No loss reaches there,
 * and a solver would carry it through a whole step, Adams and Bashforth's with a negative sign: against what
 * fine-tuning has learnt. So such a network is first asked in the middle of the first step, which changes x by O(h^2).
 */
orw_status orw_flow_begin(orw_flow *flow, double first_step) {
    if (orw_diffusion_earliest(flow->field->network) == 0) return ORW_OK;
    if (!flow->later) flow->later = malloc((flow->count + 1) * sizeof *flow->later);
    if (!flow->later) return orw_error(ORW_ERR_SYSTEM, "no memory for a batch of %d samples", flow->batch);
    flow->earliest = first_step / 2;
    return ORW_OK;
}

const float *orw_flow_velocity(orw_flow *flow, double t, const float *x) {
    if (t < flow->earliest) {
        const float left = (float)((1 - flow->earliest) / (1 - t));
        for (size_t i = 0; i < flow->count; i++) flow->later[i] = left * x[i];
        t = flow->earliest;
        x = flow->later;
    }
    for (int i = 0; i < flow->batch; i++) flow->times[i] = (float)t;
    orw_tensor *v = flow->mixed ? evaluate_guided(flow, x) : evaluate(flow, x, flow->conditions);
    v = orw_solver_clip(flow->solver, flow->tape, flow->times, x, v);
    return v ? v->data : NULL;
}
