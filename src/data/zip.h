/* zip.h - the members of a ZIP archive such as NumPy's .npz, stored or deflated, below 2 GiB. Private to data. */
#ifndef ORW_DATA_ZIP_H
#define ORW_DATA_ZIP_H

#include "sets.h"

enum { ORW_ZIP_MEMBERS = 64 };

typedef struct orw_zip_member {
    char name[128];
    uint32_t method, sum, size, offset;
} orw_zip_member;

typedef struct orw_zip {
    FILE *file; /* the caller's */
    const char *path;
    int count;
    orw_zip_member members[ORW_ZIP_MEMBERS];
} orw_zip;

/* Finds the members; `file` and `path` are given. */
orw_status orw_zip_list(orw_zip *zip);
/* A member as a stream that the caller closes before it opens another. Reading fails at damage, at the latest where the
 * last bytes show a wrong checksum. */
orw_status orw_zip_open(const orw_zip *zip, const orw_zip_member *member, FILE **stream);

#endif
