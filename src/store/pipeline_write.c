/* pipeline_write.c - a unet2d as the folder of a pipeline of diffusers. */
#include "base/local.h"
#include "model/blend.h"
#include "model/diffusion.h"
#include "pipeline_config.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { WEIGHTS, CONFIG, SCHEDULE, INDEX, UNET, SCHEDULER, TOP, ENTRIES }; /* in an order in which they can be removed */
static const char *const entries[ENTRIES] = {"/unet/diffusion_pytorch_model.safetensors",
                                             "/unet/config.json",
                                             "/scheduler/scheduler_config.json",
                                             "/model_index.json",
                                             "/unet",
                                             "/scheduler",
                                             ""};

/* Frees `value`. */
static orw_status write_json(const char *path, json_t *value) {
    char *text = json_dumps(value, JSON_INDENT(2) | JSON_REAL_PRECISION(9));
    json_decref(value);
    if (!text) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to write it", path);
    const size_t length = strlen(text);
    text[length] = '\n';
    const orw_status status = orw_replace_file(path, text, length + 1);
    free(text);
    return status;
}

orw_status orw_pipeline_save_config(const char *path, const orw_network *network) {
    return write_json(path, orw_pipeline_config(network, false));
}

static orw_status write_note(const char *path, const char *text) {
    return orw_replace_file(path, text, strlen(text));
}

/* The scheduler and the pipeline's class as they came, so that diffusers samples as it did. */
static orw_status write_sampler(char path[ENTRIES][ORW_OUTPUT], const orw_network *network) {
    const orw_dictionary *description = orw_network_description(network);
    ORW_LOCAL(json_destroy) json_t *config = orw_pipeline_own_scheduler(description);
    const char *index = config ? orw_dictionary_get(description, ORW_NOTE_PIPELINE) : NULL;
    if (config) {
        ORW_CALL(write_note(path[SCHEDULE], orw_dictionary_get(description, ORW_NOTE_SCHEDULER)));
    } else {
        config = orw_pipeline_config(network, true);
        ORW_CALL(write_json(path[SCHEDULE], json_incref(config)));
    }
    if (index) return write_note(path[INDEX], index);
    const char *class = json_string_value(json_object_get(config, "_class_name"));
    return write_json(path[INDEX],
                      json_pack("{s:s,s:[s,s],s:[s,s]}", "_class_name", "DDPMPipeline", "unet", "diffusers",
                                "UNet2DModel", "scheduler", "diffusers", class ? class : "DDPMScheduler"));
}

static orw_status write_entries(char path[ENTRIES][ORW_OUTPUT], const orw_network *network, const float *values,
                                const orw_dictionary *metadata) {
    ORW_CALL(orw_make_directories(path[UNET]));
    ORW_CALL(orw_make_directories(path[SCHEDULER]));
    ORW_CALL(orw_safetensors_save_network(path[WEIGHTS], network, values, metadata));
    ORW_CALL(orw_pipeline_save_config(path[CONFIG], network));
    return write_sampler(path, network);
}

orw_status orw_pipeline_save(const char *folder, const orw_network *network, const float *values,
                             const orw_dictionary *metadata) {
    char path[ENTRIES][ORW_OUTPUT];
    int length = (int)strlen(folder);
    if (!orw_network_is_diffusion(network))
        return orw_error(
            ORW_ERR_INPUT,
            "%s: a folder is written for a diffusion model (unet2d), but this is a %s; expected a file's name", folder,
            orw_network_kind(network));
    ORW_CALL(orw_network_check_exportable(network, folder));
    while (length > 1 && folder[length - 1] == '/') length--;
    for (int i = 0; i < ENTRIES; i++)
        if (snprintf(path[i], ORW_OUTPUT, "%.*s.partial%s", length, folder, entries[i]) >= ORW_OUTPUT)
            return orw_error(ORW_ERR_INPUT, "%.200s..: the name is too long", folder);
    orw_status status = write_entries(path, network, values, metadata);
    if (status == ORW_OK && rename(path[TOP], folder) != 0)
        status = orw_error(ORW_ERR_INPUT, "%s: %s; expected a new or an empty folder", folder, strerror(errno));
    for (int i = 0; status != ORW_OK && i < ENTRIES; i++) remove(path[i]);
    return status;
}
