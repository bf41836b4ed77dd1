/* texts_table.c - a table of labels or captions: which column has the files, and which the texts.
 *
 * Rows above the first that names a picture are titles and a header. None that matters is lost so, since every picture
 * must have its row. */
#include <string.h>

#include "folder.h"

typedef struct header {
    int width, names; /* cells, and those of them that are not empty; 0: there is no header */
    int file, text;   /* columns, by their names; -1: none is called so, or two are */
    bool numbered;    /* the first column has no name: pandas and R count the rows in it */
    bool by_id;       /* the column of files is called "id" or the like, and may only count the rows */
    int filled;       /* the column that had the text in the last row; -1: no row yet */
} header;

static int column_called(const orw_rows *row, const char *names) {
    int best = 0, column = -1;
    for (int c = 0; c < row->count; c++) {
        const int place = orw_word_among(row->cells[c] + strspn(row->cells[c], "# "), names);
        if (place && place == best) column = -1;
        if (!place || (best && place >= best)) continue;
        best = place;
        column = c;
    }
    return column;
}

static header header_of(const orw_texts *t, const orw_rows *row) {
    header h = {.width = row->count,
                .file = column_called(row, ORW_FILE_COLUMNS),
                .text = column_called(row, t->columns),
                .numbered = !*row->cells[0],
                .filled = -1};
    h.by_id = h.file == column_called(row, "image_id|id");
    for (int c = 0; c < row->count; c++) h.names += *row->cells[c] != '\0';
    return h;
}

/* The column in which a row names a picture, or seems to; -1: none. A name without its ending counts only where files
 * are expected: the label 7 is not 7.png. */
static int column_of_files(const orw_texts *t, const orw_rows *row, const header *h) {
    const int expected = h->file >= 0 ? h->file : h->numbered + (h->text == h->numbered);
    const char *called = h->file >= 0 && h->file < row->count ? row->cells[h->file] : NULL;
    if (called && (orw_is_picture_name(called) || (!h->by_id && orw_folder_index_find(t->index, called, true) >= 0)))
        return h->file;
    for (int c = 0; c < row->count; c++)
        if (orw_folder_index_find(t->index, row->cells[c], false) >= 0) return c;
    if (row->count < 2 || expected >= row->count) return -1;
    const char *cell = row->cells[expected];
    if (orw_word_among(cell, ORW_FILE_COLUMNS)) return -1;
    const bool stems = h->file >= 0 || h->names <= 2; /* else the column may count the rows */
    return orw_is_picture_name(cell) || (stems && orw_folder_index_find(t->index, cell, true) >= 0) ? expected : -1;
}

static orw_status take_row(orw_texts *t, const orw_rows *row, header *h, int files) {
    const bool aligned = row->separator == '\t' && h->names <= 2; /* by as many tabs as it takes */
    const bool by_name = h->text >= 0 && h->text != files && h->names > 2;
    const char *name = files < row->count ? row->cells[files] : "";
    char none[] = "", *text = none;
    if (row->count == 1 && !orw_is_picture_name(name))
        return orw_error(ORW_ERR_INPUT, "%s: line %d: expected a file, %s and a text", t->path, row->line,
                         row->separator == '\t' ? "a tab" : "the separator of the other lines");
    for (int c = h->numbered; c < row->count; c++) {
        if (c == files || !*row->cells[c] || (by_name && c != h->text && c < h->width)) continue;
        const bool moved = !aligned && h->filled >= 0 && c != h->filled;
        if (*text || moved || (by_name && c >= h->width))
            return orw_error(ORW_ERR_INPUT,
                             "%s: line %d: more columns than a file and a text: expected quotes around a text with the "
                             "separator in it, or a header that names all columns, one of them '%.*s'",
                             t->path, row->line, (int)strcspn(t->columns, "|"), t->columns);
        text = row->cells[c];
        h->filled = c;
    }
    return orw_texts_put(t, row->line, orw_folder_index_find(t->index, name, !orw_is_picture_name(name)), name, text);
}

orw_status orw_texts_of_table(orw_texts *t, char *text, bool named) {
    header h = {.file = -1, .text = -1, .filled = -1};
    int files = -1;
    orw_rows row;
    for (orw_rows_begin(&row, text); orw_rows_next(&row);) {
        const bool comment = row.comment && orw_folder_index_find(t->index, row.cells[0], false) < 0;
        if (files < 0 && !comment) files = column_of_files(t, &row, &h);
        if (files < 0) {
            const header above = header_of(t, &row);
            if (above.names > 1 && (above.file >= 0 || (!comment && h.file < 0 && h.text < 0))) h = above;
            continue;
        }
        if (named && h.text < 0) return ORW_OK;
        const bool header_again = files < row.count && orw_word_among(row.cells[files], ORW_FILE_COLUMNS) &&
                                  column_called(&row, t->columns) == h.text; /* of tables that were joined */
        if (!comment && !header_again) ORW_CALL(take_row(t, &row, &h, files));
    }
    return ORW_OK;
}
