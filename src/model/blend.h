/* blend.h - a fine-tuned diffusion model that follows its reference near noise:
 *
 *     v = v_ref + g(t) (v_net - v_ref),    g = min(1, t / until)^2.
 *
 * A network that predicts noise has its errors magnified by 1 / t, and those of the optimiser would tint every sample.
 * The reference's weights are frozen parameters of the blended network, so one file has all that sampling needs.
 * Nothing here is collective. */
#ifndef ORW_MODEL_BLEND_H
#define ORW_MODEL_BLEND_H

#include "model.h"

/* `network`, a diffusion model that is not blended, blended with reference[P]. It takes the same flat vectors, and
 * borrows `reference` and the frozen parameters of `network`. Given `reference` itself as values, it needs one pass. */
orw_status orw_network_blend(const orw_network *network, float *reference, double until, orw_network **blended);
double orw_network_blend_until(const orw_network *network); /* 0: it is not blended */

/* Samples of a blended network, x[count, D], and their labels[count] if it takes any. */
typedef struct orw_blend_samples {
    int count;
    const float *x;
    const int *labels;
} orw_blend_samples;
/* One plain network that follows the blended one on the paths to these samples, as closely as a change of its last
 * layer allows. `jobs`: as for orw_workers_run. The caller destroys and frees the results. */
orw_status orw_network_unblend(const orw_network *blended, float *values, const orw_blend_samples *samples, int jobs,
                               orw_network **plain, float **plain_values);
/* ORW_ERR_INPUT, about `path`, for a blended network: other programs cannot run one. */
orw_status orw_network_check_exportable(const orw_network *network, const char *path);

#endif
