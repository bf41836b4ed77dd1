/* pipeline_scheduler.c - of a scheduler_config.json, what the network was trained on, and how it is clipped. */
#include <string.h>

#include "base/local.h"
#include "model/diffusion.h"
#include "pipeline_config.h"

/* How diffusers' samplers step: nothing that the network has learnt. A scheduler that was made from another one's
 * configuration has the keys of both. */
static const char of_samplers[] =
    "algorithm_type|base_image_seq_len|base_shift|clip_sample_range|corrector_order|disable_corrector|"
    "dynamic_thresholding_ratio|eta|euler_at_final|final_sigmas_type|flow_shift|interpolation_type|"
    "lambda_min_clipped|lower_order_final|max_image_seq_len|max_shift|noise_sampler_seed|original_inference_steps|"
    "predict_x0|predictor_order|sample_max_value|scale_factors|set_alpha_to_one|shift|shift_terminal|sigma_max|"
    "sigma_min|skip_prk_steps|solver_order|solver_p|solver_type|steps_offset|stochastic_sampling|tau_func|"
    "tensor_format|thresholding|time_shift_type|timestep_scaling|timestep_spacing|timestep_values|upscale_mode|"
    "use_beta_sigmas|use_dynamic_shifting|use_exponential_sigmas|use_karras_sigmas|use_lu_lambdas";

static bool says(const json_t *config, const char *key, const char *word) {
    const char *text = json_string_value(json_object_get(config, key));
    return text && strcmp(text, word) == 0;
}

/* Does the option, with this value, leave the network's inputs and outputs what they are? */
static bool is_idle(const json_t *config, bool flows, const char *key, const json_t *value) {
    if (strcmp(key, "predict_epsilon") == 0) return json_is_true(value);
    if (strcmp(key, "use_flow_sigmas") == 0) return flows || !json_is_true(value);
    if (strcmp(key, "snr_shift_scale") == 0) return json_number_value(value) == 1;
    if (strcmp(key, "timestep_type") == 0)
        return says(config, key, "discrete") || !says(config, "prediction_type", "v_prediction");
    if (orw_is_schedule_key(key) && strcmp(key, "shift") != 0)
        return flows ? strcmp(key, "num_train_timesteps") != 0
                     : strcmp(key, "variance_type") == 0 && (json_is_null(value) || json_is_false(value));
    return key[0] == '_' || orw_is_choice(of_samplers, key) || json_is_null(value) || json_is_false(value);
}

static orw_status take(const char *path, const char *key, const json_t *value, orw_dictionary *description) {
    char text[ORW_JSON_TEXT];
    ORW_CALL(orw_json_as_text(path, key, value, text));
    return orw_dictionary_set(description, key, "%s", text);
}

static double number_or(const json_t *config, const char *key, double otherwise) {
    const json_t *value = json_object_get(config, key);
    return value && !json_is_null(value) ? json_number_value(value) : otherwise;
}

static orw_status check_bound(const char *path, const json_t *config, const char *key, double most) {
    const double value = number_or(config, key, 1);
    if (value > 0 && value <= most) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: %s: expected a number above 0, and at most %g", path, key, most);
}

static orw_status check_clipping(const char *path, const json_t *config) {
    if (json_is_true(json_object_get(config, "thresholding"))) {
        ORW_CALL(check_bound(path, config, "sample_max_value", 1e9));
        return check_bound(path, config, "dynamic_thresholding_ratio", 1);
    }
    return json_is_false(json_object_get(config, "clip_sample")) ? ORW_OK
                                                                 : check_bound(path, config, "clip_sample_range", 1e9);
}

orw_status orw_pipeline_take_scheduler(const char *path, json_t *config, orw_dictionary *description) {
    const char *class = json_string_value(json_object_get(config, "_class_name")), *key;
    const bool matches = class && strncmp(class, "FlowMatch", strlen("FlowMatch")) == 0;
    const bool flows = matches || (says(config, "prediction_type", "flow_prediction") &&
                                   json_is_true(json_object_get(config, "use_flow_sigmas")));
    json_t *value;
    if (!flows && !json_object_get(config, "beta_schedule"))
        return orw_error(ORW_ERR_INPUT,
                         "%s: %s without beta_schedule found, expected one like DDPMScheduler or "
                         "FlowMatchEulerDiscreteScheduler",
                         path, class ? class : "a scheduler");
    if (!flows && says(config, "prediction_type", "flow_prediction"))
        return orw_error(ORW_ERR_INPUT, "%s: prediction_type: flow_prediction found, expected use_flow_sigmas with it",
                         path);
    json_object_foreach(config, key, value) {
        if (is_idle(config, flows, key, value)) continue;
        if (!orw_is_schedule_key(key))
            return orw_error(ORW_ERR_INPUT, "%s: %s: this option of a scheduler is not supported", path, key);
        ORW_CALL(take(path, key, value, description));
    }
    if (!flows) return check_clipping(path, config);
    if ((value = json_object_get(config, matches ? "shift" : "flow_shift")))
        ORW_CALL(take(path, "shift", value, description));
    return orw_dictionary_set(description, "prediction_type", "flow_prediction");
}

json_t *orw_pipeline_own_scheduler(const orw_dictionary *description) {
    const char *text = orw_dictionary_get(description, ORW_NOTE_SCHEDULER);
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *said = NULL;
    ORW_LOCAL(json_destroy) json_t *config = NULL;
    if (!text || orw_json_parse("", text, strlen(text), &config) != ORW_OK || orw_dictionary_create(&said) != ORW_OK ||
        orw_pipeline_take_scheduler("", config, said) != ORW_OK)
        return NULL;
    for (int i = 0; i < orw_dictionary_size(said); i++) {
        const char *key, *value;
        orw_dictionary_at(said, i, &key, &value);
        const char *ours = orw_dictionary_get(description, key);
        if (!ours || strcmp(ours, value) != 0) return NULL;
    }
    return json_incref(config);
}

/* The class that samples: the one that model_index.json names, which a DDIMPipeline replaces by its own. */
static const char *sampling_class(const json_t *index, const json_t *config) {
    if (says(index, "_class_name", "DDIMPipeline")) return "DDIMScheduler";
    const char *class = json_string_value(json_array_get(json_object_get(index, "scheduler"), 1));
    if (!class) class = json_string_value(json_object_get(config, "_class_name"));
    return class ? class : "DDPMScheduler";
}

/* A scheduler that was made from another one's configuration has these keys too, even if its class ignores them. */
void orw_pipeline_clipping(const orw_network *network, double *clip, double *threshold) {
#define DDPM_AND_DDIM "DDPMScheduler|DDIMScheduler|DDPMParallelScheduler|DDIMParallelScheduler|"
    static const char clips_by_default[] = DDPM_AND_DDIM "RePaintScheduler|UnCLIPScheduler",
                      clips_on_request[] = "HeunDiscreteScheduler|LCMScheduler",
                      thresholds[] =
                          DDPM_AND_DDIM "DEISMultistepScheduler|DPMSolverMultistepScheduler|LCMScheduler|"
                                        "DPMSolverSinglestepScheduler|SASolverScheduler|UniPCMultistepScheduler";
    const orw_dictionary *description = orw_network_description(network);
    ORW_LOCAL(json_destroy) json_t *config = orw_pipeline_own_scheduler(description);
    const char *text = config ? orw_dictionary_get(description, ORW_NOTE_PIPELINE) : NULL;
    ORW_LOCAL(json_destroy) json_t *index = text ? json_loads(text, 0, NULL) : NULL;
    if (!config) config = orw_pipeline_config(network, true);
    const char *class = sampling_class(index, config);
    const json_t *asked = json_object_get(config, "clip_sample");
    *clip = *threshold = 0;
    if (json_is_true(json_object_get(config, "thresholding")) && orw_is_choice(thresholds, class)) {
        *clip = number_or(config, "sample_max_value", 1);
        *threshold = number_or(config, "dynamic_thresholding_ratio", 0.995);
    } else if (orw_is_choice(clips_by_default, class) ? !asked || json_is_true(asked)
                                                      : json_is_true(asked) && orw_is_choice(clips_on_request, class)) {
        *clip = number_or(config, "clip_sample_range", 1);
    }
}
