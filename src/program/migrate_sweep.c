/* migrate_sweep.c - the sections [sweep], [also] and [variants], which configurations had up to version 0.5.0.
 * sweep.METHOD lists the alphas of the group [run.METHOD], and sweep.seeds is run.seeds. The other keys have no meaning
 * any more, and pass only as a printed or stored configuration has them. */
#include "frame.h"

static const char waiting[] = "sweep"; /* the section of a file's lines, until it is known what file that is */

static orw_status set_alphas(orw_config *config, const char *method, orw_config_line line) {
    const char *section = ORW_FORMAT("run.%s", method);
    if (!*line.value) {
        if (!line.in_file) orw_config_forget(config, section, NULL);
        return ORW_OK;
    }
    ORW_CALL(orw_config_keep(config, (orw_config_line){section, "method", method, line.origin, line.in_file}));
    return orw_config_keep(config, (orw_config_line){section, "alpha", line.value, line.origin, line.in_file});
}

/* The line's name is the whole key. */
static orw_status migrate_line(orw_config *config, orw_config_line line) {
    const char *name = strchr(line.name, '.') + 1;
    if (begins_with(line.name, "sweep.") && orw_is_method(name)) return set_alphas(config, name, line);
    if (line.in_file && strcmp(line.value, strcmp(line.name, "variants.methods") == 0 ? "orw" : "") == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: found %s, which is no key; expected a group [run.NAME] with a method and lists of any keys, "
                     "as in --set run.NAME.method=orw --set run.NAME.weight.tau=1,3",
                     line.origin, line.name);
}

orw_status orw_migrate_sweep_key(orw_config *config, const char *origin, const char *key, const char *value,
                                 bool *taken) {
    const orw_config_line line = {waiting, key, value, origin, strcmp(origin, "--set") != 0};
    *taken = strchr(key, '.') && orw_choice_of("sweep|also|variants", key, strcspn(key, ".")) >= 0;
    if (!*taken) return ORW_OK;
    if (strcmp(key, "sweep.seeds") == 0) return orw_config_assign(config, origin, "run.seeds", value);
    return line.in_file ? orw_config_keep(config, line) : migrate_line(config, line);
}

/* The stored configuration of a run names that run, but has the [sweep] of the whole experiment. */
orw_status orw_migrate_sweep(orw_config *config) {
    const orw_config_line *line;
    if (!orw_config_line_find(config, waiting, "")) return ORW_OK;
    const bool stored = orw_is_method(orw_config_raw(config, "run.method"));
    for (int i = 0; !stored && (line = orw_config_line_at(config, i)); i++)
        if (*line->name && strcmp(line->section, waiting) == 0) ORW_CALL(migrate_line(config, *line));
    orw_config_forget(config, waiting, NULL);
    return ORW_OK;
}
