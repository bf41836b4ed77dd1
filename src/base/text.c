/* text.c - strict conversions between text and numbers. */
#include "text.h"

#include "textfile.h"

#include <errno.h>
#include <limits.h>
#include <locale.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

orw_status orw_check_locale(void) {
    const char *point = localeconv()->decimal_point;
    if (strcmp(point, ".") == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "locale: its numbers are written with '%s', expected '.': setlocale(LC_NUMERIC, \"C\") first",
                     point);
}

bool orw_text_to_int(const char *text, int *value) {
    const char *digits = text + (*text == '-');
    if (*digits == '\0' || strspn(digits, "0123456789") != strlen(digits)) return false;
    errno = 0;
    long number = strtol(text, NULL, 10);
    if (errno || number < INT_MIN || number > INT_MAX) return false;
    *value = (int)number;
    return true;
}

bool orw_text_to_real(const char *text, double *value) {
    if (*text == '\0' || strspn(text, "0123456789+-.eE") != strlen(text)) return false;
    char *end;
    double number = strtod(text, &end);
    if (end == text || *end || !isfinite(number)) return false;
    *value = number + 0.0; /* -0 becomes 0: equal numbers, equal texts */
    return true;
}

bool orw_text_to_bool(const char *text, bool *value) {
    *value = strcasecmp(text, "true") == 0;
    return *value || strcasecmp(text, "false") == 0;
}

#define PLAIN 1e6 /* what is smaller has no positive exponent: 10 and 1200, not 1e+01 and 1.2e+03 */

void orw_text_from_real(double value, char text[ORW_REAL_TEXT]) {
    for (int digits = 1; digits <= 17; digits++) {
        snprintf(text, ORW_REAL_TEXT, "%.*g", digits, value);
        if (strtod(text, NULL) == value && !(fabs(value) < PLAIN && strstr(text, "e+"))) return;
    }
}

static bool is_blank(char c) {
    return c == ' ' || c == '\t';
}

bool orw_text_next_item(const char **cursor, const char **item, size_t *length) {
    const char *start = *cursor;
    if (!start) return false;
    while (is_blank(*start)) start++;
    size_t span = (size_t)(orw_text_find_unquoted(start, ',') - start);
    *cursor = start[span] ? start + span + 1 : NULL;
    while (span > 0 && is_blank(start[span - 1])) span--;
    *item = start;
    *length = span;
    return true;
}

int orw_choice_of(const char *choices, const char *word, size_t length) {
    for (int i = 0; *choices; i++) {
        const size_t own = strcspn(choices, "|");
        if (own == length && strncmp(choices, word, length) == 0) return i;
        choices += own + (choices[own] == '|');
    }
    return -1;
}

bool orw_is_choice(const char *choices, const char *word) {
    return orw_choice_of(choices, word, strlen(word)) >= 0;
}

void orw_real_text(double value, char text[ORW_REAL_CHARACTERS]) {
    orw_text_from_real(value, text);
}
