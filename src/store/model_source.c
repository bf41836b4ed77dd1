/* model_source.c - reading a model file: its description, its numbers, its digest. */
#include "model_file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

bool orw_part_has(orw_part part, const orw_parameter *parameter) {
    return part == ORW_PART_WHOLE || parameter->frozen == (part == ORW_PART_BASE);
}

/* ---------------------------------------------------------------- the digest ------------------------------------ */

/* XXH64 of the description and of every parameter's name and values: the same model has the same digest wherever it was
 * trained, whatever the file says about its origin. */
uint64_t orw_model_digest_texts(const orw_dictionary *texts) {
    uint64_t digest = 0;
    for (int i = 0; i < orw_dictionary_size(texts); i++) {
        const char *key, *value;
        orw_dictionary_at(texts, i, &key, &value);
        if (strncmp(key, "about.", strlen("about.")) == 0) continue; /* a note */
        digest = orw_digest(key, strlen(key) + 1, digest);
        digest = orw_digest(value, strlen(value) + 1, digest);
    }
    return digest;
}

/* The base stands for its parameters; what has rounded them makes another model. */
uint64_t orw_model_digest_origin(const orw_origin *origin, uint64_t digest) {
    digest = orw_digest(origin->digest, sizeof origin->digest, digest);
    return origin->rounded ? orw_digest("rounded", 8, digest) : digest;
}

uint64_t orw_model_digest_parameter(const orw_parameter *parameter, const float *torch, uint64_t digest) {
    digest = orw_digest(parameter->name, strlen(parameter->name) + 1, digest);
    return orw_digest(torch, parameter->count * sizeof *torch, digest);
}

float *orw_model_scratch(const orw_network *network) {
    size_t most = 1;
    for (int i = 0; i < orw_network_parameter_count(network); i++) {
        size_t count = orw_network_parameter(network, i)->count;
        if (count > most) most = count;
    }
    float *torch = malloc(most * sizeof *torch);
    if (!torch) orw_error(ORW_ERR_SYSTEM, "out of memory for %zu numbers", most);
    return torch;
}

orw_status orw_model_digest(const orw_network *network, const float *values, char text[17]) {
    uint64_t digest = orw_model_digest_texts(orw_network_description(network));
    float *torch = orw_model_scratch(network);
    if (!torch) return ORW_ERR_SYSTEM;
    for (int i = 0; i < orw_network_parameter_count(network); i++) {
        orw_parameter_export(orw_network_parameter(network, i), values, torch);
        digest = orw_model_digest_parameter(orw_network_parameter(network, i), torch, digest);
    }
    free(torch);
    snprintf(text, 17, "%016" PRIx64, digest);
    return ORW_OK;
}

/* ---------------------------------------------------------------- parameters ------------------------------------ */

static orw_status check_shape(const orw_parameter *parameter, const orw_h5_array *array, const char *path) {
    bool same = array->rank == parameter->rank && array->kind == H5T_FLOAT;
    for (int d = 0; d < parameter->rank && same; d++) same = array->shape[d] == (hsize_t)parameter->shape[d];
    if (same) return ORW_OK;
    char found[160] = "", expected[160] = "";
    size_t used = 0;
    for (int d = 0; d < array->rank && used < sizeof found; d++)
        used += (size_t)snprintf(found + used, sizeof found - used, "%s%llu", d ? "," : "",
                                 (unsigned long long)array->shape[d]);
    used = 0;
    for (int d = 0; d < parameter->rank; d++)
        used += (size_t)snprintf(expected + used, sizeof expected - used, "%s%d", d ? "," : "", parameter->shape[d]);
    return orw_error(ORW_ERR_INPUT, "%s: parameter '%s' has shape [%s], expected [%s]", path, parameter->name, found,
                     expected);
}

/* A parameter that the network, or this part of it, does not have. */
static orw_status refuse_extra(const orw_source *s, const orw_network *network, orw_part part) {
    for (int i = 0, count = orw_h5_members(s->group); i < count; i++) {
        char name[ORW_H5_NAME];
        ORW_CALL(orw_h5_member(s->group, i, name));
        const int known = orw_network_find(network, name);
        if (known < 0 || !orw_part_has(part, orw_network_parameter(network, known)))
            return orw_error(ORW_ERR_INPUT, "%s: parameter '%s' does not belong to the network that the file describes",
                             s->path, name);
    }
    return ORW_OK;
}

/* Whether what is stored of a frozen parameter is what it was made of. */
static bool is_kept(const orw_parameter *parameter, const float *torch) {
    float back[4096];
    const size_t most = sizeof back / sizeof *back;
    for (size_t at = 0; at < parameter->count; at += most) {
        const size_t count = parameter->count - at < most ? parameter->count - at : most;
        orw_parameter_read(parameter, NULL, at, count, back);
        if (memcmp(back, torch + at, count * sizeof *back) != 0) return false;
    }
    return true;
}

orw_status orw_source_read(const orw_source *s, const orw_network *network, orw_part part, float *values,
                           bool *rounded) {
    float *torch = orw_model_scratch(network);
    uint64_t digest = s->described;
    char text[17];
    bool kept = true;
    if (part == ORW_PART_ADAPTERS) digest = orw_model_digest_origin(orw_network_origin(network), digest);
    orw_status status = torch ? refuse_extra(s, network, part) : ORW_ERR_SYSTEM;
    for (int i = 0; i < orw_network_parameter_count(network) && status == ORW_OK; i++) {
        const orw_parameter *parameter = orw_network_parameter(network, i);
        orw_h5_array array;
        if (!orw_part_has(part, parameter)) continue;
        status = orw_h5_inspect(s->group, s->path, parameter->name, &array);
        if (status == ORW_OK) status = check_shape(parameter, &array, s->path);
        if (status == ORW_OK) status = orw_h5_read_floats(s->group, parameter->name, parameter->count, torch);
        if (status != ORW_OK) break;
        digest = orw_model_digest_parameter(parameter, torch, digest);
        orw_parameter_import(parameter, torch, values);
        if (rounded && parameter->type != ORW_F32) kept = kept && is_kept(parameter, torch);
    }
    free(torch);
    if (status != ORW_OK) return status;
    if (rounded) *rounded = !kept;
    snprintf(text, sizeof text, "%016" PRIx64, digest);
    if (strcmp(text, s->said) == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: the digest of its parameters is %s, expected %s", s->path, text, s->said);
}

/* ---------------------------------------------------------------- the file -------------------------------------- */

static orw_status take_origin(const char *path, const char *key, const char *value, orw_origin *origin) {
    if (strcmp(key, "base.file") == 0 && strlen(value) < sizeof origin->path)
        snprintf(origin->path, sizeof origin->path, "%s", value);
    else if (strcmp(key, "base.xxh64") == 0 && strlen(value) == 16)
        snprintf(origin->digest, sizeof origin->digest, "%s", value);
    else if (strcmp(key, "base.type") != 0 || !orw_type_find(value, &origin->type))
        return orw_error(ORW_ERR_INPUT, "%s: parameters@%s: '%.64s' says of no base what it is", path, key, value);
    return ORW_OK;
}

/* The file's attributes of /parameters: the description; the digest, and what adapters are added to, apart. */
static orw_status read_description(orw_source *s) {
    orw_dictionary *all = NULL;
    ORW_CALL(orw_dictionary_create(&all));
    orw_status status = orw_h5_texts(s->group, all);
    for (int i = 0; i < orw_dictionary_size(all) && status == ORW_OK; i++) {
        const char *key, *value;
        orw_dictionary_at(all, i, &key, &value);
        if (strcmp(key, "xxh64") == 0)
            snprintf(s->said, sizeof s->said, "%s", value);
        else if (strcmp(key, ORW_SOURCE_FETCHED) == 0)
            snprintf(s->fetched, sizeof s->fetched, "%s", value);
        else if (strncmp(key, "base.", 5) == 0)
            status = take_origin(s->path, key, value, &s->origin);
        else
            status = orw_dictionary_set(s->description, key, "%s", value);
    }
    orw_dictionary_destroy(&all);
    return status;
}

orw_status orw_source_open(const char *path, orw_source *s) {
    *s = (orw_source){.path = path, .file = H5I_INVALID_HID, .group = H5I_INVALID_HID};
    ORW_CALL(orw_dictionary_create(&s->description));
    ORW_CALL(orw_h5_open(path, "model", &s->file));
    ORW_CALL(orw_h5_open_group(s->file, path, "parameters", &s->group));
    ORW_CALL(read_description(s));
    s->described = orw_model_digest_texts(s->description);
    return ORW_OK;
}

orw_status orw_source_close(orw_source *s, orw_status status) {
    if (s->group >= 0) H5Gclose(s->group);
    if (s->file >= 0) status = orw_h5_close(s->file, status);
    orw_dictionary_destroy(&s->description);
    return status;
}

orw_status orw_source_named(const char *path, orw_status status) {
    char reason[512];
    if (status == ORW_OK) return status;
    snprintf(reason, sizeof reason, "%s", orw_error_text());
    return orw_error(status, "%s: %s", path, reason);
}

orw_status orw_model_take_values(const char *path, const orw_network *network, float **values) {
    ORW_CALL(orw_memory_check(orw_network_size(network) * sizeof(float), path));
    *values = orw_network_values(network);
    return *values ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
}

orw_status orw_model_finish(orw_status status, orw_network **network, float **values) {
    if (status == ORW_OK) return ORW_OK;
    free(*values);
    *values = NULL;
    orw_network_destroy(network);
    return status;
}
