/* copy.c - writes a model or samples file anew, since those of releases up to 0.5.0 are not redacted. */
#include "copy.h"

#include <string.h>
#include <unistd.h>

#include "base/config_defaults.h"
#include "base/local.h"
#include "h5.h"
#include "place.h"

typedef struct original {
    hid_t file;
    const orw_dictionary *about;
} original;

static orw_status write_content(hid_t file, const void *context) {
    const original *from = context;
    ORW_CALL(orw_h5_write_provenance(file, from->about));
    for (int i = 0, members = orw_h5_members(from->file); i < members && !orw_h5_compares(file); i++) {
        char name[ORW_H5_NAME];
        ORW_CALL(orw_h5_member(from->file, i, name));
        if (strcmp(name, "provenance") != 0) ORW_H5(H5Ocopy(from->file, name, file, name, H5P_DEFAULT, H5P_DEFAULT));
    }
    return ORW_OK;
}

orw_status orw_store_copy(const char *from, const char *to) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    ORW_LOCAL(orw_model_clear) orw_model model = {0};
    char kind[ORW_STORE_KIND];
    ORW_CALL(orw_store_kind(from, kind));
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_run_file_provenance(from, about));
    if (strcmp(kind, "model") == 0) { /* its description has notes, too */
        ORW_CALL(orw_model_load(from, &model.network, &model.values, NULL));
        return orw_model_save(to, model.network, model.values, about);
    }
    original samples = {.about = about};
    ORW_CALL(orw_h5_open(from, "samples", &samples.file));
    ORW_CALL(orw_h5_close(samples.file, orw_h5_make(to, NULL, "samples", true, write_content, &samples)));
    return orw_h5_commit(to, true);
}

orw_status orw_store_link(const char *from, const char *to) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    const char *partial = ORW_FORMAT("%s.partial", to);
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_run_file_provenance(from, about));
    unlink(partial);
    /* The releases that did not redact had no editions of defaults either. */
    if (!orw_dictionary_get(about, ORW_KEY_EDITION) || link(from, partial) != 0) return orw_store_copy(from, to);
    const orw_status status = orw_h5_commit(to, true);
    unlink(partial); /* rename does nothing when both are the same file */
    return status;
}
