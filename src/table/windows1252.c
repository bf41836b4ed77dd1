/* windows1252.c - the encoding in which Excel saves a plain CSV in western Europe and the Americas. */
#include <stdlib.h>
#include <utf8proc.h>

#include "table.h"

/* Bytes 0x80 to 0x9f. All later ones are their own code points; the five unassigned ones stay control characters. */
static const uint16_t code_points[32] = {0x20ac, 0x0081, 0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021,
                                         0x02c6, 0x2030, 0x0160, 0x2039, 0x0152, 0x008d, 0x017d, 0x008f,
                                         0x0090, 0x2018, 0x2019, 0x201c, 0x201d, 0x2022, 0x2013, 0x2014,
                                         0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0x009d, 0x017e, 0x0178};

/* Writes UTF-8 to `out`, unless that is NULL. Returns its length. */
static size_t convert(const char *text, char *out) {
    size_t used = 0;
    while (*text) {
        const uint8_t byte = (uint8_t)*text;
        const size_t valid = byte < 0x80 ? 1 : (size_t)orw_text_character(text);
        uint8_t encoded[4];
        const size_t length =
            valid ? valid : (size_t)utf8proc_encode_char(byte < 0xa0 ? code_points[byte - 0x80] : byte, encoded);
        if (out) memcpy(out + used, valid ? text : (const char *)encoded, length);
        used += length;
        text += valid ? valid : 1;
    }
    return used;
}

orw_status orw_text_from_windows1252(const char *path, char **text) {
    const size_t length = convert(*text, NULL);
    if (length == strlen(*text)) return ORW_OK;
    char *converted = calloc(length + 1, 1);
    if (!converted) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its text", path);
    convert(*text, converted);
    free(*text);
    *text = converted;
    orw_log("data: %s is not UTF-8, and is read as Windows-1252", path);
    return ORW_OK;
}
