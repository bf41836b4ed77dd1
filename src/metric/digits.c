/* digits.c - what a digit classifier that is never a reward sees in the samples, and how far
 * they are from real digits in its features. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "judged.h"

const orw_option orw_digits_options[] = {{.key = NULL}};

#define DIGITS(_)                                                                                                      \
    _(judge_even, "", "share that the judge calls an even digit", census.even)                                         \
    _(judge_entropy, "nat", "entropy of the judge's digits, Miller-Madow corrected", census.entropy)                   \
    _(judge_effective_digits, "", "exp(judge_entropy)", census.effective)                                              \
    _(judge_confidence, "", "mean of the judge's largest probability", census.confidence)                              \
    _(digit0, "", "share of digit 0 by the judge", census.share[0])                                                    \
    _(digit1, "", "of digit 1", census.share[1])                                                                       \
    _(digit2, "", "of digit 2", census.share[2])                                                                       \
    _(digit3, "", "of digit 3", census.share[3])                                                                       \
    _(digit4, "", "of digit 4", census.share[4])                                                                       \
    _(digit5, "", "of digit 5", census.share[5])                                                                       \
    _(digit6, "", "of digit 6", census.share[6])                                                                       \
    _(digit7, "", "of digit 7", census.share[7])                                                                       \
    _(digit8, "", "of digit 8", census.share[8])                                                                       \
    _(digit9, "", "of digit 9", census.share[9])                                                                       \
    _(frechet, "", "squared Frechet distance to the test images in the judge's features; NaN: not asked for",          \
      apart.images)                                                                                                    \
    _(frechet_even, "", "the same to the even ones among them", apart.even)
static const orw_column columns[] = {DIGITS(ORW_COLUMN) ORW_COLUMNS_END};
enum { COLUMNS = sizeof columns / sizeof *columns - 1 };

/* Squared Frechet distances of the samples. */
typedef struct distances {
    double images, even;
} distances;

/* Every rank does the same work. */
static orw_status find_distances(const orw_digits *digits, orw_tape *tape, const orw_batch *batch, const float *all,
                                 distances *apart) {
    const orw_gaussian *const real[] = {digits->images, digits->even};
    double found[2] = {NAN, NAN};
    if (digits->images)
        ORW_CALL(orw_frechet_to_images(digits->judge, tape, orw_batch_present(batch), batch->D, all, 2, real, found));
    *apart = (distances){found[0], found[1]};
    return ORW_OK;
}

static orw_status observe(void *context, const orw_comm *comm, orw_tape *tape, const orw_batch *batch, const float *all,
                          double *row) {
    const orw_digits *digits = context;
    orw_class_census census;
    distances apart = {NAN, NAN};
    ORW_CALL(orw_census_of_batch(digits->judge, comm, tape, batch, &census));
    ORW_CALL(orw_comm_agree(comm, find_distances(digits, tape, batch, all, &apart)));
    const double found[] = {DIGITS(ORW_VALUE)};
    memcpy(row, found, sizeof found);
    return ORW_OK;
}

orw_observer orw_digits_observer(orw_digits *digits) {
    return (orw_observer){columns, COLUMNS, observe, digits};
}

/* ---------------------------------------------------------------- real digits ----------------------------------- */

/* Which of the test images count: `most` of them, evenly spread, as MNIST's first half was easier to read. */
typedef struct selection {
    int count, evens;
    int *all, *even, *half[2];
} selection;

static orw_status choose(const orw_dataset *test, int most, selection *s) {
    s->count = test->count < most ? test->count : most;
    size_t count = (size_t)s->count + 1;
    s->all = calloc(4 * count, sizeof *s->all);
    if (!s->all) return orw_error(ORW_ERR_SYSTEM, "no memory for a choice of %d images", s->count);
    s->even = s->all + count;
    s->half[0] = s->even + count;
    s->half[1] = s->half[0] + count;
    for (int i = 0; i < s->count; i++) {
        int image = orw_dataset_spread(test, i, s->count);
        s->all[i] = s->half[i % 2][i / 2] = image;
        if (test->labels[image] % 2 == 0) s->even[s->evens++] = image;
    }
    return ORW_OK;
}

static orw_status fit(const orw_dataset *test, orw_tape *tape, const selection *s, orw_digits *digits) {
    ORW_LOCAL(orw_gaussian_destroy) orw_gaussian *one = NULL, *other = NULL;
    ORW_CALL(orw_features_of_images(digits->judge, tape, test, s->all, s->count, &digits->images));
    ORW_CALL(orw_features_of_images(digits->judge, tape, test, s->even, s->evens, &digits->even));
    ORW_CALL(orw_features_of_images(digits->judge, tape, test, s->half[0], (s->count + 1) / 2, &one));
    ORW_CALL(orw_features_of_images(digits->judge, tape, test, s->half[1], s->count / 2, &other));
    return orw_frechet_squared(one, other, &digits->halves);
}

orw_status orw_digits_open(orw_model *judge, const orw_dataset *test, int most, orw_digits *digits) {
    selection chosen = {0};
    orw_tape *tape = NULL;
    *digits = (orw_digits){.judge = judge};
    ORW_CALL(orw_tape_create(&tape));
    orw_status status = choose(test, most, &chosen);
    if (status == ORW_OK) status = fit(test, tape, &chosen, digits);
    free(chosen.all);
    orw_tape_destroy(&tape);
    if (status != ORW_OK) orw_digits_clear(digits);
    return status;
}

void orw_digits_clear(orw_digits *digits) {
    orw_gaussian_destroy(&digits->even);
    orw_gaussian_destroy(&digits->images);
}

/* ---------------------------------------------------------------- as a metric ----------------------------------- */

/* Two halves of the test images show what distance is none at all. */
static orw_status open(orw_metric *self, const orw_metric_offer *offer) {
    const orw_metric_sources *from = orw_metric_sources_of(offer);
    orw_digits *own = self->state = calloc(1, sizeof *own);
    if (!own) return orw_error(ORW_ERR_SYSTEM, "no memory for the metric digits");
    ORW_CALL(orw_digits_open(offer->judge, offer->test, orw_config_int(offer->config, "quality.images"), own));
    return orw_dictionary_set(from->about, "data.frechet_halves", "%.6g", own->halves);
}

static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    return observe(self->state, comm, tape, batch, all, row);
}

static void close(orw_metric *self) {
    if (self->state) orw_digits_clear(self->state);
    free(self->state);
}

const orw_metric orw_metric_digits = {.name = "digits",
                                      .help = "the judge's digits, and Frechet distances to all and to even real ones",
                                      JUDGED,
                                      .close = close};
