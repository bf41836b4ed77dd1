/* test_projection.c - finetune.projection shortens u - v_old along the predicted image, and in no other direction. */
#include "point.h"

/* At t = 0.4, v_old = (-0.1, 0.4) predicts the image (3, 4) from here, or (6, 8) from the second point. */
static const float points[2][WIDTH] = {{3.06f, 3.76f}, {6.06f, 7.76f}};

/* The largest error of the targets, whose velocities are all times `damping`. */
static double worst_target(bench *self, double share, float damping, bool of_step) {
    const int shape[2] = {COUNT, WIDTH};
    float xt[NUMBERS], u[NUMBERS], old[NUMBERS], factor[COUNT];
    double worst = 0;
    for (int i = 0; i < NUMBERS; i++) {
        xt[i] = points[i / WIDTH % 2][i % WIDTH];
        u[i] = damping * self->u[i];
        old[i] = damping * self->old[i];
        factor[i / WIDTH] = damping;
    }
    orw_tape_begin(self->tape, true);
    orw_terms terms = {.tape = self->tape,
                       .count = COUNT,
                       .D = WIDTH,
                       .t = self->t,
                       .xt = xt,
                       .u = u,
                       .gain = of_step ? factor : NULL,
                       .projection = share,
                       .damping = factor,
                       .v_tensor = orw_tape_view(self->tape, self->v, self->gradient, 2, shape),
                       .v_old_tensor = orw_tape_view(self->tape, old, NULL, 2, shape)};
    if (!orw_terms_u(&terms)) return NAN;
    const float *target = orw_terms_u(&terms)->data; /* a second call must not project again */
    for (int i = 0; i < NUMBERS; i += WIDTH) {
        const double x = self->u[i] - v_old[0], y = self->u[i + 1] - v_old[1];
        const double a = target[i] / damping - v_old[0], b = target[i + 1] / damping - v_old[1];
        worst = fmax(worst, fabs(0.6 * a + 0.8 * b - (of_step ? 1 : 1 - share) * (0.6 * x + 0.8 * y)));
        worst = fmax(worst, fabs(0.8 * a - 0.6 * b - (0.8 * x - 0.6 * y)));
    }
    return worst;
}

int main(void) {
    bench self;
    if (!ok(open_bench(&self), "the bench can be built")) return done_testing();
    ok(worst_target(&self, 0, 1, false) < 1e-5, "at 0 the target is u");
    ok(worst_target(&self, 1, 1, false) < 1e-5, "at 1 it differs from v_old only at right angles to the image");
    ok(worst_target(&self, 0.6, 1, false) < 1e-5, "in between, that share of the component is removed");
    ok(worst_target(&self, 0.6, 0.25f, false) < 1e-5, "the weight of t does not change the predicted image");
    ok(worst_target(&self, 1, 1, true) < 1e-5, "the step of a rollout keeps its target");
    close_bench(&self);
    return done_testing();
}
