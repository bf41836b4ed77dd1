/* scores.c - the life of orw_scores, and what it answers once the rewards are matched. */
#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "inside.h"

orw_status orw_scores_create(orw_reward_host *host, const char *folder, const char *reference, bool read_only,
                             orw_scores **scores) {
    orw_scores *self = *scores = calloc(1, sizeof *self);
    if (!self) return orw_error(ORW_ERR_SYSTEM, "no memory for a reward's scores");
    self->host = host;
    self->read_only = read_only;
    snprintf(self->folder, sizeof self->folder, "%s", folder);
    snprintf(self->reference, sizeof self->reference, "%s", reference);
    orw_format(self->file, "%s/rewards.txt", folder);
    const orw_status status = orw_dictionary_create(&self->outcome);
    if (status != ORW_OK) orw_scores_destroy(scores);
    host->scores = *scores;
    return status;
}

void orw_scores_destroy(orw_scores **scores) {
    orw_scores *self = *scores;
    if (!self) return;
    orw_versions_clear(&self->seen);
    orw_versions_clear(&self->found);
    orw_versions_clear(&self->matched);
    orw_dictionary_destroy(&self->outcome);
    orw_score_list_clear(&self->budget.given);
    orw_score_list_clear(&self->budget.tried);
    orw_score_list_clear(&self->budget.rows);
    tdestroy(self->cache, free);
    free(self);
    *scores = NULL;
}

static void warn_of_changes(const orw_scores *self) {
    if (*self->new_parts)
        orw_warn("the reward has changed: %s. Samples are scored again, and the earlier results stay in %s. If their "
                 "scores still hold, stop now and add --keep-scores",
                 self->new_parts, self->folder);
    if (*self->restored_parts)
        orw_warn("the reward has changed: %s. It is an earlier version, whose results are used again",
                 self->restored_parts);
    if (*self->kept_parts)
        orw_warn("the reward has changed: %s. The earlier scores stay in use, as --keep-scores asks", self->kept_parts);
}

orw_status orw_scores_try(orw_scores *self) {
    warn_of_changes(self);
    /* A trial that is killed leaves scores behind, which an edited module must not inherit. */
    if (orw_scores_budget(self)) ORW_CALL(orw_scores_record(self, ORW_REWARD_OPENED));
    const orw_status status = orw_rewards_check(self->host, true);
    /* The cause may lie outside the reward's files, so the next trial must not find these failures. */
    if (status != ORW_OK && orw_scores_budget(self)) orw_cache_discard(self);
    return status == ORW_OK ? orw_scores_record(self, ORW_REWARD_TRIED) : status;
}

orw_status orw_scores_share(orw_scores *self, const orw_comm *comm, orw_dictionary *about) {
    ORW_CALL(orw_dictionary_broadcast(comm, self->outcome));
    ORW_CALL(orw_comm_broadcast(comm, &self->budget.tried.count, sizeof self->budget.tried.count));
    const char *kept = orw_dictionary_get(self->outcome, "kept");
    return kept ? orw_dictionary_set(about, "scores_kept_through", "%s", kept) : ORW_OK;
}

orw_status orw_scores_finish(orw_scores *self) {
    return orw_scores_record(self, ORW_REWARD_FINISHED);
}

/* ---------------------------------------------------------------- the outcome of the match ---------------------- */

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
