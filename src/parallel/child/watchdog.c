/* watchdog.c - cleans up after a reward's program. A rank cannot be relied on for that: when a node is lost or another
 * rank fails, the launcher kills it. The watchdog notices any such end because its input closes. It is a shell because
 * an MPI process must not fork, and the library has no helper program that it could find. */
#include "watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* Reads the program's id, then "kill" or "ended"; $1 is the scratch folder. If the rank has gone, an idle program gets
 * a second to end by itself. Killing the group is not enough: mpirun and timeout start process groups of their own. */
static const char script[] =
    "trap '' HUP INT TERM USR1 USR2\n"
    "PATH=$PATH:/usr/bin:/bin\n"
    "kill_tree() {\n"
    "  kill -s STOP $1 || return\n"
    "  for child in $(grep -l \"^PPid:.$1\\$\" /proc/[0-9]*/status | cut -d / -f 3); do\n"
    "    kill_tree $child\n"
    "  done\n"
    "  kill -s KILL $1\n"
    "}\n"
    "if read -r program; then\n"
    "  read -r order || sleep 1\n"
    "  [ \"$order\" = ended ] || [ \"$program\" -le 1 ] || { kill_tree $program; kill -s KILL -- -$program; }\n"
    "fi\n"
    "rm -rf -- \"$1\" || { chmod -R u+rwx -- \"$1\"; rm -rf -- \"$1\"; }\n";

/* A job may inherit a TMPDIR that its node lacks, and a reward that needs no folder must still run. */
static void make_scratch(char path[PATH_MAX]) {
    const char *const parents[] = {getenv("TMPDIR"), "/tmp", "/var/tmp", "/dev/shm"};
    char parent[PATH_MAX];
    for (size_t i = 0; i < sizeof parents / sizeof *parents; i++) {
        if (!parents[i] || !realpath(parents[i], parent)) continue;
        if (snprintf(path, PATH_MAX, "%s/orw-reward.XXXXXX", parent) < PATH_MAX && mkdtemp(path)) return;
    }
    *path = '\0';
}

/* It must hold none of the rank's files: a launcher waits until the rank's output is closed. */
static int set_files(posix_spawn_file_actions_t *actions, int input) {
    int failed = posix_spawn_file_actions_adddup2(actions, input, STDIN_FILENO);
    if (!failed) failed = posix_spawn_file_actions_addopen(actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
    if (!failed) failed = posix_spawn_file_actions_adddup2(actions, STDOUT_FILENO, STDERR_FILENO);
#if defined __GLIBC__ && (__GLIBC__ > 2 || __GLIBC_MINOR__ >= 34)
    if (!failed) failed = posix_spawn_file_actions_addclosefrom_np(actions, STDERR_FILENO + 1);
#endif
    return failed;
}

/* Launchers kill the rank's process group, so it gets its own. Stop signals are blocked until it ignores them. */
static int set_attributes(posix_spawnattr_t *attributes) {
    sigset_t blocked;
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGTERM);
    sigaddset(&blocked, SIGUSR1);
    const int failed = posix_spawnattr_setflags(attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK);
    return failed ? failed : posix_spawnattr_setsigmask(attributes, &blocked);
}

static int spawn(orw_watchdog *watchdog, int input) {
    char *const words[] = {"sh", "-c", (char *)script, "orw-watchdog", watchdog->scratch, NULL};
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    int failed = posix_spawn_file_actions_init(&actions);
    if (failed) return failed;
    failed = posix_spawnattr_init(&attributes);
    if (!failed) {
        failed = set_files(&actions, input);
        if (!failed) failed = set_attributes(&attributes);
        if (!failed) failed = posix_spawn(&watchdog->pid, "/bin/sh", &actions, &attributes, words, environ);
        posix_spawnattr_destroy(&attributes);
    }
    posix_spawn_file_actions_destroy(&actions);
    return failed;
}

int orw_watchdog_start(orw_watchdog *watchdog) {
    int ends[2]; /* of a socket, which unlike a pipe can be written without the risk of SIGPIPE */
    *watchdog = (orw_watchdog){.pid = 0};
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return errno;
    make_scratch(watchdog->scratch);
    /* If a standard stream is closed, our end must not take its number. */
    watchdog->socket = fcntl(ends[0], F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    const int failed = watchdog->socket < 0 ? errno : spawn(watchdog, ends[1]);
    close(ends[0]);
    close(ends[1]);
    if (!failed) return 0;
    if (watchdog->socket >= 0) close(watchdog->socket);
    rmdir(watchdog->scratch);
    watchdog->pid = 0;
    return failed;
}

static void tell(const orw_watchdog *watchdog, const char *line) {
    send(watchdog->socket, line, strlen(line), MSG_NOSIGNAL);
}

void orw_watchdog_attach(const orw_watchdog *watchdog, pid_t program) {
    char line[32];
    snprintf(line, sizeof line, "%ld\n", (long)program);
    tell(watchdog, line);
}

void orw_watchdog_finish(orw_watchdog *watchdog, bool kill_program) {
    if (!watchdog->pid) return;
    tell(watchdog, kill_program ? "kill\n" : "ended\n");
    close(watchdog->socket);
    while (waitpid(watchdog->pid, NULL, 0) < 0 && errno == EINTR) {
    }
    watchdog->pid = 0;
}
