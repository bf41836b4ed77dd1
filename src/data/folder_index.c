/* folder_index.c - pictures by the names that tables give them. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "folder.h"

typedef struct entry {
    char *key;
    int picture;
} entry;

enum { EXACT, COMPOSED, STEM, FORMS };

struct orw_folder_index {
    int count;
    entry *forms[FORMS]; /* each [count], by key */
    char *folder;        /* its own name, composed */
};

static int compare(const void *a, const void *b) {
    return strcmp(((const entry *)a)->key, ((const entry *)b)->key);
}

char *orw_name_plain(char *name) {
    if (!name) return NULL;
    char *to = name;
    for (const char *from = orw_text_trim(name); *from;) {
        const int blank = orw_text_blank(from);
        *to++ = blank ? ' ' : *from;
        from += blank ? blank : 1;
    }
    *to = '\0';
    return name;
}

static char *key_of(const char *name, int form) {
    if (form == EXACT) return strdup(name);
    char *key = orw_text_composed(name);
    if (key && form == STEM) *strrchr(key, '.') = '\0';
    return orw_name_plain(key);
}

static bool fill(const orw_folder *f, orw_folder_index *index) {
    char real[PATH_MAX];
    index->count = f->pictures.count;
    index->folder = orw_text_composed(realpath(f->path, real) ? strrchr(real, '/') + 1 : ".");
    for (int form = 0; form < FORMS; form++) {
        entry *entries = index->forms[form] = calloc((size_t)index->count, sizeof *entries);
        if (!entries) return false;
        for (int i = 0; i < index->count; i++) {
            entries[i] = (entry){key_of(f->pictures.paths[i], form), i};
            if (!entries[i].key) return false;
        }
        qsort(entries, (size_t)index->count, sizeof *entries, compare);
    }
    return index->folder != NULL;
}

orw_status orw_folder_index_create(const orw_folder *f, orw_folder_index **index) {
    *index = calloc(1, sizeof **index);
    if (*index && fill(f, *index)) return ORW_OK;
    orw_folder_index_destroy(index);
    return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d names", f->path, f->pictures.count);
}

void orw_folder_index_destroy(orw_folder_index **index) {
    if (!*index) return;
    for (int form = 0; form < FORMS; form++) {
        entry *entries = (*index)->forms[form];
        for (int i = 0; entries && i < (*index)->count; i++) free(entries[i].key);
        free(entries);
    }
    free((*index)->folder);
    free(*index);
    *index = NULL;
}

static int only(const orw_folder_index *index, int form, const char *key) {
    const entry wanted = {.key = (char *)key}, *first = index->forms[form], *last = first + index->count - 1;
    const entry *found = bsearch(&wanted, first, (size_t)index->count, sizeof wanted, compare);
    if (!found || (found > first && compare(found - 1, found) == 0) || (found < last && compare(found, found + 1) == 0))
        return -1;
    return found->picture;
}

int orw_folder_index_find(const orw_folder_index *index, const char *name, bool stem) {
    const int form = stem ? STEM : COMPOSED;
    int picture = stem ? -1 : only(index, EXACT, name);
    char *key = picture < 0 ? key_of(name, COMPOSED) : NULL, *rest = key;
    if (!key) return picture;
    for (char *c = key; (c = strchr(c, '\\'));) *c = '/';
    picture = only(index, form, key);
    while (picture < 0 && strchr(rest, '/')) {
        const char *step = strsep(&rest, "/");
        if (strcmp(step, ".") == 0 || strcmp(step, index->folder) == 0) picture = only(index, form, rest);
    }
    free(key);
    return picture;
}
