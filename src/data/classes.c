/* classes.c - what classes are called, as provenance tells it: data.classes, "cat|dog". A digest stands for a list that
 * an attribute has no room for, or of which a name has the sign in it that parts them. The names of a
 * flow in PyTorch have a unit separator in place of that sign. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/textfile.h"
#include "data.h"

orw_status orw_classes_tell(int count, const char *const *names, orw_dictionary *about) {
    enum { LONGEST = 60000 };
    char *list = NULL, digest[ORW_SHA256_TEXT];
    size_t size = 0;
    bool parts = true;
    FILE *out = open_memstream(&list, &size);
    for (int c = 0; c < count && out; c++) {
        fprintf(out, "%s%s", c ? "|" : "", names[c]);
        parts = parts && !strchr(names[c], '|');
    }
    if (!out || fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "no memory for the names of %d classes", count);
    const bool whole = parts && size <= LONGEST;
    orw_status status = whole ? ORW_OK : orw_sha256_bytes(list, size, digest);
    if (status == ORW_OK)
        status = whole ? orw_dictionary_set(about, "data.classes", "%s", list)
                       : orw_dictionary_set(about, "data.classes", "%d, sha256 %s", count, digest);
    free(list);
    return status;
}

orw_status orw_classes_names(const orw_dictionary *about, const char ***names, int *count) {
    const char *list = orw_dictionary_get(about, "data.classes");
    *names = NULL;
    *count = 0;
    if (!list || strstr(list, ", sha256 ") == list + strspn(list, "0123456789")) return ORW_OK;
    int found = 1;
    for (const char *at = list; *at; at++) found += *at == '|';
    *names = malloc((size_t)found * sizeof **names + strlen(list) + 1);
    if (!*names) return orw_error(ORW_ERR_SYSTEM, "no memory for the names of %d classes", found);
    char *rest = strcpy((char *)(*names + found), list);
    while (*count < found) {
        char *name = strsep(&rest, "|");
        (*names)[(*count)++] = name;
        while ((name = strchr(name, '\x1f'))) *name = '|';
    }
    return ORW_OK;
}

orw_status orw_classes_caption(const orw_dictionary *about, const float *classes, orw_dataset *dataset) {
    const char **names;
    int count, i = 0;
    ORW_CALL(orw_classes_names(about, &names, &count));
    while (i < dataset->count && classes[i] >= 0 && classes[i] < (float)count) i++;
    const bool named = i == dataset->count;
    if (named) dataset->captions = calloc((size_t)i + 1, sizeof *dataset->captions);
    bool good = !named || dataset->captions;
    for (i = 0; i < dataset->count && named && good; i++)
        good = (dataset->captions[i] = strdup(names[(int)classes[i]])) != NULL;
    free(names);
    return good ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d captions", dataset->count);
}

static bool stands_for(const char *one, const char *list) {
    const char *found = strstr(one, ", sha256 ");
    char digest[ORW_SHA256_TEXT];
    return found && orw_sha256_bytes(list, strlen(list), digest) == ORW_OK &&
           strcmp(found + strlen(", sha256 "), digest) == 0;
}

static bool same_but_for_accents(const char *one, const char *other) {
    char *a = orw_text_composed(one), *b = orw_text_composed(other);
    const bool same = a && b && strcmp(a, b) == 0;
    free(a);
    free(b);
    return same;
}

/* Older files may differ in which lists have a digest in their place, and in how accents are stored. */
bool orw_classes_same(const char *one, const char *other) {
    return strcmp(one, other) == 0 || stands_for(one, other) || stands_for(other, one) ||
           same_but_for_accents(one, other);
}

orw_status orw_classes_tell_of(const orw_dataset *dataset, orw_dictionary *about) {
    const char **names = malloc(((size_t)dataset->classes + 1) * sizeof *names);
    if (!names) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d names", dataset->name, dataset->classes);
    for (int c = 0; c < dataset->classes; c++) names[c] = dataset->nouns[c];
    orw_status status = orw_classes_tell(dataset->classes, names, about);
    free(names);
    return status;
}
