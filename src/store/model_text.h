/* model_text.h - what kind of text a model file reads, without reading its weights. */
#ifndef ORW_STORE_MODEL_TEXT_H
#define ORW_STORE_MODEL_TEXT_H

typedef enum orw_text_input {
    ORW_READS_NO_TEXT,  /* also of whatever is no model file */
    ORW_READS_CAPTIONS, /* in the vocabulary of scenes/scenes.h */
    ORW_READS_ENCODED   /* a Stable Diffusion 3 takes what its text encoders make of a prompt */
} orw_text_input;

/* `name` may be a path. */
orw_text_input orw_model_text_input(const char *name);

#endif
