/* capture.c - runs one command under a supervisor and keeps its standard output. */
#include <errno.h>
#include <string.h>
#include <sys/mman.h>

#include "base/textfile.h"
#include "driver.h"
#include "supervisor.h"

static orw_status capture(const char *const *command, FILE *file, char **output, int *exit_status) {
    enum { MOST_BYTES = 16 << 20 };
    ORW_LOCAL(orw_supervisor_destroy) orw_supervisor *supervisor = NULL;
    if (!file) return orw_error(ORW_ERR_SYSTEM, "no file for the output of %s: %s", command[0], strerror(errno));
    ORW_CALL(orw_supervisor_create(1, &supervisor));
    orw_supervisor_start(supervisor, command[0], &(orw_launch){.command = command, .options = ""}, fileno(file));
    while (orw_supervisor_running(supervisor)) orw_supervisor_poll(supervisor);
    *exit_status = orw_supervisor_status(supervisor);
    rewind(file);
    return *exit_status == 0 && output ? orw_text_read_stream(file, command[0], MOST_BYTES, output) : ORW_OK;
}

int orw_jobs_capture(const char *const *command, char **output) {
    FILE *file = fdopen(memfd_create("output", MFD_CLOEXEC), "r");
    int exit_status = 0;
    const orw_status status = capture(command, file, output, &exit_status);
    if (file) fclose(file);
    return status == ORW_OK ? exit_status : orw_comm_end(NULL, status);
}
