/* probe_file.c - a probe as JSON: {"about": TEXT, "encoder": DIGEST, "classes": [{"name": NAME, "weights": [.., BIAS]},
 * ..]}. */
#include <jansson.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/textfile.h"
#include "judge.h"

enum { MOST_BYTES = 64 << 20, DIGITS = 5 };

/* NULL: no memory, or a name that is not UTF-8. */
static json_t *pack_classes(const orw_linear_probe *probe) {
    const double *weight = probe->weights;
    json_t *classes = json_array();
    int failed = 0;
    for (int c = 0; c < probe->classes; c++) {
        json_t *row = json_array();
        for (int d = 0; d <= probe->width; d++) failed |= json_array_append_new(row, json_real(*weight++));
        failed |= json_array_append_new(classes, json_pack("{s:s, s:o}", "name", probe->names[c], "weights", row));
    }
    if (failed) json_decref(classes);
    return failed ? NULL : classes;
}

orw_status orw_probe_write(const orw_linear_probe *probe, const char *about, const char *path) {
    json_t *all = json_pack("{s:s, s:s, s:o}", "about", orw_text_flaw(about) ? "" : about, "encoder", probe->encoder,
                            "classes", pack_classes(probe));
    char *text = json_dumps(all, JSON_COMPACT | JSON_REAL_PRECISION(DIGITS));
    const orw_status status =
        text ? orw_replace_file(path, text, strlen(text))
             : orw_error(ORW_ERR_SYSTEM, "%s: no memory, or a class whose name is not UTF-8", path);
    free(text);
    json_decref(all);
    return status;
}

static bool unpack_class(json_t *entry, orw_linear_probe *probe, int c) {
    const char *name;
    json_t *row;
    if (json_unpack(entry, "{s:s, s:o}", "name", &name, "weights", &row) != 0 || strlen(name) >= ORW_NOUN_BYTES ||
        orw_text_flaw(name) || json_array_size(row) != (size_t)probe->width + 1)
        return false;
    strcpy(probe->names[c], name);
    for (int d = 0; d <= probe->width; d++) {
        const json_t *weight = json_array_get(row, (size_t)d);
        if (!json_is_number(weight) || fabs(json_number_value(weight)) > 1e30) return false;
        probe->weights[c * (probe->width + 1) + d] = json_number_value(weight);
    }
    return true;
}

/* The probe of another encoder is left without classes. */
static orw_status unpack(const char *path, json_t *all, const orw_encoder *encoder, orw_linear_probe *probe) {
    const char *digest;
    json_t *classes;
    if (json_unpack(all, "{s:s, s:o}", "encoder", &digest, "classes", &classes) != 0 || json_array_size(classes) < 2 ||
        json_array_size(classes) > ORW_PROBE_CLASSES)
        return orw_error(ORW_ERR_INPUT, "%s: found no probe, expected the JSON that `orw probe` writes", path);
    if (strcmp(digest, orw_encoder_digest(encoder)) != 0) return ORW_OK;
    strcpy(probe->encoder, digest);
    probe->classes = (int)json_array_size(classes);
    probe->width = orw_encoder_width(encoder);
    probe->weights = malloc((size_t)(probe->classes * (probe->width + 1)) * sizeof *probe->weights);
    if (!probe->weights) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for it", path);
    for (int c = 0; c < probe->classes; c++)
        if (!unpack_class(json_array_get(classes, (size_t)c), probe, c))
            return orw_error(ORW_ERR_INPUT, "%s: class %d is damaged, expected a name and %d weights", path, c,
                             probe->width + 1);
    return ORW_OK;
}

static orw_status read_probe(const char *path, const orw_encoder *encoder, orw_linear_probe *probe) {
    char *text;
    ORW_CALL(orw_text_read(path, MOST_BYTES, &text));
    json_t *all = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
    const orw_status status = unpack(path, all, encoder, probe);
    json_decref(all);
    free(text);
    return status;
}

static orw_status read_shipped(const orw_encoder *encoder, orw_linear_probe *probe) {
    char path[ORW_OUTPUT], places[3 * ORW_OUTPUT];
    for (int i = 0; orw_data_place(i, "models/cifar10-probe.json", path, sizeof path); i++)
        if (orw_file_exists(path)) return read_probe(path, encoder, probe);
    orw_data_places("models", places, sizeof places);
    return orw_error(ORW_ERR_INPUT, "cifar10-probe.json: not found: expected it in one of %s", places);
}

static bool suits(const orw_linear_probe *probe, const orw_dataset *images) {
    for (int label = 0, number; label < images->classes; label++)
        if (!images->nouns || orw_probe_class(probe, "", images->nouns[label], &number) != ORW_OK) return false;
    return images->channels == 3;
}

orw_status orw_probe_open(const char *name, const orw_encoder *encoder, const orw_dataset *images,
                          orw_linear_probe *probe) {
    const bool automatic = strcmp(name, "auto") == 0;
    memset(probe, 0, sizeof *probe);
    if (strcmp(name, "none") == 0) return ORW_OK;
    ORW_CALL(automatic || strcmp(name, "cifar10") == 0 ? read_shipped(encoder, probe)
                                                       : read_probe(name, encoder, probe));
    if (automatic && images && !suits(probe, images)) orw_probe_clear(probe);
    if (automatic || probe->classes) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: found a probe for another encoder, expected one for %s; `orw probe` makes it",
                     name, orw_encoder_folder(encoder));
}
