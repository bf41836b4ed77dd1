/* minibatch.h - private: an update on a few of the round's samples, chosen by weight (finetune.minibatch). */
#ifndef ORW_LOOP_MINIBATCH_H
#define ORW_LOOP_MINIBATCH_H

#include "finetune.h"

/* chosen[count] are entries of the pool, and factor[count] what each counts, so that the sum of factor f(chosen) has
 * the sum of f over the pool as its expectation when `offset` is uniform in (0, 1). Entries that are left out, or
 * whose loss is 0 whatever v is, are never chosen; if all are so, all factors are 0. */
void orw_choose_by_weight(const orw_batch *pool, double alpha, double offset, int count, int *chosen, float *factor);

/* *minibatch is NULL where updates take the whole batch. After orw_minibatch_fits. */
orw_status orw_minibatch_create(const orw_finetune_state *state, orw_minibatch **minibatch);
void orw_minibatch_destroy(orw_minibatch **minibatch);
int orw_minibatch_size(const orw_minibatch *minibatch);
/* For the next update; the same on every rank. Not collective. */
void orw_minibatch_choose(orw_minibatch *minibatch, const orw_finetune_state *state);
/* One shard's part of it, valid until the next call. */
orw_lesson orw_minibatch_lesson(orw_minibatch *minibatch, const orw_finetune_state *state, int shard);

#endif
