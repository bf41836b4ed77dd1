/* finetune.h - private: the state of a fine-tuning run and the steps of a round, one file each. */
#ifndef ORW_LOOP_FINETUNE_H
#define ORW_LOOP_FINETUNE_H

#include "fit/trainer.h"
#include "samples.h"
#include "search/search.h"

/* ---- what the loop and the evaluation share ---- */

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
/* Such a batch and its lists as a samples file. Collective. */
orw_status orw_store_samples(const orw_finetune_setup *setup, const orw_batch *images, const orw_samples_list *lists,
                             const char *path);
void orw_blank_left_out(const orw_batch *batch); /* this rank's samples that are left out become zeros */
/* Of the samples that are not left out, as they are measured: columns [first, first + width) into out[present, width];
 * their pairwise variance. Pixels are rounded to 8 bits, as real images are, so no variance lies beyond black and
 * white. Not collective. */
void orw_copy_measured(const orw_sample_set *set, size_t first, size_t width, float *out);
orw_status orw_measure_spread(const orw_sample_set *set, double *spread);
/* finetune.clamp: an error where samples are not pixels; x[count] cut off at -1 and 1. What is not finite stays so. */
orw_status orw_check_clamp(const orw_finetune_setup *setup);
void orw_clamp_samples(size_t count, float *x);
/* batch->part, batch->reward and batch->left_out, the same on every rank, and the set's images. With finetune.on_nan =
 * stop the first reward that is not finite is an error; samples that are left out become zeros. Collective. */
orw_status orw_score_samples(orw_sample_set *set, uint64_t seed);
/* Its first half: part and reward of `scored`, which is the batch or its pairs (relabel.c). Its second half.
 * Collective.
 */
orw_status orw_score_batch(orw_sample_set *set, orw_batch *scored);
orw_status orw_leave_out_unscored(orw_sample_set *set, uint64_t seed);
/* part[plan.batch, parts] on every rank; with the set's `prompts` part[plan.batch, prompts, parts]. Collective. */
orw_status orw_score_pieces(const orw_sample_set *set, double *part);
enum { ORW_MOST_RECHECKED = 32 }; /* samples that it scores twice in a run, rounded up to two or more pieces */
/* Did the rewards give sample i no finite number, whatever it counts as? The share of such samples. */
bool orw_is_unscored(const orw_rewards *rewards, const orw_batch *batch, int i);
double orw_unscored_share(const orw_rewards *rewards, const orw_batch *batch);
/* batch->left_out, when rewards are gathered; the weights of the batch, and what is taken out of them
 * (common_weight). Not collective. */
orw_status orw_check_rewards(orw_batch *batch, bool skip, uint64_t seed, const orw_rewards *rewards);
orw_status orw_weigh_samples(const orw_method *method, orw_batch *batch);
void orw_take_common(const orw_method *method, orw_batch *batch);
/* batch->log_ratio, the same on every rank: of the set's policy to v_ref at every sample, from `points` points of the
 * path with t up to `until`. Collective. */
orw_status orw_estimate_log_ratio(const orw_sample_set *set, float *reference, double guidance, uint64_t seed,
                                  int points, double until);
/* Is this key of orw_finetune_options other than its preset? Not where a program has a key of its own of that name. */
bool orw_asks_for(const orw_config *config, const char *key);
double orw_number_of(const orw_config *config, const char *key); /* likewise its value, or its preset */
/* finetune.rounds and evaluate.every, or what a search puts in their place. */
int orw_planned_rounds(const orw_config *config);
int orw_evaluation_interval(const orw_config *config);
bool orw_all_finite(const float *x, size_t count);
bool orw_skips(const orw_config *config);                                       /* finetune.on_nan = skip or worst */
bool orw_counts_as_worst(const orw_config *config);                             /* finetune.on_nan = worst */
orw_status orw_summarise_rewards(const orw_batch *batch, orw_summary *summary); /* of samples that are not left out */
/* The columns of parts (parts.c). In training those of a sum; an evaluation has those of evaluate.rewards, too.
 * Behind them unscored_share, where orw_rewards_count_unscored.
 * columns[orw_part_width]: borrowed texts; values[orw_part_width]: of the samples that are not left out. */
int orw_part_width(const orw_rewards *rewards, bool evaluation);
void orw_part_columns(const orw_rewards *rewards, bool evaluation, orw_column *columns);
void orw_part_values(const orw_rewards *rewards, bool evaluation, const orw_batch *batch, double *values);
/* Have samples become so much more alike, from one pairwise variance to another, that a reader should look at them? */
bool orw_have_shrunk(double variance, double first);
/* Does an evaluation, a row of the table to be, show a reward that has risen alone since the table's first one? Where
 * another reward has fallen, and had not in the row before, it is said. */
bool orw_is_suspect(const orw_rewards *rewards, const orw_table *table, const double *row);
/* The same by other rewards only, for the best designs of a search, which are bound to be alike. */
bool orw_rises_alone(const orw_rewards *rewards, const orw_table *table, const double *row);
/* The batch, as images, with rewards, scores and weights (NULL: none) into a samples file. Collective. */
orw_status orw_part_samples(const orw_finetune_setup *setup, const orw_batch *batch, const float *weight,
                            const char *path);
/* Mean over the batch of |v - v_ref|^2; with a solver on the policy's trajectories, without one (NULL) on the
 * conditional path. Collective. */
orw_status orw_velocity_distance(const orw_sample_set *set, uint64_t seed, const orw_solver *solver, double *distance);
bool orw_follows_trajectories(const orw_config *config, int round); /* does this round's evaluation? */

/* An evaluation under way. */
typedef struct orw_evaluation {
    orw_field policy;
    orw_evaluation_clock clock;
    orw_sample_set samples;
    int design_count;
    float *designs; /* of a search, which take the place of drawn samples; NULL: none */
} orw_evaluation;
/* Borrows pace and tape; close it after a failure too. Then as orw_evaluate. A budget pays for no evaluation, so there
 * it measures the first designs, or after a round the best ones of `search`. Collective. */
orw_status orw_evaluation_open(const orw_finetune_setup *setup, orw_pace *pace, orw_tape *tape, float *values,
                               orw_evaluation_clock clock, const orw_search *search, orw_evaluation *evaluation);
void orw_evaluation_close(orw_evaluation *evaluation);
orw_status orw_evaluation_run(orw_evaluation *evaluation, orw_table *table, const char *samples_path);

orw_status orw_choose_sampler(const orw_finetune_setup *setup, orw_sampler *sampler); /* of a round's samples */
/* Adds to the estimate: a run, or the evaluation of its reference. */
orw_status orw_cost_add_run(const orw_finetune_setup *setup, bool only_evaluated);

/* ---- the run ---- */

enum {
    ORW_PHASE_SAMPLE,
    ORW_PHASE_SCORE,
    ORW_PHASE_GRADIENT,
    ORW_PHASE_REDUCE,
    ORW_PHASE_EVALUATE,
    ORW_PHASE_WRITE,
    ORW_PHASES
};

/* The policy that samples: v_old takes over `average`, a moving average of v (decay 0: v itself), every `refresh`
 * updates. */
typedef struct orw_behaviour {
    orw_field field;     /* v_old */
    orw_replica weights; /* of that field */
    float *average;      /* the trainer's; whole between rounds */
    double decay;
    int refresh;
    bool online; /* false: v_old stays the reference */
    bool moved;  /* v_old has followed v and is not the reference any more */
} orw_behaviour;

/* What is known of the weights that the points of the path have (baseline.c). */
enum { ORW_BASELINE_TIMES = 10, ORW_BASELINE_MOMENTS = 5 * ORW_BASELINE_TIMES };
typedef struct orw_baseline {
    const orw_finetune_setup *setup;
    const orw_batch *batch;
    orw_tape *side;
    struct {
        float moments[ORW_BASELINE_MOMENTS], fresh[ORW_BASELINE_MOMENTS]; /* of earlier rounds; of this one */
        float kept;                                                       /* of the moments, when this round is over */
        float top, most; /* `best` of a checkpoint up to version 0.5.0, else -infinity; the largest earlier weight */
        float next_top, next_most; /* of this round as well */
    } state;                       /* nothing but floats, as a checkpoint holds it */
    double best[2];                /* the largest reward of earlier rounds, and of this one as well */
} orw_baseline;

/* What one shard learns from in one update. Borrowed. */
typedef struct orw_lesson {
    int count, first;                    /* first + i keys t and x0 of sample i */
    const int *sample;                   /* [count], their numbers in the round's batch; NULL: first, first + 1, .. */
    const float *x1;                     /* [count, D] */
    const int *conditions;               /* [count, condition_width], or NULL */
    const orw_rollout *rollout;          /* NULL: none is kept */
    const float *weight, *common_weight; /* [count] */
    const float *factor;                 /* [count], of the errors that no weight multiplies; NULL: all 1 */
    const uint8_t *left_out;             /* [count]; NULL: none is */
} orw_lesson;

typedef struct orw_minibatch orw_minibatch;
typedef struct orw_best orw_best;

typedef struct orw_finetune_state {
    const orw_finetune_setup *setup;
    const orw_comm *comm;
    orw_method method; /* the setup's, with this round's tau and alpha (adapt.c) */
    orw_sampler sampler;
    orw_time_law time;   /* of the loss; the distance to v_ref is measured at uniform t */
    orw_field field;     /* v */
    orw_field reference; /* v_ref */
    orw_behaviour behaviour;
    orw_baseline baseline;
    orw_trainer trainer;      /* holds the values of v */
    orw_optimiser *optimiser; /* the trainer's */
    orw_pace pace;
    int64_t in_pieces;         /* 0: the run was begun by a version that took whole shards, and keeps its bits */
    orw_sample_set samples;    /* of the round */
    orw_batch *batch;          /* theirs */
    int distinct;              /* the first so many of them; a search fills the rest with copies */
    orw_sample_set *at_work;   /* these or an evaluation's, while a checkpoint would have to hold them; else NULL */
    bool resumes;              /* saved samples have yet to be loaded */
    orw_minibatch *minibatch;  /* NULL: an update takes the whole batch */
    orw_search *search;        /* NULL: there is no budget of reward calls */
    orw_sample_set candidates; /* for the search */
    orw_pace candidates_pace;  /* which writes no checkpoint */
    double save_after;         /* when a proposal is worth a checkpoint again, by orw_seconds */
    long charged;              /* to finetune.call_limit, by the step under way */
    orw_best *best;            /* NULL: the run trains */
    orw_batch *pairs;          /* of samples and prompts (relabel.c), or NULL */
    orw_table *base_rewards;   /* the work's; NULL: there is no weight.best_of */
    struct {
        double win_rate, short_share;
    } target; /* the round's columns win_rate and short */
    orw_tape *side;
    int rounds, updates_per_round;
    int64_t round, evaluations; /* rounds made; evaluations of v to draw and to weigh, summed over samples */
    struct {
        int64_t updates;
        double flow, w2, norm, left_out, loss_evaluations;
    } sums;                           /* over the round's updates so far; 8 bytes each, as a checkpoint holds them */
    double own_sums[ORW_OWN_COLUMNS]; /* likewise, of what the loss reports for the method's columns */
    bool warned;
    bool told_constant[ORW_MOST_REWARDS], told_empty;
    double phase[ORW_PHASES], phase_started, began;
    orw_work work;
    orw_table *metrics, *evaluation, *timing; /* the work's */
    orw_column *metrics_columns, *evaluation_columns;
    uint8_t *out;     /* [samples of a lesson] */
    float loss_scale; /* what this round's loss is computed times, so that it fits into float32: a power of two */
    float *scaled;    /* [2, samples of a lesson], its weights and factors times that */
} orw_finetune_state;

orw_status orw_finetune_open(const orw_finetune_setup *setup, orw_finetune_state *state);
void orw_finetune_close(orw_finetune_state *state);
/* A complete run that is no repetition of one with its settings from the start is taken as it is, which this says. */
void orw_finetune_tell_changes(const orw_place *place);
void orw_finetune_warn_of_settings(const orw_finetune_state *state); /* before the loop */
void orw_finetune_warn_of_weights(const orw_finetune_state *state);  /* of the first batch */
void orw_finetune_clock(orw_finetune_state *state, int phase);       /* time since the last call belongs to `phase` */
/* The steps of a round (paper, Algorithm 1). A round that goes on takes the first three again, and finds their pieces
 * done. Collective. */
orw_status orw_finetune_draw(orw_finetune_state *state);        /* x1 ~ q_old */
orw_status orw_finetune_score(orw_finetune_state *state);       /* r(x1) */
orw_status orw_finetune_weigh(orw_finetune_state *state);       /* w = F(r) over the global batch */
orw_status orw_finetune_update(orw_finetune_state *state);      /* one gradient step at fresh t and x0 */
int64_t orw_weigh_evaluations(const orw_finetune_state *state); /* of v, in a round, summed over samples */
orw_status orw_finetune_refresh(orw_finetune_state *state);     /* v_old <- v, or its average, when it is due */
/* finetune.relabel: its part of orw_minibatch_fits; state->pairs, where the set has `prompts`. */
orw_status orw_relabel_fits(const orw_method *method, const orw_plan *plan, int minibatch, int prompts);
orw_status orw_relabel_open(orw_finetune_state *state);
/* orw_score_samples for the pairs, and from them for the batch. Collective. */
orw_status orw_relabel_score(orw_finetune_state *state);
/* One row of metrics and timing; samples and policy, each when due. Collective. */
orw_status orw_finetune_record(orw_finetune_state *state);
/* One row of the evaluation table; the last one keeps its samples as final.h5. Collective. */
orw_status orw_finetune_evaluate(orw_finetune_state *state);
/* Scoring failed, perhaps because a reward's program ran out of memory: what is done so far is saved, but for the
 * scores. Returns `why`,
 * its text unchanged. Collective. */
orw_status orw_finetune_save_on_failure(orw_finetune_state *state, orw_status why);
/* A checkpoint of an orw_finetune_state, with the samples at work; with `stop` ORW_STOPPED. Collective. */
orw_status orw_finetune_checkpoint(void *state, bool stop);
orw_status orw_finetune_save(orw_finetune_state *state); /* one between rounds, when it is due. Collective. */
/* `set`, just begun, is at work from now on. The first one gets what was saved of it. Collective. */
orw_status orw_finetune_resume_samples(orw_finetune_state *state, orw_sample_set *set);

#endif
