/* watch_locks.c - finds the runs that no program is working on, by the locks of src/program/locks.c. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/local.h"
#include "watch.h"

typedef enum lock_state { ABSENT, UNKNOWN, FREE, HELD } lock_state;

/* Whether a program holds the file exclusively. One that wants it during this instant tries again. */
static lock_state probe(const char *path) {
    const int file = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0) return errno == ENOENT ? ABSENT : UNKNOWN;
    const lock_state state = flock(file, LOCK_SH | LOCK_NB) == 0 ? FREE : errno == EWOULDBLOCK ? HELD : UNKNOWN;
    close(file);
    return state;
}

/* The lock that a program with --shared takes for one run. `folder` is absolute. */
static lock_state run_lock(const char *folder) {
    char path[PATH_MAX + 16];
    const char *name = strrchr(folder, '/') + 1;
    snprintf(path, sizeof path, "%.*s.%s.lock", (int)(name - folder), folder, name);
    return probe(path);
}

/* The nearest lock above a run, which is its experiment's. Shortens `folder` to the folder of that lock. */
static lock_state experiment_lock(char *folder) {
    lock_state state = ABSENT;
    for (char *slash; state == ABSENT && (slash = strrchr(folder, '/'));) {
        char path[PATH_MAX + 16];
        *slash = '\0';
        snprintf(path, sizeof path, "%s/.lock", folder);
        state = probe(path);
    }
    return state;
}

static bool has_later_run(const watch_runs *runs, const watch_run *run, const char *experiment) {
    const size_t length = strlen(experiment);
    for (int i = 0; i < runs->count; i++) {
        if (runs->runs[i].seen.st_mtime <= run->seen.st_mtime) continue;
        ORW_LOCAL(orw_free) char *other = realpath(runs->runs[i].path, NULL);
        if (other && strncmp(other, experiment, length) == 0 && other[length] == '/') return true;
    }
    return false;
}

bool watch_is_stopped(const watch_runs *runs, const watch_run *run) {
    ORW_LOCAL(orw_free) char *folder = realpath(run->path, NULL);
    const lock_state own = folder ? run_lock(folder) : UNKNOWN;
    if (own == HELD || own == UNKNOWN) return false;
    const lock_state whole = experiment_lock(folder);
    /* A program that holds the whole experiment works on one run at a time. */
    return whole == FREE || (whole == HELD && has_later_run(runs, run, folder));
}
