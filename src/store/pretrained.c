/* pretrained.c - the weights in a folder that transformers or diffusers has written. */
#include "pretrained.h"

#include <dirent.h>
#include <inttypes.h>
#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "stored.h"

/* Is it STEM[.VARIANT].safetensors or an index of such, with the variant before or behind its "index"? */
static bool holds_weights(const char *name, const char *stem, char variant[NAME_MAX + 1], bool *index) {
    static const char *const forms[][2] = {{"", ".safetensors"},
                                           {"", ".safetensors.index.json"},
                                           {".safetensors.index", ".json"},
                                           {".safetensors", ".index.json"}};
    if (strncmp(name, stem, strlen(stem)) != 0) return false;
    name += strlen(stem);
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        const int before = (int)strlen(forms[i][0]), length = (int)strlen(name) - before - (int)strlen(forms[i][1]);
        if (length < 0 || strncmp(name, forms[i][0], (size_t)before) != 0) continue;
        if (strcmp(name + before + length, forms[i][1]) != 0 || (length && name[before] != '.')) continue;
        snprintf(variant, NAME_MAX + 1, "%.*s", length, name + before);
        *index = i > 0;
        return !strstr(variant, "-of-"); /* a shard */
    }
    return false;
}

static int by_name(const struct dirent **a, const struct dirent **b) {
    return strcmp((*a)->d_name, (*b)->d_name);
}

/* Variants that are types of numbers are one model; of others, "ema" and "non_ema", none is the obvious one. */
orw_status orw_weights_find(const char *folder, const char *stem, char path[ORW_OUTPUT]) {
    enum { OTHER = 4 };
    struct dirent **entries = NULL;
    char variant[NAME_MAX + 1], chosen[NAME_MAX + 1] = "", rival[NAME_MAX + 1] = "";
    const int count = scandir(folder, &entries, NULL, by_name);
    int best = INT_MAX;
    *path = '\0';
    for (int i = 0; i < count; free(entries[i++])) {
        bool index;
        if (!holds_weights(entries[i]->d_name, stem, variant, &index)) continue;
        const int type = *variant ? orw_choice_of(".fp16|.bf16|.fp32", variant, strlen(variant)) : -1;
        const int rank = 2 * (!*variant ? 0 : type < 0 ? OTHER : 1 + type) + index;
        if (rank / 2 == OTHER && best / 2 == OTHER && strcmp(variant, chosen) != 0) strcpy(rival, chosen);
        if (rank > best) continue;
        best = rank;
        strcpy(chosen, variant);
        if (snprintf(path, ORW_OUTPUT, "%s/%s", folder, entries[i]->d_name) >= ORW_OUTPUT) *path = '\0';
    }
    free(entries);
    if (best / 2 != OTHER || !*rival) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: found several variants of the weights, such as %s; expected one, or %s.safetensors", folder,
                     rival + 1, stem);
}

orw_status orw_pretrained_open(const char *folder, orw_safetensors **file) {
    static const char *const pickled[] = {"pytorch_model.bin", "pytorch_model.bin.index.json", "pytorch_model.fp16.bin",
                                          NULL};
    const char *const *pickle = pickled;
    char path[ORW_OUTPUT];
    *file = NULL;
    ORW_CALL(orw_weights_find(folder, "model", path));
    if (*path) {
        ORW_CALL(orw_safetensors_open(path, file));
        const orw_status status = orw_unwrap_names(*file);
        if (status != ORW_OK) orw_safetensors_close(file);
        return status;
    }
    while (*pickle && !orw_file_exists(ORW_FORMAT("%s/%s", folder, *pickle))) pickle++;
    if (!*pickle)
        return orw_error(ORW_ERR_INPUT, "%s: found no weights, expected model.safetensors or its index", folder);
    return orw_error(ORW_ERR_INPUT,
                     "%s: found %s alone, expected model.safetensors; pickles are not read, transformers converts "
                     "them: from_pretrained(FOLDER).save_pretrained(FOLDER)",
                     folder, *pickle);
}

enum { SHAPE_TEXT = 24 * ORW_TENSOR_RANK };

static void append_extent(char text[SHAPE_TEXT], int64_t extent) {
    const size_t length = strlen(text);
    snprintf(text + length, SHAPE_TEXT - length, "%s%" PRId64, length ? "," : "", extent);
}

orw_status orw_pretrained_read(const orw_safetensors *file, const char *name, int rank, const int *shape,
                               float *numbers) {
    char found[SHAPE_TEXT] = "", expected[SHAPE_TEXT] = "";
    const orw_stored *t = orw_safetensors_find(file, name);
    if (!t) return REFUSE(file, "tensor %s: missing", name);
    for (int i = 0; i < t->rank; i++) append_extent(found, t->shape[i]);
    for (int i = 0; i < rank; i++) append_extent(expected, shape[i]);
    if (strcmp(found, expected) != 0)
        return REFUSE(file, "tensor %s: found shape [%s], expected [%s]", name, found, expected);
    if (!numbers) return ORW_OK;
    ORW_CALL(orw_safetensors_read(file, t, numbers));
    for (size_t i = 0, count = orw_stored_count(t); i < count; i++)
        if (!isfinite(numbers[i]))
            return REFUSE(file, "tensor %s: found %g, expected finite numbers", name, (double)numbers[i]);
    return ORW_OK;
}
