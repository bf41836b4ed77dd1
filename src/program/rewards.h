/* rewards.h - private: what follows orw_program_check_rewards. Both are collective. */
#ifndef ORW_PROGRAM_REWARDS_H
#define ORW_PROGRAM_REWARDS_H

#include "program.h"

/* Once the rewards are open: refuses one that was edited while the models were trained. */
orw_status orw_program_verify_rewards(const orw_program *program);
orw_status orw_program_finish_rewards(const orw_program *program); /* when the runs are complete */

#endif
