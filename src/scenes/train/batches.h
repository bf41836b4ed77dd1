/* batches.h - private: what the readers of scenes are trained and tested on: scenes, captions that are nearly
 * right, junk. All of it is a function of (seed, number), so that any rank can make any sample. */
#ifndef ORW_READER_SCENE_SOURCE_H
#define ORW_READER_SCENE_SOURCE_H

#include "fit/fit.h"
#include "scenes/reward_networks.h"

#define ORW_TEST_SCENES 0x80000000u /* numbers from here on are never trained on */

size_t orw_scene_numbers(const orw_scene_data *data); /* D = size * size * 3 of an image */
int orw_scene_data_kinds(const orw_scene_data *data); /* of objects: nouns, or colours of cubes */

/* Scene i, or one that shows `caption` (NULL: any), into x[D] in [-1, 1]. ORW_ERR_SYSTEM: no memory. */
orw_status orw_scene_make(const orw_scene_data *data, uint64_t seed, uint32_t i, const orw_caption *caption,
                          orw_scene *scene, float *x);

/* The scene as it is, on background i, into x[D]. */
orw_status orw_scene_show(const orw_scene_data *data, uint64_t seed, uint32_t i, const orw_scene *scene, float *x);

/* What is no scene any more: name, column of the detector's evaluation, what it is. The first four spoil the scene that
 * is in x, by a strength in [0, 1] at which nothing or all of it is lost; the others are made from scene i, with one
 * object or none, half spoilt, or with another behind. */
#define ORW_JUNK_LIST(_)                                                                                               \
    _(NOISE, junk_noise, "share taken for a scene: drowned in noise")                                                  \
    _(MOSAIC, junk_mosaic, "blocks of one colour")                                                                     \
    _(SHUFFLED, junk_shuffled, "small blocks in another order")                                                        \
    _(SCRAMBLED, junk_scrambled, "every pixel from somewhere near")                                                    \
    _(BLOTCHES, junk_blotches, "smooth or chequered colours")                                                          \
    _(GHOST, junk_ghost, "two scenes through each other")                                                              \
    _(HALF, junk_half, "one of the objects scrambled")                                                                 \
    _(LONELY, junk_lonely, "one object")                                                                               \
    _(EMPTY, junk_empty, "no object")
#define ORW_JUNK_NAME(name, column, help) ORW_JUNK_##name,
typedef enum orw_junk { ORW_JUNK_LIST(ORW_JUNK_NAME) ORW_JUNK_KINDS, ORW_JUNK_SPOILERS = ORW_JUNK_BLOTCHES } orw_junk;
/* x = (1 - strength) x + strength spoilt(x). */
orw_status orw_scene_spoil(const orw_scene_data *data, orw_junk kind, double strength, orw_stream *stream, float *x);
/* Junk made of scene i (of `caption`; NULL: any). */
orw_status orw_scene_junk(const orw_scene_data *data, uint64_t seed, uint32_t i, const orw_caption *caption,
                          orw_junk kind, orw_stream *stream, float *x);
/* Clean images x[D] are shown to readers with a little noise, more or less of it. */
void orw_image_jitter(size_t D, orw_stream *stream, float *x);

/* Captions that a scene of `caption` does not fulfil. */
typedef enum orw_mistake { ORW_SWAPPED_NOUNS, ORW_OTHER_RELATION, ORW_OTHER_NOUN, ORW_MISTAKES } orw_mistake;
orw_caption orw_caption_mistaken(const orw_caption *caption, orw_mistake mistake, int kinds, orw_stream *stream);
/* The same said the other way round, half of the time: "b right of a". */
orw_caption orw_caption_phrased(const orw_caption *caption, orw_stream *stream);

/* ---- what the trainers share ---- */

/* Keys copied from SECTION.* into the description of a network of `kind` with an image tower. */
orw_status orw_tower_describe(const orw_place *place, const char *section, const char *kind, int height, int width,
                              int channels, orw_dictionary *description);

/* A reader of scenes as it is fitted. What it is, its trainer says; the rest orw_scene_reader_fit fills in. */
typedef struct orw_scene_reader {
    const orw_place *place;
    const orw_scene_data *data;
    const char *section, *kind; /* of the configuration; of the network */
    orw_shard_loss loss;        /* with the reader as its context */
    const orw_column *columns;  /* of its evaluation; ends with a name that is NULL */
    /* The row of these, 0 at first, on scenes of its own. Rank 0. */
    orw_status (*test)(const struct orw_scene_reader *self, double *row);
    void (*tell)(const struct orw_scene_reader *self, const double *row); /* it, in the log */
    uint64_t seed;
    int kinds, batch;
    int together;    /* images that a shard must have at least, for losses that hold them against each other; 0: any */
    orw_field field; /* what is fitted */
    int64_t update;
} orw_scene_reader;
/* Fits it, or reads it back. Collective. */
orw_status orw_scene_reader_fit(orw_scene_reader *self, orw_model *model);

#endif
