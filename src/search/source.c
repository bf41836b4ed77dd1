/* source.c - the search as the loop's source of samples. The policy draws candidates, and the search says which designs
 * are scored, learnt from and evaluated. */
#include <limits.h>
#include <stdlib.h>

#include "base/local.h"
#include "loop/source.h"
#include "model/latent.h"
#include "state.h"

typedef struct source {
    orw_search *search;
    orw_sample_set candidates;
    orw_runner runner; /* theirs, which writes no checkpoint */
    double save_after; /* when a proposal is worth a checkpoint again, by orw_seconds */
} source;

/* A budget pays for no evaluation between the first designs and the best ones, and is its own limit. */
static orw_status configure(const orw_finetune_setup *setup, orw_loop_settings *settings) {
    const orw_search_settings own = orw_search_settings_of(setup->place->config);
    if (orw_is_best_of_n(setup->method))
        return orw_error(ORW_ERR_INPUT, "finetune.calls: found a budget for best_of_n, expected finetune.rounds");
    if (settings->weight.best_of)
        return orw_error(ORW_ERR_INPUT, "weight.best_of: found %d, expected 0 in a search (finetune.calls)",
                         settings->weight.best_of);
    ORW_CALL(orw_search_check(&own, setup->method, setup->rewards ? orw_scores_budget(setup->rewards->scores) : NULL));
    settings->rounds = orw_planned_rounds(&own);
    settings->open_ended = settings->narrows = true;
    settings->draws = own.screen;
    settings->replays = own.replay > 0;
    if (settings->replays && !settings->minibatch) settings->minibatch = own.batch;
    settings->evaluate.every = INT_MAX;
    settings->call_limit = 0;
    settings->sampling.cache = "";
    return ORW_OK;
}

static orw_status create(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const orw_search_setup search = {setup->place, orw_network_columns(setup->network), setup->rewards, setup->method,
                                     setup->seed};
    source *self = state->source_data = calloc(1, sizeof *self);
    return self ? orw_search_create(&search, &self->search) : orw_error(ORW_ERR_SYSTEM, "no memory for a search");
}

static orw_status open_source(orw_finetune_state *state) {
    ORW_CALL(orw_comm_agree(state->comm, create(state)));
    source *self = state->source_data;
    state->source_table = self->search->history;
    self->runner = orw_runner_of(state->setup->place, &state->settings.sampling);
    return orw_sample_set_open(state->setup, &self->runner, state->side,
                               state->settings.draws * state->settings.sampling.batch, 1, 0, &self->candidates);
}

static void close_source(void *data) {
    source *self = data;
    orw_search_destroy(&self->search);
    orw_sample_set_close(&self->candidates);
    free(self);
}

static orw_search *search_of(const void *data) {
    return ((const source *)data)->search;
}

static orw_status restore(orw_finetune_state *state) {
    orw_search *search = search_of(state->source_data);
    ORW_CALL(orw_comm_agree(state->comm, orw_search_restore(search, state->round)));
    state->rounds = (int)state->round + orw_search_rounds_left(search, state->round);
    return ORW_OK;
}

static orw_status propose(source *self, orw_finetune_state *state) {
    const size_t batch = (size_t)state->batch->plan.batch;
    ORW_LOCAL(orw_free) float *designs = calloc(batch * orw_image_size(state->setup), sizeof *designs);
    ORW_CALL(
        orw_comm_agree(state->comm, designs ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %zu designs", batch)));
    ORW_CALL(orw_search_propose(self->search, (int)state->round, orw_sample_at(&self->candidates, 0), designs,
                                &state->distinct));
    const int count = state->distinct ? state->distinct : orw_search_best_designs(self->search, 1, designs);
    return orw_sample_set_assign(&state->samples, count, designs);
}

/* A checkpoint before the calls lets a run that is killed score these designs and no others, on any machine. The first
 * designs are the same anywhere, and quick rounds are not worth waiting for the disk. */
static orw_status save_proposal(source *self, orw_finetune_state *state) {
    const double share = 0.05, began = orw_seconds(); /* of the run's time that may go into it */
    bool due = state->round > 0 && began >= self->save_after;
    ORW_CALL(orw_comm_broadcast(state->comm, &due, sizeof due));
    if (!due) return ORW_OK;
    ORW_CALL(orw_finetune_checkpoint(state, false));
    self->save_after = began + (orw_seconds() - began) / share;
    return ORW_OK;
}

static orw_status draw(orw_finetune_state *state) {
    source *self = state->source_data;
    const int batch = state->batch->plan.batch;
    orw_runner_begin(&self->runner, "round", state->round + 1);
    orw_sample_set_begin(&self->candidates, state->samples.policy, ORW_PURPOSE_DRAW, (int)state->round);
    ORW_CALL(orw_draw_samples(&self->candidates, &state->settings.sampler, state->setup->seed));
    ORW_CALL(propose(self, state));
    const int64_t evaluations = orw_draw_evaluations(&self->candidates) / batch;
    for (int i = 0; i < batch; i++) orw_result_row(&state->samples, ORW_ROW_EVALUATIONS)[i] = (float)evaluations;
    return save_proposal(self, state);
}

static orw_status tell_rewards(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    ORW_LOCAL(orw_free) double *rewards = calloc((size_t)batch->plan.batch, sizeof *rewards);
    if (!rewards) return orw_error(ORW_ERR_SYSTEM, "no memory for %d rewards", batch->plan.batch);
    for (int i = 0; i < state->distinct; i++) /* in batch->reward, a failure has the worst reward */
        rewards[i] = orw_rewards_sum(state->setup->rewards, batch->part + (ptrdiff_t)i * batch->parts);
    return orw_search_observe(search_of(state->source_data), (int)state->round, state->distinct, rewards);
}

static orw_status observe(orw_finetune_state *state) {
    return orw_comm_agree(state->comm, tell_rewards(state));
}

static const float *replay(const void *data, double offset, int count, int *chosen) {
    const orw_search *search = search_of(data);
    if (search->control)
        orw_archive_draw_uniform(&search->archive, offset, count, chosen);
    else
        orw_archive_draw(&search->archive, search->settings.replay, offset, count, chosen);
    return search->archive.x;
}

static orw_status plan(orw_finetune_state *state) {
    orw_search *search = search_of(state->source_data);
    state->rounds = (int)state->round + orw_search_rounds_left(search, state->round);
    const orw_status status = orw_comm_agree(state->comm, orw_search_check_reward(search, state->round));
    return status == ORW_OK ? ORW_OK : orw_finetune_save_on_failure(state, status);
}

/* Those that the search pays for anyway: the first designs, or after a round the best. */
static orw_status select_designs(const void *data, orw_evaluation *evaluation) {
    const orw_finetune_setup *setup = evaluation->setup;
    const orw_budget *budget = orw_scores_budget(setup->rewards->scores);
    const int most = evaluation->settings->evaluate.count;
    if (!budget) return ORW_OK; /* its runs are refused */
    evaluation->rows = calloc((size_t)most * orw_image_size(setup), sizeof *evaluation->rows);
    if (!evaluation->rows) return orw_error(ORW_ERR_SYSTEM, "no memory for %d designs", most);
    if (evaluation->clock.round == 0)
        return orw_search_first_designs(evaluation->settings->evaluate.seed, budget,
                                        orw_network_columns(setup->network), most, evaluation->rows,
                                        &evaluation->row_count);
    evaluation->row_count = orw_search_best_designs(search_of(data), most, evaluation->rows);
    return ORW_OK;
}

/* A run that a longer reward.timeout would continue keeps its state. */
static orw_status finish(orw_finetune_state *state, bool complete) {
    orw_search *search = search_of(state->source_data);
    if (!complete) return orw_search_save(search);
    ORW_CALL(orw_comm_agree(state->comm, orw_search_finish(search, state->work.about)));
    state->work.keep |= orw_dictionary_get(state->work.about, "continues_above") != NULL;
    return orw_comm_broadcast(state->comm, &state->work.keep, sizeof state->work.keep);
}

const orw_source *orw_search_source(const orw_config *config) {
    static const orw_source search = {.configure = configure,
                                      .open = open_source,
                                      .restore = restore,
                                      .draw = draw,
                                      .observe = observe,
                                      .replay = replay,
                                      .plan = plan,
                                      .select = select_designs,
                                      .finish = finish,
                                      .close = close_source,
                                      .add_cost = orw_search_add_cost};
    return orw_budget_calls(config) ? &search : NULL;
}
