/* worker.h - private: a program of the user's that scores samples, the state of command: and python:. Each rank starts
 * its own when it is first asked, and another where a failure is to cost only a sample. */
#ifndef ORW_REWARD_WORKER_H
#define ORW_REWARD_WORKER_H

#include "external.h"
#include "parallel/child.h"

enum { ORW_WORKER_WORDS = 64, ORW_WORKER_MORE = 128 };

typedef struct orw_worker {
    const orw_reward_host *host;
    char text[ORW_REWARD_ARGUMENT], program[ORW_PATH], name[160];
    char *words[ORW_WORKER_WORDS + ORW_WORKER_MORE]; /* end with NULL; the first is `program` */
    const char *preamble; /* sent first, and answered with no score when the program is ready; NULL: none is */
    int piece;            /* most samples in a request; 0: any number */
    double timeout;
    bool tolerant; /* a sample on which it raises, ends or runs out of time gets NaN */
    unsigned told; /* bit of each orw_child_failure that was warned of */
    int watched;
    const char *file[ORW_WORKER_WORDS]; /* that must be as they were whenever it starts */
    orw_trace trace[ORW_WORKER_WORDS];
    char *columns; /* of orw_reward_column_names */
    orw_child_command command;
    orw_child *child; /* NULL: not started */
    bool late;        /* its last sample ran out of time */
    bool used;        /* it has been sent samples */
    bool deaf;        /* it was started after a stop signal, and ignores SIGUSR1 */
    void *own;        /* of malloc, or NULL; freed with it */
} orw_worker;

/* Cuts text in place at blanks outside of '..' and "..", which are taken off. Returns the count; -1: too many. */
int orw_cut_words(char *text, char *words[ORW_WORKER_WORDS + 1]);

orw_status orw_worker_open(orw_reward *self, const orw_reward_host *host, const char *argument);
/* Its command line, whose program must exist. `origin` begins an error's text. */
orw_status orw_worker_take_words(orw_worker *me, const char *origin, const char *line);
void orw_worker_watch(orw_worker *me, const char *path); /* borrowed */
/* self->identity: of these files (a NULL ends them), of reward.files, and of a time limit that decides scores. */
orw_status orw_worker_identify(orw_reward *self, const char *const *files);
const orw_worker *orw_worker_of(const orw_reward *reward); /* NULL: it is of another kind */
void orw_worker_close(orw_reward *self);

#endif
