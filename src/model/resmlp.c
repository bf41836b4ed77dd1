/* resmlp.c - a velocity field on vectors: a residual MLP.
 *
 *   h = input([x, time features]) + embedding of the class
 *   h += down(silu(up(layer_norm(h)))), once per block
 *   v = output(h) + gate(time features) x
 *
 * The norms have no weights: the layer behind each would absorb them. Near t = 1 the velocity is about -x / (1 - t) in
 * every direction that the data do not span. The gate carries that past the blocks, so x may have more numbers than the
 * network is wide.
 *
 * Where x has few numbers, two of the square layers can be folded into their narrow neighbours. With z = [x, time
 * features], the first norm's result is (z, 1) C / deviation(h), C being the input's weights and bias with each row
 * centred; so the first `up` becomes C up. The last `down` is read by the output alone, and becomes down output. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fold.h"
#include "network.h"
#include "tensor/deviation.h"

#define NORM_EPS 1e-5f
#define PERIOD   0.02f /* t runs over [0, 1], so the frequencies run from 1 towards 50 */

typedef struct resmlp {
    int width, blocks, features;
    int input, first_block, output, gate; /* numbers of weights */
    orw_labels labels;
    /* Folded layers, or NULL: weights [D + features + 1, width]; weights [width, D] and then the bias [D]. */
    float *first_up, *last_down;
} resmlp;

static const char *const keys[] = {"dimension", "hidden", "blocks", "time_features", "num_classes", "columns", NULL};

/* Part of the description, and so of the model's digest; not parameters, which orw round would spoil. */
static orw_status take_columns(orw_network *network, const char *text) {
    if (!text) return ORW_OK;
    ORW_CALL(orw_columns_parse(text, &network->columns));
    if (network->columns->varying != network->channels)
        return orw_error(ORW_ERR_INPUT, "columns: %d that vary found, expected the dimension, %d",
                         network->columns->varying, network->channels);
    return orw_dictionary_set(network->description, "columns", "%s", network->columns->text);
}

static orw_status build(orw_network *network, const orw_dictionary *given) {
    resmlp *m = network->plan = calloc(1, sizeof *m);
    if (!m) return orw_error(ORW_ERR_SYSTEM, "no memory for a residual MLP");
    ORW_CALL(orw_describe_int(network, given, "dimension", 0, 1, 1 << 20, &network->channels));
    ORW_CALL(orw_describe_int(network, given, "hidden", 192, 2, 1 << 14, &m->width));
    ORW_CALL(orw_describe_int(network, given, "blocks", 3, 1, 64, &m->blocks));
    ORW_CALL(orw_describe_int(network, given, "time_features", 16, 2, 1 << 12, &m->features));
    ORW_CALL(orw_describe_int(network, given, "num_classes", 0, 0, 1 << 20, &network->condition_values));
    ORW_CALL(take_columns(network, orw_dictionary_get(given, "columns")));
    const int D = network->outputs = network->channels, width = m->width;
    network->height = network->width = 1;
    network->condition_width = network->condition_values > 0;
    m->input = orw_network_add_dense(network, "input", D + m->features, width, ORW_INIT_UNIFORM);
    ORW_CALL(orw_labels_add(network, given, "classes", width, &m->labels));
    m->first_block = network->parameters;
    for (int b = 0; b < m->blocks; b++) {
        char name[32];
        snprintf(name, sizeof name, "blocks.%d.up", b);
        orw_network_add_dense(network, name, width, width, ORW_INIT_UNIFORM);
        snprintf(name, sizeof name, "blocks.%d.down", b);
        orw_network_add_dense(network, name, width, width, ORW_INIT_UNIFORM);
    }
    m->output = orw_network_add_dense(network, "output", width, D, ORW_INIT_ZERO);
    m->gate = orw_network_add_dense(network, "gate", m->features, D, ORW_INIT_ZERO);
    return ORW_OK;
}

/* silu(up(layer_norm(h))) of block b. */
static orw_tensor *activations(const orw_pass *pass, int b, const orw_tensor *z, orw_tensor *h) {
    const resmlp *m = pass->network->plan;
    orw_tape *tape = pass->tape;
    const int first = m->first_block + 4 * b;
    const bool folded = b == 0 && m->first_up;
    orw_tensor *normed =
        folded ? orw_divide_by_deviation(tape, z, h, NORM_EPS) : orw_layer_norm(tape, h, NULL, 0, 0, NORM_EPS);
    if (!normed) return NULL;
    orw_tensor *w = folded ? orw_tape_view(tape, m->first_up, NULL, 2, (int[]){normed->shape[1], m->width})
                           : orw_pass_parameter(pass, first);
    orw_tensor *up = orw_pass_consume(pass, orw_dense(tape, normed, w, orw_pass_parameter(pass, first + 1)), normed);
    return orw_pass_consume(pass, orw_silu(tape, up), up);
}

static orw_tensor *block(const orw_pass *pass, int b, const orw_tensor *z, orw_tensor *h) {
    const resmlp *m = pass->network->plan;
    orw_tensor *up = activations(pass, b, z, h);
    up = orw_pass_consume(pass, orw_pass_linear(pass, up, m->first_block + 4 * b + 2), up);
    return orw_pass_consume(pass, orw_pass_consume(pass, orw_add(pass->tape, h, up), h), up);
}

/* What the last block adds to the output. */
static orw_tensor *folded_block(const orw_pass *pass, const orw_tensor *z, orw_tensor *h) {
    const resmlp *m = pass->network->plan;
    const int D = pass->network->channels;
    orw_tensor *w = orw_tape_view(pass->tape, m->last_down, NULL, 2, (int[]){m->width, D});
    orw_tensor *bias = orw_tape_view(pass->tape, m->last_down + m->width * D, NULL, 1, &D);
    return orw_dense(pass->tape, activations(pass, m->blocks - 1, z, h), w, bias);
}

static orw_tensor *forward(const orw_pass *pass, const orw_input *in) {
    const resmlp *m = pass->network->plan;
    orw_tape *tape = pass->tape;
    orw_tensor *x = orw_reshape(tape, in->x, 2, (int[]){in->x->shape[0], pass->network->channels});
    orw_tensor *time = orw_time_features(tape, in->t, m->features, PERIOD), *z = orw_concat(tape, x, time);
    orw_tensor *h = orw_pass_labels(pass, &m->labels, in, orw_pass_linear(pass, z, m->input));
    for (int b = 0; b < m->blocks - (m->last_down ? 1 : 0); b++) h = block(pass, b, z, h);
    orw_tensor *passed = orw_multiply(tape, orw_pass_linear(pass, time, m->gate), x);
    orw_tensor *v = orw_add(tape, orw_pass_linear(pass, h, m->output), passed);
    if (m->last_down) v = orw_add(tape, v, folded_block(pass, z, h));
    return orw_reshape(tape, v, in->x->rank, in->x->shape);
}

const orw_architecture orw_resmlp = {"resmlp", keys, build, forward, free, true, true};

/* ---------------------------------------------------------------- folding --------------------------------------- */

typedef struct folded_network {
    orw_network network;
    resmlp plan;
    alignas(64) float numbers[];
} folded_network;

/* C: the input layer's weights and below them its bias, each row less its mean. */
static orw_tensor *centred_input(const orw_pass *pass) {
    const resmlp *m = pass->network->plan;
    const orw_tensor *w = orw_pass_parameter(pass, m->input), *bias = orw_pass_parameter(pass, m->input + 1);
    orw_tensor *centred = w && bias ? orw_tape_tensor(pass->tape, 2, (int[]){w->shape[0] + 1, m->width}) : NULL;
    for (int k = 0; centred && k < centred->shape[0]; k++) {
        const float *row = k < w->shape[0] ? w->data + k * m->width : bias->data;
        double sum = 0;
        for (int n = 0; n < m->width; n++) sum += row[n];
        const float mean = (float)(sum / m->width);
        for (int n = 0; n < m->width; n++) centred->data[k * m->width + n] = row[n] - mean;
    }
    return centred;
}

static float *append(float *to, const orw_tensor *x) {
    return mempcpy(to, x->data, orw_tensor_count(x) * sizeof *to);
}

orw_status orw_network_fold(const orw_network *network, float *values, orw_tape *tape, orw_network **folded) {
    *folded = NULL;
    if (network->architecture != &orw_resmlp || network->precision == ORW_BF16) return ORW_OK;
    const resmlp *m = network->plan;
    /* A class adds to h what z does not hold. */
    if (network->condition_width || 2 * (network->channels + m->features) > m->width) return ORW_OK;
    const orw_pass pass = {.network = network, .tape = tape, .values = values};
    const int last = m->first_block + 4 * m->blocks - 2;
    orw_tape_begin(tape, false);
    orw_tensor *output = orw_pass_parameter(&pass, m->output);
    const orw_tensor *up = orw_dense(tape, centred_input(&pass), orw_pass_parameter(&pass, m->first_block), NULL);
    const orw_tensor *down = orw_dense(tape, orw_pass_parameter(&pass, last), output, NULL);
    const orw_tensor *bias = orw_dense(tape, orw_pass_parameter(&pass, last + 1), output, NULL);
    ORW_CALL(orw_tape_status(tape));
    const size_t count = orw_tensor_count(up) + orw_tensor_count(down) + orw_tensor_count(bias);
    folded_network *made = aligned_alloc(64, sizeof *made + (count * sizeof(float) + 63) / 64 * 64);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu folded weights", count);
    made->network = *network;
    made->network.plan = &made->plan;
    made->plan = *m;
    made->plan.first_up = made->numbers;
    made->plan.last_down = append(made->numbers, up);
    append(append(made->plan.last_down, down), bias);
    *folded = &made->network;
    return ORW_OK;
}

/* ---------------------------------------------------------------- options --------------------------------------- */

const orw_option orw_resmlp_options[] = {
    {"model.mlp_width", ORW_INT, "", "192", 2, 1 << 14, NULL,
     "hidden size of the residual MLP, which is the flow's network where samples are vectors", ORW_STAGE_BASE},
    {"model.mlp_blocks", ORW_INT, "blocks", "3", 1, 64, NULL,
     "its residual blocks, of a layer norm and two layers each", ORW_STAGE_BASE},
    {.key = NULL}};

orw_status orw_resmlp_describe(const orw_config *config, int dimension, orw_dictionary *description) {
    ORW_CALL(orw_dictionary_set(description, "kind", "%s", orw_resmlp.kind));
    ORW_CALL(orw_dictionary_set(description, "dimension", "%d", dimension));
    ORW_CALL(orw_dictionary_set(description, "hidden", "%s", orw_config_raw(config, "model.mlp_width")));
    ORW_CALL(orw_dictionary_set(description, "blocks", "%s", orw_config_raw(config, "model.mlp_blocks")));
    return orw_dictionary_set(description, "num_classes", "%s", orw_config_raw(config, "model.classes"));
}
