/* locks.c - how programs keep out of each other's output directory or, side by side in one, out of each other's runs. A
 * lock goes with its process, however that ends. */
#include "frame.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

bool orw_program_is_run(const orw_program *program, const orw_place *place) {
    const char *sub = place->directory + strlen(program->output);
    return begins_with(sub, "/runs/") || begins_with(sub, "/others/") || strcmp(sub, "/results") == 0;
}

/* Locks the file `path` for `directory`, waiting for `patience` seconds at most. */
static orw_status take_lock(const char *directory, const char *path, int how, double patience, int *file) {
    const double began = orw_seconds();
    ORW_CALL(orw_make_directories(directory));
    *file = open(path, O_CREAT | O_RDWR | O_CLOEXEC, 0666);
    if (*file < 0)
        return orw_error(ORW_ERR_INPUT, "%s: %s; expected a directory that can be written", directory, strerror(errno));
    for (; flock(*file, how | LOCK_NB) != 0; usleep(50000)) {
        if (errno != EWOULDBLOCK) {
            orw_warn("%s: the file system has no locks (%s); take care that no second program writes there", directory,
                     strerror(errno));
            break;
        }
        if (orw_seconds() - began >= patience)
            return orw_error(ORW_ERR_INPUT, "%s: another program is at work there", directory);
    }
    return ORW_OK;
}

/* For nftw: stops at the first file that an earlier call has finished or saved. */
static int is_result(const char *path, const struct stat *status, int type, struct FTW *walk) {
    (void)status;
    return type == FTW_F &&
           orw_is_choice(ORW_CHECKPOINT "|" ORW_CHECKPOINT_PREVIOUS "|model.h5|policy.h5", path + walk->base);
}

orw_status orw_program_take_output(orw_program *program) {
    enum { DIRECTORIES_OPEN = 16, PATIENCE = 2 }; /* ranks of a job that was just killed may have a second to live */
    if (program->must_resume && nftw(program->output, is_result, DIRECTORIES_OPEN, FTW_PHYS) != 1)
        return orw_error(ORW_ERR_INPUT, "--resume: nothing in %s to go on with; expected an earlier run's directory",
                         program->output);
    const char *path = ORW_FORMAT("%s/.lock", program->output);
    return take_lock(program->output, path, program->shared ? LOCK_SH : LOCK_EX, PATIENCE, &program->lock);
}

struct orw_claim {
    orw_claim *next;
    int lock;
    char directory[];
};

/* The lock stands beside the directory, which may be moved aside while it is held. */
static orw_status claim(orw_program *program, const char *directory) {
    const char *name = strrchr(directory, '/') + 1;
    const char *path = ORW_FORMAT("%.*s.%s.lock", (int)(name - directory), directory, name);
    for (const orw_claim *known = program->claims; known; known = known->next)
        if (strcmp(known->directory, directory) == 0) return ORW_OK;
    orw_claim *made = malloc(sizeof *made + strlen(directory) + 1);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    made->lock = -1;
    strcpy(made->directory, directory);
    made->next = program->claims;
    program->claims = made;                                       /* what was opened is closed in any case */
    return take_lock(directory, path, LOCK_EX, 0.5, &made->lock); /* `orw watch` holds it for an instant */
}

/* A new model in place of one that `moves` has other bits, which an interrupted run could not go on with. */
static orw_status claim_alone(orw_program *program, const orw_place *place, bool moves) {
    if (moves && program->interrupted && !orw_program_is_run(program, place))
        return orw_error(
            ORW_ERR_INPUT,
            "%s was made with other settings, and %s, which may have been made from it, is interrupted or to "
            "be extended; finish that run with its own settings, move it out of the results, or take another --out",
            place->directory, program->interrupted);
    return program->shared ? claim(program, place->directory) : ORW_OK;
}

orw_status orw_program_claim(void *context, const orw_place *place, bool moves) {
    orw_program *program = context;
    if (orw_is_dry_run(program->mode)) {
        program->incomplete = true;
        return orw_error(ORW_ERR_INPUT, "%s: not complete", place->directory);
    }
    return orw_comm_agree(place->comm, orw_comm_rank(place->comm) == 0 ? claim_alone(program, place, moves) : ORW_OK);
}

void orw_program_release(orw_program *program) {
    while (program->claims) {
        orw_claim *first = program->claims;
        program->claims = first->next;
        if (first->lock >= 0) close(first->lock);
        free(first);
    }
    free(program->interrupted);
    if (program->lock >= 0) close(program->lock);
}
