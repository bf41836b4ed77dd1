/* teacher.h - private: a flow whose velocity is the target of pre-training (pretrain.teacher). */
#ifndef ORW_FIT_TEACHER_H
#define ORW_FIT_TEACHER_H

#include "fit.h"

/* A lesson is one global batch of points (t, x_t) with the teacher's velocity there. Lessons come in blocks of
 * pretrain.block, each learnt pretrain.passes times. Answers are only a cache: no checkpoint holds them. */
typedef struct orw_teacher {
    orw_model model;
    orw_model guide; /* without a network: none. Else the answer gains guidance (its v under the class - under none) */
    float guidance, ramp;
    orw_tape *tape;
    int passes, block, batch;
    bool mirrors;
    size_t D;
    float *answer;     /* [lessons kept, batch, D] */
    int64_t *answered; /* [lessons kept, batch]: at a shard's first sample, 1 + the lesson that its answers are of */
} orw_teacher;

/* path[ORW_PATH] is where the key's model was found. Close it, after a failure too. Not collective. */
orw_status orw_teacher_open(const orw_config *config, const char *key, char *path, orw_teacher *teacher);
void orw_teacher_close(orw_teacher *teacher);
int64_t orw_teacher_lesson(const orw_teacher *teacher, int64_t update);
/* v[count, D] at the samples [first, first + count) of the update's lesson, which are the same whenever it is asked.
 * In the passes that pretrain.mirror names, xt and v are mirrored afterwards. */
orw_status orw_teacher_answer(orw_teacher *teacher, int64_t update, int first, int count, const float *t, float *xt,
                              const int *conditions, float *v);

#endif
