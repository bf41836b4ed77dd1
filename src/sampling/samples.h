/* samples.h - the samples of a round or of an evaluation, and all that is computed of each by itself. */
#ifndef ORW_SAMPLING_SAMPLES_H
#define ORW_SAMPLING_SAMPLES_H

#include "metric/metrics.h"
#include "parallel/pool.h"
#include "reward/reward.h"
#include "runner.h"
#include "space/space.h"

/* Rows of a set's results, a number per sample each. Behind a row of orw_task's `done` stands what that task found.
 * Behind the last come a row of `done` for each part of the reward, and the scores. */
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
    orw_runner *runner;
    const orw_sampling_settings *settings; /* the runner's */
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
    float *results;
    size_t results_size;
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
orw_status orw_sample_set_open(const orw_finetune_setup *setup, orw_runner *runner, orw_tape *tape, int count,
                               int parts, int prompts, orw_sample_set *set);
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
float *orw_result_row(const orw_sample_set *set, int row);
double *orw_sample_scores(const orw_sample_set *set); /* [samples, prompts or 1, parts], two floats wide each */
size_t orw_sample_score_count(const orw_sample_set *set);
orw_status orw_merge_scores(const orw_sample_set *set);   /* collective */
int orw_samples_done(const orw_sample_set *set, int row); /* by such a row of `done`, as far as this rank knows */
/* A pass of the network over all samples, whose `done` is this row. Afterwards every rank has the results, which `work`
 * writes into the next one. Collective. */
orw_status orw_fill_row(const orw_sample_set *set, int row, const char *name,
                        orw_status (*work)(void *context, int first, int count), void *context);
void orw_forget_scores(orw_sample_set *set);

bool orw_all_finite(const float *x, size_t count);

/* ---- draw.c ---- */

/* The noise x[count, D] that samples [first, first + count) are carried from, and their streams behind it. */
void orw_draw_noise(uint64_t seed, orw_purpose purpose, int round, int first, int count, size_t D, orw_stream *stream,
                    float *x);
/* batch->x1, and the batch's rollouts where it keeps them; all samples are in set->x1 afterwards. Collective. */
orw_status orw_draw_samples(orw_sample_set *set, const orw_sampler *sampler, uint64_t seed);
int64_t orw_draw_evaluations(const orw_sample_set *set); /* of the policy, summed over samples */

/* ---- decode.c ---- */

orw_space orw_space_of_setup(const orw_finetune_setup *setup);
size_t orw_image_size(const orw_finetune_setup *setup);    /* numbers of a decoded sample */
bool orw_decodes_locally(const orw_finetune_setup *setup); /* does each rank hold only its own decoded samples? */
bool orw_is_decoded(const orw_finetune_setup *setup);      /* false: samples are images already */
/* (*images)[count, H*W*C] of latents x[count, D]; allocated if NULL, and the caller frees. Where samples are images
 * already it stays NULL. */
orw_status orw_decode_samples(const orw_finetune_setup *setup, orw_tape *tape, int count, const float *x,
                              float **images);
/* The batch with this rank's images in place of its samples: as it is scored and stored; as it is measured. Borrowed.
 */
orw_batch orw_batch_as_images(const orw_sample_set *set);
orw_batch orw_batch_as_measured(const orw_sample_set *set);
void orw_blank_left_out(const orw_batch *batch); /* this rank's samples that are left out become zeros */
/* Of the samples that are not left out, as they are measured: columns [first, first + width) into out[present, width];
 * their pairwise variance. Pixels are rounded to 8 bits, as real images are, so no variance lies beyond black and
 * white. Not collective. */
void orw_copy_measured(const orw_sample_set *set, size_t first, size_t width, float *out);
orw_status orw_measure_spread(const orw_sample_set *set, double *spread);
/* finetune.clamp: an error where samples are not pixels; x[count] cut off at -1 and 1. What is not finite stays so. */
orw_status orw_check_clamp(const orw_finetune_setup *setup, const orw_sampling_settings *settings);
void orw_clamp_samples(size_t count, float *x);

/* ---- score.c ---- */

/* batch->part, batch->reward and batch->left_out, the same on every rank, and the set's images. With finetune.on_nan =
 * stop the first reward that is not finite is an error; samples that are left out become zeros. Collective. */
orw_status orw_score_samples(orw_sample_set *set, uint64_t seed);
/* Its first half: part and reward of `scored`, which is the batch or its pairs (relabel.c). Its second half.
 * Collective.
 */
orw_status orw_score_batch(orw_sample_set *set, orw_batch *scored);
orw_status orw_leave_out_unscored(orw_sample_set *set, uint64_t seed);
/* score_pieces.c: part[plan.batch, parts] on every rank; with the set's `prompts` part[plan.batch, prompts, parts].
 * Collective. */
orw_status orw_score_pieces(const orw_sample_set *set, double *part);
enum { ORW_MOST_RECHECKED = 32 }; /* samples that it scores twice in a run, rounded up to two or more pieces */
/* Did the rewards give sample i no finite number, whatever it counts as? The share of such samples. */
bool orw_is_unscored(const orw_rewards *rewards, const orw_batch *batch, int i);
double orw_unscored_share(const orw_rewards *rewards, const orw_batch *batch);
/* batch->left_out, when rewards are gathered. Not collective. */
orw_status orw_check_rewards(orw_batch *batch, bool skip, uint64_t seed, const orw_rewards *rewards);
orw_status orw_summarise_rewards(const orw_batch *batch, orw_summary *summary); /* of samples that are not left out */

/* ---- reward_columns.c, store.c ---- */

/* The columns of a reward's parts. In training those of a sum; an evaluation has those of evaluate.rewards, too.
 * Behind them unscored_share, where orw_rewards_count_unscored.
 * columns[orw_part_width]: borrowed texts; values[orw_part_width]: of the samples that are not left out. */
int orw_part_width(const orw_rewards *rewards, bool evaluation);
void orw_part_columns(const orw_rewards *rewards, bool evaluation, orw_column *columns);
void orw_part_values(const orw_rewards *rewards, bool evaluation, const orw_batch *batch, double *values);
/* The decoded samples with rewards, scores and perhaps weights into a samples file. Collective. */
orw_status orw_store_samples(const orw_sample_set *set, bool weighted, const char *path);

/* ---- distance.c, ratio.c ---- */

/* Mean over the batch of |v - v_ref|^2; with a solver on the policy's trajectories, without one (NULL) on the
 * conditional path. Collective. */
orw_status orw_velocity_distance(const orw_sample_set *set, uint64_t seed, const orw_solver *solver, double *distance);
/* batch->log_ratio, the same on every rank: of the set's policy to v_ref at every sample, from `points` points of the
 * path with t up to `until`. Collective. */
orw_status orw_estimate_log_ratio(const orw_sample_set *set, float *reference, double guidance, uint64_t seed,
                                  int points, double until);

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

/* Takes the step, which finds all its pieces done if the cache has them, and keeps what it has made. Only the scores of
 * built-in rewards are kept, and no rollouts. Collective. */
orw_status orw_through_cache(orw_sample_set *set, orw_cache_entry entry, orw_status (*step)(void *context),
                             void *context);

#endif
