/* child.h - private: a program that answers requests, raw bytes through its standard input and output. */
#ifndef ORW_PARALLEL_CHILD_H
#define ORW_PARALLEL_CHILD_H

#include "base/base.h"

typedef struct orw_child orw_child;

typedef struct orw_child_command {
    const char *name;    /* stands in errors and before what the child prints for people; borrowed */
    char *const *words;  /* a path and its arguments, which end with NULL; no shell sees them */
    const char *columns; /* its ORW_COLUMNS, or NULL */
    /* NULL, or the abstract socket of a Python process (python/orw/caller.py) that stands in for the program. It gets
     * the words and the pipes, and answers by itself or through a fork. */
    const char *caller;
} orw_child_command;
orw_status orw_child_start(const orw_child_command *command, orw_child **child);
/* Has orw.tune written this file, in place of something that only its caller has? Reads the first line. */
bool orw_is_callers(FILE *file);
/* The `caller` for such a file, while orw.tune runs; else NULL. */
const char *orw_child_caller(const char *path);
/* The time limit of its first request starts when it begins to read, for which it has so many seconds. */
void orw_child_allow_start(orw_child *child, double seconds);
/* Sends the request and waits for the answer: `count` reals in either precision (docs/rewards.md). An error where
 * the child ends, answers anything but `count` numbers, or has not answered within `seconds`: it is then of no more
 * use, unless it has only RAISED. */
orw_status orw_child_ask(orw_child *child, const void *request, size_t bytes, int count, double *answers,
                         double seconds);
typedef enum orw_child_failure {
    ORW_CHILD_BROKEN, /* it would fail with any samples */
    ORW_CHILD_RAISED, /* it says that it cannot score these, and goes on */
    ORW_CHILD_ENDED,
    ORW_CHILD_LATE
} orw_child_failure;
orw_child_failure orw_child_why(const orw_child *child); /* of a request that has failed */
/* Did the last request fail because a signal that stops jobs ended the child? Accepts NULL. */
bool orw_child_interrupted(const orw_child *child);
/* Closes its input, waits a little for its end, and ends it. Accepts NULL. */
void orw_child_end(orw_child **child);

#endif
