/* samples.h - private: the samples of a round or of an evaluation, and all that is computed of each by itself. */
#ifndef ORW_LOOP_SAMPLES_H
#define ORW_LOOP_SAMPLES_H

#include "loop.h"
#include "pace.h"
#include "parallel/pool.h"

/* Rows of the ledger, a number per sample each. Behind a row of orw_task's `done` stands that of its results. Behind
 * the last come a row of `done` for each part of the reward, and the scores. */
enum {
    ORW_ROW_DRAWN,
    ORW_ROW_EVALUATIONS, /* of the policy, to draw the sample */
    ORW_ROW_BROKEN,      /* 1: it was not finite when it was drawn */
    ORW_ROW_RATIO,
    ORW_ROW_DISTANCE = ORW_ROW_RATIO + 2,
    ORW_ROW_TRAJECTORY = ORW_ROW_DISTANCE + 2,
    ORW_ROW_SCORED = ORW_ROW_TRAJECTORY + 2
};

typedef struct orw_sample_set {
    const orw_finetune_setup *setup;
    orw_pace *pace;
    orw_tape *tape;
    orw_batch *batch; /* its x1 lies in `x1` */
    int prompts;      /* every sample is scored under so many; 0: under its own */
    int steps;        /* of the rollouts that the batch keeps; 0: none */
    orw_pool *x1;
    orw_pool *rollouts; /* as rows (rollouts.c), where there are `steps` */
    int *conditions;    /* the setup's, repeated so that a shard can begin at any of them; NULL: none */
    /* Where samples are latents or rows of a table: this rank's images of them. They lie in `decoded`, except beside a
     * decoder of its own file, whose images may not fit into one node. */
    float *images;
    orw_pool *decoded;
    /* Each number is set by one rank, and is 0 on the others until it is merged. */
    float *ledger;
    size_t ledger_size;
    bool assigned; /* `decoded` was set, and x1 is its encoding */
    bool blanked;  /* samples that are left out may have become zeros */
    /* [count, D] and [count], borrowed, or NULL: those with a finite mark take the place of drawn samples. */
    const float *kept, *kept_mark;
    /* What was drawn: with the place's identity, it tells whether saved samples are these. */
    const orw_field *policy;
    orw_purpose purpose;
} orw_sample_set;

/* For `count` samples of the setup's network, under its conditions, with so many scores each. Borrows all three; close
 * it after a failure too. Collective. */
orw_status orw_sample_set_open(const orw_finetune_setup *setup, orw_pace *pace, orw_tape *tape, int count, int parts,
                               int prompts, orw_sample_set *set);
void orw_sample_set_close(orw_sample_set *set);
/* Nothing is done yet. `policy` is borrowed. */
void orw_sample_set_begin(orw_sample_set *set, const orw_field *policy, orw_purpose purpose, int round);
/* Where samples are rows: designs[count], over and over, in place of drawn ones. They are scored to the last bit, which
 * decoding would not give. Collective. */
orw_status orw_sample_set_assign(orw_sample_set *set, int count, const float *designs);
/* Sample `first` of the global batch and those after it in its shard, on any rank; their conditions, or NULL. */
float *orw_sample_at(const orw_sample_set *set, int first);
const int *orw_sample_conditions(const orw_sample_set *set, int first);
/* Every rank gets the rows of a pool that the `work` of orw_fill_row has written. Collective. */
orw_status orw_gather_filled(const orw_sample_set *set, const orw_pool *pool);
float *orw_ledger_row(const orw_sample_set *set, int row);
double *orw_ledger_scores(const orw_sample_set *set); /* [samples, prompts or 1, parts], two floats wide each */
size_t orw_ledger_score_count(const orw_sample_set *set);
orw_status orw_merge_scores(const orw_sample_set *set);   /* collective */
int orw_samples_done(const orw_sample_set *set, int row); /* by such a row of `done`, as far as this rank knows */
/* A pass of the network over all samples, whose `done` is this row. Afterwards every rank has the results, which `work`
 * writes into the next one. Collective. */
orw_status orw_fill_row(const orw_sample_set *set, int row, const char *name,
                        orw_status (*work)(void *context, int first, int count), void *context);
void orw_forget_scores(orw_sample_set *set);

/* ---- draw.c ---- */

/* The noise x[count, D] that samples [first, first + count) are carried from, and their streams behind it. */
void orw_draw_noise(uint64_t seed, orw_purpose purpose, int round, int first, int count, size_t D, orw_stream *stream,
                    float *x);
/* batch->x1, and the batch's rollouts where it keeps them; all samples are in set->x1 afterwards. Collective. */
orw_status orw_draw_samples(orw_sample_set *set, const orw_sampler *sampler, uint64_t seed, bool clamp);
int64_t orw_draw_evaluations(const orw_sample_set *set); /* of the policy, summed over samples */

/* ---- rollouts.c ---- */

orw_status orw_rollouts_open(orw_sample_set *set,
                             int steps);             /* set->steps, set->rollouts and the batch's. Collective. */
size_t orw_rollout_width(const orw_sample_set *set); /* floats in a row of set->rollouts */
void orw_rollouts_store(const orw_sample_set *set, const orw_rollout *piece, int first); /* from sample `first` on */
/* When all pieces are stored: the batch's rollouts, on the ranks that own their shards. Collective. */
orw_status orw_rollouts_collect(const orw_sample_set *set);

/* ---- partial.c: what is done of a set, in the place's folder partial/. Collective. ---- */

orw_status orw_partial_save(orw_sample_set *set);
/* After _begin. What is missing, damaged or of other samples is passed over: all of it can be computed again. */
orw_status orw_partial_load(orw_sample_set *set);
void orw_partial_remove(const orw_place *place);

/* ---- cache.c: the rounds drawn from the reference, in samples.cache. A cache that fails is warned of. ---- */

typedef enum orw_cache_entry { ORW_CACHE_SAMPLES, ORW_CACHE_SCORES } orw_cache_entry;

/* Before any piece is worked on: is there a cache, something left to do, and no rollout to keep? Only the scores of
 * built-in rewards are kept. */
bool orw_cache_applies(const orw_sample_set *set, orw_cache_entry entry);
orw_status orw_cache_load(orw_sample_set *set, orw_cache_entry entry, bool *found); /* collective */
void orw_cache_save(const orw_sample_set *set, orw_cache_entry entry); /* after drawing or scoring; rank 0 writes */

#endif
