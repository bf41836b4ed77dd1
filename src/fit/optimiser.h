/* optimiser.h - the two halves of orw_optimiser_step, for a rule that moves some of the numbers in another way. */
#ifndef ORW_FIT_OPTIMISER_H
#define ORW_FIT_OPTIMISER_H

#include "orw/fit.h"

/* Checks and clips gradient[P], sets rate_now and counts the step. */
orw_status orw_optimiser_advance(orw_optimiser *optimiser, float *gradient);
/* That step of AdamW for the numbers [first, first + count) of values[P]. */
void orw_optimiser_move(orw_optimiser *optimiser, size_t first, size_t count, float *values, const float *gradient);

#endif
