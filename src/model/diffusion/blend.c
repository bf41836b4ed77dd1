/* blend.c - a network that carries its reference, and their blended velocity (model/blend.h). */
#include <math.h>
#include <string.h>

#include "../network.h"
#include "model/diffusion.h"

orw_status orw_blend_add_reference(orw_network *network, const orw_dictionary *given) {
    if (!orw_dictionary_get(given, ORW_BLEND_KEY)) return ORW_OK;
    ORW_CALL(orw_describe_real(network, given, ORW_BLEND_KEY, 0, 0, 1, &network->blend_until));
    if (network->blend_until == 0) return ORW_OK;
    network->reference_first = network->parameters;
    for (int i = 0; i < network->reference_first; i++) {
        const orw_parameter trained = network->parameter[i]; /* a copy, since the table moves as it grows */
        orw_network_add_frozen(network, ORW_REFERENCE_PREFIX, &trained);
    }
    return ORW_OK;
}

/* The samples row[count] of `in`. */
static orw_input select_samples(const orw_pass *pass, const orw_input *in, const int *row, int count) {
    orw_tape *tape = pass->tape;
    const int *shape = in->x->shape;
    const size_t D = orw_tensor_count(in->x) / (size_t)shape[0];
    int *labels = orw_tape_scratch(tape, (size_t)count * sizeof *labels);
    const orw_input part = {.x = orw_tape_tensor(tape, 4, (int[]){count, shape[1], shape[2], shape[3]}),
                            .t = orw_tape_tensor(tape, 1, &count),
                            .conditions = labels};
    if (!labels || !part.x || !part.t) return (orw_input){0};
    for (int i = 0; i < count; i++) {
        memcpy(part.x->data + (size_t)i * D, in->x->data + (size_t)row[i] * D, D * sizeof(float));
        part.t->data[i] = in->t->data[row[i]];
        labels[i] = pass->network->condition_width ? in->conditions[row[i]] : -1;
    }
    return part;
}

/* At a solver's first step the trained network has no share. */
static bool is_at_noise(const orw_input *in) {
    for (int i = 0; in->t && i < in->t->shape[0]; i++)
        if (in->t->data[i] != 0) return false;
    return in->t;
}

orw_tensor *orw_blend_velocity(const orw_pass *pass, const orw_input *in, orw_velocity_pass velocity) {
    const orw_network *network = pass->network;
    orw_tape *tape = pass->tape;
    /* Frozen parameters are laid out as trained ones are, so the reference's are a flat vector. */
    float *reference = network->blend_until > 0 ? network->parameter[network->reference_first].held : NULL;
    const orw_pass on_reference = {.network = network, .tape = tape, .values = reference};
    /* cppcheck-suppress returnDanglingLifetime ; the result lies on the tape */
    if (reference && !pass->grads && is_at_noise(in)) return velocity(&on_reference, in);
    orw_tensor *v = velocity(pass, in);
    if (!v || !reference || (pass->values == reference && !pass->grads)) return v;

    const int batch = v->shape[0], D = (int)(orw_tensor_count(v) / (size_t)batch);
    float *own_share = orw_tape_scratch(tape, 2 * (size_t)batch * sizeof *own_share);
    int *early = orw_tape_scratch(tape, 2 * (size_t)batch * sizeof *early), count = 0;
    if (!own_share || !early) return NULL;
    float *reference_share = own_share + batch;
    int *among_early = early + batch;
    for (int i = 0; i < batch; i++) {
        own_share[i] = (float)pow(fmin(1, in->t->data[i] / network->blend_until), 2);
        reference_share[i] = 1 - own_share[i];
        among_early[i] = own_share[i] < 1 ? count : -1;
        if (own_share[i] < 1) early[count++] = i;
    }
    if (count == 0) return v;

    const orw_input part = select_samples(pass, in, early, count);
    if (!part.x) return NULL;
    orw_tensor *v_ref = velocity(&on_reference, &part);
    v_ref = orw_embedding(tape, orw_reshape(tape, v_ref, 2, (int[]){count, D}), among_early, batch);
    v_ref = orw_reshape(tape, v_ref, v->rank, v->shape);
    return orw_add(tape, orw_scale_samples(tape, v, own_share), orw_scale_samples(tape, v_ref, reference_share));
}
