/* velocity.c - from what a network with a schedule predicts to a velocity, and how much its errors count there. */
#include <math.h>

#include "../schedule.h"
#include "model/diffusion.h"

orw_tensor *orw_schedule_velocity(const orw_pass *pass, const orw_input *in, orw_velocity_pass predict) {
    orw_tape *tape = pass->tape;
    const int batch = in->x->shape[0];
    float *input = orw_tape_scratch(tape, 3 * (size_t)batch * sizeof *input);
    orw_input own = {.t = orw_tape_tensor(tape, 1, &batch), .conditions = in->conditions};
    if (!in->t || !input || !own.t) return NULL;
    float *keep = input + batch, *gain = keep + batch;
    for (int i = 0; i < batch; i++) {
        const orw_schedule_point at = orw_schedule_at(pass->network->schedule, in->t->data[i]);
        own.t->data[i] = at.step, input[i] = at.input, keep[i] = at.keep, gain[i] = at.gain;
    }
    own.x = orw_scale_samples(tape, in->x, input);
    orw_tensor *predicted = orw_scale_samples(tape, predict(pass, &own), gain);
    return orw_add(tape, orw_scale_samples(tape, in->x, keep), predicted);
}

bool orw_network_has_schedule(const orw_network *network) {
    return network->schedule;
}

float orw_diffusion_damping(const orw_network *network, double most, float t) {
    if (!network->schedule || network->schedule->prediction == ORW_PREDICTS_FLOW) return 1;
    return (float)fmin(1, most / fabsf(orw_schedule_at(network->schedule, t).gain));
}

double orw_diffusion_earliest(const orw_network *network) {
    return orw_diffusion_damping(network, ORW_DIFFUSION_GAIN, 0) < 1 ? 1.0 / 24 : 0;
}
