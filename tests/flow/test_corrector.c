/* test_corrector.c - the predictor-corrector on Gaussians, whose flow carries x0 to mean + deviation x0. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "../tap.h"
#include "flow/model_solver.h"
#include "gaussian.h"

static orw_solver solver_of(const char *name, int steps, double shift) {
    orw_solver solver;
    if (orw_solver_parse(name, steps, &solver) != ORW_OK) abort();
    solver.shift = shift;
    return solver;
}

/* The share of the deviation that the solver keeps. */
static double kept(orw_tape *tape, orw_solver solver, double deviation) {
    float x = 1;
    gaussian_mean = 0;
    gaussian_deviation = deviation;
    if (orw_solve(&(orw_field){gaussian_network(1), NULL}, tape, &solver, 1, &x, NULL, NULL) != ORW_OK) abort();
    return x / deviation;
}

/* Training on one's own samples applies that share at every refresh: above 1 it makes grain, below 1 blur. */
static void test_widths(orw_tape *tape) {
    const double grey_level = 2.0 / 255;
    double most = 0, middle = 0, wide = 0, narrow = 0, converged = 0;
    for (int i = 0; i <= 100; i++) {
        const double deviation = 0.001 * pow(15000, i / 100.0), share = kept(tape, solver_of("abm", 14, 0), deviation);
        most = fmax(most, share);
        if (deviation >= 0.02 && deviation <= 7) middle = fmax(middle, fabs(share - 1));
        if (deviation > 7) wide = fmax(wide, fabs(share - 1));
        if (deviation < 0.02) narrow = fmax(narrow, fabs(share - 1) * deviation / grey_level);
        converged = fmax(converged, fabs(kept(tape, solver_of("abm", 400, 0), deviation) - 1));
    }
    ok(most < 1.02, "14 steps widen no Gaussian from 0.001 to 15 by 2 %% (%.4f)", most);
    ok(middle < 0.02, "from 0.02 to 7 they keep the width within 2 %% (%.4f)", middle);
    ok(wide < 0.04, "above that within 4 %% (%.4f)", wide);
    ok(narrow < 0.5, "below that within half a grey level (%.2f)", narrow);
    ok(converged < 0.005, "400 steps keep every width (%.4f)", converged);
}

static void test_shift(orw_tape *tape) {
    const double plain = fabs(kept(tape, solver_of("abm", 14, 1), 100) - 1);
    const double shifted = fabs(kept(tape, solver_of("abm", 14, 10), 100) - 1);
    ok(shifted < plain / 5, "a shift moves the steps to where a wide Gaussian needs them (%.3f, %.3f)", shifted, plain);
}

static void test_mean(orw_tape *tape) {
    for (int steps = 1; steps <= 5; steps++) {
        const orw_solver solver = solver_of("abm", steps, 3);
        float x = 0;
        gaussian_mean = 0.8, gaussian_deviation = 0.5;
        if (orw_solve(&(orw_field){gaussian_network(1), NULL}, tape, &solver, 1, &x, NULL, NULL) != ORW_OK) abort();
        ok(fabsf(x - 0.8f) < 1e-5f, "the straight path to the mean is exact in %d steps", steps);
    }
}

static void test_rollout(orw_tape *tape) {
    const orw_field field = {gaussian_network(2), NULL};
    const orw_solver solver = solver_of("abm", 7, 0);
    const orw_sampler sampler = orw_sampler_ode(&solver);
    float solved[4] = {-1, 0.3f, 2, 0}, drawn[4] = {-1, 0.3f, 2, 0};
    orw_rollout rollout;
    if (orw_rollout_create(2, 2, 7, &rollout) != ORW_OK) abort();
    rollout.x = drawn;
    ok(orw_solve(&field, tape, &solver, 2, solved, NULL, NULL) == ORW_OK &&
           sampler.draw(&sampler, &field, tape, NULL, NULL, &rollout, NULL) == ORW_OK &&
           memcmp(solved, drawn, sizeof drawn) == 0 && rollout.t[0] == 0 && rollout.t[7] == 1,
       "keeping the steps changes no bit");
    orw_rollout_clear(&rollout);
}

static void test_evaluations(orw_tape *tape) {
    static const struct {
        const char *name;
        int all, early;
    } cases[] = {{"euler", 14, 4}, {"midpoint", 28, 8}, {"heun", 28, 8},
                 {"ab2", 15, 5},   {"ab3", 15, 5},      {"abm", 14, 4}};
    const orw_field field = {gaussian_network(1), NULL};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const orw_solver solver = solver_of(cases[i].name, 14, 0);
        int64_t counted = 0;
        ok(orw_solve(&field, tape, &solver, 1, &(float){1}, NULL, &counted) == ORW_OK && counted == cases[i].all &&
               orw_solver_evaluations(&solver, field.network, 1) == cases[i].all &&
               orw_solver_evaluations(&solver, field.network, 0.25) == cases[i].early &&
               orw_solver_evaluations(&solver, field.network, 0) == 0,
           "%s makes the %d evaluations that estimates count", cases[i].name, cases[i].all);
    }
}

int main(void) {
    orw_tape *tape = NULL;
    if (orw_tape_create(&tape) != ORW_OK) abort();
    test_widths(tape);
    test_shift(tape);
    test_mean(tape);
    test_rollout(tape);
    test_evaluations(tape);
    orw_tape_destroy(&tape);
    return done_testing();
}
