/* budget.c - the designs that an experiment on a budget has before its runs: the table's and the trial's. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "inside.h"
#include "table/table.h"

enum { MOST_TRIED = 64 };

static bool is_listed(const orw_score_list *list, const float *design, size_t size) {
    for (size_t i = 0; i < (size_t)list->count; i++)
        if (memcmp(list->samples + i * size, design, size * sizeof *design) == 0) return true;
    return false;
}

/* Copies evenly spread rows. If the table has scores, a call on one of its rows would be wasted, so each is moved half
 * way to another. Discrete columns may need several attempts to reach a new design. */
static orw_status choose_trial(orw_budget *budget, const orw_tabular *table, int count) {
    enum { ATTEMPTS = 32 };
    const size_t size = budget->size, D = (size_t)table->columns->varying, total = (size_t)table->set.count;
    ORW_LOCAL(orw_free) float *x = calloc(2 * D, sizeof *x);
    budget->tried = (orw_score_list){.samples = calloc(MOST_TRIED * size, sizeof(float)),
                                     .scores = calloc(MOST_TRIED, sizeof(double))};
    if (!x || !budget->tried.samples || !budget->tried.scores)
        return orw_error(ORW_ERR_SYSTEM, "no memory to try the reward");
    for (size_t i = 0; i < (size_t)count; i++) {
        const size_t one = i * total / (size_t)count;
        float *design = memcpy(budget->tried.samples + i * size, table->rows + one * size, size * sizeof *x);
        if (budget->given.count == 0) continue;
        orw_columns_standardise(table->columns, 1, design, x);
        for (size_t attempt = 0; attempt < ATTEMPTS; attempt++) {
            orw_columns_standardise(table->columns, 1, table->rows + (one + total / 3 + attempt) % total * size, x + D);
            for (size_t k = 0; k < D; k++) x[k] = (x[k] + x[D + k]) / 2;
            orw_columns_restore(table->columns, 1, x, design);
            if (!is_listed(&budget->given, design, size)) break;
        }
    }
    return ORW_OK;
}

/* Rows that are only held out of pre-training are designs like the others. `held_out` may be NULL. */
static orw_status list_rows(orw_budget *budget, const orw_tabular *train, const orw_tabular *held_out) {
    const int count = train->set.count + (held_out ? held_out->set.count : 0);
    const size_t trained = (size_t)train->set.count * budget->size, all = (size_t)count * budget->size;
    budget->rows = (orw_score_list){.count = count, .samples = calloc(all, sizeof(float))};
    if (!budget->rows.samples) return orw_error(ORW_ERR_SYSTEM, "no memory for %d rows", count);
    memcpy(budget->rows.samples, train->rows, trained * sizeof(float));
    if (held_out) memcpy(budget->rows.samples + trained, held_out->rows, (all - trained) * sizeof(float));
    return ORW_OK;
}

orw_status orw_scores_open_budget(orw_scores *self, orw_images *data, int trial_calls) {
    const orw_config *config = self->host->config;
    const orw_tabular *train = orw_tabular_of(data->train);
    const int count = train->set.count < MOST_TRIED ? train->set.count : MOST_TRIED;
    orw_reward_term terms[ORW_MOST_REWARDS];
    int parts;
    ORW_CALL(orw_reward_cut("reward", orw_config_text(config, "reward"), false, terms, &parts));
    if (parts > 1 && data->scored.count)
        return orw_error(ORW_ERR_INPUT, "data.scores: found a sum of %d rewards, expected the one that gave the scores",
                         parts);
    self->budget = (orw_budget){.size = (size_t)train->columns->count, .given = data->scored};
    data->scored = (orw_score_list){0};
    ORW_CALL(
        list_rows(&self->budget, train, *orw_config_text(config, "data.test") ? NULL : orw_tabular_of(data->test)));
    ORW_CALL(choose_trial(&self->budget, train, count));
    self->host->trial = (orw_trial){self->budget.tried.samples, count < trial_calls ? count : trial_calls, true};
    return orw_cache_open(self);
}

/* The table's scores enter the cache, and become rewards. */
static orw_status take_given(const orw_rewards *rewards) {
    const orw_budget *budget = &rewards->scores->budget;
    double *scores = budget->given.scores;
    for (size_t i = 0; i < (size_t)budget->given.count; i++) {
        ORW_CALL(
            orw_cache_put(rewards->scores, rewards->part[0].key, budget->given.samples + i * budget->size, scores[i]));
        scores[i] = orw_rewards_sum(rewards, &scores[i]);
    }
    return ORW_OK;
}

/* Rank 0 has made the trial, and so has the scores in its cache. Collective. */
static orw_status share_tried(const orw_rewards *rewards, const orw_comm *comm) {
    const orw_score_list *tried = &rewards->scores->budget.tried;
    double each[MOST_TRIED * ORW_MOST_REWARDS] = {0};
    orw_status status = ORW_OK;
    for (int i = 0; i < tried->count && status == ORW_OK && orw_comm_rank(comm) == 0; i++)
        status = orw_scores_get(rewards, rewards->trained, NULL, tried->samples, i, each);
    ORW_CALL(orw_comm_agree(comm, status));
    ORW_CALL(orw_comm_broadcast(comm, each, sizeof each));
    ORW_CALL(orw_comm_agree(comm, orw_scores_put(rewards, rewards->trained, tried->samples, tried->count, each)));
    for (int i = 0; i < tried->count; i++) tried->scores[i] = orw_rewards_sum(rewards, each + i * rewards->trained);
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

orw_status orw_scores_begin(const orw_rewards *rewards, const orw_comm *comm) {
    const orw_budget *budget = orw_scores_budget(rewards->scores);
    if (!budget) return ORW_OK;
    ORW_CALL(orw_comm_agree(comm, take_given(rewards)));
    ORW_CALL(share_tried(rewards, comm));
    warn_of_other_scale(&budget->given, &budget->tried);
    return ORW_OK;
}
