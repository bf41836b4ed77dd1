/* autoencoder.h - private: what latent.c needs of autoencoder.c. */
#ifndef ORW_MODEL_VAE_AUTOENCODER_H
#define ORW_MODEL_VAE_AUTOENCODER_H

#include "../network.h"
#include "model/latent.h"

/* images[count, H*W*C] of standardised latents[count, ..]. */
orw_status orw_autoencoder_decode(const orw_network *network, float *values, orw_tape *tape, int count,
                                  const float *latents, float *images);

#endif
