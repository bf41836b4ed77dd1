/* runs.c - runs made, each in its place, and looks at a policy without training: at the reference, for one. */
#include <stdlib.h>

#include "frame.h"
#include "rewards.h"
#include "sampling/settings.h"
#include "search/search.h"

/* `row`: the reference's evaluation, where it is this that is made; NULL: a run.
 */
/* The column samples_scored counts a sample once. Relabelling scores it under every prompt, and the local control
 * variate scores a predicted image of it in every update. */
static int scores_per_sample(const orw_config *config, const orw_method *method, int prompts) {
    if (orw_config_bool(config, "finetune.relabel")) return prompts;
    const bool local = method->limit == ORW_LIMIT_LOCAL && method->control_variate > 0;
    return 1 + (local ? orw_config_int(config, "finetune.updates_per_round") : 0);
}

static orw_status run_at(const orw_run_frame *frame, const orw_variant *variant, const char *sub, const char *stages,
                         const orw_config *config, const orw_method *method, double *row) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    ORW_CALL(orw_program_about_run(frame->program, variant, &about));
    ORW_CALL(orw_dictionary_set(about, "run.from", "%s", frame->parents));
    if (!row)
        ORW_CALL(orw_dictionary_set(about, "scores_per_sample", "%d",
                                    scores_per_sample(config, method, frame->setup.conditions.count)));
    ORW_CALL(orw_program_place_of(frame->program, sub, stages, frame->parents, config, about, &place));
    orw_finetune_setup setup = frame->setup;
    setup.place = &place;
    setup.method = method;
    setup.source = orw_search_source(config);
    setup.seed = (uint64_t)orw_config_int(config, "run.seed");
    setup.reference_row = orw_variant_starts_alike(variant) ? frame->base_row : NULL;
    return row ? orw_evaluate_reference(&setup, row) : orw_finetune(&setup);
}

orw_status orw_run_look(orw_run_frame *frame, const orw_variant *variant, const char *sub, const char *stages,
                        const orw_config *config) {
    static const orw_method none = {.name = "none"};
    double *row = calloc((size_t)orw_evaluation_width(frame->setup.rewards, frame->setup.observer), sizeof *row);
    if (!row) return orw_error(ORW_ERR_SYSTEM, "no memory for an evaluation");
    const orw_status status = run_at(frame, variant, sub, stages, config, &none, row);
    frame->base_row = row;
    return status;
}

orw_status orw_run_base(orw_run_frame *frame) {
    ORW_LOCAL(orw_variant_clear) orw_variant base = {0};
    const double guidance = orw_config_real(frame->program->config, "solver.guidance");
    if (guidance != 1 && frame->setup.conditions.count == 0 && orw_comm_rank(frame->program->comm) == 0)
        orw_warn("solver.guidance = %g does nothing here: the model takes no conditions", guidance);
    ORW_CALL(orw_program_verify_rewards(frame->program));
    ORW_CALL(orw_variant_base(frame->program, frame->program->config, &base));
    return orw_run_look(frame, &base, ORW_FORMAT("runs/%s", base.name), ORW_STAGE_EVALUATE, base.config);
}

orw_status orw_run_validate(orw_program *program, const orw_variant *variant, const char *sub, const char *stages,
                            const char *parents, int prompts) {
    const orw_config *config = variant->config;
    ORW_LOCAL(orw_method_clear) orw_method method = {0};
    ORW_CALL(orw_method_of_run(config, &method));
    ORW_CALL(orw_finetune_check(&(orw_finetune_setup){.place = &(orw_place){.config = config},
                                                      .rewards = &(orw_rewards){.scores = program->scores},
                                                      .method = &method,
                                                      .conditions.count = prompts,
                                                      .source = orw_search_source(config)}));
    return orw_program_validate_run(program, sub, stages, parents, config);
}

/* The size of a piece, and so the number of useful ranks, depends on the model. */
static void plan_ranks(orw_job_table *table, const orw_variant *variant, const orw_network *network) {
    orw_job *job = orw_job_table_find(table, variant->name);
    int height, width, channels;
    if (!job) return;
    orw_network_shape(network, &height, &width, &channels);
    job->ranks = orw_useful_ranks(variant->config, (size_t)height * (size_t)width * (size_t)channels);
}

orw_status orw_run_one(const orw_run_frame *frame, const orw_variant *variant, const char *stages) {
    ORW_LOCAL(orw_method_clear) orw_method method = {0};
    const char *sub = ORW_FORMAT("runs/%s", variant->name);
    if (frame->program->mode == ORW_MODE_VALIDATE)
        return orw_run_validate(frame->program, variant, sub, stages, frame->parents, frame->setup.conditions.count);
    plan_ranks(frame->program->table, variant, frame->setup.network);
    ORW_CALL(orw_method_of_run(variant->config, &method));
    return run_at(frame, variant, sub, stages, variant->config, &method, NULL);
}

static orw_status run_swept(void *frame, const orw_variant *variant) {
    return orw_run_one(frame, variant, ORW_STAGES_OF_RUN);
}

orw_status orw_run_sweep(void *frame) {
    orw_program *program = ((const orw_run_frame *)frame)->program;
    ORW_CALL(orw_program_sweep(program, run_swept, frame));
    return orw_program_finish_rewards(program);
}
