/* mpi_error.c - a failure of MPI as one of ours. */
#include <string.h>

#include "parallel.h"

orw_status orw_mpi_error(int code, const char *call) {
    char text[MPI_MAX_ERROR_STRING] = "";
    int length = 0;
    if (MPI_Error_string(code, text, &length) != MPI_SUCCESS) snprintf(text, sizeof text, "error %d", code);
    return orw_error(ORW_ERR_SYSTEM, "MPI: %s: %.*s failed", text, (int)strcspn(call, "("), call);
}
