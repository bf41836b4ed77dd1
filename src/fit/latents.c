/* latents.c - a data set as the standardised latents of an autoencoder. */
#include "latents.h"

#include <stdlib.h>

#include "base/local.h"

enum { PIECE = 64 }; /* images that are encoded at once */

orw_status orw_latents_encode(orw_latents *latents, const orw_dataset *data, int count, bool mirrored) {
    const orw_decoder autoencoder = latents->autoencoder;
    const orw_space space = orw_space_resolve((orw_space){.data = data, .decoder = autoencoder});
    const size_t pixels = (size_t)data->height * (size_t)data->width * (size_t)data->channels;
    const int all = mirrored ? 2 * count : count;
    int height, width, channels;
    orw_autoencoder_latent(autoencoder.network, &height, &width, &channels);
    latents->D = (size_t)height * (size_t)width * (size_t)channels;
    latents->count = count;
    ORW_CALL(orw_memory_check((size_t)all * latents->D * sizeof(float), "the latents of the data"));
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_free) float *x = malloc(PIECE * pixels * sizeof *x);
    latents->z = malloc((size_t)all * latents->D * sizeof *latents->z);
    if (!x || !latents->z) return orw_error(ORW_ERR_SYSTEM, "no memory for the latents of %d images", all);
    ORW_CALL(orw_tape_create(&tape));
    for (int first = 0, some; first < all; first += some) {
        some = all - first < PIECE ? all - first : PIECE;
        for (int i = first; i < first + some; i++)
            orw_dataset_image(data, orw_dataset_spread(data, i % count, count), i >= count,
                              x + (size_t)(i - first) * pixels);
        ORW_CALL(space.kind->encode(&space, tape, some, x, latents->z + (size_t)first * latents->D));
    }
    return ORW_OK;
}

const float *orw_latents_at(const orw_latents *latents, int image, bool mirrored) {
    return latents->z + ((size_t)image + (mirrored ? (size_t)latents->count : 0)) * latents->D;
}

void orw_latents_clear(orw_latents *latents) {
    free(latents->z);
    latents->z = NULL;
}

orw_status orw_latents_check(const orw_latents *latents, const char *key, const orw_network *flow) {
    const orw_decoder own = orw_network_autoencoder(flow, NULL), here = latents->autoencoder;
    if (own.network && !here.network)
        return orw_error(ORW_ERR_INPUT,
                         "%s: found a flow in latents, expected one in pixels, or autoencoder.init to "
                         "name it too",
                         key);
    if (!own.network && here.network)
        return orw_error(ORW_ERR_INPUT, "%s: found a flow in pixels, expected one in latents, or no [autoencoder]",
                         key);
    if (!here.values || orw_same_autoencoder(own, here)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: found a flow in the latents of another autoencoder, expected "
                     "autoencoder.init to name this flow",
                     key);
}
