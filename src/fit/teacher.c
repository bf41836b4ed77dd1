/* teacher.c - distillation. A teacher's velocity is the mean of x1 - x0 at x_t, so as a target it lacks the noise of
 * x1 - x0. A large teacher's answer costs more than learning from it, so answers are kept and learnt again. */
#include "teacher.h"

#include <stdlib.h>
#include <string.h>

static int lessons_kept(const orw_teacher *self) {
    return self->passes > 1 ? ORW_LESSONS_IN_BLOCK : 1;
}

orw_status orw_teacher_open(const orw_config *config, const char *key, char *path, orw_teacher *self) {
    int height, width, channels;
    *self = (orw_teacher){.passes = orw_config_int(config, "pretrain.passes"),
                          .batch = orw_config_int(config, "pretrain.batch")};
    ORW_CALL(orw_given_load(config, key, path, &self->model));
    orw_network_shape(self->model.network, &height, &width, &channels);
    self->D = (size_t)height * (size_t)width * (size_t)channels;
    const size_t samples = (size_t)lessons_kept(self) * (size_t)self->batch;
    self->answer = calloc(samples, self->D * sizeof *self->answer); /* a rank touches the pages of its shards alone */
    self->answered = calloc(samples, sizeof *self->answered);
    if (!self->answer || !self->answered)
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its answers to %zu samples", key, samples);
    return orw_tape_create(&self->tape);
}

void orw_teacher_close(orw_teacher *self) {
    orw_tape_destroy(&self->tape);
    free(self->answered);
    free(self->answer);
    orw_model_clear(&self->model);
}

int64_t orw_teacher_lesson(const orw_teacher *self, int64_t update) {
    const int64_t block = update / ((int64_t)ORW_LESSONS_IN_BLOCK * self->passes);
    return block * ORW_LESSONS_IN_BLOCK + update % ORW_LESSONS_IN_BLOCK;
}

orw_status orw_teacher_answer(orw_teacher *self, int64_t lesson, int first, int count, const float *t, const float *xt,
                              const int *conditions, float *v) {
    const size_t at = (size_t)(lesson % lessons_kept(self)) * (size_t)self->batch + (size_t)first;
    const size_t bytes = (size_t)count * self->D * sizeof *v;
    float *answer = self->answer + at * self->D;
    if (self->answered[at] != lesson + 1) {
        const orw_field field = {self->model.network, self->model.values};
        orw_tape_begin(self->tape, false);
        const orw_tensor *found = orw_field_velocity(&field, self->tape, NULL, count, t, xt, conditions);
        ORW_CALL(orw_tape_status(self->tape));
        memcpy(answer, found->data, bytes);
        self->answered[at] = lesson + 1;
    }
    memcpy(v, answer, bytes);
    return ORW_OK;
}
