/* safetensors.c - model weights as other people's programs write them, in one file or in several with an index. Numbers
 * stay there until they are asked for. */
#include "stored.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* NAME.safetensors.index.json, or, of a variant, NAME.safetensors.index.fp16.json. */
static bool is_index(const char *path) {
    const char *name = strrchr(path, '/'), *mark = strstr(name ? name : path, ".index."), *end = strrchr(path, '.');
    return mark && strcmp(end, ".json") == 0;
}

orw_status orw_safetensors_open(const char *path, orw_safetensors **file) {
    *file = NULL;
    orw_safetensors *made = calloc(1, sizeof *made);
    orw_status status = ORW_OK;
    if (!made || !(made->path = strdup(path)) || !(made->places = json_object()))
        status = orw_error(ORW_ERR_SYSTEM, "%s: no memory to open it", path);
    if (status == ORW_OK) status = orw_dictionary_create(&made->metadata);
    if (status == ORW_OK) status = is_index(path) ? orw_safetensors_index(made, path) : orw_safetensors_add(made, path);
    if (status == ORW_OK)
        *file = made;
    else
        orw_safetensors_close(&made);
    return status;
}

void orw_safetensors_close(orw_safetensors **file) {
    if (!file || !*file) return;
    for (int i = 0; i < (*file)->count; i++) {
        free((*file)->tensors[i].name);
        free((*file)->tensors[i].numbers);
    }
    for (int i = 0; i < (*file)->shards; i++) {
        if ((*file)->shard[i].file >= 0) close((*file)->shard[i].file);
        free((*file)->shard[i].path);
    }
    free((*file)->tensors);
    free((*file)->shard);
    free((*file)->path);
    json_decref((*file)->places);
    orw_dictionary_destroy(&(*file)->metadata);
    free(*file);
    *file = NULL;
}

/* ---------------------------------------------------------------- what is inside -------------------------------- */

const orw_dictionary *orw_safetensors_metadata(const orw_safetensors *file) {
    return file->metadata;
}
int orw_safetensors_count(const orw_safetensors *file) {
    return file->count;
}
const char *orw_safetensors_name(const orw_safetensors *file, int i) {
    return file->tensors[i].name;
}
const char *orw_safetensors_type(const orw_safetensors *file, int i) {
    const orw_stored *t = &file->tensors[i];
    return orw_number_type(t->dtype) ? t->type->name : t->dtype;
}
int orw_safetensors_files(const orw_safetensors *file) {
    return file->shards;
}
const char *orw_safetensors_file(const orw_safetensors *file, int i) {
    return file->shard[i].path;
}

bool orw_safetensors_has(const orw_safetensors *file, const char *name) {
    return orw_safetensors_find(file, name) != NULL;
}

orw_status orw_safetensors_rename(orw_safetensors *file, int i, const char *name) {
    orw_stored *t = &file->tensors[i];
    t->aside = !name;
    if (!name) return ORW_OK;
    char *copy = strdup(name);
    if (!copy) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a tensor's name", file->path);
    if (orw_safetensors_find(file, t->name) == t) json_object_del(file->places, t->name);
    free(t->name);
    t->name = copy;
    return orw_safetensors_enter(file, i);
}

orw_status orw_stored_triple(orw_safetensors *file, int i, const char *const names[3], bool shared) {
    orw_stored *grown = realloc(file->tensors, ((size_t)file->count + 2) * sizeof *grown);
    if (!grown) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its tensors", file->path);
    file->tensors = grown;
    orw_stored *first = &grown[i];
    const uint64_t step = shared ? 0 : (first->end - first->begin) / 3;
    if (!shared) {
        if (first->rank < 1 || first->shape[0] % 3)
            return REFUSE(file, "tensor %s: expected rows for queries, keys and values", first->name);
        first->shape[0] /= 3;
        first->end = first->begin + step;
    }
    for (uint64_t part = 1; part < 3; part++) {
        orw_stored *t = &grown[file->count++];
        *t = *first;
        t->begin += step * part;
        t->end += step * part;
        t->numbers = NULL;
        t->name = strdup(names[part]);
        if (!t->name) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a tensor's name", file->path);
        ORW_CALL(orw_safetensors_enter(file, file->count - 1));
    }
    return orw_safetensors_rename(file, i, names[0]);
}

/* ---------------------------------------------------------------- numbers --------------------------------------- */

orw_status orw_safetensors_get(const orw_safetensors *file, const char *name, int *rank, int64_t *shape,
                               const float **data) {
    orw_stored *t = orw_safetensors_find(file, name);
    if (!t) return REFUSE(file, "tensor %s: missing", name);
    ORW_CALL(orw_stored_readable(file, t));
    if (!t->numbers) {
        t->numbers = malloc((orw_stored_count(t) + 1) * sizeof *t->numbers);
        if (!t->numbers) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for tensor %s", file->path, name);
        const orw_status status = orw_safetensors_read(file, t, t->numbers);
        if (status != ORW_OK) {
            free(t->numbers);
            t->numbers = NULL;
            return status;
        }
    }
    *rank = t->rank;
    for (int i = 0; i < t->rank; i++) shape[i] = t->shape[i];
    *data = t->numbers;
    return ORW_OK;
}

orw_status orw_safetensors_shape(const orw_safetensors *file, const char *name, int *rank, int64_t *shape) {
    const orw_stored *t = orw_safetensors_find(file, name);
    if (!t) return REFUSE(file, "tensor %s: missing", name);
    *rank = t->rank;
    for (int i = 0; i < t->rank; i++) shape[i] = t->shape[i];
    return ORW_OK;
}
