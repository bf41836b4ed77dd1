/* tower.h - one transformer over the patches of an image or the tokens of a text. Private to src/encoder. */
#ifndef ORW_ENCODER_TOWER_H
#define ORW_ENCODER_TOWER_H

#include "data/resize.h"
#include "encoder.h"
#include "store/pretrained.h"
#include "tensor/frozen.h"

enum { ORW_TOWER_LAYERS = 128, ORW_TOWER_SIDE = 4096, ORW_TOWER_ROOT = 80, ORW_TOWER_LARGEST_TOKEN = -1 };

/* What processor_config.json or preprocessor_config.json says. */
typedef struct orw_processor {
    orw_filter filter;
    int shortest;                      /* what the shorter side is resized to; 0: both sides, to the next two */
    int resized_height, resized_width; /* with `shortest`, the least that they can be */
    int height, width;                 /* of the middle, which the tower sees */
    float rescale, mean[3], deviation[3];
} orw_processor;

/* What config.json says, and the names of the tensors. */
typedef struct orw_tower_plan {
    orw_encoder_kind kind;
    bool reads;  /* texts, not images */
    bool paired; /* the model has both towers, and so a similarity */
    int width, inner, layers, heads, tokens, outputs;
    orw_activation activation;
    float eps;
    bool qkv_bias, gated;
    int vocabulary, end; /* of texts; the token at which CLIP pools, or ORW_TOWER_LARGEST_TOKEN */
    int patch, grid;     /* of images: pixels along a patch, patches along the square that has positions */
    int registers;       /* tokens without a position behind the class token */
    bool antialiases;    /* its positions, where they are fitted to another grid */
    bool projects;       /* CLIP's pooled token, to `outputs` */
    char root[ORW_TOWER_ROOT], model[ORW_TOWER_ROOT]; /* how names begin: the tower's, and those beside the towers */
    orw_processor processor;
} orw_tower_plan;

/* Norms are [2,D], as orw_frozen_norm takes them. */
typedef struct orw_tower_layer {
    const float *attention_norm, *mlp_norm;
    orw_frozen qkv, out, up, gate, down;
} orw_tower_layer;

/* What the process that reads the weights learns, kept with them for the others. */
typedef struct orw_tower_facts {
    uint64_t digest;
    float scale, bias;
} orw_tower_facts;

/* What a kind has not is NULL, or has no outputs. */
typedef struct orw_tower {
    orw_tower_plan plan;
    orw_type precision; /* of its products */
    const orw_tower_facts *facts;
    const float *words, *class_token, *positions; /* [vocabulary,D], [1 + registers,D], [T,D] */
    const float *first_norm, *last_norm;
    orw_frozen patches, projection;
    orw_tower_layer layer[ORW_TOWER_LAYERS];
    const float *probe; /* [D]: SigLIP pools an image by one more layer, in which this alone asks */
    orw_frozen probe_query;
    orw_tower_layer pooling; /* its qkv makes keys and values */
} orw_tower;

orw_status orw_tower_plan_read(const char *folder, bool reads, orw_tower_plan *plan);
/* Completes the plan by what the file holds: a tower may be saved alone, or inside a classifier or a wrapper. */
orw_status orw_tower_locate(const orw_safetensors *file, orw_tower_plan *plan);

/* In bytes: a tower's numbers, and what each process needs beside them to read them or to compute. */
typedef struct orw_tower_size {
    size_t kept, passing;
} orw_tower_size;
/* Holds names and shapes in the file against tower->plan; reads no numbers. */
orw_status orw_tower_measure(orw_tower *tower, const orw_safetensors *file, orw_tower_size *size);
/* Points the tower into memory[size.kept], which begins at a multiple of 64, and with `fill` reads the numbers. */
orw_status orw_tower_place(orw_tower *tower, const orw_safetensors *file, void *memory, bool fill);

/* patches[rows, columns, 3, patch, patch] of an image x[H,W,C] in [-1, 1]. */
orw_status orw_tower_patches(const orw_tower_plan *plan, int height, int width, int channels, const float *x,
                             float *patches);
/* positions[rows, columns, D] for the patches that the tower sees, from learned[grid, grid, D]. */
void orw_tower_fit_positions(const orw_tower_plan *plan, const float *learned, float *positions);

/* vector[outputs] of one image, or of one text; hidden[T,D] may be NULL. */
orw_status orw_tower_see(const orw_tower *tower, orw_tape *tape, int height, int width, int channels, const float *x,
                         float *vector);
orw_status orw_tower_read(const orw_tower *tower, orw_tape *tape, const int32_t *tokens, float *vector, float *hidden);

#endif
