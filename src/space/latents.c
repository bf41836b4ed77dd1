/* latents.c - images or arrays that are decoded from a flow's vectors, by its own decoder or a large pre-trained one.
 */
#include "kinds.h"
#include "model/torch.h"

static bool matches(const orw_space *space) {
    return space->decoder.network || orw_torch_has_decoder(space->flow);
}

static bool matches_large(const orw_space *space) {
    return matches(space) && space->flow &&
           space->decoder.network != orw_network_autoencoder(space->flow, NULL).network;
}

static bool matches_arrays(const orw_space *space) {
    return orw_torch_has_decoder(space->flow) && orw_space_arrays.matches(space);
}

/* A residual MLP for vectors, else a U-Net. */
static orw_status describe_flow(const orw_space *space, const orw_config *config, orw_dictionary *description) {
    int height, width, channels;
    orw_autoencoder_latent(space->decoder.network, &height, &width, &channels);
    ORW_CALL(orw_autoencoder_describe_in(space->decoder.network, description));
    if (height * width == 1) return orw_resmlp_describe(config, channels, description);
    ORW_CALL(orw_model_describe(config, height, width, channels, description));
    if (*orw_config_raw(config, "model.multipliers")) return ORW_OK;
    /* TorchCFM's lists are for whole images. */
    return orw_dictionary_set(description, "channel_mult", height % 2 || width % 2 ? "2" : "2,2");
}

static orw_status encode(const orw_space *space, orw_tape *tape, int count, const float *samples, float *x) {
    return orw_autoencoder_encode(space->decoder.network, space->decoder.values, tape, count, samples, x);
}

static orw_status decode(const orw_space *space, orw_tape *tape, int count, const float *x, float *samples) {
    return orw_decode(space->decoder, space->flow, tape, count, x, samples);
}

const orw_space_kind orw_space_latents = {.name = "latents",
                                          .measures_decoded = true,
                                          .matches = matches,
                                          .describe_flow = describe_flow,
                                          .encode = encode,
                                          .decode = decode,
                                          .quantise = orw_pixels_quantise,
                                          ORW_STORED_AS_IMAGES};

const orw_space_kind orw_space_decoded_arrays = {
    .name = "arrays", .measures_decoded = true, .matches = matches_arrays, .decode = decode, ORW_STORED_AS_ARRAYS};

/* Such flows are imported and never pre-trained, so nothing is encoded. */
const orw_space_kind orw_space_large_latents = {
    .name = "latents", .decodes_locally = true, .matches = matches_large, .decode = decode, ORW_STORED_AS_IMAGES};
