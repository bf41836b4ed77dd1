/* migrate_folder.c - a run that an earlier version began keeps that version's defaults. Its tune.conf cannot serve as
 * those, since it does not tell them from the options that were given (tests/diffusion/tune.t, tests/released). */
#include <string.h>

#include "base/redact.h"
#include "base/textfile.h"
#include "tune.h"

static bool has_same_name(const char *key, const char *one, const char *other) {
    return strcmp(ORW_REDACTED(key, one ? one : ""), ORW_REDACTED(key, other ? other : "")) == 0;
}

/* Its source and its reward may have moved since. */
orw_status orw_tune_migrate_folder(const tune_request *request, const orw_dictionary *now, tune_settings *settings) {
    const char *path = ORW_FORMAT("%s/tune.conf", request->out), *source = request->source;
    ORW_LOCAL(orw_free) char *text = NULL;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *then = NULL;
    if (orw_text_read(path, 1 << 20, &text) != ORW_OK || !strstr(text, TUNE_HEADING) ||
        (strstr(text, TUNE_DEFAULTS) && strstr(text, "\nweight.best_of = ")))
        return ORW_OK;
    ORW_CALL(orw_dictionary_create(&then));
    const orw_status status = orw_tune_read_keys(path, then);
    if (status != ORW_OK) return strstr(text, TUNE_DEFAULTS) ? ORW_OK : status; /* a damaged file is rewritten */
    const char *data = orw_dictionary_get(then, "data.set"), *colon = data ? strchr(data, ':') : NULL;
    if (strncmp(source, "table:", 6) == 0 || strncmp(source, "folder:", 7) == 0) source = strchr(source, ':') + 1;
    bool found = has_same_name("base.init", source, orw_dictionary_get(then, "base.init")) ||
                 (colon && has_same_name("base.init", source, colon + 1));
    for (const char *const *key = (const char *const[]){"reward", "reward.text", NULL}; *key; key++)
        found &=
            request->keep_scores || has_same_name(*key, orw_dictionary_get(now, *key), orw_dictionary_get(then, *key));
    settings->begun_by_0_4 = found && !strstr(text, TUNE_DEFAULTS);
    settings->begun_without_target = found;
    return ORW_OK;
}

const char *orw_tune_migrate_defaults(const char *name) {
    static const char *const files[][2] = {{"tune-folder", "migrate-0.4/folder"},
                                           {"tune-latent", "migrate-0.4/latent"},
                                           {"tune-pixels", "migrate-0.4/pixels"},
                                           {"tune-diffusion", "migrate-0.4/diffusion"},
                                           {"tune-text", "migrate-0.4/diffusion"}};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        if (strcmp(files[i][0], name) != 0) continue;
        orw_log("this run keeps the defaults of version 0.4.0; another --out gets those that damage the pictures less");
        return files[i][1];
    }
    return name;
}
