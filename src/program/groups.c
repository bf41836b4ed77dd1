/* groups.c - which runs exist. A section [run.NAME] is a group: its runs are the product of its lists. */
#include <ctype.h>
#include <stdlib.h>

#include "base/textfile.h"
#include "frame.h"

enum { MOST_RUNS = 4096, MOST_KEYS = 12, LONGEST_GROUP = 40, LONGEST_LABEL = 120, VALUE = 1024, KEY = 64 };

const orw_option orw_group_options[] = {{"run.seeds", ORW_INTS, "", "1,2,3", 0, 2147483647, NULL,
                                         "the seeds of every group that has no `seed` of its own", ORW_INCIDENTAL},
                                        {.key = NULL}};

bool orw_has_groups(const orw_config *config) {
    return orw_config_has(config, "run.seeds");
}

/* May one value of the key that a list calls `name` have commas? */
static bool takes_commas(const orw_config *config, const char *name) {
    const orw_option *option = orw_config_option(config, name);
    if (option) return option->type == ORW_TEXT || orw_option_is_list(option);
    for (int i = 0; strcmp(name, "method") != 0 && (option = orw_config_option_at(config, i)); i++)
        if (option->type == ORW_TEXT && ends_with(option->key, ORW_FORMAT(".%s", name))) return true;
    return false;
}

/* The list of a line. Quotes around the whole of it make one item, unless that could be none: "0, 0.3", "[1], [2]". */
static const char *list_of(const orw_config *config, const char *name, const char *value) {
    const orw_option *option = orw_config_option(config, name);
    const bool several = !takes_commas(config, name) || (option && orw_option_is_list(option) && *value == '[');
    return orw_config_quoted(config) && strpbrk(value, ",#;[\"'") && !several ? orw_config_quoted(config) : value;
}

orw_status orw_groups_alias(const void *unused, orw_config *config, const char *origin, const char *key,
                            const char *value, bool *taken) {
    (void)unused;
    if (!orw_has_groups(config)) return ORW_OK;
    if (begins_with(key, "runs.") && strchr(key + strlen("runs."), '.')) {
        const char *name = key + strlen("runs.");
        const int length = (int)strcspn(name, ".");
        return orw_error(ORW_ERR_INPUT, "%s: found the section [runs.%.*s], expected [run.%.*s]", origin, length, name,
                         length, name);
    }
    if (!begins_with(key, "run.")) return orw_migrate_sweep_key(config, origin, key, value, taken);
    const char *group = key + strlen("run."), *dot = strchr(group, '.');
    char section[KEY] = "run";
    *taken = dot || orw_is_choice("only|seeds_by_request|controls", group);
    if (!*taken) return ORW_OK;
    if (dot) {
        const bool dotted_head = dot[1] && key[strlen(key) - 1] == '.';
        if (dot == group || dot - group > LONGEST_GROUP || group + strspn(group, NAME_SIGNS) != dot || dotted_head)
            return orw_error(
                ORW_ERR_INPUT,
                "%s: found the group '%.*s', expected a name of at most %d lower-case letters, digits, _ and -", origin,
                (int)((dotted_head ? strrchr(key, '.') : dot) - group), group, LONGEST_GROUP);
        snprintf(section, sizeof section, "%.*s", (int)(dot - key), key);
        value = list_of(config, dot + 1, value);
    }
    const orw_config_line line = {section, dot ? dot + 1 : group, value, origin, strcmp(origin, "--set") != 0};
    const orw_config_line *known = orw_config_line_find(config, section, line.name);
    if (known && line.in_file)
        return orw_error(ORW_ERR_INPUT, "%s: %s is given a second time, first at %s", origin,
                         *line.name ? key : section, known->origin);
    return orw_config_keep(config, line);
}

orw_status orw_groups_of_one_run(orw_config *config) {
    if (!orw_has_groups(config) || orw_config_line_at(config, 0)) return ORW_OK;
    const char *method = orw_config_raw(config, "run.method"), *section = ORW_FORMAT("run.%s", method);
    if (!orw_is_method(method)) return ORW_OK;
    ORW_CALL(orw_config_keep(config, (orw_config_line){section, "method", method, "run.method", true}));
    ORW_CALL(orw_config_keep(
        config, (orw_config_line){section, "alpha", orw_config_raw(config, "run.alpha"), "run.alpha", true}));
    ORW_CALL(orw_config_assign(config, "run.seed", "run.seeds", orw_config_raw(config, "run.seed")));
    for (const orw_option *option = orw_run_options; option->key; option++)
        ORW_CALL(orw_config_assign(config, "", option->key, option->preset));
    return ORW_OK;
}

void orw_groups_request_changed(orw_config *config) {
    const orw_config_line *line;
    for (int i = 0; (line = orw_config_line_at(config, i)); i++) {
        const orw_config_line *mark = orw_config_line_find(config, line->section, "by_request");
        if (mark && mark->in_file && !line->in_file) {
            orw_config_forget(config, ORW_FORMAT("%s", line->section), "by_request");
            i--; /* the following lines have moved up */
        }
    }
}

/* ---------------------------------------------------------------- a group's lists ------------------------------- */

typedef struct list {
    orw_config_line line;
    char key[KEY]; /* as it is declared */
    int count;
    char value[VALUE]; /* that of the run at hand */
} list;

typedef struct group {
    const orw_config_line *head;
    int count, runs;
    bool by_request;
    char seeds[ORW_FORMATTED]; /* run.seeds, and after them those of run.seeds_by_request that --run names */
    int ordinary_seeds;        /* how many of the group's seeds are not by request */
    list lists[MOST_KEYS + 3]; /* the method, other keys, seed, alpha: the last one changes fastest */
} group;

/* Where an item of a list ends. Commas between quotes, or between brackets, [16,32], are its own. */
static const char *end_of(const char *item) {
    const char *closing = item[strspn(item, " \t")] == '[' ? orw_text_find_unquoted(item, ']') : "";
    return orw_text_find_unquoted(*closing ? closing : item, ',');
}

/* Makes item i the value at hand. */
static orw_status take_item(list *of, int i) {
    const char *item = of->line.value;
    while (i-- > 0) item = end_of(item) + 1;
    char *text = orw_text_trim(ORW_FORMAT("%.*s", (int)(end_of(item) - item), item));
    if (*text == '[') {
        if (!ends_with(text, "]"))
            return orw_error(ORW_ERR_INPUT, "%s: %s: found '%.60s', expected ] at its end", of->line.origin,
                             of->line.name, text);
        text[strlen(text) - 1] = '\0';
        text = orw_text_trim(text + 1);
    } else if (*text == '"' && !strchr(text + 1, '"')) {
        return orw_error(ORW_ERR_INPUT, "%s: %s: found '%.60s', expected a closing quote", of->line.origin,
                         of->line.name, text);
    } else {
        text = orw_text_item(text);
    }
    if (snprintf(of->value, VALUE, "%s", text) < VALUE) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: %s: found '%.60s...', expected fewer than %d characters", of->line.origin,
                     of->line.name, text, VALUE);
}

static orw_status check_key(const orw_config *config, const list *of) {
    const char *name = of->line.name;
    if (!orw_config_has(config, of->key)) {
        const char *nearest = orw_config_nearest(config, of->key);
        return orw_error(ORW_ERR_INPUT, "%s: unknown key '%s', the nearest one is '%s'", of->line.origin, name,
                         nearest + (begins_with(nearest, "run.") ? strlen("run.") : 0));
    }
    if (!begins_with(name, "run.") && !orw_is_choice("seeds|experiment.name|experiment.driver|experiment.claims", name))
        return ORW_OK;
    return orw_error(
        ORW_ERR_INPUT,
        "%s: found %s, which is about the whole experiment or says which runs it has; expected it outside the groups",
        of->line.origin, name);
}

/* `scratch` takes the value, to see whether its key does. */
static orw_status check_value(orw_config *scratch, const list *of, orw_dictionary *seen) {
    const char *origin = of->line.origin, *name = of->line.name;
    ORW_CALL(orw_config_assign(scratch, origin, of->key, of->value));
    const orw_option_type type = orw_config_option(scratch, of->key)->type;
    const bool unfit = strlen(of->value) >= ORW_WORD || of->value[strspn(of->value, NAME_SIGNS ".")];
    if (!begins_with(of->key, "run.") && (!*of->value || (unfit && (type == ORW_INT || type == ORW_REAL))))
        return orw_error(ORW_ERR_INPUT,
                         "%s: %s: found '%s', expected lower-case letters, digits and . _ - alone, since it "
                         "becomes part of a run's name",
                         origin, name, of->value);
    if (strcmp(name, "method") == 0 && !orw_is_method(of->value))
        return orw_error(ORW_ERR_INPUT, "%s: method: found '%s', expected one that orw info lists", origin, of->value);
    if (orw_dictionary_get(seen, orw_config_raw(scratch, of->key)))
        return orw_error(ORW_ERR_INPUT, "%s: %s: found %s twice, expected every value once", origin, name, of->value);
    return orw_dictionary_set(seen, orw_config_raw(scratch, of->key), "yes");
}

/* What `reward = others` means: the reward networks of scenes that are not the experiment's reward. */
static const char *other_rewards(const char *own) {
    return strcmp(own, "alignment") == 0    ? "detection,preference"
           : strcmp(own, "detection") == 0  ? "alignment,preference"
           : strcmp(own, "preference") == 0 ? "alignment,detection"
                                            : "alignment,detection,preference";
}

static orw_status add_list(const orw_config *config, const orw_config_line *line, group *to) {
    ORW_LOCAL(orw_config_destroy) orw_config *scratch = NULL;
    list *added = &to->lists[to->count++];
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *seen = NULL;
    *added = (list){.line = *line, .count = 1};
    const bool own = !strchr(line->name, '.') && !orw_config_has(config, line->name);
    snprintf(added->key, KEY, "%s%s", own ? "run." : "", line->name);
    ORW_CALL(check_key(config, added));
    if (strcmp(added->key, "reward") == 0 && strcmp(line->value, "others") == 0)
        added->line.value = other_rewards(orw_config_raw(config, "reward"));
    if (!*line->value)
        return orw_error(ORW_ERR_INPUT, "%s: %s: found nothing, which makes no run at all; expected a value or more",
                         line->origin, line->name);
    for (const char *end = end_of(added->line.value); *end; end = end_of(end + 1)) added->count++;
    if (to->runs <= MOST_RUNS) to->runs *= added->count;
    ORW_CALL(orw_dictionary_create(&seen));
    ORW_CALL(orw_config_derive(config, (const char *const[]){NULL}, &scratch));
    for (int i = 0; i < added->count; i++) {
        ORW_CALL(take_item(added, i));
        ORW_CALL(check_value(scratch, added, seen));
    }
    return ORW_OK;
}

orw_status orw_line_to_bool(const orw_config_line *line, const char *key, bool *value) {
    *value = line && strcasecmp(line->value, "true") == 0;
    if (!line || *value || strcasecmp(line->value, "false") == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: %s: found '%.60s', expected true or false", line->origin, key, line->value);
}

static orw_status read_by_request(const orw_config *groups, const char *section, bool *by_request) {
    return orw_line_to_bool(orw_config_line_find(groups, section, "by_request"), "by_request", by_request);
}

static bool names_seed(const orw_config *config, long seed) {
    char word[ORW_WANTED];
    for (const char *wanted = orw_groups_wanted(config); orw_groups_next_wanted(&wanted, word);)
        if (ends_with(word, ORW_FORMAT("-seed%ld", seed))) return true;
    return false;
}

static bool has_seed(const char *seeds, long seed) {
    for (const char *item = seeds; *item; item = end_of(item), item += *item != 0)
        if (atol(item) == seed) return true;
    return false;
}

static orw_status read_common_seeds(const orw_config *groups, group *found) {
    const orw_config_line *more = orw_config_line_find(groups, "run", "seeds_by_request");
    orw_format(found->seeds, "%s", orw_config_raw(groups, "run.seeds"));
    found->ordinary_seeds = *found->seeds != 0;
    for (const char *end = end_of(found->seeds); *end; end = end_of(end + 1)) found->ordinary_seeds++;
    for (const char *item = more ? more->value : ""; *item; item = end_of(item), item += *item != 0) {
        char *end;
        const long seed = strtol(item, &end, 10);
        if (end == item || seed < 0 || end + strspn(end, " \t") != end_of(item))
            return orw_error(ORW_ERR_INPUT, "%s: run.seeds_by_request: found '%.60s', expected a list of seeds",
                             more->origin, more->value);
        if (names_seed(groups, seed) && !has_seed(found->seeds, seed))
            orw_append(found->seeds, sizeof found->seeds, "%s%ld", *found->seeds ? "," : "", seed);
    }
    return ORW_OK;
}

static orw_status read_group(const orw_config *groups, const orw_config_line *head, group *found) {
    const orw_config_line *method = orw_config_line_find(groups, head->section, "method"), *line;
    const orw_config_line *seed = orw_config_line_find(groups, head->section, "seed");
    const orw_config_line *alpha = orw_config_line_find(groups, head->section, "alpha");
    const orw_config_line zero = {.name = "alpha", .value = "0", .origin = head->origin};
    *found = (group){.head = head, .runs = 1, .ordinary_seeds = MOST_RUNS};
    if (!seed) ORW_CALL(read_common_seeds(groups, found));
    const orw_config_line common = {.name = "seed", .value = found->seeds, .origin = "run.seeds"};
    ORW_CALL(read_by_request(groups, head->section, &found->by_request));
    if (method) ORW_CALL(add_list(groups, method, found));
    for (int i = 0; (line = orw_config_line_at(groups, i)); i++) {
        if (strcmp(line->section, head->section) != 0 || line == head || line == method || line == seed ||
            line == alpha || strcmp(line->name, "by_request") == 0)
            continue;
        if (found->count > MOST_KEYS)
            return orw_error(ORW_ERR_INPUT, "%s: found more than %d keys in a group, expected fewer", line->origin,
                             MOST_KEYS);
        ORW_CALL(add_list(groups, line, found));
    }
    if (!method)
        return orw_error(ORW_ERR_INPUT, "%s: [%s] has no method, expected a line such as method = orw", head->origin,
                         head->section);
    if (!seed && !*common.value)
        found->runs = 0;
    else
        ORW_CALL(add_list(groups, seed ? seed : &common, found));
    return add_list(groups, alpha ? alpha : &zero, found);
}

/* ---------------------------------------------------------------- its runs -------------------------------------- */

/* The value at hand goes into the label of the run's folder, "-tau3", and into its name in the group unless the file
 * gives it to the whole group. */
static orw_status name_value(const orw_config *config, const list *of, const char *method, char label[256],
                             orw_member *run) {
    const char *owner = orw_method_of_key(of->key), *part = label + strlen(label);
    if (owner && strcmp(owner, method) != 0)
        return orw_error(ORW_ERR_INPUT,
                         "%s: found '%s=%s' for runs of %s, expected runs of %s alone, in a group of their own",
                         of->line.origin, of->key, of->value, method, owner);
    orw_label_key(config, of->key, of->value, label);
    if (strlen(label) > LONGEST_LABEL)
        return orw_error(ORW_ERR_INPUT, "%s: the group's keys make the name '%s%s', expected at most %d characters",
                         of->line.origin, method, label, LONGEST_LABEL);
    if (*part && (of->count > 1 || !of->line.in_file)) orw_append(run->name, sizeof run->name, "%s-", part + 1);
    orw_append(run->keys, sizeof run->keys, " %s=%s", of->line.name, of->value);
    return ORW_OK;
}

const char *orw_groups_wanted(const orw_config *config) {
    const orw_config_line *only = orw_config_line_find(config, "run", "only");
    return only ? only->value : "";
}

bool orw_groups_next_wanted(const char **rest, char word[ORW_WANTED]) {
    *rest += strspn(*rest, ", \"'");
    const size_t length = strcspn(*rest, ", \"'");
    snprintf(word, ORW_WANTED, "%.*s", (int)length, *rest);
    *rest += length + strspn(*rest + length, "\"'");
    return length > 0;
}

bool orw_groups_names(const orw_config *config, const char *name) {
    char word[ORW_WANTED];
    for (const char *wanted = orw_groups_wanted(config); orw_groups_next_wanted(&wanted, word);)
        if (strcmp(word, name) == 0) return true;
    return false;
}

static bool is_chosen(const orw_config *config, const orw_member *run) {
    if (!*orw_groups_wanted(config)) return !run->by_request;
    return (!run->seed_by_request && orw_groups_names(config, run->group)) || orw_groups_names(config, run->path) ||
           orw_groups_names(config, run->variant.name);
}

/* The group's value of a key, else the configuration's. */
static const char *value_of(const orw_config *config, const group *of, const char *key) {
    for (int i = 0; i < of->count; i++)
        if (strcmp(of->lists[i].key, key) == 0) return of->lists[i].value;
    return orw_config_raw(config, key);
}

static orw_status make_run(const orw_config *config, group *of, int number, orw_member *run) {
    char label[256] = "", texts[MOST_KEYS + 1][KEY + VALUE] = {""};
    const char *overrides[MOST_KEYS + 2] = {texts[0]}, *method = of->lists[0].value;
    const list *seed = &of->lists[of->count - 2], *alpha = seed + 1;
    *run = (orw_member){.group = of->head->section + strlen("run."), .origin = of->head->origin};
    run->seed_by_request = number / alpha->count % seed->count >= of->ordinary_seeds;
    for (int i = of->count - 1; i >= 0; number /= of->lists[i--].count)
        ORW_CALL(take_item(&of->lists[i], number % of->lists[i].count));
    if (of->lists[0].count > 1) orw_append(run->name, sizeof run->name, "%s-", method);
    orw_append(run->keys, sizeof run->keys, "%s", method);
    for (int i = 1; i < of->count - 2; i++) {
        const orw_option *option = orw_config_option(config, of->lists[i].key);
        for (char *c = of->lists[i].value; option && option->type == ORW_BOOL && *c; c++) *c = (char)tolower(*c);
        ORW_CALL(name_value(config, &of->lists[i], method, label, run));
        orw_append(texts[i], sizeof *texts, "%s=%s", of->lists[i].key, of->lists[i].value);
        overrides[i] = texts[i];
        /* Adapters learn at a rate of their own; one that the group gives comes later, and wins. */
        if (strcmp(texts[i], "run.adapters=true") == 0 && orw_config_has(config, "lora.rate"))
            orw_append(texts[0], sizeof *texts, "finetune.rate=%s", value_of(config, of, "lora.rate"));
    }
    orw_variant *made = &run->variant;
    ORW_CALL(
        orw_variant_make(config, label, method, atof(alpha->value), atoi(seed->value), overrides + !*texts[0], made));
    orw_append(run->name, sizeof run->name, "%s", made->name + strlen(made->setting) + 1);
    orw_append(run->path, sizeof run->path, "%s/%s", run->group, run->name);
    run->by_request = of->by_request;
    run->chosen = is_chosen(config, run);
    return orw_dictionary_set(made->override, "run.group", "%s", run->group);
}

typedef struct walk {
    const orw_config *config;
    orw_member_body body;
    void *context;
    orw_dictionary *chosen; /* the folders of the ordinary groups' chosen runs */
    int runs;
} walk;

/* A run by request gives way to the same run of an ordinary group, which --set may have added. */
static orw_status visit_run(const walk *self, orw_member *run) {
    if (run->by_request && orw_dictionary_get(self->chosen, run->variant.name)) run->chosen = false;
    if (!run->by_request && run->chosen) ORW_CALL(orw_dictionary_set(self->chosen, run->variant.name, "yes"));
    return self->body(self->context, run);
}

static orw_status visit_groups(walk *self, bool by_request) {
    const orw_config_line *head;
    for (int i = 0; (head = orw_config_line_at(self->config, i)); i++) {
        group one;
        if (*head->name || !begins_with(head->section, "run.")) continue;
        ORW_CALL(read_group(self->config, head, &one));
        if (one.by_request != by_request) continue;
        if ((self->runs += one.runs) > MOST_RUNS)
            return orw_error(ORW_ERR_INPUT, "%s: with [%s] there are more than %d runs, expected shorter lists",
                             head->origin, head->section, MOST_RUNS);
        for (int number = 0; number < one.runs; number++) {
            orw_member run;
            orw_status status = make_run(self->config, &one, number, &run);
            if (status == ORW_OK) status = visit_run(self, &run);
            orw_variant_clear(&run.variant);
            ORW_CALL(status);
        }
    }
    return ORW_OK;
}

orw_status orw_groups_declared(const orw_config *config, orw_member_body body, void *context) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *chosen = NULL;
    ORW_CALL(orw_dictionary_create(&chosen));
    walk self = {config, body, context, chosen, 0};
    ORW_CALL(visit_groups(&self, false));
    return visit_groups(&self, true);
}
