/* search.c - a run's archive: what enters it, how many rounds its budget leaves, and best.csv.
 *
 * A call is counted when its sample enters the archive, even if the score came from the cache. So a run does not depend
 * on what other runs, or itself before a kill, have scored. Only calls that were interrupted count besides. */
#include "search.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "orw/local.h"
#include "orw/private/score_cache.h"

enum { ROUND, REWARD, NUMBERS }; /* a record of the history */
enum { PATIENCE = 10 };          /* rounds without a new sample that end a run */

static bool ignores_rewards(const orw_method *method) {
    const bool uses_tau = method->weigh == orw_method_orw.weigh || method->weigh == orw_method_tilt.weigh;
    return uses_tau ? method->tau == 0 : method->weigh == orw_method_control.weigh;
}

static orw_status create(orw_finetune_state *state) {
    static const orw_column columns[] = {{"value", "", "round, reward and numbers of each sample"}, ORW_COLUMNS_END};
    orw_search *self = state->search = calloc(1, sizeof *self);
    if (!self) return orw_error(ORW_ERR_SYSTEM, "no memory for an archive");
    self->space = orw_space_resolve((orw_space){.flow = state->setup->network});
    self->archive = (orw_archive){.size = orw_image_size(state->setup), .D = state->batch->D};
    self->control = ignores_rewards(state->setup->method);
    self->pace = orw_pace_of(state->setup->place);
    ORW_CALL(orw_table_create("archive", columns, &self->history));
    return orw_checkpoint_add_table(state->work.checkpoint, self->history);
}

orw_status orw_search_open(orw_finetune_state *state) {
    const orw_config *config = state->setup->place->config;
    if (orw_budget_calls(config) == 0) return ORW_OK;
    if (!orw_score_cache_of(config))
        return orw_error(ORW_ERR_INPUT, "finetune.calls: found %d, expected 0 unless the whole experiment has a budget",
                         orw_budget_calls(config));
    ORW_CALL(orw_comm_agree(state->comm, create(state)));
    const int count = state->batch->plan.batch * (int)orw_number_of(config, "finetune.screen");
    return orw_sample_set_open(state->setup, &state->search->pace, state->side, count, 1, 0,
                               &state->search->candidates);
}

void orw_search_destroy(orw_search **search) {
    if (!*search) return;
    orw_sample_set_close(&(*search)->candidates);
    orw_table_destroy(&(*search)->history);
    orw_archive_clear(&(*search)->archive);
    free(*search);
    *search = NULL;
}

/* ---------------------------------------------------------------- the archive ----------------------------------- */

static orw_status add(orw_search *self, const float *sample, float reward) {
    ORW_LOCAL(orw_free) float *x = calloc(self->archive.D, sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for a sample");
    ORW_CALL(self->space.kind->encode(&self->space, NULL, 1, sample, x));
    return orw_archive_add(&self->archive, sample, x, reward);
}

static orw_status append_history(orw_search *self, const float *sample, float reward) {
    const double head[NUMBERS] = {[ROUND] = (double)self->last_new, [REWARD] = reward};
    for (size_t k = 0; k < NUMBERS + self->archive.size; k++) {
        const double value = k < NUMBERS ? head[k] : sample[k - NUMBERS];
        ORW_CALL(orw_table_append(self->history, &value));
    }
    return ORW_OK;
}

/* A round that was interrupted adds its samples again. */
static orw_status restore_history(orw_search *self, int64_t rounds) {
    const int64_t size = (int64_t)self->archive.size;
    ORW_LOCAL(orw_free) float *sample = calloc((size_t)size, sizeof *sample);
    if (!sample) return orw_error(ORW_ERR_SYSTEM, "no memory for a sample");
    int64_t at = 0;
    for (; at + NUMBERS + size <= self->history->rows; at += NUMBERS + size) {
        const double *record = self->history->values + at;
        if (record[ROUND] > (double)rounds) break;
        for (int64_t k = 0; k < size; k++) sample[k] = (float)record[NUMBERS + k];
        ORW_CALL(add(self, sample, (float)record[REWARD]));
        self->last_new = (int64_t)record[ROUND];
    }
    self->history->rows = at;
    return ORW_OK;
}

orw_status orw_search_restore(orw_finetune_state *state) {
    orw_search *self = state->search;
    if (!self) return ORW_OK;
    const orw_context *context = orw_context_of(state->setup->place->config);
    const size_t size = self->archive.size;
    self->given = self->archive.given = context->given.count;
    for (int i = 0; i < context->given.count; i++)
        ORW_CALL(add(self, context->given.samples + (size_t)i * size, context->given.scores[i]));
    for (int i = 0; i < context->tried.count; i++) {
        const float *sample = context->tried.samples + (size_t)i * size;
        if (!orw_archive_has(&self->archive, sample))
            ORW_CALL(add(self, sample, context->tried.scores[i]));
        else if (context->given.count)
            self->given--; /* the trial called the reward all the same */
    }
    ORW_CALL(restore_history(self, state->round));
    orw_archive_sort(&self->archive);
    orw_search_plan(state);
    if (state->sums.updates > 0 && state->rounds == state->round) state->rounds++; /* its calls are made already */
    return ORW_OK;
}

orw_status orw_search_add(orw_finetune_state *state, const orw_sample_set *scored) {
    orw_search *self = state->search;
    const orw_batch *batch = scored->batch;
    if (!self) return ORW_OK;
    for (int i = 0; i < batch->plan.batch; i++) {
        const float *sample = orw_pool_rows(scored->decoded) + (size_t)i * self->archive.size;
        const float reward = orw_rewards_sum(state->setup->rewards, batch->part + (ptrdiff_t)i * batch->parts);
        if (batch->left_out[i] || !orw_all_finite(sample, self->archive.size)) continue;
        if (orw_archive_has(&self->archive, sample)) continue;
        ORW_CALL(add(self, sample, reward));
        self->last_new = state->round + (scored->purpose == ORW_PURPOSE_DRAW && !self->evaluated);
        ORW_CALL(append_history(self, sample, reward));
    }
    orw_archive_sort(&self->archive);
    return orw_search_write(state, false);
}

/* ---------------------------------------------------------------- the budget ------------------------------------ */

static int calls_made(const orw_search *self) {
    return self->archive.count - self->given;
}

int orw_search_calls_left(const orw_finetune_state *state) {
    const orw_config *config = state->setup->place->config;
    const int lost = orw_lost_calls(state->setup);
    const int reserved = state->search->evaluated ? lost
                                                  : (int)fmax(orw_config_int(config, "evaluate.count"),
                                                              orw_evaluation_count(state->setup) + lost);
    const int left = orw_budget_calls(config) - calls_made(state->search) - reserved;
    return left > 0 ? left : 0;
}

void orw_search_plan(orw_finetune_state *state) {
    if (!state->search) return;
    const int batch = state->batch->plan.batch;
    const bool exhausted = state->round - state->search->last_new >= PATIENCE;
    state->rounds = (int)state->round + (exhausted ? 0 : (orw_search_calls_left(state) + batch - 1) / batch);
}

/* ---------------------------------------------------------------- results --------------------------------------- */

/* A function that is minimised keeps its own sign. */
static float shown_reward(const orw_finetune_state *state, size_t rank) {
    const orw_rewards *rewards = state->setup->rewards;
    const orw_archive *archive = &state->search->archive;
    const float reward = archive->reward[archive->order[rank]];
    return rewards->trained == 1 && rewards->part[0].weight == -1 ? 0 - reward : reward;
}

orw_status orw_search_write(orw_finetune_state *state, bool always) {
    const double share = 0.02, began = orw_seconds(); /* of the run's time that may go into writing */
    orw_search *self = state->search;
    char path[ORW_PATH];
    if (!self || orw_comm_rank(state->comm) != 0 || (!always && began < self->write_after)) return ORW_OK;
    const orw_archive *archive = &self->archive;
    const size_t count = (size_t)orw_archive_scored(archive), size = archive->size;
    ORW_LOCAL(orw_free) float *samples = calloc(count * (size + 2) + 1, sizeof *samples);
    if (!samples) return orw_error(ORW_ERR_SYSTEM, "no memory to write %zu samples", count);
    float *rewards = samples + count * size, *given = rewards + count;
    for (size_t rank = 0; rank < count; rank++) {
        memcpy(samples + rank * size, archive->samples + (size_t)archive->order[rank] * size, size * sizeof *samples);
        rewards[rank] = shown_reward(state, rank);
        given[rank] = archive->order[rank] < archive->given;
    }
    ORW_CALL(orw_place_path(state->setup->place, "best.csv", path, sizeof path));
    ORW_CALL(self->space.kind->write_scored(&self->space, path, (int)count, samples, rewards,
                                            archive->given ? given : NULL));
    self->write_after = began + (orw_seconds() - began) / share;
    return ORW_OK;
}

orw_status orw_search_check_failures(orw_finetune_state *state) {
    const orw_archive *archive = state->search ? &state->search->archive : NULL;
    if (!archive || state->search->last_new != state->round) return ORW_OK;
    const int failures = orw_archive_outage(archive, archive->count - 1);
    if (failures == 0) return ORW_OK;
    ORW_CALL(orw_search_write(state, true));
    return orw_error(ORW_ERR_INPUT,
                     "the reward has failed %d times in a row, expected some scores; the same command continues with "
                     "the %s, and %s/best.csv has the results so far",
                     failures, state->round < state->rounds ? "remaining calls" : "last evaluation only",
                     state->setup->place->directory);
}

orw_status orw_search_finish(orw_finetune_state *state) {
    const orw_search *self = state->search;
    const char *directory = state->setup->place->directory;
    if (!self) return ORW_OK;
    ORW_CALL(orw_search_write(state, true));
    if (orw_search_calls_left(state) > 0)
        orw_warn("%s: ends with %d calls of its budget left, because the policy draws no new %s", directory,
                 orw_search_calls_left(state), self->space.kind->noun);
    const int calls = calls_made(self) + orw_lost_calls(state->setup);
    if (self->archive.given) {
        size_t rank = 0;
        while (self->archive.order[rank] >= self->archive.given) rank++;
        ORW_CALL(
            orw_dictionary_set(state->work.about, "best_reward_in_table", "%.9g", (double)shown_reward(state, rank)));
    }
    orw_log("%s: %d reward calls, %d failed; the best reward is %g (best.csv)", directory, calls,
            self->archive.count - orw_archive_scored(&self->archive), (double)shown_reward(state, 0));
    ORW_CALL(orw_dictionary_set(state->work.about, "reward_calls", "%d", calls));
    return orw_dictionary_set(state->work.about, "best_reward", "%.9g", (double)shown_reward(state, 0));
}
