/* sliced.c - how far samples are from real images and from the base model's, without a model that judges. */
#include <math.h>
#include <stdlib.h>

#include "metrics.h"
#include "table/tabular.h"
#include "wasserstein.h"

const orw_option orw_sliced_options[] = {
    {"quality.images", ORW_INT, "images", "2000", 2, 1e6, NULL,
     "metrics sliced, digits and file_sizes: most test images that distances are measured to", ORW_STAGE_EVALUATE},
    {"quality.directions", ORW_INT, "", "128", 1, 1e6, NULL, "projections of the sliced Wasserstein distances",
     ORW_STAGE_EVALUATE},
    {.key = NULL}};

static const orw_column columns[] = {
    {"sliced_w2_images", "", "sliced squared W2 distance to test images; NaN: there are none"},
    {"sliced_w2", "", "sliced squared W2 distance to the base model's samples on the same noise"},
    {.name = NULL}};

typedef struct real_images {
    const orw_metric_sources *from;
    int count;
    float x[]; /* [count, H*W*C]: test images, evenly spread */
} real_images;

static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    const orw_dataset *test = offer->test;
    const int most = orw_config_int(offer->config, "quality.images"), count = !test                ? 0
                                                                              : test->count < most ? test->count
                                                                                                   : most;
    const size_t D = test ? orw_dataset_vector_size(test) : 0;
    real_images *own = self->state = malloc(sizeof *own + (size_t)count * D * sizeof *own->x);
    if (!own) return orw_error(ORW_ERR_SYSTEM, "no memory for %d test samples", count);
    *own = (real_images){orw_metric_sources_of(offer), count};
    for (int i = 0; i < count; i++)
        orw_dataset_vector(test, orw_dataset_spread(test, i, count), own->x + (size_t)i * D);
    return ORW_OK;
}

static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    const real_images *own = self->state;
    const int directions = orw_config_int(self->offer.config, "quality.directions"), count = orw_batch_present(batch);
    const uint64_t seed = (uint64_t)orw_config_int(self->offer.config, "evaluate.seed");
    const float *base = *own->from->base_samples;
    (void)comm, (void)tape;
    row[0] = NAN;
    row[1] = 0;
    if (own->count) ORW_CALL(orw_w2_sliced(all, count, own->x, own->count, batch->D, directions, seed, &row[0]));
    return base ? orw_w2_sliced(all, count, base, *own->from->base_count, batch->D, directions, seed, &row[1]) : ORW_OK;
}

static void close(orw_metric *self) {
    free(self->state);
}

const orw_metric orw_metric_sliced = {.name = "sliced",
                                      .help =
                                          "sliced Wasserstein distances to real images and to the base model's samples",
                                      .columns = columns,
                                      .open = open,
                                      .measure = measure,
                                      .close = close};
