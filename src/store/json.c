/* json.c - small JSON files that lie beside weights: diffusers' config.json, PEFT's adapter_config.json. */
#include "pipeline_config.h"

#include <errno.h>
#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/local.h"

enum { most_bytes = 1 << 20 };

orw_status orw_json_beside(const char *file, const char *name, char path[ORW_OUTPUT]) {
    const char *slash = strrchr(file, '/');
    int length = snprintf(path, ORW_OUTPUT, "%.*s%s", slash ? (int)(slash + 1 - file) : 0, file, name);
    if (length < ORW_OUTPUT) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "the file's name is %zu characters long, expected fewer than 4000", strlen(file));
}

/* Python writes Infinity, which JSON has not, and transformers "no limit" as an integer of 31 digits: both become the
 * largest power of ten. text[size] is 0. */
static void replace_infinity(char *text, size_t size) {
    bool quoted = false;
    for (size_t i = 0; i < size; i++) {
        if (text[i] == '"') quoted = !quoted;
        if (text[i] == '\\') i++;
        if (quoted || i >= size) continue;
        const size_t length = strspn(text + i, "0123456789.eE+"), digits = strspn(text + i, "0123456789");
        const size_t huge = strncmp(text + i, "Infinity", 8) == 0 ? 8 : digits == length && digits > 19 ? digits : 0;
        if (huge) memcpy(memset(text + i, ' ', huge), "1e308", 5);
        if (length) i += length - 1;
    }
}

orw_status orw_json_parse(const char *path, const char *bytes, size_t size, json_t **object) {
    const size_t mark = size >= 3 && memcmp(bytes, "\357\273\277", 3) == 0 ? 3 : 0; /* Notepad's byte order mark */
    ORW_LOCAL(orw_free) char *text = calloc(size + 1, 1);
    json_error_t error;
    *object = NULL;
    if (!text) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to read it", path);
    replace_infinity(memcpy(text, bytes, size), size);
    json_t *found = json_loadb(text + mark, size - mark, JSON_REJECT_DUPLICATES, &error);
    /* cppcheck-suppress memleak ; ORW_LOCAL */
    if (!found) return orw_error(ORW_ERR_INPUT, "%s: no valid JSON: %s (line %d)", path, error.text, error.line);
    if (!json_is_object(found)) {
        json_decref(found);
        /* cppcheck-suppress memleak */
        return orw_error(ORW_ERR_INPUT, "%s: no JSON object found", path);
    }
    *object = found;
    /* cppcheck-suppress memleak */
    return ORW_OK;
}

orw_status orw_json_read(const char *path, json_t **object) {
    ORW_LOCAL(orw_free) void *bytes = NULL;
    struct stat about;
    size_t size;
    *object = NULL;
    if (stat(path, &about) != 0) return orw_error(ORW_ERR_INPUT, "%s: cannot be opened: %s", path, strerror(errno));
    if (!S_ISREG(about.st_mode) || about.st_size > most_bytes)
        return orw_error(ORW_ERR_INPUT, "%s: no plain file of at most %d bytes", path, most_bytes);
    ORW_CALL(orw_read_file(path, &bytes, &size));
    return orw_json_parse(path, bytes, size, object);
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
