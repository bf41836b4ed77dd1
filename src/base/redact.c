/* redact.c - takes folders and the arguments of commands out of the values of keys. */
#include "redact.h"

#include <stdlib.h>
#include <string.h>

#include "text.h"
#include "textfile.h"

#define LOWER "abcdefghijklmnopqrstuvwxyz0123456789_"
enum { DIGEST = 16 }; /* characters */

/* A key is known by its end, since provenances and exports put their own words before it. */
static bool is_among(const char *names, const char *key) {
    for (const char *end = key; end; end = strchr(end, '.')) {
        end += *end == '.';
        if (orw_is_choice(names, end)) return true;
    }
    return false;
}

/* Ends `text` at the first `separator` outside of quotes, as a command has them. Returns the rest, or NULL. */
static char *cut(char *text, const char *separator) {
    for (char quote = 0; *text; text++) {
        if (!quote && begins_with(text, separator)) {
            *text = '\0';
            return text + strlen(separator);
        }
        if (quote ? *text == quote : *text == '\'' || *text == '"') quote = quote ? 0 : *text;
    }
    return NULL;
}

static void remove_quotes(char *text) {
    char *to = text;
    for (char quote = 0; *text; text++)
        if (quote ? *text == quote : *text == '\'' || *text == '"')
            quote = quote ? 0 : *text;
        else
            *to++ = *text;
    *to = '\0';
}

/* ---------------------------------------------------------------- paths and commands ---------------------------- */

/* Of the first `length` characters, where "base/" and "base/." name the folder base. */
static void print_name(FILE *out, const char *path, size_t length) {
    while (length > 1 && (path[length - 1] == '/' || strncmp(path + length - 2, "/.", 2) == 0)) length--;
    const char *slash = memrchr(path, '/', length), *name = slash ? slash + 1 : path;
    fprintf(out, "%.*s", (int)(path + length - name), name);
}

/* The characters of "folder:" or the like at the start. */
static size_t kind_length(const char *value) {
    const size_t length = strspn(value, LOWER);
    return length && value[length] == ':' ? length + 1 : 0;
}

/* [KIND:]PATH, hdf5:PATH:/SET, or words before an absolute path. A folder's name may have any sign in it, so of
 * several paths only the last one's name stays. */
static void print_path(FILE *out, const char *value) {
    const char *first = strchr(value, '/'), *path = value + kind_length(value);
    if (first && first > value && first[-1] == ' ') path = first;
    const char *set = begins_with(value, "hdf5:") ? strstr(path, ":/") : NULL;
    fprintf(out, "%.*s", (int)(path - value), value);
    print_name(out, path, set ? (size_t)(set - path) : strlen(path));
    fputs(set ? set : "", out);
}

/* A file's name, in quotes where it would otherwise be read as more than one word. */
static void print_word(FILE *out, const char *path) {
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    const char *quote = strchr(name, '"') ? "'" : strpbrk(name, " \t'") ? "\"" : "";
    fprintf(out, "%s%s%s", quote, name, quote);
}

static void print_program(FILE *out, char *command) {
    command += strspn(command, " \t");
    cut(command, " ");
    cut(command, "\t");
    remove_quotes(command);
    print_word(out, command);
}

/* Of the list in scores_kept_through, where any other item may be a word of a command. */
static void print_sources(FILE *out, char *list) {
    for (char *item, *rest = list; (item = strsep(&rest, ","));) {
        const char *ending = strrchr(item, '.');
        const bool source = ending && begins_with(ending, ".py") && (!ending[3] || begins_with(ending + 3, " ("));
        item += strspn(item, " ");
        if (source) print_name(out, item, strlen(item));
        fprintf(out, "%s%s", source ? "" : "another part", rest ? ", " : "");
    }
}

/* In the JSON that diffusers has saved, the folder that the model was once loaded from. */
static void print_json(FILE *out, const char *json) {
    static const char key[] = "\"_name_or_path\"";
    const char *found = strstr(json, key), *opening = found ? strchr(found + strlen(key), '"') : NULL;
    if (opening && found + strlen(key) + strspn(found + strlen(key), ": \t\r\n") == opening) {
        const char *name = opening + 1, *end = name;
        for (; *end && *end != '"'; end++) {
            const bool separator = *end == '/' || begins_with(end, "\\\\");
            end += *end == '\\' && end[1];
            if (separator && end[1] != '"') name = end + 1;
        }
        fprintf(out, "%.*s", (int)(opening + 1 - json), json);
        json = name;
    }
    fputs(json, out);
}

/* ---------------------------------------------------------------- rewards --------------------------------------- */

static void print_argument(FILE *out, bool command, char *argument) {
    if (command) {
        print_program(out, argument);
    } else if (strchr(argument, '/')) {
        remove_quotes(argument);
        print_word(out, argument);
    } else {
        fputs(argument, out);
    }
}

/* What stands before a colon are names and weights. The argument behind it ends at `separator`, or with the quotes
 * around an item of a list. */
static void print_rewards(FILE *out, char *text, const char *separator) {
    for (char *colon; text && (colon = strchr(text, ':'));) {
        char *name = colon, *rest;
        while (name > text && strchr(LOWER, name[-1])) name--;
        if (name > text && strchr("\"'", name[-1])) {
            char *closing = orw_text_closing_quote(name - 1);
            fprintf(out, "%.*s", (int)(name - 1 - text), text);
            rest = closing ? strchr(closing, ',') : NULL;
            rest = rest ? rest + 1 + strspn(rest + 1, " ") : NULL;
            text = name = closing ? orw_text_unquote(name - 1, closing) : name;
            colon = strchr(text, ':');
        } else {
            rest = cut(colon, separator);
        }
        fprintf(out, "%.*s", (int)(colon + 1 - text), text);
        print_argument(out, begins_with(name, "command:"), colon + 1);
        fputs(rest ? separator : "", out);
        text = rest;
    }
    fputs(text ? text : "", out);
}

/* ---------------------------------------------------------------- values ---------------------------------------- */

static bool is_path(const char *key, const char *value) {
    static const char paths[] = "init|data.set|data.test|directory|start|teacher|guide|cache|model|probe|files|file|"
                                "decoder|sd3.prompts|sd3.text|import.adapters|conditioned|flags";
    static const char words[] = "text|prompt|prompts|against|classes|shown|class|columns|drop|fix|types|scores";
    if (is_among(paths, key) || strcmp(key, "prompts") == 0) return true;
    if (is_among(words, key) || begins_with(key, "prompt.")) return false;
    const char *path = value + kind_length(value);
    return (*path == '/' && path[1] != '/') || begins_with(path, "~/"); /* two slashes begin an address */
}

/* These functions may overwrite the value. */
static void print_setting(FILE *out, const char *key, char *value) {
    if (is_among("reward", key))
        print_rewards(out, value, " + ");
    else if (is_among("evaluate.rewards", key))
        print_rewards(out, value, ", ");
    else if (is_among("interpreter", key))
        print_program(out, value);
    else if (is_path(key, value))
        print_path(out, value);
    else
        fputs(value, out);
}

typedef void printer(FILE *out, const char *key, char *value);

/* What `print` prints of a copy of the value. The caller frees; NULL: no memory. */
static char *printed(printer *print, const char *key, const char *value) {
    char *copy = strdup(value), *text = NULL;
    size_t size;
    FILE *out = copy ? open_memstream(&text, &size) : NULL;
    if (out) print(out, key, copy);
    free(copy);
    if (out && fclose(out) == 0) return text;
    free(text);
    return NULL;
}

/* A value that is only a name and a digest already stays as it is. */
static void print_with_digest(FILE *out, const char *key, char *value) {
    char digest[ORW_SHA256_TEXT] = "", *mark = strrchr(value, '[');
    const bool marked = mark && mark > value && mark[-1] == ' ' && strspn(mark + 1, "0123456789abcdef") == DIGEST &&
                        strcmp(mark + 1 + DIGEST, "]") == 0;
    ORW_LOCAL(orw_free) char *bare = strndup(value, marked ? (size_t)(mark - 1 - value) : strlen(value));
    const char *plain = bare && *bare == '"' ? orw_text_item(bare) : bare;
    ORW_LOCAL(orw_free) char *name = plain ? printed(print_setting, key, plain) : NULL;
    if (name && strcmp(name, plain) == 0) {
        fputs(value, out);
    } else {
        orw_sha256_bytes(value, strlen(value), digest);
        fprintf(out, "%s [%.*s]", name ? name : "", DIGEST, digest);
    }
}

/* The characters of "KEY = " at the start, or 0. */
static size_t key_length(const char *text) {
    const size_t length = strspn(text, LOWER ".");
    return length && begins_with(text + length, " = ") ? length + 3 : 0;
}

/* Lines "KEY = VALUE", which may stand under "[SECTION]". */
static void print_lines(FILE *out, char *text) {
    const char *section = "";
    for (char *line; (line = strsep(&text, "\n"));) {
        const size_t length = key_length(line);
        if (*line == '[') section = line + 1;
        fprintf(out, "%.*s", length ? (int)length : (int)strlen(line), line);
        if (length)
            print_with_digest(out, ORW_FORMAT("%.*s.%.*s", (int)strcspn(section, "]"), section, (int)length - 3, line),
                              line + length);
        fputs(text ? "\n" : "", out);
    }
}

/* "KEY = BEFORE, now AFTER; KEY = .." */
static void print_change(FILE *out, char *text) {
    for (char *rest; text; text = rest) {
        const size_t length = key_length(text);
        const char *key = ORW_FORMAT("%.*s", length ? (int)length - 3 : 0, text);
        for (rest = cut(text, "; "); rest && !key_length(rest); rest = cut(rest, "; ")) rest[-2] = ';';
        char *after = cut(text + length, ", now ");
        fprintf(out, "%.*s", (int)length, text);
        print_setting(out, key, text + length);
        fputs(after ? ", now " : "", out);
        if (after) print_setting(out, key, after);
        fputs(rest ? "; " : "", out);
    }
}

/* Lines "at round N: CHANGE". */
static void print_changes(FILE *out, char *text) {
    for (char *line; (line = strsep(&text, "\n"));) {
        char *colon = strstr(line, ": "), *change = colon ? colon + 2 : line;
        fprintf(out, "%.*s", (int)(change - line), line);
        print_change(out, change);
        fputs(text ? "\n" : "", out);
    }
}

static void print_value(FILE *out, const char *key, char *value) {
    if (is_among("identity|configuration", key))
        print_lines(out, value);
    else if (is_among("changes", key))
        print_changes(out, value);
    else if (is_among("scores_kept_through", key))
        print_sources(out, value);
    else if (is_among("about.pipeline|about.scheduler", key))
        print_json(out, value);
    else
        print_setting(out, key, value);
}

char *orw_redact(const char *key, const char *value) {
    return printed(print_value, key, value);
}

char *orw_redact_into(char text[ORW_FORMATTED], const char *key, const char *value) {
    ORW_LOCAL(orw_free) char *redacted = orw_redact(key, value);
    return orw_format(text, "%s", redacted ? redacted : "");
}
