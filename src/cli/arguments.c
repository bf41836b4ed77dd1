/* arguments.c - what the commands share: help, the number of operands, files to write, the exit status. */
#include "cli.h"
#include "store/store.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

const char *orw_cli_nearest(const char *word, const char *const *words, int count) {
    const char *nearest = "";
    int least = 1 << 30;
    for (int i = 0; i < count; i++) {
        int far = orw_edit_distance(word, words[i]);
        if (far < least) {
            least = far;
            nearest = words[i];
        }
    }
    return nearest;
}

bool orw_cli_help(int argc, char **argv, const char *usage) {
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++)
        if (strcmp(argv[i], "--help") == 0 || strcmp(argv[i], "-h") == 0) {
            fputs(usage, stdout);
            return true;
        }
    return false;
}

static bool lies_beside(const char *place, const char *name) {
    char path[ORW_OUTPUT + 16];
    const char *slash = strrchr(place, '/');
    snprintf(path, sizeof path, "%.*s%s", slash ? (int)(slash - place + 1) : 0, place, name);
    return orw_file_exists(path);
}

/* What a run has left may have cost days: its own files, with run.h5 beside them, and those in its folders. */
orw_status orw_cli_spare(const char *output, const char *place) {
    static const char *const own[] = {
        "policy.h5", "model.h5", "run.h5", "evaluation.h5", "state.h5", ORW_CHECKPOINT, ORW_CHECKPOINT_PREVIOUS};
    const char *slash = strrchr(place, '/'), *name = slash ? slash + 1 : place;
    const bool samples = strncmp(name, "round-", 6) == 0 || strcmp(name, "final.h5") == 0;
    bool result = samples && lies_beside(place, "../run.h5");
    for (size_t i = 0; i < sizeof own / sizeof *own; i++)
        result = result || (strcmp(name, own[i]) == 0 && lies_beside(place, "run.h5"));
    if (!result || !orw_file_exists(place)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: is the result of a run; expected another file to write to", output);
}

orw_status orw_cli_output(const char *output, const char *const *inputs, char place[ORW_OUTPUT]) {
    struct stat out, in;
    ORW_CALL(orw_output_place(output, place));
    for (; *inputs; inputs++)
        if (stat(place, &out) == 0 && stat(*inputs, &in) == 0 && out.st_dev == in.st_dev && out.st_ino == in.st_ino)
            return orw_error(ORW_ERR_INPUT, "%s: is what is read; expected another file to write to", output);
    return orw_cli_spare(output, place);
}

orw_status orw_cli_named(orw_status status, const char *path) {
    char reason[1024];
    if (status == ORW_OK || strstr(orw_error_text(), path)) return status;
    snprintf(reason, sizeof reason, "%s", orw_error_text());
    return orw_error(status, "%s: %s", path, reason);
}

int orw_cli_status(orw_status status) {
    if (status == ORW_OK) return 0;
    fflush(stdout);
    fprintf(stderr, "orw: error: %s\n", orw_error_text());
    return ORW_EXIT_ERROR;
}

orw_status orw_cli_read(int argc, char **argv, const char *usage, const orw_cli_option *options, int least, int most,
                        orw_cli_operands *operands) {
    *operands = (orw_cli_operands){.words = argv + 1};
    ORW_CALL(orw_cli_parse(argc, argv, options, operands));
    if (operands->count >= least && operands->count <= most) return ORW_OK;
    int line = (int)strcspn(usage, "\n");
    if (operands->count > most)
        return orw_error(ORW_ERR_INPUT, "orw %s: '%s' is one argument too many; %.*s", argv[0], operands->words[most],
                         line, usage);
    return orw_error(ORW_ERR_INPUT, "orw %s: arguments are missing; %.*s", argv[0], line, usage);
}

int orw_cli_run(int argc, char **argv, const char *usage, const orw_cli_option *options, int least, int most,
                orw_status (*answer)(void *request, const orw_cli_operands *operands), void *request) {
    orw_cli_operands operands;
    if (orw_cli_help(argc, argv, usage)) return 0;
    orw_status status = orw_cli_read(argc, argv, usage, options, least, most, &operands);
    if (status == ORW_OK) status = answer(request, &operands);
    return orw_cli_status(status);
}
