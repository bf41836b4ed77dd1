/* search.h - the search for a table's best designs on a budget of reward calls (docs/tables.md). Not collective. */
#ifndef ORW_SEARCH_SEARCH_H
#define ORW_SEARCH_SEARCH_H

#include "base/base.h"

int orw_budget_calls(const orw_config *config); /* finetune.calls; 0: there is no search */
/* The calls that may go into trying the reward. ORW_ERR_INPUT if the budget is too small, or if the settings that all
 * runs share do not go with one. */
orw_status orw_budget_trial_calls(const orw_config *config, int *calls);
/* The source of an orw_finetune_setup; NULL without a budget. */
const orw_source *orw_search_source(const orw_config *config);

#endif
