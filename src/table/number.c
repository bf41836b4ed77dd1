/* number.c - numbers as spreadsheets and programs write them: -1,234.5  −1.234,5  1 234,5  1'234.5  1.5E+03  1.5D3. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "table.h"

enum { LONGEST = 400 }; /* %f of the largest double fits */

static bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

static int copy_digits(const char **from, char **to) {
    int count = 0;
    for (; is_digit(**from); count++) *(*to)++ = *(*from)++;
    return count;
}

static void copy_sign(const char **from, char **to) {
    const bool typeset = strncmp(*from, "−", strlen("−")) == 0;
    if (typeset || **from == '-') *(*to)++ = '-';
    *from += typeset ? strlen("−") : **from == '-' || **from == '+';
}

/* Bytes of a sign that parts thousands, if three digits follow it; else 0. */
static size_t parting(const char *at, char other) {
    const size_t length = *at == other || *at == '\''          ? 1
                          : strncmp(at, "’", strlen("’")) == 0 ? strlen("’")
                                                               : (size_t)orw_text_blank(at);
    return length && strspn(at + length, "0123456789") == 3 ? length : 0;
}

bool orw_number_read(const char *cell, orw_decimal mark, double *value) {
    const char own = mark == ORW_COMMA ? ',' : '.', other = mark == ORW_COMMA ? '.' : ',';
    char plain[LONGEST + 1], *to = plain;
    if (strlen(cell) > LONGEST) return false;
    copy_sign(&cell, &to);
    const bool zero = *cell == '0';
    int digits = copy_digits(&cell, &to);
    bool grouped = false;
    for (size_t length; digits >= 1 && digits <= 3 && !zero && *cell != own && (length = parting(cell, other));) {
        cell += length;
        grouped = copy_digits(&cell, &to);
    }
    if (*cell == own) {
        *to++ = '.';
        cell++;
        digits += copy_digits(&cell, &to);
    }
    if (digits == 0) return false;
    if (*cell && !grouped && strchr("eEdD", *cell)) {
        *to++ = 'e';
        cell++;
        copy_sign(&cell, &to);
        if (copy_digits(&cell, &to) == 0) return false;
    }
    *to = '\0';
    if (!*cell && value) *value = strtod(plain, NULL);
    return !*cell;
}

bool orw_is_number(const char *cell) {
    return orw_number_read(cell, ORW_POINT, NULL) || orw_number_read(cell, ORW_COMMA, NULL);
}

bool orw_cell_read(const char *cell, orw_decimal mark, double *value) {
    const size_t length = strlen(cell);
    char number[LONGEST + 1];
    if (length == 0 || length > LONGEST || cell[length - 1] != '%') return orw_number_read(cell, mark, value);
    snprintf(number, sizeof number, "%.*s", (int)length - 1, cell);
    if (!orw_number_read(orw_text_trim(number), mark, value)) return false;
    if (value) *value /= 100;
    return true;
}

bool orw_is_number_or_percentage(const char *cell) {
    return orw_cell_read(cell, ORW_POINT, NULL) || orw_cell_read(cell, ORW_COMMA, NULL);
}

char *orw_number_swap_marks(char *text) {
    for (char *at = text; (at = strpbrk(at, ".,")); at++) *at = *at == '.' ? ',' : '.';
    return text;
}

/* With more digits than float32 has only where the value has them: a constant stays as it was typed. */
char *orw_number_text(double value, char text[ORW_REAL_CHARACTERS + 1]) {
    const size_t size = ORW_REAL_CHARACTERS + 1;
    const bool single = (double)(float)value == value;
    if (isnan(value))
        snprintf(text, size, "nan");
    else if (single && fabs(value) < 1e15 && value == floor(value))
        snprintf(text, size, "%.0f", value);
    else if (!single)
        orw_real_text(value, text);
    else
        for (int digits = 6; digits <= 9; digits++) {
            snprintf(text, size, "%.*g", digits, value);
            if ((float)strtod(text, NULL) == (float)value) break;
        }
    return text;
}
