/* solver.c - integrators of dx/dt = v(t, x) from t = 0 to 1: the ones with equal steps, and the choice between them,
 * corrector.c and adaptive.c. */
#include "solver.h"

#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "model/diffusion.h"
#include "model/fold.h"
#include "model_solver.h"
#include "store/pipeline.h"

const orw_option orw_solver_options[] = {
    {"solver.kind", ORW_CHOICE, "", "midpoint", 0, 0, "euler|midpoint|heun|ab2|ab3|adaptive|abm",
     "ODE solver. Midpoint and heun evaluate the network twice per step; ab2 and ab3 (Adams-Bashforth) once, plus once "
     "at the start; abm (a predictor-corrector on unequal steps, the best for photographs) once. Few Euler steps lose "
     "variance round after round. A diffusion model's default is abm with 14 steps",
     ORW_STAGE_EVALUATE},
    {"solver.steps", ORW_INT, "steps", "8", 1, 10000, NULL,
     "steps from t = 0 to t = 1; adaptive: the first step tried is 1 / steps", ORW_STAGE_EVALUATE},
    {"solver.tolerance", ORW_REAL, "", "1e-4", 1e-7, 1, NULL,
     "adaptive: error of one step in every number z is held below tolerance (1 + |z|)", ORW_STAGE_EVALUATE},
    {"solver.guidance", ORW_REAL, "", "1", 0, 100, NULL,
     "scale g of classifier-free guidance, v_none + g (v_cond - v_none), for conditional models; 1: off. The guided "
     "field is also the one trained, so updates take two passes too",
     ORW_STAGE_EVALUATE},
    {"solver.shift", ORW_REAL, "", "0", 0, 100, NULL,
     "s of Stable Diffusion 3's times, 1 - t = s u / (1 + (s - 1) u), more of them near noise; 1: equal steps; 0: the "
     "model's own, 1 where it has none",
     ORW_STAGE_EVALUATE},
    {"solver.clip", ORW_REAL, "", "0", 0, 1e9, NULL,
     "clip the predicted image, x + (1 - t) v, to this magnitude, in sampling and in the loss; 0: off. A diffusion "
     "model's default is what its scheduler does (docs/models.md)",
     ORW_STAGE_EVALUATE},
    {"solver.threshold", ORW_REAL, "", "0", 0, 1, NULL,
     "dynamic thresholding: clip to this quantile of the image's magnitudes, kept between 1 and solver.clip, and "
     "divide by it; 0: off. A diffusion model's default is what its scheduler does",
     ORW_STAGE_EVALUATE},
    {"sampler.kind", ORW_CHOICE, "", "ode", 0, 0, "ode|sde",
     "how flow_grpo and ddpo draw training samples; they need sde: stochastic steps, without guidance. Other methods "
     "and all evaluations use solver.*",
     ORW_STAGE_FINETUNE},
    {"sampler.steps", ORW_INT, "steps", "10", 2, 1000, NULL,
     "sde: number of equal steps, one network evaluation each; may be fewer than solver.steps", ORW_STAGE_FINETUNE},
    {"sampler.noise", ORW_REAL, "", "0.7", 0.01, 10, NULL, "sde: noise level a in sigma_t = a sqrt((1 - t) / t)",
     ORW_STAGE_FINETUNE},
    {"sampler.window", ORW_INT, "steps", "0", 0, 999, NULL,
     "sde: number of consecutive steps that are stochastic and trained on; the others, and always the last, follow the "
     "ODE. 0: all but the last",
     ORW_STAGE_FINETUNE},
    {"sampler.window_rounds", ORW_INT, "rounds", "25", 0, 1000000000, NULL,
     "sde: rounds until the window advances by one step, cyclically; 0: never", ORW_STAGE_FINETUNE},
    {.key = NULL}};

static const char *const names[] = {
    [ORW_EULER] = "euler", [ORW_MIDPOINT] = "midpoint", [ORW_HEUN] = "heun", [ORW_AB2] = "ab2",
    [ORW_AB3] = "ab3",     [ORW_ADAPTIVE] = "adaptive", [ORW_ABM] = "abm"};

const char *orw_solver_name(orw_solver_kind kind) {
    return names[kind];
}

orw_solver orw_solver_default(const orw_network *network) {
    orw_solver solver = {.kind = ORW_MIDPOINT, .steps = 8, .tolerance = ORW_TOLERANCE, .guidance = 1};
    if (!orw_network_has_schedule(network)) return solver;
    solver.kind = ORW_ABM;
    solver.steps = 14;
    if (orw_network_is_diffusion(network) || orw_dictionary_get(orw_network_description(network), ORW_NOTE_SCHEDULER))
        orw_pipeline_clipping(network, &solver.clip, &solver.threshold);
    return solver;
}

orw_status orw_solver_parse(const char *name, int steps, orw_solver *solver) {
    if (steps < 1) return orw_error(ORW_ERR_INPUT, "solver steps: found %d, expected at least 1", steps);
    for (int kind = 0; kind < (int)(sizeof names / sizeof *names); kind++)
        if (strcmp(name, names[kind]) == 0) {
            *solver =
                (orw_solver){.kind = (orw_solver_kind)kind, .steps = steps, .tolerance = ORW_TOLERANCE, .guidance = 1};
            return ORW_OK;
        }
    return orw_error(ORW_ERR_INPUT, "solver: found '%s', expected euler, midpoint, heun, ab2, ab3, abm or adaptive",
                     name);
}

static orw_status check_steps(const orw_solver *solver, double shift) {
    if (shift == 1 || (solver->kind != ORW_AB2 && solver->kind != ORW_AB3)) return ORW_OK;
    return orw_error(
        ORW_ERR_INPUT,
        "solver.kind: ab2 and ab3 take equal steps, but the times have shift %g; expected euler, midpoint, "
        "heun or abm, or solver.shift = 1",
        shift);
}

orw_status orw_solver_from_config(const orw_config *config, orw_solver *solver) {
    ORW_CALL(orw_solver_parse(orw_config_text(config, "solver.kind"), orw_config_int(config, "solver.steps"), solver));
    solver->tolerance = orw_config_real(config, "solver.tolerance");
    solver->guidance = orw_config_real(config, "solver.guidance");
    solver->shift = orw_config_real(config, "solver.shift");
    solver->clip = orw_config_real(config, "solver.clip");
    solver->threshold = orw_config_real(config, "solver.threshold");
    if (solver->threshold > 0 && solver->clip == 0)
        return orw_error(ORW_ERR_INPUT, "solver.threshold: found %g, expected it with a solver.clip above 0",
                         solver->threshold);
    return solver->shift > 0 ? check_steps(solver, solver->shift) : ORW_OK;
}

/* out = base + h v(t, x); `out` may be `base` or `x`. */
static orw_status advance(orw_flow *flow, double t, float h, const float *base, const float *x, float *out) {
    const float *v = orw_flow_velocity(flow, t, x);
    ORW_CALL(orw_tape_status(flow->tape));
    for (size_t i = 0; i < flow->count; i++) out[i] = base[i] + h * v[i];
    return ORW_OK;
}

/* Heun: x += h/2 (k1 + k2) with k2 taken at the Euler end point; written as the mean of two Euler moves. */
static orw_status heun_step(orw_flow *flow, double t, double t_next, float h, float *x, float *end) {
    ORW_CALL(advance(flow, t, h, x, x, end));
    const float *k2 = orw_flow_velocity(flow, t_next, end);
    ORW_CALL(orw_tape_status(flow->tape));
    for (size_t i = 0; i < flow->count; i++) x[i] = 0.5f * (x[i] + end[i] + h * k2[i]);
    return ORW_OK;
}

/* The first half of a midpoint step, to `work`; v is remembered. */
static void begin(size_t count, float h, const float *v, float *own, float *x, float *work) {
    memcpy(own, v, count * sizeof *v);
    for (size_t i = 0; i < count; i++) work[i] = x[i] + 0.5f * h * v[i];
}

/* Adams and Bashforth's rules of order 2 and 3. Begun by a midpoint step, the second one of order 3 is of order 2: both
 * have errors of h^3, once, which is what the rest adds up to. (After orw_flow_begin's late start: of h^2.) */
static orw_status multistep(orw_flow *flow, int order, int k, int steps, float *x, float *work) {
    const float h = (float)(1.0 / steps);
    if (!flow->past) flow->past = malloc(2 * (flow->count + 1) * sizeof *flow->past);
    if (!flow->past) return orw_error(ORW_ERR_SYSTEM, "no memory for a batch of %d samples", flow->batch);
    /* v of step k takes the place of that of step k - 2 */
    float *own = flow->past + (k % 2 ? flow->count : 0), *before = flow->past + (k % 2 ? 0 : flow->count);
    const float *v = orw_flow_velocity(flow, (double)k / steps, x);
    ORW_CALL(orw_tape_status(flow->tape));
    if (k == 0) {
        begin(flow->count, h, v, own, x, work);
        return advance(flow, 0.5 / steps, h, x, work, x);
    }
    const bool third = order == 3 && k > 1;
    const float a = third ? 23.0f / 12 : 1.5f, b = third ? -16.0f / 12 : -0.5f, c = 5.0f / 12;
    for (size_t i = 0; i < flow->count; i++) {
        const float slope = a * v[i] + b * before[i];
        x[i] += h * (third ? slope + c * own[i] : slope);
        own[i] = v[i];
    }
    return ORW_OK;
}

orw_status orw_solve_step(orw_flow *flow, const orw_solver *solver, int k, float *x, float *work) {
    const orw_network *network = flow->field->network;
    const bool equal = orw_solver_shift(solver, network) == 1;
    const double t = orw_solver_time(solver, network, k), next = orw_solver_time(solver, network, k + 1);
    const double half = equal ? (k + 0.5) / solver->steps : (t + next) / 2;
    const float h = (float)(equal ? 1.0 / solver->steps : next - t);
    ORW_CALL(check_steps(solver, orw_solver_shift(solver, network)));
    /* The corrector also uses v at the end of the first step, so a late start asks a third into it, not half. */
    if (k == 0) ORW_CALL(orw_flow_begin(flow, solver->kind == ORW_ABM ? next * 2 / 3 : next));
    switch (solver->kind) {
    case ORW_EULER:
        return advance(flow, t, h, x, x, x);
    case ORW_MIDPOINT:
        ORW_CALL(advance(flow, t, 0.5f * h, x, x, work));
        return advance(flow, half, h, x, work, x);
    case ORW_HEUN:
        return heun_step(flow, t, next, h, x, work);
    case ORW_AB2:
    case ORW_AB3:
        return multistep(flow, solver->kind == ORW_AB3 ? 3 : 2, k, solver->steps, x, work);
    case ORW_ABM:
        return orw_corrector_step(flow, solver, k, x, work);
    case ORW_ADAPTIVE:
        break;
    }
    return orw_error(ORW_ERR_INTERNAL, "solver kind %d has no steps of its own", (int)solver->kind);
}

static orw_status solve_fixed_steps(orw_flow *flow, const orw_solver *solver, float *x) {
    float *work = malloc((flow->count + 1) * sizeof *work);
    if (!work) return orw_error(ORW_ERR_SYSTEM, "no memory for a batch of %d samples", flow->batch);
    orw_status status = ORW_OK;
    for (int k = 0; k < solver->steps && status == ORW_OK; k++) status = orw_solve_step(flow, solver, k, x, work);
    free(work);
    return status;
}

orw_status orw_solve(const orw_field *field, orw_tape *tape, const orw_solver *solver, int batch, float *x,
                     const int *conditions, int64_t *evaluations) {
    orw_flow flow;
    ORW_LOCAL(orw_free) orw_network *folded = NULL;
    ORW_CALL(orw_network_fold(field->network, field->values, tape, &folded));
    const orw_field fixed = {folded ? folded : field->network, field->values};
    ORW_CALL(orw_flow_open(&fixed, tape, batch, conditions, solver, &flow));
    orw_status status =
        solver->kind == ORW_ADAPTIVE ? orw_solve_adaptive(&flow, solver, x) : solve_fixed_steps(&flow, solver, x);
    if (evaluations) *evaluations += flow.evaluations;
    orw_flow_close(&flow);
    return status;
}
