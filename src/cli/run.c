/* run.c - orw run: the process becomes the driver that a configuration names, so that launchers and signals reach it.
 */
#include "cli.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/home.h"
#include "program/program.h"

static const char usage[] =
    "usage: orw run CONFIG [OPTION...]\n\n"
    "Runs the experiment that the file describes.\n\n"
    "  --jobs N          use N cores of this machine (default: one, or the ranks of an mpirun in front)\n"
    "  --out DIR         results go to DIR/NAME, NAME being experiment.name (default: results)\n"
    "  --set KEY=VALUE   override a key; may be repeated\n"
    "  --control         add each run's control, the same fine-tuning without a reward\n"
    "  --list            print a table of the runs and their state, and stop\n"
    "  --plan            print the jobs with their ranks and downloads, and stop; --cost adds an estimate\n"
    "  --run WHICH       only this group, GROUP, or run, GROUP/NAME\n\n"
    "`orw run CONFIG --help` prints all options and keys.\n";

static const char *configuration_in(int argc, char **argv) {
    for (int i = 1; i < argc; i++) {
        const char *word = argv[i];
        if (*word != '-') return orw_home_expand(word);
        i += orw_is_choice("--set|--out|--stage|--run|--redo|--jobs", word);
    }
    return NULL;
}

/* Returns only where it fails. */
static orw_status become_driver(const char *configuration, char **argv) {
    char driver[64], path[ORW_PATH + sizeof driver];
    if (!configuration) return orw_error(ORW_ERR_INPUT, "no configuration file; usage: orw run CONFIG [OPTION...]");
    ORW_CALL(orw_program_of(configuration, driver));
    if (!realpath("/proc/self/exe", path))
        return orw_error(ORW_ERR_SYSTEM, "/proc/self/exe: %s; expected /proc to be mounted", strerror(errno));
    strcpy(strrchr(path, '/') + 1, driver);
    argv[0] = path;
    execv(path, argv);
    argv[0] = "run";
    return orw_error(ORW_ERR_INPUT, "%s: %s; expected the driver beside orw (make build)", path, strerror(errno));
}

int orw_cli_experiment(int argc, char **argv) {
    if (argc == 2 && (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0)) {
        fputs(usage, stdout);
        return 0;
    }
    return orw_cli_status(become_driver(configuration_in(argc, argv), argv));
}
