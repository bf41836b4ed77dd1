/* export_weights.c - `orw export-weights`: a model file as safetensors, for PyTorch and everybody else. */
#include "store/pipeline.h"

#include <stdlib.h>
#include <string.h>

#include "cli.h"
#include "diffusers.h"
#include "distil.h"
#include "images.h"
#include "model/blend.h"
#include "model/labels.h"
#include "store/imported.h"

static const char usage[] =
    "usage: orw export-weights MODEL.h5 OUT.safetensors [--adapters | --peft | --merge] [--config CONFIG.json] [--base "
    "BASE.h5]\n"
    "                          [--samples FILE] [--precision P] [--jobs N]\n"
    "Writes a model file (a run's policy.h5, a base model's model.h5, what orw import made) as safetensors: float32 "
    "tensors\n"
    "under PyTorch's names and in its shapes, the network's description as metadata. In PyTorch:\n"
    "\n"
    "  net.load_state_dict(safetensors.torch.load_file(\"OUT.safetensors\"))\n"
    "\n"
    "With OUT/ in place of a file, a UNet2DModel becomes a folder for diffusers' DDPMPipeline.from_pretrained.\n"
    "The weights are the ones that the suite samples from: model.h5 and policy.h5 hold moving averages (pretrain.ema,\n"
    "behaviour.ema), unless these keys were 0. The prompts of orw condition become class labels, in their order from "
    "0.\n"
    "A policy of finetune.blend_until is distilled into one network, which takes as long as drawing 25 samples.\n"
    "\n"
    "  --adapters     of a model with low-rank adapters (LoRA) these alone, in diffusers' names; alpha/rank\n"
    "                 is multiplied into them, so they have their strength whether or not a reader looks for alpha\n"
    "  --peft         the same in PEFT's names, with its adapter_config.json in the same folder: call it\n"
    "                 adapter_model.safetensors, and PeftModel.from_pretrained reads the folder\n"
    "  --merge        of such a model the plain network that computes the same\n"
    "  --config FILE  of a Stable Diffusion 3 transformer diffusers' config.json, too\n"
    "  --base FILE    the model that a file of adapters belongs to, where it is no longer where that file says\n"
    "  --samples FILE distil on these samples of the policy, if there are at least 24, and draw none\n"
    "  --precision P  of the products in distilling: auto, f32, int16 or bf16 (default auto); the weights stay "
    "float32\n"
    "  --jobs N       distil on N cores (default: all)\n";

/* Of the file's provenance, what says what the weights are; the machine that they were made on stays out of it. */
static bool tells(const char *key) {
    static const char *const told[] = {"program", "commit", "identity", "run.", "import.", "data."};
    for (size_t i = 0; i < sizeof told / sizeof *told; i++)
        if (strncmp(key, told[i], strlen(told[i])) == 0) return true;
    return false;
}

/* Imported metadata as they were, then about.*: what this suite knows. */
static orw_status describe(const orw_dictionary *provenance, const char *digest, orw_dictionary *metadata) {
    const size_t mark = strlen(ORW_IMPORTED_METADATA);
    const char *key, *value;
    for (int i = 0; i < orw_dictionary_size(provenance); i++) {
        orw_dictionary_at(provenance, i, &key, &value);
        if (strncmp(key, ORW_IMPORTED_METADATA, mark) == 0)
            ORW_CALL(orw_dictionary_set(metadata, key + mark, "%s", value));
    }
    for (int i = 0; i < orw_dictionary_size(provenance); i++) {
        char name[320];
        orw_dictionary_at(provenance, i, &key, &value);
        snprintf(name, sizeof name, "about.%s", key);
        if (tells(key) && !orw_dictionary_get(metadata, name))
            ORW_CALL(orw_dictionary_set(metadata, name, "%s", value));
    }
    return orw_dictionary_set(metadata, "about.parameters.xxh64", "%s", digest);
}

typedef struct request {
    const char *path, *out, *config, *base, *samples, *precision;
    int jobs;
    char out_place[ORW_OUTPUT], config_place[ORW_OUTPUT]; /* where they are written to */
    bool adapters, peft, merge;
} request;

static bool wants_folder(const request *r) {
    return *r->out && r->out[strlen(r->out) - 1] == '/';
}

static orw_status choose_places(request *r) {
    if (wants_folder(r))
        return r->config ? orw_error(ORW_ERR_INPUT, "--config: not with a folder, %s, which has its own", r->out)
                         : orw_cli_images_place(r->out, r->path, r->out_place);
    const char *const inputs[] = {r->path, r->base ? r->base : r->path, r->samples, NULL};
    ORW_CALL(orw_cli_output(r->out, inputs, r->out_place));
    if (!r->config) return ORW_OK;
    ORW_CALL(orw_cli_output(r->config, inputs, r->config_place));
    if (strcmp(r->out_place, r->config_place) != 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "--config %s: is where the weights go; expected another file", r->config);
}

static orw_status check_adapters(const request *r, const orw_network *network) {
    const char *option = r->adapters ? "--adapters" : r->peft ? "--peft" : "--merge";
    if (!(r->adapters || r->peft || r->merge) || orw_network_adapter_rank(network)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: no adapters found in the model, expected key lora_rank", option);
}

/* The plain network in place of one with adapters or texts. */
static orw_status merge(orw_network **network, float **values) {
    orw_network *base = NULL;
    float *base_values = NULL;
    ORW_CALL((orw_network_has_texts(*network) ? orw_network_fold_texts : orw_network_merge)(*network, *values, &base,
                                                                                            &base_values));
    free(*values);
    orw_network_destroy(network);
    *network = base;
    *values = base_values;
    return ORW_OK;
}

static orw_status write_files(const request *r, const orw_network *network, const float *values,
                              const orw_dictionary *metadata) {
    if (wants_folder(r)) return orw_pipeline_save(r->out, network, values, metadata);
    if (r->config) ORW_CALL(orw_diffusers_write(r->config_place, network));
    if (r->peft) return orw_adapters_save_peft(r->out_place, network, values, metadata);
    if (r->adapters) return orw_adapters_save(r->out_place, network, values, metadata);
    return orw_safetensors_save_network(r->out_place, network, values, metadata);
}

static orw_status export_weights(const request *r) {
    orw_network *network = NULL;
    orw_dictionary *provenance = NULL, *metadata = NULL;
    float *values = NULL;
    char digest[17];
    orw_type precision;
    orw_status status;
    ORW_CALL(orw_blame("--precision", orw_precision_find(r->precision, &precision)));
    if (r->adapters + r->peft + r->merge > 1)
        return orw_error(ORW_ERR_INPUT, "%s: not together with %s", r->adapters ? "--adapters" : "--peft",
                         r->merge ? "--merge" : "--peft");
    ORW_CALL(orw_model_load_on(r->path, r->base, &network, &values, digest));
    ORW_TRY(status, check_adapters(r, network), done);
    ORW_TRY(status, orw_dictionary_create(&provenance), done);
    ORW_TRY(status, orw_dictionary_create(&metadata), done);
    ORW_TRY(status, orw_run_file_provenance(r->path, provenance), done);
    ORW_TRY(status, describe(provenance, digest, metadata), done);
    const bool merges = r->merge || orw_network_has_texts(network);
    if (merges) ORW_TRY(status, merge(&network, &values), done);
    const bool blended = orw_network_blend_until(network) > 0;
    orw_network_round(network, precision);
    if (blended) ORW_TRY(status, orw_cli_distil(&network, &values, r->samples, r->jobs), done);
    ORW_TRY(status, write_files(r, network, values, metadata), done);
    if (r->adapters || r->peft)
        printf("%s: adapters of rank %d, of the model with digest %s\n", r->out, orw_network_adapter_rank(network),
               digest);
    else
        printf("%s: %s, %d tensors, %zu parameters, %s %s\n", r->out, orw_network_kind(network),
               orw_network_parameter_count(network), orw_network_numel(network),
               blended  ? "distilled from digest"
               : merges ? "merged from digest"
                        : "digest",
               digest);
done:
    orw_dictionary_destroy(&metadata);
    orw_dictionary_destroy(&provenance);
    free(values);
    orw_network_destroy(&network);
    return status;
}

static orw_status answer(void *context, const orw_cli_operands *operands) {
    request *r = context;
    r->path = operands->words[0];
    r->out = operands->words[1];
    ORW_CALL(orw_cli_model(&r->path));
    ORW_CALL(choose_places(r));
    return export_weights(r);
}

int orw_cli_export_weights(int argc, char **argv) {
    request r = {.precision = "auto"};
    const orw_cli_option options[] = {{"--adapters", ORW_CLI_SWITCH, &r.adapters, 0, 0},
                                      {"--peft", ORW_CLI_SWITCH, &r.peft, 0, 0},
                                      {"--merge", ORW_CLI_SWITCH, &r.merge, 0, 0},
                                      {"--config", ORW_CLI_TEXT, &r.config, 0, 0},
                                      {"--base", ORW_CLI_MODEL, &r.base, 0, 0},
                                      {"--samples", ORW_CLI_TEXT, &r.samples, 0, 0},
                                      {"--precision", ORW_CLI_TEXT, &r.precision, 0, 0},
                                      {"--jobs", ORW_CLI_INT, &r.jobs, 1, 1 << 16},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 2, 2, answer, &r);
}
