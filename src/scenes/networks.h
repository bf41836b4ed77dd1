/* networks.h - the networks for scenes: the text-to-image flow, the detector and the dual encoder. Not collective. */
#ifndef ORW_SCENES_NETWORKS_H
#define ORW_SCENES_NETWORKS_H

#include "model/model.h"
#include "scenes.h"

/* Keys and description of the text-to-image network (scene_net), conditioned on captions of `tokens` numbers of a
 * vocabulary. */
extern const orw_option orw_scene_net_options[];
orw_status orw_scene_net_describe(const orw_config *config, int height, int width, int channels, int vocabulary,
                                  int tokens, orw_dictionary *description);

int orw_detector_width(const orw_network *network);       /* of its features; 0: no detector */
bool orw_detector_of_cubes(const orw_network *network);   /* it reads coloured cubes, not nouns */
bool orw_dual_encoder_denies(const orw_network *network); /* it knows the denials of captions, orw_class_deny */
int orw_dual_encoder_width(const orw_network *network);   /* of its embeddings; 0: no dual encoder */
/* The towers of a dual encoder, for its training: unit vectors [B,features] of images x[B,H,W,C] and of captions
 * conditions[count, condition width]. Its forward pass gives the cosine of image and caption [B,1]. */
orw_tensor *orw_dual_encoder_images(const orw_network *network, orw_tape *tape, float *values, float *grads,
                                    orw_tensor *x);
orw_tensor *orw_dual_encoder_texts(const orw_network *network, orw_tape *tape, float *values, float *grads,
                                   const int *conditions, int count);
/* What is put into a softmax: the cosines of images[A,features] and texts[B,features], [A,B], times 5 e^temperature,
 * which is trained. */
orw_tensor *orw_dual_encoder_similarity(const orw_network *network, orw_tape *tape, float *values, float *grads,
                                        orw_tensor *images, orw_tensor *texts);

/* What there is to see in a scene of two objects, nouns or cubes: along the axis, `first` is left of or above `second`.
 */
enum { ORW_HORIZONTAL, ORW_VERTICAL, ORW_NO_SCENE, ORW_AXES };
typedef struct orw_reading {
    int axis, first, second; /* kinds of objects (orw_caption_kind); ORW_NO_SCENE, kinds, kinds: no scene */
} orw_reading;
orw_reading orw_reading_of(const orw_caption *caption); /* of two objects in a relation */
/* A detector of so many kinds has so many outputs: logits of axis, first and second kind. Of x[count, H*W*C] it says
 * p[count, outputs], the probabilities of each, and said[count], the most probable ones; both may be NULL. */
int orw_detector_outputs(int kinds);
int orw_detector_kinds(const orw_network *detector);
orw_status orw_detector_read(const orw_network *detector, float *values, orw_tape *tape, int count, const float *x,
                             float *p, orw_reading *said);
/* The same held against captions of two nouns (or, if it is a detector of those, cubes) in a relation,
 * conditions[count, ORW_CAPTION_TOKENS]: probability[count] that axis and both objects are the caption's, the product
 * of three; right[count]: 1 where they are the detector's first choice, else 0; objects[count]: 1 where its first
 * choice is a scene of both objects, wherever they stand. Each may be NULL. */
orw_status orw_detect(const orw_network *detector, float *values, orw_tape *tape, int count, const float *x,
                      const int *conditions, float *probability, float *right, float *objects);

#endif
