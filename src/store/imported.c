/* imported.c - what a model's file says of the weights that it was made of. */
#include "imported.h"

#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "data/data.h"
#include "stored.h"

/* What is kept of the metadata goes into text attributes, whose names and values have limits. */
enum { KEY_MOST = 128, VALUE_MOST = 60000, NOTES_MOST = 1000 };

/* Of an index every file counts. */
static orw_status describe_files(const orw_safetensors *file, orw_dictionary *about) {
    for (int i = 0; orw_safetensors_files(file) > 1 && i < orw_safetensors_files(file); i++) {
        char name[64], sum[ORW_SHA256_TEXT];
        const char *path = orw_safetensors_file(file, i), *slash = strrchr(path, '/');
        ORW_CALL(orw_sha256_file(path, sum));
        snprintf(name, sizeof name, "import.part%d", i + 1);
        ORW_CALL(orw_dictionary_set(about, name, "%s %s", sum, slash ? slash + 1 : path));
    }
    return ORW_OK;
}

/* What a model of the suite has learnt, in the words of orw export-weights: others may say it, too. */
static bool is_fact(const char *key) {
    static const char *const facts[] = {"about.data.classes", "about.data.shown", "about.data.conditioned",
                                        "about.data.train", "about.identity"};
    for (size_t i = 0; i < sizeof facts / sizeof *facts; i++)
        if (strcmp(key, facts[i]) == 0) return true;
    return false;
}

orw_status orw_safetensors_provenance(const orw_safetensors *file, orw_dictionary *about) {
    const char *path = file->path;
    const orw_dictionary *metadata = orw_safetensors_metadata(file);
    char sum[ORW_SHA256_TEXT];
    ORW_CALL(orw_sha256_file(path, sum));
    ORW_CALL(orw_dictionary_set(about, "import.file", "%s", path));
    ORW_CALL(orw_dictionary_set(about, "import.sha256", "%s", sum));
    ORW_CALL(describe_files(file, about));
    for (int i = 0; i < orw_dictionary_size(metadata); i++) {
        const char *key, *value;
        char name[KEY_MOST + 32];
        orw_dictionary_at(metadata, i, &key, &value);
        const bool fits = strlen(key) <= KEY_MOST && strlen(value) <= VALUE_MOST;
        if (!is_fact(key) && (!fits || i >= NOTES_MOST)) continue; /* thumbnails, counts of tags */
        if (!fits)
            return orw_error(
                ORW_ERR_INPUT,
                "%s: __metadata__ key %.64s: %zu characters with a value of %zu, expected at most %d and %d", path, key,
                strlen(key), strlen(value), KEY_MOST, VALUE_MOST);
        snprintf(name, sizeof name, ORW_IMPORTED_METADATA "%s", key);
        ORW_CALL(orw_dictionary_set(about, name, "%s", value));
        if (is_fact(key)) ORW_CALL(orw_dictionary_set(about, key + strlen("about."), "%s", value));
    }
    return ORW_OK;
}

orw_status orw_imported_check_classes(const char *path, const orw_network *network, const orw_dictionary *about) {
    const char **names;
    int count;
    const int classes = orw_network_condition_width(network) == 1 ? orw_network_condition_values(network) : 0;
    ORW_CALL(orw_classes_names(about, &names, &count));
    free(names);
    if (!classes || !count || count == classes) return ORW_OK;
    if (count < classes && orw_dictionary_get(about, "data.shown")) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: about.data.classes: %d name%s ('|' between them), expected %d, one for each class", path,
                     count, count == 1 ? "" : "s", classes);
}
