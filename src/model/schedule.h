/* schedule.h - a diffusion model's noise schedule, and how it is asked for a velocity. Private to src/model. */
#ifndef ORW_MODEL_SCHEDULE_H
#define ORW_MODEL_SCHEDULE_H

#include "network.h"

typedef enum orw_prediction {
    ORW_PREDICTS_NOISE,
    ORW_PREDICTS_V,
    ORW_PREDICTS_IMAGE,
    ORW_PREDICTS_FLOW
} orw_prediction;

typedef struct orw_noise_schedule {
    orw_prediction prediction;
    bool learns_variance; /* which doubles the network's outputs */
    bool straight;        /* it was trained on the straight path, and takes t itself */
    int steps;
    double *log_ratio;  /* [steps], rising: ln(sigma / alpha) of x_k = alpha x1 + sigma noise; NULL: a flow */
    double least, most; /* t is kept within these */
} orw_schedule;

/* v(t, x) = keep x + gain network(input x, step). */
typedef struct orw_schedule_point {
    float step, input, keep, gain;
} orw_schedule_point;

#define ORW_SCHEDULE_KEYS                                                                                              \
    "num_train_timesteps", "beta_schedule", "beta_start", "beta_end", "prediction_type", "rescale_betas_zero_snr",     \
        "variance_type", "clip_sample", "shift"
/* Reads these keys, which mean what they do for diffusers' DDPMScheduler or FlowMatchEulerDiscreteScheduler. The caller
 * frees log_ratio. */
orw_status orw_schedule_describe(orw_network *network, const orw_dictionary *given, orw_schedule *schedule);
/* The key straight_prediction, noise or sample. */
orw_status orw_schedule_describe_straight(orw_network *network, const orw_dictionary *given, orw_schedule *schedule);
orw_schedule_point orw_schedule_at(const orw_schedule *schedule, double t);
/* v of a network with a schedule. `predict` gets the network's own input, with the step in place of t. */
orw_tensor *orw_schedule_velocity(const orw_pass *pass, const orw_input *in, orw_velocity_pass predict);

#endif
