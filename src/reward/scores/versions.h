/* versions.h - private: the versions of rewards that an experiment's folder has seen, and their file. */
#ifndef ORW_REWARD_VERSIONS_H
#define ORW_REWARD_VERSIONS_H

#include "reward/parts.h"

/* Beside what orw_parts_list sets, a version has these keys:
 *   reward         which one of the experiment it is: the reference's name and a position, "base 1"
 *   reward.files, python.interpreter   as they were spelt; the second only for python:
 *   scores         the key of its scores, without the part that depends on the table
 *   kept           the changes that it has kept an earlier version's scores through, if any
 *   use            an orw_reward_use, in words */
typedef struct orw_versions {
    int count;
    orw_dictionary **all; /* the latest comes last */
} orw_versions;

#define ORW_USES "opened|tried|finished"

void orw_versions_clear(orw_versions *versions);
orw_status orw_versions_add(orw_versions *versions, const orw_dictionary *version); /* a copy */
orw_status orw_versions_read(const char *path, orw_versions *versions);             /* damaged ones are left out */
orw_status orw_versions_append(const char *path, const orw_dictionary *version);

/* The rewards that are the user's own, those of `reward` first. */
orw_status orw_own_terms(const orw_config *config, orw_reward_term terms[2 * ORW_MOST_REWARDS], int *count,
                         int *trained);
/* A key's value; "" in a program of the user's that has not declared it. */
const char *orw_spelling_of(const orw_config *config, const char *key);
/* Sets reward.files, python.interpreter and scores, given kind, argument and identity. `columns` is the text of the
 * table's columns, or NULL. */
orw_status orw_version_complete(orw_dictionary *version, const orw_config *config, const char *columns);
/* The key of a version's scores on a table with these columns. */
uint64_t orw_version_key(const char *scores, const char *columns);

#endif
