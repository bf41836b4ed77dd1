/* parts.c - adds texts, files and imported modules to the parts of a reward. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "inside.h"
#include "reward/external.h"
#include "reward/imports.h"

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
