/* migrate_calls.c - the designs that version 0.4.0 has scored since a run's checkpoint. That version drew them again
 * when it resumed, which this search would not. It left a line before each score, with a digest of the reward and the
 * run, or of the reward alone for the trial and the first evaluation. */
#include <stdlib.h>
#include <string.h>

#include "inside.h"
#include "store/migrate_identity.h"

/* Of the run's name and identity, without the budget. */
static uint64_t digest_of_run(const char *name, const char *identity) {
    const char *budget = strstr(identity, "\nfinetune.calls = ");
    const char *rest = budget ? strchrnul(budget + 1, '\n') : identity;
    const uint64_t start =
        orw_digest(identity, budget ? (size_t)(budget - identity) : 0, orw_digest(name, strlen(name), 0));
    return orw_digest(rest, strlen(rest), start);
}

typedef struct reader {
    uint64_t reward, run;  /* the two digests that a call may have */
    orw_dictionary *files; /* with a call of this run; any other is another's, or was written by a later version */
    bool wanted;           /* the last call has one of them */
    size_t size;
    float *design;
    orw_status (*found)(void *context, const float *design);
    void *context;
} reader;

static orw_status note_file(void *context, const orw_cache_line *line) {
    const reader *self = context;
    return line->is_call && line->digest == self->run ? orw_dictionary_set(self->files, line->path, "yes") : ORW_OK;
}

static orw_status report_design(void *context, const orw_cache_line *line) {
    reader *self = context;
    if (line->is_call || line->first)
        self->wanted = line->is_call && (line->digest == self->run || line->digest == self->reward);
    if (line->is_call || !self->wanted || !orw_dictionary_get(self->files, line->path)) return ORW_OK;
    char *rest = strchrnul(line->rest + (*line->rest != '\0'), '\t'); /* behind the score */
    for (size_t k = 0; k < self->size; k++) self->design[k] = strtof(rest, &rest);
    const bool of_reward = orw_digest(self->design, self->size * sizeof(float), self->reward) == line->digest;
    return of_reward ? self->found(self->context, self->design) : ORW_OK;
}

orw_status orw_scores_migrate_calls(const orw_rewards *rewards, const orw_place *run,
                                    orw_status (*found)(void *context, const float *design), void *context) {
    const uint64_t key = rewards->part[0].key;
    const size_t size = rewards->scores->budget.size;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *files = NULL;
    ORW_LOCAL(orw_free) float *design = calloc(size, sizeof *design);
    ORW_LOCAL(orw_free) char *identity = orw_migrate_identity_to_0_4(run);
    if (!design || !identity) return orw_error(ORW_ERR_SYSTEM, "no memory for a design");
    ORW_CALL(orw_dictionary_create(&files));
    reader self = {key, key ^ digest_of_run(orw_place_name(run), identity), files, false, size, design, found, context};
    ORW_CALL(orw_cache_read(rewards->scores, note_file, &self));
    return orw_dictionary_size(files) ? orw_cache_read(rewards->scores, report_design, &self) : ORW_OK;
}
