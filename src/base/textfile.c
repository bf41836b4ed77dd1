/* textfile.c - the bytes of a text file as plain lines: encodings, line ends, blanks, quotes, accents. */
#include "textfile.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <utf8proc.h>

#include "local.h"
#include "text.h"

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
        if (begins_with(bytes, kinds[k][0]))
            return orw_error(ORW_ERR_INPUT, "%s: is %s, expected plain text: save it as that", path, kinds[k][1]);
    return ORW_OK;
}

/* Those of the C library. GNU libiconv, as in conda's environments, hides <iconv.h> by one that needs its library. */
void *iconv_open(const char *to, const char *from);
size_t iconv(void *converter, char **from, size_t *from_left, char **to, size_t *to_left);
int iconv_close(void *converter);

/* UTF-32's mark begins as that of UTF-16. */
static bool has_utf16_mark(const char *bytes, size_t count) {
    return begins_with(bytes, "\xfe\xff") || (begins_with(bytes, "\xff\xfe") && (count < 4 || bytes[2] || bytes[3]));
}

/* The bytes before the first that is NUL or not UTF-8. */
static size_t utf8_length(const char *bytes) {
    const char *at = bytes;
    for (int length; *at && (length = (uint8_t)*at < 0x80 ? 1 : orw_text_character(at));) at += length;
    return (size_t)(at - bytes);
}

static size_t line_at(const char *text, size_t end) {
    size_t line = 1;
    for (size_t at = 0; at < end; at++) line += text[at] == '\n';
    return line;
}

static orw_status to_utf8(const char *path, const char *encoding, const char *remedy, char **bytes, size_t *count) {
    void *converter = iconv_open("UTF-8", encoding);
    if (converter == (void *)-1)
        return orw_error(ORW_ERR_INPUT, "%s: iconv cannot read %s; %s", path, encoding, remedy);
    size_t left = *count, room = 4 * *count;
    char *text = malloc(room + 1), *from = *bytes, *to = text;
    if (text) iconv(converter, &from, &left, &to, &room);
    iconv_close(converter);
    if (!text) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its text", path);
    free(*bytes);
    *to = '\0', *bytes = text, *count = (size_t)(to - text);
    if (left == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s:%zu: is cut, damaged or not %s; %s", path, line_at(text, *count), encoding,
                     remedy);
}

static orw_status decode(const char *path, const orw_encoding *other, char **bytes, size_t *count) {
    if (has_utf16_mark(*bytes, *count)) return to_utf8(path, "UTF-16", "save it as UTF-8", bytes, count);
    const size_t valid = other ? utf8_length(*bytes) : *count;
    if (valid == *count) return ORW_OK;
    if (begins_with(*bytes, "\xef\xbb\xbf")) return to_utf8(path, "UTF-8", "save it as that again", bytes, count);
    const char *remedy = ORW_FORMAT("save it as UTF-8, or name its encoding, as by --set %s=windows-1252", other->key);
    if (*other->name) return to_utf8(path, other->name, remedy, bytes, count);
    return orw_error(ORW_ERR_INPUT, "%s:%zu: is not UTF-8; %s", path, line_at(*bytes, valid), remedy);
}

/* A mark may begin any line of files that were joined; CR CR LF is what Python's csv writes on Windows. */
static orw_status plain_lines(const char *path, char *text, size_t count) {
    size_t to = 0, line = 1;
    if (count > 0 && text[count - 1] == 0x1a) count--; /* how `copy a + b` ends a file */
    for (size_t at = 0; at < count; at++) {
        if (!text[at])
            return orw_error(ORW_ERR_INPUT, "%s:%zu: a NUL byte: expected plain text: save it as UTF-8", path, line);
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

static orw_status read_text(FILE *file, const char *path, size_t most, const orw_encoding *other, char **text) {
    ORW_LOCAL(orw_free) char *bytes = NULL;
    size_t count = 0;
    ORW_CALL(read_bytes(file, path, most, &bytes, &count));
    ORW_CALL(refuse_documents(path, bytes));
    ORW_CALL(decode(path, other, &bytes, &count));
    ORW_CALL(plain_lines(path, bytes, count));
    *text = bytes, bytes = NULL;
    return ORW_OK;
}

orw_status orw_text_read_stream(FILE *file, const char *path, size_t most, char **text) {
    *text = NULL;
    return read_text(file, path, most, NULL, text);
}

orw_status orw_text_read_encoded(const char *path, size_t most, const orw_encoding *other, char **text) {
    *text = NULL;
    FILE *file = orw_open_plain(path);
    if (!file) return ORW_ERR_INPUT;
    const orw_status status = read_text(file, path, most, other, text);
    fclose(file);
    return status;
}

orw_status orw_text_read(const char *path, size_t most, char **text) {
    return orw_text_read_encoded(path, most, NULL, text);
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
