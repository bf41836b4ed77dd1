/* alike.c - drift: how far samples are from real images of the classes that they show, in the judge's features. A
 * policy may choose among the classes at no cost; drawing them badly shows. `orw alike` measures stored samples
 * likewise. */
#include <math.h>
#include <stdlib.h>

#include "judged.h"

const orw_option orw_alike_options[] = {{"alike.images", ORW_INT, "images", "2000", 2, 1e6, NULL,
                                         "metric alike: test images at most, evenly spread", ORW_STAGE_EVALUATE},
                                        {.key = NULL}};

static const orw_column columns[] = {{"alike", "",
                                      "squared Frechet distance in the judge's features to test images, weighted so "
                                      "that each class has its share of the samples"},
                                     {.name = NULL}};

enum { CHUNK = 64 };

static void clear(orw_classified *images) {
    free(images->features);
    free(images->class_of);
}

static orw_status make_room(const orw_model *judge, int count, orw_classified *images) {
    *images = (orw_classified){
        .count = count, .width = orw_features_width(judge->network), .classes = orw_network_outputs(judge->network)};
    images->features = malloc(((size_t)count * (size_t)images->width + 1) * sizeof *images->features);
    images->class_of = calloc((size_t)count + 1, sizeof *images->class_of);
    return images->features && images->class_of ? ORW_OK
                                                : orw_error(ORW_ERR_SYSTEM, "no memory to judge %d images", count);
}

/* Images first, first + 1, .. of x[count, D]. */
static orw_status look(const orw_model *judge, orw_tape *tape, int first, int count, const float *x,
                       orw_classified *images) {
    float *features = images->features + (size_t)first * (size_t)images->width;
    ORW_CALL(orw_network_features(judge->network, tape, judge->values, count, x, features));
    return orw_classifier_choose(judge->network, tape, judge->values, count, features, images->class_of + first);
}

static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    const int most = orw_config_int(offer->config, "alike.images"),
              count = offer->test->count < most ? offer->test->count : most;
    const size_t D = offer->pixels * offer->channels;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_free) float *x = malloc(CHUNK * D * sizeof *x);
    orw_classified *real = self->state = calloc(1, sizeof *real);
    if (!real || !x) return orw_error(ORW_ERR_SYSTEM, "no memory for the metric alike");
    ORW_CALL(make_room(offer->judge, count, real));
    ORW_CALL(orw_tape_create(&tape));
    for (int first = 0, some; first < count; first += some) {
        some = count - first < CHUNK ? count - first : CHUNK;
        for (int i = 0; i < some; i++)
            orw_dataset_image(offer->test, orw_dataset_spread(offer->test, first + i, count), false, x + (size_t)i * D);
        ORW_CALL(look(offer->judge, tape, first, some, x, real));
    }
    return ORW_OK;
}

/* Every rank does the same work. */
static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    ORW_LOCAL(clear) orw_classified samples = {0};
    const int count = orw_batch_present(batch);
    int images;
    (void)comm;
    *row = NAN;
    if (count < 2) return ORW_OK;
    ORW_CALL(make_room(self->offer.judge, count, &samples));
    for (int first = 0; first < count; first += CHUNK)
        ORW_CALL(look(self->offer.judge, tape, first, count - first < CHUNK ? count - first : CHUNK,
                      all + (size_t)first * batch->D, &samples));
    return orw_frechet_to_alike(self->state, &samples, row, &images);
}

static void close(orw_metric *self) {
    if (self->state) clear(self->state);
    free(self->state);
}

const orw_metric orw_metric_alike = {.name = "alike",
                                     .help = "Frechet distance to real images of the classes that the samples show",
                                     JUDGED,
                                     .close = close};
