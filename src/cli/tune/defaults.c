/* defaults.c - the keys that options change: those of a file in examples/, or the ones that --out was begun with.
 *
 * tune.conf records them in comments. Its keys alone would not do, since an option that is left out again has to give
 * way to the default that it replaced. */
#include <string.h>

#include "base/home.h"
#include "base/redact.h"
#include "base/text.h"
#include "base/textfile.h"
#include "tune.h"

#define KIND    "# This folder keeps the defaults that it was begun with, those of "
#define DEFAULT "# default "

/* ---------------------------------------------------------------- the folder ------------------------------------ */

static orw_status read_record(char *text, tune_folder *folder) {
    for (char *line; (line = strsep(&text, "\r\n"));) {
        if (begins_with(line, KIND)) orw_format(folder->kind, "%s", line + strlen(KIND));
        char *value = begins_with(line, DEFAULT) ? strchr(line, '=') : NULL;
        if (!value) continue;
        *value++ = '\0';
        ORW_CALL(orw_dictionary_set(folder->defaults, line + strlen(DEFAULT), "%s", value));
    }
    return ORW_OK;
}

orw_status orw_tune_read_folder(const char *out, tune_folder *folder) {
    const char *path = ORW_FORMAT("%s/tune.conf", out);
    ORW_LOCAL(orw_free) char *text = NULL;
    ORW_CALL(orw_dictionary_create(&folder->keys));
    ORW_CALL(orw_dictionary_create(&folder->defaults));
    if (!orw_file_exists(path) || orw_text_read(path, 1 << 26, &text) != ORW_OK || !begins_with(text, TUNE_HEADING))
        return ORW_OK;
    ORW_CALL(orw_tune_read_keys(path, folder->keys));
    return strstr(text, "\n" KIND) ? read_record(text, folder) : orw_tune_migrate_folder(text, folder);
}

void orw_tune_folder_clear(tune_folder *folder) {
    orw_dictionary_destroy(&folder->keys);
    orw_dictionary_destroy(&folder->defaults);
}

/* By names alone, since files may have moved. Whether the results still hold is decided by their identities. */
static bool has_same(const char *key, const orw_dictionary *now, const orw_dictionary *then) {
    const char *one = orw_dictionary_get(now, key), *other = orw_dictionary_get(then, key);
    return strcmp(ORW_REDACTED(key, one ? one : ""), ORW_REDACTED(key, other ? other : "")) == 0;
}

bool orw_tune_is_begun(const tune_request *request, const orw_dictionary *now, const tune_folder *folder) {
    for (const char *const *key = (const char *const[]){"data.set", "base.init", "sd3.model", NULL}; *key; key++)
        if (orw_dictionary_get(now, *key) && !has_same(*key, now, folder->keys)) return false;
    return request->keep_scores || request->allow_change ||
           (has_same("reward", now, folder->keys) && has_same("reward.text", now, folder->keys));
}

/* ---------------------------------------------------------------- the choice ------------------------------------ */

/* The values are named, since in an earlier version's folder they may be options that are now left out. */
static void tell_kept(const char *out, const orw_dictionary *kept, const orw_dictionary *todays,
                      const orw_dictionary *now) {
    char list[ORW_FORMATTED] = "";
    bool differs = false;
    const char *key, *value;
    for (int i = 0; i < orw_dictionary_size(todays); i++) {
        orw_dictionary_at(todays, i, &key, &value);
        differs |= !orw_dictionary_get(kept, key) && !orw_dictionary_get(now, key);
    }
    for (int i = 0; i < orw_dictionary_size(kept); i++) {
        orw_dictionary_at(kept, i, &key, &value);
        const char *today = orw_dictionary_get(todays, key);
        if (!orw_dictionary_get(now, key) && strcmp(value, today ? today : "") != 0)
            orw_append(list, sizeof list, ", %s = %s", key, value);
    }
    if (differs || *list)
        orw_log("%s keeps the settings that it was begun with%s; another --out gets today's defaults", out, list);
}

static orw_status write_record(const char *out, const char *kind, const orw_dictionary *defaults,
                               tune_settings *settings) {
    orw_format(settings->record, KIND "%s\n", kind);
    for (int i = 0; i < orw_dictionary_size(defaults); i++) {
        const char *key, *value;
        orw_dictionary_at(defaults, i, &key, &value);
        orw_append(settings->record, sizeof settings->record, DEFAULT "%s=%s\n", key, value);
    }
    if (strlen(settings->record) + 1 < sizeof settings->record) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s/tune.conf: found too long a value, expected it as an option instead", out);
}

/* The kind in a folder of 0.4.0 or 0.5.0. Its defaults have no target, so options that replace one do not change it. */
static const char *earlier_kind(const char *kind, char text[ORW_FORMATTED]) {
    const char *target = strstr(kind, TUNE_TARGET);
    return orw_format(text, "%.*s in an earlier version", (int)(target ? (size_t)(target - kind) : strlen(kind)), kind);
}

orw_status orw_tune_take_defaults(const tune_request *request, const orw_dictionary *now, tune_folder *folder,
                                  tune_settings *settings) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *todays = NULL, *source = settings->keys;
    settings->keys = NULL;
    ORW_CALL(orw_dictionary_create(&settings->keys));
    ORW_CALL(orw_dictionary_create(&todays));
    for (char *rest = ORW_FORMAT("%s", settings->kind), *name; (name = strsep(&rest, " "));)
        ORW_CALL(orw_tune_read_keys(ORW_FORMAT("%s/examples/%s.conf", orw_source_directory(), name), todays));
    const char *earlier = earlier_kind(settings->kind, (char[ORW_FORMATTED]){""});
    const bool is_earlier = !*folder->kind || strcmp(folder->kind, earlier) == 0;
    const bool begun =
        orw_tune_is_begun(request, now, folder) && (is_earlier || strcmp(folder->kind, settings->kind) == 0);
    if (begun && !*folder->kind) ORW_CALL(orw_tune_migrate_defaults(todays, folder));
    if (begun) tell_kept(request->out, folder->defaults, todays, now);
    const orw_dictionary *defaults = begun ? folder->defaults : todays;
    ORW_CALL(write_record(request->out, begun && is_earlier ? earlier : settings->kind, defaults, settings));
    ORW_CALL(orw_dictionary_add(settings->keys, defaults));
    return orw_dictionary_add(settings->keys, source);
}
