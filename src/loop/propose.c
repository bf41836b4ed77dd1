/* propose.c - rounds on a budget of reward calls. The policy draws candidates, and the search says what is scored. */
#include "propose.h"

#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "model/latent.h"

orw_status orw_proposals_open(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const orw_config *config = setup->place->config;
    if (orw_budget_calls(config) == 0) return ORW_OK;
    const orw_search_setup search = {setup->place, orw_network_columns(setup->network), setup->rewards, setup->method,
                                     setup->seed};
    ORW_CALL(orw_comm_agree(state->comm, orw_search_create(&search, state->work.checkpoint, &state->search)));
    state->candidates_pace = orw_pace_of(setup->place);
    return orw_sample_set_open(setup, &state->candidates_pace, state->side, orw_search_draws(config), 1, 0,
                               &state->candidates);
}

static orw_status propose(orw_finetune_state *state) {
    const size_t batch = (size_t)state->batch->plan.batch;
    ORW_LOCAL(orw_free) float *designs = calloc(batch * orw_image_size(state->setup), sizeof *designs);
    ORW_CALL(
        orw_comm_agree(state->comm, designs ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %zu designs", batch)));
    ORW_CALL(orw_search_propose(state->search, (int)state->round, orw_sample_at(&state->candidates, 0), designs,
                                &state->distinct));
    const int count = state->distinct ? state->distinct : orw_search_best_designs(state->search, 1, designs);
    return orw_sample_set_assign(&state->samples, count, designs);
}

/* A checkpoint before the calls lets a run that is killed score these designs and no others, on any machine. The first
 * designs are the same anywhere, and quick rounds are not worth waiting for the disk. */
static orw_status save_proposal(orw_finetune_state *state) {
    const double share = 0.05, began = orw_seconds(); /* of the run's time that may go into it */
    bool due = state->round > 0 && began >= state->save_after;
    ORW_CALL(orw_comm_broadcast(state->comm, &due, sizeof due));
    if (!due) return ORW_OK;
    ORW_CALL(orw_finetune_checkpoint(state, false));
    state->save_after = began + (orw_seconds() - began) / share;
    return ORW_OK;
}

orw_status orw_proposals_draw(orw_finetune_state *state) {
    orw_sample_set *candidates = &state->candidates;
    const int batch = state->batch->plan.batch;
    orw_pace_begin(candidates->pace, "round", state->round + 1);
    orw_sample_set_begin(candidates, state->samples.policy, ORW_PURPOSE_DRAW, (int)state->round);
    ORW_CALL(orw_draw_samples(candidates, &state->sampler, state->setup->seed, false));
    ORW_CALL(propose(state));
    const int64_t evaluations = orw_draw_evaluations(candidates) / batch;
    for (int i = 0; i < batch; i++) orw_ledger_row(&state->samples, ORW_ROW_EVALUATIONS)[i] = (float)evaluations;
    return save_proposal(state);
}

static orw_status observe(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    ORW_LOCAL(orw_free) double *rewards = calloc((size_t)batch->plan.batch, sizeof *rewards);
    if (!rewards) return orw_error(ORW_ERR_SYSTEM, "no memory for %d rewards", batch->plan.batch);
    for (int i = 0; i < state->distinct; i++) /* in batch->reward, a failure has the worst reward */
        rewards[i] = orw_rewards_sum(state->setup->rewards, batch->part + (ptrdiff_t)i * batch->parts);
    return orw_search_observe(state->search, (int)state->round, state->distinct, rewards);
}

orw_status orw_proposals_observe(orw_finetune_state *state) {
    return orw_comm_agree(state->comm, observe(state));
}

orw_status orw_proposals_plan(orw_finetune_state *state) {
    state->rounds = (int)state->round + orw_search_rounds_left(state->search, state->round);
    const orw_status status = orw_comm_agree(state->comm, orw_search_check_reward(state->search, state->round));
    return status == ORW_OK ? ORW_OK : orw_finetune_save_on_failure(state, status);
}

orw_status orw_proposals_finish(orw_finetune_state *state) {
    ORW_CALL(orw_comm_agree(state->comm, orw_search_finish(state->search, state->work.about)));
    state->work.keep |= orw_dictionary_get(state->work.about, "continues_above") != NULL;
    return orw_comm_broadcast(state->comm, &state->work.keep, sizeof state->work.keep);
}

orw_status orw_proposals_restore(orw_finetune_state *state) {
    ORW_CALL(orw_comm_agree(state->comm, orw_search_restore(state->search, state->round)));
    state->rounds = (int)state->round + orw_search_rounds_left(state->search, state->round);
    return ORW_OK;
}
