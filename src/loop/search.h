/* search.h - private: what a budget of reward calls adds to a run (docs/designs.md). Only _open and _draw are
 * collective; every rank keeps the same archive. */
#ifndef ORW_LOOP_SEARCH_H
#define ORW_LOOP_SEARCH_H

#include "archive.h"
#include "finetune.h"
#include "orw/private/budget.h"
#include "orw/private/space.h"

struct orw_search {
    orw_space space;
    orw_archive archive; /* the data's scored samples, then the trial's, then the run's */
    int given;           /* how many cost no call */
    bool control;        /* the method ignores rewards, so replay and screening must too */
    orw_table *history;  /* for checkpoints, in one column: round, reward and numbers of each of the run's samples */
    int64_t last_new;    /* the last round that added a sample, from 1 */
    orw_pace pace;       /* of the candidates, which no checkpoint holds */
    orw_sample_set candidates;
    bool evaluated;     /* for the last time, so no calls are reserved for that */
    double write_after; /* when best.csv is due again, by orw_seconds */
};

/* ---- budget.c */

orw_status orw_budget_check(const orw_config *config, const orw_method *method);
/* finetune.rounds and evaluate.every, or what a budget puts in their place. Its rounds are an estimate. */
int orw_planned_rounds(const orw_config *config);
int orw_evaluation_interval(const orw_config *config);
/* What lost calls are charged to: a digest of the run's name and identity, without the budget, which may be raised. */
uint64_t orw_budget_account(const orw_place *place);
int orw_lost_calls(const orw_finetune_setup *setup); /* that were interrupted; 0 without a budget */
/* Of the policy. Up to half of evaluate.count pays for lost calls, so that a few of them do not change the rounds. */
int orw_evaluation_count(const orw_finetune_setup *setup);

/* ---- search.c */

/* Sets state->search, if there is a budget, and adds it to the checkpoint. Destroy it after a failure too. */
orw_status orw_search_open(orw_finetune_state *state);
void orw_search_destroy(orw_search **search);
/* These do nothing without a budget. */
orw_status orw_search_restore(orw_finetune_state *state); /* when the checkpoint is loaded, or there is none */
orw_status orw_search_add(orw_finetune_state *state, const orw_sample_set *scored);
void orw_search_plan(orw_finetune_state *state);                     /* sets state->rounds, between rounds */
orw_status orw_search_write(orw_finetune_state *state, bool always); /* best.csv; if not always, then when it is due */
orw_status orw_search_finish(orw_finetune_state *state);             /* best.csv, provenance and the log */
int orw_search_calls_left(const orw_finetune_state *state);          /* for rounds */
/* After a round: an error if the reward seems to have stopped working. */
orw_status orw_search_check_failures(orw_finetune_state *state);

/* ---- candidates.c */

/* Fills the round's samples with the best of its candidates. Where the budget or the new ones run out, the rest are
 * copies, which cost no call. */
orw_status orw_search_draw(orw_finetune_state *state);

#endif
