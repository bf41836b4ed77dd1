/* unet2d.h - diffusers' UNet2DModel as a list of layers. Private to src/model: unet2d_plan.c makes the list, unet2d.c
 * runs it. */
#ifndef ORW_MODEL_UNET2D_H
#define ORW_MODEL_UNET2D_H

#include "../schedule.h"

enum { MOST_LEVELS = 8, MOST_RESIDUALS = 8, MOST_LAYERS = 4 * MOST_LEVELS * (MOST_RESIDUALS + 1) + 4, ABSENT = -1 };

typedef enum layer_kind { CONVOLUTION, RESIDUAL, ATTENTION } layer_kind;
typedef enum size_change { KEEP_SIZE, HALVE, DOUBLE } size_change;

typedef struct layer {
    layer_kind kind;
    size_change change;
    bool joins; /* its input is joined by the newest skip connection */
    bool skips; /* its output is one */
    int groups, heads;
    float scale; /* of its output */
    /* numbers of weights, or ABSENT */
    int norm, conv, time, norm2, conv2, shortcut, qkv[3], out;
} layer;

typedef struct unet2d {
    orw_schedule schedule;
    int features, frequency_shift, groups, padding;
    bool cosines_first, centres, scale_shift;
    float eps;
    int time_in, time_out, norm_out, conv_out; /* numbers of weights */
    orw_labels labels;
    int layers;
    layer layer[MOST_LAYERS];
} unet2d;

/* The stages that a probe is shown: the input of the last convolution, and the velocity before any blend. */
#define UNET2D_FEATURES "features"
#define UNET2D_VELOCITY "velocity"

extern const char *const orw_unet2d_keys[];
orw_status orw_unet2d_build(orw_network *network, const orw_dictionary *given);
void orw_unet2d_destroy(void *plan);

/* Of x's shape, with value[i] throughout sample i. */
orw_tensor *orw_broadcast_samples(orw_tape *tape, const orw_tensor *x, const float *value);

#endif
