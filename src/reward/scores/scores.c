/* scores.c - the life of orw_scores. */
#include <search.h>
#include <stdlib.h>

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
