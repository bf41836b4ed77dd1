/* state.h - private: what a search holds. */
#ifndef ORW_SEARCH_STATE_H
#define ORW_SEARCH_STATE_H

#include "archive.h"
#include "orw/private/search.h"

typedef struct orw_search_settings {
    int calls, batch, screen;
    double replay, spacing;
} orw_search_settings;
orw_search_settings orw_search_settings_of(const orw_config *config);
int orw_lost_calls(const orw_place *place, const orw_rewards *rewards); /* that were interrupted */

struct orw_search {
    orw_search_setup setup;
    orw_search_settings settings;
    bool control;        /* the method ignores rewards, so replay and screening must too */
    orw_archive archive; /* the table's scored rows, then the trial's designs, then the run's */
    int unpaid;          /* how many of them cost no call */
    orw_table *history;  /* for checkpoints, in one column: round, reward and numbers of each of the run's designs */
    int64_t last_new;    /* the last round that added a design, from 1 */
    bool evaluated;      /* for the last time, so no calls are reserved for that */
    double write_after;  /* when best.csv is due again, by orw_seconds */
};

static inline int orw_search_calls_made(const orw_search *self) {
    return self->archive.count - self->unpaid;
}

orw_status orw_search_report(orw_search *self, int calls, orw_dictionary *about); /* results.c */

#endif
