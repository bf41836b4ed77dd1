/* adapt.h - private: tau and alpha of each round, where weight.target_ess, weight.best_of and
 * finetune.target_distance ask for it. */
#ifndef ORW_LOOP_ADAPT_H
#define ORW_LOOP_ADAPT_H

#include "finetune.h"

/* ORW_ERR_INPUT where the method cannot follow the targets. Not collective. */
orw_status orw_adapt_check(const orw_config *config, const orw_method *method, const orw_plan *plan, int groups);
/* Sets state->method for this round, and the weights of the batch and of its pairs. Collective. */
orw_status orw_adapt_and_weigh(orw_finetune_state *state);
/* What the method's functions get as `self`. Without targets it is the caller's own, which may be a member of a larger
 * structure. Not collective. */
const orw_method *orw_adapted_method(const orw_finetune_state *state);

/* The last columns of the table "metrics", tau and alpha, which a run without a target lacks, and two more under
 * weight.best_of. */
enum { ORW_ADAPT_COLUMNS = 4 };
void orw_adapt_columns(const orw_config *config, orw_column columns[ORW_ADAPT_COLUMNS]);
void orw_adapt_values(const orw_finetune_state *state, double values[ORW_ADAPT_COLUMNS]);

#endif
