/* history.h - private: the inside of an orw_reward_history. */
#ifndef ORW_REWARD_HISTORY_INSIDE_H
#define ORW_REWARD_HISTORY_INSIDE_H

#include "base/local.h"
#include "reward_history.h"
#include "versions.h"

struct orw_reward_history {
    char folder[ORW_PATH], reference[ORW_PATH], file[ORW_FORMATTED];
    orw_versions seen;
    int stored; /* so many of the first are in the file */
    int count;
    orw_reward_term terms[2 * ORW_MOST_REWARDS];
    orw_versions found;   /* of each term, as it is now */
    orw_versions matched; /* and as it is stored */
    char new_parts[ORW_FORMATTED], restored_parts[ORW_FORMATTED], kept_parts[ORW_FORMATTED];
    /* "FIELD KIND:ARGUMENT" -> the term's identity, label or key; "KEY=VALUE" -> the stored spelling of that value. */
    orw_dictionary *outcome;
};

static const char *const spelt_keys[] = {"reward", "evaluate.rewards", "reward.files", "python.interpreter"};
enum { SPELT_KEYS = sizeof spelt_keys / sizeof *spelt_keys };

#define FIELD(field, kind, argument) ORW_FORMAT("%s %s:%s", field, kind, argument)
#define SPELLING(config, key)        ORW_FORMAT("%s=%s", key, orw_spelling_of(config, key))

#endif
