/* zip.c - an archive ends in a record that points to its directory, whose entries point to the members; zlib inflates.
 */
#include "zip.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

enum { end_bytes = 22, entry_bytes = 46, local_bytes = 30, longest_comment = 65535, stored = 0 };

static uint32_t little(const uint8_t *bytes, int size) {
    uint32_t number = 0;
    while (size-- > 0) number = number << 8 | bytes[size];
    return number;
}

static bool read_at(FILE *file, off_t at, void *bytes, size_t count) {
    return fseeko(file, at, SEEK_SET) == 0 && fread(bytes, 1, count, file) == count;
}

static orw_status damaged(const orw_zip *zip) {
    return orw_error(ORW_ERR_INPUT,
                     "%s: an archive (.npz) that is cut off, damaged or beyond 2 GiB, expected a whole one", zip->path);
}

static orw_status read_entry(const orw_zip *zip, off_t *at, orw_zip_member *member) {
    uint8_t entry[entry_bytes];
    if (!read_at(zip->file, *at, entry, sizeof entry) || memcmp(entry, "PK\1\2", 4) != 0) return damaged(zip);
    *member = (orw_zip_member){.method = little(entry + 10, 2),
                               .sum = little(entry + 16, 4),
                               .size = little(entry + 24, 4),
                               .offset = little(entry + 42, 4)};
    const size_t name = little(entry + 28, 2), kept = name < sizeof member->name ? name : sizeof member->name - 1;
    *at += (off_t)(entry_bytes + name + little(entry + 30, 2) + little(entry + 32, 2));
    return fread(member->name, 1, kept, zip->file) == kept ? ORW_OK : damaged(zip);
}

orw_status orw_zip_list(orw_zip *zip) {
    uint8_t tail[longest_comment + end_bytes];
    const off_t size = fseeko(zip->file, 0, SEEK_END) == 0 ? ftello(zip->file) : 0;
    const off_t count = size < (off_t)sizeof tail ? size : (off_t)sizeof tail;
    if (count < end_bytes || !read_at(zip->file, size - count, tail, (size_t)count)) return damaged(zip);
    off_t end = count - end_bytes;
    while (end >= 0 && memcmp(tail + end, "PK\5\6", 4) != 0) end--;
    if (end < 0) return damaged(zip);
    zip->count = (int)little(tail + end + 10, 2);
    if (zip->count < 1 || zip->count > ORW_ZIP_MEMBERS)
        return orw_error(ORW_ERR_INPUT,
                         "%s: an archive of %d files, expected 1 to %d arrays (.npz), all images in one of them",
                         zip->path, zip->count, ORW_ZIP_MEMBERS);
    off_t at = little(tail + end + 16, 4);
    for (int i = 0; i < zip->count; i++) ORW_CALL(read_entry(zip, &at, &zip->members[i]));
    return ORW_OK;
}

typedef struct reading {
    FILE *file;
    orw_zip_member member;
    size_t left;
    uLong sum;
    z_stream z;
    uint8_t packed[1 << 16];
} reading;

static bool inflate_next(reading *r, char *bytes, size_t count) {
    r->z.next_out = (Bytef *)bytes;
    r->z.avail_out = (uInt)count;
    do {
        if (r->z.avail_in > 0) continue;
        r->z.next_in = r->packed;
        r->z.avail_in = (uInt)fread(r->packed, 1, sizeof r->packed, r->file);
    } while (inflate(&r->z, Z_NO_FLUSH) == Z_OK && r->z.avail_out > 0);
    return r->z.avail_out == 0;
}

static ssize_t read_member(void *cookie, char *bytes, size_t count) {
    reading *r = cookie;
    if (count > r->left) count = r->left;
    if (r->member.method == stored ? fread(bytes, 1, count, r->file) == count : inflate_next(r, bytes, count)) {
        r->sum = crc32(r->sum, (const Bytef *)bytes, (uInt)count);
        r->left -= count;
        if (r->left > 0 || r->sum == r->member.sum) return (ssize_t)count;
    }
    errno = EBADMSG;
    return -1;
}

static int close_member(void *cookie) {
    inflateEnd(&((reading *)cookie)->z);
    free(cookie);
    return 0;
}

orw_status orw_zip_open(const orw_zip *zip, const orw_zip_member *member, FILE **stream) {
    uint8_t local[local_bytes];
    *stream = NULL;
    if (member->size > ORW_MOST_BYTES || !read_at(zip->file, member->offset, local, sizeof local) ||
        memcmp(local, "PK\3\4", 4) != 0 ||
        fseeko(zip->file, little(local + 26, 2) + little(local + 28, 2), SEEK_CUR) != 0)
        return damaged(zip);
    if ((local[6] & 1) || (member->method != stored && member->method != Z_DEFLATED))
        return orw_error(ORW_ERR_INPUT, "%s: %s is encrypted or compressed otherwise, expected deflate", zip->path,
                         member->name);
    if (!orw_is_believed(zip->file, member->size))
        return orw_error(ORW_ERR_INPUT,
                         "%s: %s claims %u bytes, expected at most 64 MiB and a hundred times the file's size",
                         zip->path, member->name, member->size);
    reading *r = malloc(sizeof *r);
    if (r) *r = (reading){.file = zip->file, .member = *member, .left = member->size};
    if (r && inflateInit2(&r->z, -MAX_WBITS) == Z_OK)
        *stream = fopencookie(r, "r", (cookie_io_functions_t){.read = read_member, .close = close_member});
    if (*stream) return ORW_OK;
    if (r) close_member(r);
    return orw_error(ORW_ERR_SYSTEM, "%s: no memory to unpack it", zip->path);
}
