/* texts.c - what may be the label or caption of a picture, and metadata.jsonl, which has an object for each. */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "folder.h"

enum { longest_text = 1000 };

static char *one_line(char *text) {
    char *to = text;
    for (char *rest = text; rest;) {
        const char *line = orw_text_trim(strsep(&rest, "\n\r\t"));
        const size_t length = strlen(line);
        if (length && to > text) *to++ = ' ';
        memmove(to, line, length);
        to += length;
    }
    *to = '\0';
    return text;
}

orw_status orw_texts_put(orw_texts *t, int line, int picture, const char *name, char *text) {
    const char *flaw = orw_text_flaw(picture < 0 ? name : one_line(text));
    if (flaw) return orw_error(ORW_ERR_INPUT, "%s: line %d: %s", t->path, line, flaw);
    if (picture < 0)
        return orw_error(ORW_ERR_INPUT, "%s: line %d: '%.200s' is no PNG or JPEG file of the folder", t->path, line,
                         name);
    if (t->texts[picture])
        return orw_error(ORW_ERR_INPUT, "%s: line %d: '%.200s' stands there twice", t->path, line, name);
    t->texts[picture] = orw_text_composed(text);
    if (!t->texts[picture]) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a line", t->path);
    t->lines[picture] = line;
    t->found++;
    const size_t length = strlen(t->texts[picture]);
    if (length >= 1 && length <= longest_text) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: line %d: '%.200s' has a text of %zu bytes, expected 1 to %d", t->path, line,
                     name, length, longest_text);
}

/* The member with the best of these names; NULL: none. */
static json_t *member(json_t *object, const char *names) {
    const char *key;
    json_t *value, *found = NULL;
    int best = 0;
    json_object_foreach(object, key, value) {
        const int place = orw_word_among(key, names);
        if (!place || (found && place >= best)) continue;
        best = place;
        found = value;
    }
    return found;
}

static orw_status take_object(orw_texts *t, int line, json_t *object) {
    const char *name = json_string_value(member(object, ORW_FILE_COLUMNS));
    json_t *value = member(object, t->columns);
    if (!value) return ORW_OK;
    if (json_array_size(value) == 1) value = json_array_get(value, 0);
    if (!name || json_is_null(value) || json_is_array(value) || json_is_object(value))
        return orw_error(ORW_ERR_INPUT, "%s: line %d: expected \"file_name\" and one \"%.*s\", not null or a list",
                         t->path, line, (int)strcspn(t->columns, "|"), t->columns);
    char *text = json_is_string(value) ? strdup(json_string_value(value)) : json_dumps(value, JSON_ENCODE_ANY);
    if (!text) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for a line", t->path);
    const int picture = orw_folder_index_find(t->index, name, !orw_is_picture_name(name));
    const orw_status status = orw_texts_put(t, line, picture, name, text);
    free(text);
    return status;
}

orw_status orw_texts_of_json_lines(orw_texts *t, char *text) {
    orw_status status = ORW_OK;
    for (int line = 1; text && status == ORW_OK; line++) {
        json_error_t error;
        const char *source = orw_text_trim(strsep(&text, "\n"));
        if (!*source) continue;
        json_t *object = json_loads(source, JSON_REJECT_DUPLICATES, &error);
        status = json_is_object(object)
                     ? take_object(t, line, object)
                     : orw_error(ORW_ERR_INPUT, "%s: line %d: %s; expected one JSON object a line, in UTF-8", t->path,
                                 line, object ? "a list" : error.text);
        json_decref(object);
    }
    return status;
}
