/* frozen_token.c - norms and attention that keep nothing for a backward pass. */
#include "frozen.h"

#include <math.h>

#include "tape.h"

orw_tensor *orw_frozen_norm(orw_tape *tape, const orw_tensor *x, const float *affine, float eps) {
    if (!x || orw_tape_failed(tape)) return NULL;
    const struct orw_row_norm norm = {.x = x->data,
                                      .factor = affine,
                                      .shift = affine + orw_last(x),
                                      .rows = orw_rows(x),
                                      .columns = orw_last(x),
                                      .eps = eps,
                                      .centred = true};
    orw_tensor *y = orw_tape_like(tape, x);
    const orw_arena_mark mark = orw_tape_save(tape);
    float *moments = orw_tape_floats(tape, 2 * norm.rows);
    if (y && moments) orw_kernels()->norm_rows(&norm, y->data, moments);
    orw_tape_restore(tape, mark);
    return orw_tape_failed(tape) ? NULL : y;
}

/* What one query of one head sees: `count` keys and values of `width` numbers, `step` floats apart. */
struct seen {
    const float *keys, *values;
    size_t count, width, step;
};

static void attend(const struct seen *s, const float *query, float *scores, float *y) {
    const struct orw_kernels *kernels = orw_kernels();
    const float scale = 1 / sqrtf((float)s->width);
    float largest = -INFINITY, sum = 0;
    for (size_t t = 0; t < s->count; t++) {
        scores[t] = scale * kernels->dot(query, s->keys + t * s->step, s->width);
        if (scores[t] > largest) largest = scores[t];
    }
    for (size_t t = 0; t < s->count; t++) sum += scores[t] = expf(scores[t] - largest);
    for (size_t t = 0; t < s->count; t++) kernels->scale(s->values + t * s->step, scores[t] / sum, y, s->width, t > 0);
}

orw_tensor *orw_frozen_attention(orw_tape *tape, const orw_tensor *q, const orw_tensor *kv, int width, int heads,
                                 bool causal) {
    if (!q || !kv || orw_tape_failed(tape)) return NULL;
    if (q->rank != 3 || kv->rank != 3 || q->shape[0] != kv->shape[0] || heads < 1 || width % heads != 0 ||
        orw_last(q) < width || orw_last(kv) < 2 * width || (causal && q->shape[1] > kv->shape[1]))
        return orw_tape_fail(tape, ORW_ERR_INTERNAL, "frozen_attention: q %s, kv %s, width %d, %d heads", SHAPE(q),
                             SHAPE(kv), width, heads);
    const size_t Q = (size_t)q->shape[1], T = (size_t)kv->shape[1], D = (size_t)width;
    struct seen seen = {.width = D / (size_t)heads, .step = (size_t)orw_last(kv)};
    orw_tensor *y = orw_tape_tensor(tape, 3, (int[]){q->shape[0], q->shape[1], width});
    const orw_arena_mark mark = orw_tape_save(tape);
    float *scores = orw_tape_floats(tape, T);
    for (size_t row = 0; y && scores && row < orw_rows(q); row++) {
        seen.count = causal ? row % Q + 1 : T;
        orw_tape_count(tape, 2, (double)(seen.count * D));
        for (size_t d = 0; d < D; d += seen.width) {
            seen.values = kv->data + row / Q * T * seen.step + (seen.step - D) + d;
            seen.keys = seen.values - D;
            attend(&seen, q->data + row * (size_t)orw_last(q) + d, scores, y->data + row * D + d);
        }
    }
    orw_tape_restore(tape, mark);
    return orw_tape_failed(tape) ? NULL : y;
}
