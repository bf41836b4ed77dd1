/* create.c - from a description to a network of its kind, and the places of its parameters in the flat vector. */
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "latent.h"
#include "network.h"

/* Offsets are multiples of 16 floats, so that every parameter starts at a cache line. */
#define ALIGNMENT 16

#define ENTRY(name) &orw_##name,
static const orw_architecture *const architectures[] = {ORW_ARCHITECTURES(ENTRY)};
#define ARCHITECTURES (sizeof architectures / sizeof *architectures)

/* Keys that any description may carry and that say nothing about the network; so may every key that begins with
 * "about.". */
static const char *const descriptive[] = {"kind", "model", "format", "name", "role", "torch_version", NULL};

static bool listed(const char *const *list, const char *key) {
    for (; *list; list++)
        if (strcmp(*list, key) == 0) return true;
    return false;
}

/* Other programs' names of what is a kind here. */
static const char *const models[][2] = {{"torchcfm.UNetModelWrapper", "unet"},
                                        {"diffusers.SD3Transformer2DModel", "mmdit"},
                                        {"diffusers.AutoencoderKL", "vae_decoder"}};

static orw_status find_kind(const orw_dictionary *description, const char **kind) {
    const char *model = orw_dictionary_get(description, "model"), *means = NULL;
    *kind = orw_dictionary_get(description, "kind");
    for (size_t i = 0; model && i < sizeof models / sizeof *models; i++)
        if (strcmp(model, models[i][0]) == 0) means = models[i][1];
    if (model && !means)
        return orw_error(ORW_ERR_INPUT, "model: %s found, expected %s, %s or %s", model, models[0][0], models[1][0],
                         models[2][0]);
    if (!*kind) *kind = means;
    if (means && strcmp(*kind, means) != 0)
        return orw_error(ORW_ERR_INPUT, "kind: %s found, but model: %s is a %s", *kind, model, means);
    return ORW_OK;
}

static orw_status find_architecture(const orw_dictionary *description, const orw_architecture **found) {
    const char *kind;
    char known[256] = "";
    ORW_CALL(find_kind(description, &kind));
    for (size_t i = 0, used = 0; i < ARCHITECTURES; i++) {
        if (kind && strcmp(kind, architectures[i]->kind) == 0) {
            *found = architectures[i];
            return ORW_OK;
        }
        used += (size_t)snprintf(known + used, sizeof known - used, "%s%s", i ? "|" : "", architectures[i]->kind);
    }
    if (!kind) return orw_error(ORW_ERR_INPUT, "kind: missing from the network's description, expected %s", known);
    return orw_error(ORW_ERR_INPUT, "kind: %s found, expected %s", kind, known);
}

static bool knows(const orw_architecture *architecture, const char *key) {
    if (strncmp(key, ORW_AUTOENCODER_PREFIX, strlen(ORW_AUTOENCODER_PREFIX)) == 0) return architecture->flows;
    return listed(architecture->keys, key) || listed(descriptive, key) || strncmp(key, "about.", 6) == 0;
}

bool orw_network_knows(const orw_dictionary *description, const char *key) {
    const orw_architecture *architecture = NULL;
    return find_architecture(description, &architecture) != ORW_OK || knows(architecture, key);
}

static orw_status refuse_unknown_keys(const orw_dictionary *description, const orw_architecture *architecture) {
    for (int i = 0; i < orw_dictionary_size(description); i++) {
        const char *key, *value;
        orw_dictionary_at(description, i, &key, &value);
        if (!knows(architecture, key))
            return orw_error(ORW_ERR_INPUT, "%s: no key of a %s description (value %s)", key, architecture->kind,
                             value);
    }
    return ORW_OK;
}

/* Bytes of a parameter's numbers, up to the next cache line. */
static size_t bytes_of(const orw_parameter *p) {
    const size_t line = ALIGNMENT * sizeof(float);
    return (p->count * orw_type_of(p->type)->size + line - 1) / line * line;
}

/* Places in the flat vector for what is trained; the size of what is not, whose matrices are stored as `type`. */
static void lay_out(orw_network *network, orw_type type) {
    for (int i = 0; i < network->parameters; i++) {
        orw_parameter *p = &network->parameter[i];
        if (p->frozen) {
            if (p->large) p->type = type;
            network->held += bytes_of(p);
        } else {
            p->offset = network->size;
            network->size += bytes_of(p) / sizeof(float);
        }
    }
}

size_t orw_network_held(const orw_network *network) {
    return network->held;
}

void orw_network_hold(orw_network *network, void *memory) {
    char *held = memory;
    for (int i = 0; i < network->parameters; i++) {
        orw_parameter *p = &network->parameter[i];
        if (!p->frozen) continue;
        p->held = held;
        held += bytes_of(p);
    }
}

static orw_status make_autoencoder(const orw_dictionary *given, orw_network **autoencoder) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *own = NULL;
    const size_t length = strlen(ORW_AUTOENCODER_PREFIX);
    ORW_CALL(orw_dictionary_create(&own));
    for (int i = 0; i < orw_dictionary_size(given); i++) {
        const char *key, *value;
        orw_dictionary_at(given, i, &key, &value);
        if (strncmp(key, ORW_AUTOENCODER_PREFIX, length) == 0)
            ORW_CALL(orw_dictionary_set(own, key + length, "%s", value));
    }
    if (orw_dictionary_size(own) == 0) return ORW_OK;
    const char *kind = orw_dictionary_get(own, "kind");
    if (!kind || strcmp(kind, orw_autoencoder.kind) != 0)
        return orw_error(ORW_ERR_INPUT, "kind: %s found, expected autoencoder", kind ? kind : "none");
    return orw_network_create(own, autoencoder);
}

/* Where a flow's description has such keys, its autoencoder is made, whose parameters follow the flow's, frozen. */
static orw_status add_autoencoder(orw_network *network, const orw_dictionary *given) {
    int height, width, channels;
    const orw_status status = make_autoencoder(given, &network->autoencoder);
    if (status != ORW_OK) return orw_blame("its autoencoder", status);
    const orw_network *autoencoder = network->autoencoder;
    if (!autoencoder) return ORW_OK;
    if (network->columns) return orw_error(ORW_ERR_INPUT, "columns: found beside an autoencoder, expected one of them");
    orw_autoencoder_latent(autoencoder, &height, &width, &channels);
    if (!orw_network_flows(network) || height != network->height || width != network->width ||
        channels != network->channels)
        return orw_error(ORW_ERR_INPUT, "autoencoder.latent: %dx%dx%d found, expected the %dx%dx%d of the %s", height,
                         width, channels, network->height, network->width, network->channels,
                         network->architecture->kind);
    network->autoencoder_first = network->parameters;
    for (int i = 0; i < autoencoder->parameters; i++)
        orw_network_add_frozen(network, ORW_AUTOENCODER_PREFIX, &autoencoder->parameter[i]);
    return orw_autoencoder_describe_in(autoencoder, network->description);
}

orw_status orw_network_create_stored(const orw_dictionary *description, orw_type type, orw_network **network) {
    *network = NULL;
    ORW_CALL(orw_check_locale());
    const orw_architecture *architecture = NULL;
    ORW_CALL(find_architecture(description, &architecture));
    ORW_CALL(refuse_unknown_keys(description, architecture));
    orw_network *made = calloc(1, sizeof *made);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "no memory for a network");
    made->architecture = architecture;
    orw_status status;
    ORW_TRY(status, orw_dictionary_create(&made->description), fail);
    ORW_TRY(status, orw_dictionary_set(made->description, "kind", "%s", architecture->kind), fail);
    ORW_TRY(status, architecture->build(made, description), fail);
    ORW_TRY(status, add_autoencoder(made, description), fail);
    ORW_TRY(status, made->status, fail);
    lay_out(made, type);
    *network = made;
    return ORW_OK;
fail:
    orw_network_destroy(&made);
    return status;
}

orw_status orw_network_hold_alone(orw_network *network) {
    if (network->held == 0) return ORW_OK;
    char what[64];
    snprintf(what, sizeof what, "%s with %zu frozen numbers", network->architecture->kind, network->numel);
    ORW_CALL(orw_memory_check(network->held, what));
    network->frozen = aligned_alloc(64, network->held);
    if (!network->frozen)
        return orw_error(ORW_ERR_SYSTEM, "no memory for %zu bytes of frozen parameters", network->held);
    memset(network->frozen, 0, network->held);
    orw_network_hold(network, network->frozen);
    return ORW_OK;
}

orw_status orw_network_create(const orw_dictionary *description, orw_network **network) {
    ORW_CALL(orw_network_create_stored(description, ORW_F32, network));
    orw_status status = orw_network_hold_alone(*network);
    if (status != ORW_OK) orw_network_destroy(network);
    return status;
}

void orw_network_destroy(orw_network **network) {
    if (!network || !*network) return;
    if ((*network)->plan) (*network)->architecture->destroy((*network)->plan);
    orw_network_destroy(&(*network)->autoencoder);
    orw_columns_destroy(&(*network)->columns);
    orw_dictionary_destroy(&(*network)->description);
    orw_replica_clear(&(*network)->shared_values);
    orw_replica_clear(&(*network)->shared_frozen);
    free((*network)->frozen);
    free((*network)->parameter);
    free(*network);
    *network = NULL;
}
