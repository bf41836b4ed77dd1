/* pretrained.c - the weights in a folder that transformers has written. */
#include "orw/pretrained.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "stored.h"

/* The first of `names` that is in the folder, and its path. */
static const char *first_of(const char *folder, const char *const *names, char path[ORW_OUTPUT]) {
    for (; *names; names++)
        if (snprintf(path, ORW_OUTPUT, "%s/%s", folder, *names) < ORW_OUTPUT && orw_file_exists(path)) break;
    return *names;
}

orw_status orw_pretrained_open(const char *folder, orw_safetensors **file) {
    static const char *const safe[] = {"model.safetensors",
                                       "model.safetensors.index.json",
                                       "model.fp16.safetensors",
                                       "model.safetensors.index.fp16.json",
                                       "model.bf16.safetensors",
                                       "model.safetensors.index.bf16.json",
                                       NULL};
    static const char *const pickled[] = {"pytorch_model.bin", "pytorch_model.bin.index.json", "pytorch_model.fp16.bin",
                                          NULL};
    char path[ORW_OUTPUT];
    *file = NULL;
    if (first_of(folder, safe, path)) return orw_safetensors_open(path, file);
    const char *pickle = first_of(folder, pickled, path);
    if (!pickle)
        return orw_error(ORW_ERR_INPUT, "%s: found no weights, expected model.safetensors or its index", folder);
    return orw_error(ORW_ERR_INPUT,
                     "%s: found %s alone, expected model.safetensors; pickles are not read, transformers converts "
                     "them: from_pretrained(FOLDER).save_pretrained(FOLDER)",
                     folder, pickle);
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
