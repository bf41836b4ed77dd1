/* texts.c - from a U-Net without labels to one whose labels stand for texts, and on to one with plain labels. */
#include "labels.h"
#include "network.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"

bool orw_network_has_texts(const orw_network *network) {
    return orw_network_find(network, ORW_TEXTS_MAP) >= 0;
}

orw_status orw_network_takes_texts(const orw_network *network) {
    if (network->architecture != &orw_unet && network->architecture != &orw_unet2d)
        return orw_error(ORW_ERR_INPUT, "a %s, expected a U-Net (unet, unet2d)", orw_network_kind(network));
    if (network->condition_width == 0 || orw_network_has_texts(network)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "a model of %d classes, expected one without", network->condition_values);
}

static float *numbers(const orw_network *network, const float *values, const char *name) {
    return orw_parameter_data(&network->parameter[orw_network_find(network, name)], values);
}

static orw_status check_texts(const orw_network *network, const orw_text_vectors *texts) {
    const size_t width = (size_t)texts->width;
    if (orw_network_has_texts(network)) {
        const char *encoder = orw_dictionary_get(network->description, "text_encoder");
        const int known = network->parameter[orw_network_find(network, ORW_TEXTS_CENTRE)].shape[0];
        if (strcmp(encoder, texts->encoder) == 0 && known == texts->width) return ORW_OK;
        return orw_error(ORW_ERR_INPUT, "its texts were read by the encoder %s, these by %s; expected the same",
                         encoder, texts->encoder);
    }
    for (size_t i = 1; i < (size_t)texts->count; i++)
        if (memcmp(texts->unit, texts->unit + i * width, width * sizeof *texts->unit) != 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "one text to tell apart, expected two or more that the encoder reads differently");
}

/* An encoder's texts have much in common, which would make the map learn them all alike. So their mean is taken off,
 * and what is left gets this length. Under Adam the map's effect grows in proportion to it. */
static void standardise(const orw_text_vectors *texts, const float *centre, double length, float *vectors) {
    const size_t width = (size_t)texts->width;
    for (size_t at = 0; at < (size_t)texts->count * width; at += width) {
        double square = 0;
        for (size_t k = 0; k < width; k++) {
            vectors[at + k] = texts->unit[at + k] - centre[k];
            square += (double)vectors[at + k] * (double)vectors[at + k];
        }
        for (size_t k = 0; k < width && square > 0; k++) vectors[at + k] *= (float)(length / sqrt(square));
    }
}

static void find_centre(const orw_text_vectors *texts, float *centre) {
    for (size_t k = 0; k < (size_t)texts->width; k++) {
        double sum = 0;
        for (size_t i = 0; i < (size_t)texts->count; i++) sum += (double)texts->unit[i * (size_t)texts->width + k];
        centre[k] = (float)(sum / texts->count);
    }
}

orw_status orw_network_give_texts(const orw_network *network, const float *values, const orw_text_vectors *texts,
                                  orw_network **given, float **given_values) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *description = NULL;
    ORW_CALL(orw_network_takes_texts(network));
    ORW_CALL(check_texts(network, texts));
    ORW_CALL(orw_dictionary_create(&description));
    ORW_CALL(orw_dictionary_add(description, network->description));
    if (network->architecture == &orw_unet) ORW_CALL(orw_dictionary_set(description, "class_cond", "true"));
    ORW_CALL(orw_dictionary_set(description, "num_classes", "%d", texts->count));
    ORW_CALL(orw_dictionary_set(description, "text_width", "%d", texts->width));
    ORW_CALL(orw_dictionary_set(description, "text_encoder", "%s", texts->encoder));
    int length;
    ORW_CALL(orw_dictionary_int(description, "text_length", texts->length, &length));
    ORW_CALL(orw_dictionary_set(description, "text_length", "%d", length));
    ORW_CALL(orw_network_remake(network, values, description, given, given_values));
    float *centre = numbers(*given, *given_values, ORW_TEXTS_CENTRE);
    if (!orw_network_has_texts(network)) find_centre(texts, centre);
    standardise(texts, centre, length, numbers(*given, *given_values, ORW_TEXTS_VECTORS));
    if (network->blend_until > 0)
        standardise(texts, centre, length, numbers(*given, *given_values, ORW_REFERENCE_PREFIX ORW_TEXTS_VECTORS));
    return ORW_OK;
}

static void fold(const orw_network *network, const float *values, const orw_parameter *table, float *plain_values) {
    const float *vectors = numbers(network, values, ORW_TEXTS_VECTORS), *map = numbers(network, values, ORW_TEXTS_MAP);
    const int labels = table->shape[0], row = table->shape[1];
    const int width = network->parameter[orw_network_find(network, ORW_TEXTS_VECTORS)].shape[1];
    orw_gemm(false, true, labels, row, width, 1, vectors, width, map, width, 0, orw_parameter_data(table, plain_values),
             row);
}

orw_status orw_network_fold_texts(const orw_network *network, const float *values, orw_network **plain,
                                  float **plain_values) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *description = NULL;
    if (!orw_network_has_texts(network)) return orw_error(ORW_ERR_INPUT, "a model without texts, expected one with");
    ORW_CALL(orw_dictionary_create(&description));
    ORW_CALL(orw_dictionary_add(description, network->description));
    static const char *const keys[] = {ORW_LABEL_KEYS};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) orw_dictionary_remove(description, keys[i]);
    ORW_CALL(orw_network_remake(network, values, description, plain, plain_values));
    const int first = orw_network_find(network, ORW_TEXTS_VECTORS); /* the table stands in its place */
    fold(network, values, &(*plain)->parameter[first], *plain_values);
    if (network->blend_until > 0)
        fold(network, network->parameter[network->reference_first].held,
             &(*plain)->parameter[(*plain)->reference_first + first], *plain_values);
    return ORW_OK;
}
