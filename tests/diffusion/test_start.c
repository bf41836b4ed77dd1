/* test_start.c - solvers and samplers do not ask a network that predicts noise at t = 0, where its error counts 160
 * times. */
#include <math.h>
#include <string.h>

#include "../model/support.h"
#include "../tap.h"
#include "flow/flow.h"

enum { D = 2 * 4 * 4, STEPS = 12 };

static orw_network *tiny(const char *prediction) {
    return build("kind=unet2d in_channels=2 height=4 width=4 block_out_channels=8 norm_num_groups=2 "
                 "down_block_types=DownBlock2D up_block_types=UpBlock2D",
                 prediction);
}

/* One Euler step over the whole path adds v at the point `when`, where the noise has shrunk to 1 - when. */
static void check_point(orw_tape *tape, const char *prediction, float when) {
    orw_network *network = tiny(prediction);
    const orw_field field = {network, random_values(network, 1, 0.05f)};
    float noise[D], x[D], asked[D], v[D], worst = 0;
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, 0);
    orw_solver solver;
    orw_stream_normals(&stream, noise, D);
    for (int i = 0; i < D; i++) x[i] = noise[i], asked[i] = (1 - when) * noise[i];
    if (orw_solver_parse("euler", 1, &solver) != ORW_OK || orw_solve(&field, tape, &solver, 1, x, NULL, NULL) != ORW_OK)
        abort();
    if (!run(network, tape, field.values, 1, asked, &when, NULL, v)) abort();
    for (int i = 0; i < D; i++) worst = fmaxf(worst, fabsf(x[i] - noise[i] - v[i]));
    ok(worst < 1e-5, "%s: the first step asks at t = %g (%.1e)", prediction, (double)when, (double)worst);
    free(field.values);
    orw_network_destroy(&network);
}

/* A network that always predicts the noise e has the paths x = e + c t, and x = 0 at the start gives c = -e / t.
 * Asked at t = h / 2, solvers magnify e a few times 2 / h; asked at the end of the schedule, 160 times or more. */
static void check_error(orw_tape *tape, const char *kind) {
    orw_network *network = tiny("prediction_type=epsilon");
    const orw_field field = {network, orw_network_values(network)};
    const float e = 0.01f;
    float x[D] = {0};
    orw_solver solver;
    *orw_parameter_data(orw_network_parameter(network, orw_network_find(network, "conv_out.bias")), field.values) = e;
    if (orw_solver_parse(kind, STEPS, &solver) != ORW_OK ||
        orw_solve(&field, tape, &solver, 1, x, NULL, NULL) != ORW_OK)
        abort();
    const double gain = (double)(-x[0] / e);
    ok(gain > STEPS && gain < 100, "%s: predicted noise is taken out of the sample %.1f times", kind, gain);
    free(field.values);
    orw_network_destroy(&network);
}

/* Without chance the SDE's steps are Euler's, and a method that asks where the rollout says finds the step again. */
static void check_sde(orw_tape *tape) {
    orw_network *network = tiny("prediction_type=epsilon");
    const orw_field field = {network, random_values(network, 1, 0.05f)};
    float x[D], euler[D], v[D], apart = 0, missed = 0;
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, 0);
    orw_sampler sde;
    orw_rollout way;
    orw_stream_normals(&stream, x, D);
    memcpy(euler, x, sizeof x);
    if (orw_sampler_sde(STEPS, 0, 0, 0, &sde) != ORW_OK || orw_rollout_create(1, D, STEPS, &way) != ORW_OK) abort();
    way.x = x;
    if (sde.draw(&sde, &field, tape, &stream, NULL, &way, NULL) != ORW_OK ||
        orw_solve(&field, tape, &sde.solver, 1, euler, NULL, NULL) != ORW_OK ||
        !run(network, tape, field.values, 1, way.state, way.t, NULL, v))
        abort();
    for (int i = 0; i < D; i++) {
        apart = fmaxf(apart, fabsf(x[i] - euler[i]) / (1 + fabsf(euler[i])));
        missed = fmaxf(missed, fabsf(way.keep[0] * way.state[i] + way.gain[0] * v[i] - way.state[D + i]));
    }
    ok(way.t[0] == 0.5f / STEPS && apart < 1e-4, "the SDE starts as Euler's rule does (%.1e)", (double)apart);
    ok(missed < 1e-5, "and records that point (%.1e)", (double)missed);
    orw_rollout_clear(&way);
    free(field.values);
    orw_network_destroy(&network);
}

int main(void) {
    static const char *const kinds[] = {"euler", "midpoint", "heun", "ab2", "ab3", "adaptive"};
    orw_tape *tape = NULL;
    if (orw_tape_create(&tape) != ORW_OK) abort();
    check_point(tape, "prediction_type=epsilon", 0.5f);
    check_point(tape, "prediction_type=v_prediction", 0);
    check_point(tape, "prediction_type=sample", 0);
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) check_error(tape, kinds[i]);
    check_sde(tape);
    orw_tape_destroy(&tape);
    return done_testing();
}
