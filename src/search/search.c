/* search.c - what enters a search's archive, and how many rounds its budget leaves.
 *
 * A call is counted when its sample enters the archive, even if the score came from the cache. So a run does not depend
 * on what other runs, or itself before a kill, have scored. Only calls that were interrupted count besides. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "orw/local.h"
#include "orw/private/context.h"
#include "orw/private/score_cache.h"
#include "state.h"

enum { ROUND, REWARD, NUMBERS }; /* a record of the history */
enum { PATIENCE = 10 };          /* rounds without a new sample that end a run */

static bool ignores_rewards(const orw_method *method) {
    const bool uses_tau = method->weigh == orw_method_orw.weigh || method->weigh == orw_method_tilt.weigh;
    return uses_tau ? method->tau == 0 : method->weigh == orw_method_control.weigh;
}

orw_status orw_search_create(const orw_search_setup *setup, orw_checkpoint *checkpoint, orw_search **search) {
    static const orw_column columns[] = {{"value", "", "round, reward and numbers of each sample"}, ORW_COLUMNS_END};
    const orw_config *config = setup->place->config;
    if (!orw_score_cache_of(config))
        return orw_error(ORW_ERR_INPUT, "finetune.calls: found %d, expected 0 unless the whole experiment has a budget",
                         orw_budget_calls(config));
    orw_search *self = *search = malloc(sizeof *self);
    if (!self) return orw_error(ORW_ERR_SYSTEM, "no memory for a search");
    *self = (orw_search){.setup = *setup,
                         .settings = orw_search_settings_of(config),
                         .control = ignores_rewards(setup->method),
                         .archive = {.size = (size_t)setup->columns->count, .D = (size_t)setup->columns->varying}};
    ORW_CALL(orw_table_create("archive", columns, &self->history));
    return orw_checkpoint_add_table(checkpoint, self->history);
}

void orw_search_destroy(orw_search **search) {
    if (!*search) return;
    orw_table_destroy(&(*search)->history);
    orw_archive_clear(&(*search)->archive);
    free(*search);
    *search = NULL;
}

/* ---------------------------------------------------------------- the archive ----------------------------------- */

static orw_status add(orw_search *self, const float *sample, float reward) {
    ORW_LOCAL(orw_free) float *x = calloc(self->archive.D, sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for a sample");
    orw_columns_standardise(self->setup.columns, 1, sample, x);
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

orw_status orw_search_restore(orw_search *self, int64_t rounds) {
    const orw_context *context = orw_context_of(self->setup.place->config);
    const size_t size = self->archive.size;
    self->unpaid = self->archive.from_table = context->given.count;
    for (int i = 0; i < context->given.count; i++)
        ORW_CALL(add(self, context->given.samples + (size_t)i * size, context->given.scores[i]));
    for (int i = 0; i < context->tried.count; i++) {
        const float *sample = context->tried.samples + (size_t)i * size;
        if (!orw_archive_has(&self->archive, sample))
            ORW_CALL(add(self, sample, context->tried.scores[i]));
        else if (context->given.count)
            self->unpaid--; /* the trial called the reward all the same */
    }
    ORW_CALL(restore_history(self, rounds));
    orw_archive_sort(&self->archive);
    return ORW_OK;
}

orw_status orw_search_observe(orw_search *self, int64_t round, int count, const float *designs, const float *rewards) {
    for (int i = 0; i < count; i++) {
        const float *design = designs + (size_t)i * self->archive.size;
        if (orw_archive_has(&self->archive, design)) continue;
        ORW_CALL(add(self, design, rewards[i]));
        self->last_new = round;
        ORW_CALL(append_history(self, design, rewards[i]));
    }
    orw_archive_sort(&self->archive);
    return orw_seconds() < self->write_after ? ORW_OK : orw_search_save(self);
}

void orw_search_replay(const orw_search *self, double offset, int count, int *chosen) {
    if (self->control)
        orw_archive_draw_uniform(&self->archive, offset, count, chosen);
    else
        orw_archive_draw(&self->archive, self->settings.replay, offset, count, chosen);
}

const float *orw_search_x(const orw_search *self, int chosen) {
    return self->archive.x + (size_t)chosen * self->archive.D;
}

/* ---------------------------------------------------------------- the budget ------------------------------------ */

void orw_search_end_evaluations(orw_search *self) {
    self->evaluated = true;
}

int orw_search_calls_left(const orw_search *self) {
    const orw_place *place = self->setup.place;
    const int lost = orw_lost_calls(place, self->setup.rewards);
    const int reserved = self->evaluated ? lost
                                         : (int)fmax(orw_config_int(place->config, "evaluate.count"),
                                                     orw_search_evaluation_count(place, self->setup.rewards) + lost);
    const int left = self->settings.calls - orw_search_calls_made(self) - reserved;
    return left > 0 ? left : 0;
}

int orw_search_rounds_left(const orw_search *self, int64_t rounds) {
    const int batch = self->settings.batch;
    return rounds - self->last_new >= PATIENCE ? 0 : (orw_search_calls_left(self) + batch - 1) / batch;
}

orw_status orw_search_check_reward(orw_search *self, int64_t rounds) {
    const int failures = self->last_new == rounds ? orw_archive_outage(&self->archive, self->archive.count - 1) : 0;
    if (failures == 0) return ORW_OK;
    ORW_CALL(orw_search_save(self));
    return orw_error(ORW_ERR_INPUT,
                     "the reward has failed %d times in a row, expected some scores; the same command continues with "
                     "the %s, and %s/best.csv has the results so far",
                     failures, orw_search_rounds_left(self, rounds) ? "remaining calls" : "last evaluation only",
                     self->setup.place->directory);
}

orw_status orw_search_finish(orw_search *self, orw_dictionary *about) {
    const orw_place *place = self->setup.place;
    if (orw_search_calls_left(self) > 0)
        orw_warn("%s: ends with %d calls of its budget left, because the policy draws no new row", place->directory,
                 orw_search_calls_left(self));
    return orw_search_report(self, orw_search_calls_made(self) + orw_lost_calls(place, self->setup.rewards), about);
}
