/* textfile.c - the bytes of a text file as plain lines: encodings, line ends, blanks, quotes, accents. */
#include "textfile.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <utf8proc.h>

static orw_status refuse_length(const char *path, size_t most) {
    static const char *const units[] = {"bytes", "KiB", "MiB", "GiB"};
    int unit = 0;
    for (; unit < 3 && most >= 1024 && most % 1024 == 0; unit++) most /= 1024;
    return orw_error(ORW_ERR_INPUT, "%s: too long, expected a text of at most %zu %s", path, most, units[unit]);
}

/* Whether more than `most` bytes are left in a file. A pipe's length shows only as it is read. */
static bool is_longer(FILE *file, size_t most) {
    struct stat about;
    if (fstat(fileno(file), &about) != 0 || !S_ISREG(about.st_mode)) return false;
    const off_t left = about.st_size - ftello(file);
    return left > 0 && (uintmax_t)left > most;
}

/* All that the file holds and a NUL; *bytes is the caller's, also after a failure. */
static orw_status read_bytes(FILE *file, const char *path, size_t most, char **bytes, size_t *count) {
    if (is_longer(file, most)) return refuse_length(path, most);
    for (size_t capacity = 4096;; capacity = capacity > most / 2 ? most + 1 : 2 * capacity) {
        char *more = realloc(*bytes, capacity + 1);
        if (!more) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its text", path);
        *bytes = more;
        *count += fread(more + *count, 1, capacity - *count, file);
        more[*count] = '\0';
        if (ferror(file)) return orw_error(ORW_ERR_INPUT, "%s: cannot read: %s", path, strerror(errno));
        if (*count > most) return refuse_length(path, most);
        if (*count < capacity) return ORW_OK;
    }
}

static orw_status refuse_documents(const char *path, const char *bytes) {
    static const char *const kinds[][2] = {{"PK\3\4", "a workbook or another ZIP archive (.xlsx, .ods, .docx)"},
                                           {"\xd0\xcf\x11\xe0", "a file of Excel or Word (.xls, .doc)"},
                                           {"{\\rtf", "rich text (RTF)"},
                                           {"\x1f\x8b", "compressed by gzip"}};
    for (size_t k = 0; k < sizeof kinds / sizeof *kinds; k++)
        if (strncmp(bytes, kinds[k][0], strlen(kinds[k][0])) == 0)
            return orw_error(ORW_ERR_INPUT, "%s: is %s, expected plain text: save it as that", path, kinds[k][1]);
    return ORW_OK;
}

typedef struct encoding {
    size_t width; /* bytes of a code unit */
    bool big;     /* its most significant one first */
} encoding;

static uint32_t unit_at(const char *bytes, encoding e) {
    uint32_t unit = 0;
    for (size_t i = 0; i < e.width; i++) unit = unit << 8 | (uint8_t)bytes[e.big ? i : e.width - 1 - i];
    return unit;
}

/* By the byte order mark or, without one, by two characters of ASCII. */
static encoding encoding_of(const char *bytes, size_t count) {
    static const encoding wide[] = {{4, false}, {4, true}, {2, false}, {2, true}};
    for (size_t k = 0; k < sizeof wide / sizeof *wide; k++) {
        const encoding e = wide[k];
        const uint32_t first = count >= e.width ? unit_at(bytes, e) : 0;
        const uint32_t second = count >= 2 * e.width ? unit_at(bytes + e.width, e) : 0;
        if (first == 0xfeff || (first && first < 0x80 && second && second < 0x80)) return e;
    }
    return (encoding){1, false};
}

/* Not by iconv, whose tables for these are modules that slim images and compute nodes lack. */
static orw_status to_utf8(const char *path, encoding e, char **bytes, size_t *count) {
    char *text = malloc(*count / 2 * 3 + 1);
    size_t at = 0, used = 0;
    if (!text) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its text", path);
    for (; at + e.width <= *count; at += e.width) {
        uint32_t code = unit_at(*bytes + at, e);
        const uint32_t next = e.width == 2 && at + 4 <= *count ? unit_at(*bytes + at + 2, e) : 0;
        if (code >= 0xd800 && code < 0xdc00 && next >= 0xdc00 && next < 0xe000) { /* a pair of surrogates */
            code = 0x10000 + ((code - 0xd800) << 10) + (next - 0xdc00);
            at += 2;
        }
        if (code > 0x10ffff || !utf8proc_codepoint_valid((int32_t)code)) break;
        used += (size_t)utf8proc_encode_char((int32_t)code, (uint8_t *)text + used);
    }
    text[used] = '\0';
    free(*bytes);
    *bytes = text;
    if (at < *count)
        return orw_error(ORW_ERR_INPUT, "%s: begins as UTF-%zu but is cut or damaged at byte %zu: save it as UTF-8",
                         path, 8 * e.width, at);
    *count = used;
    return ORW_OK;
}

/* A mark may begin any line of files that were joined; CR CR LF is what Python's csv writes on Windows. */
static orw_status plain_lines(const char *path, char *text, size_t count) {
    size_t to = 0, line = 1;
    if (count > 0 && text[count - 1] == 0x1a) count--; /* how `copy a + b` ends a file */
    for (size_t at = 0; at < count; at++) {
        if (!text[at]) return orw_error(ORW_ERR_INPUT, "%s:%zu: a NUL byte: expected a text file in UTF-8", path, line);
        if ((to == 0 || text[to - 1] == '\n') && strncmp(text + at, "\xef\xbb\xbf", 3) == 0) {
            at += 2;
        } else if (text[at] != '\r' || (text[at + 1] != '\n' && strncmp(text + at, "\r\r\n", 3) != 0)) {
            text[to] = text[at] == '\r' ? '\n' : text[at];
            line += text[to++] == '\n';
        }
    }
    text[to] = '\0';
    return ORW_OK;
}

static orw_status read_text(FILE *file, const char *path, size_t most, char **text) {
    size_t count = 0;
    ORW_CALL(read_bytes(file, path, most, text, &count));
    ORW_CALL(refuse_documents(path, *text));
    const encoding e = encoding_of(*text, count);
    if (e.width > 1) ORW_CALL(to_utf8(path, e, text, &count));
    return plain_lines(path, *text, count);
}

orw_status orw_text_read_stream(FILE *file, const char *path, size_t most, char **text) {
    *text = NULL;
    const orw_status status = read_text(file, path, most, text);
    if (status == ORW_OK) return ORW_OK;
    free(*text);
    *text = NULL;
    return status;
}

orw_status orw_text_read(const char *path, size_t most, char **text) {
    *text = NULL;
    FILE *file = orw_open_plain(path);
    if (!file) return ORW_ERR_INPUT;
    const orw_status status = orw_text_read_stream(file, path, most, text);
    fclose(file);
    return status;
}

/* Bytes of the first character; not positive at the end and where it is not UTF-8. */
static int character(const char *text, int32_t *code) {
    return (int)utf8proc_iterate((const uint8_t *)text, (utf8proc_ssize_t)strnlen(text, 4), code);
}

int orw_text_character(const char *text) {
    int32_t code;
    const int length = character(text, &code);
    return length > 0 ? length : 0;
}

int orw_text_blank(const char *text) {
    int32_t code;
    if ((uint8_t)*text < 0x80) return *text == ' ' || (*text >= '\t' && *text <= '\r');
    const int length = character(text, &code);
    if (length <= 0) return 0;
    return utf8proc_category(code) == UTF8PROC_CATEGORY_ZS || code == 0x200b || code == 0xfeff ? length : 0;
}

char *orw_text_trim(char *text) {
    while (orw_text_blank(text)) text += orw_text_blank(text);
    char *end = text;
    for (char *at = text; *at;) {
        const int blank = orw_text_blank(at);
        at += blank ? blank : 1;
        if (!blank) end = at;
    }
    *end = '\0';
    return text;
}

char *orw_text_closing_quote(char *text) {
    char *at = strchr(text + 1, *text);
    while (at && at[1] == *text) at = strchr(at + 2, *text);
    return at;
}

char *orw_text_unquote(char *opening, const char *closing) {
    const char quote = *opening;
    char *to = opening;
    for (const char *from = opening + 1; from < closing; from++) {
        from += *from == quote;
        *to++ = *from;
    }
    *to = '\0';
    return opening;
}

/* The quote that closes the one at `at`; NULL: none does. */
static const char *end_of_quoted(const char *at) {
    for (const char *end = strchr(at + 1, *at); end; end = strchr(end + 1, *at)) {
        if (end[1] == *at)
            end++;
        else if (!isalnum((unsigned char)end[1]))
            return end;
    }
    return NULL;
}

const char *orw_text_find_unquoted(const char *text, char sign) {
    const char *at = text;
    for (; *at && *at != sign; at++) {
        const bool opens = strchr("\"'", *at) && (at == text || strchr(" \t=:(,[\xA0", at[-1]));
        const char *closing = opens ? end_of_quoted(at) : NULL;
        if (closing) at = closing;
    }
    return at;
}

char *orw_text_item(char *item) {
    item = orw_text_trim(item);
    const char *closing = *item == '"' || *item == '\'' ? orw_text_closing_quote(item) : NULL;
    return closing && !closing[1] ? orw_text_unquote(item, closing) : item;
}

const char *orw_text_flaw(const char *text) {
    while (*text) {
        int32_t code;
        const int length = character(text, &code);
        if (length <= 0) return "is in another encoding (Windows-1252, Mac Roman?), expected UTF-8: save it as that";
        if (utf8proc_category(code) == UTF8PROC_CATEGORY_CC) return "has a control character in it, expected none";
        text += length;
    }
    return NULL;
}

char *orw_text_composed(const char *text) {
    enum { longest = 4096 }; /* accents are sorted in quadratic time; no name or caption is as long */
    if (strlen(text) > longest || orw_text_flaw(text)) return strdup(text);
    return (char *)utf8proc_NFC((const uint8_t *)text);
}
