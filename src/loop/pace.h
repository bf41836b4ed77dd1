/* pace.h - private: long work on a batch, in pieces between which progress is shown, a checkpoint is written when it is
 * due, and a signal is heeded. */
#ifndef ORW_LOOP_PACE_H
#define ORW_LOOP_PACE_H

#include "store/place.h"

typedef struct orw_pace {
    const orw_comm *comm;
    int piece;        /* parallel.piece; 0: by the size of a sample */
    const char *name; /* of the run, in lines of progress; NULL: there are none */
    char stage[48];   /* "round 3" */
    /* Writes a checkpoint; with `stop` returns ORW_STOPPED. Collective. NULL: the work is never interrupted. */
    orw_status (*save)(void *context, bool stop);
    void *context;
    double interval; /* checkpoint.seconds */
    double saved,
        reported; /* when, by orw_seconds: the last checkpoint; the last line of progress, or the start of the stage */
    bool rewards_checked; /* some samples were scored twice (pieces.c) */
    int unsent;           /* after a reward has failed: the samples of its batch that it never got */
} orw_pace;
orw_pace orw_pace_of(const orw_place *place); /* without `save` */
void orw_pace_begin(orw_pace *pace, const char *stage, int64_t round);
int orw_pace_piece(const orw_pace *pace, size_t D); /* samples of a piece, where each has D numbers */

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
orw_status orw_pace_run(orw_pace *pace, const orw_task *task);

/* Between steps of other work. Collective. */
orw_status orw_pace_pause(orw_pace *pace);
void orw_pace_report_progress(orw_pace *pace, const char *name, double began, int first, int done, int total);

#endif
