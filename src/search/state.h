/* state.h - private: what a search holds. */
#ifndef ORW_SEARCH_STATE_H
#define ORW_SEARCH_STATE_H

#include "archive.h"
#include "search.h"

/* ---- settings.c */

typedef struct orw_search_settings {
    int calls, batch, screen;
    double replay, spacing;
} orw_search_settings;
orw_search_settings orw_search_settings_of(const orw_config *config);
/* After so many calls: the designs of the next round, and the rounds that spend the rest of the budget. */
int orw_round_size(const orw_search_settings *settings, int calls);
int orw_rounds_after(const orw_search_settings *settings, int calls);

/* ---- start.c */

/* An archive of the table's scored rows and the trial's designs. *unpaid of them have cost no call. */
orw_status orw_archive_open(const orw_budget *budget, const orw_columns *columns, orw_archive *archive, int *unpaid);
/* designs[*count], at most ORW_FIRST_DESIGNS: the rows of the table that complete the archive's first designs. */
orw_status orw_spread_rows(const orw_config *config, const orw_budget *budget, const orw_columns *columns,
                           const orw_archive *archive, float *designs, int *count);

/* ---- search.c */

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

static inline double orw_search_timeout(const orw_search *self) {
    const orw_config *config = self->setup.place->config;
    return orw_config_has(config, "reward.timeout") ? orw_config_real(config, "reward.timeout") : 0;
}

/* ---- candidates.c */

enum { ORW_ROWS_PER_DRAW = 1, ORW_MUTANTS_PER_DRAW = 2 };
/* designs[*count], at most `wanted`: the best new candidates, given the policy's draws[orw_search_draws, D]. */
orw_status orw_choose_designs(const orw_search *self, int round, const float *draws, int wanted, float *designs,
                              int *count);

#endif
