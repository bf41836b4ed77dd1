/* budget.h - the keys of fine-tuning on a budget of reward calls (docs/designs.md). Not collective. */
#ifndef ORW_PRIVATE_BUDGET_H
#define ORW_PRIVATE_BUDGET_H

#include "orw/base.h"

int orw_budget_calls(const orw_config *config); /* finetune.calls; 0: there is no budget */
/* The calls that the shortest run leaves for trying the reward. ORW_ERR_INPUT if they are too few, or if the settings
 * that all runs share do not go with a budget. */
orw_status orw_budget_trial_calls(const orw_config *config, int *calls);

#endif
