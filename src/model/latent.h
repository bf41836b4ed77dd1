/* latent.h - flows in latents: the small variational autoencoder, and images of latents by any decoder.
 *
 * A flow that was pre-trained on an autoencoder's latents carries that autoencoder, in memory and in its files. A
 * Stable Diffusion 3 has its decoder (kind vae_decoder) in a file beside it. A flow of a table's rows carries its
 * columns, and needs no decoder: its images are rows in the user's units, 1 x 1 x columns. Nothing here is collective.
 */
#ifndef ORW_MODEL_LATENT_H
#define ORW_MODEL_LATENT_H

#include "model.h"
#include "table/tabular.h"

/* ---------------------------------------------------------------- images of latents ----------------------------- */

/* An autoencoder or a vae_decoder, with its values; borrowed. network NULL: none, samples are images. */
typedef struct orw_decoder {
    const orw_network *network;
    float *values;
} orw_decoder;

/* The autoencoder that a flow carries, if any; of an autoencoder, itself with these values. */
orw_decoder orw_network_autoencoder(const orw_network *network, float *values);
const orw_columns *orw_network_columns(const orw_network *network); /* NULL: it is no flow of rows */
/* May a decoder from another file go with this flow? The text of ORW_ERR_INPUT is to follow the file's name. */
orw_status orw_decoder_fits(orw_decoder decoder, const orw_network *flow);
/* The shape of the flow's samples as images: by this decoder; by its own autoencoder, if any. */
void orw_decoded_shape(orw_decoder decoder, const orw_network *flow, int *height, int *width, int *channels);
void orw_network_image_shape(const orw_network *network, int *height, int *width, int *channels);
/* images[count, H*W*C] of the flow's latents[count, D]. An image depends on its own latent alone. The tape is used
 * without recording. */
orw_status orw_decode(orw_decoder decoder, const orw_network *flow, orw_tape *tape, int count, const float *latents,
                      float *images);

/* ---------------------------------------------------------------- networks of kind autoencoder ------------------ */

/* A latent's shape; of a vector 1, 1, D. */
void orw_autoencoder_latent(const orw_network *network, int *height, int *width, int *channels);
/* Standardised latents[count, ..] of images[count, H*W*C]: the encoder's means. The tape is used without recording. */
orw_status orw_autoencoder_encode(const orw_network *network, float *values, orw_tape *tape, int count,
                                  const float *images, float *latents);
/* Where mean[channels] and scale[channels], by which latents are standardised, stand among the values. */
void orw_autoencoder_standard(const orw_network *network, float *values, float **mean, float **scale);
/* For training, with latents that are not standardised. Of x[B,H,W,C]: [B,h,w,2c], the means and then the logarithms of
 * the variances. Of z[B,h,w,c]: [B,H,W,C], whose tanh is the image. */
orw_tensor *orw_autoencoder_moments(const orw_network *network, orw_tape *tape, float *values, float *grads,
                                    orw_tensor *x);
orw_tensor *orw_autoencoder_outputs(const orw_network *network, orw_tape *tape, float *values, float *grads,
                                    orw_tensor *z);
/* Adds to the description of a flow that it carries such an autoencoder. The values are copied once the flow is made.
 */
orw_status orw_autoencoder_describe_in(const orw_network *autoencoder, orw_dictionary *description);
bool orw_same_autoencoder(orw_decoder a, orw_decoder b); /* equal values, or both none */

#endif
