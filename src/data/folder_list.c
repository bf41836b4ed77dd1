/* folder_list.c - which files of a folder are its pictures. */
#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>

#include "folder.h"

static int compare(const void *a, const void *b) {
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

int orw_word_among(const char *word, const char *words) {
    for (int place = 1; *words; place++) {
        const size_t length = strcspn(words, "|");
        if (strncasecmp(word, words, length) == 0 && !word[length]) return place;
        words += length + (words[length] == '|');
    }
    return 0;
}

bool orw_is_picture_name(const char *name) {
    const char *dot = strrchr(name, '.');
    return dot && orw_word_among(dot + 1, "png|jpg|jpeg|jfif|jpe|jif|pjpeg|pjp");
}

static orw_status add(const orw_folder *f, orw_paths *to, const char *inside, const char *name, const char *end) {
    if (to->count == ORW_MOST_IMAGES)
        return orw_error(ORW_ERR_INPUT, "%s: more than %d files", f->path, ORW_MOST_IMAGES);
    if (to->count == to->capacity) {
        const int capacity = to->capacity ? 2 * to->capacity : 256;
        char **paths = realloc(to->paths, (size_t)capacity * sizeof *paths);
        if (!paths) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d names", f->path, capacity);
        to->paths = paths;
        to->capacity = capacity;
    }
    if (asprintf(&to->paths[to->count], "%s%s%s%s", inside, *inside ? "/" : "", name, end) < 0)
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a name", f->path);
    to->count++;
    return ORW_OK;
}

static orw_status add_picture(orw_folder *f, const char *inside, const char *name) {
    if (orw_text_flaw(inside))
        return orw_error(ORW_ERR_INPUT,
                         "%s: a folder in it has a name that is no class: expected UTF-8 without control characters",
                         f->path);
    for (const char *c = name; *c; c++)
        if ((unsigned char)*c < 0x20 || *c == 0x7f)
            return orw_error(ORW_ERR_INPUT, "%s: a picture has a control character in its name", f->path);
    *(*inside ? &f->deep : &f->flat) = true;
    return add(f, &f->pictures, inside, name, "");
}

/* The listing mostly tells: on a cluster's file system each question about a file goes to a server. */
static bool is_folder(DIR *all, const struct dirent *entry) {
    struct stat about;
    if (entry->d_type != DT_UNKNOWN && entry->d_type != DT_LNK) return entry->d_type == DT_DIR;
    return fstatat(dirfd(all), entry->d_name, &about, 0) == 0 && S_ISDIR(about.st_mode);
}

static orw_status list(orw_folder *f, const char *inside);

static orw_status take_entry(orw_folder *f, const char *inside, const char *name, bool folder) {
    if (*name == '.' || orw_word_among(name, "__MACOSX|Icon\r|Thumbs.db|desktop.ini|@eaDir")) return ORW_OK;
    if (!folder) return orw_is_picture_name(name) ? add_picture(f, inside, name) : add(f, &f->others, inside, name, "");
    if (*inside) return add(f, &f->others, inside, name, "/");
    ORW_CALL(add(f, &f->folders, "", name, ""));
    return list(f, name);
}

static orw_status list(orw_folder *f, const char *inside) {
    char *directory = NULL;
    if (asprintf(&directory, "%s%s%s", f->path, *inside ? "/" : "", inside) < 0)
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory", f->path);
    DIR *all = opendir(directory);
    orw_status status =
        all ? ORW_OK : orw_error(ORW_ERR_INPUT, "%s: expected a folder: %s", directory, strerror(errno));
    for (const struct dirent *entry; status == ORW_OK && (entry = readdir(all));)
        status = take_entry(f, inside, entry->d_name, is_folder(all, entry));
    if (all) closedir(all);
    free(directory);
    return status;
}

static void sort(orw_paths *p) {
    if (p->count) qsort(p->paths, (size_t)p->count, sizeof *p->paths, compare);
}

orw_status orw_folder_list(orw_folder *f) {
    ORW_CALL(list(f, ""));
    sort(&f->pictures);
    sort(&f->folders);
    sort(&f->others);
    f->read = calloc((size_t)f->others.count + 1, sizeof *f->read);
    return f->read ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: no memory", f->path);
}

static void clear(orw_paths *p) {
    for (int i = 0; i < p->count; i++) free(p->paths[i]);
    free(p->paths);
}

void orw_folder_clear(orw_folder *f) {
    clear(&f->pictures);
    clear(&f->folders);
    clear(&f->others);
    free(f->read);
}
