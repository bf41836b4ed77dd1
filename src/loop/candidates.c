/* candidates.c - a round on a budget draws candidates, and scores those that screening chooses. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "orw/local.h"
#include "screen.h"
#include "search.h"

/* x[count, D]: the candidates as the archive would hold them, so that equal samples have distance 0. */
static orw_status encode_candidates(const orw_finetune_state *state, int count, float *x) {
    const orw_search *self = state->search;
    ORW_LOCAL(orw_free) float *samples = NULL;
    ORW_CALL(orw_decode_samples(state->setup, state->side, count, orw_sample_at(&self->candidates, 0), &samples));
    if (orw_all_finite(samples, (size_t)count * self->archive.size))
        return self->space.kind->encode(&self->space, NULL, count, samples, x);
    return orw_error(ORW_ERR_NUMERIC, "round %d: the policy's samples are not finite; expected a smaller finetune.rate",
                     state->batch->round);
}

static orw_status choose(const orw_finetune_state *state) {
    const orw_search *self = state->search;
    const int count = self->candidates.batch->plan.batch, batch = state->batch->plan.batch;
    const size_t D = self->archive.D;
    ORW_LOCAL(orw_free) float *x = calloc((size_t)count * D, sizeof *x);
    ORW_LOCAL(orw_free) double *predicted = calloc((size_t)count, sizeof *predicted);
    ORW_LOCAL(orw_free) int *chosen = calloc((size_t)batch, sizeof *chosen);
    int found;
    if (!x || !predicted || !chosen) return orw_error(ORW_ERR_SYSTEM, "no memory for %d candidates", count);
    ORW_CALL(encode_candidates(state, count, x));
    if (count > batch && !self->control) ORW_CALL(orw_screen_predict(&self->archive, count, x, predicted));
    ORW_CALL(orw_screen_choose(&self->archive, count, x, predicted,
                               orw_number_of(state->setup->place->config, "finetune.spacing"),
                               (int)fmin(batch, orw_search_calls_left(state)), chosen, &found));
    for (int i = 0; i < batch; i++)
        memcpy(orw_sample_at(&state->samples, i), orw_sample_at(&self->candidates, found ? chosen[i % found] : i),
               D * sizeof *x);
    return ORW_OK;
}

orw_status orw_search_draw(orw_finetune_state *state) {
    orw_sample_set *samples = &state->samples, *candidates = &state->search->candidates;
    const int batch = state->batch->plan.batch;
    if (orw_samples_done(samples, ORW_ROW_DRAWN) == batch) return ORW_OK; /* from a checkpoint */
    orw_pace_begin(candidates->pace, "round", state->round + 1);
    orw_sample_set_begin(candidates, samples->policy, ORW_PURPOSE_DRAW, (int)state->round);
    ORW_CALL(orw_draw_samples(candidates, &state->sampler, state->setup->seed, false));
    ORW_CALL(orw_comm_agree(state->comm, orw_comm_rank(state->comm) == 0 ? choose(state) : ORW_OK));
    const int64_t evaluations = orw_draw_evaluations(candidates) / batch;
    for (int i = 0; i < batch; i++) {
        orw_ledger_row(samples, ORW_ROW_DRAWN)[i] = 1;
        orw_ledger_row(samples, ORW_ROW_EVALUATIONS)[i] = (float)evaluations;
    }
    return orw_pool_broadcast(samples->x1);
}
