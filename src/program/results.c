/* results.c - the places of a driver's results: what each depends on, whose code made what is kept, and the
 * validation of the runs that are asked for. */
#include <dirent.h>
#include <stdlib.h>
#include <string.h>

#include "frame.h"
#include "reward/scores.h"
#include "search/search.h"

/* ---------------------------------------------------------------- stages ---------------------------------------- */

orw_status orw_program_check_stages(const orw_program *program) {
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(program->config, i)); i++) {
        bool counts = orw_option_decides(option, ORW_INCIDENTAL);
        for (const char *const *stages = program->stages; *stages; stages++)
            counts = counts || orw_option_decides(option, *stages);
        if (!counts)
            return orw_error(ORW_ERR_INTERNAL, "key '%s' decides stage '%s', which %s does not have", option->key,
                             option->stage, program->name);
    }
    return ORW_OK;
}

orw_status orw_program_print_identities(const orw_program *program) {
    const orw_option *option;
    for (const char *const *stages = program->stages; *stages; stages++) {
        ORW_LOCAL(orw_free) char *text = orw_config_identity(program->config, *stages);
        if (!text) return orw_error(ORW_ERR_SYSTEM, "no memory for an identity");
        for (char *rest = text; *rest;) printf("%s\t%s\n", *stages, strsep(&rest, "\n"));
    }
    for (int i = 0; (option = orw_config_option_at(program->config, i)); i++)
        if (!orw_option_decides(option, NULL))
            printf("%s\t%s = %s\n", ORW_INCIDENTAL, option->key, orw_config_raw(program->config, option->key));
    return ORW_OK;
}

/* ---------------------------------------------------------------- places ---------------------------------------- */

/* Said once; all of it stands in the provenance of what is made from it. */
static orw_status note_other_code(void *context, const orw_place *place, const char *sources) {
    orw_program *program = context;
    const char *ours = orw_dictionary_get(program->about, "sources"), *sub = place->directory + strlen(program->output);
    if (program->strict)
        return orw_error(ORW_ERR_INPUT,
                         "%s was made by other code (sources %s, this program's are %s), which --strict refuses; move "
                         "it out of the results, or take another --out",
                         place->directory, sources, ours);
    if (!orw_is_dry_run(program->mode) && program->by_other_code++ == 0)
        orw_warn("%s was made by other code (sources %s, this program's are %s) and is kept; --strict refuses such "
                 "results, --redo GROUP or another --out makes them again",
                 place->directory, sources, ours);
    if (orw_program_is_run(program, place)) return ORW_OK;
    return orw_dictionary_set(program->about, ORW_FORMAT("sources.%s", sub + 1), "%s", sources);
}

static bool has_stages(const orw_program *program, const char *wanted) {
    for (const char *const *stages = program->stages; *stages; stages++)
        if (strcmp(*stages, wanted) == 0) return true;
    return false;
}

static bool is_redone(const orw_program *program, const orw_dictionary *about) {
    const char *group = orw_dictionary_get(about, "run.group"), *wanted = program->redo;
    char word[ORW_WANTED];
    while (group && wanted && orw_groups_next_wanted(&wanted, word))
        if (strcmp(word, group) == 0) return true;
    return false;
}

orw_status orw_program_place_of(orw_program *program, const char *sub, const char *stages, const char *parents,
                                const orw_config *config, const orw_dictionary *about, orw_place *place) {
    static const char *const columns[] = {"reward", "evaluate.rewards", "evaluate.metrics", NULL};
    const bool redo = is_redone(program, about);
    const bool extend = program->extend && !redo && strcmp(stages, ORW_STAGES_OF_RUN) == 0;
    const char *length = orw_budget_calls(config) ? "finetune.calls" : "finetune.rounds";
    char *directory = NULL;
    *place = (orw_place){.comm = program->comm,
                         .config = config,
                         .about = about,
                         .mode = program->mode,
                         .estimator = program->estimator,
                         .allow_change = program->allow_change,
                         .extend = extend ? length : NULL,
                         .redo = redo,
                         .columns = columns,
                         .claim = orw_program_claim,
                         .other_code = note_other_code,
                         .context = program};
    if (!has_stages(program, stages))
        return orw_error(ORW_ERR_INTERNAL, "%s: %s has no stages '%s'", sub, program->name, stages);
    sub = strchr(sub, '/')
              ? sub
              : BASIS_NAME(program->common, program->config, sub, stages); /* runs/NAME has its label already */
    if (asprintf(&directory, "%s/%s", program->output, sub) >= 0) place->directory = directory;
    place->identity = orw_scores_identity(program->scores, config, stages, parents);
    if (place->directory && place->identity) return ORW_OK;
    orw_place_clear(place);
    return orw_error(ORW_ERR_SYSTEM, "no memory for the place of %s", sub);
}

orw_status orw_program_place(orw_program *program, const char *sub, const char *stages, const char *parents,
                             orw_place *place) {
    return orw_program_place_of(program, sub, stages, parents, program->config, program->about, place);
}

void orw_place_clear(orw_place *place) {
    free(place->directory);
    free(place->identity);
    place->directory = place->identity = NULL;
}

/* ---------------------------------------------------------------- validation ------------------------------------ */

orw_status orw_program_validate_run(orw_program *program, const char *sub, const char *stages, const char *parents,
                                    const orw_config *config) {
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    bool interrupted = false;
    ORW_CALL(orw_program_place_of(program, sub, stages, parents, config, program->about, &place));
    place.settings_only = !*parents;
    ORW_CALL(orw_place_validate(&place, "policy.h5", &interrupted));
    if (interrupted && !program->interrupted) program->interrupted = strdup(place.directory);
    return ORW_OK;
}

bool orw_run_has(const orw_program *program, const char *run, const char *file) {
    return orw_file_exists(ORW_FORMAT("%s/runs/%s/%s", program->output, run, file));
}

bool orw_run_is_interrupted(const orw_program *program, const char *run) {
    return !orw_run_has(program, run, "policy.h5") &&
           (orw_run_has(program, run, ORW_CHECKPOINT) || orw_run_has(program, run, ORW_CHECKPOINT_PREVIOUS));
}

orw_status orw_program_seek_interrupted(orw_program *program) {
    if (orw_is_dry_run(program->mode) || orw_comm_rank(program->comm) != 0) return ORW_OK;
    const char *runs = ORW_FORMAT("%s/runs", program->output);
    DIR *all = opendir(runs); /* there may be none yet */
    for (const struct dirent *entry; all && !program->interrupted && (entry = readdir(all));) {
        const char *name = entry->d_name;
        if (*name == '.' || strstr(name, ".replaced-") || !orw_run_is_interrupted(program, name)) continue;
        if (asprintf(&program->interrupted, "%s/%s", runs, name) < 0) program->interrupted = NULL;
    }
    if (all) closedir(all);
    return ORW_OK;
}

orw_status orw_program_validate(orw_program *program, orw_status (*runs)(void *context), void *context) {
    if (!orw_program_wants_rewards(program) || orw_is_dry_run(program->mode))
        return ORW_OK; /* others may make the runs */
    program->mode = ORW_MODE_VALIDATE;
    orw_status status = runs(context);
    program->mode = ORW_MODE_RUN;
    return status;
}
