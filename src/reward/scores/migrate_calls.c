/* migrate_calls.c - the designs that version 0.4.0 has scored since a run's checkpoint. That version drew them again
 * when it resumed, which this search would not. It left a line before each score, with a digest of the reward and the
 * run, or of the reward alone for the trial and the first evaluation. */
#include <dirent.h>
#include <stdlib.h>
#include <string.h>

#include "inside.h"

/* Of the run's name and identity, without the budget. */
static uint64_t digest_of_run(const orw_place *place) {
    const char *name = orw_place_name(place), *identity = place->identity;
    const char *budget = strstr(identity, "\nfinetune.calls = ");
    const char *rest = budget ? strchrnul(budget + 1, '\n') : identity;
    const uint64_t start =
        orw_digest(identity, budget ? (size_t)(budget - identity) : 0, orw_digest(name, strlen(name), 0));
    return orw_digest(rest, strlen(rest), start);
}

typedef struct reader {
    uint64_t reward, run; /* the two digests that a line may have */
    size_t size;
    float *design;
    orw_status (*found)(void *context, const float *design);
    void *context;
} reader;

/* *ours: has the file a call of this run? If so from the start, its designs are reported. */
static orw_status read_calls(const reader *self, FILE *file, bool *ours) {
    const bool reports = *ours;
    ORW_LOCAL(orw_free) char *line = NULL;
    size_t capacity = 0;
    bool wanted = false;
    rewind(file);
    while (getline(&line, &capacity, file) > 0) {
        char *rest;
        const uint64_t checksum = strtoull(line, &rest, 16);
        if (checksum != orw_digest(rest, strlen(rest), 0)) continue;
        const uint64_t digest = strtoull(rest, &rest, 16);
        if (strcmp(rest, "\tcall\n") == 0) {
            wanted = digest == self->run || digest == self->reward;
            *ours = *ours || digest == self->run;
        } else if (wanted && reports) {
            rest = strchrnul(rest + (*rest != '\0'), '\t'); /* behind the score */
            for (size_t k = 0; k < self->size; k++) self->design[k] = strtof(rest, &rest);
            if (orw_digest(self->design, self->size * sizeof(float), self->reward) == digest)
                ORW_CALL(self->found(self->context, self->design));
        }
    }
    return ORW_OK;
}

static int is_visible(const struct dirent *entry) {
    return *entry->d_name != '.';
}

/* A file without a call of this run is another's, or was written by a later version. */
orw_status orw_scores_migrate_calls(const orw_rewards *rewards, const orw_place *run,
                                    orw_status (*found)(void *context, const float *design), void *context) {
    const char *folder = ORW_FORMAT("%s/scores", rewards->scores->folder);
    const uint64_t key = rewards->part[0].key;
    const size_t size = rewards->scores->budget.size;
    ORW_LOCAL(orw_free) float *design = calloc(size, sizeof *design);
    ORW_LOCAL(orw_free) struct dirent **names = NULL;
    if (!design) return orw_error(ORW_ERR_SYSTEM, "no memory for a design");
    const reader self = {key, key ^ digest_of_run(run), size, design, found, context};
    const int count = scandir(folder, &names, is_visible, alphasort);
    orw_status status = ORW_OK;
    for (int i = 0; i < count; i++) {
        FILE *file = orw_open_plain(ORW_FORMAT("%s/%s", folder, names[i]->d_name));
        bool ours = false;
        if (file && status == ORW_OK) status = read_calls(&self, file, &ours);
        if (ours && status == ORW_OK) status = read_calls(&self, file, &ours);
        if (file) fclose(file);
        free(names[i]);
    }
    return status;
}
