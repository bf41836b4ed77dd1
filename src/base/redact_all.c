/* redact_all.c - redacts a whole provenance, with the names that a run has got from the values of its keys. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "redact.h"
#include "textfile.h"

#define SIGNS "abcdefghijklmnopqrstuvwxyz0123456789_-."

static unsigned short_digest(const char *value) {
    return (unsigned)(orw_digest(value, strlen(value), 0) & 0xffffff);
}

char *orw_label_word(char word[ORW_FORMATTED], const char *value) {
    enum { LONGEST = 63, END = 24 };
    const size_t length = strlen(value);
    const bool whole = length <= LONGEST && !value[strspn(value, SIGNS " ,:/+")];
    orw_format(word, "%s", whole || length < END ? value : value + length - END);
    for (char *c = word; *c; c++) {
        *c = (char)tolower((unsigned char)*c);
        if (!strchr(SIGNS, *c) || (*c == '-' && (!c[1] || c[1] == '-'))) *c = '_';
    }
    if (!whole) orw_append(word, ORW_FORMATTED, "_%06x", short_digest(value));
    return word;
}

/* What stands before "run." in a key: "", or the words of an export. NULL: it is no key of a run. */
static const char *prefix_of(const char *key, char prefix[ORW_FORMATTED]) {
    const char *at = strncmp(key, "run.", 4) == 0 ? key : strstr(key, ".run.");
    return at ? orw_format(prefix, "%.*s", (int)(at - key) + (at > key), key) : NULL;
}

static orw_status rename_run(orw_dictionary *texts, const char *prefix, const char *key, const char *value) {
    static const char *const names[] = {"name", "setting", "reference", "pretrained"};
    char secret[ORW_FORMATTED], shown[ORW_FORMATTED];
    if (strlen(value) >= ORW_FORMATTED || strcmp(ORW_REDACTED(key, value), value) == 0) return ORW_OK;
    orw_label_word(secret, value);
    orw_label_word(shown, ORW_REDACTED(key, value));
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        const char *own = ORW_FORMAT("%srun.%s", prefix, names[i]), *name = orw_dictionary_get(texts, own);
        const char *at = name ? strstr(name, secret) : NULL;
        if (!at) continue;
        ORW_CALL(orw_dictionary_set(texts, own, "%.*s%s_%06x%s", (int)(at - name), name, shown, short_digest(value),
                                    at + strlen(secret)));
        if (i == 0) ORW_CALL(orw_dictionary_set(texts, ORW_FORMAT("%srun.renamed", prefix), "true"));
    }
    return ORW_OK;
}

/* The evaluation of a base model by release 0.5.0 has its group's keys only there. */
static orw_status rename_by_configuration(orw_dictionary *texts, const char *configuration) {
    const char *section = "";
    for (const char *line = configuration; line; line = strchr(line, '\n')) {
        line += *line == '\n';
        if (*line == '[') section = line + 1;
        const int name = (int)strcspn(line, " \n"), length = (int)strcspn(line, "\n");
        if (strncmp(line + name, " = ", 3) != 0) continue;
        const char *key = ORW_FORMAT("%.*s.%.*s", (int)strcspn(section, "]"), section, name, line);
        ORW_CALL(rename_run(texts, "", key, orw_text_item(ORW_FORMAT("%.*s", length - name - 3, line + name + 3))));
    }
    return ORW_OK;
}

static orw_status fill(const orw_dictionary *texts, orw_dictionary *copy) {
    const char *key, *value;
    char prefix[ORW_FORMATTED];
    for (int i = 0; i < orw_dictionary_size(texts); i++) {
        orw_dictionary_at(texts, i, &key, &value);
        ORW_LOCAL(orw_free) char *redacted = orw_redact(key, value);
        if (!redacted) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", key);
        ORW_CALL(orw_dictionary_set(copy, key, "%s", redacted));
    }
    for (int i = 0; i < orw_dictionary_size(texts); i++) {
        orw_dictionary_at(texts, i, &key, &value);
        if (prefix_of(key, prefix)) ORW_CALL(rename_run(copy, prefix, key, value));
    }
    return rename_by_configuration(copy, orw_dictionary_get(texts, "configuration"));
}

orw_status orw_redact_all(const orw_dictionary *texts, orw_dictionary **copy) {
    ORW_CALL(orw_dictionary_create(copy));
    const orw_status status = fill(texts, *copy);
    if (status != ORW_OK) orw_dictionary_destroy(copy);
    return status;
}
