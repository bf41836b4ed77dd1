/* temperature.h - private: weights whose inverse temperature is chosen for an effective sample size. */
#ifndef ORW_LOOP_TEMPERATURE_H
#define ORW_LOOP_TEMPERATURE_H

#include "orw/method.h"

/* batch->weight = exp(*tau min(r, cap)), with mean 1 among the samples of equal i % groups that are not left out. Their
 * effective sample size is `share` of those without a penalty, or as near to it as ties allow. *tau is 0 where no
 * rewards differ. Not collective. */
orw_status orw_weigh_to_ess(orw_batch *batch, int groups, double share, double *tau);

#endif
