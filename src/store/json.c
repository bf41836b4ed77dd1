/* json.c - small JSON files that lie beside weights: diffusers' config.json, PEFT's adapter_config.json. */
#include "orw/pipeline.h"

#include <errno.h>
#include <jansson.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>

enum { most_bytes = 1 << 20 };

orw_status orw_json_beside(const char *file, const char *name, char path[ORW_OUTPUT]) {
    const char *slash = strrchr(file, '/');
    int length = snprintf(path, ORW_OUTPUT, "%.*s%s", slash ? (int)(slash + 1 - file) : 0, file, name);
    if (length < ORW_OUTPUT) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "the file's name is %zu characters long, expected fewer than 4000", strlen(file));
}

orw_status orw_json_read(const char *path, json_t **object) {
    json_error_t error;
    struct stat about;
    *object = NULL;
    if (stat(path, &about) != 0) return orw_error(ORW_ERR_INPUT, "%s: cannot be opened: %s", path, strerror(errno));
    if (!S_ISREG(about.st_mode) || about.st_size > most_bytes)
        return orw_error(ORW_ERR_INPUT, "%s: no plain file of at most %d bytes", path, most_bytes);
    FILE *stream = fopen(path, "rb");
    if (!stream) return orw_error(ORW_ERR_INPUT, "%s: cannot be opened: %s", path, strerror(errno));
    char mark[3]; /* Notepad's byte order mark */
    if (fread(mark, 1, 3, stream) != 3 || memcmp(mark, "\357\273\277", 3) != 0) rewind(stream);
    json_t *found = json_loadf(stream, JSON_REJECT_DUPLICATES, &error);
    fclose(stream);
    if (!found) return orw_error(ORW_ERR_INPUT, "%s: no valid JSON: %s (line %d)", path, error.text, error.line);
    if (!json_is_object(found)) {
        json_decref(found);
        return orw_error(ORW_ERR_INPUT, "%s: no JSON object found", path);
    }
    *object = found;
    return ORW_OK;
}

/* [1, 2] -> "1,2"; ["a", "b"] -> "a,b"; [] -> "none". */
static orw_status list_text(const char *path, const char *key, const json_t *list, char text[ORW_JSON_TEXT]) {
    size_t used = 0, i;
    const json_t *item;
    snprintf(text, ORW_JSON_TEXT, "none");
    json_array_foreach(list, i, item) {
        json_int_t number = json_integer_value(item);
        const char *word = json_string_value(item);
        if (word && strlen(word) < 64 && used < 400) {
            used += (size_t)snprintf(text + used, ORW_JSON_TEXT - used, i ? ",%s" : "%s", word);
            continue;
        }
        if (!json_is_integer(item) || number < 0 || number > INT_MAX || used > 480)
            return orw_error(ORW_ERR_INPUT, "%s: %s: a list of other things than few integers found", path, key);
        used += (size_t)snprintf(text + used, ORW_JSON_TEXT - used, i ? ",%d" : "%d", (int)number);
    }
    return ORW_OK;
}

orw_status orw_json_as_text(const char *path, const char *key, const json_t *value, char text[ORW_JSON_TEXT]) {
    if (json_is_null(value))
        snprintf(text, ORW_JSON_TEXT, "none");
    else if (json_is_array(value))
        return list_text(path, key, value, text);
    else if (json_is_string(value))
        snprintf(text, ORW_JSON_TEXT, "%s", json_string_value(value));
    else if (json_is_boolean(value))
        snprintf(text, ORW_JSON_TEXT, "%s", json_is_true(value) ? "true" : "false");
    else if (json_is_number(value))
        snprintf(text, ORW_JSON_TEXT, "%.9g", json_number_value(value));
    else
        return orw_error(ORW_ERR_INPUT, "%s: %s: an object found, expected a number, a text or a list", path, key);
    return ORW_OK;
}
