/* folder.h - what lies in a folder of pictures, and what is said of them. Private to data. */
#ifndef ORW_DATA_FOLDER_H
#define ORW_DATA_FOLDER_H

#include "base/textfile.h"
#include "sets.h"

/* Paths within the folder, "cat.png" or "cats/1.png", in the order of their bytes. */
typedef struct orw_paths {
    int count, capacity;
    char **paths;
} orw_paths;

typedef struct orw_folder {
    const char *path;
    orw_paths pictures, folders; /* folders: those directly in it */
    orw_paths others;            /* all other files; folders that lie too deep, with a slash at their end */
    bool *read;                  /* [others.count]: as labels or captions */
    bool flat, deep;             /* there are pictures in it, in folders in it */
} orw_folder;

/* ---- folder_list.c */

/* Finds the files; `path` is given. The caller clears, also after a failure. */
orw_status orw_folder_list(orw_folder *f);
void orw_folder_clear(orw_folder *f);
bool orw_is_picture_name(const char *name);
/* Is the word one of "this|that", capitals or not? Its place among them from 1, else 0. */
int orw_word_among(const char *word, const char *words);

/* ---- folder_layout.c */

/* Refuses a folder without pictures, or with some at two depths. */
orw_status orw_folder_check_pictures(const orw_folder *f);
/* Of folders such as train and test: refuses them as classes, else warns that they are taken together. */
orw_status orw_folder_check_parts(const orw_folder *f, bool as_classes);
/* Warns of all that is neither a picture nor was read. */
void orw_folder_tell_left_out(const orw_folder *f);

/* ---- folder_index.c: the picture that a table means */

/* A name as it looks on the screen: trimmed, any blank in it a plain one. In place; NULL stays NULL. */
char *orw_name_plain(char *name);

typedef struct orw_folder_index orw_folder_index;
orw_status orw_folder_index_create(const orw_folder *f, orw_folder_index **index);
void orw_folder_index_destroy(orw_folder_index **index);
/* Its number; -1: none, or several. Accents and blanks may be stored otherwise, slashes be backslashes, and ./ or a
 * path to the folder stand in front. `stem`: the name lacks its ending. */
int orw_folder_index_find(const orw_folder_index *index, const char *name, bool stem);

/* ---- texts.c, texts_table.c: a label or a caption for each picture */

typedef struct orw_texts {
    const orw_folder *folder;
    const orw_folder_index *index;
    const char *columns; /* what their column may be called, "label|class", the best first */
    const char *path;    /* of the file that is read */
    char **texts;        /* [pictures], trimmed, accents composed */
    int *lines;          /* [pictures], where each stood; 0: in no table */
    int found;
} orw_texts;
#define ORW_FILE_COLUMNS "file_name|filename|file|image|image_name|image_path|path|img|image_id|id"

/* `text`, which is changed, for a picture; -1 is refused as `name`. Line breaks become blanks. */
orw_status orw_texts_put(orw_texts *t, int line, int picture, const char *name, char *text);
/* From the text of a file, which is changed. Where that says nothing of this kind, t->found stays 0. */
orw_status orw_texts_of_json_lines(orw_texts *t, char *text);
/* `named`: a column counts only under one of its names, also where it is the only one. */
orw_status orw_texts_of_table(orw_texts *t, char *text, bool named);

/* ---- labels.c, folder_texts.c */

/* Numbers, where all texts are from 0 to 255, else names of classes, numbered in the order of their bytes. */
orw_status orw_texts_as_labels(const orw_texts *t, orw_dataset *dataset);
/* Labels and captions of the pictures; without a table of labels the folders in it are classes. */
orw_status orw_folder_texts(orw_folder *f, orw_dataset *dataset);

#endif
