/* selection.c - the runs of all groups together: checked, chosen by --run, and handed to the driver. */
#include <stdlib.h>

#include "encoder/shareable.h"
#include "frame.h"
#include "search/search.h"

/* ---------------------------------------------------------------- checks ---------------------------------------- */

typedef struct census {
    const orw_config *config;
    orw_dictionary *names;    /* all that --run may say -> where the group begins */
    orw_dictionary *contents; /* the digest of what each run overrides, and each method -> the same */
    orw_dictionary *labels;   /* of orw_basis_check */
    int chosen;
} census;

/* Whether there are prompts to relabel with is known only once the models are. */
static orw_status check_minibatch(const orw_config *config) {
    ORW_LOCAL(orw_method_clear) orw_method method = {0};
    const bool relabel = orw_config_bool(config, "finetune.relabel");
    if (orw_config_int(config, "finetune.minibatch") == 0 && !relabel) return ORW_OK;
    ORW_CALL(orw_method_of_run(config, &method));
    return orw_finetune_check(&(orw_finetune_setup){.place = &(orw_place){.config = config},
                                                    .method = &method,
                                                    .conditions.count = relabel ? 2 : 0,
                                                    .source = orw_search_source(config)});
}

static orw_status check_run(void *context, const orw_member *run) {
    census *seen = context;
    const char *folder = run->variant.name, *digest = VARIANT_DIGEST(&run->variant), *other;
    ORW_CALL(orw_dictionary_set(seen->contents, orw_config_text(run->variant.config, "run.method"), "%s", run->origin));
    ORW_CALL(orw_dictionary_set(seen->names, run->group, "%s", run->origin));
    ORW_CALL(orw_dictionary_set(seen->names, run->path, "%s", run->origin));
    seen->chosen += run->chosen;
    if (run->by_request && !run->chosen) return ORW_OK;
    if ((other = orw_dictionary_get(seen->contents, digest)))
        return orw_error(ORW_ERR_INPUT,
                         "%s: found the run %s a second time, first at %s; expected every run in one group",
                         run->origin, folder, other);
    if ((other = orw_dictionary_get(seen->names, folder)))
        return orw_error(ORW_ERR_INPUT,
                         "%s: found two runs named %s, the first at %s, whose keys or values are written alike there; "
                         "expected one of them in another --out",
                         run->origin, folder, other);
    ORW_CALL(orw_basis_check(seen->config, run->variant.config, run->origin, seen->labels));
    ORW_CALL(orw_dictionary_set(seen->names, folder, "%s", run->origin));
    ORW_CALL(orw_dictionary_set(seen->contents, digest, "%s", run->origin));
    ORW_CALL(orw_blame(run->origin, orw_program_check_batches(run->variant.config, ORW_STAGES_OF_RUN)));
    return run->chosen ? orw_blame(run->origin, check_minibatch(run->variant.config)) : ORW_OK;
}

static orw_status check_wanted(const char *list, const orw_dictionary *names) {
    for (char word[ORW_WANTED]; *list;) {
        const char *nearest = "", *name, *origin;
        if (orw_groups_next_wanted(&list, word) && orw_dictionary_get(names, word)) continue;
        for (int i = 0; i < orw_dictionary_size(names); i++) {
            orw_dictionary_at(names, i, &name, &origin);
            if (i == 0 || orw_edit_distance(word, name) < orw_edit_distance(word, nearest)) nearest = name;
        }
        return orw_error(ORW_ERR_INPUT, "--run: no group or run '%s', the nearest one is '%s' (--list shows all)", word,
                         nearest);
    }
    return ORW_OK;
}

/* Keys that would be set for nothing: those that groups give, and those of a method that no run is of. */
static orw_status check_unread(const orw_config *config, const orw_dictionary *methods) {
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(config, i)); i++) {
        const char *key = option->key, *value = orw_config_raw(config, key), *method = orw_method_of_key(key);
        if (begins_with(key, "run.") && option != orw_group_options && strcmp(value, option->preset) != 0)
            return orw_error(ORW_ERR_INPUT, "%s: found %s, which is for a group to say; expected run.GROUP.%s%s", key,
                             value, key + strlen("run."),
                             strcmp(key, "run.seed") == 0 ? ", or run.seeds for all groups" : "");
        if (method && orw_config_is_set(config, key) && !orw_dictionary_get(methods, method) && orw_has_groups(config))
            return orw_error(ORW_ERR_INPUT, "%s: found %s, but no run is of %s; expected a group with method = %s", key,
                             value, method, method);
    }
    return ORW_OK;
}

orw_status orw_selection_check(const orw_config *config, bool needs_runs) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *names = NULL, *contents = NULL, *labels = NULL;
    ORW_CALL(orw_dictionary_create(&names));
    ORW_CALL(orw_dictionary_create(&contents));
    ORW_CALL(orw_dictionary_create(&labels));
    census seen = {config, names, contents, labels, 0};
    ORW_CALL(orw_groups_each(config, check_run, &seen));
    ORW_CALL(check_unread(config, contents));
    if (needs_runs && orw_has_groups(config) && !orw_dictionary_size(names))
        return orw_error(
            ORW_ERR_INPUT,
            "found no run at all; expected a group [run.NAME] with a method and a seed, or --stage rewards");
    ORW_CALL(check_wanted(orw_groups_wanted(config), names));
    if (needs_runs && orw_dictionary_size(names) && !seen.chosen)
        return orw_error(ORW_ERR_INPUT, "found no run at all outside the groups with by_request; expected --run GROUP");
    return ORW_OK;
}

/* ---------------------------------------------------------------- made ------------------------------------------ */

typedef struct sweeping {
    orw_program *program;
    orw_variant_body body;
    void *context;
} sweeping;

/* For the planner, a result that is not complete is a finding and no error. */
static orw_status inspect_run(const sweeping *now, const orw_variant *variant, orw_job *job) {
    const orw_status status = now->body(now->context, variant);
    if (status == ORW_OK) job->state = ORW_JOB_COMPLETE;
    if (!now->program->incomplete) return status;
    now->program->incomplete = false;
    return ORW_OK;
}

static orw_status call_driver(orw_program *program, orw_program_body body) {
    const orw_status status = body(program);
    if (!program->table || !program->incomplete) return status;
    program->incomplete = false;
    if (program->mode != ORW_MODE_INSPECT) return status;
    program->table->jobs[0].state = ORW_JOB_MISSING;
    return ORW_OK;
}

static orw_status estimate_run(const sweeping *now, const orw_variant *variant, orw_job *job) {
    orw_estimator *estimator = now->program->estimator;
    orw_cost *models = estimator->cost;
    if (estimator->loading == 0) estimator->loading = orw_cpu_seconds() - estimator->started - estimator->timed;
    estimator->shared_bytes = (double)orw_shareable_bytes(estimator->comm);
    estimator->cost = &job->cost;
    const orw_status status = now->body(now->context, variant);
    estimator->cost = models;
    job->cost.node_bytes += estimator->shared_bytes;
    job->estimated = true;
    return status;
}

/* Runs on another basis have their turn with it. */
static orw_status hand_over(void *context, const orw_member *run) {
    const sweeping *now = context;
    orw_program *program = now->program;
    if (strcmp(REFERENCE_OF(program, run->variant.config), REFERENCE_OF(program, program->config)) != 0) return ORW_OK;
    ORW_CALL(orw_program_go_on(program));
    const orw_mode mode = program->mode;
    orw_job *job = orw_job_table_find(program->table, run->variant.name);
    if (job) return (mode == ORW_MODE_ESTIMATE ? estimate_run : inspect_run)(now, &run->variant, job);
    const orw_status status = now->body(now->context, &run->variant);
    return mode == ORW_MODE_VALIDATE && !orw_is_method(run->group) ? orw_blame(run->origin, status) : status;
}

orw_status orw_program_sweep(orw_program *program, orw_variant_body body, void *context) {
    return orw_groups_chosen(program->common, hand_over, &(sweeping){program, body, context});
}

/* The driver at work on each basis in turn. */
typedef struct tour {
    orw_program *program;
    orw_program_body body; /* NULL: the bases are only counted */
    orw_dictionary *seen;  /* their names */
} tour;

static orw_status work_on(const orw_variant *variant, orw_program *program, orw_program_body body) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    const orw_program before = *program;
    ORW_CALL(orw_basis_config(program->common, variant, &config));
    ORW_CALL(orw_program_check_batches(config, NULL));
    ORW_CALL(orw_metrics_check(config));
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_dictionary_add(about, program->about));
    program->config = config;
    program->about = about;
    const orw_status status = call_driver(program, body);
    program->config = before.config;
    program->about = before.about;
    return status;
}

static orw_status visit(void *context, const orw_member *run) {
    const tour *now = context;
    const char *name = REFERENCE_OF(now->program, run->variant.config);
    if (orw_dictionary_get(now->seen, name)) return ORW_OK;
    ORW_CALL(orw_dictionary_set(now->seen, name, "yes"));
    const orw_status status = now->body ? work_on(&run->variant, now->program, now->body) : ORW_OK;
    const bool checks = now->program->last_stage < 0;
    return checks && !begins_with(orw_error_text(), run->origin) ? orw_blame(run->origin, status) : status;
}

static orw_status go_round(orw_program *program, orw_program_body body, orw_dictionary *seen) {
    orw_dictionary_clear(seen);
    return orw_groups_chosen(program->config, visit, &(tour){program, body, seen});
}

orw_status orw_selection_work(orw_program *program, orw_program_body body) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *seen = NULL;
    const int last_stage = program->last_stage;
    ORW_CALL(orw_dictionary_create(&seen));
    ORW_CALL(go_round(program, NULL, seen));
    if (orw_dictionary_size(seen) == (orw_dictionary_get(seen, "base") ? 1 : 0)) return call_driver(program, body);
    /* First without any stage, where a driver only validates: what the last basis refuses, it refuses now. */
    program->last_stage = -1;
    if (!orw_is_dry_run(program->mode)) ORW_CALL(go_round(program, body, seen));
    program->last_stage = last_stage;
    return go_round(program, body, seen);
}
