/* seal.c - the user block before the HDF5 data: kind, size and digest, checked byte by byte before the library sees the
 * file. */
#include "h5.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

enum { BUFFER = 1 << 20 };

static void format_block(char block[ORW_H5_BLOCK], const char *kind, uint64_t bytes, uint64_t digest) {
    memset(block, 0, ORW_H5_BLOCK);
    snprintf(block, ORW_H5_BLOCK,
             "orw %s file, sealed\nbytes %" PRIu64 "\nxxh64 %016" PRIx64
             "\nThis is an HDF5 file behind a user block of 512 bytes; the digest is over all that follows it.\n",
             kind, bytes, digest);
}

/* HDF5's superblock of version 2, with which the data begin: where its flags and its checksum stand, and its size. */
enum { FLAGS = 11, CHECKSUM = 44, SUPERBLOCK = 48 };

static uint32_t rotate(uint32_t x, int bits) {
    return x << bits | x >> (32 - bits);
}

/* Bob Jenkins's lookup3 hash of 44 bytes, as the file has it; HDF5 has no public function for it. */
static uint32_t superblock_checksum(const char *superblock) {
    static const int mixing[] = {4, 6, 8, 16, 19, 4}, ending[] = {14, 11, 25, 16, 4, 14, 24};
    const uint32_t start = 0xdeadbeef + CHECKSUM;
    uint32_t words[4][3] = {{0}}, h[3] = {start, start, start};
    memcpy(words, superblock, CHECKSUM);
    for (int row = 0; row < 4; row++) {
        for (int k = 0; k < 3; k++) h[k] += le32toh(words[row][k]);
        for (int k = 0; k < 6 && row < 3; k++) {
            h[k % 3] = (h[k % 3] - h[(k + 2) % 3]) ^ rotate(h[(k + 2) % 3], mixing[k]);
            h[(k + 2) % 3] += h[(k + 1) % 3];
        }
    }
    for (int k = 0; k < 7; k++) h[(k + 2) % 3] = (h[(k + 2) % 3] ^ h[(k + 1) % 3]) - rotate(h[(k + 1) % 3], ending[k]);
    return htole32(h[2]);
}

/* HDF5 marks a file while a program has it open for writing, and the mark stays if that program is killed. The content
 * is as it was: the digest is taken as if the file had been closed. */
static void unmark(char superblock[SUPERBLOCK]) {
    uint32_t sum = superblock_checksum(superblock);
    if (!superblock[FLAGS] || memcmp(superblock + CHECKSUM, &sum, sizeof sum) != 0) return;
    superblock[FLAGS] = 0;
    sum = superblock_checksum(superblock);
    memcpy(superblock + CHECKSUM, &sum, sizeof sum);
}

/* Digest of the kind and of everything after the block; `bytes` counts the block too. */
static orw_status digest_rest(int handle, const char *path, const char *kind, uint64_t *bytes, uint64_t *digest) {
    orw_status status = ORW_OK;
    XXH64_state_t *state = XXH64_createState();
    char *buffer = malloc(BUFFER);
    *bytes = ORW_H5_BLOCK;
    if (!state || !buffer) {
        status = orw_error(ORW_ERR_SYSTEM, "out of memory reading %s", path);
        goto done;
    }
    XXH64_reset(state, XXH64(kind, strlen(kind), 0));
    for (;;) {
        ssize_t got = pread(handle, buffer, BUFFER, (off_t)*bytes);
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) status = orw_error(ORW_ERR_SYSTEM, "%s: cannot be read: %s", path, strerror(errno));
        if (got <= 0) break;
        if (*bytes == ORW_H5_BLOCK && got >= SUPERBLOCK) unmark(buffer);
        XXH64_update(state, buffer, (size_t)got);
        *bytes += (uint64_t)got;
    }
    *digest = XXH64_digest(state);
done:
    free(buffer);
    XXH64_freeState(state);
    return status;
}

orw_status orw_h5_seal(const char *path, const char *kind, bool durable) {
    char partial[PATH_MAX], block[ORW_H5_BLOCK];
    uint64_t bytes, digest;
    if (snprintf(partial, sizeof partial, "%s.partial", path) >= PATH_MAX)
        return orw_error(ORW_ERR_INPUT, "%s: the name is too long", path);
    int handle = open(partial, O_RDWR | O_CLOEXEC);
    if (handle < 0) return orw_error(ORW_ERR_SYSTEM, "%s: cannot be opened: %s", partial, strerror(errno));
    orw_status status = digest_rest(handle, partial, kind, &bytes, &digest);
    if (status == ORW_OK) {
        format_block(block, kind, bytes, digest);
        if (pwrite(handle, block, sizeof block, 0) != sizeof block || (durable && fsync(handle) != 0))
            status = orw_error(ORW_ERR_SYSTEM, "%s: cannot be written: %s", partial, strerror(errno));
    }
    if (close(handle) != 0 && status == ORW_OK)
        status = orw_error(ORW_ERR_SYSTEM, "%s: cannot be written: %s", partial, strerror(errno));
    if (status != ORW_OK) unlink(partial);
    return status;
}

/* What a file without our seal is, as far as its first bytes tell. */
static orw_status refuse(const char *path, const char *block, size_t count) {
    static const char signature[] = "\211HDF\r\n\032\n";
    if (count == 0) return orw_error(ORW_ERR_INPUT, "%s: is empty, expected a file written by orw", path);
    if (count >= 8 && memcmp(block, signature, 8) == 0)
        return orw_error(ORW_ERR_INPUT, "%s: an HDF5 file, but not one written by orw (it carries no seal)", path);
    return orw_error(ORW_ERR_INPUT, "%s: is not an HDF5 file written by orw (or its beginning is damaged)", path);
}

static orw_status check(int handle, const char *path, char kind[ORW_H5_KIND]) {
    char block[ORW_H5_BLOCK + 1] = "", expected[ORW_H5_BLOCK];
    uint64_t bytes, digest, said;
    ssize_t got = pread(handle, block, ORW_H5_BLOCK, 0);
    if (got < 0) return orw_error(ORW_ERR_SYSTEM, "%s: cannot be read: %s", path, strerror(errno));
    if (sscanf(block, "orw %31[a-z] file, sealed\nbytes %" SCNu64 "\n", kind, &said) != 2)
        return refuse(path, block, (size_t)got);
    ORW_CALL(digest_rest(handle, path, kind, &bytes, &digest));
    if (got < ORW_H5_BLOCK || bytes != said)
        return orw_error(ORW_ERR_INPUT, "%s: damaged: %" PRIu64 " bytes, expected %" PRIu64 "%s", path,
                         got < ORW_H5_BLOCK ? (uint64_t)got : bytes, said,
                         bytes > said ? " (if another program has added to it, h5py and h5dump still read it)" : "");
    format_block(expected, kind, bytes, digest);
    if (memcmp(block, expected, ORW_H5_BLOCK) != 0)
        return orw_error(ORW_ERR_INPUT,
                         "%s: damaged: the digest of its content is %016" PRIx64 ", its seal says otherwise", path,
                         digest);
    return ORW_OK;
}

orw_status orw_h5_check(const char *path, char kind[ORW_H5_KIND]) {
    struct stat about;
    int handle = open(path, O_RDONLY | O_CLOEXEC);
    if (handle < 0) /* where the system refuses, the file may be whole: nobody is to take it for damaged */
        return orw_error(errno != ENOENT && errno != ENOTDIR && errno != ENAMETOOLONG ? ORW_ERR_SYSTEM : ORW_ERR_INPUT,
                         "%s: cannot be opened: %s", path, strerror(errno));
    orw_status status;
    if (fstat(handle, &about) != 0 || !S_ISREG(about.st_mode))
        status = orw_error(ORW_ERR_INPUT, "%s: is not a regular file", path);
    else
        status = check(handle, path, kind);
    close(handle);
    return status;
}
