/* control_variate.h - the local control variate: the mean weight of the samples that lead to a point of the path. */
#ifndef ORW_LOOP_CONTROL_VARIATE_H
#define ORW_LOOP_CONTROL_VARIATE_H

#include "method/terms.h"
#include "sampling/samples.h"

/* What is known of the weights that the points of the path have. */
enum { ORW_VARIATE_TIMES = 10, ORW_VARIATE_MOMENTS = 5 * ORW_VARIATE_TIMES };
typedef struct orw_local_variate {
    const orw_finetune_setup *setup;
    const orw_batch *batch;
    orw_tape *side;
    struct {
        float moments[ORW_VARIATE_MOMENTS], fresh[ORW_VARIATE_MOMENTS]; /* of earlier rounds; of this one */
        float kept;                                                     /* of the moments, when this round is over */
        float top, most; /* `best` of a checkpoint up to version 0.5.0, else -infinity; the largest earlier weight */
        float next_top, next_most; /* of this round as well */
    } state;                       /* nothing but floats, as a checkpoint holds it */
    double best[2];                /* the largest reward of earlier rounds, and of this one as well */
} orw_local_variate;

/* Borrows all three. */
void orw_local_variate_open(const orw_finetune_setup *setup, const orw_batch *batch, orw_tape *side,
                            orw_local_variate *baseline);
/* b[count] of the points, by an orw_local_variate. What they teach is added to report[ORW_VARIATE_MOMENTS]. Not
 * collective.
 */
orw_status orw_local_variate_at(const void *baseline, const orw_seen *seen, float *b, float *report);
/* After an update, from the mean of these reports over the batch: for the rounds to come. */
void orw_local_variate_learn(orw_local_variate *self, const float *report);
/* When the batch of a round has its rewards: what the last one taught counts from now on. */
void orw_local_variate_begin(orw_local_variate *self);

#endif
