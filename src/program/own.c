/* own.c - an experiment that a configuration defines: its name, and what figures and report need to know of it. */
#include <math.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/textfile.h"
#include "frame.h"

#define DRIVERS "finetune|target_image|compression|steering|text_image|theory|sd3"
#define LETTERS "abcdefghijklmnopqrstuvwxyz"

const orw_option orw_own_options[] = {
    {"experiment.name", ORW_TEXT, "", "", 0, 0, NULL,
     "its folder in the results and its part of the report; empty: the driver's name", ORW_INCIDENTAL},
    {"experiment.driver", ORW_CHOICE, "", "finetune", 0, 0, DRIVERS,
     "the program that `orw run` starts, which decides the defaults, and in part which keys there are", ORW_INCIDENTAL},
    {"experiment.claims", ORW_TEXT, "", "", 0, 0, NULL,
     "what the report checks in an experiment of your own, with commas between: COLUMN rises, COLUMN falls, COLUMN "
     "above NUMBER, COLUMN below NUMBER",
     ORW_INCIDENTAL},
    {.key = NULL}};

static orw_status pass_over(const void *context, orw_config *config, const char *origin, const char *key,
                            const char *value, bool *taken) {
    (void)context, (void)config, (void)origin, (void)key, (void)value;
    *taken = true;
    return ORW_OK;
}

orw_status orw_program_of(const char *path, char driver[64]) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    char whole[ORW_PATH];
    FILE *plain = orw_open_plain(path); /* the driver reads it again, which a pipe does not allow */
    if (!plain) return ORW_ERR_INPUT;
    fclose(plain);
    ORW_CALL(orw_config_create(&config, (const orw_option *const[]){orw_own_options, NULL}));
    orw_config_set_alias(config, pass_over, NULL);
    const orw_status status = orw_config_read(config, path);
    snprintf(driver, 64, "%s", orw_config_text(config, "experiment.driver"));
    if (!orw_config_is_given(config, "experiment.driver") && realpath(path, whole)) {
        *strrchr(whole, '/') = '\0';
        if (orw_is_choice(DRIVERS, basename(whole))) snprintf(driver, 64, "%s", basename(whole));
    }
    return status;
}

static orw_status check_claims(const char *claims) {
    char copy[4096], verb[8], more;
    for (char *rest = *claims ? strcpy(copy, claims) : NULL; rest;) {
        const char *claim = strsep(&rest, ",");
        double bound;
        int end = 0;
        const int words = sscanf(claim, " %*[a-z0-9_] %7s %n%lf %c", verb, &end, &bound, &more);
        if (words == 1 && !claim[end] && orw_is_choice("rises|falls", verb)) continue;
        if (words == 2 && isfinite(bound) && !strpbrk(claim + end, "xX") && orw_is_choice("above|below", verb))
            continue;
        return orw_error(ORW_ERR_INPUT,
                         "experiment.claims: found '%s', expected a column of the table evaluation and "
                         "rises, falls, above NUMBER or below NUMBER",
                         claim + strspn(claim, " "));
    }
    return ORW_OK;
}

const char *orw_own_name(const orw_program *program) {
    const char *name = orw_config_text(program->config, "experiment.name");
    return *name ? name : program->name;
}

orw_status orw_own_settle(orw_program *program) {
    orw_config *config = program->config;
    const char *name = orw_own_name(program);
    const bool word = strchr(LETTERS, *name) && !name[strspn(name, LETTERS "0123456789_-")] && strlen(name) <= 64;
    if (strcmp(name, program->name) != 0 && (!word || orw_is_choice(DRIVERS "|figures|jobs|data|stamp", name)))
        return orw_error(ORW_ERR_INPUT, "experiment.name: found '%s', expected %s", name,
                         word ? "another name: the suite uses this one"
                              : "a lower-case letter and up to 63 more, or digits, _ and -");
    if (orw_is_choice(DRIVERS, program->name)) {
        if (orw_config_is_set(config, "experiment.driver") &&
            strcmp(orw_config_text(config, "experiment.driver"), program->name) != 0)
            return orw_error(ORW_ERR_INPUT,
                             "--set experiment.driver: %s is running already; expected the key in the file",
                             program->name);
        ORW_CALL(orw_config_assign(config, "", "experiment.driver", program->name));
    }
    ORW_CALL(orw_config_assign(config, "", "experiment.name", name));
    char claims[ORW_FORMATTED] = "";
    for (char *rest = ORW_FORMAT("%s", orw_config_text(config, "experiment.claims")); rest;) {
        char *claim = strsep(&rest, ",");
        orw_append(claims, sizeof claims, "%s%s", strpbrk(claim, "\"'") ? orw_text_item(claim) : claim,
                   rest ? "," : "");
    }
    ORW_CALL(orw_config_assign(config, "", "experiment.claims", claims));
    return check_claims(claims);
}

static bool is_array_task(const orw_program *program) {
    return program->shared && !program->stage;
}

/* Tasks of a job array leave what is there; nobody touches a file that has the text already. */
static orw_status write_text(const orw_program *program, const char *name, const char *text) {
    ORW_LOCAL(orw_free) char *old = NULL;
    const char *path = ORW_FORMAT("%s/%s", program->output, name);
    const bool stays =
        orw_text_read(path, 4 << 20, &old) == ORW_OK && (is_array_task(program) || strcmp(old, text) == 0);
    return stays ? ORW_OK : orw_replace_file(path, text, strlen(text));
}

/* NAME.KIND.tsv or NAME.KIND.csv beside NAME.conf; an empty path if there is neither. */
static orw_status find_table(const char *config_path, const char *kind, char path[ORW_FORMATTED]) {
    const char *dot = strrchr(basename(config_path), '.');
    const int stem = dot ? (int)(dot - config_path) : (int)strlen(config_path);
    const char *tsv = ORW_FORMAT("%.*s.%s.tsv", stem, config_path, kind);
    const char *csv = ORW_FORMAT("%.*s.%s.csv", stem, config_path, kind);
    const bool has_tsv = orw_file_exists(tsv), has_csv = orw_file_exists(csv);
    if (has_tsv && has_csv) return orw_error(ORW_ERR_INPUT, "%s: found beside %s, expected one of the two", csv, tsv);
    orw_format(path, "%s", has_tsv ? tsv : has_csv ? csv : "");
    return ORW_OK;
}

/* The results get a copy of the user's table, so that a report needs only their folder. */
static orw_status copy_table(const orw_program *program, const char *config_path, const char *kind) {
    ORW_LOCAL(orw_free) char *text = NULL;
    char path[ORW_FORMATTED];
    const char *copy = ORW_FORMAT("experiment.%s.tsv", kind);
    ORW_CALL(find_table(config_path, kind, path));
    if (!*path) {
        if (!is_array_task(program)) unlink(ORW_FORMAT("%s/%s", program->output, copy));
        return ORW_OK;
    }
    ORW_CALL(orw_text_read(path, 1 << 20, &text));
    return write_text(program, copy, text);
}

static bool is_copied(const orw_program *program, const char *config_path, const char *kind) {
    ORW_LOCAL(orw_free) char *text = NULL;
    ORW_LOCAL(orw_free) char *copied = NULL;
    char path[ORW_FORMATTED];
    const char *copy = ORW_FORMAT("%s/experiment.%s.tsv", program->output, kind);
    if (find_table(config_path, kind, path) != ORW_OK) return false;
    if (!*path) return !orw_file_exists(copy);
    return orw_text_read(path, 1 << 20, &text) == ORW_OK && orw_text_read(copy, 4 << 20, &copied) == ORW_OK &&
           strcmp(text, copied) == 0;
}

bool orw_own_tables_changed(const orw_program *program, const char *config_path) {
    return !(is_copied(program, config_path, "checks") && is_copied(program, config_path, "figures"));
}

orw_status orw_own_write(const orw_program *program, const char *config_path) {
    ORW_LOCAL(orw_free) char *page = NULL;
    ORW_CALL(copy_table(program, config_path, "checks"));
    ORW_CALL(copy_table(program, config_path, "figures"));
    const char *claims = orw_config_text(program->config, "experiment.claims");
    if (strcmp(orw_own_name(program), program->name) == 0) {
        if (*claims) orw_warn("experiment.claims does nothing: the experiment has no experiment.name of its own");
        return ORW_OK;
    }
    const char *path = ORW_FORMAT("%.*sREADME.md", (int)(basename(config_path) - config_path), config_path);
    if (orw_file_exists(path)) ORW_CALL(orw_text_read(path, 1 << 20, &page));
    if (page) ORW_CALL(write_text(program, "page.md", page));
    return write_text(program, "experiment.tsv", ORW_FORMAT("driver\t%s\nclaims\t%s\n", program->name, claims));
}
