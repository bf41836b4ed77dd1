/* times.c - the times at which a solver's steps begin. */
#include <math.h>

#include "model_solver.h"
#include "solver.h"

/* The flow of N(0, s^2) bends where (1 - t) / t = s. The mean colour of a photograph (s near 15) therefore needs short
 * steps at the start, and its fine detail (s near 0.02) at the end. A larger END_POWER overshoots that detail, which
 * training on the samples would amplify into grain. */
static const double START_POWER = 1.5, END_POWER = 1.9;

static double corrector_time(int k, int steps) {
    return 1 - pow(1 - pow((double)k / steps, START_POWER), END_POWER);
}

double orw_solver_shift(const orw_solver *solver, const orw_network *network) {
    return solver->shift > 0 ? solver->shift : orw_network_shift(network);
}

static double shifted_time(double shift, double noise_level) {
    return 1 - shift * noise_level / (1 + (shift - 1) * noise_level);
}

/* Diffusers' FlowMatchEulerDiscreteScheduler: noise levels from 1 to the smallest that training has (shifted, too),
 * equally spaced, all of them shifted, and from the last one to 0. */
double orw_solver_time(const orw_solver *solver, const orw_network *network, int k) {
    const double shift = orw_solver_shift(solver, network), least = shift * 1e-3 / (1 + (shift - 1) * 1e-3);
    if (solver->kind == ORW_ABM) return k ? shifted_time(shift, 1 - corrector_time(k, solver->steps)) : 0;
    if (shift == 1) return (double)k / solver->steps;
    if (k == solver->steps) return 1;
    const double u = solver->steps > 1 ? 1 + (least - 1) * k / (solver->steps - 1) : 1;
    return shifted_time(shift, u);
}

double orw_solver_evaluations(const orw_solver *solver, const orw_network *network, double until) {
    enum { ADAPTIVE = 100 }; /* usual at the default tolerance */
    int steps = 0;
    if (solver->kind == ORW_ADAPTIVE) return ADAPTIVE * until;
    while (steps < solver->steps && orw_solver_time(solver, network, steps) < until) steps++;
    if (solver->kind == ORW_MIDPOINT || solver->kind == ORW_HEUN) return 2.0 * steps;
    return steps + (steps > 0 && (solver->kind == ORW_AB2 || solver->kind == ORW_AB3));
}
