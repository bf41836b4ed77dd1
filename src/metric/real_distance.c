/* real_distance.c - how far samples are from real images, in the features of the experiment's judge. */
#include <stdlib.h>

#include "judged.h"

const orw_option orw_real_distance_options[] = {{"real_distance.images", ORW_INT, "images", "2000", 2, 1e6, NULL,
                                                 "metric real_distance: test images at most, evenly spread",
                                                 ORW_STAGE_EVALUATE},
                                                {.key = NULL}};

static const orw_column columns[] = {
    {"real_distance", "", "squared Frechet distance to test images in the judge's features, samples as stored"},
    {.name = NULL}};

/* The Gaussian of test images' features. */
static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    const int most = orw_config_int(offer->config, "real_distance.images");
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    orw_gaussian **images = self->state = calloc(1, sizeof *images);
    if (!images) return orw_error(ORW_ERR_SYSTEM, "no memory for the metric real_distance");
    ORW_CALL(orw_tape_create(&tape));
    return orw_features_of_spread(offer->judge, tape, offer->test, most, images);
}

/* Every rank does the same work. */
static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    (void)comm;
    return orw_frechet_to_images(self->offer.judge, tape, orw_batch_present(batch), batch->D, all, 1, self->state, row);
}

const orw_metric orw_metric_real_distance = {.name = "real_distance",
                                             .help = "Frechet distance to real images in the judge's features",
                                             JUDGED,
                                             .close = orw_judged_close};
