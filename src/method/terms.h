/* terms.h - what orw_terms is made of: the loop fills it in, a method's loss reads it through method/method.h. */
#ifndef ORW_METHOD_TERMS_H
#define ORW_METHOD_TERMS_H

#include "method.h"
#include "reward/reward.h"

/* Points of the path, `image.count` of them: what v_old sees there, and the samples that led to them. Borrowed. */
typedef struct orw_seen {
    orw_scored image;                  /* x_t + (1 - t) v_old, as the flow draws it */
    const float *t, *weight, *present; /* [count]; present NULL: all are */
} orw_seen;

/* The local control variate: `at` gives b[count] of the points, and adds what they teach to `report`. */
typedef struct orw_local_baseline {
    orw_status (*at)(const void *context, const orw_seen *seen, float *b, float *report);
    const void *context;
} orw_local_baseline;

struct orw_terms {
    orw_tape *tape, *side; /* `side` runs v_old and v_ref without recording */
    const orw_network *network;
    float *values, *behaviour, *reference, *gradient; /* behaviour == reference: it has not moved */
    int count;
    size_t D;
    float *t, *xt, *u;                         /* [count], [count,D], [count,D] */
    float *gain, *deviation, *log_probability; /* [count] of a rollout's step; NULL on the path */
    const int *conditions;
    int condition_width;
    bool coupled;             /* noise and samples are paired by optimal transport (finetune.coupling) */
    double guidance;          /* of the samples, and so of v, v_old and v_ref */
    const orw_solver *solver; /* whose clipping they have likewise; NULL: none */
    const orw_time_law *time;
    double most_gain;  /* finetune.gain; 0: t has no weight */
    double projection; /* finetune.projection */
    float *damping;    /* [count], of a diffusion model: all four velocities are times this; else NULL */
    orw_point point;
    int groups, group;                  /* how samples of one prompt are compared (orw_leader); group 0: not */
    const orw_rollout *rollout;         /* of these samples; NULL: none is kept */
    int *chosen;                        /* [count], with a rollout: the step of each that was drawn */
    float *within;                      /* [count], likewise: how far into it, 0 to 1, for `own` */
    orw_terms *own;                     /* at these times of their rollouts, where the point is not a step */
    const float *weight, *present;      /* present NULL: all are */
    const float *common_weight;         /* [count], b of the control variate, the same wherever a sample is looked at */
    orw_local_baseline baseline;        /* or as it is at each point, where its `at` is not NULL */
    int first;                          /* global index of the first sample */
    float *taken_out;                   /* [count], b, once asked for */
    const float *known_old, *known_ref; /* [count,D] of these very points, from another rank; NULL: not known */
    float *report;
    orw_tensor *v_tensor, *u_tensor, *v_old_tensor, *v_ref_tensor;
};

/* The training points of `count` samples x1 with global indices `first`.. at update `update`: fresh t and x0, or a step
 * of the rollout, as `point` says. Samples that are compared share their random numbers. False: out of memory (sticky
 * in the tape). */
bool orw_terms_draw(orw_terms *terms, uint64_t seed, int64_t update, int first, const float *x1,
                    const orw_rollout *rollout);
/* After drawing: the blamed ones have weight 0 and finite inputs. False: out of memory (sticky in the tape). */
bool orw_terms_leave_out(orw_terms *terms, const uint8_t *blamed);

#endif
