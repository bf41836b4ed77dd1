/* pipeline.c - reading a folder of diffusers with one UNet2DModel. */
#include "base/local.h"
#include "base/textfile.h"
#include "imported.h"
#include "model/diffusion.h"
#include "model_file.h"
#include "pipeline_config.h"
#include "pretrained.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define WEIGHTS "diffusion_pytorch_model"

/* FOLDER/PART/NAME, or FOLDER/NAME. */
static bool find(const char *folder, const char *part, const char *name, char path[ORW_OUTPUT]) {
    if (snprintf(path, ORW_OUTPUT, "%s/%s/%s", folder, part, name) < ORW_OUTPUT && access(path, F_OK) == 0) return true;
    return snprintf(path, ORW_OUTPUT, "%s/%s", folder, name) < ORW_OUTPUT && access(path, F_OK) == 0;
}

bool orw_is_pipeline(const char *folder) {
    char path[ORW_OUTPUT];
    json_t *config;
    if (!find(folder, "unet", "config.json", path)) return false;
    if (orw_json_read(path, &config) != ORW_OK) return true; /* loading says what is wrong with it */
    const char *class = json_string_value(json_object_get(config, "_class_name"));
    const bool is = class && strncmp(class, "UNet", 4) == 0;
    json_decref(config);
    return is;
}

const char *orw_pipeline_class(const char *folder, char name[ORW_JSON_TEXT]) {
    const char *index = ORW_FORMAT("%s/model_index.json", folder);
    const char *path = orw_file_exists(index) ? index : ORW_FORMAT("%s/config.json", folder);
    ORW_LOCAL(json_destroy) json_t *config = NULL;
    const bool read = orw_file_exists(path) && orw_json_read(path, &config) == ORW_OK;
    const char *class = read ? json_string_value(json_object_get(config, "_class_name")) : NULL;
    snprintf(name, ORW_JSON_TEXT, "%s", class ? class : "");
    return name;
}

static orw_status find_weights(const char *folder, char path[ORW_OUTPUT]) {
    ORW_CALL(orw_weights_find(ORW_FORMAT("%s/unet", folder), WEIGHTS, path));
    if (!*path) ORW_CALL(orw_weights_find(folder, WEIGHTS, path));
    if (*path) return ORW_OK;
    if (!find(folder, "unet", WEIGHTS ".bin", path))
        return orw_error(ORW_ERR_INPUT, "%s: no " WEIGHTS ".safetensors in it or in its unet/", folder);
    return orw_error(ORW_ERR_INPUT,
                     "%s: a PyTorch pickle, expected safetensors; convert it in Python: "
                     "diffusers.UNet2DModel.from_pretrained(ITS_FOLDER).save_pretrained(ITS_FOLDER)",
                     path);
}

/* model_index.json: a U-Net of latents, or under a text encoder, draws no images by itself. */
static orw_status refuse_others(const char *path, json_t *index, orw_dictionary *unused) {
    const char *class = json_string_value(json_object_get(index, "_class_name")), *key;
    json_t *value;
    (void)unused;
    json_object_foreach(index, key, value) {
        if (json_is_string(json_array_get(value, 1)) && strcmp(key, "unet") != 0 && strcmp(key, "scheduler") != 0)
            return orw_error(ORW_ERR_INPUT,
                             "%s: found %s, a pipeline of several networks (%s), expected unet and scheduler alone",
                             path, class ? class : "no class", key);
    }
    return ORW_OK;
}

static orw_status read_with(orw_status (*take)(const char *, json_t *, orw_dictionary *), const char *path,
                            orw_dictionary *description) {
    json_t *config;
    ORW_CALL(orw_json_read(path, &config));
    const orw_status status = take(path, config, description);
    json_decref(config);
    return status;
}

static orw_status keep_file(const char *path, const char *note, orw_dictionary *description) {
    ORW_LOCAL(orw_free) char *text = NULL;
    ORW_CALL(orw_text_read(path, 1 << 20, &text));
    return orw_dictionary_set(description, note, "%s", text);
}

/* Where a U-Net's settings lie; `index` is "" where there is none. */
typedef struct settings {
    char config[ORW_OUTPUT], scheduler[ORW_OUTPUT], index[ORW_OUTPUT];
} settings;

static bool find_sampler(const char *folder, settings *at) {
    if (!find(folder, "unet", "model_index.json", at->index)) *at->index = '\0';
    return find(folder, "scheduler", "scheduler_config.json", at->scheduler);
}

/* Takes the last name off a whole path if it matches the pattern. */
static bool leave(char *path, const char *pattern) {
    char *slash = strrchr(path, '/');
    if (!slash || fnmatch(pattern, slash + 1, 0) != 0) return false;
    *slash = '\0';
    return true;
}

/* diffusers' training script saves OUT/checkpoint-N/unet and unet_ema, and the scheduler in OUT alone. */
static orw_status find_settings(const char *folder, settings *at) {
    ORW_LOCAL(orw_free) char *above = realpath(folder, NULL);
    if (!find(folder, "unet", "config.json", at->config))
        return orw_error(ORW_ERR_INPUT, "%s: no config.json in it or in its unet/", folder);
    if (find_sampler(folder, at) || !above || *at->index) return ORW_OK;
    if ((leave(above, "unet") || leave(above, "unet_ema")) && find_sampler(above, at)) return ORW_OK;
    if (leave(above, "checkpoint-[0-9]*")) find_sampler(above, at);
    return ORW_OK;
}

static orw_status describe(const char *folder, settings *at, orw_dictionary *description) {
    ORW_CALL(find_settings(folder, at));
    if (*at->index) ORW_CALL(read_with(refuse_others, at->index, NULL));
    ORW_CALL(read_with(orw_pipeline_take_unet, at->config, description));
    if (!orw_file_exists(at->scheduler))
        return orw_error(ORW_ERR_INPUT,
                         "%s: no scheduler_config.json in it or in its scheduler/, expected the pipeline's folder, "
                         "with the schedule that the U-Net was trained on",
                         folder);
    ORW_CALL(read_with(orw_pipeline_take_scheduler, at->scheduler, description));
    ORW_CALL(keep_file(at->scheduler, ORW_NOTE_SCHEDULER, description));
    return *at->index ? keep_file(at->index, ORW_NOTE_PIPELINE, description) : ORW_OK;
}

/* A refusal begins with its key, which tells the file. */
static orw_status create(const settings *at, const orw_dictionary *description, orw_network **network) {
    const orw_status status = orw_network_create(description, network);
    const char *key = ORW_FORMAT("%.*s", (int)strcspn(orw_error_text(), ": "), orw_error_text());
    return orw_source_named(orw_is_schedule_key(key) ? at->scheduler : at->config, status);
}

/* Early versions of diffusers named the layers of attention otherwise. A network keeps the names that it came with. */
static const char *attention_names(const orw_safetensors *file) {
    for (int i = 0; i < orw_safetensors_count(file); i++)
        if (strstr(orw_safetensors_name(file, i), ".query.")) return "query";
    return "to_q";
}

static orw_status check_classes(const char *weights, const orw_safetensors *file, const orw_network *network) {
    const char *names = orw_dictionary_get(orw_safetensors_metadata(file), "about.data.classes");
    const char *shown = orw_dictionary_get(orw_safetensors_metadata(file), "about.data.shown");
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    ORW_CALL(orw_dictionary_create(&about));
    if (names) ORW_CALL(orw_dictionary_set(about, "data.classes", "%s", names));
    if (shown) ORW_CALL(orw_dictionary_set(about, "data.shown", "%s", shown));
    return orw_imported_check_classes(weights, network, about);
}

orw_status orw_pipeline_load_behind(const char *folder, const char *prefix, orw_network **network, float **values,
                                    char digest[17]) {
    char weights[ORW_OUTPUT];
    settings at;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *description = NULL;
    ORW_LOCAL(orw_safetensors_close) orw_safetensors *file = NULL;
    orw_status status;
    *network = NULL;
    if (values) *values = NULL;
    ORW_CALL(orw_dictionary_create(&description));
    ORW_CALL(describe(folder, &at, description));
    ORW_CALL(find_weights(folder, weights));
    ORW_CALL(orw_safetensors_open(weights, &file));
    ORW_CALL(orw_dictionary_set(description, "attention_names", "%s", attention_names(file)));
    ORW_CALL(create(&at, description, network));
    ORW_TRY(status, orw_safetensors_unwrap(file, *network, prefix), done);
    ORW_TRY(status, check_classes(weights, file, *network), done);
    /* Before memory is asked for: a config.json can claim a network of any size. */
    ORW_TRY(status, orw_safetensors_load_network(file, *network, NULL), done);
    if (!values) return ORW_OK;
    ORW_TRY(status, orw_model_take_values(weights, *network, values), done);
    ORW_TRY(status, orw_safetensors_load_network(file, *network, *values), done);
    if (digest) status = orw_model_digest(*network, *values, digest);
done:
    return orw_model_finish(status, network, values ? values : &(float *){NULL});
}

orw_status orw_pipeline_load(const char *folder, orw_network **network, float **values, char digest[17]) {
    return orw_pipeline_load_behind(folder, NULL, network, values, digest);
}

orw_status orw_pipeline_provenance(const char *folder, orw_dictionary *into) {
    char weights[ORW_OUTPUT];
    ORW_LOCAL(orw_safetensors_close) orw_safetensors *file = NULL;
    ORW_CALL(find_weights(folder, weights));
    ORW_CALL(orw_safetensors_open(weights, &file));
    return orw_safetensors_provenance(file, into);
}
