/* text.h - the beginnings and ends of texts, and strict conversions between text and numbers. */
#ifndef ORW_BASE_TEXT_H
#define ORW_BASE_TEXT_H

#include <stddef.h>
#include <string.h>
#include <strings.h>

static inline bool begins_with(const char *text, const char *start) {
    return strncmp(text, start, strlen(start)) == 0;
}

static inline bool ends_with(const char *text, const char *end) {
    return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

/* As ends_with, in any case: Windows writes DESIGNS.CSV. */
static inline bool has_extension(const char *path, const char *end) {
    return strlen(path) >= strlen(end) && strcasecmp(path + strlen(path) - strlen(end), end) == 0;
}

#define ORW_REAL_TEXT 32 /* bytes that hold any real's shortest text */

/* The whole of `text` must be the number: no blanks, no rest, no hexadecimal, nothing infinite. */
bool orw_text_to_int(const char *text, int *value);
bool orw_text_to_real(const char *text, double *value);
bool orw_text_to_bool(const char *text, bool *value);
/* The fewest digits that read back as the same double: equal numbers have equal texts. */
void orw_text_from_real(double value, char text[ORW_REAL_TEXT]);
/* Next item of a comma-separated list, without surrounding blanks: advances *cursor, false at the end.
 * An empty list has no items; "1,,2" has an empty one. The item is not terminated: it has *length bytes. */
bool orw_text_next_item(const char **cursor, const char **item, size_t *length);

#endif
