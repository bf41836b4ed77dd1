/* limit.h - private: ends a run early, within finetune.call_limit or after finetune.patience. Collective. Without a
 * limit, nothing is counted. */
#ifndef ORW_LOOP_LIMIT_H
#define ORW_LOOP_LIMIT_H

#include "finetune.h"

orw_status orw_limit_start(orw_finetune_state *state);             /* when the checkpoint is loaded, or there is none */
orw_status orw_limit_charge(orw_finetune_state *state, int calls); /* before so many samples are scored */
/* After the round or evaluation that has ended with `status`, which it returns. */
orw_status orw_limit_settle(orw_finetune_state *state, orw_status status);
/* After a round, before its evaluation: makes it the last one if another would exceed the limit, or the run is at
 * rest. */
orw_status orw_limit_plan(orw_finetune_state *state);

#endif
