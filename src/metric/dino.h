/* dino.h - the judge of the metrics dino and prompts, and what they need beyond the hooks of an orw_metric. Private to
 * src/metric. */
#ifndef ORW_METRIC_DINO_H
#define ORW_METRIC_DINO_H

#include "judge.h"
#include "metrics.h"

/* The first member of both metrics' states. */
typedef struct orw_dino {
    orw_encoder *encoder;
    orw_linear_probe probe;
    int wanted;        /* the class of dino.class, or -1 */
    int height, width; /* of a sample */
} orw_dino;

/* Clear it, after a failure too. */
orw_status orw_dino_open(const orw_metric_offer *offer, orw_dino *dino);
void orw_dino_clear(orw_dino *dino);
/* Of an evaluation's samples `all`: pixels[present, D] and vectors[present, width]. The caller frees both, after a
 * failure too. Collective. */
orw_status orw_dino_look(const orw_metric *self, const orw_comm *comm, const orw_batch *batch, const float *all,
                         uint8_t **pixels, float **vectors);

/* Their part of orw_metrics_prepare and of orw_metrics_complete. */
orw_status orw_dino_prepare(orw_comm *comm, const orw_metric_offer *offer);
void orw_dino_complete(orw_metric *self, int height, int width, char identity[ORW_METRICS_IDENTITY]);

#endif
