/* network.c - an architecture and the table of its named parameters: adding to it, asking it, handing parameters to
 * operators. */
#include "network.h"
#include "base/pages.h"

#include <stdlib.h>
#include <string.h>

void orw_network_rest_on(orw_network *network, const orw_origin *origin) {
    network->origin = *origin;
}
const orw_origin *orw_network_origin(const orw_network *network) {
    return &network->origin;
}

const orw_dictionary *orw_network_description(const orw_network *network) {
    return network->description;
}
const char *orw_network_kind(const orw_network *network) {
    return network->architecture->kind;
}

void orw_network_shape(const orw_network *network, int *height, int *width, int *channels) {
    *height = network->height;
    *width = network->width;
    *channels = network->channels;
}

void orw_network_round(orw_network *network, orw_type precision) {
    network->precision = precision;
}

void orw_network_recompute(orw_network *network, bool again) {
    network->recomputes = again;
}

bool orw_network_flows(const orw_network *network) {
    return network->architecture->flows && network->outputs == network->channels;
}

bool orw_network_takes_vectors(const orw_network *network) {
    return network->architecture->accepts_vectors;
}

int orw_network_outputs(const orw_network *network) {
    return network->outputs;
}
double orw_network_shift(const orw_network *network) {
    return network->shift > 0 ? network->shift : 1;
}
int orw_network_condition_width(const orw_network *network) {
    return network->condition_width;
}
int orw_network_condition_values(const orw_network *network) {
    return network->condition_values;
}
int orw_network_parameter_count(const orw_network *network) {
    return network->parameters;
}
const orw_parameter *orw_network_parameter(const orw_network *network, int i) {
    return &network->parameter[i];
}
size_t orw_network_size(const orw_network *network) {
    return network->size;
}
size_t orw_network_numel(const orw_network *network) {
    return network->numel;
}

int orw_network_find(const orw_network *network, const char *name) {
    for (int i = 0; i < network->parameters; i++)
        if (strcmp(network->parameter[i].name, name) == 0) return i;
    return -1;
}

float *orw_network_values(const orw_network *network) {
    size_t bytes = network->size * sizeof(float); /* a multiple of 64, as aligned_alloc wants it */
    float *values = aligned_alloc(64, bytes);
    if (!values) return NULL;
    orw_advise_huge_pages(values, bytes);
    return memset(values, 0, bytes);
}

/* ---------------------------------------------------------------- the table ------------------------------------- */

static int add(orw_network *network, const char *name, const char *suffix, int rank, const int *shape,
               orw_layout layout, orw_init init, int fan_in) {
    if (network->status != ORW_OK) return 0;
    if (network->parameters == network->capacity) {
        int capacity = network->capacity ? 2 * network->capacity : 64;
        orw_parameter *grown = realloc(network->parameter, (size_t)capacity * sizeof *grown);
        if (!grown) {
            network->status = orw_error(ORW_ERR_SYSTEM, "no memory for a table of %d parameters", capacity);
            return 0;
        }
        network->parameter = grown;
        network->capacity = capacity;
    }
    orw_parameter *made = &network->parameter[network->parameters];
    *made = (orw_parameter){.rank = rank, .layout = layout, .init = init, .fan_in = fan_in};
    made->count = 1;
    for (int i = 0; i < rank; i++) {
        made->shape[i] = shape[i];
        made->count *= (size_t)shape[i]; /* the descriptions' limits keep this far below 2^64 */
    }
    snprintf(made->name, sizeof made->name, suffix ? "%s.%s" : "%s", name, suffix);
    network->numel += made->count;
    return network->parameters++;
}

static int add_layer(orw_network *network, const char *name, int rank, const int *shape, orw_layout layout,
                     orw_init init, int fan_in) {
    int first = add(network, name, "weight", rank, shape, layout, init, fan_in);
    add(network, name, "bias", 1, shape, ORW_LAYOUT_PLAIN, init, fan_in);
    return first;
}

/* Parameter i is read by orw_linear or orw_parameter_read alone, which widen what is not float32. */
static int mark_large(orw_network *network, int i) {
    if (network->status == ORW_OK) network->parameter[i].large = true;
    return i;
}

int orw_network_add_linear(orw_network *network, const char *name, int in, int out, orw_init init) {
    return mark_large(network, add_layer(network, name, 2, (int[]){out, in}, ORW_LAYOUT_PLAIN, init, in));
}

int orw_network_add_dense(orw_network *network, const char *name, int in, int out, orw_init init) {
    return add_layer(network, name, 2, (int[]){out, in}, ORW_LAYOUT_DENSE, init, in);
}

int orw_network_add_conv1x1(orw_network *network, const char *name, int in, int out, int rank, orw_init init) {
    return add_layer(network, name, rank, (int[]){out, in, 1, 1}, ORW_LAYOUT_PLAIN, init, in);
}

int orw_network_add_conv3x3(orw_network *network, const char *name, int in, int out, orw_init init) {
    return add_layer(network, name, 4, (int[]){out, in, 3, 3}, ORW_LAYOUT_CONV, init, 9 * in);
}

int orw_network_add_norm(orw_network *network, const char *name, int channels) {
    int first = add(network, name, "weight", 1, &channels, ORW_LAYOUT_PLAIN, ORW_INIT_ONE, channels);
    add(network, name, "bias", 1, &channels, ORW_LAYOUT_PLAIN, ORW_INIT_ZERO, channels);
    return first;
}

int orw_network_add_embedding(orw_network *network, const char *name, int rows, int width) {
    return add(network, name, "weight", 2, (int[]){rows, width}, ORW_LAYOUT_PLAIN, ORW_INIT_NORMAL, rows);
}

int orw_network_add_vector(orw_network *network, const char *name, int count, orw_init init) {
    return add(network, name, "weight", 1, &count, ORW_LAYOUT_PLAIN, init, count);
}

int orw_network_add_matrix(orw_network *network, const char *name, int in, int out, orw_init init) {
    return add(network, name, "weight", 2, (int[]){out, in}, ORW_LAYOUT_PLAIN, init, in);
}

int orw_network_add_patches(orw_network *network, const char *name, int in, int out, int patch, orw_init init) {
    return add_layer(network, name, 4, (int[]){out, in, patch, patch}, ORW_LAYOUT_PATCH, init, patch * patch * in);
}

int orw_network_add_table(orw_network *network, const char *name, int rank, const int *shape) {
    return add(network, name, NULL, rank, shape, ORW_LAYOUT_PLAIN, ORW_INIT_ZERO, 1);
}

int orw_network_add_positions(orw_network *network, const char *name, int extent, int width, int base) {
    int i = add(network, name, NULL, 3, (int[]){1, extent * extent, width}, ORW_LAYOUT_PLAIN, ORW_INIT_POSITION, base);
    if (network->status == ORW_OK) network->parameter[i].frozen = true;
    return mark_large(network, i);
}

void orw_network_add_frozen(orw_network *network, const char *prefix, const orw_parameter *other) {
    char name[sizeof other->name];
    snprintf(name, sizeof name, "%s%.64s", prefix, other->name);
    const int i = add(network, name, NULL, other->rank, other->shape, other->layout, other->init, other->fan_in);
    if (network->status == ORW_OK) network->parameter[i].frozen = true;
}

/* ---------------------------------------------------------------- the pass -------------------------------------- */

orw_tensor *orw_pass_parameter(const orw_pass *pass, int i) {
    const orw_parameter *p = &pass->network->parameter[i];
    if (p->type != ORW_F32) return orw_tape_view_stored(pass->tape, p->type, p->held, p->rank, p->shape);
    float *data = orw_parameter_data(p, pass->values);
    float *grad = pass->grads && !p->frozen ? pass->grads + p->offset : NULL;
    if (p->layout == ORW_LAYOUT_CONV)
        return orw_tape_view(pass->tape, data, grad, 4, (int[]){p->shape[2], p->shape[3], p->shape[1], p->shape[0]});
    if (p->layout == ORW_LAYOUT_PATCH)
        return orw_tape_view(pass->tape, data, grad, 2, (int[]){p->shape[0], (int)(p->count / (size_t)p->shape[0])});
    if (p->layout == ORW_LAYOUT_DENSE)
        return orw_tape_view(pass->tape, data, grad, 2, (int[]){p->shape[1], p->shape[0]});
    /* A 1x1 convolution is a matrix: PyTorch's trailing ones are dropped. */
    return orw_tape_view(pass->tape, data, grad, p->rank > 2 ? 2 : p->rank, p->shape);
}

void orw_pass_show(const orw_pass *pass, const char *stage, const orw_tensor *x) {
    if (pass->probe && x) pass->probe->see(pass->probe->context, stage, x);
}

orw_tensor *orw_pass_linear(const orw_pass *pass, orw_tensor *x, int first) {
    const bool dense = pass->network->parameter[first].layout == ORW_LAYOUT_DENSE;
    return (dense ? orw_dense : orw_linear)(pass->tape, x, orw_pass_parameter(pass, first),
                                            orw_pass_parameter(pass, first + 1));
}

orw_tensor *orw_pass_conv3x3(const orw_pass *pass, orw_tensor *x, int first, int stride) {
    return orw_conv3x3(pass->tape, x, orw_pass_parameter(pass, first), orw_pass_parameter(pass, first + 1), stride);
}

orw_tensor *orw_pass_norm(const orw_pass *pass, orw_tensor *x, int first, int groups, float eps, orw_tensor *modulation,
                          bool silu) {
    return orw_group_norm(pass->tape, x, orw_pass_parameter(pass, first), orw_pass_parameter(pass, first + 1), groups,
                          eps, modulation, silu);
}

orw_tensor *orw_pass_consume(const orw_pass *pass, orw_tensor *result, orw_tensor *x) {
    orw_tape_release(pass->tape, x);
    return result;
}

orw_tensor *orw_pass_discard(const orw_pass *pass, orw_tensor *result, orw_tensor *x) {
    orw_tape_discard(pass->tape, x);
    return result;
}

/* Whether x and the conditions are what the network was built for; if not, the tape has failed. */
static bool input_fits(const orw_network *network, orw_tape *tape, const orw_input *in) {
    const orw_tensor *x = in->x;
    const char *kind = network->architecture->kind;
    if (!x) return false; /* an earlier failure, already on the tape */
    const bool any = network->any_size && x->rank == 4;
    int height = any ? x->shape[1] : network->height, width = any ? x->shape[2] : network->width;
    int channels = network->channels;
    bool image = x->rank == 4 && x->shape[1] == height && x->shape[2] == width && x->shape[3] == channels;
    bool vector = x->rank == 2 && height == 1 && width == 1 && x->shape[1] == channels;
    if (!image && !(vector && network->architecture->accepts_vectors)) {
        orw_tape_fail(tape, ORW_ERR_INTERNAL, "%s: x of rank %d with %zu numbers found, expected [B,%d,%d,%d]", kind,
                      x->rank, orw_tensor_count(x), height, width, channels);
        return false;
    }
    if (network->condition_width && !in->conditions) {
        orw_tape_fail(tape, ORW_ERR_INPUT,
                      "%s: no conditions given, but the network is conditioned on %d of 0 .. %d for each sample", kind,
                      network->condition_width, network->condition_values - 1);
        return false;
    }
    for (int i = 0; i < x->shape[0] * network->condition_width; i++)
        if (in->conditions[i] < -1 || in->conditions[i] >= network->condition_values) {
            orw_tape_fail(tape, ORW_ERR_INPUT, "%s: condition %d found, expected 0 .. %d, or -1 for none", kind,
                          in->conditions[i], network->condition_values - 1);
            return false;
        }
    return true;
}

orw_tensor *orw_network_forward(const orw_network *network, orw_tape *tape, float *values, float *grads,
                                const orw_input *in) {
    if (!input_fits(network, tape, in)) return NULL;
    orw_pass pass = {network, tape, values, grads, in->probe};
    const orw_type before = orw_tape_precision(tape, network->precision);
    orw_tensor *result = network->architecture->forward(&pass, in);
    orw_tape_precision(tape, before);
    /* cppcheck-suppress returnDanglingLifetime ; the result lives on the tape */
    return result;
}
