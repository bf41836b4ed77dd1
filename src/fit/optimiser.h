/* optimiser.h - the two halves of orw_optimiser_step, for a rule that moves some of the numbers in another way. */
#ifndef ORW_FIT_OPTIMISER_H
#define ORW_FIT_OPTIMISER_H

#include "fit.h"

/* A running sum of squares, zero at first. It has several lanes, since each addition waits for the one before. A vector
 * may be added in parts that begin at multiples of ORW_NORM_LANES, with the same bits. */
enum { ORW_NORM_LANES = 16 };
typedef struct orw_squares {
    double lane[ORW_NORM_LANES], rest;
} orw_squares;
void orw_squares_add(orw_squares *squares, size_t count, const float *x);
double orw_squares_total(const orw_squares *squares);

/* Checks and clips gradient[P], sets rate_now and counts the step. */
orw_status orw_optimiser_advance(orw_optimiser *optimiser, float *gradient);
/* The same for gradient[count], a slice of a gradient whose squared norm is `squares`. */
orw_status orw_optimiser_advance_slice(orw_optimiser *optimiser, double squares, size_t count, float *gradient);
/* That step of AdamW for the numbers [first, first + count) of values[P]. */
void orw_optimiser_move(orw_optimiser *optimiser, size_t first, size_t count, float *values, const float *gradient);

#endif
