/* steps.h - the steps of a round and their parts, by file. */
#ifndef ORW_LOOP_STEPS_H
#define ORW_LOOP_STEPS_H

#include "source.h"

/* ---- round.c, update.c, record.c. A round that resumes takes the first three again, and finds their pieces done.
 * Collective. ---- */

orw_status orw_finetune_draw(orw_finetune_state *state);    /* x1 ~ q_old */
orw_status orw_finetune_score(orw_finetune_state *state);   /* r(x1) */
orw_status orw_finetune_weigh(orw_finetune_state *state);   /* w = F(r) over the global batch */
orw_status orw_finetune_update(orw_finetune_state *state);  /* one gradient step at fresh t and x0 */
orw_status orw_finetune_refresh(orw_finetune_state *state); /* v_old <- v, or its average, when it is due */
orw_status orw_finetune_record(orw_finetune_state *state);  /* a row of metrics and timing; samples and policy if due */
orw_status orw_finetune_open_tables(orw_finetune_state *state); /* not collective */

/* ---- adapt.c: tau and alpha of each round, where a target asks for it ---- */

/* ORW_ERR_INPUT where the method cannot follow the targets. */
orw_status orw_adapt_check(const orw_loop_settings *settings, const orw_method *method, const orw_plan *plan,
                           int groups);
/* Sets state->method for this round, and the weights of the batch and of its pairs. Collective. */
orw_status orw_adapt_and_weigh(orw_finetune_state *state);
int orw_refreshed_rounds(const orw_finetune_state *state); /* v_old follows v after so many rounds, and then stays */
/* What the method's functions get as `self`. Without targets it is the caller's own, which may be a member of a larger
 * structure. */
const orw_method *orw_adapted_method(const orw_finetune_state *state);
/* The last columns of the table "metrics", tau and alpha, which a run without a target lacks, and two more under
 * weight.best_of. */
enum { ORW_ADAPT_COLUMNS = 4 };
void orw_adapt_columns(const orw_loop_settings *settings, orw_column columns[ORW_ADAPT_COLUMNS]);
void orw_adapt_values(const orw_finetune_state *state, double values[ORW_ADAPT_COLUMNS]);

/* ---- target.c: weight.best_of. Every rank has all rewards, and computes the same numbers. ---- */

orw_status orw_target_check(const orw_loop_settings *settings, const orw_method *method);
orw_status orw_target_open(orw_finetune_state *state); /* the table "base_rewards" of a run that has a target */
/* Adds the round's rewards to that table, if they are the base model's. A round that is repeated counts once. */
orw_status orw_target_collect(orw_finetune_state *state);
/* weight.base_ess while the rounds draw from the base model; else 0. */
double orw_target_base_ess(const orw_finetune_state *state);
bool orw_target_needs_base(const orw_finetune_state *state); /* does the next round have to draw from it as well? */
/* Sets state->target, and batch->weight = F(r)^tau with mean 1: for each prompt where it has enough samples in the
 * batch, else for all at once; state->method.normalise says which. Their effective sample size is at least `share`, or
 * orw_target_base_ess where that is above 0. */
orw_status orw_target_weigh(orw_finetune_state *state, orw_batch *batch, double share);
/* By finetune.patience and the table "metrics": has the run reached its target, and ceased to improve? */
bool orw_target_is_at_rest(const orw_finetune_state *state);

/* ---- ties.c ---- */

/* The N, at least n, at which the best of N base samples has the win rate n / (n + 1). Sorts their rewards. */
double orw_best_of_despite_ties(double *rewards, int count, double n);

/* ---- importance.c ---- */

/* chosen[count] are entries of the pool, and factor[count] what each counts, so that the sum of factor f(chosen) has
 * the sum of f over the pool as its expectation when `offset` is uniform in (0, 1). Entries that are left out, or
 * whose loss is 0 whatever v is, are never chosen; if all are so, all factors are 0. */
void orw_choose_by_weight(const orw_batch *pool, double alpha, double offset, int count, int *chosen, float *factor);

/* ---- minibatch.c: an update on a few samples, chosen by weight (finetune.minibatch). Not collective. ---- */

/* What one shard learns from in one update. Borrowed. */
typedef struct orw_train_batch {
    int count, first;                    /* first + i keys t and x0 of sample i */
    const int *sample;                   /* [count], their numbers in the round's batch; NULL: first, first + 1, .. */
    const float *x1;                     /* [count, D] */
    const int *conditions;               /* [count, condition_width], or NULL */
    const orw_rollout *rollout;          /* NULL: none is kept */
    const float *weight, *common_weight; /* [count] */
    const float *factor;                 /* [count], of the errors that no weight multiplies; NULL: all 1 */
    const uint8_t *left_out;             /* [count]; NULL: none is */
} orw_train_batch;

typedef struct orw_minibatch orw_minibatch;
orw_status orw_minibatch_check(const orw_loop_settings *settings, const orw_method *method, const orw_plan *plan);
/* *minibatch is NULL where updates take the whole batch. */
orw_status orw_minibatch_create(const orw_finetune_state *state, orw_minibatch **minibatch);
void orw_minibatch_destroy(orw_minibatch **minibatch);
void orw_minibatch_choose(orw_minibatch *minibatch, const orw_finetune_state *state,
                          int64_t update); /* the same on every rank */
/* One shard's part of it, valid until the next call. */
orw_train_batch orw_minibatch_shard(orw_minibatch *minibatch, const orw_finetune_state *state, int shard);

/* ---- replay.c: under weight.base_ess, minibatches take the base model's samples of all rounds. Not collective. ----
 */

orw_status orw_replay_open(orw_finetune_state *state); /* state->replay, which it adds to the checkpoint */
/* Before a round's updates, and again when they resume. It empties the replay when the run has no more use for it. */
orw_status orw_replay_add(orw_finetune_state *state);
int orw_replay_count(const orw_finetune_state *state); /* 0: an update takes the round's own samples */
int orw_replay_get(const orw_finetune_state *state, int sample, float *x1); /* returns the number of its prompt */

/* ---- relabel.c: every sample under every prompt ---- */

orw_status orw_relabel_check(const orw_method *method, const orw_plan *plan, int minibatch, int prompts);
orw_status orw_relabel_open(orw_finetune_state *state);  /* state->pairs, where the set has `prompts` */
orw_status orw_relabel_score(orw_finetune_state *state); /* of the pairs, and from them of the batch. Collective. */

/* ---- limit.c: ends a run early, within finetune.call_limit or after finetune.patience. Collective. ---- */

orw_status orw_limit_start(orw_finetune_state *state);             /* when the checkpoint is loaded, or there is none */
orw_status orw_limit_charge(orw_finetune_state *state, int calls); /* before so many samples are scored */
/* After the round or evaluation that has ended with `status`, which it returns. */
orw_status orw_limit_settle(orw_finetune_state *state, orw_status status);
/* After a round, before its evaluation: makes it the last one if another would exceed the limit, or the run is at
 * rest. */
orw_status orw_limit_plan(orw_finetune_state *state);

/* ---- warnings.c, decides.c ---- */

void orw_warn_of_settings(const orw_finetune_state *state); /* before the first round */
void orw_warn_of_scores(orw_finetune_state *state);         /* after each of these steps */
void orw_warn_of_weights(orw_finetune_state *state);
void orw_warn_of_spread(orw_finetune_state *state);
/* A complete run that is no repetition of one with its settings from the start is taken as it is, which this says. */
void orw_warn_of_changes(const orw_place *place, const orw_loop_settings *settings);

/* ---- cost.c ---- */

/* Adds to the place's estimate: a run, or the evaluation of its reference. */
orw_status orw_cost_add_run(const orw_finetune_setup *setup, const orw_loop_settings *settings, bool only_evaluated);

#endif
