/* inside.h - private: the inside of orw_scores. */
#ifndef ORW_REWARD_SCORES_INSIDE_H
#define ORW_REWARD_SCORES_INSIDE_H

#include "reward/scores.h"
#include "table/tabular.h"
#include "versions.h"

struct orw_scores {
    orw_reward_host *host;
    char folder[ORW_PATH], reference[ORW_PATH], file[ORW_FORMATTED];
    bool read_only;

    /* On rank 0, after the match. */
    orw_versions seen;
    int stored; /* so many of the first are in the file */
    int count;
    orw_reward_term terms[2 * ORW_MOST_REWARDS];
    orw_versions found;   /* of each term, as it is now */
    orw_versions matched; /* and as it is stored */
    /* The parts by which a version differs from the last one: a new one, one that has been tried before, and one that
     * takes over the scores. */
    char new_parts[ORW_FORMATTED], restored_parts[ORW_FORMATTED], kept_parts[ORW_FORMATTED];

    /* On all ranks. "FIELD KIND:ARGUMENT" -> a field of the term's version; "KEY=VALUE" -> its stored spelling. */
    orw_dictionary *outcome;
    orw_budget budget;            /* its size is 0 if there is none */
    char own_file[ORW_FORMATTED]; /* of this process's scores */
    void *cache;                  /* a search tree */
};

static const char *const spelt_keys[] = {"reward", "evaluate.rewards", "reward.files", "python.interpreter"};
enum { SPELT_KEYS = sizeof spelt_keys / sizeof *spelt_keys };

#define FIELD(field, kind, argument) ORW_FORMAT("%s %s:%s", field, kind, argument)
#define SPELLING(config, key)        ORW_FORMAT("%s=%s", key, orw_spelling_of(config, key))

static inline const char *orw_scores_columns(const orw_scores *self) {
    return self->host->columns ? self->host->columns->text : NULL;
}

/* ---- match.c */

/* How far the rewards have come. Only one that has passed its trial counts as the version before another. */
typedef enum orw_reward_use { ORW_REWARD_OPENED, ORW_REWARD_TRIED, ORW_REWARD_FINISHED } orw_reward_use;
orw_status orw_scores_record(orw_scores *self, orw_reward_use use);

/* ---- migrate_versions.c */

/* Adds the versions that the reference's evaluation was made with, for results that are older than rewards.txt. */
orw_status orw_scores_migrate_versions(orw_scores *self);

/* ---- cache.c */

orw_status orw_cache_open(orw_scores *self);
void orw_cache_discard(orw_scores *self); /* removes this process's file */
/* A score that was obtained elsewhere. It is kept in memory only. */
orw_status orw_cache_put(orw_scores *self, uint64_t key, const float *design, double score);
/* As orw_reward_score, without conditions. The reward gets the unknown designs, one at a time, and those that ran out
 * of time under a shorter limit. */
orw_status orw_cache_score(orw_scores *self, uint64_t key, const orw_reward *reward, orw_tape *tape,
                           const orw_scored *samples, double *scores);

#endif
