/* best.c - best-of-N. A run keeps the evaluate.count best samples of all its rounds, and an evaluation measures them in
 * place of fresh ones. */
#include "best.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

struct orw_best {
    int capacity;
    int64_t rounds; /* that were added: one that failed afterwards is repeated, and must not count twice */
    float *x;       /* [capacity, D], behind the rewards */
    float reward[]; /* [capacity]; -infinity: the place is free */
};

bool orw_keeps_best(const orw_method *method) {
    return strcmp(method->name, orw_method_best_of_n.name) == 0;
}

orw_status orw_best_check(const orw_config *config, const orw_method *method) {
    if (!orw_keeps_best(method)) return ORW_OK;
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
    for (int k = 0; k < capacity; k++) best->reward[k] = -INFINITY;
    ORW_CALL(orw_checkpoint_add_integers(state->work.checkpoint, "best_rounds", &best->rounds, 1));
    return orw_checkpoint_add_floats(state->work.checkpoint, "best", best->reward, numbers);
}

/* An evaluation's samples take the conditions in turn: of the places of this one, that with the lowest reward. */
static int worst_place(const orw_best *best, int condition, int conditions) {
    int worst = condition;
    for (int k = condition; k < best->capacity; k += conditions)
        if (best->reward[k] < best->reward[worst]) worst = k;
    return worst;
}

orw_status orw_best_add(orw_finetune_state *state) {
    orw_best *best = state->best;
    const orw_batch *batch = state->batch;
    const int conditions = state->setup->conditions.count > 0 ? state->setup->conditions.count : 1;
    if (best->rounds > state->round) return ORW_OK;
    for (int i = 0; i < batch->plan.batch; i++) {
        const int place = worst_place(best, (batch->turn + i) % conditions, conditions);
        if (batch->left_out[i] || place >= best->capacity || batch->reward[i] <= best->reward[place]) continue;
        best->reward[place] = batch->reward[i];
        memcpy(best->x + (size_t)place * batch->D, orw_sample_at(&state->samples, i), batch->D * sizeof(float));
    }
    best->rounds = state->round + 1;
    return ORW_OK;
}

void orw_best_give(const orw_finetune_state *state, orw_sample_set *set) {
    if (!state->best) return;
    set->kept = state->best->x;
    set->kept_reward = state->best->reward;
}
