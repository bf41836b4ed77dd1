/* diffusion.h - diffusion models as flows. Their network predicts the noise, the image or diffusers' v; the velocity on
 * the straight path is a(t) x + b(t) times that prediction (docs/models.md). Not collective. */
#ifndef ORW_MODEL_DIFFUSION_H
#define ORW_MODEL_DIFFUSION_H

#include "model.h"

/* Notes in the description of a unet2d: the texts of the scheduler_config.json and model_index.json that it came with.
 * They pass to every model that is made of it, and are no part of its digest. */
#define ORW_NOTE_SCHEDULER "about.scheduler"
#define ORW_NOTE_PIPELINE  "about.pipeline"

/* Is it a unet2d, whatever it predicts? */
bool orw_network_is_diffusion(const orw_network *network);
/* Does it predict something else than the velocity, or take a step in place of t? */
bool orw_network_has_schedule(const orw_network *network);
/* min(1, most / |b(t)|): an error of v times this is at most `most` times the error of what the network predicts. Its
 * square is the weight of t in a loss. 1 for networks that predict the velocity itself. */
float orw_diffusion_damping(const orw_network *network, double most, float t);
#define ORW_DIFFUSION_GAIN 4 /* `most`, where no key says it */
/* Where no step of a solver says otherwise, v is not asked for before this t: 1/24 for a network that predicts noise,
 * whose error counts 1 / t times; else 0. */
double orw_diffusion_earliest(const orw_network *network);

/* x[B,...] with sample i times factor[i]. */
orw_tensor *orw_scale_samples(orw_tape *tape, orw_tensor *x, const float *factor);

#endif
