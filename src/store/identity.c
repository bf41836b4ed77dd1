/* identity.c - the identity of a result or a checkpoint, and what differs between two identities. */
#include "identity.h"
#include "base/config_defaults.h"
#include "base/local.h"
#include "base/redact.h"
#include "h5.h"
#include "migrate_identity.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    LINE = 4352,      /* of a configuration: its names and values are shorter */
    LONGEST = 1 << 24 /* bytes of a whole identity */
};

/* The line of `text` that starts at *at, without its end; *at moves on. */
static bool next_line(const char **at, char *line, size_t capacity) {
    if (!**at) return false;
    size_t length = strcspn(*at, "\n");
    snprintf(line, capacity, "%.*s", (int)length, *at);
    *at += length + ((*at)[length] == '\n');
    return true;
}

/* The next key of a text with its value, whatever section it stands in. */
typedef struct entry {
    char section[128], key[256], value[LINE];
} entry;

static bool next_entry(const char **at, entry *found) {
    char line[LINE];
    while (next_line(at, line, sizeof line)) {
        int rest = 0;
        if (sscanf(line, " [%127[^]]]", found->section) == 1) continue;
        if (sscanf(line, " %255[^= ] =%n", found->key, &rest) != 1 || rest == 0) continue;
        while (line[rest] == ' ') rest++;
        snprintf(found->value, sizeof found->value, "%s", line + rest);
        return true;
    }
    return false;
}

static bool same_key(const entry *a, const entry *b) {
    return strcmp(a->section, b->section) == 0 && strcmp(a->key, b->key) == 0;
}

/* A key may stand twice, as a setting and as what was made of it: `before` others of it are passed by. */
static bool lookup(const char *text, const entry *wanted, int before, char *value, size_t capacity) {
    entry here = {.section = ""};
    while (next_entry(&text, &here))
        if (same_key(&here, wanted) && before-- == 0) {
            snprintf(value, capacity, "%s", here.value);
            return true;
        }
    return false;
}

/* How often the key stands in the text before `end`. */
static int count_before(const char *text, const char *end, const entry *wanted) {
    entry here = {.section = ""};
    int count = -1; /* the one that ends there is the wanted one itself */
    while (text < end && next_entry(&text, &here)) count += text <= end && same_key(&here, wanted);
    return count;
}

/* May it change under way? Settings may, and the reward that a program or a plugin gives: one that has failed is mended
 * and goes on. Not what the result has grown from. */
static bool is_setting(const entry *here) {
    const bool outside =
        strstr(here->value, "command ") || strstr(here->value, "plugin ") || strstr(here->value, "python ");
    return here->section[0] || strchr(here->key, '.') || (strcmp(here->key, "reward") == 0 && outside);
}

/* What the digest of a command covers, where both values hold one: the digests alone name no cause. */
static const char *cause_of(const entry *here, const char *there) {
    if (strcmp(here->key, "reward") != 0 && strcmp(here->key, "evaluate.rewards") != 0) return "";
    if (strchr(here->value, ':')) return ""; /* the setting itself */
    if (strstr(here->value, "command ") && strstr(there, "command "))
        return " (a digest of the command's files and its program: another python3 or other interpreter in PATH "
               "changes it)";
    return "";
}

/* Adds the keys of `from` whose value in `other` is not the same. `old` is true when `from` is the old text; then keys
 * that both have are named, otherwise only those that the old one lacks. Returns how many. */
static int compare(const char *from, const char *other, bool old, int named, bool *settings, FILE *out) {
    const char *const start = from;
    entry here = {.section = ""};
    char there[LINE];
    while (next_entry(&from, &here)) {
        bool found = lookup(other, &here, count_before(start, from, &here), there, sizeof there);
        if (found && (!old || strcmp(here.value, there) == 0)) continue;
        if (!found) snprintf(there, sizeof there, "absent");
        fprintf(out, "%s%s%s%s = %s, now %s", named++ ? "; " : "", here.section, here.section[0] ? "." : "", here.key,
                old ? here.value : there, old ? there : here.value);
        fputs(cause_of(&here, there), out);
        if (!is_setting(&here)) *settings = false;
    }
    return named;
}

/* Texts that are not lists of keys: the first line that is not the same. */
static void first_difference(const char *old, const char *now, FILE *out) {
    size_t at = 0;
    while (old[at] && old[at] == now[at]) at++;
    while (at > 0 && old[at - 1] != '\n') at--;
    fprintf(out, "'%.*s', now '%.*s'", (int)strcspn(old + at, "\n"), old + at, (int)strcspn(now + at, "\n"), now + at);
}

char *orw_place_identity(const orw_config *config, const char *stages, const char *parents) {
    ORW_LOCAL(orw_free) char *settings = orw_config_identity(config, stages);
    char *both;
    return settings && asprintf(&both, "%s%s", settings, parents) >= 0 ? both : NULL;
}

orw_status orw_checkpoint_identity(const char *path, char **text) {
    hid_t file, group = H5I_INVALID_HID;
    orw_h5_array array;
    *text = NULL;
    ORW_CALL(orw_h5_open(path, "checkpoint", &file));
    orw_status status = orw_h5_open_group(file, path, "pieces", &group);
    if (status == ORW_OK) status = orw_h5_inspect(group, path, "identity", &array);
    if (status == ORW_OK && (array.kind != H5T_INTEGER || array.rank != 1 || array.shape[0] > LONGEST))
        status = orw_error(ORW_ERR_INPUT, "%s: piece 'identity' is not the text of an identity", path);
    if (status == ORW_OK) *text = calloc((size_t)array.shape[0] + 1, 1);
    if (status == ORW_OK && !*text) status = orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
    if (status == ORW_OK && array.shape[0]) status = orw_h5_read(group, "identity", H5T_NATIVE_UINT8, *text);
    if (group >= 0) H5Gclose(group);
    status = orw_h5_close(file, status);
    if (status != ORW_OK) free(*text), *text = NULL;
    return status;
}

char *orw_identity_differences(const char *old, const char *now, bool *settings) {
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    if (!out) return NULL;
    *settings = true;
    int named = compare(old, now, true, 0, settings, out);
    named = compare(now, old, false, named, settings, out);
    if (named == 0) {
        *settings = false;
        first_difference(old, now, out);
    }
    if (fclose(out) == 0) return text;
    free(text);
    return NULL;
}

/* ---------------------------------------------------------------- of a place ------------------------------------ */

const char *orw_identity_value(const char *lines, const char *key, size_t length) {
    while (*lines && (strncmp(lines, key, length) != 0 || strncmp(lines + length, " = ", 3) != 0)) {
        lines += strcspn(lines, "\n");
        lines += *lines == '\n';
    }
    return *lines ? lines + length + 3 : NULL;
}

/* The lines of an identity that are keys of the configuration: its settings. They come first; a parent of a key's name,
 * the reward that it has led to, is none. Nor are deferred keys. Caller frees. */
static char *settings_of(const orw_place *place, const char *identity) {
    char *settings = calloc(strlen(identity) + 1, 1), *at = settings, key[64];
    for (const char *line = identity; settings && *line;) {
        size_t length = strcspn(line, "\n"), end = strcspn(line, " =\n");
        length += line[length] == '\n';
        snprintf(key, sizeof key, "%.*s", (int)end, line);
        const bool declared = place->config && orw_config_has(place->config, key);
        if ((declared ? !orw_config_is_deferred(place->config, key) : strchr(key, '.') != NULL) &&
            !orw_identity_value(settings, line, end))
            at = mempcpy(at, line, length);
        line += length;
    }
    return settings;
}

/* What identities are compared by; caller frees. */
static char *compared_part(const orw_place *place, const char *identity) {
    return place->settings_only ? settings_of(place, identity) : strdup(identity);
}

static int edition_of(const orw_place *place) {
    return place->config ? orw_config_edition(place->config) : 0;
}

/* A finished result has its identity redacted. */
static bool is_same(const orw_place *place, const char *identity, int edition) {
    ORW_LOCAL(orw_free) char *migrated = orw_migrate_identity(identity, edition, place->identity, place->config);
    ORW_LOCAL(orw_free) char *found = migrated ? orw_redact("identity", migrated) : NULL;
    ORW_LOCAL(orw_free) char *asked = orw_redact("identity", place->identity);
    if (!found || !asked) return false;
    ORW_LOCAL(orw_free) char *theirs = compared_part(place, found), *ours = compared_part(place, asked);
    return theirs && ours && strcmp(theirs, ours) == 0;
}

bool orw_place_is(const orw_place *place, const char *identity) {
    return is_same(place, identity, edition_of(place));
}

bool orw_place_is_result(const orw_place *place, const orw_dictionary *found) {
    const char *identity = orw_dictionary_get(found, "identity"), *edition = orw_dictionary_get(found, ORW_KEY_EDITION);
    return identity && is_same(place, identity, edition ? atoi(edition) : 0);
}

char *orw_place_differences(const orw_place *place, const char *identity) {
    ORW_LOCAL(orw_free)
    char *migrated = orw_migrate_identity(identity, edition_of(place), place->identity, place->config);
    if (!migrated) return NULL;
    ORW_LOCAL(orw_free) char *theirs = compared_part(place, migrated), *ours = compared_part(place, place->identity);
    bool unused;
    return theirs && ours ? orw_identity_differences(theirs, ours, &unused) : NULL;
}

/* Without data, only the base model's file names the classes, and its digest does not cover the names. Adding them to
 * the identity would make the results of released versions stale. */
static bool has_other_class_names(const orw_place *place, const orw_dictionary *found) {
    const char *ours = orw_dictionary_get(place->about, "data.classes");
    const char *theirs = orw_dictionary_get(found, "data.classes");
    return ours && theirs && !orw_classes_same(ours, theirs) && strstr(place->identity, "\ndata = none\n");
}

/* An evaluation by itself depends on this key too, which only the identity of a run lists. So it is looked up in the
 * configuration that the evaluation was made with. */
static bool has_other_clamp(const orw_place *place) {
    static const entry clamp = {.section = "finetune", .key = "clamp"};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *run = NULL;
    char theirs[16] = "false";
    if (!place->config || !orw_config_has(place->config, "finetune.clamp") ||
        !strstr(place->identity, "evaluate.count = ") || strstr(place->identity, "finetune.rounds = "))
        return false;
    if (orw_dictionary_create(&run) != ORW_OK ||
        orw_run_file_provenance(ORW_FORMAT("%s/run.h5", place->directory), run) != ORW_OK)
        return false;
    const char *configuration = orw_dictionary_get(run, "configuration");
    if (!configuration) return false;
    lookup(configuration, &clamp, 0, theirs, sizeof theirs);
    return strcmp(theirs, orw_config_raw(place->config, "finetune.clamp")) != 0;
}

const char *orw_place_unlisted_difference(const orw_place *place, const orw_dictionary *found) {
    if (has_other_class_names(place, found)) return "other class names";
    return has_other_clamp(place) ? "another finetune.clamp" : NULL;
}
