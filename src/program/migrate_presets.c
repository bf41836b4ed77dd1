/* migrate_presets.c - up to version 0.5.0 no default depended on the base model. An experiment that was begun so keeps
 * the presets of those keys (tests/released/files.t). */
#include "frame.h"

/* Did the pre-training go on from a checkpoint of those versions? They did not name themselves in it. */
static bool resumed_from_presets(const orw_program *program, orw_dictionary *about) {
    const char *path = ORW_FORMAT("%s/%s/model.h5", program->output,
                                  BASIS_NAME(program->common, program->config, "base", ORW_STAGE_BASE));
    const char *changes = orw_run_file_provenance(path, about) == ORW_OK ? orw_dictionary_get(about, "changes") : NULL;
    return changes && strstr(changes, "version = absent");
}

/* The base model's evaluation tells. Every run comes after it, and whatever makes it stale makes the runs stale. */
orw_status orw_migrate_presets(const orw_run_frame *frame, bool *began) {
    orw_program *program = frame->program;
    const char *reference = REFERENCE_OF(program, program->config);
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    char path[ORW_PATH];
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_program_place(program, ORW_FORMAT("runs/%s", reference), ORW_STAGE_EVALUATE, frame->parents, &place));
    if (orw_place_find(&place, "policy.h5", path))
        *began = orw_run_file_provenance(path, about) == ORW_OK && !orw_dictionary_get(about, ORW_KEY_MODEL_DEFAULTS);
    else
        *began = !orw_run_has(program, reference, "policy.h5") && resumed_from_presets(program, about);
    return ORW_OK;
}
