/* defaults.c - the defaults that depend on the base model. Up to version 0.5.0 these keys had their presets whatever
 * the model, and an experiment that was begun so keeps them: its runs stay complete, and go on as they began. */
#include "flow/model_solver.h"
#include "frame.h"
#include "space/space.h"

static const char mark[] = "defaults"; /* in the provenance of what is made with the model's */

static orw_status use_presets(orw_config *config) {
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(config, i)); i++)
        if (orw_is_choice(ORW_KEYS_OF_MODEL, option->key))
            ORW_CALL(orw_config_default(config, option->key, option->preset));
    return ORW_OK;
}

static orw_status use_model(orw_config *config, const orw_space *space) {
    const orw_solver solver = orw_solver_default(space->flow);
    const char *kind = orw_solver_name(solver.kind);
    ORW_CALL(use_presets(config));
    if (space->kind->bounded) ORW_CALL(orw_config_default(config, "finetune.clamp", "true"));
    ORW_CALL(orw_config_default(config, "solver.kind", kind));
    if (strcmp(orw_config_text(config, "solver.kind"), kind) == 0)
        ORW_CALL(orw_config_default(config, "solver.steps", ORW_FORMAT("%d", solver.steps)));
    ORW_CALL(orw_config_default(config, "solver.clip", ORW_FORMAT("%.9g", solver.clip)));
    if (orw_config_real(config, "solver.clip") == 0) return ORW_OK;
    return orw_config_default(config, "solver.threshold", ORW_FORMAT("%.9g", solver.threshold));
}

/* Did the pre-training go on from a checkpoint of those versions? They did not name themselves in it. */
static bool resumed_from_presets(const orw_program *program, orw_dictionary *about) {
    const char *path = ORW_FORMAT("%s/%s/model.h5", program->output,
                                  BASIS_NAME(program->common, program->config, "base", ORW_STAGE_BASE));
    const char *changes = orw_run_file_provenance(path, about) == ORW_OK ? orw_dictionary_get(about, "changes") : NULL;
    return changes && strstr(changes, "version = absent");
}

/* The base model's evaluation tells. Every run comes after it, and whatever makes it stale makes the runs stale. */
static orw_status began_with_presets(const orw_run_frame *frame, bool *began) {
    orw_program *program = frame->program;
    const char *reference = REFERENCE_OF(program, program->config);
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    char path[ORW_PATH];
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_program_place(program, ORW_FORMAT("runs/%s", reference), ORW_STAGE_EVALUATE, frame->parents, &place));
    if (orw_place_find(&place, "policy.h5", path))
        *began = orw_run_file_provenance(path, about) == ORW_OK && !orw_dictionary_get(about, mark);
    else
        *began = !orw_run_has(program, reference, "policy.h5") && resumed_from_presets(program, about);
    return ORW_OK;
}

orw_status orw_run_choose_defaults(const orw_run_frame *frame) {
    const orw_program *program = frame->program;
    const orw_space space = orw_space_resolve((orw_space){.flow = frame->setup.network});
    orw_config *common = program->common; /* that runs are derived from */
    bool began = false;
    ORW_CALL(use_presets(program->config));
    ORW_CALL(use_presets(common));
    ORW_CALL(
        orw_comm_agree(program->comm, orw_comm_rank(program->comm) == 0 ? began_with_presets(frame, &began) : ORW_OK));
    ORW_CALL(orw_comm_broadcast(program->comm, &began, sizeof began));
    orw_dictionary_remove(program->about, mark);
    if (began) return ORW_OK;
    ORW_CALL(orw_dictionary_set(program->about, mark, "of the base model"));
    ORW_CALL(use_model(program->config, &space));
    return use_model(common, &space);
}
