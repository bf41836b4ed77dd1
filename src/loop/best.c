/* best.c - best-of-N. A run keeps the evaluate.count best samples of all its rounds, and an evaluation measures them in
 * place of fresh ones. */
#include "best.h"

#include <stdlib.h>
#include <string.h>

#include "orw/private/budget.h"

struct orw_best {
    int capacity;
    int64_t count;
    int64_t rounds; /* that were added: one that failed afterwards is repeated, and must not count twice */
    float *x;       /* [capacity, D], behind the rewards */
    float reward[]; /* [capacity] */
};

bool orw_keeps_best(const orw_method *method) {
    return strcmp(method->name, orw_method_best_of_n.name) == 0;
}

orw_status orw_best_check(const orw_config *config, const orw_method *method, int prompts) {
    if (!orw_keeps_best(method)) return ORW_OK;
    if (prompts > 1)
        return orw_error(ORW_ERR_INPUT, "best_of_n: found %d classes or prompts, expected at most one", prompts);
    if (orw_budget_calls(config))
        return orw_error(ORW_ERR_INPUT, "finetune.calls: found a budget for best_of_n, expected finetune.rounds");
    return ORW_OK;
}

orw_status orw_best_open(orw_finetune_state *state) {
    if (!orw_keeps_best(&state->method)) return ORW_OK;
    const int capacity = orw_config_int(state->setup->place->config, "evaluate.count");
    const size_t numbers = (size_t)capacity * (1 + state->batch->D);
    orw_best *best = state->best = calloc(1, sizeof *best + numbers * sizeof(float));
    if (!best) return orw_error(ORW_ERR_SYSTEM, "no memory to keep %d samples", capacity);
    best->capacity = capacity;
    best->x = best->reward + capacity;
    ORW_CALL(orw_checkpoint_add_integers(state->work.checkpoint, "best_count", &best->count, 1));
    ORW_CALL(orw_checkpoint_add_integers(state->work.checkpoint, "best_rounds", &best->rounds, 1));
    return orw_checkpoint_add_floats(state->work.checkpoint, "best", best->reward, numbers);
}

/* A free place, or else that of the worst sample. */
static int next_place(const orw_best *best) {
    if (best->count < best->capacity) return (int)best->count;
    int worst = 0;
    for (int k = 1; k < best->capacity; k++)
        if (best->reward[k] < best->reward[worst]) worst = k;
    return worst;
}

void orw_best_add(orw_finetune_state *state) {
    orw_best *best = state->best;
    const orw_batch *batch = state->batch;
    if (best->rounds > state->round) return;
    int place = next_place(best);
    for (int i = 0; i < batch->plan.batch; i++) {
        const bool full = best->count == best->capacity;
        if (batch->left_out[i] || (full && batch->reward[i] <= best->reward[place])) continue;
        best->reward[place] = batch->reward[i];
        memcpy(best->x + (size_t)place * batch->D, orw_sample_at(&state->samples, i), batch->D * sizeof(float));
        best->count += !full;
        place = next_place(best);
    }
    best->rounds = state->round + 1;
}

void orw_best_give(const orw_finetune_state *state, orw_sample_set *set) {
    if (!state->best) return;
    set->given = state->best->x;
    set->given_count = (int)state->best->count;
}
