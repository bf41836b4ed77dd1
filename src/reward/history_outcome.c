/* history_outcome.c - gives a matched reward the identity, label and spelling of its first use. */
#include <stdlib.h>
#include <string.h>

#include "base/context.h"
#include "base/local.h"
#include "history.h"

const char *orw_spelling_of(const orw_config *config, const char *key) {
    return orw_config_has(config, key) ? orw_config_raw(config, key) : "";
}

static const orw_dictionary *outcome_of(const orw_config *config) {
    const orw_context *context = config ? orw_context_of(config) : NULL;
    return context && context->reward_history ? context->reward_history->outcome : NULL;
}

void orw_reward_history_adopt(const orw_config *config, const char *argument, orw_reward *reward) {
    const char *identity = orw_dictionary_get(outcome_of(config), FIELD("identity", reward->name, argument));
    const char *label = orw_dictionary_get(outcome_of(config), FIELD("label", reward->name, argument));
    if (identity) snprintf(reward->identity, sizeof reward->identity, "%s", identity);
    if (label) snprintf(reward->label, sizeof reward->label, "%s", label);
}

uint64_t orw_reward_history_key(const orw_config *config, const orw_reward *reward, const char *argument) {
    const char *scores = orw_dictionary_get(outcome_of(config), FIELD("key", reward->name, argument));
    const char *spelt = ORW_FORMAT("%s %s %s", reward->name, reward->identity, argument);
    return scores ? strtoull(scores, NULL, 16) : orw_digest(spelt, strlen(spelt), 0);
}

void orw_reward_history_locate(const orw_config *config, const char *kind, const char *argument,
                               char file[ORW_FORMATTED], char key[ORW_REWARD_IDENTITY]) {
    const char *scores = orw_dictionary_get(outcome_of(config), FIELD("scores", kind, argument));
    orw_format(file, "%s", scores ? orw_context_of(config)->reward_history->file : "");
    snprintf(key, ORW_REWARD_IDENTITY, "%s", scores ? scores : "");
}

char *orw_reward_history_identity(const orw_config *config, const char *stages, const char *parents) {
    ORW_LOCAL(orw_config_destroy) orw_config *stored = NULL;
    if (!orw_dictionary_size(outcome_of(config))) return orw_place_identity(config, stages, parents);
    if (orw_config_derive(config, (const char *const[]){NULL}, &stored) != ORW_OK) return NULL;
    for (int k = 0; k < SPELT_KEYS; k++) {
        const char *key = spelt_keys[k], *value = orw_dictionary_get(outcome_of(config), SPELLING(config, key));
        if (value && orw_config_has(config, key) && strcmp(value, orw_config_raw(config, key)) != 0 &&
            orw_config_set(stored, ORW_FORMAT("%s=%s", key, value)) != ORW_OK)
            return NULL;
    }
    return orw_place_identity(stored, stages, parents);
}
