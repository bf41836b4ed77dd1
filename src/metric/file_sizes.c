/* file_sizes.c - what small files cost: how far samples are from real images and from the base model's, and how many of
 * them are blank. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "judged.h"
#include "wasserstein.h"

const orw_option orw_file_sizes_options[] = {
    {"quality.blank", ORW_REAL, "", "0.1", 0, 2, NULL,
     "metric file_sizes: a sample is blank if its pixels' standard deviation (of a range of 2) is less",
     ORW_STAGE_EVALUATE},
    {"quality.named", ORW_REAL, "", "0.9", 0, 1, NULL,
     "metric file_sizes: a sample is named if the judge gives one class at least this probability", ORW_STAGE_EVALUATE},
    {.key = NULL}};

enum { BYTES_MEAN, ABOVE_FLOOR, BLANK_SHARE, FRECHET, PAIRWISE, SLICED_W2, NAMED_SHARE, COLUMNS };
#define QUALITY(_)                                                                                                     \
    _(BYTES_MEAN, bytes_mean, "byte", "mean size of the samples as JPEG files")                                        \
    _(ABOVE_FLOOR, bytes_above_floor, "byte", "the same above the size of a blank image")                              \
    _(BLANK_SHARE, blank_share, "",                                                                                    \
      "share of nearly blank samples: standard deviation of the pixels below quality.blank")                           \
    _(FRECHET, frechet, "", "squared Frechet distance to the test images in a classifier's features")                  \
    _(PAIRWISE, pairwise_distance, "",                                                                                 \
      "mean over pairs of samples of the root mean squared difference of their elements")                              \
    _(SLICED_W2, sliced_w2, "", "sliced squared W2 distance to the base model's samples on the same noise")            \
    _(NAMED_SHARE, named_share, "",                                                                                    \
      "share of samples to which the classifier gives one class with probability quality.named or more")
static const orw_column columns[COLUMNS + 1] = {QUALITY(ORW_COLUMN_AT)};
ORW_COLUMNS_ALL(QUALITY, COLUMNS);
enum { CHUNK = 16 };

typedef struct sizes {
    orw_gaussian *test; /* first, for orw_judged_close */
    const orw_metric_sources *from;
    int quality;
    size_t floor; /* bytes of a blank image */
    double real;  /* of a training image, mean */
} sizes;

/* data.frechet: how far as many training images as an evaluation has samples are from the test images, which is what a
 * perfect model would show. */
static orw_status fit_data(const orw_metric_offer *offer, sizes *own) {
    const int most = orw_config_int(offer->config, "quality.images"),
              count = orw_config_int(offer->config, "evaluate.count");
    ORW_LOCAL(orw_gaussian_destroy) orw_gaussian *train = NULL;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    double squared;
    ORW_CALL(orw_tape_create(&tape));
    ORW_CALL(orw_features_of_spread(offer->judge, tape, offer->test, most, &own->test));
    ORW_CALL(orw_features_of_spread(offer->judge, tape, own->from->train, count, &train));
    ORW_CALL(orw_frechet_squared(train, own->test, &squared));
    return orw_dictionary_set(own->from->about, "data.frechet", "%.6g", squared);
}

static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    const orw_metric_sources *from = orw_metric_sources_of(offer);
    sizes *own = self->state = calloc(1, sizeof *own);
    if (!own) return orw_error(ORW_ERR_SYSTEM, "no memory for the metric file_sizes");
    const orw_dataset *train = from->train;
    *own = (sizes){.from = from, .quality = orw_config_int(offer->config, "reward.quality")};
    for (size_t i = 0, bytes; i < (size_t)train->count; i++) {
        const uint8_t *pixels = train->pixels + i * offer->pixels * offer->channels;
        ORW_CALL(orw_jpeg_bytes(train->height, train->width, train->channels, own->quality, pixels, &bytes));
        own->real += (double)bytes / train->count;
    }
    ORW_CALL(orw_jpeg_floor(train->height, train->width, train->channels, own->quality, &own->floor));
    ORW_CALL(orw_dictionary_set(from->about, "data.bytes_mean", "%.6g", own->real));
    ORW_CALL(orw_dictionary_set(from->about, "data.bytes_floor", "%zu", own->floor));
    return fit_data(offer, own);
}

static orw_status mean_bytes(const sizes *own, int count, size_t D, const float *x, double *mean) {
    const orw_dataset *shape = own->from->train;
    ORW_LOCAL(orw_free) uint8_t *pixels = malloc(D);
    if (!pixels) return orw_error(ORW_ERR_SYSTEM, "no memory for an image of %zu bytes", D);
    *mean = 0;
    for (int i = 0; i < count; i++) {
        size_t bytes = 0;
        for (size_t k = 0; k < D; k++) pixels[k] = orw_pixel(x[(size_t)i * D + k]);
        ORW_CALL(orw_jpeg_bytes(shape->height, shape->width, shape->channels, own->quality, pixels, &bytes));
        *mean += (double)bytes / count;
    }
    return ORW_OK;
}

static orw_status named_share(const orw_metric_offer *offer, orw_tape *tape, int count, size_t D, const float *x,
                              double *share) {
    const orw_model *model = offer->judge;
    const double sure = orw_config_real(offer->config, "quality.named");
    int classes = orw_network_outputs(model->network), named = 0;
    ORW_LOCAL(orw_free) float *p = malloc(CHUNK * (size_t)classes * sizeof *p);
    if (!p) return orw_error(ORW_ERR_SYSTEM, "no memory for %d probabilities", classes);
    for (int i = 0; i < count; i += CHUNK) {
        int some = count - i < CHUNK ? count - i : CHUNK;
        ORW_CALL(orw_classify(model->network, model->values, tape, some, x + (size_t)i * D, p));
        for (int k = 0; k < some; k++) {
            float most = 0;
            for (int c = 0; c < classes; c++) most = fmaxf(most, p[k * classes + c]);
            named += most >= sure;
        }
    }
    *share = (double)named / count;
    return ORW_OK;
}

static void tell_of_base(const orw_config *config, double mean, double real) {
    const char *given = orw_config_has(config, "base.init") ? orw_config_text(config, "base.init") : "";
    const double apart = 100 * (mean / real - 1);
    const bool undertrained = fabs(apart) > 5 && (!*given || strcmp(given, "none") == 0);
    (undertrained ? orw_warn : orw_log)("base model: mean size %.0f bytes, the training images' %.0f (%+.1f %%)%s",
                                        mean, real, apart,
                                        undertrained ? ": it has not learnt them yet; raise pretrain.updates" : "");
}

/* Every rank does the same work. */
static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    const sizes *own = self->state;
    const orw_metric_offer *offer = &self->offer;
    const orw_gaussian *const test = own->test;
    const int count = orw_batch_present(batch);
    const size_t D = batch->D;
    (void)comm;
    ORW_CALL(mean_bytes(own, count, D, all, &row[BYTES_MEAN]));
    row[ABOVE_FLOOR] = row[BYTES_MEAN] - (double)own->floor;
    row[BLANK_SHARE] =
        orw_blank_share(all, count, offer->pixels, offer->channels, orw_config_real(offer->config, "quality.blank"));
    ORW_CALL(orw_frechet_to_images(offer->judge, tape, count, D, all, 1, &test, &row[FRECHET]));
    row[PAIRWISE] = orw_pairwise_distance(all, count, D);
    ORW_CALL(named_share(offer, tape, count, D, all, &row[NAMED_SHARE]));
    if (*own->from->base_samples)
        return orw_w2_sliced(all, count, *own->from->base_samples, *own->from->base_count, D,
                             orw_config_int(offer->config, "quality.directions"),
                             (uint64_t)orw_config_int(offer->config, "evaluate.seed"), &row[SLICED_W2]);
    row[SLICED_W2] = 0; /* these are the base model's samples */
    tell_of_base(offer->config, row[BYTES_MEAN], own->real);
    return ORW_OK;
}

const orw_metric orw_metric_file_sizes = {
    .name = "file_sizes",
    .help = "bytes as JPEG files, and what small files cost: blanks, distances, the share classified with p >= 0.9",
    JUDGED,
    .close = orw_judged_close};
