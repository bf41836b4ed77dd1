/* import.c - `orw import`: a PyTorch checkpoint (safetensors) or a folder of them becomes a model file of the suite. */
#include "store/store.h"

#include <stdlib.h>
#include <string.h>

#include "cli.h"
#include "diffusers.h"
#include "folder.h"
#include "pipeline.h"
#include "prompts.h"
#include "stability.h"
#include "store/imported.h"

static const char usage[] =
    "usage: orw import SOURCE OUT.h5 [--config CONFIG.json] [--base BASE.h5] [--height H] [--width W] [--shift S]\n"
    "                  [--prefix TEXT] [--encoders all|clip|none]\n"
    "Turns a PyTorch checkpoint into a model file; `orw export-weights` turns it back, bit for bit where it was "
    "float32.\n"
    "`orw sample` draws from it, and base.init = OUT.h5 makes it the base model of an experiment. SOURCE is one of\n"
    "\n"
    "  FILE.safetensors             tensors of dtype F32, F16, BF16 or F64 (they become float32)\n"
    "  FILE.safetensors.index.json  the same in several files\n"
    "  DIR                          a UNet2DModel of diffusers with its scheduler, as a pipeline is saved;\n"
    "                               or a checkpoint of its training, DIR/checkpoint-N/unet_ema\n"
    "  DIR                          a Stable Diffusion 3 or 3.5 of diffusers: its transformer/ and the shift of "
    "scheduler/;\n"
    "                               the decoder in vae/ goes to OUT.decoder.h5, text encoders to OUT.text/\n"
    "  sd3_medium.safetensors       the same as Stability AI publishes it, in one file\n"
    "\n"
    "The network is built from the file's metadata: model = torchcfm.UNetModelWrapper, in_channels, height, width,\n"
    "num_channels, num_res_blocks, num_heads or num_head_channels, with several heads use_new_attention_order,\n"
    "and whatever else differs from TorchCFM's defaults (all keys: docs/architectures.md). Tensors have\n"
    "their state_dict names. Which weights these are, the last ones or their moving average (EMA), is\n"
    "decided where the file is made: TorchCFM's .pt holds both, net_model and ema_model, and samples come from the "
    "second.\n"
    "\n"
    "  --config FILE  diffusers' config.json of a Stable Diffusion 3 transformer describes the network (default: the\n"
    "                 one in the folder of FILE.safetensors, when the metadata name no network)\n"
    "  --base FILE    the file or folder holds low-rank adapters (LoRA) in diffusers', PEFT's or kohya's names for "
    "this\n"
    "                 model; OUT.h5 names it. alpha comes from the metadata (lora_adapter_metadata, lora_alpha, "
    "alpha,\n"
    "                 ss_network_alpha), from tensors *.alpha, from PEFT's adapter_config.json (--config, or the one "
    "in\n"
    "                 the folder); what disagrees is refused; where none says it, alpha is the rank, and that is said\n"
    "  --height H, --width W  of the latents, an eighth of the image's, that the model is to be used at (default: its\n"
    "                 config's sample_size)\n"
    "  --encoders E   which text encoders of DIR are taken: all, clip (no T5) or none (default: those that it has)\n"
    "  --shift S      of the sampler's times, where no scheduler_config.json says it\n"
    "  --prefix TEXT  which network of a file that holds several, by how its names begin: ema_model.\n"
    "\n"
    "A PyTorch file (.pt, .pth, .ckpt, .bin), or a safetensors file without metadata (safetensors.torch.load_file "
    "instead\n"
    "of torch.load), becomes one with metadata by\n"
    "\n"
    "  state = torch.load(\"model.pt\", map_location=\"cpu\", weights_only=True)[\"ema_model\"]\n"
    "  safetensors.torch.save_file({name: t.float().contiguous() for name, t in state.items()}, "
    "\"model.safetensors\",\n"
    "      metadata={\"model\": \"torchcfm.UNetModelWrapper\", \"in_channels\": \"1\", \"height\": \"28\", \"width\": "
    "\"28\",\n"
    "                \"num_channels\": \"32\", \"num_res_blocks\": \"1\", \"num_heads\": \"1\"})\n";

typedef struct request {
    const char *path, *out, *config, *base, *prefix;
    const char *height, *width, *shift; /* of the description, where given */
    const char *encoders;               /* which text encoders; NULL: not said */
    const char *scheduler;              /* scheduler_config.json, or NULL */
    bool decoder;                       /* of a file that has both, the decoder is meant */
    char place[ORW_OUTPUT];             /* where `out` is written to */
} request;

/* What the folder and the command line add to a transformer. */
static orw_status describe_use(const request *r, orw_dictionary *description) {
    if (r->decoder) return ORW_OK;
    if (r->height) ORW_CALL(orw_dictionary_set(description, "height", "%s", r->height));
    if (r->width) ORW_CALL(orw_dictionary_set(description, "width", "%s", r->width));
    if (r->scheduler && r->shift)
        return orw_error(ORW_ERR_INPUT, "--shift: %s given, but %s says it", r->shift, r->scheduler);
    if (r->scheduler) return orw_diffusers_scheduler(r->scheduler, description);
    return r->shift ? orw_dictionary_set(description, "shift", "%s", r->shift) : ORW_OK;
}

/* What trainers and galleries note in a file. Any other unknown key may be a misspelt setting of the network. */
static bool is_note(const char *key, const char *value) {
    static const char *const starts[] = {"ss_",      "sshs_",     "ot_",         "_",         "author",
                                         "comment",  "date",      "description", "licen",     "prompt",
                                         "software", "thumbnail", "title",       "training_", "workflow"};
    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++)
        if (strncmp(key, starts[i], strlen(starts[i])) == 0) return true;
    return strchr(key, '.') || strlen(key) > 128 || strlen(value) > 64;
}

/* What the network is built from: the metadata, and config.json where they name no network. `source`: which file. */
static orw_status describe_network(const char *path, const orw_safetensors *file, const char *config,
                                   orw_dictionary *description, char source[ORW_OUTPUT]) {
    const orw_dictionary *metadata = orw_safetensors_metadata(file);
    const char *kind = orw_dictionary_get(metadata, "kind"), *model = orw_dictionary_get(metadata, "model");
    if (config) snprintf(source, ORW_OUTPUT, "%s", config);
    if (!config && !kind && !model) {
        ORW_CALL(orw_json_beside(path, "config.json", source));
        if (!orw_file_exists(source))
            return orw_error(ORW_ERR_INPUT,
                             "%s: kind: missing; its metadata (%d keys) do not name the network, and there is no "
                             "config.json beside it; `orw import --help` shows how to write them",
                             path, orw_dictionary_size(metadata));
        config = source;
    }
    if (kind) ORW_CALL(orw_dictionary_set(description, "kind", "%s", kind));
    if (model) ORW_CALL(orw_dictionary_set(description, "model", "%s", model));
    if (config) ORW_CALL(orw_diffusers_read(config, description));
    for (int i = 0; i < orw_dictionary_size(metadata); i++) {
        const char *key, *value;
        orw_dictionary_at(metadata, i, &key, &value);
        if (!orw_network_knows(description, key) && (config || is_note(key, value))) continue;
        if (!orw_dictionary_get(description, key)) ORW_CALL(orw_dictionary_set(description, key, "%s", value));
    }
    return ORW_OK;
}

typedef struct imported {
    orw_network *network;
    float *values;
    orw_adapters_strength strength; /* where adapters were imported; rank 0: none */
} imported;

static orw_status refuse_adapters(const char *path, const orw_safetensors *file) {
    for (int i = 0; i < orw_safetensors_count(file); i++)
        if (strstr(orw_safetensors_name(file, i), ".lora_") || strstr(orw_safetensors_name(file, i), ".lora."))
            return orw_error(ORW_ERR_INPUT, "%s: tensor %s found: adapters need --base, the model that they belong to",
                             path, orw_safetensors_name(file, i));
    return ORW_OK;
}

/* Of an autoencoder, the decoder alone is read. */
static orw_status set_encoder_aside(orw_safetensors *file, const orw_network *network) {
    static const char *const parts[] = {"encoder.", "quant_conv."};
    if (strcmp(orw_network_kind(network), "vae_decoder") != 0) return ORW_OK;
    for (int i = 0; i < orw_safetensors_count(file); i++)
        for (int k = 0; k < 2; k++)
            if (strncmp(orw_safetensors_name(file, i), parts[k], strlen(parts[k])) == 0)
                ORW_CALL(orw_safetensors_rename(file, i, NULL));
    return ORW_OK;
}

/* A U-Net's tensors have the same shapes however its attention is divided into heads, so no default can be checked. */
static orw_status require_heads(const char *path, const orw_dictionary *given, const orw_network *network) {
    const orw_dictionary *built = orw_network_description(network);
    int heads, width, upper;
    if (strcmp(orw_network_kind(network), "unet") != 0) return ORW_OK;
    ORW_CALL(orw_dictionary_int(built, "num_heads", 1, &heads));
    ORW_CALL(orw_dictionary_int(built, "num_head_channels", -1, &width));
    ORW_CALL(orw_dictionary_int(built, "num_heads_upsample", -1, &upper));
    if (width < 0 && !orw_dictionary_get(given, "num_heads"))
        return orw_error(ORW_ERR_INPUT,
                         "%s: num_heads: missing, and the weights cannot show it; expected it in the metadata "
                         "(TorchCFM's default is 1), with num_head_channels and num_heads_upsample unless they are -1",
                         path);
    if ((width < 0 && heads == 1 && upper <= 1) || orw_dictionary_get(given, "use_new_attention_order")) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: use_new_attention_order: missing, and the weights cannot show it; with several heads, "
                     "expected it in the metadata (TorchCFM's default is false)",
                     path);
}

/* The network of a checkpoint, whose tensors get the network's names. */
static orw_status build(const request *r, orw_safetensors *file, orw_network **network) {
    orw_dictionary *description = NULL;
    orw_status status = ORW_OK;
    char source[ORW_OUTPUT];
    snprintf(source, sizeof source, "%s", r->path);
    ORW_CALL(orw_dictionary_create(&description));
    if (orw_stability_named(file)) {
        ORW_TRY(status, orw_stability_names(file, r->decoder), done);
        ORW_TRY(status,
                (r->decoder ? orw_stability_describe_decoder : orw_stability_describe)(r->path, file, description),
                done);
    } else
        ORW_TRY(status, describe_network(r->path, file, r->config, description, source), done);
    ORW_TRY(status, describe_use(r, description), done);
    ORW_TRY(status, orw_cli_named(orw_network_create(description, network), source), done);
    ORW_TRY(status, require_heads(source, description, *network), done);
    ORW_TRY(status, orw_safetensors_unwrap(file, *network, r->prefix), done);
    status = set_encoder_aside(file, *network);
done:
    orw_dictionary_destroy(&description);
    return status;
}

static orw_status load_checkpoint(const request *r, orw_safetensors *file, imported *made) {
    /* A model that was made with its adapters says so. */
    if (!orw_dictionary_get(orw_safetensors_metadata(file), "lora_rank")) ORW_CALL(refuse_adapters(r->path, file));
    ORW_CALL(build(r, file, &made->network));
    /* Before memory is asked for: metadata can claim a network of any size. */
    ORW_CALL(orw_safetensors_load_network(file, made->network, NULL));
    ORW_CALL(orw_memory_check(orw_network_size(made->network) * sizeof(float), r->path));
    made->values = orw_network_values(made->network);
    if (!made->values)
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %zu parameters", r->path, orw_network_size(made->network));
    return orw_safetensors_load_network(file, made->network, made->values);
}

static orw_status load_adapters(const request *r, imported *made) {
    imported base = {.network = NULL};
    char digest[17];
    ORW_CALL(orw_model_load(r->base, &base.network, &base.values, digest));
    orw_status status = orw_adapters_load(r->path, r->config, base.network, base.values, &made->network, &made->values,
                                          &made->strength);
    if (status == ORW_OK) status = orw_model_rest_on(made->network, r->base, digest, false);
    free(base.values);
    orw_network_destroy(&base.network);
    return status;
}

/* "rank 4, alpha 8 (metadata key ss_network_alpha), scale 2" */
static void print_strength(const orw_adapters_strength *strength, char *text, size_t capacity) {
    snprintf(text, capacity, "rank %d, alpha %.9g (%s), scale %.9g", strength->rank, strength->alpha,
             *strength->source ? strength->source : "assumed to be the rank: nothing says it",
             strength->alpha / strength->rank);
}

/* OUT is none of the files that the index or the folder led to. */
static orw_status spare_inputs(const request *r, const orw_safetensors *file) {
    char place[ORW_OUTPUT];
    for (int i = 0; i < orw_safetensors_files(file); i++) {
        const char *const inputs[] = {orw_safetensors_file(file, i), NULL};
        ORW_CALL(orw_cli_output(r->out, inputs, place));
    }
    return ORW_OK;
}

static orw_status import(const request *r) {
    orw_safetensors *file = NULL;
    imported made = {.network = NULL};
    orw_dictionary *about = NULL;
    char digest[17], strength[ORW_OUTPUT + 128];
    orw_status status;
    ORW_CALL(orw_safetensors_open(r->path, &file));
    ORW_TRY(status, spare_inputs(r, file), done);
    status = r->base ? load_adapters(r, &made) : load_checkpoint(r, file, &made);
    if (status != ORW_OK) goto done;
    ORW_TRY(status, orw_dictionary_create(&about), done);
    ORW_TRY(status, orw_describe_build(about), done);
    ORW_TRY(status, orw_safetensors_provenance(file, about), done);
    ORW_TRY(status, orw_imported_check_classes(r->path, made.network, about), done);
    print_strength(&made.strength, strength, sizeof strength);
    if (r->base) ORW_TRY(status, orw_dictionary_set(about, "import.adapters", "%s", strength), done);
    ORW_TRY(status, orw_cli_named(orw_model_save_small(r->place, made.network, made.values, about), r->place), done);
    free(made.values);
    orw_network_destroy(&made.network);
    ORW_TRY(status, orw_model_load(r->place, &made.network, &made.values, digest), done); /* it is there, and whole */
    printf("%s: %s, %d tensors, %zu parameters, digest %s\n", r->out, orw_network_kind(made.network),
           orw_network_parameter_count(made.network), orw_network_numel(made.network), digest);
    if (r->base) printf("%s: adapters of %s\n", r->out, strength);
done:
    orw_dictionary_destroy(&about);
    free(made.values);
    orw_network_destroy(&made.network);
    orw_safetensors_close(&file);
    return status;
}

/* ---------------------------------------------------------------- transformer and decoder ----------------------- */

/* Is everything there that the network needs? Nothing is written. */
static orw_status check(const request *r) {
    orw_safetensors *file = NULL;
    imported made = {.network = NULL};
    ORW_CALL(orw_safetensors_open(r->path, &file));
    orw_status status = load_checkpoint(r, file, &made);
    free(made.values);
    orw_network_destroy(&made.network);
    orw_safetensors_close(&file);
    return status;
}

/* Both, or nothing: the decoder, which is small, is read once before anything is written. */
static orw_status import_both(const request *transformer, request *decoder) {
    char out[ORW_OUTPUT], place[ORW_OUTPUT];
    const char *end = strrchr(transformer->out, '.');
    const int length = end && strcmp(end, ".h5") == 0 ? (int)(end - transformer->out) : (int)strlen(transformer->out);
    if (snprintf(out, sizeof out, "%.*s.decoder.h5", length, transformer->out) >= (int)sizeof out)
        return orw_error(ORW_ERR_INPUT, "%.200s..: the name is too long", transformer->out);
    const char *const inputs[] = {transformer->path, decoder->path, NULL};
    ORW_CALL(orw_cli_output(out, inputs, place));
    decoder->out = out;
    memcpy(decoder->place, place, sizeof place);
    decoder->decoder = true;
    ORW_CALL(check(decoder));
    ORW_CALL(import(transformer));
    return import(decoder);
}

static orw_status import_folder(request *r) {
    orw_folder_part part, vae;
    orw_text_encoders text;
    char scheduler[ORW_OUTPUT];
    bool found, decodes;
    if (r->config) return orw_error(ORW_ERR_INPUT, "%s: a folder, expected no --config", r->path);
    ORW_CALL(orw_folder_find(r->path, "transformer", &part, &found));
    if (!found && orw_folder_adapters(r->path, part.weights))
        return orw_error(ORW_ERR_INPUT, "%s: adapters need --base, the model that they belong to", part.weights);
    if (!found)
        return orw_error(
            ORW_ERR_INPUT,
            "%s: a folder without transformer/, expected a Stable Diffusion 3 of diffusers, or a UNet2DModel", r->path);
    ORW_CALL(orw_folder_find(r->path, "vae", &vae, &decodes));
    if (orw_folder_scheduler(r->path, scheduler)) r->scheduler = scheduler;
    ORW_CALL(orw_cli_text_choose(r->path, r->encoders, r->out, &text));
    r->path = part.weights;
    r->config = part.config;
    request decoder = {.path = vae.weights, .config = vae.config};
    ORW_CALL(decodes ? import_both(r, &decoder) : import(r));
    return orw_cli_text_take(&text, r->out);
}

/* A file, which may be Stability AI's with the decoder in it. */
static orw_status import_file(const request *r) {
    orw_safetensors *file = NULL;
    bool both = false;
    ORW_CALL(orw_safetensors_open(r->path, &file));
    both = orw_stability_named(file) && orw_safetensors_has(file, "first_stage_model.decoder.conv_in.weight");
    orw_safetensors_close(&file);
    request decoder = {.path = r->path};
    return both ? import_both(r, &decoder) : import(r);
}

/* A file of adapters, or the folder that holds it. */
static orw_status import_adapters(request r) {
    char weights[ORW_OUTPUT];
    if (r.prefix) return orw_error(ORW_ERR_INPUT, "--prefix: not together with --base");
    if (!orw_is_folder(r.path)) return import(&r);
    if (!orw_folder_adapters(r.path, weights))
        return orw_error(
            ORW_ERR_INPUT,
            "%s: a folder, expected no --base, or adapter_model.safetensors or pytorch_lora_weights.safetensors in it",
            r.path);
    r.path = weights;
    return import(&r);
}

static orw_status answer(void *context, const orw_cli_operands *operands) {
    request *r = context;
    r->path = operands->words[0];
    r->out = operands->words[1];
    ORW_CALL(orw_cli_model(&r->path));
    const char *const inputs[] = {r->path, r->base ? r->base : r->path, r->config ? r->config : r->path, NULL};
    ORW_CALL(orw_cli_output(r->out, inputs, r->place));
    if (r->encoders && (r->base || !orw_is_folder(r->path) || orw_is_pipeline(r->path)))
        return orw_error(ORW_ERR_INPUT, "--encoders: only for the folder of a Stable Diffusion 3, found %s", r->path);
    if (orw_is_pipeline(r->path)) {
        if (r->config || r->base || r->height || r->width || r->shift)
            return orw_error(ORW_ERR_INPUT, "%s: the folder of a U-Net says all about it, expected no options",
                             r->path);
        return orw_cli_pipeline_import(r->path, r->prefix, r->out);
    }
    if (r->base) return import_adapters(*r);
    return orw_is_folder(r->path) ? import_folder(r) : import_file(r);
}

int orw_cli_import(int argc, char **argv) {
    request r = {0};
    const orw_cli_option options[] = {
        {"--config", ORW_CLI_TEXT, &r.config, 0, 0},     {"--base", ORW_CLI_MODEL, &r.base, 0, 0},
        {"--height", ORW_CLI_TEXT, &r.height, 0, 0},     {"--width", ORW_CLI_TEXT, &r.width, 0, 0},
        {"--shift", ORW_CLI_TEXT, &r.shift, 0, 0},       {"--prefix", ORW_CLI_TEXT, &r.prefix, 0, 0},
        {"--encoders", ORW_CLI_TEXT, &r.encoders, 0, 0}, {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 2, 2, answer, &r);
}
