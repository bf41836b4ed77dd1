/* scores.h - private: the scores that an experiment on a budget has before its runs. They are in its context. */
#ifndef ORW_PROGRAM_SCORES_H
#define ORW_PROGRAM_SCORES_H

#include "experiment.h"

/* Before the rewards are tried: checks the budget and opens the score cache. Not collective. */
orw_status orw_scores_open(orw_experiment *self);
/* When rewards and runs are set up: every rank gets the scores of the trial and of the data. Collective. */
orw_status orw_scores_share(orw_experiment *self);
void orw_scores_close(orw_experiment *self);

#endif
