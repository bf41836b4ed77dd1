/* sample_solver.c - the solver of `orw sample`: what the options say, or else what the model was evaluated with. */
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "flow/model_solver.h"
#include "sample.h"
#include "store/identity.h"

static orw_status read_number(const char *option, const char *text, double least, double most, double *value) {
    char *end;
    *value = strtod(text, &end);
    if (end != text && !*end && *value >= least && *value <= most) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: '%s', expected a number from %g to %g", option, text, least, most);
}

/* What the options leave open is taken from a policy's provenance, unless they name another solver. */
static void complete_solver(const orw_dictionary *about, const orw_solver *usual, request *asked) {
    const char *kind = orw_dictionary_get(about, "solver.kind"), *steps = orw_dictionary_get(about, "solver.steps");
    const char *shift = orw_dictionary_get(about, "solver.shift");
    if (kind && steps && (!asked->solver || strcmp(asked->solver, kind) == 0)) {
        asked->solver = kind;
        if (!asked->steps) asked->steps = atoi(steps);
        if (!asked->shift && shift && atof(shift) > 0) asked->shift = shift;
        if (!asked->tolerance && strcmp(kind, "adaptive") == 0)
            asked->tolerance = orw_dictionary_get(about, "solver.tolerance");
    }
    if (!asked->solver) asked->solver = orw_solver_name(usual->kind);
    if (asked->steps < 1) asked->steps = strcmp(asked->solver, orw_solver_name(usual->kind)) == 0 ? usual->steps : 8;
}

/* Identities of earlier versions have solver.clip only where it is not 0. */
static bool is_of_run_without_clipping(const char *identity) {
    const char *clip = orw_identity_value(identity, "solver.clip", strlen("solver.clip"));
    return orw_identity_value(identity, "solver.kind", strlen("solver.kind")) && (!clip || atof(clip) == 0);
}

/* A policy clips as it did in its run, with any solver. So does its export, if that run did not clip. */
static orw_status find_usual_solver(const orw_network *network, const orw_dictionary *about, orw_solver *usual) {
    const char *identity = orw_dictionary_get(about, "identity");
    *usual = orw_solver_default(network);
    if (identity && is_of_run_without_clipping(identity)) usual->clip = usual->threshold = 0;
    if (!orw_dictionary_get(about, "run.name")) return ORW_OK;
    ORW_CALL(orw_solver_parse("midpoint", 8, usual));
    ORW_CALL(orw_dictionary_real(about, "solver.clip", 0, &usual->clip));
    ORW_CALL(orw_dictionary_real(about, "solver.threshold", 0, &usual->threshold));
    if (usual->clip >= 0 && usual->threshold >= 0 && usual->threshold <= 1) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "solver.clip, solver.threshold: found %g and %g, expected a bound and a quantile",
                     usual->clip, usual->threshold);
}

orw_status orw_sample_choose_solver(const orw_network *network, const orw_dictionary *about, request *asked,
                                    orw_solver *solver) {
    orw_solver usual;
    ORW_CALL(orw_blame(asked->model, find_usual_solver(network, about, &usual)));
    complete_solver(about, &usual, asked);
    ORW_CALL(orw_solver_parse(asked->solver, asked->steps, solver));
    solver->clip = usual.clip;
    solver->threshold = asked->clip ? 0 : usual.threshold;
    if (asked->clip) ORW_CALL(read_number("--clip", asked->clip, 0, 1e9, &solver->clip));
    if (asked->guidance) ORW_CALL(read_number("--guidance", asked->guidance, 0, 100, &solver->guidance));
    if (asked->shift) ORW_CALL(read_number("--shift", asked->shift, 1e-3, 100, &solver->shift));
    if (solver->guidance != 1 && asked->label < 0 && !asked->prompt)
        return orw_error(ORW_ERR_INPUT, "--guidance: only with --label or --prompt");
    if (!asked->tolerance) return ORW_OK;
    if (solver->kind != ORW_ADAPTIVE)
        return orw_error(ORW_ERR_INPUT, "--tolerance: only for --solver adaptive, found --solver %s", asked->solver);
    return read_number("--tolerance", asked->tolerance, 1e-7, 1, &solver->tolerance);
}
