/* latents.h - private: a data set as the standardised latents of an autoencoder. Nothing here is collective. */
#ifndef ORW_FIT_LATENTS_H
#define ORW_FIT_LATENTS_H

#include "space/space.h"

typedef struct orw_latents {
    orw_decoder autoencoder; /* network NULL: none; values NULL: it is not trained yet */
    size_t D;                /* numbers of one */
    int count;
    float *z; /* [count, D], and as many of the mirrored images where they were asked for */
} orw_latents;

/* Of `count` images, evenly spread over the data set. */
orw_status orw_latents_encode(orw_latents *latents, const orw_dataset *data, int count, bool mirrored);
const float *orw_latents_at(const orw_latents *latents, int image, bool mirrored);
void orw_latents_clear(orw_latents *latents);
/* Does the flow that `key` names live in these latents, or in pixels where there are none? */
orw_status orw_latents_check(const orw_latents *latents, const char *key, const orw_network *flow);

#endif
