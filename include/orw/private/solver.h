/* solver.h - what a solve will cost, for estimates. */
#ifndef ORW_PRIVATE_SOLVER_H
#define ORW_PRIVATE_SOLVER_H

#include "orw/flow.h"

/* Evaluations of v for one sample in the steps that begin before `until`; a usual number for the adaptive solver. */
double orw_solver_evaluations(const orw_solver *solver, const orw_network *network, double until);

#endif
