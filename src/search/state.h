/* state.h - what a search holds, and its steps. A design is a row in the table's units, and x is its encoding for the
 * flow. Every rank holds the same search; only _restore and _propose are collective. */
#ifndef ORW_SEARCH_STATE_H
#define ORW_SEARCH_STATE_H

#include "archive.h"
#include "method/method.h"
#include "reward/scores.h"
#include "search.h"
#include "store/place.h"

/* ---- settings.c */

typedef struct orw_search_settings {
    int calls, batch, screen;
    double replay, spacing;
    double timeout; /* reward.timeout */
    uint64_t seed;  /* evaluate.seed, of the first designs */
} orw_search_settings;
orw_search_settings orw_search_settings_of(const orw_config *config);
/* After so many calls: the designs of the next round, and the rounds that spend the rest of the budget. */
int orw_round_size(const orw_search_settings *settings, int calls);
int orw_rounds_after(const orw_search_settings *settings, int calls);
int orw_planned_rounds(const orw_search_settings *settings); /* an estimate */
/* ORW_ERR_INPUT where the method cannot search, or the trial leaves no calls. `budget` is NULL until that is known. */
orw_status orw_search_check(const orw_search_settings *settings, const orw_method *method, const orw_budget *budget);

/* ---- cost.c */

orw_status orw_search_add_cost(const orw_finetune_setup *setup);

/* ---- start.c */

/* An archive of the table's scored rows and the trial's designs. *unpaid of them have cost no call. */
orw_status orw_archive_open(const orw_budget *budget, const orw_columns *columns, orw_archive *archive, int *unpaid);
/* designs[*count], at most ORW_FIRST_DESIGNS: the rows of the table that complete the archive's first designs. */
orw_status orw_spread_rows(uint64_t seed, const orw_budget *budget, const orw_columns *columns,
                           const orw_archive *archive, float *designs, int *count);

/* designs[*count], at most `most` of those that every search of the experiment begins with. */
orw_status orw_search_first_designs(uint64_t seed, const orw_budget *budget, const orw_columns *columns, int most,
                                    float *designs, int *count);

/* ---- search.c, results.c */

typedef struct orw_search orw_search;
typedef struct orw_search_setup { /* all borrowed */
    const orw_place *place;
    const orw_columns *columns;
    const orw_rewards *rewards;
    const orw_method *method;
    uint64_t seed;
} orw_search_setup;

/* Destroy it after a failure too. */
orw_status orw_search_create(const orw_search_setup *setup, orw_search **search);
void orw_search_destroy(orw_search **search);
/* When the checkpoint, written after so many rounds, is loaded, or there is none. Designs that ran out of time under a
 * shorter reward.timeout are proposed again. Collective. */
orw_status orw_search_restore(orw_search *search, int64_t rounds);
int orw_search_rounds_left(const orw_search *search, int64_t rounds); /* after so many; 0: it is over */

/* designs[*count], at most finetune.batch new ones, given the policy's draws[batch * screen, D]. A checkpoint holds
 * them from now on, and they are proposed again until they are observed. */
orw_status orw_search_propose(orw_search *search, int round, const float *draws, float *designs, int *count);
/* rewards[count] of the proposal. One that is not finite is a failure. */
orw_status orw_search_observe(orw_search *search, int round, int count, const double *rewards);
/* After so many rounds: an error if the reward seems to have stopped working. */
orw_status orw_search_check_reward(orw_search *search, int64_t rounds);

int orw_search_best_designs(const orw_search *search, int most, float *designs); /* returns their count, at least 1 */
orw_status orw_search_save(orw_search *search);                                  /* best.csv */
/* best.csv, provenance and the log. The provenance has continues_above if a longer reward.timeout would help. */
orw_status orw_search_finish(orw_search *search, orw_dictionary *about);

struct orw_search {
    orw_search_setup setup;
    orw_search_settings settings;
    const orw_budget *budget;
    bool control;        /* the method ignores rewards, so replay and screening must too */
    orw_archive archive; /* the table's scored rows, then the trial's designs, then the run's */
    int unpaid;          /* how many of them cost no call */
    orw_table *history;  /* for checkpoints, in one column: round, reward and numbers of each proposed design */
    int observed;        /* the first so many of those are in the archive; the others are pending */
    int64_t last_new;    /* the last round that added a design, from 1 */
    double write_after;  /* when best.csv is due again, by orw_seconds */
};

static inline int orw_search_calls_made(const orw_search *self) {
    return self->archive.count - self->unpaid;
}

/* ---- candidates.c */

enum { ORW_ROWS_PER_DRAW = 1, ORW_MUTANTS_PER_DRAW = 2 };
/* designs[*count], at most `wanted`: the best new candidates, given the policy's draws[batch * screen, D]. */
orw_status orw_choose_designs(const orw_search *self, int round, const float *draws, int wanted, float *designs,
                              int *count);

#endif
