/* search.h - the search for a table's best designs on a budget of reward calls (docs/tables.md). A round asks it what
 * to score, tells it the rewards, and asks it what to learn from. A design is a row in the table's units, and x is its
 * encoding for the flow. Every rank holds the same search; only _restore and _propose are collective. */
#ifndef ORW_SEARCH_SEARCH_H
#define ORW_SEARCH_SEARCH_H

#include "method/method.h"
#include "reward/scores.h"
#include "store/place.h"
#include "table/tabular.h"

/* ---- its keys */

int orw_budget_calls(const orw_config *config); /* finetune.calls; 0: there is no search */
/* The calls that may go into trying the reward. ORW_ERR_INPUT if the budget is too small, or if the settings that all
 * runs share do not go with one. */
orw_status orw_budget_trial_calls(const orw_config *config, int *calls);
orw_status orw_search_check(const orw_config *config, const orw_method *method); /* with or without a budget */
/* Has the run calls left after the trial? `budget` may be NULL. */
orw_status orw_search_check_budget(const orw_config *config, const orw_budget *budget);
int orw_search_planned_rounds(const orw_config *config); /* an estimate */
int orw_search_draws(const orw_config *config);          /* of the policy, in a round */
orw_status orw_search_add_cost(const orw_place *place, const orw_budget *budget,
                               const orw_columns *columns); /* to its estimator */
/* designs[*count], at most `most` of those that every search of the experiment begins with. */
orw_status orw_search_first_designs(const orw_config *config, const orw_budget *budget, const orw_columns *columns,
                                    int most, float *designs, int *count);

/* ---- a run's search */

typedef struct orw_search orw_search;
typedef struct orw_search_setup { /* all borrowed */
    const orw_place *place;
    const orw_columns *columns;
    const orw_rewards *rewards;
    const orw_method *method;
    uint64_t seed;
} orw_search_setup;

/* It adds itself to the checkpoint. Destroy it after a failure too. */
orw_status orw_search_create(const orw_search_setup *setup, orw_checkpoint *checkpoint, orw_search **search);
void orw_search_destroy(orw_search **search);
/* When the checkpoint, written after so many rounds, is loaded, or there is none. Designs that ran out of time under a
 * shorter reward.timeout are proposed again. Collective. */
orw_status orw_search_restore(orw_search *search, int64_t rounds);
int orw_search_rounds_left(const orw_search *search, int64_t rounds); /* after so many; 0: it is over */

/* designs[*count], at most finetune.batch new ones, given the policy's draws[orw_search_draws, D]. A checkpoint holds
 * them from now on, and they are proposed again until they are observed. */
orw_status orw_search_propose(orw_search *search, int round, const float *draws, float *designs, int *count);
/* rewards[count] of the proposal. One that is not finite is a failure. */
orw_status orw_search_observe(orw_search *search, int round, int count, const double *rewards);
/* After so many rounds: an error if the reward seems to have stopped working. */
orw_status orw_search_check_reward(orw_search *search, int64_t rounds);

/* What to learn from: chosen[count] of all scored designs, by finetune.replay. `offset` is uniform in (0, 1). */
void orw_search_replay(const orw_search *search, double offset, int count, int *chosen);
const float *orw_search_x(const orw_search *search, int chosen); /* [D], valid until the next observation */

int orw_search_best_designs(const orw_search *search, int most, float *designs); /* returns their count, at least 1 */
orw_status orw_search_save(orw_search *search);                                  /* best.csv */
/* best.csv, provenance and the log. The provenance has continues_above if a longer reward.timeout would help. */
orw_status orw_search_finish(orw_search *search, orw_dictionary *about);

#endif
