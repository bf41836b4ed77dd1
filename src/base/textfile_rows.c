/* textfile_rows.c - a text as rows of cells: RFC 4180, but that a quote which does not enclose a whole cell is text, as
 * it is in tables that are typed. */
#include <string.h>

#include "textfile.h"

static const char separators[] = "\t,;|";
enum { kinds = sizeof separators - 1 };

/* The sign that most lines have outside quotes; among equals a tab, else the one that more often comes first. */
static char separator_of(const char *text) {
    size_t lines[kinds] = {0}, first[kinds] = {0};
    int best = 0;
    for (; *text; text += *text == '\n') {
        bool seen[kinds] = {false}, any = false, quoted = false;
        const bool comment = *text == '#';
        for (; *text && *text != '\n'; text++) {
            const char *sign = strchr(separators, *text);
            quoted ^= *text == '"';
            if (!sign || (*text != '\t' && (quoted || comment)) || seen[sign - separators]) continue;
            lines[sign - separators]++;
            first[sign - separators] += !any;
            seen[sign - separators] = any = true;
        }
    }
    for (int k = 1; k < kinds; k++)
        if (lines[k] > lines[best] || (best > 0 && lines[k] == lines[best] && first[k] > first[best])) best = k;
    return separators[best];
}

void orw_rows_begin_with(orw_rows *rows, char *text, char separator) {
    rows->separator = separator;
    rows->rest = text;
    rows->lines = rows->count = 0;
}

void orw_rows_begin(orw_rows *rows, char *text) {
    const bool told = strncmp(text, "sep=", 4) == 0 && text[4] && strchr(separators, text[4]) && text[5] == '\n';
    orw_rows_begin_with(rows, told ? text + 6 : text, told ? text[4] : separator_of(text));
    rows->lines = told;
}

static char *skip_blanks(const orw_rows *rows, char *at) {
    while (*at != rows->separator && *at != '\n' && orw_text_blank(at)) at += orw_text_blank(at);
    return at;
}

/* Of a cell in quotes the closing one, else NULL. */
static char *closing_of(const orw_rows *rows, char *cell) {
    char *closing = *cell == '"' ? orw_text_closing_quote(cell) : NULL;
    if (!closing) return NULL;
    const char behind = *skip_blanks(rows, closing + 1);
    if (behind && behind != '\n' && behind != rows->separator) return NULL;
    const char *broken = memchr(cell, '\n', (size_t)(closing - cell));
    const bool next_row = broken && (rows->comment || memchr(broken, '\t', (size_t)(closing - broken)));
    return next_row ? NULL : closing;
}

/* *more: the row goes on behind it. */
static char *next_cell(orw_rows *rows, bool *more) {
    const char ends[] = {rows->separator, '\n', '\0'};
    char *cell = skip_blanks(rows, rows->rest), *closing = closing_of(rows, cell);
    char *end = closing ? closing : cell;
    end += strcspn(end, ends);
    *more = *end == rows->separator;
    rows->rest = end + (*end != '\0');
    *end = '\0';
    for (const char *c = cell; *c; c++) rows->lines += *c == '\n';
    return orw_text_trim(closing ? orw_text_unquote(cell, closing) : cell);
}

bool orw_rows_next(orw_rows *rows) {
    for (rows->count = 0; rows->count == 0 && *rows->rest;) {
        bool more = true;
        rows->line = ++rows->lines;
        rows->comment = *skip_blanks(rows, rows->rest) == '#';
        for (int c = 0; more; c++) {
            char *cell = next_cell(rows, &more);
            if (c < ORW_ROW_CELLS) rows->cells[c] = cell;
            if (*cell) rows->count = c < ORW_ROW_CELLS ? c + 1 : ORW_ROW_CELLS;
        }
    }
    return rows->count > 0;
}
