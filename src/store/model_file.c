/* model_file.c - a network's description and parameters, under PyTorch's names and in PyTorch's shapes. */
#include "model_file.h"
#include "base/local.h"
#include "base/named.h"
#include "model/blend.h"
#include "model/diffusion.h"
#include "model/latent.h"
#include "model/shared_weights.h"
#include "model/torch.h"
#include "model_text.h"
#include "outline.h"
#include "pipeline.h"
#include "place.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

void orw_model_clear(orw_model *model) {
    orw_network_free_values(model->network, model->values);
    orw_network_destroy(&model->network);
    model->values = NULL;
}

/* ---------------------------------------------------------------- writing --------------------------------------- */

typedef struct model {
    const orw_network *network;
    const float *values;
    const orw_dictionary *about;
    bool small;
    const char *fetched, *digest; /* the model of data/fetch that has its parameters; or NULL */
} model;

static orw_status write_origin(hid_t group, const orw_origin *origin) {
    if (!*origin->digest) return ORW_OK;
    ORW_CALL(orw_h5_write_text(group, "base.file", origin->path));
    ORW_CALL(orw_h5_write_text(group, "base.xxh64", origin->digest));
    return orw_h5_write_text(group, "base.type", orw_type_of(origin->type)->name);
}

static orw_status write_parameters(hid_t group, const model *m) {
    const orw_dictionary *description = orw_network_description(m->network);
    const orw_origin *origin = orw_network_origin(m->network);
    const orw_part part = *origin->digest ? ORW_PART_ADAPTERS : ORW_PART_WHOLE;
    uint64_t digest = orw_model_digest_texts(description);
    char text[17];
    float *torch = orw_model_scratch(m->network);
    orw_status status = torch ? orw_h5_write_texts(group, description) : ORW_ERR_SYSTEM;
    if (status == ORW_OK) status = write_origin(group, origin);
    if (part == ORW_PART_ADAPTERS) digest = orw_model_digest_origin(origin, digest);
    for (int i = 0; i < orw_network_parameter_count(m->network) && status == ORW_OK; i++) {
        const orw_parameter *parameter = orw_network_parameter(m->network, i);
        hsize_t shape[4];
        if (!orw_part_has(part, parameter)) continue;
        for (int d = 0; d < parameter->rank; d++) shape[d] = (hsize_t)parameter->shape[d];
        orw_parameter_export(parameter, m->values, torch);
        digest = orw_model_digest_parameter(parameter, torch, digest);
        /* Every policy repeats its autoencoder: in half the room, where that loses nothing. */
        const bool small = m->small || (parameter->frozen && orw_network_autoencoder(m->network, NULL).network);
        status = orw_h5_write_floats(group, parameter->name, parameter->rank, shape, torch, small);
    }
    snprintf(text, sizeof text, "%016" PRIx64, digest);
    if (status == ORW_OK) status = orw_h5_write_text(group, "xxh64", text);
    free(torch);
    return status;
}

static orw_status write_name(hid_t group, const model *m) {
    ORW_CALL(orw_h5_write_texts(group, orw_network_description(m->network)));
    ORW_CALL(orw_h5_write_text(group, ORW_SOURCE_FETCHED, m->fetched));
    return orw_h5_write_text(group, "xxh64", m->digest);
}

static orw_status write_content(hid_t file, const void *context) {
    const model *m = context;
    hid_t group;
    ORW_CALL(orw_h5_write_provenance(file, m->about));
    ORW_CALL(orw_h5_make_group(file, "parameters", &group));
    orw_status status = (m->fetched ? write_name : write_parameters)(group, m);
    return orw_h5_closed(status, H5Gclose(group), "H5Gclose");
}

static orw_status save(const char *path, const model *content) {
    ORW_CALL(orw_h5_make(path, NULL, "model", true, write_content, content));
    return orw_h5_commit(path, true);
}

orw_status orw_model_save(const char *path, const orw_network *network, const float *values,
                          const orw_dictionary *about) {
    return save(path, &(model){.network = network, .values = values, .about = about});
}

orw_status orw_model_save_small(const char *path, const orw_network *network, const float *values,
                                const orw_dictionary *about) {
    return save(path, &(model){.network = network, .values = values, .about = about, .small = true});
}

/* ---------------------------------------------------------------- a fetched model, by its name -------------------- */

static orw_status load_fetched(const char *name, orw_network **network, float **values, char digest[17]) {
    char folder[ORW_OUTPUT];
    if (strstr(name, "..")) return orw_error(ORW_ERR_INPUT, "found '%.64s', expected a model's name", name);
    ORW_CALL(orw_model_by_name(name, folder));
    return orw_pipeline_load(folder, network, values, digest);
}

orw_status orw_model_save_or_name(const char *path, const orw_network *network, const float *values,
                                  const orw_dictionary *about, const char *name) {
    ORW_LOCAL(orw_model_clear) orw_model fetched = {0};
    char digest[17];
    const bool same = name && orw_network_is_diffusion(network) && orw_network_blend_until(network) == 0 &&
                      load_fetched(name, &fetched.network, &fetched.values, digest) == ORW_OK &&
                      orw_model_digest_texts(orw_network_description(network)) ==
                          orw_model_digest_texts(orw_network_description(fetched.network)) &&
                      memcmp(values, fetched.values, orw_network_size(network) * sizeof *values) == 0;
    return save(path, &(model){network, values, about, false, same ? name : NULL, digest});
}

static orw_status read_fetched(const orw_source *s, orw_network **network, float **values, char digest[17]) {
    char found[17];
    ORW_CALL(orw_source_named(s->path, load_fetched(s->fetched, network, values, found)));
    if (digest) memcpy(digest, found, sizeof found);
    if (strcmp(found, s->said) == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: stands for %s, which has digest %s, expected %s: is it another revision?",
                     s->path, s->fetched, found, s->said);
}

/* ---------------------------------------------------------------- what adapters are added to --------------------- */

static orw_type type_in_memory(const orw_network *network) {
    for (int i = 0; i < orw_network_parameter_count(network); i++) {
        const orw_parameter *parameter = orw_network_parameter(network, i);
        if (parameter->frozen && parameter->large) return parameter->type;
    }
    return ORW_F32;
}

orw_status orw_model_rest_on(orw_network *network, const char *path, const char digest[17], bool rounded) {
    orw_origin origin = {.type = type_in_memory(network), .rounded = rounded};
    char *whole = realpath(path, NULL);
    const size_t length = whole ? strlen(whole) : sizeof origin.path;
    if (length < sizeof origin.path) memcpy(origin.path, whole, length + 1);
    free(whole);
    if (length >= sizeof origin.path) return orw_error(ORW_ERR_INPUT, "%s: its whole path cannot be told", path);
    memcpy(origin.digest, digest, sizeof origin.digest);
    orw_network_rest_on(network, &origin);
    return ORW_OK;
}

static bool is_file(const char *path) {
    struct stat about;
    return stat(path, &about) == 0 && S_ISREG(about.st_mode);
}

/* The file in which the base is: the one that was given, else where the adapters' file says or beside it. Anyone can
 * write a name into a file: what is read there is a whole model file with the right digest, or nothing. */
static orw_status find_base(const orw_source *s, const char *given, char place[ORW_OUTPUT]) {
    const char *slash = strrchr(s->origin.path, '/');
    snprintf(place, ORW_OUTPUT, "%s", given ? given : s->origin.path);
    if (is_file(place)) return ORW_OK;
    if (!given && slash) {
        ORW_CALL(orw_json_beside(s->path, slash + 1, place));
        if (is_file(place)) return ORW_OK;
    }
    return orw_error(ORW_ERR_INPUT, "%s: adapters of the model %s (digest %s), which is %s", s->path,
                     given ? given : s->origin.path, s->origin.digest,
                     given ? "not there" : "neither there nor beside them (--base FILE of orw says where)");
}

/* The numbers that adapters are added to; the network remembers where they are. */
static orw_status read_base(const orw_source *s, const char *given, orw_network *network) {
    char place[ORW_OUTPUT];
    orw_source base;
    bool rounded = false;
    ORW_CALL(find_base(s, given, place));
    orw_status status = orw_source_open(place, &base);
    if (status == ORW_OK && strcmp(base.said, s->origin.digest) != 0)
        status = orw_error(ORW_ERR_INPUT, "%s: adapters of another model: %s has digest %s, expected %s", s->path,
                           place, base.said, s->origin.digest);
    if (status == ORW_OK) status = orw_network_hold_alone(network);
    if (status == ORW_OK) status = orw_source_read(&base, network, ORW_PART_BASE, NULL, &rounded);
    status = orw_source_close(&base, status);
    return status == ORW_OK ? orw_model_rest_on(network, place, s->origin.digest, rounded) : status;
}

/* ---------------------------------------------------------------- reading --------------------------------------- */

static orw_status load_torch(const char *source, orw_network **network, float **values, char digest[17]) {
    *network = NULL;
    *values = NULL;
    orw_status status = orw_torch_create(source, network, values);
    if (status == ORW_OK && digest) status = orw_model_digest(*network, *values, digest);
    return orw_model_finish(status, network, values);
}

orw_text_input orw_model_text_input(const char *name) {
    char path[ORW_OUTPUT];
    struct stat about;
    orw_source s;
    if (orw_model_locate(name, path) != ORW_OK || stat(path, &about) != 0 || !S_ISREG(about.st_mode))
        return ORW_READS_NO_TEXT;
    const orw_status status = orw_source_open(path, &s);
    const char *kind = status == ORW_OK ? orw_dictionary_get(s.description, "kind") : NULL;
    const char *vocabulary = kind ? orw_dictionary_get(s.description, "vocabulary") : NULL;
    const orw_text_input input = vocabulary && atoi(vocabulary) > 0   ? ORW_READS_CAPTIONS
                                 : kind && strcmp(kind, "mmdit") == 0 ? ORW_READS_ENCODED
                                                                      : ORW_READS_NO_TEXT;
    orw_source_close(&s, status);
    return input;
}

orw_status orw_model_load_on(const char *path, const char *base, orw_network **network, float **values,
                             char digest[17]) {
    if (!base && orw_is_torch_source(path)) return load_torch(path, network, values, digest);
    if (!base && orw_is_pipeline(path)) return orw_pipeline_load(path, network, values, digest);
    orw_source s;
    *network = NULL;
    *values = NULL;
    orw_status status = orw_source_open(path, &s);
    const bool adapters = *s.origin.digest;
    if (status == ORW_OK && base && !adapters)
        status = orw_error(ORW_ERR_INPUT, "%s: a whole model, expected adapters for %s", path, base);
    if (status == ORW_OK && *s.fetched)
        return orw_model_finish(orw_source_close(&s, read_fetched(&s, network, values, digest)), network, values);
    if (status == ORW_OK)
        status = orw_source_named(path, adapters ? orw_network_create_stored(s.description, s.origin.type, network)
                                                 : orw_network_create(s.description, network));
    if (status == ORW_OK && adapters) status = read_base(&s, base, *network);
    if (status == ORW_OK) status = orw_model_take_values(path, *network, values);
    if (status == ORW_OK)
        status = orw_source_read(&s, *network, adapters ? ORW_PART_ADAPTERS : ORW_PART_WHOLE, *values, NULL);
    if (status == ORW_OK && digest) memcpy(digest, s.said, sizeof s.said);
    return orw_model_finish(orw_source_close(&s, status), network, values);
}

orw_status orw_model_load(const char *path, orw_network **network, float **values, char digest[17]) {
    return orw_model_load_on(path, NULL, network, values, digest);
}

orw_status orw_model_outline(const char *path, orw_network **network, char digest[17]) {
    ORW_LOCAL(orw_free) float *values = NULL;
    orw_source s;
    *network = NULL;
    if (orw_is_torch_source(path)) return orw_model_load(path, network, &values, digest);
    if (orw_is_pipeline(path)) return orw_pipeline_load(path, network, NULL, NULL);
    orw_status status = orw_source_open(path, &s);
    const char *kind = status == ORW_OK ? orw_dictionary_get(s.description, "kind") : NULL;
    const bool diffusion = kind && strcmp(kind, "unet2d") == 0;
    if (diffusion) status = orw_source_named(path, orw_network_create(s.description, network));
    if (digest) memcpy(digest, s.said, sizeof s.said);
    status = orw_model_finish(orw_source_close(&s, status), network, &values);
    return status != ORW_OK || diffusion ? status : orw_model_load(path, network, &values, digest);
}
