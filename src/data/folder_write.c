/* folder_write.c - images as a folder of PNG files, which folder.c reads back. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sets.h"

enum { longest_path = 4096 };
static const char mark[] = ".orw-partial"; /* in a folder that is being written: what is in it is ours */

static orw_status path_of(const char *folder, const char *name, char path[longest_path]) {
    if (snprintf(path, longest_path, "%s/%s", folder, name) < longest_path) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%.200s...: the name is too long", folder);
}

static orw_status write_pictures(const char *folder, const orw_dataset *d) {
    const size_t D = (size_t)d->height * (size_t)d->width * (size_t)d->channels;
    char path[longest_path], name[32];
    for (int i = 0; i < d->count; i++) {
        snprintf(name, sizeof name, "%06d.png", i);
        ORW_CALL(path_of(folder, name, path));
        ORW_CALL(orw_png_put(path, d->height, d->width, d->channels, d->pixels + (size_t)i * D));
    }
    return ORW_OK;
}

/* In quotes where it would be read as another text without them (orw_rows_next). */
static void write_line(FILE *out, int i, const char *text) {
    const bool quoted = text[0] == '"';
    fprintf(out, "%06d.png\t%s", i, quoted ? "\"" : "");
    for (const char *c = text; *c; c++) {
        if (quoted && *c == '"') fputc('"', out);
        fputc(*c, out);
    }
    fputs(quoted ? "\"\n" : "\n", out);
}

/* A class by its noun, else by its number. */
static void write_label(const orw_dataset *d, int i, FILE *out) {
    char number[16];
    snprintf(number, sizeof number, "%d", d->labels[i]);
    write_line(out, i, d->nouns ? d->nouns[d->labels[i]] : number);
}

static void write_caption(const orw_dataset *d, int i, FILE *out) {
    write_line(out, i, d->captions[i]);
}

static orw_status write_texts(const char *folder, const char *name, const orw_dataset *d,
                              void (*write)(const orw_dataset *, int, FILE *)) {
    char path[longest_path], *text = NULL;
    size_t length = 0;
    ORW_CALL(path_of(folder, name, path));
    FILE *out = open_memstream(&text, &length);
    if (!out) return orw_error(ORW_ERR_SYSTEM, "%s: no memory", path);
    for (int i = 0; i < d->count; i++) write(d, i, out);
    orw_status status =
        fclose(out) == 0 ? orw_replace_file(path, text, length) : orw_error(ORW_ERR_SYSTEM, "%s: no memory", path);
    free(text);
    return status;
}

static orw_status write_all(const char *folder, const orw_dataset *d) {
    char path[longest_path];
    ORW_CALL(path_of(folder, mark, path));
    ORW_CALL(orw_replace_file(path, "", 0));
    ORW_CALL(write_pictures(folder, d));
    if (d->labels) ORW_CALL(write_texts(folder, "labels.tsv", d, write_label));
    return d->captions ? write_texts(folder, "captions.tsv", d, write_caption) : ORW_OK;
}

/* All of it on the disk before it has its name. */
static orw_status settle(const char *folder) {
    const int handle = open(folder, O_RDONLY | O_DIRECTORY);
    const bool good = handle >= 0 && syncfs(handle) == 0;
    const int why = errno;
    if (handle >= 0) close(handle);
    return good ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: cannot be written: %s", folder, strerror(why));
}

/* Whether write_all gives files this name, whole or aside (NAME.partial). */
static bool is_ours(const char *name) {
    const size_t digits = strspn(name, "0123456789");
    const char *rest = name + digits;
    if (digits == 0 && (strncmp(name, "labels.tsv", 10) == 0 || strncmp(name, "captions.tsv", 12) == 0))
        rest = strchr(name, '.');
    return rest != name && (strncmp(rest, ".png", 4) == 0 || strncmp(rest, ".tsv", 4) == 0) &&
           (rest[4] == '\0' || strcmp(rest + 4, ".partial") == 0);
}

/* What write_all has written so far, now or before a signal ended it; what anyone else has put there stays. */
static void remove_all(const char *folder) {
    char path[longest_path], marked[longest_path];
    if (path_of(folder, mark, marked) != ORW_OK || !orw_file_exists(marked)) {
        rmdir(folder); /* if it is empty */
        return;
    }
    DIR *entries = opendir(folder);
    if (!entries) return;
    for (const struct dirent *entry; (entry = readdir(entries));)
        if (is_ours(entry->d_name) && path_of(folder, entry->d_name, path) == ORW_OK) unlink(path);
    closedir(entries);
    unlink(marked);
    rmdir(folder);
}

orw_status orw_folder_write(const char *path, const orw_dataset *dataset) {
    char aside[longest_path], whole[longest_path];
    snprintf(whole, sizeof whole, "%s", path);
    for (size_t n = strlen(whole); n > 1 && whole[n - 1] == '/';) whole[--n] = '\0';
    if ((size_t)snprintf(aside, sizeof aside, "%s.partial", whole) >= sizeof aside)
        return orw_error(ORW_ERR_INPUT, "%.200s...: the name is too long", path);
    remove_all(aside); /* of an export that was killed */
    if (mkdir(aside, 0777) != 0)
        return orw_error(ORW_ERR_INPUT, "%s: cannot be made%s: %s", aside,
                         errno == EEXIST ? ", and holds files of others" : "", strerror(errno));
    orw_status status = write_all(aside, dataset);
    if (status == ORW_OK) status = settle(aside);
    if (status == ORW_OK && rename(aside, whole) != 0)
        status =
            orw_error(ORW_ERR_INPUT, "%s: %s, expected an empty folder or nothing of that name", path, strerror(errno));
    if (status != ORW_OK)
        remove_all(aside);
    else if (path_of(whole, mark, aside) == ORW_OK)
        unlink(aside);
    return status;
}
