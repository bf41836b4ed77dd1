/* loop.h - the online fine-tuning loop (paper, Algorithm 1), beyond what orw/orw.h has of it. */
#ifndef ORW_LOOP_LOOP_H
#define ORW_LOOP_LOOP_H

#include "fit/fit.h"
#include "metric/metrics.h"
#include "reward/reward.h"

extern const orw_option orw_finetune_options[]; /* "finetune.*", "behaviour.*", "evaluate.*", "samples.*" */

/* Before any work: ORW_ERR_INPUT, saying what to set, for settings that orw_finetune would refuse. The setup needs only
 * its method, source and number of conditions, and a place with a configuration. Not collective. */
orw_status orw_finetune_check(const orw_finetune_setup *setup);
/* Does the key decide how the run of this configuration ends, or how it is judged? Run files list those that do, as
 * run.decides. */
bool orw_key_decides_run(const orw_config *config, const char *key);

/* The table "evaluation" has the columns of every experiment, the observer's, and those of the rewards. */
enum { ORW_EVALUATION_COMMON = 10 };
int orw_evaluation_width(const orw_rewards *rewards, const orw_observer *observer);
/* Evaluates v_ref, as a run of its own without any round: run.h5, samples/final.h5, policy.h5. Its one row,
 * row[orw_evaluation_width], is what every run's evaluation before its first round would give. Like a run, it ends with
 * ORW_STOPPED at a signal, and goes on when it is called again. Collective. */
orw_status orw_evaluate_reference(const orw_finetune_setup *setup, double *row);

/* The reward calls of a run that has a number of rounds. All counts are upper bounds that hold on any number of ranks.
 * Not collective. */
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
