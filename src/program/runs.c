/* runs.c - the runs of a sweep made, each in its place, and the evaluation of the reference that they start from. */
#include <stdlib.h>

#include "frame.h"

/* `row`: the reference's evaluation, where it is this that is made; NULL: a run. */
static orw_status run_at(const orw_run_frame *frame, const orw_variant *variant, const char *sub, const char *stages,
                         const orw_method *method, double *row) {
    orw_dictionary *about = NULL;
    orw_place place = {0};
    orw_finetune_setup setup = frame->setup;
    orw_status status = orw_program_about_run(frame->program, variant, &about);
    if (status == ORW_OK) status = orw_dictionary_set(about, "run.from", "%s", frame->parents);
    if (status == ORW_OK)
        status = orw_program_place_of(frame->program, sub, stages, frame->parents, variant->config, about, &place);
    setup.place = &place;
    setup.method = method;
    setup.seed = (uint64_t)orw_config_int(variant->config, "run.seed");
    setup.reference_row = orw_variant_starts_alike(variant) ? frame->base_row : NULL;
    if (status == ORW_OK) status = row ? orw_evaluate_reference(&setup, row) : orw_finetune(&setup);
    orw_place_clear(&place);
    orw_dictionary_destroy(&about);
    return status;
}

orw_status orw_run_base(orw_run_frame *frame) {
    static const orw_method none = {.name = "none"};
    orw_variant base;
    double *row = calloc((size_t)orw_evaluation_width(frame->setup.rewards, frame->setup.observer), sizeof *row);
    if (!row) return orw_error(ORW_ERR_SYSTEM, "no memory for an evaluation");
    const double guidance = orw_config_real(frame->program->config, "solver.guidance");
    if (guidance != 1 && frame->setup.conditions.count == 0 && orw_comm_rank(frame->program->comm) == 0)
        orw_warn("solver.guidance = %g does nothing here: the model takes no conditions", guidance);
    orw_status status = orw_variant_base(frame->program->config, &base);
    if (status == ORW_OK) status = run_at(frame, &base, "runs/base", ORW_STAGE_EVALUATE, &none, row);
    orw_variant_clear(&base);
    frame->base_row = row;
    return status;
}

orw_status orw_run_foresee(orw_program *program, const orw_variant *variant, const char *sub, const char *stages,
                           const char *parents, int prompts) {
    const orw_config *config = variant->config;
    orw_method method;
    orw_solver solver;
    orw_sampler sampler;
    orw_plan plan;
    ORW_CALL(orw_solver_from_config(config, &solver));
    ORW_CALL(orw_method_of_run(config, &method));
    orw_status status = orw_plan_make(program->comm, orw_config_int(config, "finetune.batch"),
                                      orw_config_int(config, "parallel.shards"), &plan);
    if (status == ORW_OK && method.point == ORW_POINT_STEP) status = orw_sampler_from_config(config, &sampler);
    if (status == ORW_OK) status = orw_method_fits(&method, &plan, prompts > 0 ? prompts : 1);
    orw_method_clear(&method);
    return status == ORW_OK ? orw_program_foresee(program, sub, stages, parents, config) : status;
}

static orw_status run_one(void *context, const orw_variant *variant) {
    const orw_run_frame *frame = context;
    orw_program *program = frame->program;
    orw_method method;
    char sub[sizeof variant->name + 8];
    snprintf(sub, sizeof sub, "runs/%s", variant->name);
    if (program->looks_ahead)
        return orw_run_foresee(program, variant, sub, ORW_STAGES_OF_RUN, frame->parents, frame->setup.conditions.count);
    ORW_CALL(orw_method_of_run(variant->config, &method));
    orw_status status = run_at(frame, variant, sub, ORW_STAGES_OF_RUN, &method, NULL);
    orw_method_clear(&method);
    return status;
}

orw_status orw_run_sweep(void *frame) {
    return orw_program_sweep(((const orw_run_frame *)frame)->program, run_one, frame);
}
