/* settings.c - the keys of a search. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "state.h"

extern const orw_option orw_finetune_options[]; /* src/fit/options.c */

enum { MOST_CANDIDATES = 1000000 };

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

int orw_search_planned_rounds(const orw_config *config) {
    const orw_search_settings settings = orw_search_settings_of(config);
    return 1 + orw_rounds_after(&settings, ORW_FIRST_DESIGNS);
}

static orw_status check_size(const orw_config *config, int tried) {
    const int least = (int)fmax(ORW_FIRST_DESIGNS, tried + 1);
    if (orw_budget_calls(config) >= least) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "finetune.calls: found %d, expected at least %d, for the first designs",
                     orw_budget_calls(config), least);
}

orw_status orw_budget_trial_calls(const orw_config *config, int *calls) {
    *calls = orw_budget_calls(config) * 2 / 3;
    if (strcmp(orw_config_text(config, "finetune.on_nan"), "worst") == 0) return check_size(config, 0);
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
    if (orw_budget_calls(config) == 0) return refuse_without_budget(config);
    if (!orw_method_is_weighted_flow(method) || method->control_variate > 0)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.calls: found a budget for a run of %s, expected the paper's loss, as in orw or "
                         "raft, with weight.control_variate = 0",
                         method->name);
    if (number_of(config, "finetune.screen") * number_of(config, "finetune.batch") > MOST_CANDIDATES)
        return orw_error(ORW_ERR_INPUT, "finetune.screen: found %s, expected at most %d candidates in a round",
                         orw_config_raw(config, "finetune.screen"), MOST_CANDIDATES);
    return check_size(config, 0);
}

orw_status orw_search_check_budget(const orw_config *config, const orw_budget *budget) {
    return budget && orw_budget_calls(config) ? check_size(config, budget->tried.count) : ORW_OK;
}
