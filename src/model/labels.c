/* labels.c - what a U-Net adds to the embedding of time for a class label: a row of a table, or a linear map of a
 * text's vector. */
#include "orw/labels.h"
#include "network.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "orw/local.h"

static const char name_of_vectors[] = "texts.vectors", name_of_centre[] = "texts.centre", name_of_map[] = "texts.map";

/* ---------------------------------------------------------------- in a network ---------------------------------- */

orw_status orw_labels_add(orw_network *network, const orw_dictionary *given, const char *name, int width,
                          orw_labels *labels) {
    const char *encoder = orw_dictionary_get(given, "text_encoder");
    const int count = network->condition_values;
    int text_width, length;
    *labels = (orw_labels){-1, -1};
    if (!encoder && !orw_dictionary_get(given, "text_width")) {
        if (count) labels->table = orw_network_add_embedding(network, name, count, width);
        return ORW_OK;
    }
    if (!count || !encoder) return orw_error(ORW_ERR_INPUT, "text_width: expected with text_encoder and num_classes");
    ORW_CALL(orw_describe_int(network, given, "text_width", 0, 1, 1 << 16, &text_width));
    ORW_CALL(orw_describe_int(network, given, "text_length", 1, 1, 1000, &length));
    labels->table = orw_network_add_table(network, name_of_vectors, 2, (int[]){count, text_width});
    orw_network_add_table(network, name_of_centre, 1, &text_width);
    labels->map = orw_network_add_table(network, name_of_map, 2, (int[]){width, text_width});
    return orw_dictionary_set(network->description, "text_encoder", "%s", encoder);
}

orw_tensor *orw_pass_labels(const orw_pass *pass, const orw_labels *labels, const orw_input *in, orw_tensor *e) {
    if (labels->table < 0) return e;
    orw_pass reading = *pass;
    if (labels->map >= 0) reading.grads = NULL; /* texts are not learnt */
    orw_tensor *rows =
        orw_embedding(pass->tape, orw_pass_parameter(&reading, labels->table), in->conditions, in->x->shape[0]);
    if (labels->map >= 0) rows = orw_linear(pass->tape, rows, orw_pass_parameter(pass, labels->map), NULL);
    return orw_add(pass->tape, e, rows);
}

/* ---------------------------------------------------------------- from one network to another ------------------- */

bool orw_network_has_texts(const orw_network *network) {
    return orw_network_find(network, name_of_map) >= 0;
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

/* The described network, with the numbers of each parameter that `from` has under the same name and size. */
static orw_status remake(const orw_network *from, const float *values, const orw_dictionary *description,
                         orw_network **made, float **made_values) {
    ORW_CALL(orw_network_create(description, made));
    *made_values = orw_network_values(*made);
    if (!*made_values) {
        orw_network_destroy(made);
        return orw_error(ORW_ERR_SYSTEM, "no memory for a model of %zu parameters", from->size);
    }
    for (const orw_parameter *p = (*made)->parameter; p < (*made)->parameter + (*made)->parameters; p++) {
        const int i = orw_network_find(from, p->name);
        if (i >= 0 && from->parameter[i].count == p->count)
            orw_parameter_read(&from->parameter[i], values, 0, p->count, *made_values + p->offset);
    }
    return ORW_OK;
}

static orw_status check_texts(const orw_network *network, const orw_text_vectors *texts) {
    const size_t width = (size_t)texts->width;
    if (orw_network_has_texts(network)) {
        const char *encoder = orw_dictionary_get(network->description, "text_encoder");
        const int known = network->parameter[orw_network_find(network, name_of_centre)].shape[0];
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
    ORW_CALL(remake(network, values, description, given, given_values));
    float *centre = numbers(*given, *given_values, name_of_centre);
    if (!orw_network_has_texts(network)) find_centre(texts, centre);
    standardise(texts, centre, length, numbers(*given, *given_values, name_of_vectors));
    return ORW_OK;
}

orw_status orw_network_fold_texts(const orw_network *network, const float *values, orw_network **plain,
                                  float **plain_values) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *description = NULL;
    if (!orw_network_has_texts(network)) return orw_error(ORW_ERR_INPUT, "a model without texts, expected one with");
    ORW_CALL(orw_dictionary_create(&description));
    ORW_CALL(orw_dictionary_add(description, network->description));
    static const char *const keys[] = {ORW_LABEL_KEYS};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) orw_dictionary_remove(description, keys[i]);
    ORW_CALL(remake(network, values, description, plain, plain_values));
    const int first = orw_network_find(network, name_of_vectors); /* the table stands in its place */
    const orw_parameter *table = &(*plain)->parameter[first];
    const float *vectors = numbers(network, values, name_of_vectors), *map = numbers(network, values, name_of_map);
    const size_t rows = (size_t)table->shape[1], width = (size_t)network->parameter[first].shape[1];
    for (size_t at = 0; at < table->count; at++) {
        double sum = 0;
        for (size_t k = 0; k < width; k++)
            sum += (double)vectors[at / rows * width + k] * (double)map[at % rows * width + k];
        (*plain_values)[table->offset + at] = (float)sum;
    }
    return ORW_OK;
}
