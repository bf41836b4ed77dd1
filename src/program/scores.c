/* scores.c - the scores that an experiment on a budget has before its runs: stored ones, the data's and the trial's. */
#include "scores.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "frame.h"
#include "reward/score_cache.h"
#include "samples.h"
#include "search/search.h"
#include "table/tabular.h"

static size_t sample_size(const orw_experiment *self) {
    const orw_space space = orw_experiment_space(self);
    return orw_shape_size(space.kind->shape(&space));
}

static bool is_listed(const orw_score_list *list, const float *sample, size_t size) {
    for (size_t i = 0; i < (size_t)list->count; i++)
        if (memcmp(list->samples + i * size, sample, size * sizeof *sample) == 0) return true;
    return false;
}

/* Copies evenly spread samples of the data. If the data have scores, a call on one of them would be wasted, so each is
 * moved half way to another. Discrete columns may need several attempts to reach a new sample. */
static orw_status choose_trial(const orw_experiment *self, orw_context *context, int calls) {
    enum { MOST = 64, ATTEMPTS = 32 };
    const orw_space space = orw_experiment_space(self);
    const orw_trial all = context->trial;
    const size_t size = sample_size(self), D = orw_dataset_vector_size(space.data);
    const int count = all.count < MOST ? all.count : MOST;
    ORW_LOCAL(orw_free) float *x = calloc(2 * D, sizeof *x);
    context->tried =
        (orw_score_list){.samples = calloc(MOST * size, sizeof(float)), .scores = calloc(MOST, sizeof(double))};
    if (!x || !context->tried.samples || !context->tried.scores)
        return orw_error(ORW_ERR_SYSTEM, "no memory to try the reward");
    for (int i = 0; i < count; i++) {
        const size_t total = (size_t)all.count, one = (size_t)i * total / (size_t)count;
        float *sample = memcpy(context->tried.samples + (size_t)i * size, all.samples + one * size, size * sizeof *x);
        if (context->given.count == 0) continue;
        ORW_CALL(space.kind->encode(&space, NULL, 1, sample, x));
        for (size_t attempt = 0; attempt < ATTEMPTS; attempt++) {
            const size_t other = (one + total / 3 + attempt) % total;
            ORW_CALL(space.kind->encode(&space, NULL, 1, all.samples + other * size, x + D));
            for (size_t k = 0; k < D; k++) x[k] = (x[k] + x[D + k]) / 2;
            ORW_CALL(space.kind->decode(&space, NULL, 1, x, sample));
            if (!is_listed(&context->given, sample, size)) break;
        }
    }
    context->trial = (orw_trial){context->tried.samples, count < calls ? count : calls, true};
    return ORW_OK;
}

/* Rows that are only held out of pre-training are designs like the others. */
static orw_status list_rows(const orw_experiment *self, orw_context *context) {
    const orw_tabular *test = orw_tabular_of(self->images.test);
    const bool held_out = test && !*orw_config_text(self->program->config, "data.test");
    const int count = context->trial.count + (held_out ? test->set.count : 0);
    const size_t size = sample_size(self), trained = (size_t)context->trial.count * size;
    context->rows = (orw_score_list){.count = count, .samples = calloc((size_t)count * size, sizeof(float))};
    if (!context->rows.samples) return orw_error(ORW_ERR_SYSTEM, "no memory for %d rows", count);
    memcpy(context->rows.samples, context->trial.samples, trained * sizeof(float));
    if (held_out) memcpy(context->rows.samples + trained, test->rows, (size_t)test->set.count * size * sizeof(float));
    return ORW_OK;
}

orw_status orw_scores_open(orw_experiment *self) {
    const orw_config *config = self->program->config;
    orw_context *context = orw_context_of(config);
    int calls;
    if (orw_budget_calls(config) == 0) return ORW_OK;
    if (!orw_experiment_space(self).kind->columns || !context || !context->trial.samples || self->conditions.count)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.calls: found %d, expected 0 unless data.set is a table without data.class",
                         orw_budget_calls(config));
    ORW_CALL(orw_budget_trial_calls(config, &calls));
    ORW_CALL(list_rows(self, context));
    ORW_CALL(choose_trial(self, context, calls));
    ORW_CALL(orw_rewards_create_cache(ORW_FORMAT("%s/scores", self->program->output), config, sample_size(self),
                                      &context->score_cache));
    return self->program->only_looks ? ORW_OK : orw_score_cache_load(context->score_cache);
}

/* The data's scores enter the cache and the runs' identity, and become rewards. */
static orw_status take_given(orw_experiment *self, orw_context *context) {
    const orw_score_list *given = &context->given;
    const size_t size = sample_size(self), count = (size_t)given->count;
    const uint64_t key = orw_score_cache_part_key(context->score_cache, &self->rewards, 0);
    if (count == 0) return ORW_OK;
    orw_append(self->runs.parents, sizeof self->runs.parents, "scores = %016" PRIx64 "\n", given->digest);
    for (size_t i = 0; i < count; i++) {
        ORW_CALL(orw_score_cache_put(context->score_cache, key, given->samples + i * size, given->scores[i]));
        given->scores[i] = orw_rewards_sum(&self->rewards, &given->scores[i]);
    }
    return ORW_OK;
}

/* Rank 0 has made the trial, and so has the scores in its cache. Collective. */
static orw_status share_tried(const orw_experiment *self, orw_context *context, int i) {
    const orw_comm *comm = self->program->comm;
    const orw_scored sample = {1, i, context->tried.samples + (size_t)i * sample_size(self), NULL};
    orw_score_cache *cache = context->score_cache;
    double parts[ORW_MOST_REWARDS] = {0};
    for (int p = 0; p < self->rewards.trained; p++) {
        const uint64_t key = orw_score_cache_part_key(cache, &self->rewards, p);
        orw_status status = ORW_OK;
        if (orw_comm_rank(comm) == 0)
            status = orw_score_cache_score(cache, key, self->rewards.part[p].reward, NULL, &sample, &parts[p]);
        ORW_CALL(orw_comm_agree(comm, status));
        ORW_CALL(orw_comm_broadcast(comm, &parts[p], sizeof *parts));
        ORW_CALL(orw_comm_agree(comm, orw_score_cache_put(cache, key, sample.x, parts[p])));
    }
    context->tried.scores[i] = orw_rewards_sum(&self->rewards, parts);
    return ORW_OK;
}

/* The trial's designs lie between rows of the table, so their rewards should lie within the table's. */
static void warn_of_other_scale(const orw_score_list *given, const orw_score_list *tried) {
    enum { FEWEST = 10 };
    double least = INFINITY, most = -INFINITY;
    int scored = 0, outside = 0;
    for (int i = 0; i < given->count; i++) {
        least = fmin(least, given->scores[i]);
        most = fmax(most, given->scores[i]);
    }
    for (int i = 0; i < tried->count; i++) {
        scored += !isnan(tried->scores[i]);
        outside += tried->scores[i] < least || tried->scores[i] > most;
    }
    if (given->count >= FEWEST && outside > 0 && outside == scored)
        orw_warn("data.scores: the reward's first values lie outside the range of that column; expected the same "
                 "quantity in both, with the same unit and sign");
}

orw_status orw_scores_share(orw_experiment *self) {
    const orw_comm *comm = self->program->comm;
    orw_context *context = orw_context_of(self->program->config);
    if (!context || !context->score_cache) return ORW_OK;
    ORW_CALL(orw_comm_agree(comm, take_given(self, context)));
    ORW_CALL(orw_comm_broadcast(comm, &context->tried.count, sizeof context->tried.count));
    for (int i = 0; i < context->tried.count; i++) ORW_CALL(share_tried(self, context, i));
    warn_of_other_scale(&context->given, &context->tried);
    return ORW_OK;
}

void orw_scores_close(orw_experiment *self) {
    orw_context *context = orw_context_of(self->program->config);
    if (!context) return;
    orw_score_cache_destroy(&context->score_cache);
    orw_score_list_clear(&context->given);
    orw_score_list_clear(&context->tried);
    orw_score_list_clear(&context->rows);
}
