/* cached.c - scoring through the experiment's score cache: single samples, on whichever rank is free. */
#include <math.h>
#include <string.h>

#include "finetune.h"
#include "reward/score_cache.h"

typedef struct scoring {
    const orw_sample_set *set;
    orw_score_cache *cache;
    size_t size;
    double *scores; /* [batch, parts], in the ledger */
} scoring;

static const float *sample_at(const scoring *self, int i) {
    return orw_pool_rows(self->set->decoded) + (size_t)i * self->size;
}

/* Only the first of equal samples is scored, since two ranks do not see each other's cache. */
static int first_equal(const scoring *self, int i) {
    int first = 0;
    while (memcmp(sample_at(self, first), sample_at(self, i), self->size * sizeof(float)) != 0) first++;
    return first;
}

static orw_status score_sample(void *context, int i, int count) {
    const scoring *self = context;
    const orw_rewards *rewards = self->set->setup->rewards;
    const orw_scored sample = {count, i, sample_at(self, i), NULL};
    const int parts = self->set->batch->parts;
    const bool wanted = first_equal(self, i) == i && orw_all_finite(sample.x, self->size);
    for (int p = 0; p < parts; p++) {
        double score = NAN;
        if (wanted)
            ORW_CALL(orw_score_cache_score(self->cache, orw_score_cache_part_key(self->cache, rewards, p),
                                           rewards->part[p].reward, self->set->tape, &sample, &score));
        self->scores[i * parts + p] = score;
    }
    return ORW_OK;
}

static orw_status collect(const scoring *self, double *part) {
    const orw_batch *batch = self->set->batch;
    for (int i = 0; i < batch->plan.batch; i++)
        for (int p = 0; p < batch->parts; p++, part++) {
            const uint64_t key = orw_score_cache_part_key(self->cache, self->set->setup->rewards, p);
            *part = self->scores[first_equal(self, i) * batch->parts + p];
            ORW_CALL(orw_score_cache_put(self->cache, key, sample_at(self, i), *part));
        }
    return ORW_OK;
}

orw_status orw_score_cached(const orw_sample_set *set, double *part) {
    const orw_place *place = set->setup->place;
    const orw_batch *batch = set->batch;
    const orw_schedule schedule = orw_comm_size(place->comm) > 1 ? ORW_SCHEDULE_DYNAMIC : ORW_SCHEDULE_STATIC;
    scoring self = {set, orw_score_cache_of(place->config), orw_image_size(set->setup), orw_ledger_scores(set)};
    ORW_CALL(orw_pace_run(set->pace, &(orw_task){.name = "scoring",
                                                 .plan = &batch->plan,
                                                 .piece = 1,
                                                 .schedule = schedule,
                                                 .done = orw_ledger_row(set, ORW_ROW_SCORED),
                                                 .work = score_sample,
                                                 .context = &self}));
    ORW_CALL(orw_merge_scores(set));
    return orw_comm_agree(place->comm, collect(&self, part));
}
