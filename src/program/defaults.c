/* defaults.c - the defaults that an experiment has. It keeps those that it was begun with, so that its runs stay
 * complete, go on as they began, and can be compared with those that are added. */
#include <dirent.h>
#include <stdlib.h>

#include "flow/model_solver.h"
#include "frame.h"
#include "space/space.h"

/* ---------------------------------------------------------------- editions -------------------------------------- */

/* Of the first result in `folder` that has such a file; -1: there is none. */
static int edition_in(const char *folder, const char *file) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    DIR *all = orw_dictionary_create(&about) == ORW_OK ? opendir(folder) : NULL;
    int edition = -1;
    for (const struct dirent *entry; all && edition < 0 && (entry = readdir(all));) {
        const char *path = ORW_FORMAT("%s/%s/%s", folder, entry->d_name, file);
        if (*entry->d_name == '.' || !orw_file_exists(path) || orw_run_file_provenance(path, about) != ORW_OK) continue;
        edition = orw_dictionary_get(about, ORW_KEY_EDITION) ? atoi(orw_dictionary_get(about, ORW_KEY_EDITION)) : 0;
    }
    if (all) closedir(all);
    return edition;
}

/* Runs come first, since a model may have been copied from another folder. */
static int stored_edition(const char *output) {
    const int of_runs = edition_in(ORW_FORMAT("%s/runs", output), "run.h5");
    return of_runs >= 0 ? of_runs : edition_in(output, "run.h5");
}

static void log_kept(const orw_program *program, const orw_config *newest) {
    char kept[ORW_FORMATTED] = "";
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(newest, i)); i++) {
        const char *value = orw_config_raw(program->config, option->key);
        if (strcmp(value, orw_config_raw(newest, option->key)) != 0)
            orw_append(kept, sizeof kept, "%s%s = %s", *kept ? ", " : "", option->key, value);
    }
    if (*kept && !orw_is_dry_run(program->mode))
        orw_log("%s keeps the defaults that it was begun with, %s; another --out gets today's", program->output, kept);
}

orw_status orw_program_keep_defaults(orw_program *program) {
    ORW_LOCAL(orw_config_destroy) orw_config *newest = NULL;
    if (orw_config_edition(program->config) == 0) return ORW_OK;
    int edition = orw_comm_rank(program->comm) == 0 ? stored_edition(program->output) : -1;
    ORW_CALL(orw_comm_broadcast(program->comm, &edition, sizeof edition));
    if (edition < 0 || edition >= orw_config_edition(program->config)) return ORW_OK;
    ORW_CALL(orw_config_derive(program->config, (const char *const[]){NULL}, &newest));
    ORW_CALL(orw_config_use_edition(program->config, edition));
    log_kept(program, newest);
    return ORW_OK;
}

/* ---------------------------------------------------------------- by the base model ----------------------------- */

void orw_program_defer_defaults(orw_program *program) {
    static const char *const keys[] = {"finetune.clamp", "solver.kind", "solver.steps", "solver.clip",
                                       "solver.threshold"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) orw_config_defer(program->config, keys[i]);
}

/* An earlier basis may have had another model. */
static orw_status use_presets(orw_config *config) {
    return orw_config_use_edition(config, orw_config_edition(config));
}

static orw_status use_model(orw_config *config, const orw_space *space) {
    const orw_solver solver = orw_solver_default(space->flow);
    const char *kind = orw_solver_name(solver.kind);
    if (space->kind->bounded) ORW_CALL(orw_config_default(config, "finetune.clamp", "true"));
    ORW_CALL(orw_config_default(config, "solver.kind", kind));
    if (strcmp(orw_config_text(config, "solver.kind"), kind) == 0)
        ORW_CALL(orw_config_default(config, "solver.steps", ORW_FORMAT("%d", solver.steps)));
    ORW_CALL(orw_config_default(config, "solver.clip", ORW_FORMAT("%.9g", solver.clip)));
    if (orw_config_real(config, "solver.clip") == 0) return ORW_OK;
    return orw_config_default(config, "solver.threshold", ORW_FORMAT("%.9g", solver.threshold));
}

orw_status orw_run_choose_defaults(const orw_run_frame *frame) {
    const orw_program *program = frame->program;
    const orw_space space = orw_space_resolve((orw_space){.flow = frame->setup.network});
    orw_config *common = program->common; /* that runs are derived from */
    bool began = false;
    ORW_CALL(use_presets(program->config));
    ORW_CALL(use_presets(common));
    ORW_CALL(
        orw_comm_agree(program->comm, orw_comm_rank(program->comm) == 0 ? orw_migrate_presets(frame, &began) : ORW_OK));
    ORW_CALL(orw_comm_broadcast(program->comm, &began, sizeof began));
    orw_dictionary_remove(program->about, ORW_KEY_MODEL_DEFAULTS);
    if (began) return ORW_OK;
    ORW_CALL(orw_dictionary_set(program->about, ORW_KEY_MODEL_DEFAULTS, "of the base model"));
    ORW_CALL(use_model(program->config, &space));
    return use_model(common, &space);
}
