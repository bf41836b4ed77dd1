/* named_metric.c - what a classifier that is never a reward sees in the samples: the class that the text names,
 * variety, and how far they are from real images of that class. */
#include <math.h>
#include <stdlib.h>

#include "metric/judged.h"
#include "scenes.h"

const orw_option orw_named_options[] = {{.key = NULL}};

/* The class that reward.text names, and what the judge sees in its images (NULL: there is one alone). */
typedef struct named_class {
    orw_gaussian *named; /* first, for orw_judged_close */
    int wanted;
} named_class;

enum { MOST_IMAGES = 1000 };

enum { RIGHT, PROBABILITY, CLASSES, VARIETY, NAMED, COLUMNS };
#define SEEN(_)                                                                                                        \
    _(RIGHT, judge_right, "", "share of samples that the judge calls what the text names")                             \
    _(PROBABILITY, judge_probability, "", "mean of the probability that it gives to that class")                       \
    _(CLASSES, judge_classes, "", "exp of the entropy of the classes that it names, Miller-Madow corrected")           \
    _(VARIETY, variety, "",                                                                                            \
      "mean over pairs of samples of 1 - cosine of its features; of real images of one thing next to 0")               \
    _(NAMED, frechet_named, "",                                                                                        \
      "squared Frechet distance in its features to images of what the text names; NaN: there is one alone")
static const orw_column columns[COLUMNS + 1] = {SEEN(ORW_COLUMN_AT)};
ORW_COLUMNS_ALL(SEEN, COLUMNS);

static orw_status find_features(const void *judge, orw_tape *tape, const orw_batch *batch, int first, int count,
                                float *out) {
    const orw_model *model = judge;
    return orw_network_features(model->network, tape, model->values, count, batch->x1 + (size_t)first * batch->D, out);
}

static orw_status summarise(const orw_network *judge, int wanted, int count, const float *probability,
                            const float *features, double *row) {
    int classes = orw_network_outputs(judge), right = 0;
    orw_class_census census;
    if (!orw_class_census_take(probability, count, classes, &census))
        return orw_error(ORW_ERR_SYSTEM, "no memory for a census of %d classes", classes);
    row[PROBABILITY] = 0;
    for (int i = 0; i < count; i++) {
        const float *p = probability + (size_t)i * (size_t)classes;
        bool most = true;
        for (int c = 0; c < classes; c++) most = most && (c == wanted || p[wanted] > p[c]);
        right += most;
        row[PROBABILITY] += (double)p[wanted] / count;
    }
    row[RIGHT] = (double)right / count;
    row[CLASSES] = census.effective;
    size_t width = (size_t)orw_classifier_width(judge);
    row[VARIETY] = orw_pairwise_cosine(features, count, width, width);
    return ORW_OK;
}

/* Every rank looks at its own shards; all sum up the whole batch. */
static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    ORW_LOCAL(orw_free) float *probability = NULL, *features = NULL;
    const orw_model *judge = self->offer.judge;
    const named_class *text = self->state;
    const orw_gaussian *const named = text->named;
    const int classes = orw_network_outputs(judge->network), width = orw_classifier_width(judge->network);
    ORW_CALL(orw_batch_look(comm, tape, batch, classes, orw_judged_classes, judge, &probability));
    ORW_CALL(orw_batch_look(comm, tape, batch, width, find_features, judge, &features));
    orw_batch_keep_present(batch, (size_t)classes, probability);
    const int present = orw_batch_keep_present(batch, (size_t)width, features);
    ORW_CALL(summarise(judge->network, text->wanted, present, probability, features, row));
    row[NAMED] = NAN;
    return named ? orw_frechet_to_images(judge, tape, present, batch->D, all, 1, &named, &row[NAMED]) : ORW_OK;
}

/* The first images of the class: their Gaussian, and their own variety, which that of samples is held against. */
static orw_status look_at_images(const orw_model *judge, const orw_dataset *images, named_class *text) {
    const size_t D = (size_t)images->height * (size_t)images->width * (size_t)images->channels;
    int which[MOST_IMAGES], count = 0;
    for (int i = 0; i < images->count && count < MOST_IMAGES; i++)
        if (images->labels[i] == text->wanted) which[count++] = i;
    if (count < 2) return ORW_OK;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_free) float *x = malloc((size_t)count * D * sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for %d images", count);
    for (int i = 0; i < count; i++) orw_dataset_image(images, which[i], false, x + (size_t)i * D);
    orw_log("real images of what the text names: pairwise_variance %.3f", orw_pairwise_variance(x, count, D));
    ORW_CALL(orw_tape_create(&tape));
    return orw_features_of_images(judge, tape, images, which, count, &text->named);
}

static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    const orw_metric_sources *from = orw_metric_sources_of(offer);
    named_class *own = self->state = calloc(1, sizeof *own);
    if (!own) return orw_error(ORW_ERR_SYSTEM, "no memory for the metric named");
    ORW_CALL(orw_class_named(from->train, orw_config_text(offer->config, "reward.text"), &own->wanted));
    return look_at_images(offer->judge, from->train, own);
}

static orw_status check(const orw_config *config, const orw_dataset *train) {
    int wanted;
    if (!orw_config_has(config, "reward.text")) return ORW_OK;
    return orw_class_named(train, orw_config_text(config, "reward.text"), &wanted);
}

const orw_metric orw_metric_named = {
    .name = "named",
    .help = "how often the judge sees the class that reward.text names, and the distance to its images",
    JUDGED,
    .check = check,
    .close = orw_judged_close};
