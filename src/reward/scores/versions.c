/* versions.c - versions of rewards, and rewards.txt. That file has a paragraph of lines "KEY TAB VALUE" for each
 * version, from `reward` to `use`. Paragraphs are only appended, since jobs may share the folder; the latest one
 * counts. Between them a reward's processes append "read TAB SCORES DIGEST PATH" for each file that they read, which
 * becomes a part of the versions with that key of scores. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "inside.h"

void orw_versions_clear(orw_versions *versions) {
    for (int i = 0; i < versions->count; i++) orw_dictionary_destroy(&versions->all[i]);
    free(versions->all);
    *versions = (orw_versions){0};
}

orw_status orw_versions_add(orw_versions *versions, const orw_dictionary *version) {
    orw_dictionary **all = reallocarray(versions->all, (size_t)versions->count + 1, sizeof *all);
    if (!all) return orw_error(ORW_ERR_SYSTEM, "no memory for a reward's versions");
    versions->all = all;
    ORW_CALL(orw_dictionary_create(&all[versions->count]));
    return orw_dictionary_add(all[versions->count++], version);
}

/* ---------------------------------------------------------------- comparing ------------------------------------- */

static const char *name_of(const char *value) {
    const char *blank = strchr(value, ' ');
    return blank ? blank + 1 : value;
}

/* The same words for an interpreter may lead to another path on another node, or after a project has moved. */
static bool is_same_part(const char *key, const char *one, const char *other) {
    if (strcmp(key, ORW_PART "python.interpreter") == 0 && strcmp(name_of(one), name_of(other)) == 0) return true;
    return strncmp(one, other, ORW_PART_DIGEST) == 0 || begins_with(one, ORW_WRITTEN " ") ||
           begins_with(other, ORW_WRITTEN " ");
}

/* The parts of `one` that `other` lacks or, unless they are `gone`, has with another digest. */
static bool name_differences(const orw_dictionary *one, const orw_dictionary *other, bool gone, char *text) {
    bool differ = false;
    for (int i = 0; i < orw_dictionary_size(one); i++) {
        const char *key, *value;
        orw_dictionary_at(one, i, &key, &value);
        const char *there = orw_dictionary_get(other, key);
        if (!begins_with(key, ORW_PART) || (there && (gone || is_same_part(key, value, there)))) continue;
        if (!there && (begins_with(key, ORW_PART ORW_ROLE_READ) || begins_with(key, ORW_PART ORW_ROLE_VARIABLE)))
            continue;
        differ = true;
        if (text)
            orw_append(text, ORW_FORMATTED, "%s%s%s", *text ? ", " : "", name_of(value),
                       there  ? ""
                       : gone ? " (removed)"
                              : " (added)");
    }
    return differ;
}

bool orw_versions_differ(const orw_dictionary *before, const orw_dictionary *now, char *text) {
    const bool changed = name_differences(now, before, false, text);
    return name_differences(before, now, true, text) || changed;
}

/* ---------------------------------------------------------------- the key of scores ----------------------------- */

static uint64_t add_text(uint64_t digest, const char *text) {
    return text ? orw_digest(text, strlen(text), digest) : digest;
}

/* What gives a design's numbers their meaning: the columns' names and categories, but no bounds or statistics. */
static uint64_t digest_meaning(const char *columns) {
    json_auto_t *json = columns ? json_loads(columns, 0, NULL) : NULL;
    const json_t *names = json_object_get(json, "names"), *types = json_object_get(json, "types");
    uint64_t digest = 0;
    for (size_t c = 0; c < json_array_size(names); c++) {
        const json_t *labels = json_object_get(json_array_get(types, c), "labels");
        digest = add_text(digest, json_string_value(json_array_get(names, c)));
        for (size_t k = 0; k < json_array_size(labels); k++)
            digest = add_text(digest, json_string_value(json_array_get(labels, k)));
    }
    return digest;
}

uint64_t orw_version_key(const char *scores, const char *columns) {
    return strtoull(scores, NULL, 16) ^ digest_meaning(columns);
}

/* On its first table, a version has the key that release 0.4.0 gave it. */
orw_status orw_version_complete(orw_dictionary *version, const orw_config *config, const char *columns) {
    const char *kind = orw_dictionary_get(version, "kind"), *interpreter = orw_config_raw(config, "python.interpreter");
    uint64_t key = add_text(add_text(add_text(0, interpreter), columns), kind);
    key = add_text(add_text(key, orw_dictionary_get(version, "identity")), orw_dictionary_get(version, "argument"));
    if (strcmp(kind, "python") == 0) ORW_CALL(orw_dictionary_set(version, "python.interpreter", "%s", interpreter));
    ORW_CALL(orw_dictionary_set(version, "reward.files", "%s", orw_config_raw(config, "reward.files")));
    return orw_dictionary_set(version, "scores", "%016" PRIx64, key ^ digest_meaning(columns));
}

/* ---------------------------------------------------------------- the file -------------------------------------- */

static bool is_whole(const orw_dictionary *version) {
    static const char *const keys[] = {"reward", "kind", "argument", "identity", "reward.files", "scores"};
    for (size_t k = 0; k < sizeof keys / sizeof *keys; k++)
        if (!orw_dictionary_get(version, keys[k])) return false;
    return orw_is_choice(ORW_USES, orw_dictionary_get(version, "use"));
}

static bool has_scores(const orw_dictionary *version, const char *scores) {
    return strcmp(orw_dictionary_get(version, "scores"), scores) == 0;
}

/* The first digest of a file counts, since the first scores were made with it. */
static orw_status add_read(orw_versions *versions, char *line) {
    const char *scores = strsep(&line, " "), *digest = strsep(&line, " ");
    for (int i = 0; line && i < versions->count; i++) {
        const char *key = ORW_FORMAT(ORW_PART ORW_ROLE_READ "%s", line);
        if (has_scores(versions->all[i], scores) &&
            (!orw_dictionary_get(versions->all[i], key) || strcmp(digest, ORW_WRITTEN) == 0))
            ORW_CALL(orw_dictionary_set(versions->all[i], key, "%.16s %s", digest, line));
    }
    return ORW_OK;
}

/* Copies the parts that `version` lacks. */
static orw_status add_missing_parts(orw_dictionary *version, const orw_dictionary *from) {
    for (int i = 0; i < orw_dictionary_size(from); i++) {
        const char *key, *value;
        orw_dictionary_at(from, i, &key, &value);
        if (begins_with(key, ORW_PART) && !orw_dictionary_get(version, key))
            ORW_CALL(orw_dictionary_set(version, key, "%s", value));
    }
    return ORW_OK;
}

/* The paragraphs of one version share the parts that were found between them. */
static orw_status add_paragraph(orw_versions *versions, orw_dictionary *version) {
    for (int i = 0; i < versions->count; i++) {
        orw_dictionary *earlier = versions->all[i];
        if (!has_scores(earlier, orw_dictionary_get(version, "scores")) || orw_versions_differ(earlier, version, NULL))
            continue;
        ORW_CALL(add_missing_parts(earlier, version));
        ORW_CALL(add_missing_parts(version, earlier));
    }
    return orw_versions_add(versions, version);
}

orw_status orw_versions_read(const char *path, orw_versions *versions) {
    ORW_LOCAL(orw_free) void *bytes = NULL;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *version = NULL;
    size_t count = 0;
    if (access(path, F_OK) != 0 && (errno == ENOENT || errno == ENOTDIR)) return ORW_OK;
    ORW_CALL(orw_read_file(path, &bytes, &count));
    ORW_CALL(orw_dictionary_create(&version));
    ORW_LOCAL(orw_free) char *text = strndup(count ? bytes : "", count);
    if (!text) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to read it", path);
    for (char *rest = text, *value; (value = strsep(&rest, "\n"));) {
        const char *key = strsep(&value, "\t");
        if (!value || strcmp(key, "reward") == 0) orw_dictionary_clear(version);
        if (value && strcmp(key, "read") == 0)
            ORW_CALL(add_read(versions, value));
        else if (value)
            ORW_CALL(orw_dictionary_set(version, key, "%s", value));
        if (value && strcmp(key, "use") == 0 && is_whole(version)) ORW_CALL(add_paragraph(versions, version));
    }
    return ORW_OK;
}

/* The first newline also ends a line that a kill has torn. */
static void print_version(FILE *out, const orw_dictionary *version) {
    fprintf(out, "\nreward\t%s\n", orw_dictionary_get(version, "reward"));
    for (int i = 0; i < orw_dictionary_size(version); i++) {
        const char *key, *value;
        orw_dictionary_at(version, i, &key, &value);
        if (!orw_is_choice("reward|use", key)) fprintf(out, "%s\t%s\n", key, value);
    }
    fprintf(out, "use\t%s\n", orw_dictionary_get(version, "use"));
}

orw_status orw_versions_append(const char *path, const orw_dictionary *version) {
    ORW_LOCAL(orw_free) char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    if (out) print_version(out, version);
    if (!out || fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to write it", path);
    const int file = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0666);
    const bool written = file >= 0 && write(file, text, size) == (ssize_t)size && fsync(file) == 0;
    if (file >= 0 && close(file) == 0 && written) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: cannot be written: %s", path, strerror(errno));
}
