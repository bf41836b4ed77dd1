/* baseline.h - private: the mean weight of the samples that lead to a point of the path. */
#ifndef ORW_LOOP_BASELINE_H
#define ORW_LOOP_BASELINE_H

#include "finetune.h"
#include "method/terms.h"

/* Borrows all three. */
void orw_baseline_open(const orw_finetune_setup *setup, const orw_batch *batch, orw_tape *side, orw_baseline *baseline);
/* b[count] of the points, by an orw_baseline. What they teach is added to report[ORW_BASELINE_MOMENTS]. Not collective.
 */
orw_status orw_baseline_at(const void *baseline, const orw_seen *seen, float *b, float *report);
/* After an update, from the mean of these reports over the batch: for the rounds to come. */
void orw_baseline_learn(orw_baseline *self, const float *report);
/* When the batch of a round has its rewards: what the last one taught counts from now on. */
void orw_baseline_begin(orw_baseline *self);

#endif
