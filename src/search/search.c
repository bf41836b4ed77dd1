/* search.c - proposals, observations, and the budget.
 *
 * The budget counts the designs in the archive, even those whose score was stored already. So a run does not depend on
 * what other runs, or itself before a kill, have scored. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "state.h"

enum { ROUND, REWARD, NUMBERS }; /* a record of the history */
enum { PATIENCE = 10 };          /* rounds without a new design that end a run */

static bool ignores_rewards(const orw_method *method) {
    return method->scale_free || method->compares ? method->weigh == orw_method_control.weigh : method->tau == 0;
}

orw_status orw_search_create(const orw_search_setup *setup, orw_search **search) {
    static const orw_column columns[] = {{"value", "", "round, reward and numbers of each sample"}, ORW_COLUMNS_END};
    const orw_config *config = setup->place->config;
    const orw_budget *budget = orw_scores_budget(setup->rewards->scores);
    if (!budget)
        return orw_error(ORW_ERR_INPUT, "finetune.calls: found %d, expected 0 unless the whole experiment has a budget",
                         orw_budget_calls(config));
    orw_search *self = *search = malloc(sizeof *self);
    if (!self) return orw_error(ORW_ERR_SYSTEM, "no memory for a search");
    *self = (orw_search){.setup = *setup,
                         .settings = orw_search_settings_of(config),
                         .budget = budget,
                         .control = ignores_rewards(setup->method)};
    ORW_CALL(orw_archive_open(budget, setup->columns, &self->archive, &self->unpaid));
    return orw_table_create("archive", columns, &self->history);
}

void orw_search_destroy(orw_search **search) {
    if (!*search) return;
    orw_table_destroy(&(*search)->history);
    orw_archive_clear(&(*search)->archive);
    free(*search);
    *search = NULL;
}

/* ---------------------------------------------------------------- the history ----------------------------------- */

static int record_count(const orw_search *self) {
    return (int)(self->history->rows / (NUMBERS + self->setup.columns->count));
}

static double *record_at(const orw_search *self, int i) {
    return self->history->values + (size_t)i * (size_t)(NUMBERS + self->setup.columns->count);
}

static void read_design(const orw_search *self, int i, float *design) {
    for (int k = 0; k < self->setup.columns->count; k++) design[k] = (float)record_at(self, i)[NUMBERS + k];
}

static orw_status append_pending(orw_search *self, const float *design) {
    const double head[NUMBERS] = {[ROUND] = INFINITY, [REWARD] = NAN};
    for (int k = 0; k < NUMBERS + self->setup.columns->count; k++) {
        const double value = k < NUMBERS ? head[k] : design[k - NUMBERS];
        ORW_CALL(orw_table_append(self->history, &value));
    }
    return ORW_OK;
}

/* Adds the records before `end` to the archive. */
static orw_status archive_records(orw_search *self, int end) {
    ORW_LOCAL(orw_free) float *design = calloc((size_t)self->setup.columns->count, sizeof *design);
    if (!design) return orw_error(ORW_ERR_SYSTEM, "no memory for a design");
    for (; self->observed < end; self->observed++) {
        const double *record = record_at(self, self->observed);
        read_design(self, self->observed, design);
        ORW_CALL(orw_archive_add(&self->archive, design, record[REWARD]));
        self->last_new = (int64_t)record[ROUND];
    }
    orw_archive_sort(&self->archive);
    return ORW_OK;
}

static bool is_pending(const orw_search *self, const float *design) {
    for (int i = self->observed; i < record_count(self); i++) {
        int k = 0;
        while (k < self->setup.columns->count && record_at(self, i)[NUMBERS + k] == design[k]) k++;
        if (k == self->setup.columns->count) return true;
    }
    return false;
}

static orw_status append_if_new(void *context, const float *design) {
    orw_search *self = context;
    return orw_archive_has(&self->archive, design) || is_pending(self, design) ? ORW_OK : append_pending(self, design);
}

/* late[end]: did the record's design run out of time under a shorter limit? */
static orw_status find_late(const orw_search *self, int end, bool *late) {
    ORW_LOCAL(orw_free) float *design = calloc((size_t)self->setup.columns->count, sizeof *design);
    if (!design) return orw_error(ORW_ERR_SYSTEM, "no memory for a design");
    for (int i = 0; i < end; i++) {
        if (isfinite(record_at(self, i)[REWARD])) continue;
        read_design(self, i, design);
        const double exceeded = orw_scores_exceeded(self->setup.rewards, design);
        late[i] = exceeded > 0 && exceeded < self->settings.timeout;
    }
    return ORW_OK;
}

/* Of the first *end records, such ones move behind the others and are pending again. Rank 0 decides. Collective. */
static orw_status retry_late(orw_search *self, int *end) {
    const orw_comm *comm = self->setup.place->comm;
    const size_t bytes = (size_t)(NUMBERS + self->setup.columns->count) * sizeof(double);
    const int count = *end;
    ORW_LOCAL(orw_free) bool *late = calloc((size_t)count + 1, sizeof *late);
    ORW_LOCAL(orw_free) double *moved = malloc(bytes);
    orw_status status = late && moved ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d designs", count);
    if (status == ORW_OK && orw_comm_rank(comm) == 0) status = find_late(self, count, late);
    ORW_CALL(orw_comm_agree(comm, status));
    ORW_CALL(orw_comm_broadcast(comm, late, (size_t)count * sizeof *late));
    for (int i = count - 1; i >= 0; i--) {
        if (!late[i]) continue;
        memcpy(moved, record_at(self, i), bytes);
        moved[ROUND] = INFINITY;
        --*end;
        memmove(record_at(self, i), record_at(self, i + 1), (size_t)(*end - i) * bytes);
        memcpy(record_at(self, *end), moved, bytes);
    }
    if (*end < count)
        orw_log("%s: %d designs that ran out of time are tried again under the longer reward.timeout",
                self->setup.place->directory, count - *end);
    return ORW_OK;
}

/* The designs of a round that was interrupted are pending again. */
orw_status orw_search_restore(orw_search *self, int64_t rounds) {
    int end = 0;
    while (end < record_count(self) && record_at(self, end)[ROUND] <= (double)rounds) end++;
    ORW_CALL(retry_late(self, &end));
    ORW_CALL(archive_records(self, end));
    return orw_scores_migrate_calls(self->setup.rewards, self->setup.place, append_if_new, self);
}

/* ---------------------------------------------------------------- ask and tell ---------------------------------- */

static int calls_left(const orw_search *self) {
    return (int)fmax(self->settings.calls - orw_search_calls_made(self), 0);
}

static orw_status choose(const orw_search *self, int round, const float *draws, float *designs, int *count) {
    const int wanted = orw_round_size(&self->settings, orw_search_calls_made(self));
    ORW_CALL(orw_spread_rows(self->settings.seed, self->budget, self->setup.columns, &self->archive, designs, count));
    return *count ? ORW_OK : orw_choose_designs(self, round, draws, wanted, designs, count);
}

/* Rank 0 chooses. Collective. */
static orw_status add_pending(orw_search *self, int round, const float *draws) {
    const orw_comm *comm = self->setup.place->comm;
    const size_t size = (size_t)self->setup.columns->count;
    ORW_LOCAL(orw_free)
    float *designs = calloc((size_t)(self->settings.batch + ORW_FIRST_DESIGNS) * size, sizeof *designs);
    orw_status status = designs ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for a round's designs");
    int count = 0;
    if (status == ORW_OK && orw_comm_rank(comm) == 0) status = choose(self, round, draws, designs, &count);
    ORW_CALL(orw_comm_agree(comm, status));
    ORW_CALL(orw_comm_broadcast(comm, &count, sizeof count));
    ORW_CALL(orw_comm_broadcast(comm, designs, (size_t)count * size * sizeof *designs));
    for (int i = 0; i < count && status == ORW_OK; i++) status = append_pending(self, designs + (size_t)i * size);
    return orw_comm_agree(comm, status);
}

orw_status orw_search_propose(orw_search *self, int round, const float *draws, float *designs, int *count) {
    if (self->observed == record_count(self)) ORW_CALL(add_pending(self, round, draws));
    *count = (int)fmin(record_count(self) - self->observed, fmin(self->settings.batch, calls_left(self)));
    for (int i = 0; i < *count; i++)
        read_design(self, self->observed + i, designs + (size_t)i * (size_t)self->setup.columns->count);
    return ORW_OK;
}

orw_status orw_search_observe(orw_search *self, int round, int count, const double *rewards) {
    for (int i = 0; i < count; i++) {
        record_at(self, self->observed + i)[ROUND] = round + 1;
        record_at(self, self->observed + i)[REWARD] = rewards[i];
    }
    ORW_CALL(archive_records(self, self->observed + count));
    return orw_seconds() < self->write_after ? ORW_OK : orw_search_save(self);
}

/* ---------------------------------------------------------------- the end --------------------------------------- */

int orw_search_rounds_left(const orw_search *self, int64_t rounds) {
    const bool exhausted = rounds - self->last_new >= PATIENCE && self->observed == record_count(self);
    return exhausted ? 0 : orw_rounds_after(&self->settings, orw_search_calls_made(self));
}

orw_status orw_search_check_reward(orw_search *self, int64_t rounds) {
    const int failures = self->last_new == rounds ? orw_archive_outage(&self->archive, self->archive.count - 1) : 0;
    if (failures == 0) return ORW_OK;
    ORW_CALL(orw_search_save(self));
    return orw_error(ORW_ERR_INPUT,
                     "the reward has failed %d times in a row, expected some scores; the same command continues with "
                     "the %d remaining calls, and %s/best.csv has the results so far",
                     failures, calls_left(self), self->setup.place->directory);
}
