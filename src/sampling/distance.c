/* distance.c - how far a policy's velocity field is from the reference's: on the path to its own samples, or on the
 * trajectories of its own ODE. */
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "model/diffusion.h"
#include "samples.h"

typedef struct measuring {
    const orw_sample_set *set;
    orw_field reference;
    const orw_solver *solver;
    double guidance;
    uint64_t seed;
    float from; /* evaluate.time_from */
} measuring;

/* d_i = mean over elements of (v - v_ref)^2 at one point of the path to each sample. */
static orw_status on_path(void *context, int first, int count) {
    const measuring *self = context;
    const orw_batch *batch = self->set->batch;
    const orw_field *field = self->set->policy;
    orw_tape *tape = self->set->tape;
    const int *conditions = orw_sample_conditions(self->set, first);
    const size_t D = batch->D, n = (size_t)count * D;
    ORW_LOCAL(orw_free) float *xt = malloc((3 * n + (size_t)count) * sizeof *xt);
    if (!xt) return orw_error(ORW_ERR_SYSTEM, "no memory to evaluate %d samples", count);
    float *u = xt + n, *v_field = xt + 2 * n, *t = xt + 3 * n;
    for (int j = 0; j < count; j++) {
        orw_stream stream = orw_stream_open(self->seed, ORW_PURPOSE_DISTANCE, 0, (uint32_t)(first + j));
        size_t at = (size_t)j * D;
        orw_path_noise(NULL, &stream, D, &t[j], xt + at);
        t[j] = fmaxf(self->from + (1 - self->from) * t[j], (float)orw_diffusion_earliest(field->network));
        orw_path_between(D, t[j], xt + at, orw_sample_at(self->set, first + j), xt + at, u + at);
    }
    orw_tape_begin(tape, false);
    orw_tensor *v = orw_field_guided(field, self->guidance, tape, NULL, count, t, xt, conditions);
    ORW_CALL(orw_tape_status(tape));
    for (size_t k = 0; k < n; k++) v_field[k] = v->data[k];
    orw_tape_begin(tape, false);
    v = orw_field_guided(&self->reference, self->guidance, tape, NULL, count, t, xt, conditions);
    ORW_CALL(orw_tape_status(tape));
    for (int j = 0; j < count; j++) {
        double sum = 0;
        for (size_t k = (size_t)j * D; k < ((size_t)j + 1) * D; k++) {
            double difference = (double)v_field[k] - v->data[k];
            sum += difference * difference;
        }
        orw_result_row(self->set, ORW_ROW_DISTANCE + 1)[first + j] = (float)(sum / (double)D);
    }
    return ORW_OK;
}

/* Distances on the policy's own ODE paths, from the noise that its evaluation samples were drawn from. */
static orw_status on_trajectory(void *context, int first, int count) {
    const measuring *self = context;
    const orw_sample_set *set = self->set;
    const orw_batch *batch = set->batch;
    ORW_LOCAL(orw_free) orw_stream *stream = malloc((size_t)count * sizeof *stream);
    ORW_LOCAL(orw_free) float *x0 = malloc((size_t)count * batch->D * sizeof *x0);
    ORW_LOCAL(orw_free) double *each = malloc((size_t)count * sizeof *each);
    if (!stream || !x0 || !each) return orw_error(ORW_ERR_SYSTEM, "no memory to follow %d samples", count);
    orw_draw_noise(self->seed, ORW_PURPOSE_EVALUATE, 0, first, count, batch->D, stream, x0);
    ORW_CALL(orw_trajectory_distance(set->policy, &self->reference, set->tape, self->solver, count, x0,
                                     orw_sample_conditions(set, first), each));
    for (int j = 0; j < count; j++) orw_result_row(set, ORW_ROW_TRAJECTORY + 1)[first + j] = (float)each[j];
    return ORW_OK;
}

orw_status orw_velocity_distance(const orw_sample_set *set, uint64_t seed, const orw_solver *solver, double *distance) {
    const orw_finetune_setup *setup = set->setup;
    const orw_batch *batch = set->batch;
    const int row = solver ? ORW_ROW_TRAJECTORY : ORW_ROW_DISTANCE, present = orw_batch_present(batch);
    measuring self = {.set = set,
                      .reference = {setup->network, setup->reference},
                      .solver = solver,
                      .guidance = set->settings->guidance,
                      .seed = seed,
                      .from = (float)set->settings->time_from};
    *distance = 0;
    if (set->policy->values == setup->reference) return ORW_OK;
    ORW_CALL(orw_fill_row(set, row, solver ? "trajectories" : "distance", solver ? on_trajectory : on_path, &self));
    for (int i = 0; i < batch->plan.batch; i++)
        if (!batch->left_out[i]) *distance += orw_result_row(set, row + 1)[i] / present;
    return ORW_OK;
}
