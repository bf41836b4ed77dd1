/* judge.h - images as an encoder from outside sees them (encoder/encoder.h): their vectors, their variety, and their
 * classes by a linear probe. Not collective, but where it says so. */
#ifndef ORW_METRIC_JUDGE_H
#define ORW_METRIC_JUDGE_H

#include "data/data.h"
#include "encoder/encoder.h"

#define ORW_JUDGE_MODEL "dinov2-small"
#define ORW_JUDGE_SURE  0.9 /* the probability from which a class counts as named surely */

/* (*vectors)[count, orw_encoder_width] of `count` images, evenly spread (orw_dataset_spread); the caller frees them,
 * after a failure too. The ranks share the work and all get all: collective. */
orw_status orw_judge_vectors(const orw_comm *comm, const orw_encoder *encoder, const orw_dataset *images, int count,
                             float **vectors);
/* The same without ranks, on so many cores as orw_workers_run takes. */
orw_status orw_judge_vectors_alone(int jobs, const orw_encoder *encoder, const orw_dataset *images, int count,
                                   float **vectors);

/* ---------------------------------------------------------------- probes ---------------------------------------- */

enum { ORW_PROBE_CLASSES = 256 };
/* Probabilities softmax(W v / |v| + b) of a vector v. Zeroed, it is no probe. */
typedef struct orw_linear_probe {
    int classes, width;
    double *weights; /* [classes, width + 1], the bias last */
    char names[ORW_PROBE_CLASSES][ORW_NOUN_BYTES];
    char encoder[17]; /* orw_encoder_digest of the image tower that it is for */
} orw_linear_probe;
void orw_probe_clear(orw_linear_probe *probe);
/* The most probable class of a vector, and how probable it is. */
int orw_probe_classify(const orw_linear_probe *probe, const float *vector, double *probability);
/* The class of this name. ORW_ERR_INPUT, which begins with `key`: there is none, or no probe. */
orw_status orw_probe_class(const orw_linear_probe *probe, const char *key, const char *name, int *number);
/* What a probe calls a data set's class: its noun, or else its number. */
void orw_probe_name_of(const orw_dataset *images, int label, char name[ORW_NOUN_BYTES]);

/* Logistic regression of labels[count] on vectors[count, width], for a probe that has its classes and width: the
 * weights that minimise the summed cross-entropy plus penalty / 2 times their squares, biases included. */
orw_status orw_probe_fit(orw_linear_probe *probe, int count, const float *vectors, const uint8_t *labels,
                         double penalty);

/* As JSON; `about`, one line, says how it was made. */
orw_status orw_probe_write(const orw_linear_probe *probe, const char *about, const char *path);
/* `name`: a file; "cifar10", the one that comes with the source; "none"; or "auto": cifar10, but none for another
 * encoder than its own, and for `images` (may be NULL) that are grey or have other classes. ORW_ERR_INPUT: also where
 * it was fitted to another encoder. Clear it, after a failure too. */
orw_status orw_probe_open(const char *name, const orw_encoder *encoder, const orw_dataset *images,
                          orw_linear_probe *probe);

/* ---------------------------------------------------------------- judgements ------------------------------------ */

/* NaN: what needs a probe, a wanted class or a pair, and has none. */
typedef struct orw_judgement {
    double variety;       /* mean of 1 - cosine over all pairs */
    double class_variety; /* over the pairs of the wanted class; without one, over all pairs of equal class */
    double classes;       /* exp(entropy of the classes' shares) */
    double sure;          /* share named surely */
    double share;         /* of the wanted class */
} orw_judgement;
/* Of vectors[count, width]; `wanted`: a class of the probe, or -1. */
orw_status orw_judge(const orw_linear_probe *probe, int wanted, int count, int width, const float *vectors,
                     orw_judgement *judgement);

#endif
