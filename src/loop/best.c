/* best.c - best-of-N. A run keeps the evaluate.count best samples of all its rounds, and an evaluation measures them in
 * place of fresh ones. */
#include "best.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

struct orw_best {
    int capacity;
    int64_t rounds; /* that were added: one that failed afterwards is repeated, and must not count twice */
    float *mark;    /* [capacity]; -infinity: the place is free. Checkpoints up to version 0.5.0 have the reward here */
    float *x;       /* [capacity, D], behind the marks */
    double reward[]; /* [capacity]; NaN: as the mark says */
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
    orw_best *best = state->best =
        calloc(1, sizeof *best + (size_t)capacity * sizeof(double) + numbers * sizeof(float));
    if (!best) return orw_error(ORW_ERR_SYSTEM, "no memory to keep %d samples", capacity);
    best->capacity = capacity;
    best->mark = (void *)(best->reward + capacity);
    best->x = best->mark + capacity;
    for (int k = 0; k < capacity; k++) best->mark[k] = -INFINITY, best->reward[k] = NAN;
    ORW_CALL(
        orw_checkpoint_add_integers(state->work.checkpoint, "best_rewards", (void *)best->reward, (size_t)capacity));
    orw_checkpoint_may_lack(state->work.checkpoint, "best_rewards");
    ORW_CALL(orw_checkpoint_add_integers(state->work.checkpoint, "best_rounds", &best->rounds, 1));
    return orw_checkpoint_add_floats(state->work.checkpoint, "best", best->mark, numbers);
}

static double reward_at(const orw_best *best, int place) {
    return isnan(best->reward[place]) ? best->mark[place] : best->reward[place];
}

/* An evaluation's samples take the conditions in turn: of the places of this one, that with the lowest reward. */
static int worst_place(const orw_best *best, int condition, int conditions) {
    int worst = condition;
    for (int k = condition; k < best->capacity; k += conditions)
        if (reward_at(best, k) < reward_at(best, worst)) worst = k;
    return worst;
}

orw_status orw_best_add(orw_finetune_state *state) {
    orw_best *best = state->best;
    const orw_batch *batch = state->batch;
    const int conditions = state->setup->conditions.count > 0 ? state->setup->conditions.count : 1;
    if (best->rounds > state->round) return ORW_OK;
    for (int i = 0; i < batch->plan.batch; i++) {
        const int place = worst_place(best, (batch->turn + i) % conditions, conditions);
        if (batch->left_out[i] || place >= best->capacity || batch->reward[i] <= reward_at(best, place)) continue;
        best->mark[place] = 0;
        best->reward[place] = batch->reward[i];
        memcpy(best->x + (size_t)place * batch->D, orw_sample_at(&state->samples, i), batch->D * sizeof(float));
    }
    best->rounds = state->round + 1;
    return ORW_OK;
}

void orw_best_give(const orw_finetune_state *state, orw_sample_set *set) {
    if (!state->best) return;
    set->kept = state->best->x;
    set->kept_mark = state->best->mark;
}
