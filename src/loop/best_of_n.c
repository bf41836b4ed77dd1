/* best_of_n.c - best-of-N as a source. A run keeps the evaluate.count best samples of all its rounds and makes no
 * update. An evaluation measures those samples in place of fresh ones. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "source.h"

typedef struct kept {
    int capacity;
    int64_t rounds;  /* that were added: one that failed afterwards is repeated, and must not count twice */
    float *mark;     /* [capacity]; -infinity: the slot is free */
    float *x;        /* [capacity, D], behind the marks */
    double reward[]; /* [capacity] */
} kept;

bool orw_is_best_of_n(const orw_method *method) {
    return strcmp(method->name, orw_method_best_of_n.name) == 0;
}

static orw_status configure(const orw_finetune_setup *setup, orw_loop_settings *settings) {
    settings->updates_per_round = 0;
    return orw_policy_source.configure(setup, settings);
}

static orw_status create(orw_finetune_state *state) {
    orw_checkpoint *checkpoint = state->work.checkpoint;
    const int capacity = state->settings.evaluate.count;
    const size_t numbers = (size_t)capacity * (1 + state->batch->D);
    kept *best = state->source_data =
        calloc(1, sizeof *best + (size_t)capacity * sizeof(double) + numbers * sizeof(float));
    if (!best) return orw_error(ORW_ERR_SYSTEM, "no memory to keep %d samples", capacity);
    best->capacity = capacity;
    best->mark = (void *)(best->reward + capacity);
    best->x = best->mark + capacity;
    for (int k = 0; k < capacity; k++) best->mark[k] = -INFINITY, best->reward[k] = NAN;
    ORW_CALL(orw_checkpoint_add_integers(checkpoint, "best_rewards", (void *)best->reward, (size_t)capacity));
    orw_checkpoint_may_lack(checkpoint, "best_rewards");
    ORW_CALL(orw_checkpoint_add_integers(checkpoint, "best_rounds", &best->rounds, 1));
    return orw_checkpoint_add_floats(checkpoint, "best", best->mark, numbers);
}

static orw_status open_source(orw_finetune_state *state) {
    return orw_comm_agree(state->comm, create(state));
}

/* Checkpoints up to version 0.5.0 have no doubles: there the mark is the reward. */
static double migrate_reward(const kept *best, int slot) {
    return isnan(best->reward[slot]) ? best->mark[slot] : best->reward[slot];
}

/* An evaluation's samples take the conditions in turn: of the slots of this one, that with the lowest reward. */
static int worst_slot(const kept *best, int condition, int conditions) {
    int worst = condition;
    for (int k = condition; k < best->capacity; k += conditions)
        if (migrate_reward(best, k) < migrate_reward(best, worst)) worst = k;
    return worst;
}

static orw_status draw(orw_finetune_state *state) {
    return orw_policy_source.draw(state);
}

static orw_status observe(orw_finetune_state *state) {
    kept *best = state->source_data;
    const orw_batch *batch = state->batch;
    const int conditions = state->setup->conditions.count > 0 ? state->setup->conditions.count : 1;
    if (best->rounds > state->round) return ORW_OK;
    for (int i = 0; i < batch->plan.batch; i++) {
        const int slot = worst_slot(best, (batch->turn + i) % conditions, conditions);
        if (batch->left_out[i] || slot >= best->capacity || batch->reward[i] <= migrate_reward(best, slot)) continue;
        best->mark[slot] = 0;
        best->reward[slot] = batch->reward[i];
        memcpy(best->x + (size_t)slot * batch->D, orw_sample_at(&state->samples, i), batch->D * sizeof(float));
    }
    best->rounds = state->round + 1;
    return ORW_OK;
}

static orw_status select_best(const void *data, orw_evaluation *evaluation) {
    const kept *best = data;
    evaluation->kept = best->x;
    evaluation->kept_mark = best->mark;
    return ORW_OK;
}

const orw_source orw_best_of_n_source = {.configure = configure,
                                         .open = open_source,
                                         .draw = draw,
                                         .observe = observe,
                                         .select = select_best,
                                         .close = free};
