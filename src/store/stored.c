/* stored.c - the tensors of an open safetensors file, by their names. */
#include "stored.h"

#include <jansson.h>

orw_status orw_safetensors_enter(orw_safetensors *file, int i) {
    const char *name = file->tensors[i].name;
    if (json_object_get(file->places, name) || json_object_set_new(file->places, name, json_integer(i)) == 0)
        return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a tensor's name", file->path);
}

orw_stored *orw_safetensors_find(const orw_safetensors *file, const char *name) {
    const json_t *place = json_object_get(file->places, name);
    return place ? &file->tensors[json_integer_value(place)] : NULL;
}

size_t orw_stored_count(const orw_stored *t) {
    return (size_t)(t->end - t->begin) / t->type->size;
}

orw_status orw_stored_readable(const orw_safetensors *file, const orw_stored *t) {
    if (t->type) return ORW_OK;
    return REFUSE(file, "tensor %s: dtype %s found, expected F32, F16, BF16 or F64: quantised weights are not read",
                  t->name, t->dtype);
}

bool orw_same_layer(const char *given, const char *name, size_t length) {
    for (size_t i = 0; i < length; i++)
        if (given[i] != name[i] && !(given[i] == '_' && name[i] == '.')) return false;
    return given[length] == '\0';
}
