/* evaluation.h - the samples of a run's last evaluation, pictures or arrays, as the summary counts them. */
#ifndef ORW_CLI_TUNE_EVALUATION_H
#define ORW_CLI_TUNE_EVALUATION_H

#include "store/store.h"

typedef struct tune_sample {
    size_t index;  /* in the file */
    double reward; /* -inf: it has no score, and ranks last; NaN: the file has no rewards */
    float prompt;  /* or the class; NaN: the file has neither */
} tune_sample;

typedef struct tune_evaluation {
    orw_samples pictures;
    orw_sheet *arrays; /* NULL for pictures */
    size_t D;
    int count;
    tune_sample *samples; /* [count], by prompt, without those that finetune.on_nan = skip has left out */
    bool grouped;         /* there are several prompts, with two samples or more on average */
} tune_evaluation;

/* Of the run in `folder`. `self` begins as zeros. Clear it after a failure too. */
orw_status orw_tune_read_evaluation(const char *folder, tune_evaluation *self);
void orw_tune_evaluation_clear(tune_evaluation *self);
/* The place after the last sample that has the prompt of the one at `first`. */
int orw_tune_end_of_prompt(const tune_evaluation *of, int first);
/* pixels[D] of samples[i]. */
const uint8_t *orw_tune_picture(const tune_evaluation *of, int i);

#endif
