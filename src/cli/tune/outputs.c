/* outputs.c - puts what most users want at the top of the results of `orw tune`. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/shell.h"
#include "model/torch.h"
#include "program/driver.h"
#include "store/copy.h"
#include "tune.h"

#define RUN_ORW(run, ...) orw_jobs_capture((const char *const[]){(run)->orw, __VA_ARGS__, NULL}, NULL)

/* Copies, since people edit these files and move them away. */
static int copy_stored(const tune_run *run, const char *name, const char *out, const char *new_name) {
    return orw_cli_status(orw_store_copy(ORW_FORMAT("%s/%s", run->folder, name), ORW_FORMAT("%s/%s", out, new_name)));
}

/* That of a diffusion model has two large networks. */
static int place_policy(const char *out, const tune_settings *settings, const tune_run *run) {
    if (!settings->diffusion) return copy_stored(run, "policy.h5", out, "policy.h5");
    return orw_cli_status(orw_store_link(ORW_FORMAT("%s/policy.h5", run->folder), ORW_FORMAT("%s/policy.h5", out)));
}

static orw_status copy_best(const char *out, const tune_run *run) {
    ORW_LOCAL(orw_free) void *bytes = NULL;
    size_t count = 0;
    ORW_CALL(orw_read_file(ORW_FORMAT("%s/best.csv", run->folder), &bytes, &count));
    return orw_replace_file(ORW_FORMAT("%s/best.csv", out), bytes, count);
}

/* A search's evaluation has its best designs, not the policy's samples. */
static int write_designs(const char *out, const tune_run *run) {
    const int status = orw_cli_status(copy_best(out, run));
    if (status != 0) return status;
    return RUN_ORW(run, "sample", ORW_FORMAT("%s/policy.h5", out), ORW_FORMAT("%s/samples.h5", out), "--count", "1000",
                   "--jobs", run->jobs);
}

static int write_images(const char *out, const tune_settings *settings, tune_run *run) {
    int status = copy_stored(run, "samples/final.h5", out, "samples.h5");
    if (status == 0) status = orw_cli_status(orw_tune_write_sheet(ORW_FORMAT("%s/before-after.png", out), run));
    if (status != 0 || orw_dictionary_get(settings->keys, "sd3.model")) return status;
    return orw_tune_judge_quality(settings, run);
}

static int write_lora(const char *out, const tune_settings *settings, const tune_run *run) {
    const char *policy = ORW_FORMAT("%s/policy.h5", out), *file = ORW_FORMAT("%s/" TUNE_LORA, out);
    const char *source = orw_dictionary_get(settings->keys, "base.init");
    if (!source) return RUN_ORW(run, "export-weights", policy, file, "--adapters");
    const orw_status status = orw_torch_save_lora(source, policy, file);
    orw_torch_close();
    return orw_cli_status(status);
}

static bool is_on_path(const char *program) {
    for (const char *at = getenv("PATH"); at && *at; at += strcspn(at, ":"), at += *at == ':')
        if (access(ORW_FORMAT("%.*s/%s", (int)strcspn(at, ":"), at, program), X_OK) == 0) return true;
    return false;
}

int orw_tune_write_outputs(const tune_request *request, const tune_settings *settings, tune_run *run) {
    int status = place_policy(request->out, settings, run);
    if (status == 0)
        status = settings->table ? write_designs(request->out, run) : write_images(request->out, settings, run);
    if (status == 0) status = orw_cli_status(orw_tune_save_summary(request, settings, run));
    if (status == 0) status = orw_tune_write_pipeline(request->out, settings, run);
    if (status == 0 && settings->lora) status = write_lora(request->out, settings, run);
    if (status != 0) return status;
    status = RUN_ORW(run, "report", request->out, "--quiet");
    if (status == ORW_EXIT_STOPPED) return status;
    const char *folder = ORW_SHELL_WORD(request->out);
    if (status != 0) orw_warn("report.html could not be written; `orw report %s` tries again", folder);
    if (status == 0 && !is_on_path("gnuplot")) /* as on many compute nodes */
        orw_warn("report.html has no curves; where gnuplot is installed, `orw report %s` adds them", folder);
    run->reported = status == 0;
    return 0;
}
