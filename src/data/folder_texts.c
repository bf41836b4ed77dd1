/* folder_texts.c - where the labels and captions of a folder's pictures are looked for. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "folder.h"

enum { most_bytes = 256 << 20, longest_cause = 1024 };

typedef struct search {
    orw_folder *folder;
    orw_texts texts;
    char path[PATH_MAX]; /* what texts.path points to */
    bool strict;         /* the source at hand is labels.tsv or captions.tsv */
    char *told;          /* [longest_cause] the last warning: one table may fail for labels and captions alike */
} search;

/* Files under other names than our own two may be meant for other programs: a flaw costs their texts, not the folder.
 */
static orw_status forgive(search *s, orw_status status) {
    orw_texts *t = &s->texts;
    if (status != ORW_ERR_INPUT || s->strict) return status;
    if (strcmp(s->told, orw_error_text()) != 0) orw_warn("%s; going on without these texts", orw_error_text());
    snprintf(s->told, longest_cause, "%s", orw_error_text());
    for (int i = 0; i < s->folder->pictures.count; i++) {
        free(t->texts[i]);
        t->texts[i] = NULL;
        t->lines[i] = 0;
    }
    t->found = 0;
    return ORW_OK;
}

static orw_status read_other(search *s, int other, char **text) {
    const char *name = s->folder->others.paths[other];
    s->strict = strcmp(name, "labels.tsv") == 0 || strcmp(name, "captions.tsv") == 0;
    snprintf(s->path, sizeof s->path, "%s/%s", s->folder->path, name);
    return orw_text_read(s->path, most_bytes, text);
}

/* Of the first picture without a text; there is one. */
static const char *first_without(const orw_texts *t) {
    int i = 0;
    while (t->texts[i]) i++;
    return t->folder->pictures.paths[i];
}

/* Capitals do not count, unless both spellings are there. -1: no such file. */
static int find_other(const orw_folder *f, const char *stem, const char *ending) {
    char name[32];
    snprintf(name, sizeof name, "%s%s", stem, ending);
    int other = f->others.count - 1; /* small letters sort last */
    while (other >= 0 && strcasecmp(f->others.paths[other], name) != 0) other--;
    return other;
}

/* A table has all pictures or none: labels.txt may be a list of classes, and metadata.csv about other things. */
static orw_status read_table(search *s, const char *stem, const char *ending) {
    orw_texts *t = &s->texts;
    const int other = t->found ? -1 : find_other(s->folder, stem, ending), count = s->folder->pictures.count;
    const bool general = strcmp(stem, "metadata") == 0;
    char *text;
    if (other < 0) return ORW_OK;
    orw_status status = read_other(s, other, &text);
    if (status == ORW_OK) {
        status =
            strcmp(ending, ".jsonl") == 0 ? orw_texts_of_json_lines(t, text) : orw_texts_of_table(t, text, general);
        free(text);
    }
    if (status == ORW_OK && !t->found && (general || strcmp(ending, ".tsv") != 0)) return ORW_OK;
    s->folder->read[other] = true;
    if (status == ORW_OK && t->found < count)
        status = orw_error(
            ORW_ERR_INPUT,
            "%s: no line for '%s' (%d of %d pictures have none): expected a file, a tab or comma and a text for each",
            t->path, first_without(t), count - t->found, count);
    return forgive(s, status);
}

static orw_status read_tables(search *s, const char *stem) {
    static const char *const endings[] = {".tsv", ".csv", ".jsonl", ".txt", ".tsv.txt"}; /* Notepad adds .txt */
    for (size_t e = 0; e < sizeof endings / sizeof *endings; e++) ORW_CALL(read_table(s, stem, endings[e]));
    ORW_CALL(read_table(s, "metadata", ".jsonl"));
    return read_table(s, "metadata", ".csv");
}

/* The picture that 01.txt or 01.png.txt lies beside; -1: none. */
static int picture_beside(const orw_texts *t, const char *file, const char *ending) {
    char name[PATH_MAX];
    const char *dot = strrchr(file, '.');
    if (!dot || strcasecmp(dot, ending) != 0) return -1;
    snprintf(name, sizeof name, "%.*s", (int)(dot - file), file);
    return orw_folder_index_find(t->index, name, !orw_is_picture_name(name));
}

static orw_status read_beside(search *s, const char *ending) {
    orw_texts *t = &s->texts;
    const orw_paths *others = &s->folder->others, *pictures = &s->folder->pictures;
    int there = 0, lacking = 0;
    if (t->found) return ORW_OK;
    memset(t->lines, 0, (size_t)pictures->count * sizeof *t->lines);
    for (int other = 0; other < others->count; other++) {
        const int picture = picture_beside(t, others->paths[other], ending);
        if (picture >= 0) there += t->lines[picture]++ == 0;
    }
    while (lacking < pictures->count && t->lines[lacking]) lacking++;
    if (there > 0 && there < pictures->count)
        orw_warn("%s: captions in %s files are left out: %d of %d pictures have none of their own, first '%s'",
                 s->folder->path, ending, pictures->count - there, pictures->count, pictures->paths[lacking]);
    orw_status status = ORW_OK;
    for (int other = 0; other < others->count && there == pictures->count; other++) {
        const int picture = picture_beside(t, others->paths[other], ending);
        char *text;
        if (picture < 0) continue;
        s->folder->read[other] = true;
        if (status == ORW_OK) status = read_other(s, other, &text);
        if (status != ORW_OK) continue;
        status = orw_texts_put(t, 1, picture, pictures->paths[picture], text);
        free(text);
    }
    return forgive(s, status);
}

static orw_status find_captions(search *s, orw_dataset *dataset) {
    s->texts.columns = "text|caption|captions|prompt";
    ORW_CALL(read_tables(s, "captions"));
    ORW_CALL(read_beside(s, ".caption"));
    ORW_CALL(read_beside(s, ".txt"));
    if (!s->texts.found) return ORW_OK;
    dataset->captions = s->texts.texts;
    s->texts.texts = NULL;
    return ORW_OK;
}

static orw_status label_by_folders(orw_texts *t) {
    t->path = t->folder->path;
    for (; t->found < t->folder->pictures.count; t->found++) {
        char name[PATH_MAX];
        const char *file = t->folder->pictures.paths[t->found];
        snprintf(name, sizeof name, "%.*s", (int)strcspn(file, "/"), file);
        t->texts[t->found] = orw_text_composed(name);
        if (!t->texts[t->found]) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for labels", t->path);
    }
    return ORW_OK;
}

static orw_status take_labels(orw_texts *t, orw_dataset *dataset) {
    for (int i = 0; i < t->found; i++) orw_name_plain(t->texts[i]);
    return t->found ? orw_texts_as_labels(t, dataset) : ORW_OK;
}

static orw_status find_labels(search *s, orw_dataset *dataset) {
    s->texts.columns = "label|labels|class|class_name|category|target";
    ORW_CALL(read_tables(s, "labels"));
    ORW_CALL(forgive(s, take_labels(&s->texts, dataset)));
    const bool by_folders = !s->texts.found && s->folder->deep;
    if (s->folder->deep) ORW_CALL(orw_folder_check_parts(s->folder, by_folders));
    if (!by_folders) return ORW_OK;
    ORW_CALL(label_by_folders(&s->texts));
    return take_labels(&s->texts, dataset);
}

static orw_status look_for(orw_status (*find)(search *, orw_dataset *), orw_folder *f, const orw_folder_index *index,
                           char *told, orw_dataset *dataset) {
    const size_t count = (size_t)f->pictures.count;
    search s = {.folder = f, .told = told};
    orw_texts *t = &s.texts;
    *t = (orw_texts){.folder = f, .index = index, .path = s.path};
    t->texts = calloc(count, sizeof *t->texts);
    t->lines = calloc(count, sizeof *t->lines);
    const orw_status status =
        t->texts && t->lines ? find(&s, dataset) : orw_error(ORW_ERR_SYSTEM, "%s: no memory for texts", f->path);
    for (size_t i = 0; t->texts && i < count; i++) free(t->texts[i]);
    free(t->texts);
    free(t->lines);
    return status;
}

orw_status orw_folder_texts(orw_folder *f, orw_dataset *dataset) {
    orw_folder_index *index = NULL;
    char told[longest_cause] = "";
    if (f->others.count) ORW_CALL(orw_folder_index_create(f, &index));
    orw_status status = look_for(find_labels, f, index, told, dataset);
    if (status == ORW_OK) status = look_for(find_captions, f, index, told, dataset);
    orw_folder_index_destroy(&index);
    return status;
}
