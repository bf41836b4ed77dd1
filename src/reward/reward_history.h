/* reward_history.h - decides whether a reward of the user's is one that an experiment's folder has seen before.
 *
 * A reward consists of parts: the contents of its files and of what they import or have read, its function or the words
 * of its command, and its interpreter. EXPERIMENT/rewards.txt lists the parts of each version, with the identity, the
 * spelling and the key that its runs and scores are stored under. A reward with the same parts takes these over,
 * however it is spelt now. Nothing here is collective. */
#ifndef ORW_REWARD_REWARD_HISTORY_H
#define ORW_REWARD_REWARD_HISTORY_H

#include "reward.h"

typedef struct orw_reward_history orw_reward_history;

/* `folder` is the experiment's. `reference` is the base model's evaluation in its runs/, which tells groups with
 * different rewards apart. */
orw_status orw_reward_history_create(const char *folder, const char *reference, orw_reward_history **history);
void orw_reward_history_destroy(orw_reward_history **history);

/* Looks up the rewards of the host's configuration, without running them or writing anything. With `keep`, a changed
 * reward takes over the version before it, unless it has finished runs of its own. */
orw_status orw_reward_history_match(orw_reward_history *history, const orw_reward_host *host, bool keep);

/* The names of the parts that differ from the version that was used last, or "". */
typedef struct orw_reward_changes {
    const char *new_parts;      /* of a version that has not been tried */
    const char *restored_parts; /* of one that has */
    const char *kept_parts;     /* of one that takes over the scores */
} orw_reward_changes;
orw_reward_changes orw_reward_history_changes(const orw_reward_history *history);

/* How far the rewards have come. Only one that has passed its trial counts as the version before another. */
typedef enum orw_reward_use { ORW_REWARD_OPENED, ORW_REWARD_TRIED, ORW_REWARD_FINISHED } orw_reward_use;
orw_status orw_reward_history_record(orw_reward_history *history, orw_reward_use use);
/* ORW_ERR_INPUT if a part has changed since the match. */
orw_status orw_reward_history_verify(const orw_reward_history *history, const orw_config *config);

/* The outcome of the match. It is borrowed, and the process that has matched copies it to the others. */
orw_dictionary *orw_reward_history_outcome(const orw_reward_history *history);
/* All changes that the scores in use were kept through, for the provenance; NULL: there are none. */
const char *orw_reward_history_kept(const orw_reward_history *history);

/* These use the outcome in the configuration's context. Without one, a reward is known as it is spelt. */
void orw_reward_history_adopt(const orw_config *config, const char *argument, orw_reward *reward);
uint64_t orw_reward_history_key(const orw_config *config, const orw_reward *reward, const char *argument);
/* Where the reward's processes note the files that they read: rewards.txt, and the version's key there. Both may be "".
 */
void orw_reward_history_locate(const orw_config *config, const char *kind, const char *argument,
                               char file[ORW_FORMATTED], char key[ORW_REWARD_IDENTITY]);
/* orw_place_identity, with the rewards in the spelling that they are stored under. */
char *orw_reward_history_identity(const orw_config *config, const char *stages, const char *parents);

/* ORW_ERR_INPUT if `reward` or evaluate.rewards names a reward or a file that does not exist. It needs no host. */
orw_status orw_rewards_check_names(const orw_config *config);

#endif
