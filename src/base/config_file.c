/* config_file.c - reads INI files: [section], name = value, comments. Indentation means nothing. */
#include "config.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "home.h"
#include "local.h"
#include "textfile.h"

enum { LONGEST_NAME = 197 }; /* bytes of a name, or of a section with its brackets */

typedef struct ini_state {
    orw_config *config;
    const char *path;
    char section[LONGEST_NAME];
    int number;    /* of the line at hand */
    char *value;   /* in that line, with the comment behind it */
    char *comment; /* or the line's end */
    bool is_parent, has_keys;
    bool has_parents_sections; /* those that the user names, which the file's first one of its own replaces */
} ini_state;

static orw_status read_file(orw_config *config, const char *path, bool is_parent);

__attribute__((format(printf, 2, 3))) static orw_status refuse(const ini_state *state, const char *format, ...) {
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    return orw_error(ORW_ERR_INPUT, "%s:%d: %s", state->path, state->number, text);
}

static bool is_well_formed(const char *text) {
    if (*text == '\0') return true;
    if (*text == '[') {
        const char *end = strchr(text, ']');
        return end && end > text + 1 && end[1] == '\0';
    }
    const char *equals = strchr(text, '=');
    return equals && equals > text;
}

/* Where the name in a well-formed line ends: at the first = or :. */
static size_t name_length(const char *text) {
    return *text == '[' ? strlen(text) : strcspn(text, "=:");
}

static bool is_inherited(const ini_state *state, const orw_config_line *line) {
    const size_t length = strlen(state->path);
    return strncmp(line->origin, state->path, length) != 0 || line->origin[length] != ':';
}

/* The parent's named sections go, with its lines about them, such as run.only. The file's own such lines stay. */
static void forget_parents_sections(ini_state *state) {
    orw_config *config = state->config;
    bool has_own = false;
    for (int i = config->line_count - 1; i >= 0; i--) {
        const orw_config_line *line = config->lines[i];
        if (!strchr(line->section, '.') && (*line->name ? !is_inherited(state, line) : has_own))
            has_own = true;
        else
            orw_config_remove_line(config, i);
    }
    state->has_parents_sections = false;
}

/* So that the file can give this key another value. */
static void forget_parents_line(const ini_state *state, const char *key) {
    for (int i = state->config->line_count - 1; i >= 0; i--) {
        const orw_config_line *line = state->config->lines[i];
        if (is_inherited(state, line) && strcmp(ORW_FORMAT("%s.%s", line->section, line->name), key) == 0)
            orw_config_remove_line(state->config, i);
    }
}

/* A section that the user names, [run.NAME], counts even without any keys. */
static orw_status begin_section(ini_state *state, const char *text) {
    orw_config *config = state->config;
    char key[256], origin[512];
    bool taken = false;
    snprintf(state->section, sizeof state->section, "%.*s", (int)strlen(text) - 2, text + 1);
    if (!strchr(text, '.') || !config->alias) return ORW_OK;
    if (state->has_parents_sections) forget_parents_sections(state);
    snprintf(key, sizeof key, "%s.", state->section);
    snprintf(origin, sizeof origin, "%s:%d", state->path, state->number);
    return config->alias(config->alias_context, config, origin, key, "", &taken);
}

/* `text` is a line without its comment. */
static orw_status check_line(const ini_state *state, const char *text) {
    if (!is_well_formed(text)) return refuse(state, "\"%.100s\": expected [section] or name = value", text);
    if (name_length(text) > LONGEST_NAME)
        return refuse(state, "\"%.40s...\": expected a name or [section] of at most %d bytes", text, LONGEST_NAME);
    return ORW_OK;
}

/* The quote that closes the value's first character, if only blanks part it from the comment; else NULL. */
static const char *final_quote(char *value, const char *comment) {
    const char *closing = *value == '"' || *value == '\'' ? orw_text_closing_quote(value) : NULL;
    if (!closing) return NULL;
    const char *after = closing + 1;
    while (orw_text_blank(after)) after += orw_text_blank(after);
    return after == comment ? closing : NULL;
}

/* What an alias takes has no declared type: it counts as a list if it looks like numbers, else as a text. */
static orw_option guess_option(const char *key, const char *value, const char *comment) {
    const bool numbers = value + strspn(value, "0123456789+-.eE, \t") >= comment;
    return (orw_option){.key = key, .type = numbers ? ORW_REALS : ORW_TEXT};
}

/* The value of the line at hand, without its comment and without quotes around the whole of it. */
static orw_status assign(ini_state *state, const setting *target, const char *origin, const char *key) {
    char *value = state->value;
    while (orw_text_blank(value)) value += orw_text_blank(value);
    const char *closing = final_quote(value, state->comment);
    const orw_option option = target ? *target->option : guess_option(key, value, state->comment);
    if (!closing) ORW_CALL(orw_config_check_comment(&option, origin, value, state->comment));
    *state->comment = '\0';
    value = orw_text_trim(value);
    if (!closing) return orw_config_assign(state->config, origin, key, value);
    ORW_LOCAL(orw_free) char *quoted = strdup(value);
    if (!quoted) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a line", origin);
    state->config->quoted = quoted;
    const orw_status status = orw_config_assign(state->config, origin, key, orw_text_unquote(value, closing));
    state->config->quoted = NULL;
    /* What is no list without its quotes is one word: "my file.txt". */
    return status != ORW_OK && option.type == ORW_WORDS ? orw_config_assign(state->config, origin, key, quoted)
                                                        : status;
}

const char *orw_config_quoted(const orw_config *config) {
    return config->quoted;
}

/* inherit = FILE, beside this one. One level deep, which also rules out circles. */
static orw_status inherit(ini_state *state) {
    if (state->is_parent)
        return refuse(state, "found inherit in a file that is inherited from, expected one level and no circle");
    if (state->has_keys) return refuse(state, "found inherit behind other keys, expected it once, as the first");
    *state->comment = '\0';
    const char *name = orw_home_expand(orw_text_item(orw_text_trim(state->value))), *slash = strrchr(state->path, '/');
    ORW_LOCAL(orw_free) char *path = NULL;
    if (asprintf(&path, "%.*s%s", slash && *name != '/' ? (int)(slash + 1 - state->path) : 0, state->path, name) < 0) {
        path = NULL;
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a line", state->path);
    }
    struct stat about;
    if (stat(path, &about) != 0 || !S_ISREG(about.st_mode))
        return refuse(state, "inherit: found no file '%.300s', expected a configuration", path);
    ORW_CALL(read_file(state->config, path, true));
    for (int i = 0; i < state->config->count; i++) state->config->settings[i].line = 0;
    state->has_parents_sections = true;
    return ORW_OK;
}

static orw_status take_key(ini_state *state, const char *name) {
    char key[2 * LONGEST_NAME + 2], origin[512];
    snprintf(key, sizeof key, "%s%s%s", state->section, *state->section ? "." : "", name);
    setting *target = orw_config_find(state->config, key);
    if (target && target->line) return refuse(state, "%s is given a second time, first in line %d", key, target->line);
    snprintf(origin, sizeof origin, "%s:%d", state->path, state->number);
    if (state->has_parents_sections) forget_parents_line(state, key);
    ORW_CALL(!target && strcmp(key, "inherit") == 0 ? inherit(state) : assign(state, target, origin, key));
    state->has_keys = true;
    if (target) target->line = state->number;
    return ORW_OK;
}

static orw_status read_line(ini_state *state, char *line) {
    state->number++;
    state->comment = orw_config_comment(line);
    ORW_LOCAL(orw_free) char *copy = strndup(line, (size_t)(state->comment - line));
    if (!copy) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a line", state->path);
    char *text = orw_text_trim(copy);
    ORW_CALL(check_line(state, text));
    if (*text == '\0') return ORW_OK;
    if (*text == '[') return begin_section(state, text);
    state->value = line + name_length(line) + 1;
    text[name_length(text)] = '\0';
    return take_key(state, orw_text_trim(text));
}

static orw_status read_file(orw_config *config, const char *path, bool is_parent) {
    enum { most_bytes = 16 << 20 };
    ORW_LOCAL(orw_free) char *text = NULL;
    FILE *file = fopen(path, "r");
    if (!file) return orw_error(ORW_ERR_INPUT, "%s: cannot open this configuration: %s", path, strerror(errno));
    const orw_status status = orw_text_read_stream(file, path, most_bytes, &text);
    fclose(file);
    ORW_CALL(status);
    ini_state state = {.config = config, .path = path, .is_parent = is_parent};
    for (int i = 0; i < config->count; i++) config->settings[i].line = 0;
    for (char *rest = text; rest;) ORW_CALL(read_line(&state, orw_text_trim(strsep(&rest, "\n"))));
    return ORW_OK;
}

orw_status orw_config_read(orw_config *config, const char *path) {
    return read_file(config, path, false);
}
