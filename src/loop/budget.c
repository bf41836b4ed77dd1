/* budget.c - the keys of a run on a budget of reward calls. */
#include <limits.h>
#include <math.h>
#include <string.h>

#include "orw/private/score_cache.h"
#include "search.h"

enum { FEWEST_TRIED = 2, FEWEST_ROUNDS = 2, MOST_CANDIDATES = 1000000 };

int orw_budget_calls(const orw_config *config) {
    return (int)orw_number_of(config, "finetune.calls");
}

static int calls_beside_evaluations(const orw_config *config) {
    return orw_budget_calls(config) - 2 * orw_config_int(config, "evaluate.count");
}

int orw_planned_rounds(const orw_config *config) {
    if (orw_budget_calls(config) == 0) return orw_config_int(config, "finetune.rounds");
    return (int)ceil((calls_beside_evaluations(config) - FEWEST_TRIED) / orw_number_of(config, "finetune.batch"));
}

int orw_evaluation_interval(const orw_config *config) {
    return orw_budget_calls(config) ? INT_MAX : orw_config_int(config, "evaluate.every");
}

uint64_t orw_budget_account(const orw_place *place) {
    const char *name = orw_place_name(place), *identity = place->identity;
    const char *budget = strstr(identity, "\nfinetune.calls = "),
               *rest = budget ? strchrnul(budget + 1, '\n') : identity;
    const uint64_t start =
        orw_digest(identity, budget ? (size_t)(budget - identity) : 0, orw_digest(name, strlen(name), 0));
    return orw_digest(rest, strlen(rest), start);
}

int orw_lost_calls(const orw_finetune_setup *setup) {
    const orw_score_cache *cache = orw_score_cache_of(setup->place->config);
    int most = 0;
    for (int p = 0; cache && p < setup->rewards->count; p++) {
        const uint64_t key = orw_score_cache_part_key(cache, setup->rewards, p);
        most = (int)fmax(most, orw_score_cache_lost(cache, key, orw_budget_account(setup->place)));
    }
    return most;
}

int orw_evaluation_count(const orw_finetune_setup *setup) {
    const orw_config *config = setup->place->config;
    const int count = orw_config_int(config, "evaluate.count"), shards = orw_config_int(config, "parallel.shards");
    const int wanted = (orw_lost_calls(setup) + shards - 1) / shards, most = count / shards / 2;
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
    if (orw_counts_as_worst(config)) return check_size(config, FEWEST_TRIED, calls);
    return orw_error(ORW_ERR_INPUT, "finetune.on_nan: found %s, expected worst with finetune.calls",
                     orw_config_text(config, "finetune.on_nan"));
}

static orw_status refuse_without_budget(const orw_config *config) {
    static const char *const keys[] = {"finetune.replay", "finetune.screen"};
    for (size_t k = 0; k < sizeof keys / sizeof *keys; k++)
        if (orw_asks_for(config, keys[k]))
            return orw_error(ORW_ERR_INPUT, "%s: found %s, expected it only with a budget in finetune.calls", keys[k],
                             orw_config_raw(config, keys[k]));
    return ORW_OK;
}

orw_status orw_budget_check(const orw_config *config, const orw_method *method) {
    int spare;
    if (orw_budget_calls(config) == 0) return refuse_without_budget(config);
    if (!orw_method_is_weighted_flow(method) || method->control_variate > 0)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.calls: found a budget for a run of %s, expected the paper's loss, as in orw or "
                         "raft, with weight.control_variate = 0",
                         method->name);
    if (orw_number_of(config, "finetune.screen") * orw_number_of(config, "finetune.batch") > MOST_CANDIDATES)
        return orw_error(ORW_ERR_INPUT, "finetune.screen: found %s, expected at most %d candidates in a round",
                         orw_config_raw(config, "finetune.screen"), MOST_CANDIDATES);
    const orw_context *context = orw_context_of(config);
    return check_size(config, context && context->tried.count ? context->tried.count : FEWEST_TRIED, &spare);
}
