/* child.c - a program that answers requests. Its standard input, output and errors are pipes; one call of poll serves
 * all three, so that neither side ever waits for the other with a full pipe. */
#include "child.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <math.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "surroundings.h"
#include "watchdog.h"

enum { TO, FROM, ERRORS, PIPES }; /* its standard input, output and errors */
enum { LONGEST_LINE = 600 };      /* an error's text holds it */
enum { MOST_READS = 32 };         /* a pipe holds 16 times what is read at once */
enum { TEXT = 512 };              /* bytes behind ORWE or ORWX, which stand in place of a count */
static const double patience = 5; /* seconds for a child whose input is closed to end */

struct orw_child {
    const char *name;
    pid_t pid;       /* 0: it has been waited for */
    int status;      /* then, as waitpid tells it */
    int pipe[PIPES]; /* our ends; -1: closed */
    /* Of its errors the line that grows, and the last whole one, or the beginning of one that was too long. */
    char line[LONGEST_LINE + 4], last[LONGEST_LINE + 4];
    size_t length;
    orw_watchdog watchdog;
    double to_start; /* see orw_child_allow_start; 0 once it has read */
    orw_child_failure why;
    bool interrupted;       /* see orw_child_interrupted */
    bool goes_on, returned; /* the line began before `line`; a carriage return came last */
};

/* Measures the time in which this process runs. It is read at least every TICK milliseconds, so a much longer gap
 * means that the job was suspended, and is not counted. Unlike a handler of SIGCONT, this sees a frozen cgroup too. */
enum { TICK = 50 };
typedef struct stopwatch {
    double last, elapsed;
} stopwatch;

static double read_stopwatch(stopwatch *watch) {
    const double now = orw_seconds();
    watch->elapsed += fmin(now - watch->last, 3 * TICK / 1000.0);
    watch->last = now;
    return watch->elapsed;
}

/* ---------------------------------------------------------------- starting -------------------------------------- */

static void close_end(int *end) {
    if (*end >= 0) close(*end);
    *end = -1;
}

/* A pipe whose ends are none of the standard ones, which may be closed here. */
static bool make_pipe(int ends[2]) {
    if (pipe2(ends, O_CLOEXEC) != 0) return false;
    for (int k = 0; k < 2; k++) {
        if (ends[k] > STDERR_FILENO) continue;
        const int higher = fcntl(ends[k], F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
        close_end(&ends[k]);
        ends[k] = higher;
    }
    return ends[0] >= 0 && ends[1] >= 0;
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
static int spawn(orw_child *child, char *const *words, const char *columns, const int theirs[PIPES]) {
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    char **own = orw_reward_environment(child->watchdog.scratch, columns);
    int failed = own ? posix_spawn_file_actions_init(&actions) : ENOMEM;
    if (failed) {
        free(own);
        return failed;
    }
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
        if (!failed) failed = posix_spawn(&child->pid, words[0], &actions, &attributes, words, own);
        if (deaf) sigaction(SIGUSR1, &ours, NULL);
        posix_spawnattr_destroy(&attributes);
    }
    posix_spawn_file_actions_destroy(&actions);
    free(own);
    return failed;
}

orw_status orw_child_start(const orw_child_command *command, orw_child **child) {
    const char *name = command->name;
    int theirs[PIPES] = {-1, -1, -1}, failed = 0;
    orw_child *made = *child = calloc(1, sizeof *made);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "%s: no memory to start it", name);
    *made = (orw_child){.name = name, .pipe = {-1, -1, -1}};
    for (int p = 0; p < PIPES && !failed; p++) {
        int ends[2] = {-1, -1};
        if (!make_pipe(ends)) failed = errno;
        made->pipe[p] = ends[p == TO ? 1 : 0];
        theirs[p] = ends[p == TO ? 0 : 1];
        if (!failed && fcntl(made->pipe[p], F_SETFL, O_NONBLOCK) != 0) failed = errno;
    }
    if (!failed) failed = orw_watchdog_start(&made->watchdog);
    const orw_binding binding = orw_binding_loosen();
    if (!failed) failed = spawn(made, command->words, command->columns, theirs);
    orw_binding_restore(&binding);
    for (int p = 0; p < PIPES; p++) close_end(&theirs[p]);
    if (!failed) {
        orw_watchdog_attach(&made->watchdog, made->pid);
        return ORW_OK;
    }
    made->pid = 0;
    orw_child_end(child);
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
static void hear(orw_child *child) {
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
    close_end(&child->pipe[ERRORS]);
}

/* ---------------------------------------------------------------- its end --------------------------------------- */

/* Whether it has ended. What it has started itself and left behind is told so by SIGHUP, as at the end of a terminal:
 * before it is waited for, as long as the number of the group is its own. */
static bool is_gone(orw_child *child) {
    siginfo_t found = {.si_pid = 0};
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
static bool has_ended(orw_child *child, double seconds) {
    const struct timespec nap = {.tv_nsec = 5000000};
    for (stopwatch watch = {.last = orw_seconds()}; !is_gone(child); nanosleep(&nap, NULL)) {
        hear(child);
        if (read_stopwatch(&watch) > seconds) return false;
    }
    hear(child); /* what it wrote just before; grandchildren may keep the pipe open */
    return true;
}

static void kill_now(orw_child *child) {
    if (child->pid <= 0) return;
    orw_watchdog_finish(&child->watchdog, true);
    kill(-child->pid, SIGKILL); /* in case somebody has killed the watchdog */
    kill(child->pid, SIGKILL);
    has_ended(child, patience);
}

/* "ended with status 1", in words of an error. */
static void describe_end(const orw_child *child, char text[64]) {
    if (child->pid > 0)
        snprintf(text, 64, "closed its standard output");
    else if (WIFSIGNALED(child->status))
        snprintf(text, 64, "was ended by signal %d (%s)", WTERMSIG(child->status), strsignal(WTERMSIG(child->status)));
    else
        snprintf(text, 64, "ended with status %d", WEXITSTATUS(child->status));
}

static orw_status give_up(orw_child *child, const char *what) {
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
    const bool alive = c->pid > 0;
    close_end(&c->pipe[TO]);
    if (alive && has_ended(c, patience)) tell_of_rest(c);
    if (c->pid > 0) kill_now(c);
    orw_watchdog_finish(&c->watchdog, false);
    for (int p = 0; p < PIPES; p++) close_end(&c->pipe[p]);
    free(c);
    *child = NULL;
}

/* ---------------------------------------------------------------- asking ---------------------------------------- */

typedef struct exchange {
    const uint8_t *request;
    size_t bytes, sent;
    uint8_t *answer; /* a count and floats, ORWD and doubles, or ORWE or ORWX and a text */
    size_t expected, got;
    int count;
} exchange;

static int answered(const exchange *now) {
    uint32_t count;
    memcpy(&count, now->answer, sizeof count);
    return (int)le32toh(count);
}

/* Has it taken nothing of its first request, with time allowed for that? */
static bool is_starting(orw_child *child, const exchange *now) {
    int unread = 0;
    if (child->to_start <= 0 || now->sent == 0) return child->to_start > 0;
    if (ioctl(child->pipe[TO], FIONREAD, &unread) != 0 || (size_t)unread < now->sent) child->to_start = 0;
    return child->to_start > 0;
}

static bool is_text(const exchange *now) {
    return now->got >= 4 && (memcmp(now->answer, "ORWE", 4) == 0 || memcmp(now->answer, "ORWX", 4) == 0);
}

static bool has_doubles(const exchange *now) {
    return now->got >= 4 && memcmp(now->answer, "ORWD", 4) == 0;
}

static size_t numbers_got(const exchange *now) {
    return now->got < 4 ? 0 : (now->got - 4) / (has_doubles(now) ? sizeof(double) : sizeof(float));
}

static double number_at(const exchange *now, size_t i) {
    union {
        uint64_t bits;
        double value;
    } wide;
    union {
        uint32_t bits;
        float value;
    } narrow;
    if (has_doubles(now)) {
        memcpy(&wide, now->answer + 4 + i * sizeof wide, sizeof wide);
        wide.bits = le64toh(wide.bits);
        return wide.value;
    }
    memcpy(&narrow, now->answer + 4 + i * sizeof narrow, sizeof narrow);
    narrow.bits = le32toh(narrow.bits);
    return narrow.value;
}

static orw_status write_some(orw_child *child, exchange *now) {
    const ssize_t wrote = write(child->pipe[TO], now->request + now->sent, now->bytes - now->sent);
    if (wrote > 0) now->sent += (size_t)wrote;
    if (wrote >= 0 || errno == EAGAIN || errno == EINTR) return ORW_OK;
    if (errno != EPIPE) return orw_error(ORW_ERR_SYSTEM, "%s: %s while writing to it", child->name, strerror(errno));
    close_end(&child->pipe[TO]); /* it reads no more: what it says and how it ends tells why */
    return ORW_OK;
}

static orw_status ended_early(orw_child *child, const exchange *now) {
    char what[160], end[64];
    has_ended(child, patience);
    describe_end(child, end);
    /* A shell tells the signal by its status; a program that catches it ends as it likes. */
    const int by = WIFSIGNALED(child->status) ? WTERMSIG(child->status) : WEXITSTATUS(child->status) - 128;
    child->interrupted = by == SIGTERM || by == SIGUSR1 || orw_signals_asked();
    if (!is_starting(child, now)) child->why = ORW_CHILD_ENDED;
    snprintf(what, sizeof what, "it %s after %zu of %d answers", end, numbers_got(now), now->count);
    return give_up(child, what);
}

static orw_status read_some(orw_child *child, exchange *now) {
    char what[160];
    const ssize_t got = read(child->pipe[FROM], now->answer + now->got, now->expected - now->got);
    if (got < 0 && (errno == EAGAIN || errno == EINTR)) return ORW_OK;
    if (got < 0) return orw_error(ORW_ERR_SYSTEM, "%s: %s while reading from it", child->name, strerror(errno));
    if (got == 0) return ended_early(child, now);
    now->got += (size_t)got;
    if (is_text(now)) now->expected = 4 + TEXT;
    if (has_doubles(now)) now->expected = 4 + (size_t)now->count * sizeof(double);
    if (now->got < 4 || is_text(now) || has_doubles(now) || answered(now) == now->count) return ORW_OK;
    snprintf(what, sizeof what,
             "its answer is of %u numbers, expected %d (what it prints for people belongs on its standard error)",
             (unsigned)answered(now), now->count);
    hear(child);
    return give_up(child, what);
}

/* More than was asked for would be read as the next answer. */
static orw_status check_silence(orw_child *child) {
    struct pollfd more = {.fd = child->pipe[FROM], .events = POLLIN};
    if (poll(&more, 1, 0) != 1 || !(more.revents & POLLIN)) return ORW_OK;
    hear(child);
    return give_up(child,
                   "it wrote more than the answers that it was asked for (what it prints for people belongs on its "
                   "standard error)");
}

static orw_status too_late(orw_child *child, const exchange *now, double seconds) {
    char what[128];
    hear(child);
    if (!is_starting(child, now)) child->why = ORW_CHILD_LATE;
    if (child->why != ORW_CHILD_LATE)
        snprintf(what, sizeof what, "it has read nothing within %g s of its start", child->to_start);
    else if (now->got > sizeof(uint32_t))
        snprintf(what, sizeof what, "%zu of %d answers came within reward.timeout, %g s", numbers_got(now), now->count,
                 seconds);
    else
        snprintf(what, sizeof what, "it has not answered within reward.timeout, %g s, having taken %zu of %zu bytes",
                 seconds, now->sent, now->bytes);
    return give_up(child, what);
}

static orw_status talk(orw_child *child, exchange *now, double seconds) {
    stopwatch watch = {.last = orw_seconds()};
    bool told = false;
    for (double deadline = seconds; now->sent < now->bytes || now->got < now->expected;) {
        const double elapsed = read_stopwatch(&watch);
        if (child->to_start > 0) deadline = is_starting(child, now) ? child->to_start : elapsed + seconds;
        struct pollfd ends[PIPES] = {
            [TO] = {.fd = now->sent < now->bytes ? child->pipe[TO] : -1, .events = POLLOUT},
            [FROM] = {.fd = now->got < now->expected ? child->pipe[FROM] : -1, .events = POLLIN},
            [ERRORS] = {.fd = child->pipe[ERRORS], .events = POLLIN}};
        const double left = deadline - elapsed;
        const bool gone = is_gone(child); /* then only what is in the pipes counts, whoever else holds them open */
        if (left <= 0) return too_late(child, now, seconds);
        const int most = child->to_start > 0 ? 10 : TICK; /* milliseconds */
        const int found = poll(ends, PIPES, gone ? 0 : left * 1000 < most ? (int)(left * 1000) + 1 : most);
        if (found < 0 && errno != EINTR) return orw_error(ORW_ERR_SYSTEM, "%s: poll: %s", child->name, strerror(errno));
        if (found == 0 && gone) return ended_early(child, now);
        if (found == 0 && !told && elapsed >= 1 && orw_signals_asked()) {
            orw_warn("asked to stop: waiting for %s, for %.0f s at most; SIGTERM or Ctrl-C, given twice, ends both",
                     child->name, left);
            told = true;
        }
        if (ends[ERRORS].revents) hear(child);
        if (ends[TO].revents) ORW_CALL(write_some(child, now));
        if (ends[FROM].revents) ORW_CALL(read_some(child, now));
        if (child->pipe[TO] < 0 && now->sent < now->bytes && now->got == now->expected)
            return give_up(child, "it answered without having read what it was sent");
    }
    hear(child);
    if (!is_text(now)) return check_silence(child);
    if (now->answer[3] == 'X') child->why = ORW_CHILD_RAISED;
    return orw_error(ORW_ERR_INPUT, "%s: %.*s", child->name, TEXT, (const char *)now->answer + 4);
}

/* A write to a child that has died is an error here, not the end of this program, and nobody's signal is swallowed. */
static orw_status talk_unsignalled(orw_child *child, exchange *now, double seconds) {
    const struct timespec at_once = {0};
    sigset_t pipe_only, before, pending;
    sigemptyset(&pipe_only);
    sigaddset(&pipe_only, SIGPIPE);
    sigpending(&pending);
    pthread_sigmask(SIG_BLOCK, &pipe_only, &before);
    const orw_status status = talk(child, now, seconds);
    if (!sigismember(&pending, SIGPIPE))
        while (sigtimedwait(&pipe_only, NULL, &at_once) < 0 && errno == EINTR) {
        }
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return status;
}

orw_status orw_child_ask(orw_child *child, const void *request, size_t bytes, int count, double *answers,
                         double seconds) {
    const size_t expected = ((size_t)count + 1) * sizeof(float);
    exchange now = {.request = request,
                    .bytes = bytes,
                    .answer = malloc(2 * expected + TEXT),
                    .expected = expected,
                    .count = count};
    child->why = ORW_CHILD_BROKEN;
    orw_status status = now.answer ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: no memory for its answers", child->name);
    if (status == ORW_OK && child->pipe[TO] < 0) status = orw_error(ORW_ERR_SYSTEM, "%s: it has ended", child->name);
    if (status == ORW_OK) status = check_silence(child);
    if (status == ORW_OK) status = talk_unsignalled(child, &now, seconds);
    for (int i = 0; i < count && status == ORW_OK; i++) answers[i] = number_at(&now, (size_t)i);
    free(now.answer);
    if (status != ORW_OK && child->why != ORW_CHILD_RAISED) kill_now(child);
    return status;
}

void orw_child_allow_start(orw_child *child, double seconds) {
    child->to_start = seconds;
}

orw_child_failure orw_child_why(const orw_child *child) {
    return child ? child->why : ORW_CHILD_BROKEN;
}

bool orw_child_interrupted(const orw_child *child) {
    return child && child->interrupted;
}
