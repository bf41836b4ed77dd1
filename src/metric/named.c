/* named.c - what a classifier that is never a reward sees in the samples: the class that the text names, variety, and
 * how far they are from real images of that class. */
#include <math.h>
#include <stdlib.h>

#include "orw/metrics.h"
#include "orw/reward.h"

const orw_option orw_named_options[] = {{.key = NULL}};

/* The class that reward.text names, and what the judge sees in its images (NULL: there is one alone). */
typedef struct named_class {
    int wanted;
    orw_gaussian *named;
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

/* probability[count, classes] and features[count, width] of this rank's samples, shard by shard. */
static orw_status look(const orw_model *model, orw_tape *tape, const orw_batch *batch, float *probability,
                       float *features) {
    int step = batch->plan.per_shard;
    size_t classes = (size_t)orw_network_outputs(model->network), width = (size_t)orw_classifier_width(model->network);
    for (int i = 0; i < batch->local; i += step) {
        const float *x = batch->x1 + (size_t)i * batch->D;
        ORW_CALL(orw_classify(model->network, model->values, tape, step, x, probability + (size_t)i * classes));
        ORW_CALL(orw_classifier_features(model->network, tape, model->values, step, x, features + (size_t)i * width));
    }
    return ORW_OK;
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
    const orw_network *judge = self->offer.judge->network;
    const orw_plan *plan = &batch->plan;
    const named_class *text = self->state;
    const orw_gaussian *const named = text->named;
    const int classes = orw_network_outputs(judge), width = orw_classifier_width(judge),
              present = orw_batch_present(batch);
    size_t each = (size_t)(classes + width), local = (size_t)batch->local, count = (size_t)plan->batch;
    float *mine = malloc((local * each + 1) * sizeof *mine), *found = malloc(count * each * sizeof *found);
    orw_status status =
        mine && found ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to judge %d samples", plan->batch);
    if (status == ORW_OK) status = look(self->offer.judge, tape, batch, mine, mine + local * (size_t)classes);
    status = orw_comm_agree(comm, status);
    if (status == ORW_OK) status = orw_gather(comm, plan, classes, mine, found);
    if (status == ORW_OK)
        status = orw_gather(comm, plan, width, mine + local * (size_t)classes, found + count * (size_t)classes);
    if (status == ORW_OK) orw_batch_keep_present(batch, (size_t)classes, found);
    if (status == ORW_OK) orw_batch_keep_present(batch, (size_t)width, found + count * (size_t)classes);
    if (status == ORW_OK) status = summarise(judge, text->wanted, present, found, found + count * (size_t)classes, row);
    row[NAMED] = NAN;
    if (status == ORW_OK && named)
        status = orw_frechet_to_images(self->offer.judge, tape, present, batch->D, all, 1, &named, &row[NAMED]);
    free(found);
    free(mine);
    return status;
}

/* What the samples' variety is held against: that of the images themselves, which[count]. */
static orw_status tell_spread(const orw_dataset *images, const int *which, int count) {
    const size_t D = (size_t)images->height * (size_t)images->width * (size_t)images->channels;
    float *x = malloc((size_t)count * D * sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for %d images", count);
    for (int i = 0; i < count; i++) orw_dataset_image(images, which[i], false, x + (size_t)i * D);
    orw_log("real images of what the text names: pairwise_variance %.3f", orw_pairwise_variance(x, count, D));
    free(x);
    return ORW_OK;
}

/* The first images of the class: their Gaussian. */
static orw_status look_at_images(const orw_model *judge, const orw_dataset *images, named_class *text) {
    int which[MOST_IMAGES], count = 0;
    orw_tape *tape = NULL;
    for (int i = 0; i < images->count && count < MOST_IMAGES; i++)
        if (images->labels[i] == text->wanted) which[count++] = i;
    if (count < 2) return ORW_OK;
    ORW_CALL(tell_spread(images, which, count));
    orw_status status = orw_tape_create(&tape);
    if (status == ORW_OK) status = orw_features_of_images(judge, tape, images, which, count, &text->named);
    orw_tape_destroy(&tape);
    return status;
}

static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    const orw_metric_sources *from = orw_metric_sources_of(offer);
    named_class *own = self->state = calloc(1, sizeof *own);
    if (!own) return orw_error(ORW_ERR_SYSTEM, "no memory for the metric named");
    ORW_CALL(orw_class_named(from->train, orw_config_text(offer->config, "reward.text"), &own->wanted));
    return look_at_images(offer->judge, from->train, own);
}

static void close(orw_metric *self) {
    if (self->state) orw_gaussian_destroy(&((named_class *)self->state)->named);
    free(self->state);
}

const orw_metric orw_metric_named = {
    .name = "named",
    .help = "how often the judge sees the class that reward.text names, and the distance to its images",
    .columns = columns,
    .needs_judge = true,
    .needs_images = true,
    .open = open,
    .measure = measure,
    .close = close};
