/* alike.c - `orw alike`: samples against real images of the classes that they show. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "judged.h"
#include "metric/features.h"
#include "metric/metric.h"
#include "reward/reward.h"
#include "scenes/networks.h"
#include "scoring.h"

static const char usage[] =
    "usage: orw alike SAMPLES.h5... --dataset NAME --judge MODEL [--class TEXT] [--set KEY=VALUE]...\n"
    "Holds samples against real images of the same classes, as a classifier names both; a line per file:\n"
    "\n"
    "  alike           squared Frechet distance in the classifier's features to the real images, weighted so that\n"
    "                  each class has its share of the samples. Choosing classes is free; drawing badly is not\n"
    "  images          effective number of real images under these weights. Below 100, alike says little:\n"
    "                  take a larger data set; if that does not help, the samples show nothing that is in it\n"
    "  named           number of samples that show --class\n"
    "  named_variance  variance of the pixels among those samples alone\n"
    "  real_variance   the same among the real images that show it\n"
    "\n"
    "Compare files of as many samples only. For rewards that are not about classes see orw distance.\n"
    "\n"
    "  --dataset NAME     mnist:test, cifar10:train, sprites:SEED:COUNT, scenes:SEED:COUNT, folder:DIR ..\n"
    "  --judge MODEL      a classifier of such images that was no reward: mnist-classifier_b. Or a detector of "
    "scenes,\n"
    "                     scenes-judge: its classes are two objects and how they stand\n"
    "  --class TEXT       a class of the data set: dog, or \"an image of a dog\"\n"
    "  --set KEY=VALUE    data.size=32, the other keys of data, sprites and scenes (docs/keys.md)\n";

enum { BATCH = 64, LEAST_IMAGES = 100 };

typedef struct request {
    orw_cli_scored what;
    const char *judge, *class_text;
} request;

typedef struct observer {
    orw_model judge;
    orw_tape *tape;
    int classes, width, wanted; /* wanted: -1 without --class */
    int answers;                /* to a detector an object is one of its kinds, or none; 0: a classifier */
    size_t D;
} observer;

/* Images as the judge sees them. */
typedef struct seen {
    int count;
    float *features;        /* [count, width] */
    int *class_of, *census; /* [count], [classes] */
    int named;              /* images of the wanted class */
    double variance;        /* among them */
} seen;

static void clear_seen(seen *images) {
    free(images->features);
    free(images->class_of);
    free(images->census);
}

/* class_of[count] of the images from `first` on, at most BATCH. */
static orw_status read_scenes(const observer *self, const orw_dataset *data, int first, int count, int *class_of) {
    ORW_LOCAL(orw_free) float *x = malloc(BATCH * self->D * sizeof *x);
    orw_reading said[BATCH];
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for %d images", BATCH);
    for (int i = 0; i < count; i++) orw_dataset_image(data, first + i, false, x + (size_t)i * self->D);
    ORW_CALL(orw_detector_read(self->judge.network, self->judge.values, self->tape, count, x, NULL, said));
    for (int i = 0; i < count; i++)
        class_of[i] = (said[i].axis * self->answers + said[i].first) * self->answers + said[i].second;
    return ORW_OK;
}

/* A classifier needs only the features, which `images` has. */
static orw_status classify(const observer *self, const orw_dataset *data, seen *images) {
    for (int done = 0; done < data->count; done += BATCH) {
        const int batch = data->count - done < BATCH ? data->count - done : BATCH;
        const float *features = images->features + (size_t)done * (size_t)self->width;
        int *class_of = images->class_of + done;
        ORW_CALL(self->answers ? read_scenes(self, data, done, batch, class_of)
                               : orw_classifier_choose(self->judge.network, self->tape, self->judge.values, batch,
                                                       features, class_of));
    }
    for (int i = 0; i < data->count; i++) images->census[images->class_of[i]]++;
    return ORW_OK;
}

static orw_status find_variance(const observer *self, const orw_dataset *data, seen *images) {
    images->named = self->wanted < 0 ? 0 : images->census[self->wanted];
    images->variance = NAN;
    if (images->named < 2) return ORW_OK;
    float *x = malloc((size_t)images->named * self->D * sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for %d images", images->named);
    size_t taken = 0;
    for (int i = 0; i < data->count; i++)
        if (images->class_of[i] == self->wanted) orw_dataset_image(data, i, false, x + taken++ * self->D);
    images->variance = orw_pairwise_variance(x, images->named, self->D);
    free(x);
    return ORW_OK;
}

static orw_status look(const observer *self, const char *name, const orw_dataset *data, seen *images) {
    int height, width, channels;
    orw_network_shape(self->judge.network, &height, &width, &channels);
    if (height != data->height || width != data->width || channels != data->channels)
        return orw_error(ORW_ERR_INPUT, "%s: images of %d x %d x %d, expected the judge's %d x %d x %d", name,
                         data->height, data->width, data->channels, height, width, channels);
    if (data->count < 2) return orw_error(ORW_ERR_INPUT, "%s: %d image, expected 2 or more", name, data->count);
    images->count = data->count;
    images->features = malloc((size_t)data->count * (size_t)self->width * sizeof *images->features);
    images->class_of = calloc((size_t)data->count, sizeof *images->class_of);
    images->census = calloc((size_t)self->classes, sizeof *images->census);
    if (!images->features || !images->class_of || !images->census)
        return orw_error(ORW_ERR_SYSTEM, "no memory for the features of %d images", data->count);
    ORW_CALL(orw_features_find(&self->judge, self->tape, data, NULL, data->count, images->features));
    ORW_CALL(classify(self, data, images));
    return find_variance(self, data, images);
}

static orw_classified classified(const observer *self, const seen *images) {
    return (orw_classified){images->count, self->width, self->classes, images->features, images->class_of};
}

static orw_status measure(const observer *self, const seen *real, const orw_dataset_options *options,
                          const char *path) {
    orw_dataset *data = NULL;
    seen samples = {0};
    double apart = NAN;
    int images = 0;
    ORW_CALL(orw_cli_judged_read(path, options, &data));
    orw_status status = orw_dataset_reshape(options, data); /* a samples file comes as it is stored */
    if (status == ORW_OK) status = look(self, path, data, &samples);
    const orw_classified theirs = classified(self, real), ours = classified(self, &samples);
    if (status == ORW_OK) status = orw_frechet_to_alike(&theirs, &ours, &apart, &images);
    if (status == ORW_OK)
        printf("%s\t%d\t%.9g\t%d\t%d\t%.9g\t%.9g\n", path, samples.count, apart, images, samples.named,
               samples.variance, real->variance);
    if (status == ORW_OK && images < LEAST_IMAGES)
        orw_warn("%s: %d real images are like these samples, expected %d or more for the distance to tell", path,
                 images, LEAST_IMAGES);
    clear_seen(&samples);
    orw_dataset_destroy(&data);
    return status;
}

static orw_status open_observer(const request *asked, const orw_dataset *data, observer *self) {
    ORW_CALL(orw_model_load(asked->judge, &self->judge.network, &self->judge.values, self->judge.digest));
    self->width = orw_features_width(self->judge.network);
    if (self->width == 0)
        return orw_error(ORW_ERR_INPUT, "--judge: %s holds a %s, expected a classifier or a detector", asked->judge,
                         orw_network_kind(self->judge.network));
    self->answers = orw_detector_width(self->judge.network) ? orw_detector_kinds(self->judge.network) + 1 : 0;
    self->classes = self->answers ? ORW_AXES * self->answers * self->answers : orw_network_outputs(self->judge.network);
    self->D = (size_t)data->height * (size_t)data->width * (size_t)data->channels;
    if (!asked->class_text) return ORW_OK;
    if (self->answers)
        return orw_error(ORW_ERR_INPUT, "--class: %s is a detector of scenes, expected a classifier", asked->judge);
    if (self->classes != data->classes)
        return orw_error(ORW_ERR_INPUT, "--judge: %s knows %d classes, expected the %d of %s", asked->judge,
                         self->classes, data->classes, data->name);
    return orw_class_named(data, asked->class_text, &self->wanted);
}

static orw_status alike(void *context, const orw_cli_operands *files) {
    const request *asked = context;
    orw_cli_scorer source;
    orw_dataset_options options;
    seen real = {0};
    if (!asked->what.dataset || !asked->judge)
        return orw_error(ORW_ERR_INPUT, "orw alike: %s is missing; %.*s", asked->judge ? "--dataset" : "--judge",
                         (int)strcspn(usage, "\n"), usage);
    ORW_CALL(orw_cli_scorer_open("--dataset", &asked->what, &source));
    orw_dataset_configure(source.config, &options);
    observer self = {.tape = source.tape, .wanted = -1};
    orw_status status = open_observer(asked, source.data, &self);
    if (status == ORW_OK) status = look(&self, asked->what.dataset, source.data, &real);
    if (status == ORW_OK) printf("# samples\tcount\talike\timages\tnamed\tnamed_variance\treal_variance\n");
    for (int i = 0; i < files->count && status == ORW_OK; i++)
        status = measure(&self, &real, &options, files->words[i]);
    clear_seen(&real);
    orw_model_clear(&self.judge);
    orw_cli_scorer_close(&source);
    return status;
}

int orw_cli_alike(int argc, char **argv) {
    /* A scorer opens the data set by its keys; its reward is never asked. */
    request asked = {.what = {.expression = "brightness", .without_captions = true}};
    const orw_cli_option options[] = {{"--dataset", ORW_CLI_TEXT, &asked.what.dataset, 0, 0},
                                      {"--judge", ORW_CLI_MODEL, &asked.judge, 0, 0},
                                      {"--class", ORW_CLI_TEXT, &asked.class_text, 0, 0},
                                      {"--set", ORW_CLI_TEXTS, &asked.what.settings, 0, 0},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 1, 1 << 20, alike, &asked);
}
