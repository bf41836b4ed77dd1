/* settings.c - the keys of a search. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "orw/private/context.h"
#include "orw/private/score_cache.h"
#include "state.h"

extern const orw_option orw_finetune_options[]; /* src/fit/options.c */

enum { FEWEST_TRIED = 2, FEWEST_ROUNDS = 2, MOST_CANDIDATES = 1000000 };

/* A program may have a key of its own of that name. Then ours has its preset. */
static double number_of(const orw_config *config, const char *key) {
    const orw_option *ours = orw_finetune_options;
    while (strcmp(ours->key, key) != 0) ours++;
    return strtod(orw_config_option(config, key) == ours ? orw_config_raw(config, key) : ours->preset, NULL);
}

orw_search_settings orw_search_settings_of(const orw_config *config) {
    return (orw_search_settings){.calls = orw_budget_calls(config),
                                 .batch = (int)number_of(config, "finetune.batch"),
                                 .screen = (int)number_of(config, "finetune.screen"),
                                 .replay = number_of(config, "finetune.replay"),
                                 .spacing = number_of(config, "finetune.spacing")};
}

int orw_budget_calls(const orw_config *config) {
    return (int)number_of(config, "finetune.calls");
}

int orw_search_draws(const orw_config *config) {
    const orw_search_settings settings = orw_search_settings_of(config);
    return settings.batch * settings.screen;
}

static int calls_beside_evaluations(const orw_config *config) {
    return orw_budget_calls(config) - 2 * orw_config_int(config, "evaluate.count");
}

int orw_search_planned_rounds(const orw_config *config) {
    return (int)ceil((calls_beside_evaluations(config) - FEWEST_TRIED) / number_of(config, "finetune.batch"));
}

uint64_t orw_budget_account(const orw_place *place) {
    const char *name = orw_place_name(place), *identity = place->identity;
    const char *budget = strstr(identity, "\nfinetune.calls = "),
               *rest = budget ? strchrnul(budget + 1, '\n') : identity;
    const uint64_t start =
        orw_digest(identity, budget ? (size_t)(budget - identity) : 0, orw_digest(name, strlen(name), 0));
    return orw_digest(rest, strlen(rest), start);
}

int orw_lost_calls(const orw_place *place, const orw_rewards *rewards) {
    const orw_score_cache *cache = orw_score_cache_of(place->config);
    int most = 0;
    for (int p = 0; cache && p < rewards->count; p++) {
        const uint64_t key = orw_score_cache_part_key(cache, rewards, p);
        most = (int)fmax(most, orw_score_cache_lost(cache, key, orw_budget_account(place)));
    }
    return most;
}

int orw_search_evaluation_count(const orw_place *place, const orw_rewards *rewards) {
    const orw_config *config = place->config;
    const int count = orw_config_int(config, "evaluate.count"), shards = orw_config_int(config, "parallel.shards");
    const int wanted = (orw_lost_calls(place, rewards) + shards - 1) / shards, most = count / shards / 2;
    return count - shards * (wanted < most ? wanted : most);
}

static orw_status check_size(const orw_config *config, int tried, int *spare) {
    *spare = calls_beside_evaluations(config) - FEWEST_ROUNDS * orw_config_int(config, "finetune.batch");
    if (*spare >= tried) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "finetune.calls: found %d, expected at least %d, for a trial of the reward, two evaluations "
                     "(evaluate.count) and two rounds (finetune.batch)",
                     orw_budget_calls(config), orw_budget_calls(config) - *spare + tried);
}

orw_status orw_budget_trial_calls(const orw_config *config, int *calls) {
    if (strcmp(orw_config_text(config, "finetune.on_nan"), "worst") == 0)
        return check_size(config, FEWEST_TRIED, calls);
    return orw_error(ORW_ERR_INPUT, "finetune.on_nan: found %s, expected worst with finetune.calls",
                     orw_config_text(config, "finetune.on_nan"));
}

static orw_status refuse_without_budget(const orw_config *config) {
    const orw_search_settings settings = orw_search_settings_of(config);
    const char *key = settings.replay > 0 ? "finetune.replay" : settings.screen > 1 ? "finetune.screen" : NULL;
    if (!key) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: found %s, expected it only with a budget in finetune.calls", key,
                     orw_config_raw(config, key));
}

orw_status orw_search_check(const orw_config *config, const orw_method *method) {
    int spare;
    if (orw_budget_calls(config) == 0) return refuse_without_budget(config);
    if (!orw_method_is_weighted_flow(method) || method->control_variate > 0)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.calls: found a budget for a run of %s, expected the paper's loss, as in orw or "
                         "raft, with weight.control_variate = 0",
                         method->name);
    if (number_of(config, "finetune.screen") * number_of(config, "finetune.batch") > MOST_CANDIDATES)
        return orw_error(ORW_ERR_INPUT, "finetune.screen: found %s, expected at most %d candidates in a round",
                         orw_config_raw(config, "finetune.screen"), MOST_CANDIDATES);
    const orw_context *context = orw_context_of(config);
    return check_size(config, context && context->tried.count ? context->tried.count : FEWEST_TRIED, &spare);
}
