/* sampler.c - from noise to samples, with the way there where a method asks for it: by the ODE, and the choice between
 * it and stochastic.c. */
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "model/fold.h"
#include "solver.h"

/* The same steps as orw_solve, to the last bit, each of them kept. */
static orw_status follow_ode(orw_flow *flow, const orw_solver *solver, orw_rollout *rollout) {
    const orw_network *network = flow->field->network;
    float *work = malloc((flow->count + 1) * sizeof *work);
    if (!work) return orw_error(ORW_ERR_SYSTEM, "no memory for a batch of %d samples", flow->batch);
    orw_status status = ORW_OK;
    orw_rollout_keep(rollout, 0, 0);
    for (int k = 0; k < solver->steps && status == ORW_OK; k++) {
        const double t = orw_solver_time(solver, network, k), next = orw_solver_time(solver, network, k + 1);
        status = orw_solve_step(flow, solver, k, rollout->x, work);
        orw_rollout_keep(rollout, k + 1, next);
        orw_rollout_describe(rollout, k, (const double[]){1, next - t, 0});
    }
    rollout->steps = solver->steps;
    rollout->first_choice = rollout->choices = 0;
    free(work);
    return status;
}

static orw_status draw_ode(const orw_sampler *self, const orw_field *policy, orw_tape *tape, orw_stream *stream,
                           const int *conditions, orw_rollout *rollout, int64_t *evaluations) {
    const orw_solver *solver = &self->solver;
    orw_flow flow;
    (void)stream;
    if (!rollout->capacity) return orw_solve(policy, tape, solver, rollout->count, rollout->x, conditions, evaluations);
    if (solver->kind == ORW_ADAPTIVE || solver->steps > rollout->capacity)
        return orw_error(ORW_ERR_INPUT, "solver.kind: adaptive steps cannot be kept, expected one with equal steps");
    ORW_LOCAL(orw_free) orw_network *folded = NULL;
    ORW_CALL(orw_network_fold(policy->network, policy->values, tape, &folded));
    const orw_field fixed = {folded ? folded : policy->network, policy->values};
    ORW_CALL(orw_flow_open(&fixed, tape, rollout->count, conditions, solver, &flow));
    orw_status status = follow_ode(&flow, solver, rollout);
    if (evaluations) *evaluations += flow.evaluations;
    orw_flow_close(&flow);
    return status;
}

orw_sampler orw_sampler_ode(const orw_solver *solver) {
    return (orw_sampler){.name = "ode", .solver = *solver, .draw = draw_ode};
}

orw_status orw_sampler_from_config(const orw_config *config, orw_sampler *sampler) {
    orw_solver solver;
    ORW_CALL(orw_solver_from_config(config, &solver));
    *sampler = orw_sampler_ode(&solver);
    if (strcmp(orw_config_text(config, "sampler.kind"), "sde") != 0) return ORW_OK;
    ORW_CALL(orw_sampler_sde(orw_config_int(config, "sampler.steps"), orw_config_real(config, "sampler.noise"),
                             orw_config_int(config, "sampler.window"), orw_config_int(config, "sampler.window_rounds"),
                             sampler));
    sampler->solver.clip = solver.clip;
    sampler->solver.threshold = solver.threshold;
    return ORW_OK;
}
