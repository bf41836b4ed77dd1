/* test_flow.c - a UNet2DModel under FlowMatchEulerDiscreteScheduler draws what diffusers does (theirs.py schedules). */
#include <math.h>
#include <string.h>
#include <unistd.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "flow/flow.h"
#include "model/diffusion.h"
#include "store/pipeline.h"

enum { D = 8 * 8 * 3 };

static void must(orw_status status) {
    if (status == ORW_OK) return;
    printf("Bail out! %s\n", orw_error_text());
    exit(1);
}

int main(void) {
    const char *here = ORW_FORMAT("%s/tests/diffusion", getenv("ORW_ROOT")), *folder = scratch("flow");
    ORW_LOCAL(orw_network_destroy) orw_network *network = NULL;
    ORW_LOCAL(orw_free) float *values = NULL;
    ORW_LOCAL(orw_safetensors_close) orw_safetensors *theirs = NULL;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    const float *noise, *end;
    float x[D], worst = 0;
    int64_t shape[8];
    int rank;
    orw_solver solver;
    must(orw_make_directories(folder));
    if (symlink(ORW_FORMAT("%s/noise/unet", here), ORW_FORMAT("%s/unet", folder)) != 0 ||
        symlink(ORW_FORMAT("%s/schedules/flow", here), ORW_FORMAT("%s/scheduler", folder)) != 0)
        abort();
    must(orw_pipeline_load(folder, &network, &values, NULL));
    must(orw_safetensors_open(ORW_FORMAT("%s/schedules/flow/euler.safetensors", here), &theirs));
    must(orw_safetensors_get(theirs, "noise", &rank, shape, &noise));
    must(orw_safetensors_get(theirs, "end", &rank, shape, &end));
    must(orw_tape_create(&tape));
    must(orw_solver_parse("euler", 5, &solver));
    must(orw_solve(&(orw_field){network, values}, tape, &solver, 1, memcpy(x, noise, sizeof x), NULL, NULL));
    for (int i = 0; i < D; i++) worst = fmaxf(worst, fabsf(x[i] - end[i]));
    ok(worst < 1e-4, "five Euler steps at shift 3 end where diffusers' do (%.1e)", (double)worst);
    ok(orw_diffusion_damping(network, 0.5, 0) == 1, "its loss is not weighted by t");
    return done_testing();
}
