/* dino.c - samples as DINOv2 sees them, a judge that the suite did not train: distance to real images, variety,
 * classes. */
#include "dino.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"

const orw_option orw_dino_options[] = {
    {"dino.model", ORW_TEXT, "", ORW_JUDGE_MODEL, 0, 0, NULL,
     "metrics dino and prompts: a name that data/fetch knows, or a folder with DINOv2, SigLIP or CLIP",
     ORW_STAGE_EVALUATE},
    {"dino.images", ORW_INT, "images", "1000", 0, 1e6, NULL,
     "metric dino: test images at most, evenly spread; below 2: no distance", ORW_STAGE_EVALUATE},
    {"dino.probe", ORW_TEXT, "", "auto", 0, 0, NULL,
     "metrics dino and prompts: the linear probe: cifar10, a file of orw probe, none; auto: cifar10 where it suits",
     ORW_STAGE_EVALUATE},
    {"dino.class", ORW_TEXT, "", "", 0, 0, NULL, "metric dino: the class that samples should show, such as dog",
     ORW_STAGE_EVALUATE},
    {.key = NULL}};

#define DINO(_)                                                                                                        \
    _(dino_distance, "", "squared Frechet distance to test images in the vectors of dino.model", distance)             \
    _(dino_variety, "", "mean of 1 - cosine over all pairs of samples", found.variety)                                 \
    _(dino_class_variety, "", "the same among samples of dino.class, or else of equal class", found.class_variety)     \
    _(dino_classes, "", "exp(entropy) of the classes that the probe predicts", found.classes)                          \
    _(dino_sure, "", "share of samples classified with p >= 0.9", found.sure)                                          \
    _(dino_share, "", "share of samples classified as dino.class", found.share)
static const orw_column columns[] = {DINO(ORW_COLUMN){.name = NULL}};

typedef struct dino {
    orw_dino judge;
    int real_count;
    orw_gaussian *real; /* from the first evaluation on: runs that are complete need none */
} dino;

static orw_status check_keys(const orw_config *config) {
    if (orw_config_has(config, "dino.model")) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "evaluate.metrics: found dino, but this program was compiled without its keys");
}

static orw_status open_encoder(orw_comm *comm, const orw_config *config, orw_encoder **encoder) {
    const unsigned towers = orw_towers_in(ORW_ENCODER_IMAGES, orw_precision_of(config));
    return orw_encoder_open(comm, orw_config_text(config, "dino.model"), towers, encoder);
}

orw_status orw_dino_open(const orw_metric_offer *offer, orw_dino *d) {
    const orw_config *config = offer->config;
    const orw_dataset unlabelled = {.channels = (int)offer->channels}, *test = offer->test ? offer->test : &unlabelled;
    *d = (orw_dino){.wanted = -1, .height = test->height, .width = test->width};
    ORW_CALL(check_keys(config));
    const char *wanted = orw_config_text(config, "dino.class");
    if (offer->channels != 1 && offer->channels != 3)
        return orw_error(ORW_ERR_INPUT, "evaluate.metrics: dino found samples of %zu channels, expected 1 or 3",
                         offer->channels);
    ORW_CALL(open_encoder(NULL, config, &d->encoder));
    ORW_CALL(orw_probe_open(orw_config_text(config, "dino.probe"), d->encoder, test, &d->probe));
    return *wanted ? orw_probe_class(&d->probe, "dino.class", wanted, &d->wanted) : ORW_OK;
}

void orw_dino_clear(orw_dino *d) {
    orw_probe_clear(&d->probe);
    orw_encoder_destroy(&d->encoder);
}

orw_status orw_dino_prepare(orw_comm *comm, const orw_metric_offer *offer) {
    orw_encoder *shared;
    orw_dino trial;
    ORW_CALL(check_keys(offer->config));
    ORW_CALL(open_encoder(comm, offer->config, &shared));
    const orw_status status = orw_dino_open(offer, &trial);
    orw_dino_clear(&trial);
    orw_encoder_destroy(&shared);
    return orw_comm_agree(comm, status);
}

void orw_dino_complete(orw_metric *self, int height, int width, char identity[ORW_METRICS_IDENTITY]) {
    orw_dino *d = self->state;
    const size_t weights = (size_t)(d->probe.classes * (d->probe.width + 1)) * sizeof *d->probe.weights;
    d->height = height;
    d->width = width;
    snprintf(identity, ORW_METRICS_IDENTITY, "dino = %s-%016" PRIx64 "\n", orw_encoder_digest(d->encoder),
             weights ? orw_digest(d->probe.weights, weights, (uint64_t)d->wanted) : 0);
}

orw_status orw_dino_look(const orw_metric *self, const orw_comm *comm, const orw_batch *batch, const float *all,
                         uint8_t **pixels, float **vectors) {
    const orw_dino *d = self->state;
    const int count = orw_batch_present(batch);
    const size_t numbers = (size_t)count * batch->D;
    if ((size_t)d->height * (size_t)d->width * self->offer.channels != batch->D)
        return orw_error(ORW_ERR_INTERNAL, "metric %s: the samples' shape is not known; orw_metrics_complete tells it",
                         self->name);
    *pixels = malloc(numbers + 1);
    for (size_t i = 0; *pixels && i < numbers; i++) (*pixels)[i] = orw_pixel(all[i]);
    ORW_CALL(
        orw_comm_agree(comm, *pixels ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to judge %d samples", count)));
    const orw_dataset samples = {.name = "samples",
                                 .count = count,
                                 .height = d->height,
                                 .width = d->width,
                                 .channels = (int)self->offer.channels,
                                 .pixels = *pixels};
    return orw_judge_vectors(comm, d->encoder, &samples, count, vectors);
}

static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    dino *d = self->state = calloc(1, sizeof *d);
    if (!d) return orw_error(ORW_ERR_SYSTEM, "no memory for the metric dino");
    ORW_CALL(orw_dino_open(offer, &d->judge));
    const int most = orw_config_int(offer->config, "dino.images"), there = offer->test ? offer->test->count : 0;
    d->real_count = there < most ? there : most;
    return ORW_OK;
}

static void close(orw_metric *self) {
    dino *d = self->state;
    if (!d) return;
    orw_gaussian_destroy(&d->real);
    orw_dino_clear(&d->judge);
    free(d);
}

/* Collective. */
static orw_status look_at_real(dino *d, const orw_comm *comm, const orw_dataset *test) {
    float *vectors;
    orw_status status = orw_judge_vectors(comm, d->judge.encoder, test, d->real_count, &vectors);
    if (status == ORW_OK)
        status = orw_gaussian_fit(vectors, NULL, d->real_count, orw_encoder_width(d->judge.encoder), &d->real);
    free(vectors);
    return orw_comm_agree(comm, status);
}

static orw_status fill_row(const dino *d, int count, const float *vectors, double *row) {
    const int width = orw_encoder_width(d->judge.encoder);
    orw_judgement found;
    orw_gaussian *samples = NULL;
    double distance = NAN;
    ORW_CALL(orw_judge(&d->judge.probe, d->judge.wanted, count, width, vectors, &found));
    if (d->real && count >= 2) ORW_CALL(orw_gaussian_fit(vectors, NULL, count, width, &samples));
    const orw_status status = samples ? orw_frechet_squared(samples, d->real, &distance) : ORW_OK;
    orw_gaussian_destroy(&samples);
    const double values[] = {DINO(ORW_VALUE)};
    memcpy(row, values, sizeof values);
    return status;
}

static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    ORW_LOCAL(orw_free) uint8_t *pixels = NULL;
    ORW_LOCAL(orw_free) float *vectors = NULL;
    dino *d = self->state;
    (void)tape;
    ORW_CALL(orw_dino_look(self, comm, batch, all, &pixels, &vectors));
    if (!d->real && d->real_count >= 2) ORW_CALL(look_at_real(d, comm, self->offer.test));
    return fill_row(d, orw_batch_present(batch), vectors, row);
}

const orw_metric orw_metric_dino = {.name = "dino",
                                    .help = "by DINOv2: Frechet distance to real images, variety, classes",
                                    .columns = columns,
                                    .open = open,
                                    .measure = measure,
                                    .close = close};
