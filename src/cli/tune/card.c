/* card.c - writes the model card. It is made to be shared, so it has names and digests, but no paths or arguments. */
#include "card.h"

#include <ctype.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/downloads.h"
#include "base/named.h"
#include "base/redact.h"
#include "base/textfile.h"
#include "model/blend.h"
#include "store/pipeline.h"

#define CARD_END "\n<!-- orw tune rewrites what is above this line, and keeps what you add below. -->\n"

static const char *value_or(const orw_dictionary *texts, const char *key, const char *otherwise) {
    const char *value = orw_dictionary_get(texts, key);
    return value && *value ? value : otherwise;
}

/* ---------------------------------------------------------------- text that stays text -------------------------- */

/* More backticks than any run of them in the text, and at least `least`. */
static void print_fence(FILE *out, const char *text, size_t least) {
    for (const char *at = text; (at = strchr(at, '`')); at += strspn(at, "`"))
        if (strspn(at, "`") >= least) least = strspn(at, "`") + 1;
    while (least--) fputc('`', out);
}

/* A code span on one line, in which Markdown and HTML mean nothing. */
static void print_code(FILE *out, const char *text) {
    const char *padding = strchr(text, '`') ? " " : "";
    print_fence(out, text, 1);
    fputs(padding, out);
    for (const char *at = text; *at; at++) fputc(iscntrl((unsigned char)*at) ? ' ' : *at, out);
    fputs(padding, out);
    print_fence(out, text, 1);
}

/* ---------------------------------------------------------------- the base model -------------------------------- */

/* Where diffusers had loaded a model from when it saved this file; "" if it does not say. */
static const char *loaded_from(const char *path, char name[ORW_FORMATTED]) {
    json_t *config = NULL;
    if (orw_json_read(path, &config) != ORW_OK) config = NULL;
    const char *text = json_string_value(json_object_get(config, "_name_or_path"));
    orw_format(name, "%s", text ? text : "");
    json_decref(config);
    return name;
}

static bool has_only_name_signs(const char *text) {
    while (isalnum((unsigned char)*text) || (*text && strchr("._-/", *text))) text++;
    return !*text;
}

static bool is_inside(const char *path, const char *folder) {
    return *folder && strncmp(path, folder, strlen(folder)) == 0 && path[strlen(folder)] == '/';
}

/* In a folder that diffusers has saved, the pipeline says by which name it was loaded, and its U-Net from which folder.
 * That is a part of the Hub's cache, unless the name was only a relative path. */
static orw_download origin_of(const char *base) {
    orw_download origin = orw_model_origin(base);
    char path[ORW_OUTPUT], pipeline[ORW_FORMATTED], unet[ORW_FORMATTED];
    if (!*origin.repository && orw_model_locate(base, path) == ORW_OK) {
        loaded_from(ORW_FORMAT("%s/model_index.json", path), pipeline);
        loaded_from(ORW_FORMAT("%s/unet/config.json", path), unet);
        if (!is_inside(unet, pipeline))
            origin = orw_model_origin(*orw_model_origin(pipeline).repository ? pipeline : unet);
    }
    if (!has_only_name_signs(origin.repository)) *origin.repository = '\0';
    if (!has_only_name_signs(origin.licence)) *origin.licence = '\0';
    return origin;
}

/* ---------------------------------------------------------------- the metadata ---------------------------------- */

/* Is the entry a base_model that is replaced, or that an earlier card has written for its own base model? */
static bool is_outdated(const char *entry, const char *earlier, const char *repository) {
    char name[256];
    if (strncmp(entry, "base_model:", strlen("base_model:")) != 0) return false;
    return *repository ||
           (sscanf(entry, "base_model: %255s", name) == 1 && strstr(earlier, ORW_FORMAT("- Base model: `%s`", name)));
}

/* The YAML between the first two lines "---". Only base_model is ours once it is there. */
static void print_metadata(FILE *out, const char *earlier, const char *repository) {
    const char *end = strncmp(earlier, "---\n", 4) == 0 ? strstr(earlier + 3, "\n---") : NULL;
    bool skips = false;
    fputs("---\n", out);
    if (!end) fputs("library_name: diffusers\ntags:\n- orw\n", out);
    for (const char *line = earlier + (end ? 4 : 0); end && line <= end; line = strchr(line, '\n') + 1) {
        if (!strchr(" -", *line)) skips = is_outdated(line, earlier, repository);
        if (!skips) fprintf(out, "%.*s\n", (int)strcspn(line, "\n"), line);
    }
    if (*repository) fprintf(out, "base_model: %s\n", repository);
    fputs("---\n\n", out);
}

/* ---------------------------------------------------------------- the code -------------------------------------- */

static void print_arguments(FILE *out, const orw_dictionary *description, const char *const *keys) {
    for (const char *const *key = keys; *key; key++) {
        const char *value = value_or(description, *key, ""), *quote = isalpha((unsigned char)*value) ? "\"" : "";
        fprintf(out, "%s%s=%s%s%s", key == keys ? "" : ", ", *key, quote, value, quote);
    }
}

/* DDIM that takes its noise from the clipped image makes Euler's steps of the ODE that the policy was evaluated with.
 */
static void print_ddim(FILE *out, const tune_card *card) {
    const orw_dictionary *description = orw_network_description(card->network);
    const double clip = atof(value_or(card->about, "solver.clip", "0"));
    const double threshold = atof(value_or(card->about, "solver.threshold", "0"));
    fputs("schedule = dict(", out);
    print_arguments(out, description,
                    (const char *const[]){"num_train_timesteps", "beta_schedule", "beta_start", "beta_end", NULL});
    fputs(")\n", out);
    if (strcmp(value_or(description, "beta_schedule", ""), "sigmoid") == 0) /* which DDIMScheduler lacks */
        fputs("schedule[\"trained_betas\"] = diffusers.DDPMScheduler(**schedule).betas.tolist()\n", out);
    fputs("scheduler = diffusers.DDIMScheduler(**schedule, ", out);
    print_arguments(out, description, (const char *const[]){"prediction_type", NULL});
    if (strcmp(value_or(description, "rescale_betas_zero_snr", ""), "true") == 0)
        fputs(", rescale_betas_zero_snr=True", out);
    if (threshold > 0)
        fprintf(out, ", thresholding=True, dynamic_thresholding_ratio=%.9g, sample_max_value=%.9g)\n", threshold, clip);
    else if (clip > 0)
        fprintf(out, ", clip_sample_range=%.9g)\n", clip);
    else
        fputs(", clip_sample=False)\n", out);
}

/* A loop, since the pipelines of diffusers pass no labels, and each takes only some schedulers. */
static void print_usage(FILE *out, const tune_card *card) {
    const orw_dictionary *description = orw_network_description(card->network);
    const bool flows = orw_dictionary_get(description, "shift");
    const int classes = orw_network_condition_width(card->network) ? orw_network_condition_values(card->network) : 0;
    const int trained = atoi(value_or(description, "num_train_timesteps", "1000"));
    int height, width, channels;
    orw_network_shape(card->network, &height, &width, &channels);
    fputs("## Sampling\n\nThe folder has the base model's pipeline and scheduler, for "
          "`DiffusionPipeline.from_pretrained`. "
          "This loop solves the same ODE as the evaluations:\n\n"
          "```python\nimport diffusers\nimport torch\n\n"
          "unet = diffusers.UNet2DModel.from_pretrained(\"path/to/this/folder\", subfolder=\"unet\")\n",
          out);
    if (flows) {
        fputs("scheduler = diffusers.FlowMatchEulerDiscreteScheduler(", out);
        print_arguments(out, description, (const char *const[]){"num_train_timesteps", "shift", NULL});
        fputs(")\n", out);
    } else {
        print_ddim(out, card);
    }
    fprintf(out, "scheduler.set_timesteps(%d)\nx = torch.randn(8, %d, %d, %d)\n", trained < 50 ? trained : 50, channels,
            height, width);
    if (classes) fprintf(out, "labels = torch.arange(len(x)) %% %d\n", classes);
    fprintf(out,
            "with torch.no_grad():\n    for t in scheduler.timesteps:\n"
            "        prediction = unet(x, t%s).sample[:, :%d]\n"
            "        x = scheduler.step(prediction, t, x%s).prev_sample\n",
            classes ? ", labels" : "", channels, flows ? "" : ", use_clipped_model_output=True");
    fprintf(out, "images = %s\n```\n", channels <= 4 ? "diffusers.utils.pt_to_pil(x)" : "x");
}

/* ---------------------------------------------------------------- the card -------------------------------------- */

/* The model that the run's own base model was adapted from, if it was. */
static const char *base_of(const orw_dictionary *keys) {
    const char *base = value_or(keys, "base.init", "none");
    return strcmp(base, "none") == 0 ? value_or(keys, "pretrain.start", base) : base;
}

static void print_origin(FILE *out, const tune_card *card, const orw_download *origin) {
    const orw_dictionary *keys = card->settings->keys;
    const char *text = value_or(keys, "reward.text", NULL);
    fputs("# A model fine-tuned by `orw tune`\n\n- Base model: ", out);
    print_code(out, *origin->repository ? origin->repository : ORW_REDACTED("base.init", base_of(keys)));
    if (strcmp(value_or(keys, "base.init", "none"), "none") == 0)
        fputs(", adapted to a folder of pictures before it was tuned and evaluated", out);
    fprintf(out, ". Its licence%s and its limits apply to this model too.\n- Reward, which was maximised: ",
            *origin->licence ? ORW_FORMAT(" (%s)", origin->licence) : "");
    print_code(out, ORW_REDACTED("reward", value_or(keys, "reward", "none")));
    if (text) fputs(", with the text ", out), print_code(out, text);
    fprintf(out, "\n- Seed: %s. The other settings are in the run's `tune.conf`.\n",
            value_or(card->about, "run.seed", "unknown"));
}

static void print_card(FILE *out, const tune_card *card, const char *earlier, const char *digest) {
    const orw_download origin = origin_of(base_of(card->settings->keys));
    const bool blended = orw_network_blend_until(card->network) > 0;
    const char *end = strstr(earlier, CARD_END);
    print_metadata(out, earlier, origin.repository);
    print_origin(out, card, &origin);
    fprintf(out, "- Sampler of the evaluations: %s steps of orw's ODE solver `%s`\n",
            value_or(card->about, "solver.steps", value_or(card->settings->keys, "solver.steps", "")),
            value_or(card->about, "solver.kind", value_or(card->settings->keys, "solver.kind", "")));
    fprintf(out, "- Weights: %s the run's `policy.h5`, digest %s\n\n", blended ? "distilled from" : "those of", digest);
    print_usage(out, card);
    fprintf(out, "\n## Evaluation\n\nThese numbers compare the base model with `policy.h5`.%s\n\n",
            blended ? " That policy switches to the base model near noise. The single network in this folder imitates "
                      "it, and can lose a part of the gain."
                    : "");
    print_fence(out, card->summary, 3);
    fprintf(out, "text\n%s", card->summary);
    print_fence(out, card->summary, 3);
    fprintf(out, "\n%s", end ? end : CARD_END);
}

static orw_status read_card(const char *folder, char **text) {
    return orw_text_read(ORW_FORMAT("%s/README.md", folder), 1 << 20, text);
}

orw_status orw_tune_write_card(const char *folder, const tune_card *card, const char *digest) {
    const char *path = ORW_FORMAT("%s/README.md", folder);
    ORW_LOCAL(orw_free) char *text = NULL;
    ORW_LOCAL(orw_free) char *earlier = NULL;
    size_t size = 0;
    if (orw_file_exists(path)) ORW_CALL(read_card(folder, &earlier));
    FILE *out = open_memstream(&text, &size);
    if (out) print_card(out, card, earlier ? earlier : "", digest);
    if (!out || fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    return earlier && strcmp(earlier, text) == 0 ? ORW_OK : orw_replace_file(path, text, size);
}

bool orw_tune_card_says(const char *folder, const char *text) {
    ORW_LOCAL(orw_free) char *card = NULL;
    return read_card(folder, &card) == ORW_OK && strstr(card, CARD_END) && strstr(card, text);
}
