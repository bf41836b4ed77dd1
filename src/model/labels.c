/* labels.c - what a U-Net adds to the embedding of time for a class label: a row of a table, or a linear map of a
 * text's vector. */
#include "network.h"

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
    labels->table = orw_network_add_table(network, ORW_TEXTS_VECTORS, 2, (int[]){count, text_width});
    orw_network_add_table(network, ORW_TEXTS_CENTRE, 1, &text_width);
    labels->map = orw_network_add_table(network, ORW_TEXTS_MAP, 2, (int[]){width, text_width});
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
