/* candidates.c - a round's candidates are the policy's draws, rows of the table, and small changes of the best designs.
 * Those with the highest upper confidence bound are scored. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "gaussian_process.h"
#include "screen.h"
#include "state.h"
#include "table/columns.h"

typedef struct candidates {
    int count;
    size_t size;     /* of a design */
    float *designs;  /* [count, size] */
    float *features; /* [count, F] */
    double *bound;
    int *chosen;
} candidates;

static void clear_candidates(candidates *self) {
    free(self->designs);
    free(self->features);
    free(self->bound);
    free(self->chosen);
}

static bool predicts(const orw_search *search) {
    return search->settings.screen > 1 && !search->control;
}

static float *next_design(candidates *self) {
    return self->designs + (size_t)self->count++ * self->size;
}

static orw_status add_draws(candidates *self, const orw_columns *columns, int round, int count, const float *draws) {
    orw_columns_restore(columns, count, draws, self->designs);
    self->count = count;
    for (size_t k = 0; k < (size_t)count * self->size; k++)
        if (!isfinite(self->designs[k]))
            return orw_error(ORW_ERR_NUMERIC,
                             "round %d: the policy's samples are not finite; expected a smaller finetune.rate", round);
    return ORW_OK;
}

/* All rows, or one from each of `most` equal parts of the table. */
static void add_rows(candidates *self, const orw_score_list *rows, int most, orw_stream *stream) {
    const int count = rows->count < most ? rows->count : most;
    for (int64_t i = 0; i < count; i++) {
        const int64_t first = i * rows->count / count, end = (i + 1) * rows->count / count;
        const size_t row = (size_t)first + orw_stream_below(stream, (uint32_t)(end - first));
        memcpy(next_design(self), rows->samples + row * self->size, self->size * sizeof(float));
    }
}

/* Parents are drawn by rank. A mutant takes its new values from a row of the table, or from another parent. Most
 * change only categories and levels, whose neighbours the flow misses. Among many that change numbers, the highest
 * bounds would go to errors of the prediction. */
static orw_status add_mutants(candidates *self, const orw_archive *archive, const orw_score_list *rows, int count,
                              orw_stream *stream) {
    const double ranks = fmax(6, 0.1 * archive->count); /* over which a parent's chance falls by a factor of e */
    const double cross = 0.3;                           /* the share of donors that are parents */
    enum { NUMERIC_EVERY = 8 };
    int *parents = self->chosen;
    orw_archive_draw(archive, ranks, orw_stream_uniform(stream), count, parents);
    for (int i = 0; i < count; i++) {
        const float *donor = orw_stream_uniform(stream) < cross
                                 ? orw_archive_design(archive, parents[orw_stream_below(stream, (uint32_t)count)])
                                 : rows->samples + orw_stream_below(stream, (uint32_t)rows->count) * self->size;
        const float *parent = orw_archive_design(archive, parents[i]);
        float *mutant = next_design(self);
        ORW_CALL(orw_columns_mutate(archive->columns, parent, donor, i % NUMERIC_EVERY > 0, stream, mutant));
        self->count -= memcmp(mutant, parent, self->size * sizeof *mutant) == 0;
    }
    return ORW_OK;
}

static orw_status gather(candidates *self, const orw_search *search, int round, const float *draws) {
    const orw_columns *columns = search->setup.columns;
    const orw_score_list *rows = &search->budget->rows;
    const int drawn = search->settings.batch * search->settings.screen;
    const size_t most = (size_t)drawn * (1 + ORW_ROWS_PER_DRAW + ORW_MUTANTS_PER_DRAW), size = (size_t)columns->count;
    const size_t F = (size_t)orw_columns_feature_count(columns);
    orw_stream stream = orw_stream_open(search->setup.seed, ORW_PURPOSE_DATA, (uint32_t)round + 1, 0);
    *self = (candidates){.size = size,
                         .designs = calloc(most * size, sizeof(float)),
                         .features = calloc(most * F, sizeof(float)),
                         .bound = calloc(most, sizeof(double)),
                         .chosen = calloc(most, sizeof(int))};
    if (!self->designs || !self->features || !self->bound || !self->chosen)
        return orw_error(ORW_ERR_SYSTEM, "no memory for %zu candidates", most);
    ORW_CALL(add_draws(self, columns, round, drawn, draws));
    if (search->settings.screen > 1) add_rows(self, rows, ORW_ROWS_PER_DRAW * drawn, &stream);
    if (predicts(search)) ORW_CALL(add_mutants(self, &search->archive, rows, ORW_MUTANTS_PER_DRAW * drawn, &stream));
    for (size_t i = 0; i < (size_t)self->count; i++)
        orw_columns_features(columns, self->designs + i * size, self->features + i * F);
    return ORW_OK;
}

/* designs[count]: the candidates at these places. */
static void copy_designs(const candidates *self, int count, const int *places, float *designs) {
    for (int i = 0; i < count; i++)
        memcpy(designs + (size_t)i * self->size, self->designs + (size_t)places[i] * self->size,
               self->size * sizeof *designs);
}

/* Leaves `wanted` of the first `found` in self->chosen, so that they do not all ask the same question. */
static orw_status thin_out(candidates *self, orw_gaussian_process *process, int found, int wanted) {
    int places[ORW_GAUSSIAN_PROCESS_BLOCK];
    ORW_LOCAL(orw_free) float *shortlist = calloc((size_t)found * self->size, sizeof *shortlist);
    if (!shortlist) return orw_error(ORW_ERR_SYSTEM, "no memory for %d candidates", found);
    copy_designs(self, found, self->chosen, shortlist);
    orw_gaussian_process_choose(process, found, shortlist, wanted, places);
    for (int i = 0; i < wanted; i++) places[i] = self->chosen[places[i]];
    memcpy(self->chosen, places, (size_t)wanted * sizeof *places);
    return ORW_OK;
}

orw_status orw_choose_designs(const orw_search *search, int round, const float *draws, int wanted, float *designs,
                              int *count) {
    ORW_LOCAL(clear_candidates) candidates self = {0};
    ORW_LOCAL(orw_gaussian_process_destroy) orw_gaussian_process *process = NULL;
    int most = wanted, found;
    ORW_CALL(gather(&self, search, round, draws));
    if (predicts(search)) {
        ORW_CALL(orw_gaussian_process_fit(&search->archive, &process));
        orw_gaussian_process_bounds(process, self.count, self.designs, self.bound);
        most = (int)fmax(wanted, ORW_GAUSSIAN_PROCESS_BLOCK);
    }
    ORW_CALL(orw_screen_choose(&search->archive, self.count, self.features, self.bound, search->settings.spacing,
                               wanted, most, self.chosen, &found));
    if (found > wanted) ORW_CALL(thin_out(&self, process, found, wanted));
    *count = found < wanted ? found : wanted;
    copy_designs(&self, *count, self.chosen, designs);
    return ORW_OK;
}
