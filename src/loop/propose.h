/* propose.h - private: the steps in which a run on a budget talks to its search. Collective. */
#ifndef ORW_LOOP_PROPOSE_H
#define ORW_LOOP_PROPOSE_H

#include "finetune.h"

orw_status orw_proposals_open(orw_finetune_state *state);    /* sets state->search, if there is a budget */
orw_status orw_proposals_restore(orw_finetune_state *state); /* when the checkpoint is loaded, or there is none */
orw_status orw_proposals_draw(orw_finetune_state *state);    /* the round's samples */
orw_status orw_proposals_observe(orw_finetune_state *state); /* when they are scored */
orw_status orw_proposals_plan(orw_finetune_state *state);    /* state->rounds, after a round */
/* The search's results. A run that a longer reward.timeout would continue keeps its state. Collective. */
orw_status orw_proposals_finish(orw_finetune_state *state);

#endif
