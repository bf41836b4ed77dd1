/* target.h - private: weight.best_of, the target at which the loop comes to rest. Not collective: every rank has all
 * rewards, and computes the same numbers. */
#ifndef ORW_LOOP_TARGET_H
#define ORW_LOOP_TARGET_H

#include "finetune.h"

/* ORW_ERR_INPUT where the run cannot follow the target. */
orw_status orw_target_check(const orw_config *config, const orw_method *method);
/* Adds the table "base_rewards" to the work of a run that has a target. */
orw_status orw_target_open(orw_finetune_state *state);
/* Adds the round's rewards to that table, if they are the base model's. A round that is repeated counts once. */
orw_status orw_target_collect(orw_finetune_state *state);
/* weight.base_ess while the rounds draw from the base model; else 0. */
double orw_target_base_ess(const orw_finetune_state *state);
/* Does the next round have to draw from the base model as well? */
bool orw_target_needs_base(const orw_finetune_state *state);
/* Sets state->target, and batch->weight = F(r)^tau with mean 1: for each prompt where it has enough samples in the
 * batch, else for all at once; state->method.normalise says which. Their effective sample size is at least `share`, or
 * orw_target_base_ess where that is above 0. */
orw_status orw_target_weigh(orw_finetune_state *state, orw_batch *batch, double share);
/* By finetune.patience and the table "metrics": has the run reached its target, and ceased to improve? */
bool orw_target_is_at_rest(const orw_finetune_state *state);

#endif
