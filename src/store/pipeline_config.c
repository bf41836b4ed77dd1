/* pipeline_config.c - the description of a unet2d has the keys of config.json and scheduler_config.json, but that
 * sample_size is height and width, and num_class_embeds is num_classes, as for other networks. */
#include "pipeline_config.h"

#include <string.h>

static const char of_schedule[] = " num_train_timesteps beta_schedule beta_start beta_end prediction_type "
                                  "rescale_betas_zero_snr variance_type clip_sample ";
/* How diffusers' samplers step: nothing that the network has learnt. */
static const char of_samplers[] =
    " clip_sample_range thresholding dynamic_thresholding_ratio sample_max_value timestep_spacing steps_offset "
    "set_alpha_to_one skip_prk_steps tensor_format timestep_values solver_order solver_type algorithm_type "
    "lower_order_final euler_at_final final_sigmas_type "
    "lambda_min_clipped interpolation_type use_karras_sigmas use_exponential_sigmas use_beta_sigmas use_lu_lambdas "
    "flow_shift time_shift_type ";
/* Known, and right where they are null or false. */
static const char unset[] = " trained_betas variance_type use_flow_sigmas use_dynamic_shifting ";

static bool among(const char *words, const char *key) {
    char word[64];
    return !strchr(key, ' ') && snprintf(word, sizeof word, " %s ", key) < (int)sizeof word && strstr(words, word);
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
    json_object_foreach(config, key, value) {
        /* The U-Net's own num_train_timesteps is of learned time embeddings, which are refused. */
        if (key[0] == '_' || among(" sample_size num_train_timesteps ", key)) continue;
        ORW_CALL(take(path, strcmp(key, "num_class_embeds") == 0 ? "num_classes" : key, value, description));
    }
    ORW_CALL(take_size(path, json_object_get(config, "sample_size"), description));
    return orw_dictionary_set(description, "kind", "unet2d");
}

orw_status orw_pipeline_take_scheduler(const char *path, json_t *config, orw_dictionary *description) {
    const char *class = json_string_value(json_object_get(config, "_class_name")), *key;
    json_t *value;
    if (!json_object_get(config, "beta_schedule"))
        return orw_error(ORW_ERR_INPUT, "%s: %s without beta_schedule found, expected one like DDPMScheduler", path,
                         class ? class : "a scheduler");
    json_object_foreach(config, key, value) {
        if (key[0] == '_' || among(of_samplers, key)) continue;
        if (among(unset, key) && (json_is_null(value) || json_is_false(value))) continue;
        if (strcmp(key, "predict_epsilon") == 0 && json_is_true(value)) continue;
        if (!among(of_schedule, key))
            return orw_error(ORW_ERR_INPUT, "%s: %s: this option of a scheduler is not supported", path, key);
        ORW_CALL(take(path, key, value, description));
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- and back -------------------------------------- */

static json_t *scalar_of(const char *text, size_t length) {
    if (strcmp(text, "none") == 0) return json_null();
    json_t *value = json_loadb(text, length, JSON_DECODE_ANY, NULL);
    return value ? value : json_stringn(text, length);
}

static json_t *value_of(const char *key, const char *text) {
    if (!among(" block_out_channels down_block_types up_block_types ", key)) return scalar_of(text, strlen(text));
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
    json_t *config = json_pack("{s:s}", "_class_name", scheduler ? "DDPMScheduler" : "UNet2DModel");
    int height, width, channels, failed = 0;
    orw_network_shape(network, &height, &width, &channels);
    if (!scheduler)
        failed |= json_object_set_new(config, "sample_size",
                                      height == width ? json_integer(height) : json_pack("[i,i]", height, width));
    for (int i = 0; i < orw_dictionary_size(description); i++) {
        const char *key, *text;
        orw_dictionary_at(description, i, &key, &text);
        if (among(of_schedule, key) != scheduler || among(" kind height width attention_names ", key)) continue;
        failed |= json_object_set_new(config, strcmp(key, "num_classes") == 0 ? "num_class_embeds" : key,
                                      value_of(key, text));
    }
    if (!failed) return config;
    json_decref(config);
    return NULL;
}
