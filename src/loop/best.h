/* best.h - private: the samples that a run of best_of_n keeps. Every rank has the same; nothing is collective. */
#ifndef ORW_LOOP_BEST_H
#define ORW_LOOP_BEST_H

#include "finetune.h"

bool orw_keeps_best(const orw_method *method);
orw_status orw_best_check(const orw_config *config, const orw_method *method);
/* Sets state->best where the method keeps samples, and adds it to the checkpoint. The caller frees it. */
orw_status orw_best_open(orw_finetune_state *state);
orw_status orw_best_add(orw_finetune_state *state);                       /* the round's scored samples */
void orw_best_give(const orw_finetune_state *state, orw_sample_set *set); /* to an evaluation, if there are any */

#endif
