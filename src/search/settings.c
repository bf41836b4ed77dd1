/* settings.c - the keys of a search. */
#include <math.h>
#include <string.h>

#include "state.h"

enum { MOST_CANDIDATES = 1000000 };

int orw_budget_calls(const orw_config *config) {
    return orw_config_has(config, "finetune.calls") ? orw_config_int(config, "finetune.calls") : 0;
}

orw_search_settings orw_search_settings_of(const orw_config *config) {
    return (orw_search_settings){
        .calls = orw_config_int(config, "finetune.calls"),
        .batch = orw_config_int(config, "finetune.batch"),
        .screen = orw_config_int(config, "finetune.screen"),
        .replay = orw_config_int(config, "finetune.replay"),
        .spacing = orw_config_real(config, "finetune.spacing"),
        .timeout = orw_config_has(config, "reward.timeout") ? orw_config_real(config, "reward.timeout") : 0,
        .seed = (uint64_t)orw_config_int(config, "evaluate.seed")};
}

/* While few designs are scored, every score changes the predictions, so screening takes few at a time. The size does
 * not depend on the budget, so a larger budget makes the same first calls. */
int orw_round_size(const orw_search_settings *settings, int calls) {
    const double share = 1.0 / 12; /* of the calls so far */
    if (settings->screen == 1) return settings->batch;
    return (int)fmin(fmax(ceil(settings->batch / 3.0), share * calls), settings->batch);
}

int orw_rounds_after(const orw_search_settings *settings, int calls) {
    int rounds = 0;
    for (; calls < settings->calls && orw_round_size(settings, calls) < settings->batch; rounds++)
        calls += orw_round_size(settings, calls);
    return rounds + (int)ceil(fmax(settings->calls - calls, 0) / settings->batch);
}

int orw_planned_rounds(const orw_search_settings *settings) {
    return 1 + orw_rounds_after(settings, ORW_FIRST_DESIGNS);
}

static orw_status check_size(int calls, int tried) {
    const int least = (int)fmax(ORW_FIRST_DESIGNS, tried + 1);
    if (calls >= least) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "finetune.calls: found %d, expected at least %d, for the first designs", calls,
                     least);
}

orw_status orw_budget_trial_calls(const orw_config *config, int *calls) {
    const char *on_nan = orw_config_text(config, "finetune.on_nan");
    *calls = orw_budget_calls(config) * 2 / 3;
    if (strcmp(on_nan, "worst") == 0) return check_size(orw_budget_calls(config), 0);
    return orw_error(ORW_ERR_INPUT, "finetune.on_nan: found %s, expected worst with finetune.calls", on_nan);
}

orw_status orw_search_check(const orw_search_settings *settings, const orw_method *method, const orw_budget *budget) {
    if (!orw_method_is_weighted_flow(method) || method->control_variate > 0)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.calls: found a budget for a run of %s, expected the paper's loss, as in orw or "
                         "raft, with weight.control_variate = 0",
                         method->name);
    if ((double)settings->screen * settings->batch > MOST_CANDIDATES)
        return orw_error(ORW_ERR_INPUT, "finetune.screen: found %d, expected at most %d candidates in a round",
                         settings->screen, MOST_CANDIDATES);
    return check_size(settings->calls, budget ? budget->tried.count : 0);
}
