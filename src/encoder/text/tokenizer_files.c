/* tokenizer_files.c - reading the files of a tokenizer. */
#include "tokenizer.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { MOST_BYTES = 64 << 20 };

orw_status orw_tokenizer_file(orw_tokenizer *t, const char *name, char **bytes, size_t *count) {
    static const char pointer[] = "version https://git-lfs";
    char path[ORW_TOKENIZER_PATH];
    struct stat about;
    void *read = NULL;
    *bytes = NULL;
    snprintf(path, sizeof path, "%s/%s", t->folder, name);
    if (!orw_file_exists(path)) return ORW_OK;
    if (stat(path, &about) == 0 && (about.st_size == 0 || about.st_size > MOST_BYTES))
        return orw_error(ORW_ERR_INPUT, "%s: %lld bytes, expected 1 to %d", path, (long long)about.st_size, MOST_BYTES);
    ORW_CALL(orw_read_file(path, &read, count));
    if (*count > strlen(pointer) && memcmp(read, pointer, strlen(pointer)) == 0) {
        free(read);
        return orw_error(ORW_ERR_INPUT, "%s: a pointer of Git LFS, expected the file itself: git lfs pull", path);
    }
    t->digest = orw_digest(read, *count, t->digest);
    *bytes = read;
    return ORW_OK;
}

orw_status orw_tokenizer_json(orw_tokenizer *t, const char *name, json_t **object) {
    json_error_t error;
    char *bytes;
    size_t count;
    *object = NULL;
    ORW_CALL(orw_tokenizer_file(t, name, &bytes, &count));
    if (!bytes) return ORW_OK;
    const size_t mark = count >= 3 && memcmp(bytes, "\xEF\xBB\xBF", 3) == 0 ? 3 : 0;
    /* All numbers as reals: transformers writes "no limit" as an integer of 31 digits. */
    json_t *found = json_loadb(bytes + mark, count - mark, JSON_DECODE_INT_AS_REAL, &error);
    free(bytes);
    if (!found) return orw_error(ORW_ERR_INPUT, "%s/%s: no valid JSON in line %d", t->folder, name, error.line);
    if (json_is_object(found)) {
        *object = found;
        return ORW_OK;
    }
    json_decref(found);
    return orw_error(ORW_ERR_INPUT, "%s/%s: a JSON list, expected an object", t->folder, name);
}

int32_t orw_token_of(const json_t *number) {
    const double value = json_is_number(number) ? json_number_value(number) : -1;
    return value >= 0 && value < 1 << 24 && value == (int32_t)value ? (int32_t)value : -1;
}
