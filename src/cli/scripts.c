/* scripts.c - the commands that are scripts: the process becomes the script, so that signals reach it. */
#include "cli.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/home.h"
#include "base/local.h"

/* The scripts start the programs that lie beside this one, whatever PATH has. Perl warns of a locale that is not
 * installed. */
static orw_status set_environment(bool analysis) {
    char *path = realpath("/proc/self/exe", NULL);
    if (!path) return orw_error(ORW_ERR_SYSTEM, "/proc/self/exe: %s; expected /proc to be mounted", strerror(errno));
    *strrchr(path, '/') = '\0';
    const int failed = analysis ? setenv("ORW", ORW_FORMAT("%s/orw", path), 1) || setenv("LC_ALL", "C", 1)
                                : setenv("ORW_BIN", *path ? path : "/", 1);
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
    const bool analysis = strcmp(argv[0], "report") == 0;
    char script[ORW_OUTPUT];
    snprintf(script, sizeof script, "%s/%s", orw_source_directory(),
             analysis ? "analysis/report.pl" : "scripts/commands.sh");
    if (access(script, R_OK) != 0)
        return orw_error(ORW_ERR_INPUT,
                         "orw %s: %s: %s; expected share/orw beside bin: move an installation whole, or install again",
                         argv[0], script, strerror(errno));
    ORW_CALL(set_environment(analysis));
    char **words = calloc((size_t)argc + 3, sizeof *words);
    if (!words) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    char *interpreter = words[0] = analysis ? "perl" : "bash";
    words[1] = script;
    if (!analysis) words[2] = argv[0];
    char **given = words + (analysis ? 1 : 2); /* in the places of argv */
    for (int i = 1; i < argc; i++) given[i] = with_home(argv[i]);
    const char *data = getenv("ORW_DATA");
    if (data && *data == '~') setenv("ORW_DATA", orw_home_expand(data), 1);
    end_gently();
    execvp(words[0], words);
    const int reason = errno;
    for (int i = 1; i < argc; i++)
        if (given[i] != argv[i]) free(given[i]);
    free(words);
    return orw_error(ORW_ERR_SYSTEM, "orw %s: %s: %s; expected it on PATH", argv[0], interpreter, strerror(reason));
}

int orw_cli_script(int argc, char **argv) {
    return orw_cli_status(become_script(argc, argv));
}
