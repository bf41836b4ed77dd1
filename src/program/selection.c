/* selection.c - the runs of all groups together: checked, chosen by --run, printed, listed, and handed to the driver.
 */
#include <stdlib.h>

#include "frame.h"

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
    if (!orw_config_has(config, "finetune.minibatch")) return ORW_OK;
    const orw_plan plan = {.batch = orw_config_int(config, "finetune.batch"),
                           .shards = orw_config_int(config, "parallel.shards")};
    if (orw_config_int(config, "finetune.minibatch") == 0 && !orw_config_bool(config, "finetune.relabel"))
        return ORW_OK;
    ORW_CALL(orw_method_of_run(config, &method));
    return orw_minibatch_fits(config, &method, &plan, 2);
}

static orw_status check_run(void *context, const orw_member *run) {
    census *seen = context;
    const char *folder = run->variant.name, *digest = VARIANT_DIGEST(&run->variant), *other;
    ORW_CALL(orw_dictionary_set(seen->contents, orw_config_text(run->variant.config, "run.method"), "%s", run->origin));
    ORW_CALL(orw_dictionary_set(seen->names, run->group, "%s", run->origin));
    ORW_CALL(orw_dictionary_set(seen->names, run->path, "%s", run->origin));
    seen->chosen += run->chosen;
    if (run->by_request && !run->chosen) return ORW_OK;
    if (run->by_request) ORW_CALL(orw_dictionary_set(seen->names, run->alias, "%s", run->origin));
    /* A line of --runs may give its run's seed to groups that it does not choose. */
    if (orw_config_is_set(seen->config, "sweep.seeds") && !run->chosen)
        return orw_basis_check(seen->config, run->variant.config, run->origin, seen->labels);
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
        if (begins_with(key, "run.") && strcmp(value, option->preset) != 0)
            return orw_error(ORW_ERR_INPUT, "%s: found %s, which is for a group to say; expected run.GROUP.%s%s", key,
                             value, key + strlen("run."),
                             strcmp(key, "run.seed") == 0 ? ", or run.seeds for all groups" : "");
        if (method && orw_config_is_set(config, key) && !orw_dictionary_get(methods, method) &&
            !orw_sweep_may_hide(config, method))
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
    if (needs_runs && orw_config_has(config, "sweep.seeds") && !orw_dictionary_size(names))
        return orw_error(
            ORW_ERR_INPUT,
            "found no run at all; expected a group [run.NAME] with a method and a seed, or --stage rewards");
    ORW_CALL(check_wanted(orw_groups_wanted(config), names));
    if (needs_runs && orw_dictionary_size(names) && !seen.chosen)
        return orw_error(ORW_ERR_INPUT, "found no run at all outside the groups with by_request; expected --run GROUP");
    return ORW_OK;
}

/* ---------------------------------------------------------------- made ------------------------------------------ */

/* While --list lets the driver look at its results: the folders of the runs that are complete. It stands here because
 * the layout of orw_program is fixed. */
static orw_dictionary *complete;

typedef struct sweeping {
    orw_program *program;
    orw_variant_body body;
    void *context;
} sweeping;

/* While runs are listed, what is not complete ends nothing. */
static orw_status pass_incomplete(orw_program *program, orw_status status) {
    if (!complete || !program->incomplete) return status;
    program->incomplete = false;
    return ORW_OK;
}

/* Runs on another basis have their turn with it. */
static orw_status hand_over(void *context, const orw_member *run) {
    const sweeping *now = context;
    orw_program *program = now->program;
    if (strcmp(REFERENCE_NAME(run->variant.config), REFERENCE_NAME(program->config)) != 0) return ORW_OK;
    ORW_CALL(orw_program_go_on(program));
    if (orw_costing) return orw_cost_of_run(run, now->body, now->context);
    const orw_status status = now->body(now->context, &run->variant);
    if (!complete) return program->looks_ahead && !orw_is_method(run->group) ? orw_blame(run->origin, status) : status;
    return status == ORW_OK ? orw_dictionary_set(complete, run->variant.name, "yes") : pass_incomplete(program, status);
}

orw_status orw_program_sweep(orw_program *program, orw_variant_body body, void *context) {
    return orw_groups_chosen(orw_common ? orw_common : program->config, hand_over, &(sweeping){program, body, context});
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
    ORW_CALL(orw_basis_config(variant, &config));
    ORW_CALL(orw_program_check_batches(config, NULL));
    ORW_CALL(orw_metrics_check(config));
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_dictionary_add(about, program->about));
    program->config = config;
    program->about = about;
    const orw_status status = body(program);
    program->config = before.config;
    program->about = before.about;
    return pass_incomplete(program, status);
}

static orw_status visit(void *context, const orw_member *run) {
    const tour *now = context;
    const char *name = REFERENCE_NAME(run->variant.config);
    if (orw_dictionary_get(now->seen, name)) return ORW_OK;
    ORW_CALL(orw_dictionary_set(now->seen, name, "yes"));
    const orw_status status = now->body ? work_on(&run->variant, now->program, now->body) : ORW_OK;
    const bool checks = now->program->last_stage < 0;
    return checks && !begins_with(orw_error_text(), run->origin) ? orw_blame(run->origin, status) : status;
}

static orw_status go_round(orw_program *program, orw_program_body body, orw_dictionary *seen) {
    orw_dictionary_clear(seen);
    return orw_groups_chosen(orw_common, visit, &(tour){program, body, seen});
}

orw_status orw_selection_work(orw_program *program, orw_program_body body) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *seen = NULL;
    const int last_stage = program->last_stage;
    ORW_CALL(orw_dictionary_create(&seen));
    ORW_CALL(go_round(program, NULL, seen));
    if (orw_dictionary_size(seen) == (orw_dictionary_get(seen, "base") ? 1 : 0)) return body(program);
    /* First without any stage, where a driver only looks ahead: what the last basis refuses, it refuses now. */
    program->last_stage = -1;
    if (!program->only_looks) ORW_CALL(go_round(program, body, seen));
    program->last_stage = last_stage;
    return go_round(program, body, seen);
}

/* ---------------------------------------------------------------- printed --------------------------------------- */

/* Scripts that are older than groups expect --set options, of sweep.* and of the profiles that come with the suite. */
static orw_status print_options(void *shipped, const orw_member *run) {
    const orw_config *own = run->variant.config;
    if (!*(bool *)shipped && !run->translated) {
        printf("--run %s/%s\n", run->group, run->name);
        return ORW_OK;
    }
    if (strcmp(run->group, orw_config_raw(own, "run.method")) == 0 && !begins_with(run->name, run->group))
        printf("--set sweep.%s=%s ", run->group, orw_config_raw(own, "run.alpha"));
    printf("--set sweep.seeds=%s --set run.only=%s/%s\n", orw_config_raw(own, "run.seed"), run->group, run->name);
    return ORW_OK;
}

orw_status orw_selection_print(const orw_config *config, const char *path) {
    char file[ORW_PATH], home[ORW_PATH + 16];
    bool shipped = path && realpath(path, file) && realpath(orw_source_directory(), home) &&
                   begins_with(file, strcat(home, "/experiments/"));
    return orw_groups_chosen(config, print_options, &shipped);
}

typedef struct table {
    const orw_program *program;
    int widths[3];
    bool has_results;
} table;

static orw_status measure_row(void *context, const orw_member *run) {
    table *of = context;
    const char *const cells[] = {run->group, run->name, run->variant.name};
    for (int i = 0; i < 3; i++)
        if ((int)strlen(cells[i]) > of->widths[i]) of->widths[i] = (int)strlen(cells[i]);
    of->has_results |= orw_run_has(of->program, run->variant.name, "policy.h5");
    return ORW_OK;
}

static void print_cells(const int *widths, const char *const *cells) {
    printf("%-*s  %-*s  %-11s  %-*s  %s\n", widths[0], cells[0], widths[1], cells[1], cells[2], widths[2], cells[3],
           cells[4]);
}

static orw_status print_row(void *context, const orw_member *run) {
    const table *of = context;
    const char *folder = run->variant.name;
    const char *state = orw_dictionary_get(complete, folder)            ? "complete"
                        : orw_run_has(of->program, folder, "policy.h5") ? "stale"
                        : orw_run_is_interrupted(of->program, folder)   ? "interrupted"
                                                                        : "missing";
    print_cells(of->widths, (const char *[]){run->group, run->name, state, folder, run->keys});
    return ORW_OK;
}

/* Only the driver knows whether a run's data and models are those asked for: it looks as for --complete. */
orw_status orw_selection_list(orw_program *program, orw_program_body body) {
    table all = {program, {5, 4, 6}, false};
    ORW_CALL(orw_groups_chosen(program->config, measure_row, &all));
    ORW_CALL(orw_dictionary_create(&complete));
    orw_log_set(ORW_QUIET);
    orw_status status = all.has_results ? orw_selection_work(program, body) : ORW_OK;
    if (status == ORW_OK || program->incomplete) {
        print_cells(all.widths, (const char *[]){"group", "name", "state", "folder", "method and keys"});
        status = orw_groups_chosen(program->config, print_row, &all);
    }
    program->incomplete = false;
    orw_dictionary_destroy(&complete);
    return status;
}
