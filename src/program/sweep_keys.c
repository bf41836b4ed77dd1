/* sweep_keys.c - sweep.*, also.* and variants.methods, the older way to say which runs exist, translated to groups:
 *
 *   sweep.METHOD             the alphas of the group named after the method
 *   sweep.over, sweep.KEY    further lists of all such groups
 *   also.lora, also.rewards  the alphas of the groups lora and rewards, whose methods are variants.methods
 *   sweep.beside             all other groups
 *   sweep.only               all groups
 *
 * By --set they replace those groups of a file, so that a command keeps its meaning when the file is rewritten. */
#include "base/textfile.h"
#include "frame.h"

#define OLDER(key, type, help) {key, type, "", "", 0, 1e9, NULL, "older form of " help, ORW_INCIDENTAL},
#define SWEPT(name)            OLDER("sweep." #name, ORW_REALS, "run." #name ".alpha")
// clang-format off
const orw_option orw_sweep_options[] = {
    ORW_METHODS(SWEPT)
    {"sweep.seeds", ORW_INTS, "", "1,2,3", 0, 2147483647, NULL, "older form of run.seeds", ORW_INCIDENTAL},
    OLDER("sweep.over", ORW_TEXT, "further keys in groups: weight.tau=1,3/finetune.rate=1e-4,2e-4")
    OLDER("sweep.beside", ORW_TEXT, "further groups: orw=0 tau=0,10 | orw=0,0.3 refresh=10,100 seeds=1")
    OLDER("sweep.only", ORW_TEXT, "groups in place of all others, written like sweep.beside")
    {.key = NULL}};
// clang-format on

enum { TEXT = 4096 }; /* no value of a key is longer */

static const char *text_of(const orw_config *config, const char *key) {
    return orw_config_has(config, key) ? orw_config_raw(config, key) : "";
}

static orw_status put(orw_config *groups, const char *section, const char *name, const char *value,
                      const char *origin) {
    return orw_config_keep(groups, (orw_config_line){section, name, value, origin, false});
}

/* Empties all lists but the seeds. */
static orw_status clear_lists(orw_config *config) {
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(config, i)); i++)
        if ((begins_with(option->key, "sweep.") || begins_with(option->key, "also.")) && !*option->preset)
            ORW_CALL(orw_config_assign(config, "", option->key, ""));
    return ORW_OK;
}

/* ---------------------------------------------------------------- while keys are read --------------------------- */

/* The key that `name` means, whole or, of fine-tuning, by its last part, first of all one that methods share; NULL:
 * none. *other: another such key. */
static const char *meant(const orw_config *config, const char *name, const char **other) {
    const orw_option *option;
    const char *found = NULL;
    *other = NULL;
    if (orw_config_has(config, name)) return name;
    for (int of_method = 0; of_method < 2 && !found; of_method++)
        for (int i = 0; (option = orw_config_option_at(config, i)); i++) {
            const char *dot = strrchr(option->key, '.');
            if (dot && strcmp(dot + 1, name) == 0 && orw_is_axis(option) &&
                !orw_method_of_key(option->key) == !of_method)
                *(found ? other : &found) = option->key;
        }
    return found;
}

orw_status orw_sweep_axis(orw_config *config, const char *origin, const char *key, const char *value, bool *taken) {
    const char *other, *of = begins_with(key, "sweep.") ? meant(config, key + strlen("sweep."), &other) : NULL;
    char before[TEXT], after[3 * TEXT] = "/", *end = after;
    if (!(*taken = of != NULL)) return ORW_OK;
    if (other)
        return orw_error(ORW_ERR_INPUT,
                         "%s: %s: found two keys that it may mean, %s and %s; expected sweep.%s or sweep.%s", origin,
                         key, of, other, of, other);
    if (strpbrk(value, "/="))
        return orw_error(ORW_ERR_INPUT, "%s: %s = \"%s\": expected values with commas between", origin, key, value);
    for (char *rest = strcpy(before, text_of(config, "sweep.over")); rest && *rest;) {
        const char *axis = strsep(&rest, "/"), *name = axis + strspn(axis, " \t");
        if (!begins_with(name, of) || !strchr("= \t", name[strlen(of)])) end += sprintf(end, "/%s", axis);
    }
    value += strspn(value, " \t");
    if (*value) snprintf(end, TEXT, "/%s=%s", of, value);
    for (int m = 0; orw_method_name(m); m++) orw_config_forget(config, ORW_FORMAT("run.%s", orw_method_name(m)), of);
    return orw_config_assign(config, origin, "sweep.over", after + 1);
}

orw_status orw_sweep_of_one_run(orw_config *config) {
    const char *method = text_of(config, "run.method");
    if (!orw_is_method(method) || !orw_config_has(config, "sweep.seeds") || orw_config_line_at(config, 0))
        return ORW_OK;
    ORW_CALL(clear_lists(config));
    ORW_CALL(orw_config_assign(config, "", ORW_FORMAT("sweep.%s", method), text_of(config, "run.alpha")));
    ORW_CALL(orw_config_assign(config, "", "sweep.seeds", text_of(config, "run.seed")));
    for (const orw_option *option = orw_run_options; option->key; option++)
        ORW_CALL(orw_config_assign(config, "", option->key, option->preset));
    return ORW_OK;
}

/* A method that --set adds has the axes of the file's [run.orw], as sweep.over holds for all methods. */
static orw_status inherit_axes(orw_config *config, const char *method) {
    const char *section = ORW_FORMAT("run.%s", method), *alphas = ORW_FORMAT("sweep.%s", method);
    if (!*text_of(config, alphas) || !orw_config_is_set(config, alphas) || orw_config_line_find(config, section, ""))
        return ORW_OK;
    for (int i = 0; orw_config_line_at(config, i); i++) {
        orw_config_line line = *orw_config_line_at(config, i);
        if (!line.in_file || strcmp(line.section, "run.orw") != 0 || !strchr(line.name, '.')) continue;
        line.section = section;
        ORW_CALL(orw_config_keep(config, line));
    }
    return ORW_OK;
}

orw_status orw_sweep_override(orw_config *config) {
    int i = 0;
    for (int m = 0; orw_method_name(m); m++) ORW_CALL(inherit_axes(config, orw_method_name(m)));
    while (orw_config_line_at(config, i)) i++;
    while (i-- > 0) { /* from the end, as lines go */
        const orw_config_line *line = orw_config_line_at(config, i);
        if (!line->in_file || !begins_with(line->section, "run.")) continue;
        const char *section = ORW_FORMAT("%s", line->section), *group = section + strlen("run.");
        const bool main = orw_is_method(group);
        const char *alphas = ORW_FORMAT("%s.%s", main ? "sweep" : "also", group);
        const bool listed = orw_config_has(config, alphas);
        if (!*line->name && orw_config_is_set(config, listed ? alphas : "sweep.beside") && !*text_of(config, alphas))
            orw_config_forget(config, section, NULL);
        else if (main && strchr(line->name, '.') && orw_config_is_set(config, "sweep.over"))
            orw_config_forget(config, section, ORW_FORMAT("%s", line->name));
        else if (listed && !main && !*line->name && orw_config_is_set(config, "variants.methods")) {
            ORW_CALL(put(config, section, "method", text_of(config, "variants.methods"), "variants.methods"));
            if (!*text_of(config, "variants.methods")) orw_config_forget(config, section, NULL);
        }
    }
    return ORW_OK;
}

bool orw_sweep_may_hide(const orw_config *config, const char *method) {
    const char *alphas = ORW_FORMAT("sweep.%s", method);
    return !orw_config_has(config, alphas) || orw_config_is_set(config, alphas) ||
           orw_config_is_set(config, "sweep.beside") || orw_config_is_set(config, "sweep.only");
}

/* ---------------------------------------------------------------- translation ----------------------------------- */

static orw_status put_axes(orw_config *groups, const char *section, const char *axes, const char *origin) {
    for (char *rest = *axes ? ORW_FORMAT("%s", axes) : NULL; rest;) {
        char *values = strsep(&rest, "/");
        const char *key = orw_text_trim(strsep(&values, "="));
        const orw_config_line *known = orw_config_line_find(groups, section, key);
        if (!values || !strchr(key, '.') || (known && !known->in_file))
            return orw_error(ORW_ERR_INPUT,
                             "%s: found '%s', expected section.name=value,value with / between, every key once", origin,
                             axes);
        ORW_CALL(put(groups, section, key, values, origin));
    }
    return ORW_OK;
}

/* A group for each method of a sweep. `origin` NULL: the main one, whose groups the file may have already. */
static orw_status put_sweep(orw_config *groups, const orw_config *sweep, const char *prefix, const char *origin) {
    int count = 0;
    for (int m = 0; orw_method_name(m); m++) {
        const char *method = orw_method_name(m), *section = ORW_FORMAT("%s%s", prefix, method);
        const char *key = ORW_FORMAT("sweep.%s", method);
        if (*text_of(sweep, key)) {
            ORW_CALL(put(groups, section, "method", method, origin ? origin : key));
            ORW_CALL(put(groups, section, "alpha", text_of(sweep, key), origin ? origin : key));
            if (origin) ORW_CALL(put(groups, section, "seed", text_of(sweep, "sweep.seeds"), origin));
            count++;
        }
        if (orw_config_line_find(groups, section, ""))
            ORW_CALL(put_axes(groups, section, text_of(sweep, "sweep.over"), origin ? origin : "sweep.over"));
    }
    return count || !origin ? ORW_OK : orw_error(ORW_ERR_INPUT, "%s: found no method, expected METHOD=ALPHAS", origin);
}

/* The words of `text`, "orw=0 tau=0,3", as sweep.orw=0 and sweep.tau=0,3. */
static orw_status read_words(orw_config *sweep, char *text, const char *origin) {
    ORW_CALL(clear_lists(sweep));
    for (char *rest, *values = strtok_r(text, " \t", &rest); values; values = strtok_r(NULL, " \t", &rest)) {
        const char *name = strsep(&values, "=");
        if (!values || strcmp(name, "beside") == 0 || strcmp(name, "only") == 0)
            return orw_error(ORW_ERR_INPUT,
                             "%s: found '%s', expected METHOD=ALPHAS, seeds=SEEDS or KEY=VALUES of fine-tuning", origin,
                             name);
        if (orw_config_line_find(sweep, "words", name))
            return orw_error(ORW_ERR_INPUT, "%s: found %s twice, expected all its values in one list, with commas",
                             origin, name);
        if (strcmp(name, "over") == 0 && *text_of(sweep, "sweep.over"))
            return orw_error(ORW_ERR_INPUT, "%s: found over= behind other keys of fine-tuning, expected it before them",
                             origin);
        ORW_CALL(put(sweep, "words", name, values, origin));
        ORW_CALL(orw_config_assign(sweep, origin, ORW_FORMAT("sweep.%s", name), values));
    }
    return ORW_OK;
}

/* The sweeps of sweep.beside or sweep.only: groups beside1-orw, beside2-raft. */
static orw_status put_sweeps(orw_config *groups, const char *key) {
    char all[TEXT], *rest;
    int number = 0;
    if (*strcpy(all, text_of(groups, key)) && !all[strspn(all, "| \t")])
        return orw_error(ORW_ERR_INPUT, "%s: found '%s', expected METHOD=ALPHAS", key, all);
    for (char *one = strtok_r(all, "|", &rest); one; one = strtok_r(NULL, "|", &rest)) {
        ORW_LOCAL(orw_config_destroy) orw_config *sweep = NULL;
        const char *origin = ORW_FORMAT("%s: '%s'", key, orw_text_trim(one));
        ORW_CALL(orw_config_derive(groups, (const char *const[]){NULL}, &sweep));
        ORW_CALL(read_words(sweep, one, origin));
        ORW_CALL(put_sweep(groups, sweep, ORW_FORMAT("run.%s%d-", key + strlen("sweep."), ++number), origin));
    }
    return ORW_OK;
}

static orw_status put_also(orw_config *groups, const char *group, const char *key, const char *value) {
    const char *section = ORW_FORMAT("run.%s", group), *alphas = ORW_FORMAT("also.%s", group);
    if (!*text_of(groups, alphas) || !*text_of(groups, "variants.methods")) return ORW_OK;
    ORW_CALL(put(groups, section, "alpha", text_of(groups, alphas), alphas));
    if (orw_config_line_find(groups, section, "method")) return ORW_OK;
    ORW_CALL(put(groups, section, "method", text_of(groups, "variants.methods"), "variants.methods"));
    return put(groups, section, key, value, alphas);
}

/* What also.rewards and `reward = others` mean: the readers of scenes that are not the experiment's reward. */
static const char *other_rewards(const orw_config *config) {
    const char *own = text_of(config, "reward");
    return strcmp(own, "alignment") == 0    ? "detection,preference"
           : strcmp(own, "detection") == 0  ? "alignment,preference"
           : strcmp(own, "preference") == 0 ? "alignment,detection"
                                            : "alignment,detection,preference";
}

orw_status orw_sweep_translate(const orw_config *config, orw_config *groups) {
    if (*text_of(config, "sweep.only")) return put_sweeps(groups, "sweep.only");
    for (int i = 0; orw_config_line_at(config, i); i++) {
        orw_config_line line = *orw_config_line_at(config, i);
        if (strcmp(line.name, "reward") == 0 && strcmp(line.value, "others") == 0) line.value = other_rewards(config);
        ORW_CALL(orw_config_keep(groups, line));
    }
    ORW_CALL(put_sweep(groups, config, "run.", NULL));
    ORW_CALL(put_sweeps(groups, "sweep.beside"));
    ORW_CALL(put_also(groups, "lora", "adapters", "true"));
    return put_also(groups, "rewards", "reward", other_rewards(config));
}
