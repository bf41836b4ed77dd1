/* config_comment.c - where a value of a configuration file ends and its comment begins.
 *
 * A comment begins at ; or # after a blank, outside quotes. Whoever writes `folder:photos #2` or `0 ; 0.3` means none:
 * where that is all but certain the line is refused, where it is possible there is a warning. */
#include "config.h"

#include <ctype.h>
#include <string.h>
#include <unistd.h>

#include "textfile.h"

static bool is_mark(char c) {
    return c == ';' || c == '#';
}

/* The end of the quoted word that begins at `at`, or NULL: apostrophes within words quote nothing. */
static char *end_of_quoted(const char *line, char *at) {
    if ((*at != '"' && *at != '\'') || at == line || !strchr(" \t=:(,[", at[-1])) return NULL;
    char *closing = orw_text_closing_quote(at);
    return closing && !isalnum((unsigned char)closing[1]) ? closing : NULL;
}

char *orw_config_comment(char *line) {
    char *at = line;
    if (is_mark(*at)) return at;
    for (; *at; at++) {
        const int blank = orw_text_blank(at);
        if (blank && is_mark(at[blank])) return at + blank;
        char *closing = end_of_quoted(line, at);
        if (closing) at = closing;
    }
    return at;
}

bool orw_config_needs_quotes(const char *value) {
    if (is_mark(*value) || *value == '"' || *value == '\'') return true;
    for (const char *at = value; *at; at++) {
        const int blank = orw_text_blank(at);
        if (blank && (at == value || !at[blank] || is_mark(at[blank]))) return true;
    }
    return false;
}

bool orw_config_quote(const char *value, char *quoted, size_t capacity) {
    size_t used = 0;
    quoted[used++] = '"';
    for (; *value && used + 4 <= capacity; value++) {
        if (*value == '"') quoted[used++] = '"';
        quoted[used++] = *value;
    }
    strcpy(quoted + used, "\"");
    return !*value;
}

/* Is there a file whose name begins in the value and reaches into the comment? */
static bool cuts_a_path(const char *value, const char *comment) {
    enum { longest = 255 }; /* of one name in a path */
    char path[ORW_CONFIG_LINE];
    const size_t reach = strnlen(comment, longest);
    int tries = 1000;
    for (const char *start = value; start < comment; start++) {
        if (start > value && !strchr(":,= ", start[-1])) continue;
        for (const char *end = comment + 1; end <= comment + reach; end++) {
            if (!strchr("/:, \t", *end)) continue;
            if (tries-- == 0) return false;
            snprintf(path, sizeof path, "%.*s", (int)(end - start), start);
            if (access(path, F_OK) == 0) return true;
        }
    }
    return false;
}

/* Has `text`, up to a further comment, a digit and nothing but `allowed`? */
static bool is_numeric(const char *text, const char *allowed) {
    const size_t length = strspn(text, allowed);
    return strcspn(text, "0123456789") < length && (!text[length] || text[length] == '#');
}

orw_status orw_config_check_comment(const orw_option *option, const char *origin, const char *value,
                                    const char *comment) {
    if (!*comment || comment - value < 2) return ORW_OK;
    const bool close = comment[-1] == ' ' && !isblank((unsigned char)comment[-2]);
    const bool text = option->type == ORW_TEXT;
    bool certain = false, possible = false;
    if (text) {
        const bool argument = memchr(value, ':', (size_t)(comment - value)) != NULL; /* of folder:, command: .. */
        certain = cuts_a_path(value, comment) ||
                  (close && argument && comment[1] != ' ' && is_numeric(comment + 1, "0123456789abcdefABCDEF"));
        possible = close && comment[1] && (*comment == ';' || comment[1] != ' ' || argument);
    } else if (option->type == ORW_INTS || option->type == ORW_REALS) {
        possible = *comment == ';' && is_numeric(comment, "0123456789+-.eE,; \t");
        certain = possible && close;
    } else if (option->type == ORW_WORDS) {
        possible = close && *comment == ';' && comment[1];
    }
    const char *remedy = text ? "put the value in quotes" : "commas part a list, # begins a comment";
    if (certain)
        return orw_error(ORW_ERR_INPUT, "%s: %s = %.200s: '%.60s' may be a comment or belong to the value: %s", origin,
                         option->key, value, comment, remedy);
    if (possible)
        orw_warn("%s: %s: what follows ' %c' is taken for a comment; to leave no doubt: %s", origin, option->key,
                 *comment, remedy);
    return ORW_OK;
}
