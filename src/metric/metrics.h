/* metrics.h - what is measured of a policy's samples beyond what every evaluation has: an experiment's own observer,
 * and metrics of a register that any experiment can be asked for by name, evaluate.metrics. One file per metric in
 * src/metric. */
#ifndef ORW_METRIC_METRICS_H
#define ORW_METRIC_METRICS_H

#include "features.h"
#include "method/method.h"
#include "metric.h"

/* The last columns of the table "evaluation", and what fills them. */
typedef struct orw_observer {
    const orw_column *columns; /* [count] */
    int count;
    /* row[count], the same on every rank. `all` = the evaluation's samples [orw_batch_present, D], likewise, images as
     * they are read back from 8 bits; batch->x1: this rank's part of the whole batch as it was drawn, in which those
     * that are left out (finetune.on_nan = skip) are grey: what is gathered of it goes through orw_batch_keep_present.
     * The tape is free for use (not recording). Collective. */
    orw_status (*measure)(void *context, const orw_comm *comm, orw_tape *tape, const orw_batch *batch, const float *all,
                          double *row);
    void *context;
} orw_observer;

/* What a metric can look at beside the samples; NULL: the experiment has none. Borrowed. */
typedef struct orw_metric_offer {
    const orw_config *config;
    orw_model *judge;        /* a classifier that is never a reward */
    const orw_dataset *test; /* real images that nothing has been trained on */
    size_t pixels, channels; /* of a sample */
} orw_metric_offer;

/* What an orw_experiment offers besides. Borrowed. */
typedef struct orw_metric_sources {
    orw_metric_offer offer;
    const orw_dataset *train;
    orw_dictionary *about;      /* provenance, for what a metric finds in real images */
    float *const *base_samples; /* [*base_count, H*W*C] of the base model's evaluation; NULL while that is made */
    const int *base_count;
} orw_metric_sources;
/* Of the offer that a metric's `open` is given; they last as long as the metric. */
#define orw_metric_sources_of(offer) ((const orw_metric_sources *)(offer))

typedef struct orw_metric orw_metric;
struct orw_metric {
    const char *name, *help;
    const orw_column *columns;      /* ends with a name that is NULL */
    bool needs_judge, needs_images; /* of the offer */
    /* Before any training: refuses data that it cannot measure. NULL: it takes any. Not collective. */
    orw_status (*check)(const orw_config *config, const orw_dataset *train);
    /* Reads the metric's own keys, orw_NAME_options, and makes its state. Not collective. NULL: nothing to do. */
    orw_status (*open)(orw_metric *self, const orw_metric_offer *offer);
    /* As an observer's. Collective. */
    orw_status (*measure)(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row);
    void (*close)(orw_metric *self); /* NULL: nothing to do */
    orw_metric_offer offer;
    void *state; /* the metric's own */
};

/* What `look` makes of `count` samples, from number `first` of this rank's on: out[count, width]. Not collective. */
typedef orw_status (*orw_shard_look)(const void *context, orw_tape *tape, const orw_batch *batch, int first, int count,
                                     float *out);
/* (*rows)[batch, width] on every rank, of which each looks at its own shards. The caller frees them, after a failure
 * too. Collective. */
orw_status orw_batch_look(const orw_comm *comm, orw_tape *tape, const orw_batch *batch, int width, orw_shard_look look,
                          const void *context, float **rows);
/* The judge's census of the whole batch: every rank classifies its own shards. Collective. */
orw_status orw_census_of_batch(const orw_model *judge, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                               orw_class_census *census);

/* What a classifier that is never a reward sees in the samples: judge_even, judge_entropy, judge_effective_digits,
 * judge_confidence, digit0 .. digit9; and how far they are from real digits in its features, frechet and frechet_even
 * (metric/frechet.h). */
typedef struct orw_digits {
    orw_model *judge;            /* borrowed */
    orw_gaussian *images, *even; /* test images and the even ones among them, in its features; NULL: no distances */
    double halves;               /* squared Frechet distance of one half of the test images to the other */
} orw_digits;
/* Looks at `most` of the test images, evenly spread, at most. Not collective. */
orw_status orw_digits_open(orw_model *judge, const orw_dataset *test, int most, orw_digits *digits);
void orw_digits_clear(orw_digits *digits);
orw_observer orw_digits_observer(orw_digits *digits); /* borrows it */

/* What is measured of a table's samples, in standardised columns: variety, nearest_row, outside_range. `train` may be
 * NULL, and is borrowed. */
orw_observer orw_rows_observer(const orw_dataset *train);
/* nearest_row of some `test` rows, which is what a model that does not copy should have. Not collective. */
orw_status orw_rows_nearest_of(const orw_dataset *test, const orw_dataset *train, double *nearest);
/* ORW_ERR_INPUT where a metric of images is asked for. */
orw_status orw_metrics_take_rows(const orw_config *config);

/* The register: a line for each metric NAME, which is a file src/metric/NAME.c with orw_metric_NAME and the table of
 * its own keys, orw_NAME_options, of stage ORW_STAGE_EVALUATE: by them results know what they were measured with.
 * Columns begin with the metric's name, but for those of the first four, which need orw_metric_sources; a column
 * that two of these have stands in the table once. */
#define ORW_METRICS(METRIC)                                                                                            \
    METRIC(digits)                                                                                                     \
    METRIC(file_sizes)                                                                                                 \
    METRIC(named)                                                                                                      \
    METRIC(sliced)                                                                                                     \
    METRIC(blank)                                                                                                      \
    METRIC(census)                                                                                                     \
    METRIC(difference)                                                                                                 \
    METRIC(real_distance)                                                                                              \
    METRIC(dino)                                                                                                       \
    METRIC(alike)                                                                                                      \
    METRIC(prompts)                                                                                                    \
    METRIC(precision)
#define ORW_METRIC_DECLARED(name)                                                                                      \
    extern const orw_metric orw_metric_##name;                                                                         \
    extern const orw_option orw_##name##_options[];
ORW_METRICS(ORW_METRIC_DECLARED)
#define ORW_METRIC_TABLE(name) orw_##name##_options,
extern const orw_option orw_metrics_options[]; /* "evaluate.metrics" */
/* In a driver's list: evaluate.metrics and the keys of all metrics. */
#define ORW_METRIC_TABLES ORW_METRICS(ORW_METRIC_TABLE) orw_metrics_options
const char *orw_metric_name(int i); /* NULL after the last */
const char *orw_metric_help(int i); /* one line about it; likewise */

/* Before any work: are there such metrics, and is a key of a metric set (--set) that is not asked for? Nothing where
 * the keys are not declared. */
orw_status orw_metrics_check(const orw_config *config);
/* Likewise: will an experiment with a judge, or with real images, have what they need? */
orw_status orw_metrics_check_needs(const orw_config *config, bool judge, bool images);
/* Likewise: reads the models of metrics, once per node, and refuses what does not fit them. The offer's judge need not
 * be trained yet. Collective. */
orw_status orw_metrics_prepare(orw_comm *comm, const orw_metric_offer *offer);
/* Likewise: do the training images have the classes that they need? */
orw_status orw_metrics_check_classes(const orw_config *config, const orw_dataset *train);
bool orw_metrics_has(const orw_config *config, const char *name); /* by evaluate.metrics or experiment.metric */
/* The experiment's own observer (NULL: none), and behind its columns those of evaluate.metrics. Borrows `own` and what
 * is offered. Not collective. */
typedef struct orw_metrics orw_metrics;
orw_status orw_metrics_open(const orw_observer *own, const orw_metric_sources *sources, orw_metrics **metrics);
/* Tells them the shape of samples, which else is that of the test images. They answer with the lines "key = digest" of
 * their models, for the identity of what they measure; "" without any. */
enum { ORW_METRICS_IDENTITY = 64 };
void orw_metrics_complete(orw_metrics *metrics, int height, int width, char identity[ORW_METRICS_IDENTITY]);
const orw_observer *orw_metrics_observer(const orw_metrics *metrics);
void orw_metrics_destroy(orw_metrics **metrics);

#endif
