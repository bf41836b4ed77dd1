/* classifier.c - small digit classifiers: one gives the reward, another judges. They differ in architecture and seed.
 */
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "fit.h"
#include "reward/reward.h"

typedef struct classification {
    const orw_place *place;
    const char *section;
    const orw_dataset *data, *test;
    orw_field field; /* what is fitted */
    orw_order order;
    int64_t update;
} classification;

static orw_tensor *cross_entropy_loss(void *context, orw_tape *tape, float *gradient, int first, int count,
                                      float *report) {
    classification *self = context;
    const orw_dataset *data = self->data;
    size_t D = (size_t)data->height * data->width * data->channels;
    float *x = orw_tape_scratch(tape, (size_t)count * D * sizeof *x);
    int *labels = orw_tape_scratch(tape, (size_t)count * sizeof *labels);
    if (!x || !labels) return NULL;
    for (int i = 0; i < count; i++) {
        int image = orw_order_at(&self->order, self->update, first + i);
        orw_dataset_image(data, image, false, x + (size_t)i * D);
        labels[i] = data->labels[image];
    }
    const int shape[4] = {count, data->height, data->width, data->channels};
    orw_input in = {.x = orw_tape_view(tape, x, NULL, 4, shape)};
    orw_tensor *logits = orw_network_forward(self->field.network, tape, self->field.values, gradient, &in);
    orw_tensor *sum = orw_weighted_sum(tape, orw_cross_entropy(tape, logits, labels), NULL);
    if (sum) report[ORW_REPORT_LOSS] = sum->data[0];
    return sum;
}

static orw_status class_scores(void *context, orw_tape *tape, int count, const float *x, float *p) {
    const classification *self = context;
    return orw_classify(self->field.network, self->field.values, tape, count, x, p);
}

/* How many of the test images it labels right. */
static orw_status write_accuracy(void *context) {
    classification *self = context;
    return orw_place_accuracy(self->place, self->section, self->test, class_scores, self);
}

static orw_status describe(void *context, orw_dictionary *description) {
    const classification *self = context;
    const orw_dataset *data = self->data;
    static const char *const copied[] = {"channels", "depth", "pool"};
    ORW_CALL(orw_dictionary_set(description, "kind", "classifier"));
    ORW_CALL(orw_dictionary_set(description, "in_channels", "%d", data->channels));
    ORW_CALL(orw_dictionary_set(description, "height", "%d", data->height));
    ORW_CALL(orw_dictionary_set(description, "width", "%d", data->width));
    ORW_CALL(orw_dictionary_set(description, "classes", "%d", data->classes));
    for (int i = 0; i < 3; i++) {
        char key[64];
        snprintf(key, sizeof key, "%s.%s", self->section, copied[i]);
        ORW_CALL(orw_dictionary_set(description, copied[i], "%s", orw_config_raw(self->place->config, key)));
    }
    return ORW_OK;
}

/* The same images in two classes, even and odd; *labels is the caller's to free. */
static orw_status label_by_parity(orw_dataset *data, uint8_t **labels) {
    if (!(*labels = malloc((size_t)data->count)))
        return orw_error(ORW_ERR_SYSTEM, "no memory for %d labels", data->count);
    for (int i = 0; i < data->count; i++) (*labels)[i] = data->labels[i] % 2;
    data->labels = *labels;
    data->classes = 2;
    return ORW_OK;
}

orw_status orw_train_classifier(const orw_place *place, const char *section, const orw_dataset *data,
                                const orw_dataset *test, orw_model *model) {
    ORW_LOCAL(orw_free) uint8_t *labels = NULL;
    ORW_LOCAL(orw_free) uint8_t *test_labels = NULL;
    orw_dataset learnt = *data, tested = *test;
    classification self = {.place = place, .section = section, .data = &learnt, .test = &tested};
    const orw_fit_recipe recipe = {&self, &self.field, describe, NULL, NULL, write_accuracy};
    ORW_CALL(orw_same_classes(data, test));
    if (strcmp(section, "classifier_a") == 0 && orw_config_bool(place->config, "classifier_a.parity")) {
        ORW_CALL(label_by_parity(&learnt, &labels));
        ORW_CALL(label_by_parity(&tested, &test_labels));
    }
    ORW_CALL(orw_order_open(orw_section_seed(place->config, section), data->count,
                            orw_section_batch(place->config, section), &self.order));
    orw_status status = orw_fit_section(place, section, 0, cross_entropy_loss, &self.update, &recipe, model);
    orw_order_close(&self.order);
    return status;
}
