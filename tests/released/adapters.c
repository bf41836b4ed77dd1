/* adapters.c - for make.sh: writes the smallest transformer, and adapters of it with an alpha that is not their rank.
 */
#include "store/store.h"

#include <stdlib.h>

static void must(orw_status status) {
    if (status == ORW_OK) return;
    fprintf(stderr, "%s\n", orw_error_text());
    exit(ORW_EXIT_ERROR);
}

/* Few different numbers, so that the files pack well. */
static float *pattern(const orw_network *network) {
    float *values = orw_network_values(network);
    for (size_t i = 0; i < orw_network_size(network); i++) values[i] = (float)(i % 7) / 8 - 0.25f;
    return values;
}

int main(void) {
    static const char *const keys[][2] = {
        {"kind", "mmdit"},   {"in_channels", "1"},         {"sample_size", "2"},
        {"num_layers", "1"}, {"num_attention_heads", "1"}, {"attention_head_dim", "4"}};
    orw_dictionary *description;
    orw_network *base, *adapted;
    float *values;
    char digest[17];
    must(orw_dictionary_create(&description));
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        must(orw_dictionary_set(description, keys[i][0], "%s", keys[i][1]));
    must(orw_network_create(description, &base));
    must(orw_model_save_small("transformer.h5", base, pattern(base), NULL));
    must(orw_model_load("transformer.h5", &base, &values, digest));
    must(orw_network_adapt(base, values, 2, 3, &adapted));
    must(orw_model_rest_on(adapted, "transformer.h5", digest, false));
    must(orw_model_save("adapters.h5", adapted, pattern(adapted), NULL));
    return 0;
}
