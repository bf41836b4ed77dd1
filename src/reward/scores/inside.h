/* inside.h - private: the inside of orw_scores. */
#ifndef ORW_REWARD_SCORES_INSIDE_H
#define ORW_REWARD_SCORES_INSIDE_H

#include "base/text.h"
#include "reward/expression.h"
#include "reward/scores.h"
#include "table/tabular.h"

/* A version of a reward is a dictionary:
 *   kind, argument, identity, label    as the reward is opened
 *   part ROLE      "DIGEST NAME", for each of its parts
 *   reward         which one of the experiment it is: the reference's name and a position, "base 1"
 *   reward.files, python.interpreter   as they were spelt; the second only for python:
 *   scores         the key of its scores, without the part that depends on the table
 *   kept           the changes that it has kept an earlier version's scores through, if any
 *   use            how far it has come; only one that has passed its trial counts as the version before another */
typedef struct orw_versions {
    int count;
    orw_dictionary **all; /* the latest comes last */
} orw_versions;

typedef enum orw_reward_use { ORW_REWARD_OPENED, ORW_REWARD_TRIED, ORW_REWARD_FINISHED } orw_reward_use;
#define ORW_USES "opened|tried|finished"

#define ORW_PART      "part "
#define ORW_ROLE_READ "read "  /* and a path: a file that the reward has read (python/orw/worker/reads.py) */
#define ORW_WRITTEN   "-"      /* in place of a digest: the reward writes this file, so it does not count */
enum { ORW_PART_DIGEST = 16 }; /* characters */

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
#define SPELLING(config, key)        ORW_FORMAT("%s=%s", key, orw_config_raw(config, key))

struct orw_parts {
    orw_dictionary *version;
    orw_dictionary *files; /* that are parts already, as orw_imports_add has them */
};

static inline const char *orw_scores_columns(const orw_scores *self) {
    return self->host->columns ? self->host->columns->text : NULL;
}

/* ---- parts.c */

/* The external rewards of a configuration. The first *trained are those of `reward`. */
orw_status orw_external_terms(const orw_config *config, orw_reward_term terms[2 * ORW_MOST_REWARDS], int *count,
                              int *trained);
/* Opens the reward, which runs nothing, and sets its parts and the keys kind, argument, identity and label. */
orw_status orw_parts_list(const orw_reward_host *host, const orw_reward_term *term, orw_dictionary *version);
/* Gives `now`, which orw_parts_list has set, the files that `before` has read, with the digests that they have now. */
orw_status orw_parts_add_reads(const orw_dictionary *before, orw_dictionary *now);

/* ---- versions.c */

void orw_versions_clear(orw_versions *versions);
orw_status orw_versions_add(orw_versions *versions, const orw_dictionary *version); /* a copy */
orw_status orw_versions_read(const char *path, orw_versions *versions);             /* damaged ones are left out */
orw_status orw_versions_append(const char *path, const orw_dictionary *version);
/* Do any parts differ? Appends their names to text[ORW_FORMATTED], which may be NULL. Files that were read and
 * variables become known later than a version does, so they count only where both have them. */
bool orw_versions_differ(const orw_dictionary *before, const orw_dictionary *now, char *text);
/* Sets reward.files, python.interpreter and scores, given kind, argument and identity. `columns` is the text of the
 * table's columns, or NULL. */
orw_status orw_version_complete(orw_dictionary *version, const orw_config *config, const char *columns);
uint64_t orw_version_key(const char *scores, const char *columns); /* of its scores on a table with these columns */

/* ---- match.c */

orw_status orw_scores_record(orw_scores *self, orw_reward_use use);

/* ---- migrate_versions.c */

/* Adds the versions that the reference's evaluation was made with, for results that are older than rewards.txt. */
orw_status orw_scores_migrate_versions(orw_scores *self);

/* ---- cache.c */

/* An intact line of a file of scores. */
typedef struct orw_cache_line {
    const char *path;
    bool first, is_call; /* is_call: it is a mark of release 0.4.0, and has no score */
    uint64_t digest;
    const char *rest; /* begins with a tab */
} orw_cache_line;
/* All of them, in the order of the files' names. */
orw_status orw_cache_read(const orw_scores *self, orw_status (*take)(void *context, const orw_cache_line *line),
                          void *context);
orw_status orw_cache_open(orw_scores *self);
void orw_cache_discard(orw_scores *self); /* removes this process's file */
/* A score that was obtained elsewhere. It is kept in memory only. */
orw_status orw_cache_put(orw_scores *self, uint64_t key, const float *design, double score);
/* As orw_reward_score, without conditions. The reward gets the unknown designs, one at a time, and those that ran out
 * of time under a shorter limit. */
orw_status orw_cache_score(orw_scores *self, uint64_t key, const orw_reward *reward, orw_tape *tape,
                           const orw_scored *samples, double *scores);

#endif
