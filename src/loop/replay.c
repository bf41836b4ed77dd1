/* replay.c - the base model's samples of earlier rounds. Under weight.base_ess all rounds are weighted to the same
 * target, and few samples of each carry the weight. Updates on one round alone would learn these by heart. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/local.h"
#include "steps.h"

/* A table is the piece of a checkpoint whose length may vary. Its one column has these numbers of each sample in turn,
 * with x1 last. The samples were drawn from their rounds by weight, and so count alike. */
enum { BEST_OF, PROMPT, X1 };

static int64_t width_of(const orw_finetune_state *state) {
    return X1 + (int64_t)state->batch->D;
}

orw_status orw_replay_open(orw_finetune_state *state) {
    static const orw_column columns[] = {{"number", "", ""}, ORW_COLUMNS_END};
    if (state->settings.weight.best_of == 0) return ORW_OK;
    ORW_CALL(orw_table_create("replay", columns, &state->replay));
    ORW_CALL(orw_checkpoint_add_table(state->work.checkpoint, state->replay));
    orw_checkpoint_may_lack(state->work.checkpoint, "replay");
    return ORW_OK;
}

/* How many samples may be kept; 0: none are learnt from. */
static int64_t room_of(const orw_finetune_state *state) {
    enum { MOST_SAMPLES = 1 << 14, MOST_NUMBERS = 1 << 22 };
    const int64_t room = MIN(MOST_SAMPLES, MOST_NUMBERS / width_of(state));
    return state->minibatch && orw_target_base_ess(state) > 0 && room >= state->batch->plan.batch ? room : 0;
}

static void keep_newest(orw_table *replay, int64_t numbers) {
    if (replay->rows <= numbers) return;
    memmove(replay->values, replay->values + replay->rows - numbers, (size_t)numbers * sizeof(double));
    replay->rows = numbers;
}

static orw_status append(orw_finetune_state *state, const orw_batch *pool, int entry) {
    const size_t D = state->batch->D, sample = (size_t)(entry / (pool->plan.batch / state->batch->plan.batch));
    const float *x1 = orw_pool_rows(state->samples.x1) + sample * D;
    const double head[X1] = {[BEST_OF] = state->settings.weight.best_of,
                             [PROMPT] = (pool->turn + entry) % MAX(1, state->setup->conditions.count)};
    for (int i = 0; i < X1; i++) ORW_CALL(orw_table_append(state->replay, head + i));
    for (size_t i = 0; i < D; i++) {
        const double number = x1[i];
        ORW_CALL(orw_table_append(state->replay, &number));
    }
    return ORW_OK;
}

orw_status orw_replay_add(orw_finetune_state *state) {
    const orw_batch *pool = state->pairs ? state->pairs : state->batch;
    const int count = state->batch->plan.batch;
    orw_table *replay = state->replay;
    if (!replay) return ORW_OK;
    if (room_of(state) == 0 || orw_table_get(replay, BEST_OF, "number") != state->settings.weight.best_of)
        replay->rows = 0; /* --allow-change may have changed N */
    if (room_of(state) == 0 || state->sums.updates > 0) return ORW_OK;
    ORW_LOCAL(orw_free) int *chosen = calloc((size_t)count, sizeof *chosen);
    ORW_LOCAL(orw_free) float *factor = calloc((size_t)count, sizeof *factor);
    if (!chosen || !factor) return orw_error(ORW_ERR_SYSTEM, "no memory to choose %d samples", count);
    orw_stream stream = orw_stream_open(state->setup->seed, ORW_PURPOSE_MINIBATCH, (uint32_t)state->round, 1);
    orw_choose_by_weight(pool, 0, orw_stream_uniform(&stream), count, chosen, factor);
    keep_newest(replay, (room_of(state) - count) * width_of(state));
    for (int k = 0; k < count && factor[k] > 0; k++) ORW_CALL(append(state, pool, chosen[k]));
    return ORW_OK;
}

int orw_replay_count(const orw_finetune_state *state) {
    return state->replay ? (int)(state->replay->rows / width_of(state)) : 0;
}

int orw_replay_get(const orw_finetune_state *state, int sample, float *x1) {
    const double *numbers = state->replay->values + sample * width_of(state);
    for (size_t i = 0; i < state->batch->D; i++) x1[i] = (float)numbers[X1 + i];
    return (int)numbers[PROMPT];
}
