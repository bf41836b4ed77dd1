/* diffusers.c - reading config.json of diffusers' SD3Transformer2DModel and AutoencoderKL, writing the first. */
#include "diffusers.h"
#include "model/diffusion.h"
#include "store/pipeline.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#define CLASS "SD3Transformer2DModel"

/* What is read, and which of its keys are of no interest here: those of an encoder. */
static const char *const encoder[] = {"down_block_types", "force_upcast",   "in_channels",
                                      "sample_size",      "use_quant_conv", NULL};
static const char *const nothing[] = {NULL};
static const struct {
    const char *name;
    const char *const *dropped;
} classes[] = {{CLASS, nothing}, {"AutoencoderKL", encoder}};

static bool listed(const char *const *list, const char *key) {
    for (; *list; list++)
        if (strcmp(*list, key) == 0) return true;
    return false;
}

static orw_status take(const char *path, json_t *config, orw_dictionary *description) {
    const char *class = json_string_value(json_object_get(config, "_class_name")), *key;
    size_t which = 0;
    json_t *value;
    if (class && strcmp(class, "UNet2DModel") == 0)
        return orw_error(ORW_ERR_INPUT,
                         "%s: _class_name UNet2DModel found, which needs its scheduler: expected the pipeline's folder "
                         "in place of the file of weights",
                         path);
    while (which < sizeof classes / sizeof *classes && class && strcmp(class, classes[which].name) != 0) which++;
    if (!class || which == sizeof classes / sizeof *classes)
        return orw_error(ORW_ERR_INPUT, "%s: _class_name %s found, expected %s or %s", path, class ? class : "missing",
                         classes[0].name, classes[1].name);
    ORW_CALL(orw_dictionary_set(description, "model", "diffusers.%s", class));
    json_object_foreach(config, key, value) {
        char text[ORW_JSON_TEXT];
        if (key[0] == '_' || orw_is_trainer_key(key) || listed(classes[which].dropped, key)) continue;
        /* An option of a newer diffusers that is switched off. */
        if ((json_is_null(value) || json_is_false(value)) && !orw_network_knows(description, key)) continue;
        ORW_CALL(orw_json_as_text(path, key, value, text));
        ORW_CALL(orw_dictionary_set(description, key, "%s", text));
    }
    return ORW_OK;
}

typedef orw_status taker(const char *path, json_t *config, orw_dictionary *description);

static orw_status read_with(taker *take_from, const char *path, orw_dictionary *description) {
    json_t *config = NULL;
    ORW_CALL(orw_json_read(path, &config));
    orw_status status = take_from(path, config, description);
    json_decref(config);
    return status;
}

orw_status orw_diffusers_read(const char *path, orw_dictionary *description) {
    return read_with(take, path, description);
}

static orw_status take_shift(const char *path, json_t *config, orw_dictionary *description) {
    const char *class = json_string_value(json_object_get(config, "_class_name"));
    const json_t *shift = json_object_get(config, "shift");
    if (!class || strncmp(class, "FlowMatch", strlen("FlowMatch")) != 0)
        return orw_error(ORW_ERR_INPUT, "%s: _class_name %s found, expected one like FlowMatchEulerDiscreteScheduler",
                         path, class ? class : "missing");
    /* The other switches choose the sampler's times; this one turns the network's around. */
    if (json_is_true(json_object_get(config, "invert_sigmas")))
        return orw_error(ORW_ERR_INPUT, "%s: invert_sigmas: true found, expected false", path);
    if (!json_is_number(shift)) return orw_error(ORW_ERR_INPUT, "%s: shift: missing, expected a number", path);
    return orw_dictionary_set(description, "shift", "%.9g", json_number_value(shift));
}

orw_status orw_diffusers_scheduler(const char *path, orw_dictionary *description) {
    return read_with(take_shift, path, description);
}

/* ---------------------------------------------------------------- writing --------------------------------------- */

static json_t *list_of(const char *text) {
    json_t *list = json_array();
    for (const char *at = text; *at && strcmp(text, "none") != 0; at += *at == ',') {
        char *end;
        json_array_append_new(list, json_integer(strtol(at, &end, 10)));
        at = end;
    }
    return list;
}

static json_t *make_config(const orw_dictionary *description) {
    static const char *const numbers[] = {"sample_size",           "patch_size",          "in_channels",
                                          "out_channels",          "num_layers",          "attention_head_dim",
                                          "num_attention_heads",   "joint_attention_dim", "caption_projection_dim",
                                          "pooled_projection_dim", "pos_embed_max_size"};
    json_t *config = json_object();
    const char *norm = orw_dictionary_get(description, "qk_norm");
    json_object_set_new(config, "_class_name", json_string(CLASS));
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++)
        json_object_set_new(config, numbers[i], json_integer(atoi(orw_dictionary_get(description, numbers[i]))));
    json_object_set_new(config, "qk_norm", strcmp(norm, "none") == 0 ? json_null() : json_string(norm));
    json_object_set_new(config, "dual_attention_layers",
                        list_of(orw_dictionary_get(description, "dual_attention_layers")));
    return config;
}

orw_status orw_diffusers_write(const char *path, const orw_network *network) {
    const orw_dictionary *description = orw_network_description(network);
    if (orw_network_is_diffusion(network)) return orw_pipeline_save_config(path, network);
    if (strcmp(orw_network_kind(network), "mmdit") != 0)
        return orw_error(ORW_ERR_INPUT, "--config: the model is a %s, expected a mmdit", orw_network_kind(network));
    if (orw_network_condition_width(network))
        return orw_error(ORW_ERR_INPUT, "--config: the model has a text encoder of its own (key vocabulary), which "
                                        "diffusers' " CLASS " has not");
    json_t *config = make_config(description);
    char *text = json_dumps(config, JSON_INDENT(2)), *line = NULL;
    json_decref(config);
    int length = text ? asprintf(&line, "%s\n", text) : -1;
    free(text);
    if (length < 0) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to write it", path);
    orw_status status = orw_replace_file(path, line, (size_t)length);
    free(line);
    return status;
}
