/* results.c - best.csv, and what the log and the provenance say of a search. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "state.h"

/* A function that is minimised keeps its own sign. */
static double shown_reward(const orw_search *self, size_t rank) {
    const orw_rewards *rewards = self->setup.rewards;
    const double reward = self->archive.reward[self->archive.order[rank]];
    return rewards->trained == 1 && rewards->part[0].weight == -1 ? 0 - reward : reward;
}

static double lead_over_median(const orw_archive *archive) {
    return archive->reward[archive->order[0]] - archive->reward[archive->order[orw_archive_scored(archive) / 2]];
}

int orw_search_best_designs(const orw_search *self, int most, float *designs) {
    const orw_archive *archive = &self->archive;
    const size_t size = (size_t)archive->columns->count;
    const int count = (int)fmin(most, fmax(orw_archive_scored(archive), 1));
    for (int rank = 0; rank < count; rank++)
        memcpy(designs + (size_t)rank * size, orw_archive_design(archive, archive->order[rank]),
               size * sizeof *designs);
    return count;
}

orw_status orw_search_save(orw_search *self) {
    const double share = 0.02, began = orw_seconds(); /* of the run's time that may go into writing */
    const orw_archive *archive = &self->archive;
    char path[ORW_PATH];
    if (orw_comm_rank(self->setup.place->comm) != 0) return ORW_OK;
    const size_t count = (size_t)orw_archive_scored(archive), size = (size_t)archive->columns->count;
    ORW_LOCAL(orw_free) float *designs = calloc(count * size + 1, sizeof *designs);
    ORW_LOCAL(orw_free) double *rewards = calloc(2 * count + 1, sizeof *rewards);
    if (!designs || !rewards) return orw_error(ORW_ERR_SYSTEM, "no memory to write %zu designs", count);
    double *from_table = rewards + count;
    orw_search_best_designs(self, (int)count, designs);
    for (size_t rank = 0; rank < count; rank++) {
        rewards[rank] = shown_reward(self, rank);
        from_table[rank] = archive->order[rank] < archive->from_table;
    }
    const orw_sheet sheet = {.columns = self->setup.columns,
                             .count = (int)count,
                             .rows = designs,
                             .extras = archive->from_table ? 2 : 1,
                             .extra_names = (const char *const[]){"reward", "from_table"},
                             .extra = (const double *const[]){rewards, from_table}};
    ORW_CALL(orw_place_path(self->setup.place, "best.csv", path, sizeof path));
    ORW_CALL(orw_sheet_write(&sheet, path, false));
    self->write_after = began + (orw_seconds() - began) / share;
    return ORW_OK;
}

/* Other ranks' files say why their calls have failed. */
static orw_status describe_failures(const orw_search *self, orw_dictionary *about) {
    const orw_archive *archive = &self->archive;
    const int scored = orw_archive_scored(archive);
    double shortest = INFINITY;
    int late = 0;
    if (scored < archive->count) ORW_CALL(orw_scores_reload(self->setup.rewards->scores));
    for (int rank = scored; rank < archive->count; rank++) {
        const double exceeded =
            orw_scores_exceeded(self->setup.rewards, orw_archive_design(archive, archive->order[rank]));
        if (exceeded == 0 || exceeded < self->settings.timeout) continue;
        shortest = fmin(shortest, exceeded);
        late++;
    }
    ORW_CALL(orw_dictionary_set(about, "reward_failures", "%d", archive->count - scored));
    if (late == 0) return ORW_OK;
    ORW_CALL(orw_dictionary_set(about, "reward_timeouts", "%d", late));
    return orw_dictionary_set(about, "continues_above", "reward.timeout = %.17g", shortest);
}

orw_status orw_search_finish(orw_search *self, orw_dictionary *about) {
    const orw_archive *archive = &self->archive;
    const int calls = orw_search_calls_made(self);
    ORW_CALL(orw_search_save(self));
    if (calls < self->settings.calls)
        orw_warn("%s: ends with %d calls of its budget left, because it finds no new design",
                 self->setup.place->directory, self->settings.calls - calls);
    if (archive->from_table) {
        size_t rank = 0;
        while (archive->order[rank] >= archive->from_table) rank++;
        ORW_CALL(orw_dictionary_set(about, "best_reward_in_table", "%s", ORW_SCORE_TEXT(shown_reward(self, rank))));
    }
    orw_log("%s: %d reward calls, %d failed; the best reward is %.*g (best.csv)", self->setup.place->directory, calls,
            archive->count - orw_archive_scored(archive),
            orw_digits_to_show(shown_reward(self, 0), lead_over_median(archive), 6), shown_reward(self, 0));
    if (orw_comm_rank(self->setup.place->comm) == 0) ORW_CALL(describe_failures(self, about));
    ORW_CALL(orw_dictionary_set(about, "reward_calls", "%d", calls));
    ORW_CALL(orw_dictionary_set(about, "evaluated_on",
                                "the first designs with the best ones, so even pure noise would show a gain"));
    return orw_dictionary_set(about, "best_reward", "%s", ORW_SCORE_TEXT(shown_reward(self, 0)));
}
