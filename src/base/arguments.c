/* arguments.c - not on getopt_long, which takes abbreviations that a new option would break, and has global state. */
#include "arguments.h"

#include <errno.h>
#include <stdlib.h>

#include "home.h"
#include "local.h"
#include "named.h"
#include "text.h"

static orw_status refuse_unknown(const char *name, const orw_cli_option *options) {
    const char *nearest = "--help";
    for (; options->name; options++)
        if (begins_with(options->name, "--") &&
            orw_edit_distance(name, options->name) < orw_edit_distance(name, nearest))
            nearest = options->name;
    return orw_error(ORW_ERR_INPUT, "unknown option '%s', the nearest one is '%s'", name, nearest);
}

static orw_status read_int(const char *text, const orw_cli_option *option) {
    char *end;
    errno = 0;
    long value = strtol(text, &end, 10);
    if (end == text || *end || errno || value < option->minimum || value > option->maximum)
        return orw_error(ORW_ERR_INPUT, "%s: '%s', expected an integer from %d to %d", option->name, text,
                         option->minimum, option->maximum);
    *(int *)option->value = (int)value;
    return ORW_OK;
}

static orw_status add_text(orw_cli_texts *texts, const char *text, const char *name) {
    if (texts->count == ORW_CLI_MOST_TEXTS)
        return orw_error(ORW_ERR_INPUT, "%s %s: given for the %dth time, expected at most %d", name, text,
                         texts->count + 1, ORW_CLI_MOST_TEXTS);
    texts->texts[texts->count++] = text;
    return ORW_OK;
}

orw_status orw_cli_model(const char **word) {
    static orw_dictionary *paths;
    char path[ORW_OUTPUT];
    if (!paths) ORW_CALL(orw_dictionary_create(&paths));
    if (!orw_dictionary_get(paths, *word)) {
        ORW_CALL(orw_model_locate(*word, path));
        if (strcmp(path, *word) == 0) return ORW_OK;
        ORW_CALL(orw_dictionary_set(paths, *word, "%s", path));
    }
    *word = orw_dictionary_get(paths, *word);
    return ORW_OK;
}

/* The option at argv[*i], --NAME VALUE or --NAME=VALUE; *i moves over its value. */
static orw_status read_option(int argc, char **argv, int *i, const orw_cli_option *options) {
    const orw_cli_option *option = options;
    const char *word = argv[*i], *equals = begins_with(word, "--") ? strchr(word, '=') : NULL;
    const size_t length = equals ? (size_t)(equals - word) : strlen(word);
    while (option->name && (strncmp(option->name, word, length) != 0 || option->name[length])) option++;
    if (!option->name) return refuse_unknown(ORW_FORMAT("%.*s", (int)length, word), options);
    if (option->type == ORW_CLI_SWITCH) {
        if (equals) return orw_error(ORW_ERR_INPUT, "%s: '%s' found, expected no value", option->name, equals + 1);
        *(bool *)option->value = true;
        return ORW_OK;
    }
    if (!equals && ++*i >= argc) return orw_error(ORW_ERR_INPUT, "%s: expected a value after it", option->name);
    const char *value = equals ? equals + 1 : argv[*i];
    if (option->type == ORW_CLI_INT) return read_int(value, option);
    if (option->type == ORW_CLI_TEXTS) return add_text(option->value, value, option->name);
    *(const char **)option->value = orw_home_expand(value);
    return option->type == ORW_CLI_MODEL ? orw_cli_model(option->value) : ORW_OK;
}

orw_status orw_cli_parse(int argc, char **argv, const orw_cli_option *options, orw_cli_operands *operands) {
    char mistake[ORW_FORMATTED] = "";
    bool only_operands = false;
    for (int i = 1; i < argc; i++) {
        if (!only_operands && strcmp(argv[i], "--") == 0)
            only_operands = true;
        else if (only_operands || argv[i][0] != '-' || !argv[i][1])
            operands->words[operands->count++] = (char *)orw_home_expand(argv[i]);
        else if (read_option(argc, argv, &i, options) != ORW_OK && !*mistake)
            orw_format(mistake, "%s", orw_error_text());
    }
    return *mistake ? orw_error(ORW_ERR_INPUT, "%s", mistake) : ORW_OK;
}
