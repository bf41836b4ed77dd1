/* process.c - the process of a child: how it starts, what it prints for people, and how it ends. */
#include "process.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/local.h"
#include "parallel/allocation.h"

enum { MOST_READS = 32 }; /* a pipe holds 16 times what is read at once */

/* ---------------------------------------------------------------- starting -------------------------------------- */

/* A pipe whose ends are none of the standard ones, which may be closed here. */
static bool make_pipe(int ends[2]) {
    if (pipe2(ends, O_CLOEXEC) != 0) return false;
    for (int k = 0; k < 2; k++) {
        if (ends[k] > STDERR_FILENO) continue;
        const int higher = fcntl(ends[k], F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
        orw_child_close(&ends[k]);
        ends[k] = higher;
    }
    return ends[0] >= 0 && ends[1] >= 0;
}

static bool is_set_anew(const char *entry) {
    static const char *const starts[] = {"ORW_RANK=", "ORW_LOCAL_RANK=", "ORW_SCRATCH=", "ORW_COLUMNS=", "ORW_CALLER="};
    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++)
        if (strncmp(entry, starts[i], strlen(starts[i])) == 0) return true;
    return false;
}

/* The child is not told LOCAL_RANK, on which PyTorch's libraries look for their peers. Python holds back what is
 * printed to a pipe until there is a lot of it: what does not belong among the answers is to be seen at the first
 * trial, not after hours. The result is one block for free(). */
static char **make_environment(const char *scratch, const char *columns) {
    enum { TEXT = 32, ADDED = 5 };
    const orw_task_info task = orw_task_self();
    size_t count = 0, kept = 0;
    while (environ[count]) count++;
    const size_t names = columns ? strlen(columns) : 0;
    char **own = malloc((count + ADDED + 1) * sizeof *own + ADDED * TEXT + strlen(scratch) + names);
    if (!own) return NULL;
    char *texts = (char *)(own + count + ADDED + 1);
    for (size_t i = 0; i < count; i++)
        if (orw_role_inherits(ORW_ROLE_REWARD, environ[i]) && !is_set_anew(environ[i])) own[kept++] = environ[i];
    snprintf(own[kept++] = texts, TEXT, "ORW_RANK=%d", task.rank);
    snprintf(own[kept++] = texts + TEXT, TEXT, "ORW_LOCAL_RANK=%d", task.local_rank);
    if (!getenv("PYTHONUNBUFFERED")) own[kept++] = strcpy(texts + 2 * TEXT, "PYTHONUNBUFFERED=1");
    if (*scratch) snprintf(own[kept++] = texts + 3 * TEXT, TEXT + strlen(scratch), "ORW_SCRATCH=%s", scratch);
    if (columns) snprintf(own[kept++] = texts + 4 * TEXT + strlen(scratch), TEXT + names, "ORW_COLUMNS=%s", columns);
    own[kept] = NULL;
    return own;
}

/* A process group of its own, and no signal blocked or ignored: its own children would inherit that, and it could not
 * end them. Once the job is stopping, SIGUSR1 is the exception: srun passes every repetition of it to all processes. */
static int set_attributes(posix_spawnattr_t *attributes, bool deaf) {
    sigset_t ordinary, blocked;
    sigfillset(&ordinary);
    sigemptyset(&blocked);
    if (deaf) sigdelset(&ordinary, SIGUSR1);
    int failed =
        posix_spawnattr_setflags(attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
    failed = failed ? failed : posix_spawnattr_setpgroup(attributes, 0);
    failed = failed ? failed : posix_spawnattr_setsigdefault(attributes, &ordinary);
    return failed ? failed : posix_spawnattr_setsigmask(attributes, &blocked);
}

/* posix_spawn and not fork: an MPI process may hold memory that must not be copied. Returns an errno, or 0. */
static int spawn(orw_child *child, char *const *words, char *const *environment, const int theirs[PIPES]) {
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    int failed = posix_spawn_file_actions_init(&actions);
    if (failed) return failed;
    failed = posix_spawnattr_init(&attributes);
    if (!failed) {
        for (int p = 0; p < PIPES && !failed; p++) failed = posix_spawn_file_actions_adddup2(&actions, theirs[p], p);
#if defined __GLIBC__ && (__GLIBC__ > 2 || __GLIBC_MINOR__ >= 34)
        if (!failed) failed = posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
#endif
        const bool deaf = orw_signals_asked(); /* only what we ignore can the child inherit as ignored */
        struct sigaction ours;
        if (!failed) failed = set_attributes(&attributes, deaf);
        if (deaf) sigaction(SIGUSR1, &(struct sigaction){.sa_handler = SIG_IGN}, &ours);
        if (!failed) failed = posix_spawn(&child->pid, words[0], &actions, &attributes, words, environment);
        if (deaf) sigaction(SIGUSR1, &ours, NULL);
        posix_spawnattr_destroy(&attributes);
    }
    posix_spawn_file_actions_destroy(&actions);
    return failed;
}

static int start(orw_child *child, const orw_child_command *command, const int theirs[PIPES]) {
    ORW_LOCAL(orw_free) char **environment = make_environment(child->watchdog.scratch, command->columns);
    if (!environment) return ENOMEM;
    if (command->caller) return orw_caller_connect(child, command, environment, theirs);
    const orw_binding binding = orw_binding_loosen();
    const int failed = spawn(child, command->words, environment, theirs);
    orw_binding_restore(&binding);
    return failed;
}

orw_status orw_child_start(const orw_child_command *command, orw_child **child) {
    const char *name = command->name;
    int theirs[PIPES] = {-1, -1, -1}, failed = 0;
    orw_child *made = *child = calloc(1, sizeof *made);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to start it", name);
    *made = (orw_child){.name = name, .caller = -1, .pipe = {-1, -1, -1}};
    for (int p = 0; p < PIPES && !failed; p++) {
        int ends[2] = {-1, -1};
        if (!make_pipe(ends)) failed = errno;
        made->pipe[p] = ends[p == TO ? 1 : 0];
        theirs[p] = ends[p == TO ? 0 : 1];
        if (!failed && fcntl(made->pipe[p], F_SETFL, O_NONBLOCK) != 0) failed = errno;
    }
    if (!failed) failed = orw_watchdog_start(&made->watchdog);
    if (!failed) failed = start(made, command, theirs);
    for (int p = 0; p < PIPES; p++) orw_child_close(&theirs[p]);
    if (!failed) {
        orw_watchdog_attach(&made->watchdog, made->pid);
        return ORW_OK;
    }
    made->pid = 0;
    orw_child_end(child);
    if (command->caller)
        return orw_error(ORW_ERR_SYSTEM, "%s: the process that called orw.tune does not answer: %s", name,
                         strerror(failed));
    return orw_error(ORW_ERR_INPUT, "%s: cannot be started: %s; expected an executable program%s", name,
                     strerror(failed),
                     failed == ENOEXEC ? ", whose first line says what runs it (#!/usr/bin/env python3)" : "");
}

/* ---------------------------------------------------------------- what it says ---------------------------------- */

static void end_line(orw_child *child, bool goes_on) {
    child->line[child->length] = '\0';
    fprintf(stderr, "%s: %s\n", child->name, child->line);
    if (child->length && !child->goes_on) memcpy(child->last, child->line, child->length + 1);
    child->length = 0;
    child->goes_on = goes_on;
}

/* As a terminal shows it: behind a carriage return the line is written anew, of a progress bar its last state is left.
 * A line that is too long is cut between two characters of UTF-8. */
static void hear_byte(orw_child *child, char byte) {
    const bool shown = (unsigned char)byte >= 0x20 && byte != 0x7f, inside = ((unsigned char)byte & 0xC0) == 0x80;
    const bool anew = child->returned;
    child->returned = byte == '\r';
    if (byte == '\n') end_line(child, false);
    if (byte == '\n' || byte == '\r') return;
    if (anew) child->length = 0;
    if (child->length >= LONGEST_LINE + 3 || (child->length >= LONGEST_LINE && !inside)) end_line(child, true);
    child->line[child->length++] = shown ? byte : ' ';
}

/* Passes its errors on, line by line, as far as there are any now: what a pipe holds, and no more, since a child may go
 * on faster than we read. */
void orw_child_hear(orw_child *child) {
    char text[4096];
    ssize_t got;
    for (int left = MOST_READS; child->pipe[ERRORS] >= 0; left--) {
        if (left == 0) return;
        if ((got = read(child->pipe[ERRORS], text, sizeof text)) == 0) break;
        if (got < 0 && errno == EINTR) continue;
        if (got < 0 && errno == EAGAIN) return;
        if (got < 0) break;
        for (ssize_t i = 0; i < got; i++) hear_byte(child, text[i]);
    }
    if (child->length) end_line(child, false);
    orw_child_close(&child->pipe[ERRORS]);
}

/* ---------------------------------------------------------------- its end --------------------------------------- */

/* A fork that has outlived its caller is ended here. */
static bool is_callers_gone(orw_child *child) {
    const orw_caller_news news = orw_caller_poll(child);
    if (news == ORW_CALLER_SILENT) return false;
    if (child->pid > 0) kill(-child->pid, SIGHUP);
    orw_watchdog_finish(&child->watchdog, news == ORW_CALLER_LOST);
    orw_child_close(&child->caller);
    child->pid = 0;
    return true;
}

/* Whether it has ended. What it has started itself and left behind is told so by SIGHUP, as at the end of a terminal:
 * before it is waited for, as long as the number of the group is its own. */
bool orw_child_is_gone(orw_child *child) {
    siginfo_t found = {.si_pid = 0};
    if (child->caller >= 0) return is_callers_gone(child);
    if (child->pid <= 0) return true;
    if (waitid(P_PID, (id_t)child->pid, &found, WEXITED | WNOHANG | WNOWAIT) != 0) {
        if (errno == EINTR) return false;
        child->pid = 0;
    } else if (found.si_pid == child->pid) {
        kill(-child->pid, SIGHUP);
        while (waitpid(child->pid, &child->status, 0) < 0 && errno == EINTR) {
        }
        child->pid = 0;
    }
    if (child->pid == 0) orw_watchdog_finish(&child->watchdog, false);
    return child->pid == 0;
}

/* Hears its last words until it has ended, for `seconds` at most. */
bool orw_child_await(orw_child *child, double seconds) {
    const struct timespec nap = {.tv_nsec = 5000000};
    for (stopwatch watch = {.last = orw_seconds()}; !orw_child_is_gone(child); nanosleep(&nap, NULL)) {
        orw_child_hear(child);
        if (read_stopwatch(&watch) > seconds) return false;
    }
    orw_child_hear(child); /* what it wrote just before; grandchildren may keep the pipe open */
    return true;
}

/* A caller that answers by itself abandons the request when its connection closes. */
void orw_child_kill(orw_child *child) {
    if (child->pid <= 0) orw_child_close(&child->caller);
    if (child->pid <= 0) return;
    orw_watchdog_finish(&child->watchdog, true);
    kill(-child->pid, SIGKILL); /* in case somebody has killed the watchdog */
    kill(child->pid, SIGKILL);
    orw_child_await(child, patience);
}

/* "ended with status 1", in words of an error. */
void orw_child_describe_end(const orw_child *child, char text[64]) {
    if (orw_child_is_alive(child))
        snprintf(text, 64, "closed its standard output");
    else if (WIFSIGNALED(child->status))
        snprintf(text, 64, "was ended by signal %d (%s)", WTERMSIG(child->status), strsignal(WTERMSIG(child->status)));
    else
        snprintf(text, 64, "ended with status %d", WEXITSTATUS(child->status));
}

orw_status orw_child_error(orw_child *child, const char *what) {
    const bool spoke = child->length || *child->last;
    if (child->length) end_line(child, false);
    return orw_error(ORW_ERR_SYSTEM, "%s: %s%s%s%s", child->name, what, spoke ? "; its last line: '" : "",
                     spoke ? child->last : "", spoke ? "'" : "");
}

/* What it has written beside its answers and held back till its end would have spoilt a longer run. */
static void tell_of_rest(const orw_child *child) {
    char rest[256];
    if (child->pipe[FROM] >= 0 && read(child->pipe[FROM], rest, sizeof rest) > 0)
        orw_warn("%s: wrote more than its answers to its standard output, which a longer run would take for answers; "
                 "expected on its standard error what it prints for people",
                 child->name);
}

void orw_child_end(orw_child **child) {
    if (!child || !*child) return;
    orw_child *c = *child;
    const bool alive = orw_child_is_alive(c);
    orw_child_close(&c->pipe[TO]);
    if (alive && orw_child_await(c, patience)) tell_of_rest(c);
    orw_child_kill(c);
    orw_child_close(&c->caller);
    orw_watchdog_finish(&c->watchdog, false);
    for (int p = 0; p < PIPES; p++) orw_child_close(&c->pipe[p]);
    free(c);
    *child = NULL;
}
