/* blend_policy.c - from a base model to the blended network that is fine-tuned, and questions about it. */
#include "model/blend.h"

#include "../network.h"
#include "base/local.h"

double orw_network_blend_until(const orw_network *network) {
    return network->blend_until;
}

orw_status orw_network_blend(const orw_network *network, float *reference, double until, orw_network **blended) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *description = NULL;
    ORW_CALL(orw_dictionary_create(&description));
    ORW_CALL(orw_dictionary_add(description, network->description));
    ORW_CALL(orw_dictionary_set(description, ORW_BLEND_KEY, "%.9g", until));
    ORW_CALL(orw_network_create_stored(description, ORW_F32, blended));
    /* The frozen parameters repeat the whole table of `network`: the reference, then any autoencoder. */
    orw_parameter *frozen = (*blended)->parameter + (*blended)->reference_first;
    for (int i = 0; i < network->parameters; i++)
        frozen[i].held = orw_parameter_data(&network->parameter[i], reference);
    orw_network_round(*blended, network->precision);
    return ORW_OK;
}

orw_status orw_network_check_exportable(const orw_network *network, const char *path) {
    if (network->blend_until == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: this policy blends two networks before t = %g, and diffusers runs only one; expected a "
                     "plain network, as `orw export-weights` makes of it",
                     path, network->blend_until);
}
