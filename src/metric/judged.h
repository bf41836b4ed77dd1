/* judged.h - what the metrics share that look at samples through the experiment's judge; private to metric. */
#ifndef ORW_METRIC_JUDGED_H
#define ORW_METRIC_JUDGED_H

#include "base/local.h"
#include "metrics.h"
#include "reward/reward.h"

/* In the entry of one that needs real images too: the `columns`, `open` and `measure` of its file. */
#define JUDGED .columns = columns, .needs_judge = true, .needs_images = true, .open = open, .measure = measure
/* The `close` of a state from malloc whose first member is a pointer to a Gaussian. */
void orw_judged_close(orw_metric *self);
/* An orw_shard_look whose context is the judge: its probabilities. */
orw_status orw_judged_classes(const void *judge, orw_tape *tape, const orw_batch *batch, int first, int count,
                              float *out);
/* features[count, orw_features_width] of the images x[count, D]. */
orw_status orw_judged_features(const orw_model *classifier, orw_tape *tape, int count, size_t D, const float *x,
                               float *features);

#endif
