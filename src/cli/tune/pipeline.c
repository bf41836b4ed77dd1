/* pipeline.c - a tuned diffusion model as a folder of diffusers, with a model card. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "orw/private/blend.h"
#include "orw/private/downloads.h"
#include "orw/private/driver.h"
#include "orw/store.h"
#include "orw/textfile.h"
#include "tune.h"

#define CARD_END "<!-- orw tune rewrites what is above this line, and keeps what you add below. -->\n"

static const char *const folders[] = {"unet", "scheduler", ""};
static const char *const files[] = {"unet/diffusion_pytorch_model.safetensors", "unet/config.json",
                                    "scheduler/scheduler_config.json", "model_index.json"};
enum { FOLDERS = sizeof folders / sizeof *folders, FILES = sizeof files / sizeof *files };

static const char *key_or(const tune_settings *settings, const char *key, const char *otherwise) {
    const char *value = orw_dictionary_get(settings->keys, key);
    return value && *value ? value : otherwise;
}

static void print_usage(FILE *out, const orw_network *network) {
    const char *prediction = orw_dictionary_get(orw_network_description(network), "prediction_type");
    fputs("## Sampling\n\n", out);
    if (orw_network_condition_width(network) || strcmp(prediction, "flow_prediction") == 0) {
        fputs("`DiffusionPipeline.from_pretrained` opens this folder. Use its `unet` and `scheduler` in the sampling "
              "loop of the base model.\n",
              out);
        return;
    }
    fputs("The folder has the base model's scheduler. A deterministic one is nearest to the solver above:\n\n"
          "```python\n"
          "from diffusers import DiffusionPipeline, DPMSolverMultistepScheduler\n\n"
          "pipeline = DiffusionPipeline.from_pretrained(\"path/to/this/folder\")\n"
          "pipeline.scheduler = DPMSolverMultistepScheduler.from_config(pipeline.scheduler.config)\n"
          "images = pipeline(batch_size=8, num_inference_steps=20).images\n"
          "```\n",
          out);
}

/* What the card describes. */
typedef struct card {
    const char *path, *summary;
    const tune_settings *settings;
    const orw_network *network;
} card;

static void print_origin(FILE *out, const tune_settings *settings) {
    const char *base = key_or(settings, "base.init", "none"), *text = key_or(settings, "reward.text", NULL);
    const orw_download origin = orw_model_origin(base);
    fputs("---\nlibrary_name: diffusers\n", out);
    if (*origin.repository) fprintf(out, "base_model: %s\n", origin.repository);
    fputs("tags:\n- orw\n---\n\n# A model fine-tuned by `orw tune`\n\n", out);
    fprintf(out, "- Base model: `%s`. Its licence%s and its limits apply to this model too.\n",
            *origin.repository ? origin.repository : base, *origin.licence ? ORW_FORMAT(" (%s)", origin.licence) : "");
    fprintf(out, "- Reward, which was maximised: `%s`%s\n", key_or(settings, "reward", "none"),
            text ? ORW_FORMAT(", with the text \"%s\"", text) : "");
    fprintf(out, "- Seed: %s. The other settings are in the run's `tune.conf`.\n",
            key_or(settings, "run.main.seed", "1"));
}

static void print_card(FILE *out, const card *self, const char *digest) {
    const bool blended = orw_network_blend_until(self->network) > 0;
    print_origin(out, self->settings);
    fprintf(out, "- Sampler of the evaluations: %s steps of orw's ODE solver `%s`\n",
            key_or(self->settings, "solver.steps", "8"), key_or(self->settings, "solver.kind", "midpoint"));
    fprintf(out, "- Weights: %s the run's `policy.h5`, digest %s\n\n", blended ? "distilled from" : "those of", digest);
    print_usage(out, self->network);
    fprintf(out, "\n## Evaluation\n\nThese numbers compare the base model with `policy.h5`.%s\n\n```text\n%s```\n",
            blended ? " That policy switches to the base model near noise. The single network in this folder imitates "
                      "it, and can lose a part of the gain."
                    : "",
            self->summary);
}

static orw_status write_card(const card *self, const char *digest) {
    ORW_LOCAL(orw_free) char *text = NULL;
    ORW_LOCAL(orw_free) char *earlier = NULL;
    size_t size = 0;
    const char *end = orw_text_read(self->path, 1 << 20, &earlier) == ORW_OK ? strstr(earlier, CARD_END) : NULL;
    FILE *out = open_memstream(&text, &size);
    if (out) print_card(out, self, digest);
    if (out) fprintf(out, "\n%s", end ? end : CARD_END);
    if (!out || fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", self->path);
    return orw_replace_file(self->path, text, size);
}

static bool is_current(const char *folder, const char *digest) {
    ORW_LOCAL(orw_free) char *text = NULL;
    for (int i = 0; i < FILES; i++)
        if (!orw_file_exists(ORW_FORMAT("%s/%s", folder, files[i]))) return false;
    return orw_text_read(ORW_FORMAT("%s/README.md", folder), 1 << 20, &text) == ORW_OK && strstr(text, digest);
}

static void remove_export(const char *folder) {
    for (int i = 0; i < FILES; i++) unlink(ORW_FORMAT("%s/%s", folder, files[i]));
    for (int i = 0; i < FOLDERS; i++) rmdir(ORW_FORMAT("%s/%s", folder, folders[i]));
}

/* File by file, so that what the user has added stays. */
static orw_status move_export(const char *from, const char *to) {
    for (int i = 0; i < FOLDERS; i++) ORW_CALL(orw_make_directories(ORW_FORMAT("%s/%s", to, folders[i])));
    for (int i = 0; i < FILES; i++)
        if (rename(ORW_FORMAT("%s/%s", from, files[i]), ORW_FORMAT("%s/%s", to, files[i])) != 0)
            return orw_error(ORW_ERR_SYSTEM, "%s/%s: %s", to, files[i], strerror(errno));
    return ORW_OK;
}

static bool has_our_card(const char *folder) {
    ORW_LOCAL(orw_free) char *text = NULL;
    return orw_text_read(ORW_FORMAT("%s/README.md", folder), 1 << 20, &text) == ORW_OK && strstr(text, CARD_END);
}

/* The user may have exported a model under this name. */
static bool is_foreign(const char *folder) {
    return orw_file_exists(folder) && rmdir(folder) != 0 && !has_our_card(folder);
}

int orw_tune_write_pipeline(const char *out, const tune_settings *settings, tune_run *run) {
    const char *policy = ORW_FORMAT("%s/policy.h5", out), *folder = ORW_FORMAT("%s/" TUNE_PIPELINE, out);
    const char *fresh = ORW_FORMAT("%s/." TUNE_PIPELINE "/", out);
    ORW_LOCAL(orw_free) char *summary = NULL;
    ORW_LOCAL(orw_model_clear) orw_model model = {0};
    if (!settings->diffusion) {
        if (has_our_card(folder)) orw_warn("%s: holds the model of an earlier run, and stays as it is", folder);
        return 0;
    }
    if (is_foreign(folder)) {
        orw_warn("%s: was not written by orw tune, and stays as it is; `orw export-weights %s FOLDER/` exports the "
                 "tuned model",
                 folder, policy);
        return 0;
    }
    int status = orw_cli_status(orw_model_load(policy, &model.network, &model.values, model.digest));
    if (status == 0)
        status = orw_cli_status(orw_text_read(ORW_FORMAT("%s/" TUNE_SUMMARY, run->folder), 1 << 20, &summary));
    const card about = {ORW_FORMAT("%s/README.md", folder), summary, settings, model.network};
    const bool stale = status == 0 && !is_current(folder, model.digest);
    if (stale) {
        orw_log("exporting the policy for diffusers");
        remove_export(fresh);
        status = orw_jobs_capture((const char *const[]){run->orw, "export-weights", policy, fresh, NULL}, NULL);
        /* The card marks the folder as ours, and names the policy only when its files are there. */
        if (status == 0) status = orw_cli_status(orw_make_directories(folder));
        if (status == 0) status = orw_cli_status(write_card(&about, "unknown"));
        if (status == 0) status = orw_cli_status(move_export(fresh, folder));
        remove_export(fresh);
    }
    /* Only with news, since the user may have added to its metadata. */
    if (status == 0 && (stale || run->control_left)) status = orw_cli_status(write_card(&about, model.digest));
    run->exported = status == 0;
    return status;
}
