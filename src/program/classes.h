/* classes.h - images of any kind or none, and a base model that may take a class or a caption. */
#ifndef ORW_PROGRAM_CLASSES_H
#define ORW_PROGRAM_CLASSES_H

#include "experiment.h"

typedef struct orw_classes {
    /* What a model that takes a class is asked for: a label or, where the images have captions, a different one of
     * these. */
    int classes;        /* 0: none */
    int taken;          /* for how many the model has room */
    int shown;          /* how many of them the training images show; without images all */
    int *every;         /* [shown], in ascending order */
    const char **texts; /* [classes], the captions, or the labels' names; NULL: nothing is asked, or nobody knows */
    char *names;        /* what `texts` points into where those are numbers or prompts; else NULL */
    int *tokens;    /* [classes, ORW_CAPTION_TOKENS] of a model of scenes, whose prompts are the classes; else NULL */
    char name[128]; /* of the data or of the base model, for messages */
} orw_classes;
void orw_classes_clear(orw_classes *own);
/* The `load` of an experiment whose `own` is an orw_classes. It sets `pretrain`: samples are drawn and scored under
 * each class in turn, where the model takes one. */
orw_status orw_classes_load(orw_experiment *self);

#endif
