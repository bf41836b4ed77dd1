/* dino.h - what the metric dino needs beyond the hooks of an orw_metric. Private to src/metric. */
#ifndef ORW_METRIC_DINO_H
#define ORW_METRIC_DINO_H

#include "orw/metrics.h"

/* Its part of orw_metrics_prepare and of orw_metrics_complete. */
orw_status orw_dino_prepare(orw_comm *comm, const orw_metric_offer *offer);
void orw_dino_complete(orw_metric *self, int height, int width, char identity[ORW_METRICS_IDENTITY]);

#endif
