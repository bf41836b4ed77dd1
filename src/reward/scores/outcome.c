/* outcome.c - what orw_scores answers once the rewards are matched. */
#include <string.h>

#include "inside.h"

const orw_budget *orw_scores_budget(const orw_scores *scores) {
    return scores && scores->budget.size ? &scores->budget : NULL;
}

static const char *outcome(const orw_scores *self, const char *key) {
    return self ? orw_dictionary_get(self->outcome, key) : NULL;
}

uint64_t orw_scores_adopt(const orw_scores *self, const char *argument, orw_reward *reward) {
    const char *identity = outcome(self, FIELD("identity", reward->name, argument));
    const char *label = outcome(self, FIELD("label", reward->name, argument));
    const char *scores = outcome(self, FIELD("scores", reward->name, argument));
    if (identity) snprintf(reward->identity, sizeof reward->identity, "%s", identity);
    if (label) snprintf(reward->label, sizeof reward->label, "%s", label);
    const char *spelt = ORW_FORMAT("%s %s %s", reward->name, reward->identity, argument);
    return scores ? orw_version_key(scores, orw_scores_columns(self)) : orw_digest(spelt, strlen(spelt), 0);
}

void orw_scores_locate(const orw_scores *self, const char *kind, const char *argument, char file[ORW_FORMATTED],
                       char key[ORW_REWARD_IDENTITY]) {
    const char *scores = outcome(self, FIELD("scores", kind, argument));
    orw_format(file, "%s", scores ? self->file : "");
    snprintf(key, ORW_REWARD_IDENTITY, "%s", scores ? scores : "");
}

char *orw_scores_identity(const orw_scores *self, const orw_config *config, const char *stages, const char *parents) {
    ORW_LOCAL(orw_config_destroy) orw_config *stored = NULL;
    if (!self || !orw_dictionary_size(self->outcome)) return orw_place_identity(config, stages, parents);
    if (orw_config_derive(config, (const char *const[]){NULL}, &stored) != ORW_OK) return NULL;
    for (int k = 0; k < SPELT_KEYS; k++) {
        const char *key = spelt_keys[k], *value = outcome(self, SPELLING(config, key));
        if (value && strcmp(value, orw_config_raw(config, key)) != 0 &&
            orw_config_set(stored, ORW_FORMAT("%s=%s", key, value)) != ORW_OK)
            return NULL;
    }
    return orw_place_identity(stored, stages, parents);
}
