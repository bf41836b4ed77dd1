/* evaluation.c - reads the last evaluation of a run. */
#include "evaluation.h"

#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "table/tabular.h"

void orw_tune_evaluation_clear(tune_evaluation *self) {
    orw_samples_free(&self->pictures);
    orw_samples_free_rows(&self->arrays);
    free(self->samples);
}

static int by_prompt(const void *a, const void *b) {
    const tune_sample *one = a, *other = b;
    if (islessgreater(one->prompt, other->prompt)) return one->prompt < other->prompt ? -1 : 1;
    return (one->index > other->index) - (one->index < other->index);
}

/* Each list has `stored` numbers, or is NULL. Under finetune.on_nan = worst, the file gives an unscored sample the
 * lowest reward of its own evaluation, which another evaluation may find a good one. */
static orw_status list_samples(int stored, const double *reward, const double *unscored, const float *prompt,
                               tune_evaluation *self) {
    self->samples = calloc((size_t)stored + 1, sizeof *self->samples);
    if (!self->samples) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    for (size_t i = 0; i < (size_t)stored; i++) {
        if (reward && !isfinite(reward[i])) continue;
        const double score = !reward ? NAN : unscored && unscored[i] != 0 ? -INFINITY : reward[i];
        self->samples[self->count++] = (tune_sample){i, score, prompt ? prompt[i] : NAN};
    }
    qsort(self->samples, (size_t)self->count, sizeof *self->samples, by_prompt);
    int prompts = 0;
    for (int first = 0; first < self->count; first = orw_tune_end_of_prompt(self, first)) prompts++;
    self->grouped = prompts > 1 && 2 * prompts <= self->count;
    return ORW_OK;
}

orw_status orw_tune_read_evaluation(const char *folder, tune_evaluation *self) {
    const char *path = ORW_FORMAT("%s/samples/final.h5", folder);
    ORW_CALL(orw_samples_read_rows(path, &self->arrays));
    const orw_sheet *arrays = self->arrays;
    if (arrays) {
        self->D = orw_columns_width(arrays->columns);
        return list_samples(arrays->count, orw_sheet_extra(arrays, "reward"), orw_sheet_extra(arrays, "unscored"),
                            arrays->classes, self);
    }
    ORW_CALL(orw_samples_read(path, &self->pictures));
    const orw_samples *pictures = &self->pictures;
    self->D = (size_t)pictures->height * (size_t)pictures->width * (size_t)pictures->channels;
    return list_samples(pictures->count, pictures->reward, pictures->unscored,
                        pictures->prompt ? pictures->prompt : pictures->class_of, self);
}

int orw_tune_end_of_prompt(const tune_evaluation *of, int first) {
    int end = first + 1;
    while (end < of->count && !islessgreater(of->samples[end].prompt, of->samples[first].prompt)) end++;
    return end;
}

const uint8_t *orw_tune_picture(const tune_evaluation *of, int i) {
    return of->pictures.pixels + of->samples[i].index * of->D;
}
