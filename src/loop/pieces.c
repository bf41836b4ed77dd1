/* pieces.c - who scores which samples. A reward gets pieces of a shard on the rank that drew them, or, of reward.piece
 * samples, on whichever rank is free. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "finetune.h"
#include "orw/local.h"

/* The scoring of a batch by those of its rewards that take pieces of one size. */
typedef struct scoring {
    const orw_sample_set *set;
    int asked;       /* orw_reward_piece of these rewards */
    size_t D;        /* of an image */
    const float *x;  /* the images that are here, */
    int start;       /* from this one on */
    float *one;      /* of one call: scores, */
    int *conditions; /* conditions, */
    float *copies;   /* and under several prompts its sample so many times */
} scoring;

static int piece_of(const orw_finetune_setup *setup, int part) {
    return orw_reward_piece(setup->rewards->part[part].reward, setup->place->config);
}

static float *scores_of(const orw_sample_set *set) {
    return orw_ledger_row(set, ORW_ROW_SCORED + set->batch->parts);
}

static orw_scored samples_of(const scoring *self, int first, int count) {
    const orw_conditions *each = &self->set->setup->conditions;
    const int prompts = self->set->prompts;
    const size_t D = self->D, width = (size_t)each->width;
    const float *x = self->x + (size_t)(first - self->start) * D;
    for (int g = 0; g < prompts; g++) memcpy(self->copies + (size_t)g * D, x, D * sizeof *x);
    if (prompts) return (orw_scored){prompts, (int64_t)first * prompts, self->copies, each->values};
    for (int i = 0; i < count && each->count; i++)
        memcpy(self->conditions + (size_t)i * width,
               each->values + (size_t)((self->set->batch->turn + first + i) % each->count) * width,
               width * sizeof(int));
    return (orw_scored){count, first, x, each->count ? self->conditions : NULL};
}

static orw_status score_piece(void *context, int first, int count) {
    const scoring *self = context;
    const orw_sample_set *set = self->set;
    const orw_scored samples = samples_of(self, first, count);
    const int parts = set->batch->parts;
    for (int p = 0; p < parts; p++) {
        if (piece_of(set->setup, p) != self->asked) continue;
        for (int i = 0; i < samples.count; i++) self->one[i] = NAN; /* what a reward does not say, it has not scored */
        ORW_CALL(orw_reward_score(set->setup->rewards->part[p].reward, set->tape, &samples, self->one));
        for (int i = 0; i < samples.count; i++) scores_of(set)[(samples.first + i) * parts + p] = self->one[i];
    }
    return ORW_OK;
}

/* Part `first`, and the later ones that ask for the same pieces. */
static orw_status score_parts(const orw_sample_set *set, int first) {
    const orw_finetune_setup *setup = set->setup;
    const orw_comm *comm = setup->place->comm;
    const orw_batch *batch = set->batch;
    scoring self = {.set = set, .asked = piece_of(setup, first), .D = orw_image_size(setup)};
    const int wanted = set->prompts ? 1 : self.asked > 0 ? self.asked : orw_pace_piece(set->pace, self.D);
    const int piece = wanted < batch->plan.per_shard ? wanted : batch->plan.per_shard;
    const size_t most = (size_t)(set->prompts ? set->prompts : piece);
    ORW_LOCAL(orw_free) float *one = self.one = malloc(most * sizeof *one);
    ORW_LOCAL(orw_free)
    int *conditions = self.conditions = malloc((most * (size_t)setup->conditions.width + 1) * sizeof *conditions);
    ORW_LOCAL(orw_free) float *copies = self.copies = malloc(((size_t)set->prompts * self.D + 1) * sizeof *copies);
    /* cppcheck-suppress memleak ; ORW_LOCAL frees it */
    ORW_CALL(orw_comm_agree(comm, one && conditions && copies
                                      ? ORW_OK
                                      : orw_error(ORW_ERR_SYSTEM, "no memory to score %d samples", batch->plan.batch)));
    self.x = setup->decoder ? set->images : orw_pool_rows(set->decoded ? set->decoded : set->x1);
    self.start = setup->decoder ? batch->start : 0;
    return orw_pace_run(set->pace, &(orw_task){.name = "scoring",
                                               .plan = &batch->plan,
                                               .piece = wanted,
                                               .dealt = self.asked > 0 && orw_comm_size(comm) > 1 && !setup->decoder,
                                               .done = orw_ledger_row(set, ORW_ROW_SCORED + first),
                                               .work = score_piece,
                                               .context = &self});
}

orw_status orw_score_pieces(const orw_sample_set *set, float *part) {
    const orw_batch *batch = set->batch;
    const size_t count = (size_t)batch->plan.batch * (size_t)(set->prompts ? set->prompts : 1) * (size_t)batch->parts;
    for (int p = 0; p < batch->parts; p++) {
        int first = 0;
        while (piece_of(set->setup, first) != piece_of(set->setup, p)) first++;
        if (first == p) ORW_CALL(score_parts(set, p));
    }
    ORW_CALL(orw_merge(set->setup->place->comm, count, scores_of(set)));
    memcpy(part, scores_of(set), count * sizeof *part);
    return ORW_OK;
}
