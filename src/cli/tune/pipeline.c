/* pipeline.c - a tuned diffusion model as a folder of diffusers, with a model card. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/shell.h"
#include "base/textfile.h"
#include "card.h"
#include "finish_cost.h"
#include "program/driver.h"
#include "store/outline.h"

static const char *const folders[] = {"unet", "scheduler", ""};
static const char *const files[] = {"unet/diffusion_pytorch_model.safetensors", "unet/config.json",
                                    "scheduler/scheduler_config.json", "model_index.json"};
enum { FOLDERS = sizeof folders / sizeof *folders, FILES = sizeof files / sizeof *files };

static bool is_current(const char *folder, const char *digest) {
    for (int i = 0; i < FILES; i++)
        if (!orw_file_exists(ORW_FORMAT("%s/%s", folder, files[i]))) return false;
    return orw_tune_card_says(folder, digest);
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

/* The user may have exported a model under this name. A kill may have left the beginning of our first card. */
static bool is_foreign(const char *folder) {
    unlink(ORW_FORMAT("%s/README.md.partial", folder));
    return orw_file_exists(folder) && rmdir(folder) != 0 && !orw_tune_card_says(folder, "");
}

static int export_policy(const char *out, const tune_run *run, const tune_card *card) {
    const char *policy = ORW_FORMAT("%s/policy.h5", out), *folder = ORW_FORMAT("%s/" TUNE_PIPELINE, out);
    const char *fresh = ORW_FORMAT("%s/." TUNE_PIPELINE "/", out);
    orw_log("exporting the policy for diffusers");
    remove_export(fresh);
    const char *const command[] = {run->orw,      "export-weights",
                                   policy,        fresh,
                                   "--samples",   ORW_FORMAT("%s/samples/final.h5", run->folder),
                                   "--jobs",      run->jobs,
                                   "--precision", run->precision,
                                   NULL};
    int status = orw_jobs_capture(command, NULL);
    /* The card marks the folder as ours, and names the policy only when its files are there. */
    if (status == 0) status = orw_cli_status(orw_make_directories(folder));
    if (status == 0) status = orw_cli_status(orw_tune_write_card(folder, card, "unknown"));
    if (status == 0) status = orw_cli_status(move_export(fresh, folder));
    remove_export(fresh);
    return status;
}

/* Distilling takes about 350 forward passes, and learning a sample takes five. */
double orw_tune_exporting_seconds(const tune_settings *settings, const tune_run *run) {
    const char *blend = orw_dictionary_get(settings->keys, "finetune.blend_until");
    const char *minibatch = orw_dictionary_get(settings->keys, "finetune.minibatch");
    const char *learnt =
        minibatch && atoi(minibatch) ? minibatch : orw_dictionary_get(settings->keys, "finetune.batch");
    return settings->diffusion && blend && atof(blend) > 0 && learnt ? 70 * run->cost.update / atoi(learnt) : 0;
}

int orw_tune_write_pipeline(const char *out, const tune_settings *settings, tune_run *run) {
    const char *policy = ORW_FORMAT("%s/policy.h5", out), *folder = ORW_FORMAT("%s/" TUNE_PIPELINE, out);
    ORW_LOCAL(orw_free) char *summary = NULL;
    ORW_LOCAL(orw_model_clear) orw_model model = {0};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    if (!settings->diffusion) {
        if (orw_tune_card_says(folder, ""))
            orw_warn("%s: holds the model of an earlier run, and stays as it is", folder);
        return 0;
    }
    if (is_foreign(folder)) {
        orw_warn("%s: was not written by orw tune, and stays as it is; `orw export-weights %s FOLDER/` exports the "
                 "tuned model",
                 folder, ORW_SHELL_WORD(policy));
        return 0;
    }
    orw_status read = orw_model_outline(policy, &model.network, model.digest);
    if (read == ORW_OK) read = orw_dictionary_create(&about);
    if (read == ORW_OK) read = orw_run_file_provenance(policy, about);
    if (read == ORW_OK) read = orw_text_read(ORW_FORMAT("%s/" TUNE_SUMMARY, run->folder), 1 << 20, &summary);
    const tune_card card = {settings, model.network, about, summary};
    int status = orw_cli_status(read);
    if (status == 0 && !is_current(folder, model.digest)) status = export_policy(out, run, &card);
    if (status == 0) status = orw_cli_status(orw_tune_write_card(folder, &card, model.digest));
    run->exported = status == 0;
    return status;
}
