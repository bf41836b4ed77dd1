/* name.c - what stands behind the colon in the name of a data set. */
#include <stdlib.h>
#include <string.h>

#include "base/home.h"
#include "sets.h"

bool orw_dataset_is(const char *name, const char *kind, const char **rest) {
    size_t length = strlen(kind);
    if (strncmp(name, kind, length) != 0 || (name[length] != '\0' && name[length] != ':')) return false;
    *rest = name + length + (name[length] == ':');
    return true;
}

bool orw_dataset_part(const char *rest, bool *train) {
    *train = strcmp(rest, "test") != 0;
    return *rest == '\0' || strcmp(rest, "train") == 0 || !*train;
}

static orw_status two_files(const char *name, const char *rest, char **first, char **second) {
    const char *comma = orw_file_exists(rest) ? NULL : strrchr(rest, ',');
    *second = NULL;
    *first = comma ? strndup(rest, (size_t)(comma - rest)) : strdup(rest);
    if (comma) *second = strdup(orw_home_expand(comma + 1));
    if (!*first || (comma && !*second)) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a path", name);
    if (**first && (!comma || **second)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: expected %.*s:IMAGES or %.*s:IMAGES,LABELS", name, (int)strcspn(name, ":"),
                     name, (int)strcspn(name, ":"), name);
}

orw_status orw_dataset_open_pair(const char *name, const char *rest,
                                 orw_status (*load)(const char *images, const char *labels, orw_dataset **dataset),
                                 orw_dataset **dataset) {
    char *images = NULL, *labels = NULL;
    orw_status status = two_files(name, rest, &images, &labels);
    if (status == ORW_OK) status = load(images, labels, dataset);
    if (status == ORW_OK) status = orw_dataset_seal(*dataset);
    if (status == ORW_OK) orw_dataset_doubt_array(*dataset);
    free(images);
    free(labels);
    return status;
}
