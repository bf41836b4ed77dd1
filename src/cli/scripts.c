/* scripts.c - the commands that are scripts: the process becomes scripts/commands.sh, so that signals reach it. */
#include "cli.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/home.h"

/* The scripts start the drivers that lie beside this program, whatever PATH has. */
static orw_status export_own_folder(void) {
    char *path = realpath("/proc/self/exe", NULL);
    if (!path) return orw_error(ORW_ERR_SYSTEM, "/proc/self/exe: %s; expected /proc to be mounted", strerror(errno));
    *strrchr(path, '/') = '\0';
    const int failed = setenv("ORW_BIN", *path ? path : "/", 1);
    free(path);
    return failed ? orw_error(ORW_ERR_SYSTEM, "out of memory") : ORW_OK;
}

/* A path, or --NAME=PATH. */
static char *with_home(char *word) {
    const char *sign = *word == '-' ? strchr(word, '=') : NULL, *path = sign ? sign + 1 : word;
    char *whole;
    if (orw_home_expand(path) == path) return word;
    return asprintf(&whole, "%.*s%s", (int)(path - word), word, orw_home_expand(path)) < 0 ? word : whole;
}

/* A script that is to die with its parent must first end the process groups that it has started. */
static void end_gently(void) {
    int number = 0;
    if (prctl(PR_GET_PDEATHSIG, &number) == 0 && number == SIGKILL) prctl(PR_SET_PDEATHSIG, SIGTERM);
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
    for (int i = 0; i < argc; i++) words[2 + i] = with_home(argv[i]);
    const char *data = getenv("ORW_DATA");
    if (data && *data == '~') setenv("ORW_DATA", orw_home_expand(data), 1);
    end_gently();
    execvp(words[0], words);
    const int reason = errno;
    for (int i = 0; i < argc; i++)
        if (words[2 + i] != argv[i]) free(words[2 + i]);
    free(words);
    return orw_error(ORW_ERR_SYSTEM, "orw %s: bash: %s; expected it on PATH", argv[0], strerror(reason));
}

int orw_cli_script(int argc, char **argv) {
    return orw_cli_status(become_script(argc, argv));
}
