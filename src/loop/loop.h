/* loop.h - the online fine-tuning loop (paper, Algorithm 1) and the evaluation of a policy. */
#ifndef ORW_LOOP_LOOP_H
#define ORW_LOOP_LOOP_H

#include "fit/fit.h"
#include "metric/metrics.h"
#include "reward/reward.h"

extern const orw_option orw_finetune_options[]; /* "finetune.*", "behaviour.*", "evaluate.*", "samples.*" */

/* Can finetune.minibatch and finetune.relabel go with this method, cut of the batch and number of prompts?
 * ORW_ERR_INPUT says what to set. Not collective. */
orw_status orw_minibatch_fits(const orw_config *config, const orw_method *method, const orw_plan *plan, int prompts);
/* Does the key decide how the run of this configuration ends, or how it is judged? Run files list those that do, as
 * run.decides. */
bool orw_key_decides_run(const orw_config *config, const char *key);

/* The table "evaluation": the columns of every experiment - round, update, samples_scored, count, reward_mean,
 * reward_sd, pairwise_variance, distance, distance_trajectory, suspect -, the observer's, and those of the rewards: the
 * mean of each part of a sum, mean and standard deviation of each that is only evaluated; unscored_share
 * (orw_rewards_count_unscored). */
enum { ORW_EVALUATION_COMMON = 10 };
int orw_evaluation_width(const orw_rewards *rewards, const orw_observer *observer); /* columns in all */
/* The list of them, for orw_table_create; their texts are borrowed. Caller frees, after the table and its run file. */
orw_status orw_evaluation_columns(const orw_rewards *rewards, const orw_observer *observer, orw_column **columns);

/* Evaluation of a policy on its own seeds (evaluate.seed; the same for every run, so that runs can be compared sample
 * by sample). Appends one row to `table`. samples_path: where to keep them (NULL: nowhere). Collective. */
typedef struct orw_evaluation_clock {
    double round, update, samples_scored;
} orw_evaluation_clock;
orw_status orw_evaluate(const orw_finetune_setup *setup, float *values, orw_evaluation_clock clock, orw_table *table,
                        const char *samples_path);
/* The same for v_ref, as a run of its own without any round: run.h5, samples/final.h5, policy.h5. Its one row,
 * row[orw_evaluation_width(setup->rewards, setup->observer)], is what every run's evaluation before its first round
 * would give. Like a run, it ends with ORW_STOPPED at a signal, and goes on when it is called again. Collective. */
orw_status orw_evaluate_reference(const orw_finetune_setup *setup, double *row);

#endif
