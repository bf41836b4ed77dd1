/* test_replay.c - under weight.base_ess, minibatches take the samples of all rounds by weight, with their prompts. */
#include "../fixture.h"
#include "base/local.h"
#include "loop/steps.h"

enum { BATCH = 8, PROMPTS = 3, TAKEN = 4, UPDATES = 2000, ROOM = (1 << 14) / BATCH, LAST = 3 };
static const char *const settings[] = {"weight.best_of=16", "weight.base_ess=0.05", "finetune.minibatch=4", NULL};
static const int labels[PROMPTS] = {7, 8, 9};
static const float weights[BATCH] = {0, 6, 0, 0, 0, 2, 0, 0};

typedef struct trial {
    int rounds;
    bool relabel, left_out;            /* in all rounds */
    bool moved, resumed, other_target; /* in the last one */
    double share[LAST * BATCH];        /* of the loss, by sample of the last rounds */
    int wrong_prompts, kept, oldest;
} trial;

/* A sample is its own number in the run, and that modulo PROMPTS is its prompt, or that of its only weighted pair. */
static orw_status add_round(orw_finetune_state *state) {
    const int first = (int)state->round * BATCH;
    ORW_CALL(orw_batch_set_conditions(state->batch, &state->setup->conditions, first % PROMPTS));
    for (int i = 0; i < BATCH; i++) {
        orw_pool_rows(state->samples.x1)[i] = (float)(first + i);
        state->batch->weight[i] = weights[i];
        for (int p = 0; state->pairs && p < PROMPTS; p++)
            state->pairs->weight[i * PROMPTS + p] = p == (first + i) % PROMPTS ? PROMPTS * weights[i] : 0;
    }
    return orw_replay_add(state);
}

static orw_status add_rounds(orw_finetune_state *state, const trial *self) {
    for (; state->round < self->rounds - 1; state->round++) ORW_CALL(add_round(state));
    state->behaviour.moved = self->moved;
    state->settings.weight.best_of += self->other_target;
    ORW_CALL(add_round(state));
    state->sums.updates = 1;
    return self->resumed ? add_round(state) : ORW_OK;
}

static void count_minibatches(const orw_finetune_state *state, trial *self) {
    self->kept = orw_replay_count(state);
    self->oldest = self->rounds;
    for (int update = 0; update < UPDATES; update++) {
        orw_minibatch_choose(state->minibatch, state, update);
        const orw_train_batch shard = orw_minibatch_shard(state->minibatch, state, 0);
        for (int k = 0; k < TAKEN; k++) {
            const int sample = (int)shard.x1[k], late = sample - (self->rounds - LAST) * BATCH;
            if (late >= 0) self->share[late] += (double)shard.weight[k] / orw_batch_present(state->batch) / UPDATES;
            if (sample / BATCH < self->oldest) self->oldest = sample / BATCH;
            self->wrong_prompts += shard.conditions[k] != labels[sample % PROMPTS];
        }
    }
}

static orw_status make(const fixture *with, trial *self) {
    static const orw_column columns[] = {{"number", "", ""}, ORW_COLUMNS_END};
    const orw_plan plan = {.batch = BATCH, .shards = 1, .per_shard = BATCH, .last = 1};
    const orw_plan of_pairs = {.batch = BATCH * PROMPTS, .shards = 1, .per_shard = BATCH * PROMPTS, .last = 1};
    const orw_finetune_setup setup = {.conditions = {PROMPTS, 1, labels}, .seed = 1};
    ORW_LOCAL(orw_batch_destroy) orw_batch *batch = NULL, *pairs = NULL;
    ORW_LOCAL(orw_table_destroy) orw_table *replay = NULL;
    ORW_LOCAL(orw_pool_destroy) orw_pool *pool = NULL;
    ORW_LOCAL(orw_minibatch_destroy) orw_minibatch *minibatch = NULL;
    ORW_CALL(orw_batch_create(&plan, 1, &batch));
    ORW_CALL(orw_batch_set_conditions(batch, &setup.conditions, 0));
    if (self->relabel) ORW_CALL(orw_batch_create(&of_pairs, 1, &pairs));
    ORW_CALL(orw_table_create("replay", columns, &replay));
    ORW_CALL(orw_pool_create(with->comm, &plan, 1, &pool));
    batch->left_out_count = batch->left_out[0] = self->left_out;
    orw_finetune_state state = {.setup = &setup,
                                .method = orw_method_orw,
                                .batch = batch,
                                .pairs = pairs,
                                .samples.x1 = pool,
                                .base_rewards = replay, /* any table: the run has a target */
                                .replay = replay};
    ORW_CALL(orw_loop_settings_read(with->config, &orw_method_orw, &state.settings));
    ORW_CALL(orw_minibatch_create(&state, &minibatch));
    state.minibatch = minibatch;
    ORW_CALL(add_rounds(&state, self));
    count_minibatches(&state, self);
    return ORW_OK;
}

static void check(const fixture *with, trial self, int learnt, const char *what) {
    double off = 0;
    self.rounds = LAST;
    const bool made = make(with, &self) == ORW_OK;
    for (int i = 0; i < LAST * BATCH; i++) {
        const double due = i / BATCH < LAST - learnt ? 0 : (double)weights[i % BATCH] / BATCH / learnt;
        off = fmax(off, fabs(self.share[i] - due));
    }
    ok(made && off < 0.02 && self.wrong_prompts == 0, "%s (off by %.3f, %d wrong prompts)", what, off,
       self.wrong_prompts);
}

static void tests(fixture *self) {
    check(self, (trial){0}, LAST, "every round counts alike, and its samples by their weights");
    check(self, (trial){.resumed = true}, LAST, "a round that resumes amid its updates counts once");
    check(self, (trial){.relabel = true}, LAST, "pairs of a sample and a prompt weigh as much in all");
    check(self, (trial){.left_out = true}, LAST, "the loss is a mean over the samples that are not left out");
    check(self, (trial){.other_target = true}, 1, "samples that were drawn for another N are dropped");
    check(self, (trial){.moved = true}, 1, "and so are all, once the policy draws its own");
    trial many = {.rounds = ROOM + 50};
    const bool made = make(self, &many) == ORW_OK;
    ok(made && many.kept == ROOM * BATCH && many.oldest >= 50, "where room is short, the rounds before %d go",
       many.oldest);
}

int main(int argc, char **argv) {
    return fixture_main(argc, argv, "replay", settings, NULL, tests);
}
