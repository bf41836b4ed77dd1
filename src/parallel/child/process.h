/* process.h - private: the inside of an orw_child, for the protocol (ask.c) and for its process. */
#ifndef ORW_CHILD_PROCESS_H
#define ORW_CHILD_PROCESS_H

#include <math.h>
#include <unistd.h>

#include "parallel/child.h"
#include "watchdog.h"

enum { TO, FROM, ERRORS, PIPES }; /* its standard input, output and errors */
enum { LONGEST_LINE = 600 };      /* an error's text holds it */
static const double patience = 5; /* seconds for a child whose input is closed to end */

struct orw_child {
    const char *name;
    pid_t pid;       /* 0: it has been waited for, or the caller answers by itself */
    int caller;      /* the connection to a caller that has not told of its end; -1: there is none */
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

static inline double read_stopwatch(stopwatch *watch) {
    const double now = orw_seconds();
    watch->elapsed += fmin(now - watch->last, 3 * TICK / 1000.0);
    watch->last = now;
    return watch->elapsed;
}

static inline bool orw_child_is_alive(const orw_child *child) {
    return child->pid > 0 || child->caller >= 0;
}

/* caller.c. Sets `caller` and `pid`. Returns an errno, or 0. */
int orw_caller_connect(orw_child *child, const orw_child_command *command, char *const *environment,
                       const int theirs[PIPES]);
typedef enum orw_caller_news { ORW_CALLER_SILENT, ORW_CALLER_TOLD_END, ORW_CALLER_LOST } orw_caller_news;
orw_caller_news orw_caller_poll(orw_child *child); /* sets `status` */

static inline void orw_child_close(int *end) {
    if (*end >= 0) close(*end);
    *end = -1;
}

void orw_child_hear(orw_child *child);
bool orw_child_is_gone(orw_child *child);
bool orw_child_await(orw_child *child, double seconds); /* returns whether it has ended */
void orw_child_kill(orw_child *child);
void orw_child_describe_end(const orw_child *child, char text[64]);
orw_status orw_child_error(orw_child *child, const char *what); /* with its last line */

#endif
