/* textfile.h - text and tables as editors and spreadsheets save them, on Windows and Macs, too. Whatever a person
 * writes for the suite is read through these functions. None is collective. */
#ifndef ORW_BASE_TEXTFILE_H
#define ORW_BASE_TEXTFILE_H

#include "base.h"

/* A file of at most `most` bytes as a string that the caller frees (NULL after a failure): UTF-16 with its mark becomes
 * UTF-8, byte order marks go, every kind of line end becomes \n. Other bytes stay, since comments and names of files
 * need not be UTF-8: see orw_text_flaw. ORW_ERR_INPUT, with what it is, for a workbook, rich text or binary data. */
orw_status orw_text_read(const char *path, size_t most, char **text);
/* The key that names an encoding, and its value: a name that iconv knows, or "". */
typedef struct orw_encoding {
    const char *key, *name;
} orw_encoding;
/* The same, but all of it becomes UTF-8: a file that is not, and has no mark, is in the `other` encoding or refused. */
orw_status orw_text_read_encoded(const char *path, size_t most, const orw_encoding *other, char **text);
/* As orw_text_read, of an open file, which may be a pipe; `path` names it in errors. */
orw_status orw_text_read_stream(FILE *file, const char *path, size_t most, char **text);

/* Bytes of the character that `text` begins with; 0 at its end, and where it is not UTF-8. */
int orw_text_character(const char *text);
/* Bytes of the blank that `text` begins with, 0 if it is none. No-break and zero-width spaces are blanks. */
int orw_text_blank(const char *text);
/* `text` without blanks at either end; in place. */
char *orw_text_trim(char *text);
/* Of a text that begins with a quote, the quote that closes it: a doubled one does not. NULL: there is none. */
char *orw_text_closing_quote(char *text);
/* What stands between these two, doubled quotes made single; in place. */
char *orw_text_unquote(char *opening, const char *closing);
/* The first `sign` of a text that is not between quotes, else its end. A quote opens at the start of a word and closes
 * at the end of one, so apostrophes within words do neither. */
const char *orw_text_find_unquoted(const char *text, char sign);
/* An item of a list without the blanks around it and, if they enclose all of it, without its quotes; in place. */
char *orw_text_item(char *item);
/* NULL for a line of UTF-8 without control characters; else what is wrong, as the end of a sentence about it. */
const char *orw_text_flaw(const char *text);
/* A copy with letters and their accents composed (NFC), which Macs store apart; a text with a flaw, or of over 4 kB, as
 * it is. The caller frees; NULL: no memory. */
char *orw_text_composed(const char *text);

/* A table, row by row: for (orw_rows_begin(&row, text); orw_rows_next(&row);). Cells are parted by tabs, commas,
 * semicolons or bars, whichever the text has; they point into it, without the quotes and blanks around them. Empty rows
 * and empty cells at the end of a row do not count. A row of ORW_ROW_CELLS cells may have had more. */
enum { ORW_ROW_CELLS = 4096 };
typedef struct orw_rows {
    char separator;
    bool comment;    /* the row begins with # */
    int line, count; /* where it begins, from 1; its cells */
    char *cells[ORW_ROW_CELLS];
    char *rest; /* private, as is `lines` */
    int lines;
} orw_rows;
void orw_rows_begin(orw_rows *rows, char *text);
void orw_rows_begin_with(orw_rows *rows, char *text, char separator); /* for callers that know it */
bool orw_rows_next(orw_rows *rows);

#endif
