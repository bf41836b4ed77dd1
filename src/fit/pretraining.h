/* pretraining.h - private: what pre-training (pretrain.c, start.c) shares with distillation (distil.c). */
#ifndef ORW_FIT_PRETRAINING_H
#define ORW_FIT_PRETRAINING_H

#include "flow_matching.h"
#include "latents.h"

#define ORW_KEY_START   "pretrain.start"
#define ORW_KEY_TEACHER "pretrain.teacher"
#define ORW_KEY_GUIDE   "pretrain.guide"

/* What the samples are like, as images. */
typedef struct orw_sample_shape {
    int height, width, channels, condition_width;
} orw_sample_shape;

typedef struct orw_pretraining {
    const orw_config *config;
    const orw_dataset *data; /* where the samples come from: one of the two */
    const orw_generator *generator;
    orw_sample_shape shape;
    orw_space space;     /* of the data */
    float *sample;       /* room for one before it is encoded */
    orw_latents latents; /* of the data, where there is an autoencoder */
    orw_flow_law law;
    orw_field field;
    orw_order order; /* of the data set */
    uint64_t seed;
    double dropout; /* share of the samples that lose their condition */
    bool flip;
    orw_mode mode;
    int64_t update;
    orw_teacher *teacher; /* NULL: none */
} orw_pretraining;

/* orw_fit_or_load, from random weights or from pretrain.start. Collective. */
orw_status orw_pretraining_begin(const orw_fit *fit, const orw_fit_recipe *recipe, orw_model *model);
/* Of the model that `key` names: is it a flow for these samples; is it another file than the result; is its way of
 * training one that the settings can go with? */
orw_status orw_pretraining_check_shape(const orw_sample_shape *shape, const char *key, const char *path,
                                       const orw_network *network);
orw_status orw_pretraining_check_elsewhere(const orw_place *place, const char *key, const char *path);
orw_status orw_pretraining_check_origin(const orw_pretraining *self, const char *path, bool conditional);
orw_status orw_pretraining_check_guidance(const orw_pretraining *self, double dropout);
void orw_pretraining_check_coupling(const orw_pretraining *self, bool optimal); /* warns */
int orw_conditions_known(const orw_network *network);                           /* classes or words; 0: it takes none */

/* orw_pretraining_begin with pretrain.teacher. Collective. */
orw_status orw_distil(const orw_fit *untaught, const orw_fit_recipe *recipe, orw_model *model);
orw_status orw_distil_check_keys(const orw_pretraining *self);
orw_status orw_distil_check_student(const orw_pretraining *self, const orw_network *student);

#endif
