/* model_solver.h - a model's own solver, its clipping, and what a solve will cost. */
#ifndef ORW_FLOW_MODEL_SOLVER_H
#define ORW_FLOW_MODEL_SOLVER_H

#include "flow.h"

const char *orw_solver_name(orw_solver_kind kind);
/* For a diffusion model abm, which clips as the model's scheduler does; for others the presets of solver.*. */
orw_solver orw_solver_default(const orw_network *network);
/* The velocity that the solver follows where the field's is v[B,...], at t[B] and x[B,D]: v itself if `solver` is NULL
 * or does not clip. Clipped numbers have no gradient, and a dynamic bound counts as a constant. */
orw_tensor *orw_solver_clip(const orw_solver *solver, orw_tape *tape, const float *t, const float *x, orw_tensor *v);

/* Evaluations of v for one sample in the steps that begin before `until`; a usual number for the adaptive solver. */
double orw_solver_evaluations(const orw_solver *solver, const orw_network *network, double until);

#endif
