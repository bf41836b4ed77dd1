/* teacher.c - distillation. A teacher's velocity is the mean of x1 - x0 at x_t, so as a target it lacks the noise of
 * x1 - x0. A large teacher's answer costs more than learning from it, so answers are kept and learnt again. */
#include "teacher.h"
#include "model/diffusion.h"

#include <stdlib.h>
#include <string.h>

static int lessons_kept(const orw_teacher *self) {
    return self->passes > 1 ? self->block : 1;
}

orw_status orw_teacher_open(const orw_config *config, const char *key, char *path, orw_teacher *self) {
    int height, width, channels;
    *self = (orw_teacher){.passes = orw_config_int(config, "pretrain.passes"),
                          .block = orw_config_int(config, "pretrain.block"),
                          .mirrors = orw_config_bool(config, "pretrain.mirror"),
                          .guidance = (float)orw_config_real(config, "pretrain.guidance"),
                          .ramp = (float)orw_config_real(config, "pretrain.guidance_ramp"),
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
    orw_model_clear(&self->guide);
    orw_model_clear(&self->model);
}

int64_t orw_teacher_lesson(const orw_teacher *self, int64_t update) {
    const int64_t block = update / ((int64_t)self->block * self->passes);
    return block * self->block + update % self->block;
}

/* The error of a network that predicts noise counts 1 / t times. Like a solver of 12 steps (src/flow/field.c), its
 * student does not ask it before t = 1 / 24, but where the path's noise has got by then. Without conditions it is asked
 * under none. NULL: see the tape's status.
 */
static const orw_tensor *ask(orw_teacher *self, const orw_model *model, int count, const float *t, const float *xt,
                             const int *conditions) {
    const orw_field field = {model->network, model->values};
    const size_t bytes = (size_t)count * (size_t)orw_network_condition_width(field.network) * sizeof *conditions;
    const float earliest = orw_diffusion_damping(field.network, ORW_DIFFUSION_GAIN, 0) < 1 ? 1.0f / 24 : 0;
    orw_tape_begin(self->tape, false);
    float *when = orw_tape_scratch(self->tape, (size_t)count * sizeof *when);
    float *where = orw_tape_scratch(self->tape, (size_t)count * self->D * sizeof *where);
    int *none = orw_tape_scratch(self->tape, bytes + 1);
    if (!when || !where || !none) return NULL;
    if (!conditions && bytes) conditions = memset(none, -1, bytes);
    for (size_t i = 0; i < (size_t)count; i++) {
        const float left = t[i] < earliest ? (1 - earliest) / (1 - t[i]) : 1;
        when[i] = t[i] < earliest ? earliest : t[i];
        for (size_t k = i * self->D; k < (i + 1) * self->D; k++) where[k] = left * xt[k];
    }
    return orw_field_velocity(&field, self->tape, NULL, count, when, where, conditions);
}

/* Near noise, strong guidance costs variety and makes colours loud (Kynkaanniemi et al. 2024, arXiv 2404.07724). */
static float guidance_at(const orw_teacher *self, float t) {
    return t < self->ramp ? 1 + (self->guidance - 1) * t / self->ramp : self->guidance;
}

/* v += sign guidance (the guide's velocity); conditions NULL: under no class. */
static orw_status add_guide(orw_teacher *self, float sign, int count, const float *t, const float *xt,
                            const int *conditions, float *v) {
    const orw_tensor *found = ask(self, &self->guide, count, t, xt, conditions);
    ORW_CALL(orw_tape_status(self->tape));
    for (size_t k = 0; k < (size_t)count * self->D; k++)
        v[k] += sign * guidance_at(self, t[k / self->D]) * found->data[k];
    return ORW_OK;
}

/* Left and right of `count` images, in place. */
static void mirror(const orw_network *network, int count, float *x) {
    int height, width, channels;
    orw_network_shape(network, &height, &width, &channels);
    for (int row = 0; row < count * height; row++, x += width * channels)
        for (int left = 0, right = width - 1; left < right; left++, right--)
            for (int c = 0; c < channels; c++) {
                const float kept = x[left * channels + c];
                x[left * channels + c] = x[right * channels + c];
                x[right * channels + c] = kept;
            }
}

orw_status orw_teacher_answer(orw_teacher *self, int64_t update, int first, int count, const float *t, float *xt,
                              const int *conditions, float *v) {
    const int64_t lesson = orw_teacher_lesson(self, update), pass = update / self->block % self->passes;
    const size_t at = (size_t)(lesson % lessons_kept(self)) * (size_t)self->batch + (size_t)first;
    const size_t bytes = (size_t)count * self->D * sizeof *v;
    float *answer = self->answer + at * self->D;
    if (self->answered[at] != lesson + 1) {
        const orw_tensor *found = ask(self, &self->model, count, t, xt, self->guide.network ? NULL : conditions);
        ORW_CALL(orw_tape_status(self->tape));
        memcpy(answer, found->data, bytes);
        if (self->guide.network) {
            ORW_CALL(add_guide(self, 1, count, t, xt, conditions, answer));
            ORW_CALL(add_guide(self, -1, count, t, xt, NULL, answer));
        }
        self->answered[at] = lesson + 1;
    }
    memcpy(v, answer, bytes);
    if (self->mirrors && pass % 2) {
        mirror(self->model.network, count, xt);
        mirror(self->model.network, count, v);
    }
    return ORW_OK;
}
