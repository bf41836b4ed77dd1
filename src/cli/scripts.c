/* scripts.c - the commands that are scripts: the process becomes scripts/commands.sh, so that signals reach it. */
#include "cli.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The scripts start the drivers that lie beside this program, whatever PATH has. */
static orw_status export_own_folder(void) {
    char *path = realpath("/proc/self/exe", NULL);
    if (!path) return orw_error(ORW_ERR_SYSTEM, "/proc/self/exe: %s; expected /proc to be mounted", strerror(errno));
    *strrchr(path, '/') = '\0';
    const int failed = setenv("ORW_BIN", *path ? path : "/", 1);
    free(path);
    return failed ? orw_error(ORW_ERR_SYSTEM, "out of memory") : ORW_OK;
}

/* Returns only where it fails. */
static orw_status become_script(int argc, char **argv) {
    char script[ORW_OUTPUT];
    snprintf(script, sizeof script, "%s/scripts/commands.sh", orw_source_directory());
    if (access(script, R_OK) != 0)
        return orw_error(ORW_ERR_INPUT,
                         "orw %s: %s: %s; expected share/orw beside bin: move an installation whole, or install again",
                         argv[0], script, strerror(errno));
    ORW_CALL(export_own_folder());
    char **words = calloc((size_t)argc + 3, sizeof *words);
    if (!words) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    words[0] = "bash";
    words[1] = script;
    memcpy(words + 2, argv, (size_t)argc * sizeof *words);
    execvp(words[0], words);
    const int reason = errno;
    free(words);
    return orw_error(ORW_ERR_SYSTEM, "orw %s: bash: %s; expected it on PATH", argv[0], strerror(reason));
}

int orw_cli_script(int argc, char **argv) {
    return orw_cli_status(become_script(argc, argv));
}
