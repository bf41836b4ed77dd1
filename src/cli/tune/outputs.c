/* outputs.c - puts what most users want at the top of the results of `orw tune`. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "orw/private/driver.h"
#include "orw/store.h"
#include "tune.h"

#define RUN_ORW(run, ...) orw_jobs_capture((const char *const[]){(run)->orw, __VA_ARGS__, NULL}, NULL)

/* A copy, since people edit these files and move them away. */
static int copy_result(const tune_run *run, const char *name, const char *out, const char *new_name) {
    ORW_LOCAL(orw_free) void *bytes = NULL;
    size_t count = 0;
    orw_status status = orw_read_file(ORW_FORMAT("%s/%s", run->folder, name), &bytes, &count);
    if (status == ORW_OK) status = orw_replace_file(ORW_FORMAT("%s/%s", out, new_name), bytes, count);
    return orw_cli_status(status);
}

/* A search's evaluation has its best designs, not the policy's samples. */
static int write_designs(const char *out, const tune_run *run) {
    const int status = copy_result(run, "best.csv", out, "best.csv");
    if (status != 0) return status;
    return RUN_ORW(run, "sample", ORW_FORMAT("%s/policy.h5", out), ORW_FORMAT("%s/samples.h5", out), "--count", "1000");
}

/* The base model's samples above the policy's, with a white row between. Both evaluations start from the same noise. */
static orw_status write_sheet(const char *path, const tune_run *run) {
    enum { COLUMNS = 16, MOST = 3 * COLUMNS, SCALE = 2 };
    ORW_LOCAL(orw_samples_free) orw_samples before = {0}, after = {0};
    ORW_CALL(orw_samples_read(ORW_FORMAT("%s/../base/samples/final.h5", run->folder), &before));
    ORW_CALL(orw_samples_read(ORW_FORMAT("%s/samples/final.h5", run->folder), &after));
    if (before.count != after.count || before.height != after.height || before.width != after.width ||
        before.channels != after.channels || after.count < 1)
        return orw_error(ORW_ERR_INPUT, "%s: its samples differ from the base model's in number or size", run->folder);
    const int columns = after.count < COLUMNS ? after.count : COLUMNS;
    const int count = after.count < MOST ? after.count / columns * columns : MOST;
    const size_t area = (size_t)after.height * (size_t)after.width;
    const size_t half = (size_t)count * area, lower = half + (size_t)columns * area;
    const size_t shown = after.channels < 3 ? 1 : 3; /* without transparency, or any further channels */
    ORW_LOCAL(orw_free) uint8_t *pixels = malloc((lower + half) * shown);
    if (!pixels) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    memset(pixels, 255, lower * shown);
    for (size_t i = 0; i < half; i++) {
        memcpy(pixels + i * shown, before.pixels + i * (size_t)after.channels, shown);
        memcpy(pixels + (lower + i) * shown, after.pixels + i * (size_t)after.channels, shown);
    }
    return orw_grid_write(path, 2 * count + columns, after.height, after.width, (int)shown, pixels, columns, SCALE);
}

static int write_images(const char *out, const tune_settings *settings, tune_run *run) {
    int status = copy_result(run, "samples/final.h5", out, "samples.h5");
    if (status == 0) status = orw_cli_status(write_sheet(ORW_FORMAT("%s/before-after.png", out), run));
    return status != 0 ? status : orw_tune_judge_quality(settings, run);
}

static bool is_on_path(const char *program) {
    for (const char *at = getenv("PATH"); at && *at; at += strcspn(at, ":"), at += *at == ':')
        if (access(ORW_FORMAT("%.*s/%s", (int)strcspn(at, ":"), at, program), X_OK) == 0) return true;
    return false;
}

int orw_tune_write_outputs(const tune_request *request, const tune_settings *settings, tune_run *run) {
    int status = copy_result(run, "policy.h5", request->out, "policy.h5");
    if (status == 0)
        status = settings->table ? write_designs(request->out, run) : write_images(request->out, settings, run);
    if (status == 0) status = orw_cli_status(orw_tune_save_summary(request, settings, run));
    if (status == 0) status = orw_tune_write_pipeline(request->out, settings, run);
    if (status != 0) return status;
    status = RUN_ORW(run, "report", request->out, "--quiet");
    if (status == ORW_EXIT_STOPPED) return status;
    if (status != 0) orw_warn("report.html could not be written; `orw report %s` tries again", request->out);
    if (status == 0 && !is_on_path("gnuplot")) /* as on many compute nodes */
        orw_warn("report.html has no curves; where gnuplot is installed, `orw report %s` adds them", request->out);
    run->reported = status == 0;
    return 0;
}
