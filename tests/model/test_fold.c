/* test_fold.c - a folded network has the velocities of its network, from fewer operations. */
#include <math.h>

#include "../tap.h"
#include "base/local.h"
#include "flow/flow.h"
#include "model/fold.h"
#include "support.h"

enum { B = 11, MOST = B * 16 };

static void check_folded(orw_tape *tape, const char *shape) {
    ORW_LOCAL(orw_network_destroy) orw_network *network = build("kind=resmlp", shape);
    ORW_LOCAL(orw_free) float *values = random_values(network, 1, 0.1f);
    ORW_LOCAL(orw_free) orw_network *folded = NULL;
    const int D = orw_network_outputs(network);
    float x[MOST], t[B], plain[MOST] = {0}, v[MOST] = {0}, alone[MOST];
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, 0);
    orw_stream_normals(&stream, x, MOST);
    for (int i = 0; i < B; i++) t[i] = (float)i / B;
    if (!ok(orw_network_fold(network, values, tape, &folded) == ORW_OK && folded, "%s is folded", shape)) return;
    bool same = run(network, tape, values, B, x, t, NULL, plain);
    const double operations = orw_tape_operations(tape);
    same = same && run(folded, tape, values, B, x, t, NULL, v);
    for (int i = 0; i < B * D; i++) same = same && fabsf(v[i] - plain[i]) < 5e-5f;
    ok(same, "it has the same velocities");
    ok(run(folded, tape, values, 1, x + D, t + 1, NULL, alone) && memcmp(alone, v + D, (size_t)D * sizeof *v) == 0,
       "a sample has the same bits alone");
    orw_solver solver = {0};
    memcpy(v, x, sizeof v);
    ok(orw_solver_parse("euler", 1, &solver) == ORW_OK &&
           orw_solve(&(orw_field){network, values}, tape, &solver, B, x, NULL, NULL) == ORW_OK &&
           orw_tape_operations(tape) < 0.8 * operations,
       "a solver's pass takes fewer operations");
    const orw_sampler sampler = orw_sampler_ode(&solver);
    orw_rollout rollout;
    if (orw_rollout_create(B, (size_t)D, 1, &rollout) != ORW_OK) abort();
    rollout.x = v;
    ok(sampler.draw(&sampler, &(orw_field){network, values}, tape, NULL, NULL, &rollout, NULL) == ORW_OK &&
           memcmp(v, x, (size_t)(B * D) * sizeof *v) == 0,
       "keeping the steps changes no bit");
    orw_rollout_clear(&rollout);
}

static void check_unfolded(orw_tape *tape, const char *description, orw_type precision) {
    ORW_LOCAL(orw_network_destroy) orw_network *network = build(description, "");
    ORW_LOCAL(orw_free) float *values = orw_network_values(network);
    ORW_LOCAL(orw_free) orw_network *folded = NULL;
    orw_network_round(network, precision);
    ok(orw_network_fold(network, values, tape, &folded) == ORW_OK && !folded, "%s in %s is not folded", description,
       precision == ORW_F32 ? "float32" : "bfloat16");
}

int main(void) {
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    if (!ok(orw_tape_create(&tape) == ORW_OK, "a tape")) return done_testing();
    check_folded(tape, "dimension=16");
    check_folded(tape, "dimension=3 hidden=21 blocks=1 time_features=5");
    check_unfolded(tape, "kind=resmlp dimension=3 num_classes=2", ORW_F32);
    check_unfolded(tape, "kind=resmlp dimension=100", ORW_F32);
    check_unfolded(tape, "kind=resmlp dimension=3", ORW_BF16);
    check_unfolded(tape, "kind=mlp dimension=3", ORW_F32);
    return done_testing();
}
