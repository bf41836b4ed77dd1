/* call_limit.h - the reward calls of a run that has a number of rounds. All counts are upper bounds that hold on any
 * number of ranks. Not collective. */
#ifndef ORW_LOOP_CALL_LIMIT_H
#define ORW_LOOP_CALL_LIMIT_H

typedef struct orw_call_schedule {
    int batch, evaluate_count, evaluate_every, piece; /* the keys of these names; all positive */
} orw_call_schedule;

/* Of a run that is never interrupted, with the reward's trial and the base model's evaluation. */
long orw_calls_planned(const orw_call_schedule *schedule, long rounds);
/* What the run in `folder` has counted under finetune.call_limit; 0: it has no count. */
long orw_calls_counted(const char *folder);
/* The least limit under which the run in `folder`, finished after `rounds`, can have another round. */
long orw_calls_to_continue(const orw_call_schedule *schedule, const char *folder, long rounds);

#endif
