/* pipeline_config.c - the description of a unet2d has the keys of config.json and scheduler_config.json, but that
 * sample_size is height and width, and num_class_embeds is num_classes, as for other networks. */
#include "pipeline_config.h"

#include <string.h>

#include "model/diffusion.h"

bool orw_is_trainer_key(const char *key) {
    return orw_is_choice("decay|min_decay|optimization_step|update_after_step|use_ema_warmup|inv_gamma|power", key);
}

static orw_status take(const char *path, const char *key, const json_t *value, orw_dictionary *description) {
    char text[ORW_JSON_TEXT];
    ORW_CALL(orw_json_as_text(path, key, value, text));
    return orw_dictionary_set(description, key, "%s", text);
}

static orw_status take_size(const char *path, const json_t *size, orw_dictionary *description) {
    const bool pair = json_array_size(size) == 2;
    if (!pair && !json_is_integer(size))
        return orw_error(ORW_ERR_INPUT, "%s: sample_size: expected the side of its images, or [height, width]", path);
    ORW_CALL(take(path, "height", pair ? json_array_get(size, 0) : size, description));
    return take(path, "width", pair ? json_array_get(size, 1) : size, description);
}

orw_status orw_pipeline_take_unet(const char *path, json_t *config, orw_dictionary *description) {
    const char *class = json_string_value(json_object_get(config, "_class_name")), *key;
    json_t *value;
    if (!class || strcmp(class, "UNet2DModel") != 0)
        return orw_error(ORW_ERR_INPUT, "%s: _class_name %s found, expected UNet2DModel", path,
                         class ? class : "missing");
    ORW_CALL(orw_dictionary_set(description, "kind", "unet2d"));
    json_object_foreach(config, key, value) {
        const char *ours = strcmp(key, "num_class_embeds") == 0 ? "num_classes" : key;
        /* The U-Net's own num_train_timesteps is of learned time embeddings, which are refused. */
        if (key[0] == '_' || orw_is_choice("sample_size|num_train_timesteps|kind", key) || orw_is_trainer_key(key))
            continue;
        /* An option of a newer diffusers that is switched off. */
        if ((json_is_null(value) || json_is_false(value)) && !orw_network_knows(description, ours)) continue;
        ORW_CALL(take(path, ours, value, description));
    }
    return take_size(path, json_object_get(config, "sample_size"), description);
}

/* ---------------------------------------------------------------- and back -------------------------------------- */

static json_t *scalar_of(const char *text, size_t length) {
    if (strcmp(text, "none") == 0) return json_null();
    json_t *value = json_loadb(text, length, JSON_DECODE_ANY, NULL);
    return value ? value : json_stringn(text, length);
}

static json_t *value_of(const char *key, const char *text) {
    if (!orw_is_choice("block_out_channels|down_block_types|up_block_types", key)) return scalar_of(text, strlen(text));
    json_t *list = json_array();
    for (; *text; text += *text == ',') {
        const size_t length = strcspn(text, ",");
        json_array_append_new(list, scalar_of(text, length));
        text += length;
    }
    return list;
}

json_t *orw_pipeline_config(const orw_network *network, bool scheduler) {
    const orw_dictionary *description = orw_network_description(network);
    const bool flows = scheduler && orw_dictionary_get(description, "shift");
    json_t *config = json_pack("{s:s}", "_class_name",
                               flows       ? "FlowMatchEulerDiscreteScheduler"
                               : scheduler ? "DDPMScheduler"
                                           : "UNet2DModel");
    int height, width, channels, failed = 0;
    orw_network_shape(network, &height, &width, &channels);
    if (!scheduler)
        failed |= json_object_set_new(config, "sample_size",
                                      height == width ? json_integer(height) : json_pack("[i,i]", height, width));
    for (int i = 0; i < orw_dictionary_size(description); i++) {
        const char *key, *text;
        orw_dictionary_at(description, i, &key, &text);
        if (orw_is_schedule_key(key) != scheduler || (flows && strcmp(key, "prediction_type") == 0)) continue;
        if (orw_is_choice("kind|height|width|attention_names|" ORW_NOTE_SCHEDULER "|" ORW_NOTE_PIPELINE, key)) continue;
        failed |= json_object_set_new(config, strcmp(key, "num_classes") == 0 ? "num_class_embeds" : key,
                                      value_of(key, text));
    }
    if (!failed) return config;
    json_decref(config);
    return NULL;
}

bool orw_is_schedule_key(const char *key) {
    return orw_is_choice("num_train_timesteps|beta_schedule|beta_start|beta_end|prediction_type|"
                         "rescale_betas_zero_snr|variance_type|clip_sample|shift",
                         key);
}
