/* surroundings.h - private: what a reward of the user's takes over from its rank: the environment and the cores. */
#ifndef ORW_REWARD_SURROUNDINGS_H
#define ORW_REWARD_SURROUNDINGS_H

#include "parallel/allocation.h"
#include "reward.h"

/* The value of ORW_COLUMNS for a reward that is being opened, which keeps it because another experiment may change the
 * variable. The caller frees; NULL: it is unset. */
orw_status orw_reward_copy_columns(const orw_reward_host *host, char **columns);
/* Sets the variable to that value, for a plugin, which reads this process's environment. */
orw_status orw_reward_export_columns(const char *columns);

#endif
