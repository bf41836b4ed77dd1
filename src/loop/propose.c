/* propose.c - rounds on a budget of reward calls. The policy draws candidates, and the search says what is scored. */
#include "propose.h"

#include <stdlib.h>
#include <string.h>

#include "orw/latent.h"
#include "orw/local.h"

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

orw_status orw_proposals_draw(orw_finetune_state *state) {
    orw_sample_set *samples = &state->samples, *candidates = &state->candidates;
    const int batch = state->batch->plan.batch;
    orw_status status = ORW_OK;
    if (orw_samples_done(samples, ORW_ROW_DRAWN) == batch) return ORW_OK; /* from a checkpoint */
    orw_pace_begin(candidates->pace, "round", state->round + 1);
    orw_sample_set_begin(candidates, samples->policy, ORW_PURPOSE_DRAW, (int)state->round);
    ORW_CALL(orw_draw_samples(candidates, &state->sampler, state->setup->seed, false));
    if (orw_comm_rank(state->comm) == 0)
        status = orw_search_propose(state->search, (int)state->round, orw_sample_at(candidates, 0),
                                    orw_sample_at(samples, 0));
    ORW_CALL(orw_comm_agree(state->comm, status));
    const int64_t evaluations = orw_draw_evaluations(candidates) / batch;
    for (int i = 0; i < batch; i++) {
        orw_ledger_row(samples, ORW_ROW_DRAWN)[i] = 1;
        orw_ledger_row(samples, ORW_ROW_EVALUATIONS)[i] = (float)evaluations;
    }
    return orw_pool_broadcast(samples->x1);
}

orw_status orw_proposals_observe(orw_finetune_state *state, const orw_sample_set *scored) {
    const orw_batch *batch = scored->batch;
    const size_t size = orw_image_size(state->setup);
    const bool in_round = scored->purpose == ORW_PURPOSE_DRAW && state->round < state->rounds;
    ORW_LOCAL(orw_free) float *designs = calloc((size_t)batch->plan.batch * (size + 1), sizeof *designs);
    if (!designs) return orw_error(ORW_ERR_SYSTEM, "no memory for %d designs", batch->plan.batch);
    float *rewards = designs + (size_t)batch->plan.batch * size;
    int count = 0;
    for (int i = 0; i < batch->plan.batch; i++) {
        const float *design = orw_pool_rows(scored->decoded) + (size_t)i * size;
        if (batch->left_out[i] || !orw_all_finite(design, size)) continue;
        memcpy(designs + (size_t)count * size, design, size * sizeof *design);
        rewards[count++] = orw_rewards_sum(state->setup->rewards, batch->part + (ptrdiff_t)i * batch->parts);
    }
    return orw_search_observe(state->search, state->round + in_round, count, designs, rewards);
}

orw_status orw_proposals_plan(orw_finetune_state *state) {
    state->rounds = (int)state->round + orw_search_rounds_left(state->search, state->round);
    const orw_status status = orw_comm_agree(state->comm, orw_search_check_reward(state->search, state->round));
    return status == ORW_OK ? ORW_OK : orw_finetune_save_on_failure(state, status);
}

orw_status orw_proposals_restore(orw_finetune_state *state) {
    ORW_CALL(orw_comm_agree(state->comm, orw_search_restore(state->search, state->round)));
    state->rounds = (int)state->round + orw_search_rounds_left(state->search, state->round);
    if (state->sums.updates > 0 && state->rounds == state->round) state->rounds++; /* its calls are made already */
    return ORW_OK;
}
