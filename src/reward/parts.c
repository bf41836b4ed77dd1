/* parts.c - adds parts to a reward's list, and compares two such lists. */
#include "parts.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "imports.h"
#include "outside.h"

static orw_status add_part(orw_parts *parts, const char *role, const char *digest, const char *name) {
    char *key = ORW_FORMAT(ORW_PART "%s", role);
    while (orw_dictionary_get(parts->version, key) && strlen(key) + 1 < ORW_FORMATTED) strcat(key, "'");
    for (char *c = key; *c; c++)
        if (*c == '\t' || *c == '\n') *c = ' ';
    return orw_dictionary_set(parts->version, key, "%.*s %.*s", ORW_PART_DIGEST, digest, (int)strcspn(name, "\n"),
                              name);
}

orw_status orw_parts_add_text(orw_parts *parts, const char *role, const char *text, const char *name) {
    return add_part(parts, role, ORW_FORMAT("%016" PRIx64, orw_digest(text, strlen(text), 0)), name);
}

static orw_status add_content(orw_parts *parts, const char *role, const char *path, const char *name) {
    char digest[ORW_SHA256_TEXT];
    ORW_CALL(orw_reward_digest_file(path, digest));
    return add_part(parts, role, digest, name);
}

orw_status orw_parts_add_file(orw_parts *parts, const char *role, const char *path) {
    return add_content(parts, role, path, path);
}

orw_status orw_parts_add_imports(orw_parts *parts, const char *path, bool script) {
    const int first = orw_dictionary_size(parts->files) + 1;
    ORW_CALL(orw_imports_add(parts->files, path, script));
    for (int i = first; i < orw_dictionary_size(parts->files); i++) {
        const char *file, *name;
        orw_dictionary_at(parts->files, i, &file, &name);
        ORW_CALL(add_content(parts, ORW_FORMAT("module %s", name), file, name));
    }
    return ORW_OK;
}

bool orw_is_python_source(const char *path) {
    char line[256] = "";
    const char *ending = strrchr(path, '.');
    if (ending && strcmp(ending, ".py") == 0) return true;
    FILE *file = fopen(path, "re");
    const bool script = file && fgets(line, sizeof line, file) && strncmp(line, "#!", 2) == 0 && strstr(line, "python");
    if (file) fclose(file);
    return script;
}

/* ---------------------------------------------------------------- parts that are found later -------------------- */

bool orw_part_has_role(const char *key, const char *role) {
    return strncmp(key, ORW_PART, strlen(ORW_PART)) == 0 && strncmp(key + strlen(ORW_PART), role, strlen(role)) == 0;
}

bool orw_part_is_written(const char *value) {
    return strncmp(value, ORW_WRITTEN " ", strlen(ORW_WRITTEN " ")) == 0;
}

orw_status orw_parts_complete(orw_dictionary *version, const orw_dictionary *from) {
    for (int i = 0; i < orw_dictionary_size(from); i++) {
        const char *key, *value;
        orw_dictionary_at(from, i, &key, &value);
        if (orw_part_has_role(key, "") && !orw_dictionary_get(version, key))
            ORW_CALL(orw_dictionary_set(version, key, "%s", value));
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- comparing ------------------------------------- */

static const char *name_of(const char *value) {
    const char *blank = strchr(value, ' ');
    return blank ? blank + 1 : value;
}

/* The same words for an interpreter may lead to another path on another node, or after a project has moved. */
static bool is_same(const char *key, const char *one, const char *other) {
    if (strcmp(key, ORW_PART "python.interpreter") == 0 && strcmp(name_of(one), name_of(other)) == 0) return true;
    return strncmp(one, other, ORW_PART_DIGEST) == 0 || orw_part_is_written(one) || orw_part_is_written(other);
}

/* The parts of `one` that `other` lacks or, unless they are `gone`, has with another digest. */
static bool name_differences(const orw_dictionary *one, const orw_dictionary *other, bool gone, char *text) {
    bool differ = false;
    for (int i = 0; i < orw_dictionary_size(one); i++) {
        const char *key, *value;
        orw_dictionary_at(one, i, &key, &value);
        const char *there = orw_dictionary_get(other, key);
        if (!orw_part_has_role(key, "") || (there && (gone || is_same(key, value, there)))) continue;
        if (!there && (orw_part_has_role(key, ORW_ROLE_READ) || orw_part_has_role(key, ORW_ROLE_VARIABLE))) continue;
        differ = true;
        if (text)
            orw_append(text, ORW_FORMATTED, "%s%s%s", *text ? ", " : "", name_of(value),
                       there  ? ""
                       : gone ? " (removed)"
                              : " (added)");
    }
    return differ;
}

bool orw_parts_differ(const orw_dictionary *before, const orw_dictionary *now, char *text) {
    const bool changed = name_differences(now, before, false, text);
    return name_differences(before, now, true, text) || changed;
}
