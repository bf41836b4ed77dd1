/* corrector.c - the Adams-Bashforth-Moulton predictor-corrector on unequal steps, with one evaluation per step.
 *
 * As in UniPC (Zhao et al. 2023), the velocity at a predicted point first corrects the step that led there, and then
 * predicts the next one. Both integrate the polynomial in t through the latest velocities. */
#include <stdlib.h>
#include <string.h>

#include "solver.h"

enum { PREDICTOR = 3, CORRECTOR = 4 }; /* velocities that each uses */

/* Of the polynomial that is 1 at node j and 0 at the others. Simpson's rule is exact up to four nodes. */
static double lagrange_integral(const double *node, int nodes, int j, double from, double to) {
    double sum = 0;
    for (int point = 0; point < 3; point++) {
        const double t = from + (to - from) * point / 2;
        double value = point == 1 ? 4 : 1;
        for (int m = 0; m < nodes; m++)
            if (m != j) value *= (t - node[m]) / (node[j] - node[m]);
        sum += value;
    }
    return sum * (to - from) / 6;
}

static float *velocity_of_step(const orw_flow *flow, int k) {
    return flow->past + (size_t)(k % CORRECTOR) * flow->count;
}

/* Adds to x the integral over `step` of the polynomial through at most `nodes` velocities, up to that of `newest`. */
static void integrate(const orw_flow *flow, const orw_solver *solver, int step, int newest, int nodes, float *x) {
    const orw_network *network = flow->field->network;
    const double from = orw_solver_time(solver, network, step), to = orw_solver_time(solver, network, step + 1);
    double node[CORRECTOR];
    if (nodes > newest + 1) nodes = newest + 1;
    for (int j = 0; j < nodes; j++) node[j] = orw_solver_time(solver, network, newest - j);
    for (int j = 0; j < nodes; j++) {
        const float weight = (float)lagrange_integral(node, nodes, j, from, to);
        const float *v = velocity_of_step(flow, newest - j);
        for (size_t i = 0; i < flow->count; i++) x[i] += weight * v[i];
    }
}

orw_status orw_corrector_step(orw_flow *flow, const orw_solver *solver, int k, float *x, float *corrected) {
    const size_t bytes = flow->count * sizeof *x;
    if (!flow->past) flow->past = malloc(CORRECTOR * bytes + 1);
    if (!flow->past) return orw_error(ORW_ERR_SYSTEM, "no memory for a batch of %d samples", flow->batch);
    const float *v = orw_flow_velocity(flow, orw_solver_time(solver, flow->field->network, k), x);
    ORW_CALL(orw_tape_status(flow->tape));
    memcpy(velocity_of_step(flow, k), v, bytes);
    if (k == 0) {
        memcpy(corrected, x, bytes);
    } else {
        integrate(flow, solver, k - 1, k, CORRECTOR, corrected);
        memcpy(x, corrected, bytes);
    }
    /* The order falls towards the end, where extrapolation overshoots: the last step is the denoised image. */
    const int left = solver->steps - k;
    integrate(flow, solver, k, k, left < PREDICTOR ? left : PREDICTOR, x);
    return ORW_OK;
}
