/* runner.h - long work on a batch, in pieces between which progress is shown, a checkpoint is written when it is
 * due, and a signal is heeded. */
#ifndef ORW_SAMPLING_RUNNER_H
#define ORW_SAMPLING_RUNNER_H

#include "settings.h"
#include "store/place.h"

typedef struct orw_runner {
    const orw_comm *comm;
    const orw_sampling_settings *settings;
    const char *name; /* of the run, in lines of progress; NULL: there are none */
    char stage[48];   /* "round 3" */
    /* Writes a checkpoint; with `stop` returns ORW_STOPPED. Collective. NULL: the work is never interrupted. */
    orw_status (*save)(void *context, bool stop);
    void *context;
    double saved,
        reported; /* when, by orw_seconds: the last checkpoint; the last line of progress, or the start of the stage */
    bool rewards_checked; /* some samples were scored twice (score_pieces.c) */
    int unsent;           /* after a reward has failed: the samples of its batch that it never got */
} orw_runner;
orw_runner orw_runner_of(const orw_place *place, const orw_sampling_settings *settings); /* borrows; without `save` */
void orw_runner_begin(orw_runner *runner, const char *stage, int64_t round);

/* Which rank works on a piece. */
typedef enum orw_schedule {
    ORW_SCHEDULE_STATIC,  /* by orw_first_piece */
    ORW_SCHEDULE_DYNAMIC, /* whichever is free */
    ORW_SCHEDULE_OWNER    /* that of its shard, for data that no other rank has */
} orw_schedule;

/* Work on every sample of a batch. A piece lies within a shard and is the same on any number of ranks, so who works on
 * it changes no bit. */
typedef struct orw_task {
    const char *name; /* "sampling" */
    const orw_plan *plan;
    int piece; /* samples; a shard's last piece may be shorter */
    orw_schedule schedule;
    /* [plan->batch]: 1 where the sample's piece is done, and is not done again. Set by the rank that did it. */
    float *done;
    orw_status (*work)(void *context, int first, int count); /* by global indices. Not collective. */
    void *context;
} orw_task;
/* Every call does a piece at least before it stops. The outcome is agreed. Collective. */
orw_status orw_runner_run(orw_runner *runner, const orw_task *task);

/* Between steps of other work. Collective. */
orw_status orw_runner_pause(orw_runner *runner);
void orw_runner_report_progress(orw_runner *runner, const char *name, double began, int first, int done, int total);

#endif
