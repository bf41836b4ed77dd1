/* latent.c - a flow in latents and what makes images of them: the autoencoder that it carries, or a decoder beside it.
 *
 * The autoencoder's parameters are frozen parameters of the flow. So they are in its files and its digest and in no
 * checkpoint, and v, v_old and v_ref share them. Frozen numbers are aligned as those of a flat vector are: taken
 * together, they are the autoencoder's own vector. */
#include <stdio.h>
#include <string.h>

#include "autoencoder.h"
#include "base/local.h"

/* ---------------------------------------------------------------- carried by a flow ----------------------------- */

orw_status orw_autoencoder_describe_in(const orw_network *autoencoder, orw_dictionary *description) {
    for (int i = 0; i < orw_dictionary_size(autoencoder->description); i++) {
        const char *key, *value;
        orw_dictionary_at(autoencoder->description, i, &key, &value);
        ORW_CALL(orw_dictionary_set(description, ORW_FORMAT(ORW_AUTOENCODER_PREFIX "%s", key), "%s", value));
    }
    return ORW_OK;
}

orw_decoder orw_network_autoencoder(const orw_network *network, float *values) {
    if (network && network->architecture == &orw_autoencoder) return (orw_decoder){network, values};
    if (!network || !network->autoencoder) return (orw_decoder){NULL, NULL};
    return (orw_decoder){network->autoencoder, network->parameter[network->autoencoder_first].held};
}

const orw_columns *orw_network_columns(const orw_network *network) {
    return network ? network->columns : NULL;
}

bool orw_same_autoencoder(orw_decoder a, orw_decoder b) {
    if (!a.network || !b.network) return a.network == b.network;
    if (a.network->size != b.network->size || a.network->height != b.network->height) return false;
    return memcmp(a.values, b.values, a.network->size * sizeof *a.values) == 0;
}

/* ---------------------------------------------------------------- images of latents ----------------------------- */

orw_status orw_decoder_fits(orw_decoder decoder, const orw_network *flow) {
    if (flow->autoencoder || flow->columns || flow->decoded[0])
        return orw_error(ORW_ERR_INPUT, "found a decoder for a model that has its own, expected none");
    if (!orw_decoder_factor(decoder.network))
        return orw_error(ORW_ERR_INPUT, "holds a %s, expected a decoder (vae_decoder)",
                         orw_network_kind(decoder.network));
    if (decoder.network->channels == flow->channels) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "a decoder of %d channels, but the model makes %d", decoder.network->channels,
                     flow->channels);
}

void orw_decoded_shape(orw_decoder decoder, const orw_network *flow, int *height, int *width, int *channels) {
    const int factor = decoder.network ? orw_decoder_factor(decoder.network) : 0;
    orw_network_shape(decoder.network && !factor ? decoder.network : flow, height, width, channels);
    if (flow->columns) *channels = flow->columns->count;
    if (flow->decoded[0]) *height = flow->decoded[0], *width = flow->decoded[1], *channels = flow->decoded[2];
    if (!factor) return;
    *height *= factor;
    *width *= factor;
    *channels = decoder.network->outputs;
}

void orw_network_image_shape(const orw_network *network, int *height, int *width, int *channels) {
    orw_decoded_shape((orw_decoder){network->autoencoder, NULL}, network, height, width, channels);
}

orw_status orw_decode(orw_decoder decoder, const orw_network *flow, orw_tape *tape, int count, const float *latents,
                      float *images) {
    enum { PIECE = 64 }; /* images whose activations are held at once */
    int height, width, channels;
    if (flow->decoded[0]) return orw_torch_decode(flow, count, latents, images);
    if (flow->columns) {
        orw_columns_restore(flow->columns, count, latents, images);
        return ORW_OK;
    }
    orw_decoded_shape(decoder, flow, &height, &width, &channels);
    const size_t D = (size_t)flow->height * (size_t)flow->width * (size_t)flow->channels;
    const size_t pixels = (size_t)height * (size_t)width * (size_t)channels;
    const int piece = orw_decoder_factor(decoder.network) ? 1 : PIECE;
    for (int i = 0; i < count; i += piece, latents += (size_t)piece * D, images += (size_t)piece * pixels)
        ORW_CALL(piece == 1
                     ? orw_decoder_image(decoder.network, decoder.values, flow->height, flow->width, latents, images)
                     : orw_autoencoder_decode(decoder.network, decoder.values, tape,
                                              count - i < piece ? count - i : piece, latents, images));
    return ORW_OK;
}
