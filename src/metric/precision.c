/* precision.c - the share of samples that lie among real images in the judge's features. Each sample counts by itself,
 * so variety does not enter; unlike the judge's confidence it falls on scribbles. */
#include <stdlib.h>

#include "judged.h"
#include "neighbours.h"

const orw_option orw_precision_options[] = {{"precision.images", ORW_INT, "images", "2000", 4, 20000, NULL,
                                             "metric precision: test images at most, evenly spread",
                                             ORW_STAGE_EVALUATE},
                                            {.key = NULL}};

static const orw_column columns[] = {{"precision", "",
                                      "share of samples that are as near to some test image as its third nearest "
                                      "neighbour is, in the judge's features"},
                                     {.name = NULL}};

static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    const int most = orw_config_int(offer->config, "precision.images"),
              count = offer->test->count < most ? offer->test->count : most,
              width = orw_features_width(offer->judge->network);
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_free) int *which = calloc((size_t)count + 1, sizeof *which);
    orw_balls *real = self->state = calloc(1, sizeof *real);
    if (real)
        *real = (orw_balls){count, width, calloc((size_t)count * (size_t)width + 1, sizeof *real->centre),
                            calloc((size_t)count + 1, sizeof *real->squared)};
    if (!which || !real || !real->centre || !real->squared)
        return orw_error(ORW_ERR_SYSTEM, "no memory for the metric precision");
    for (int i = 0; i < count; i++) which[i] = orw_dataset_spread(offer->test, i, count);
    ORW_CALL(orw_tape_create(&tape));
    ORW_CALL(orw_features_find(offer->judge, tape, offer->test, which, count, real->centre));
    orw_balls_measure(real);
    return ORW_OK;
}

/* Every rank does the same work. */
static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    const orw_balls *real = self->state;
    const int count = orw_batch_present(batch);
    ORW_LOCAL(orw_free) float *features = calloc((size_t)count * (size_t)real->width + 1, sizeof *features);
    (void)comm;
    if (!features) return orw_error(ORW_ERR_SYSTEM, "no memory for the features of %d samples", count);
    ORW_CALL(orw_judged_features(self->offer.judge, tape, count, batch->D, all, features));
    *row = orw_balls_share(real, features, count);
    return ORW_OK;
}

static void close(orw_metric *self) {
    orw_balls *real = self->state;
    if (!real) return;
    free(real->centre);
    free(real->squared);
    free(real);
}

const orw_metric orw_metric_precision = {.name = "precision",
                                         .help = "share of samples that lie among real images in the judge's features",
                                         JUDGED,
                                         .close = close};
