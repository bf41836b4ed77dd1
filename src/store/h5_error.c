/* h5_error.c - what went wrong in HDF5, in one line instead of a printed stack. */
#include "store.h"

#include <string.h>

enum { REASON = 1024 }; /* of an error */

/* The innermost entry of the library's error stack says best what went wrong. */
static herr_t innermost(unsigned depth, const H5E_error2_t *entry, void *text) {
    if (depth == 0) snprintf(text, REASON, "%s", entry->desc ? entry->desc : "");
    return 0;
}

orw_status orw_h5_error(const char *call) {
    char text[REASON] = "";
    H5Ewalk2(H5E_DEFAULT, H5E_WALK_UPWARD, innermost, text);
    const char *name = strstr(call, "H5");
    if (!name) name = call;
    char *reason = strstr(text, "error message = '"); /* the system's, amid numbers of no use to anyone */
    if (reason) {
        reason += strlen("error message = '");
        reason[strcspn(reason, "'")] = '\0';
        return orw_error(ORW_ERR_SYSTEM, "HDF5: %.*s failed: %s", (int)strcspn(name, "("), name, reason);
    }
    return orw_error(ORW_ERR_SYSTEM, "HDF5: %.*s failed: %s", (int)strcspn(name, "("), name,
                     text[0] ? text : "no reason given");
}
