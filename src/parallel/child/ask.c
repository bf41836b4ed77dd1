/* ask.c - a program that answers requests. Its standard input, output and errors are pipes; one call of poll serves
 * all three, so that neither side ever waits for the other with a full pipe. */
#include <endian.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "process.h"

enum { TEXT = 512 }; /* bytes behind ORWE or ORWX, which stand in place of a count */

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
    orw_child_close(&child->pipe[TO]); /* it reads no more: what it says and how it ends tells why */
    return ORW_OK;
}

static orw_status ended_early(orw_child *child, const exchange *now) {
    char what[160], end[64];
    orw_child_await(child, patience);
    orw_child_describe_end(child, end);
    /* A shell tells the signal by its status; a program that catches it ends as it likes. */
    const int by = WIFSIGNALED(child->status) ? WTERMSIG(child->status) : WEXITSTATUS(child->status) - 128;
    child->interrupted = by == SIGTERM || by == SIGUSR1 || orw_signals_asked();
    if (!is_starting(child, now)) child->why = ORW_CHILD_ENDED;
    snprintf(what, sizeof what, now->count ? "it %s after %zu of %d answers" : "it %s", end, numbers_got(now),
             now->count);
    return orw_child_error(child, what);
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
    orw_child_hear(child);
    return orw_child_error(child, what);
}

/* More than was asked for would be read as the next answer. */
static orw_status check_silence(orw_child *child) {
    struct pollfd more = {.fd = child->pipe[FROM], .events = POLLIN};
    if (poll(&more, 1, 0) != 1 || !(more.revents & POLLIN)) return ORW_OK;
    orw_child_hear(child);
    return orw_child_error(
        child, "it wrote more than the answers that it was asked for (what it prints for people belongs on its "
               "standard error)");
}

static orw_status too_late(orw_child *child, const exchange *now, double seconds) {
    char what[128];
    orw_child_hear(child);
    if (!is_starting(child, now)) child->why = ORW_CHILD_LATE;
    if (child->why != ORW_CHILD_LATE)
        snprintf(what, sizeof what, "it has read nothing within %g s of its start", child->to_start);
    else if (now->got > sizeof(uint32_t))
        snprintf(what, sizeof what, "%zu of %d answers came within reward.timeout, %g s", numbers_got(now), now->count,
                 seconds);
    else
        snprintf(what, sizeof what, "it has not answered within reward.timeout, %g s, having taken %zu of %zu bytes",
                 seconds, now->sent, now->bytes);
    return orw_child_error(child, what);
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
        const bool gone =
            orw_child_is_gone(child); /* then only what is in the pipes counts, whoever else holds them open */
        if (left <= 0) return too_late(child, now, seconds);
        const int most = child->to_start > 0 ? 10 : TICK; /* milliseconds */
        const int found = poll(ends, PIPES, gone ? 0 : left * 1000 < most ? (int)(left * 1000) + 1 : most);
        if (found < 0 && errno != EINTR) return orw_error(ORW_ERR_SYSTEM, "%s: poll: %s", child->name, strerror(errno));
        if (found == 0 && gone) return ended_early(child, now);
        if (found == 0 && !told && elapsed >= 1 && isfinite(seconds) && orw_signals_asked()) {
            orw_warn("asked to stop: waiting for %s, for %.0f s at most; SIGTERM or Ctrl-C, given twice, ends both",
                     child->name, left);
            told = true;
        }
        if (ends[ERRORS].revents) orw_child_hear(child);
        if (ends[TO].revents) ORW_CALL(write_some(child, now));
        if (ends[FROM].revents) ORW_CALL(read_some(child, now));
        if (child->pipe[TO] < 0 && now->sent < now->bytes && now->got == now->expected)
            return orw_child_error(child, "it answered without having read what it was sent");
    }
    orw_child_hear(child);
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
    if (child->caller >= 0 && child->pid == 0) child->to_start = INFINITY; /* it answers the ranks in turn */
    orw_status status = now.answer ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: no memory for its answers", child->name);
    if (status == ORW_OK && child->pipe[TO] < 0) status = orw_error(ORW_ERR_SYSTEM, "%s: it has ended", child->name);
    if (status == ORW_OK) status = check_silence(child);
    if (status == ORW_OK) status = talk_unsignalled(child, &now, seconds);
    for (int i = 0; i < count && status == ORW_OK; i++) answers[i] = number_at(&now, (size_t)i);
    free(now.answer);
    if (status != ORW_OK && child->why != ORW_CHILD_RAISED) orw_child_kill(child);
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
