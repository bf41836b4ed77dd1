/* test_clip.c - the predicted image is clipped as diffusers' schedulers clip it (theirs.py clipping). */
#include <math.h>
#include <string.h>
#include <unistd.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "base/textfile.h"
#include "flow/model_solver.h"
#include "store/pipeline.h"

enum { B = 2, D = 8 * 8 * 3 };
static const int shape[] = {B, D};

static void must(orw_status status) {
    if (status == ORW_OK) return;
    printf("Bail out! %s\n", orw_error_text());
    exit(1);
}

static const float *row_of(orw_safetensors *file, const char *name, int row, size_t width) {
    const float *values;
    int64_t sizes[8];
    int rank;
    must(orw_safetensors_get(file, name, &rank, sizes, &values));
    return values + (size_t)row * width;
}

static void check_image(const orw_solver *solver, orw_safetensors *theirs, int row, orw_tape *tape) {
    const float *t = row_of(theirs, "t", row, B), *x = row_of(theirs, "x", row, B * D);
    const float *image = row_of(theirs, "image", row, B * D);
    float worst = 0;
    orw_tape_begin(tape, false);
    const orw_tensor *v =
        orw_solver_clip(solver, tape, t, x, orw_tape_copy(tape, row_of(theirs, "v", row, B * D), 2, shape));
    for (int k = 0; k < B * D; k++) worst = fmaxf(worst, fabsf(x[k] + (1 - t[k / D]) * v->data[k] - image[k]));
    ok(worst < 1e-4, "scheduler %d predicts diffusers' image (%.1e)", row + 1, (double)worst);
}

/* The last step of both ends at the predicted image, and this network's would be far outside the range. */
static void check_samples(const orw_field *field, const orw_solver *solver, orw_tape *tape) {
    orw_sampler samplers[2] = {orw_sampler_ode(solver)};
    must(orw_sampler_sde(4, 0.7, 0, 0, &samplers[1]));
    samplers[1].solver.clip = solver->clip;
    for (int i = 0; i < 2; i++) {
        float x[D], most = 0;
        orw_stream stream = orw_stream_open(1, ORW_PURPOSE_DRAW, 0, 0);
        orw_stream_normals(&stream, x, D);
        orw_rollout rollout = {.count = 1, .D = D, .x = x};
        must(samplers[i].draw(&samplers[i], field, tape, &stream, NULL, &rollout, NULL));
        for (int k = 0; k < D; k++) most = fmaxf(most, fabsf(x[k]));
        ok(fabs(most - solver->clip) < 1e-3, "the %s's samples end at the bound (%g)", samplers[i].name, (double)most);
    }
}

int main(void) {
    const char *here = ORW_FORMAT("%s/tests/diffusion", getenv("ORW_ROOT")), *folder = scratch("clip");
    ORW_LOCAL(orw_safetensors_close) orw_safetensors *theirs = NULL;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_free) char *schedulers = NULL;
    must(orw_make_directories(folder));
    if (symlink(ORW_FORMAT("%s/noise/unet", here), ORW_FORMAT("%s/unet", folder)) != 0) abort();
    must(orw_safetensors_open(ORW_FORMAT("%s/schedules/clipping.safetensors", here), &theirs));
    must(orw_text_read(ORW_FORMAT("%s/schedules/clipping.jsonl", here), 1 << 20, &schedulers));
    must(orw_tape_create(&tape));
    char *rest = schedulers;
    for (int row = 0; rest && *rest; row++) {
        ORW_LOCAL(orw_network_destroy) orw_network *network = NULL;
        ORW_LOCAL(orw_free) float *values = NULL;
        const char *line = strsep(&rest, "\n");
        must(orw_replace_file(ORW_FORMAT("%s/scheduler_config.json", folder), line, strlen(line)));
        must(orw_pipeline_load(folder, &network, &values, NULL));
        const orw_solver solver = orw_solver_default(network);
        check_image(&solver, theirs, row, tape);
        if (row == 1) check_samples(&(orw_field){network, values}, &solver, tape);
    }
    return done_testing();
}
