/* selection.c - the runs of all groups together: checked, chosen by --run, printed, listed, and handed to the driver.
 */
#include <stdlib.h>

#include "frame.h"

enum { NAME = 320 };

/* What --run asks for; "": all. */
static const char *wanted(const orw_config *config) {
    const orw_config_line *only = orw_config_line_find(config, "run", "only");
    return only ? only->value : "";
}

static bool next_word(const char **list, char word[NAME]) {
    *list += strspn(*list, ", ");
    const size_t length = strcspn(*list, ", ");
    snprintf(word, NAME, "%.*s", (int)length, *list);
    *list += length;
    return length > 0;
}

static bool is_chosen(const orw_config *config, const orw_member *run) {
    char word[NAME], whole[NAME];
    snprintf(whole, NAME, "%s/%s", run->group, run->name);
    for (const char *list = wanted(config); next_word(&list, word);)
        if (strcmp(word, run->group) == 0 || strcmp(word, whole) == 0 || strcmp(word, run->variant.name) == 0)
            return true;
    return !*wanted(config);
}

/* ---------------------------------------------------------------- checks ---------------------------------------- */

typedef struct census {
    const orw_config *config;
    orw_dictionary *names;    /* all that --run may say -> where the group begins */
    orw_dictionary *contents; /* the digest of what each run overrides, and each method -> the same */
} census;

/* Of what a run overrides, however the values are spelt and in whichever order. */
static void digest_of(const orw_dictionary *override, char text[NAME]) {
    uint64_t sum = 0;
    for (int i = 0; i < orw_dictionary_size(override); i++) {
        const char *key, *value;
        orw_dictionary_at(override, i, &key, &value);
        if (strcmp(key, "run.group") != 0) sum += orw_digest(value, strlen(value), orw_digest(key, strlen(key), 0));
    }
    snprintf(text, NAME, "%016llx", (unsigned long long)sum);
}

static orw_status check_run(void *context, const orw_member *run) {
    const census *seen = context;
    const char *folder = run->variant.name, *other;
    char digest[NAME], whole[NAME];
    digest_of(run->variant.override, digest);
    snprintf(whole, NAME, "%s/%s", run->group, run->name);
    ORW_CALL(orw_dictionary_set(seen->contents, orw_config_text(run->variant.config, "run.method"), "%s", run->origin));
    ORW_CALL(orw_dictionary_set(seen->names, run->group, "%s", run->origin));
    ORW_CALL(orw_dictionary_set(seen->names, whole, "%s", run->origin));
    /* A line of --runs may give its run's seed to groups that it does not choose. */
    if (orw_config_is_set(seen->config, "sweep.seeds") && !is_chosen(seen->config, run)) return ORW_OK;
    if ((other = orw_dictionary_get(seen->contents, digest)))
        return orw_error(ORW_ERR_INPUT,
                         "%s: found the run %s a second time, first at %s; expected every run in one group",
                         run->origin, folder, other);
    if ((other = orw_dictionary_get(seen->names, folder)))
        return orw_error(ORW_ERR_INPUT,
                         "%s: found two runs named %s, the first at %s, whose keys have one name in two sections; "
                         "expected one of them in another --out",
                         run->origin, folder, other);
    ORW_CALL(orw_dictionary_set(seen->names, folder, "%s", run->origin));
    ORW_CALL(orw_dictionary_set(seen->contents, digest, "%s", run->origin));
    return orw_blame(run->origin, orw_program_check_batches(run->variant.config, ORW_STAGES_OF_RUN));
}

static orw_status check_wanted(const char *list, const orw_dictionary *names) {
    for (char word[NAME]; *list;) {
        const char *nearest = "", *name, *origin;
        if (next_word(&list, word) && orw_dictionary_get(names, word)) continue;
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
    census seen = {.config = config};
    orw_status status = orw_dictionary_create(&seen.names);
    if (status == ORW_OK) status = orw_dictionary_create(&seen.contents);
    if (status == ORW_OK) status = orw_groups_each(config, check_run, &seen);
    if (status == ORW_OK) status = check_unread(config, seen.contents);
    if (status == ORW_OK && needs_runs && orw_config_has(config, "sweep.seeds") && !orw_dictionary_size(seen.names))
        status =
            orw_error(ORW_ERR_INPUT,
                      "found no run at all; expected a group [run.NAME] with a method and a seed, or --stage rewards");
    if (status == ORW_OK) status = check_wanted(wanted(config), seen.names);
    orw_dictionary_destroy(&seen.names);
    orw_dictionary_destroy(&seen.contents);
    return status;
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

static orw_status hand_over(void *context, const orw_member *run) {
    const sweeping *now = context;
    orw_program *program = now->program;
    if (!is_chosen(program->config, run)) return ORW_OK;
    ORW_CALL(orw_program_go_on(program));
    const orw_status status = now->body(now->context, &run->variant);
    if (!complete) return program->looks_ahead && !orw_is_method(run->group) ? orw_blame(run->origin, status) : status;
    if (status == ORW_OK) return orw_dictionary_set(complete, run->variant.name, "yes");
    if (!program->incomplete) return status;
    program->incomplete = false;
    return ORW_OK;
}

orw_status orw_program_sweep(orw_program *program, orw_variant_body body, void *context) {
    return orw_groups_each(program->config, hand_over, &(sweeping){program, body, context});
}

/* ---------------------------------------------------------------- printed --------------------------------------- */

typedef struct printing {
    const orw_config *config;
    bool shipped;
} printing;

/* Scripts that are older than groups expect --set options, of sweep.* and of the profiles that come with the suite. */
static orw_status print_options(void *context, const orw_member *run) {
    const printing *of = context;
    const orw_config *own = run->variant.config;
    if (!is_chosen(of->config, run)) return ORW_OK;
    if (!of->shipped && !run->translated) {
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
    const bool shipped = path && realpath(path, file) && realpath(orw_source_directory(), home) &&
                         begins_with(file, strcat(home, "/experiments/"));
    return orw_groups_each(config, print_options, &(printing){config, shipped});
}

typedef struct table {
    const orw_program *program;
    int widths[3];
    bool has_results;
} table;

static orw_status measure_row(void *context, const orw_member *run) {
    table *of = context;
    const char *const cells[] = {run->group, run->name, run->variant.name};
    if (!is_chosen(of->program->config, run)) return ORW_OK;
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
    if (is_chosen(of->program->config, run))
        print_cells(of->widths, (const char *[]){run->group, run->name, state, folder, run->keys});
    return ORW_OK;
}

/* Only the driver knows whether a run's data and models are those asked for: it looks as for --complete. */
orw_status orw_selection_list(orw_program *program, orw_program_body body) {
    table all = {program, {5, 4, 6}, false};
    ORW_CALL(orw_groups_each(program->config, measure_row, &all));
    ORW_CALL(orw_dictionary_create(&complete));
    orw_log_set(ORW_QUIET);
    orw_status status = all.has_results ? body(program) : ORW_OK;
    if (status == ORW_OK || program->incomplete) {
        print_cells(all.widths, (const char *[]){"group", "name", "state", "folder", "method and keys"});
        status = orw_groups_each(program->config, print_row, &all);
    }
    program->incomplete = false;
    orw_dictionary_destroy(&complete);
    return status;
}
