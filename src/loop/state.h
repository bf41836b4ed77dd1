/* state.h - what a fine-tuning run holds, and its checkpoints. */
#ifndef ORW_LOOP_STATE_H
#define ORW_LOOP_STATE_H

#include "control_variate.h"
#include "evaluate.h"
#include "fit/trainer.h"

enum {
    ORW_PHASE_SAMPLE,
    ORW_PHASE_SCORE,
    ORW_PHASE_GRADIENT,
    ORW_PHASE_REDUCE,
    ORW_PHASE_EVALUATE,
    ORW_PHASE_WRITE,
    ORW_PHASES
};

/* The policy that samples: v_old takes over `average`, a moving average of v, every behaviour.refresh updates. */
typedef struct orw_behaviour {
    orw_field field;     /* v_old */
    orw_replica weights; /* of that field */
    float *average;      /* the trainer's; whole between rounds */
    bool moved;          /* v_old has followed v and is not the reference any more */
} orw_behaviour;

typedef struct orw_finetune_state {
    const orw_finetune_setup *setup;
    const orw_comm *comm;
    orw_loop_settings settings;
    orw_method method; /* the setup's, with this round's tau and alpha (adapt.c) */
    const orw_source *source;
    void *source_data;
    orw_table *source_table; /* the source's, which checkpoints hold; NULL: none */

    orw_field field;     /* v */
    orw_field reference; /* v_ref */
    orw_behaviour behaviour;
    orw_trainer trainer;      /* holds the values of v */
    orw_optimiser *optimiser; /* the trainer's */
    orw_tape *side;           /* for all passes without a gradient */

    /* The round. */
    orw_runner runner;
    orw_sample_set samples;
    orw_batch *batch;                /* theirs */
    int distinct;                    /* the first so many of them; a source may fill the rest with copies */
    orw_batch *pairs;                /* of samples and prompts (relabel.c), or NULL */
    struct orw_minibatch *minibatch; /* NULL: an update takes the whole batch */
    orw_local_variate variate;
    struct {
        double win_rate, short_share;
    } target;         /* the round's columns win_rate and short */
    float loss_scale; /* what the loss is computed times, so that it fits into float32: a power of two */
    float *scaled;    /* [2, samples of a shard], its weights and factors times that */
    struct {
        float *v;   /* [2, minibatch, D]: v_ref and v_old; NULL: every rank has shards, or there is no minibatch */
        bool known; /* they are those of the next update */
    } ahead;
    uint8_t *out; /* [samples of a shard] */
    struct {
        int64_t updates;
        double flow, w2, norm, left_out, loss_evaluations;
    } sums;                           /* over the round's updates so far; 8 bytes each, as a checkpoint holds them */
    double own_sums[ORW_OWN_COLUMNS]; /* likewise, of what the loss reports for the method's columns */

    /* The run. */
    int rounds;                 /* that it ends after, as far as is known */
    int64_t round, evaluations; /* rounds made; evaluations of v to draw and to weigh, summed over samples */
    long charged;               /* to finetune.call_limit, by the step under way */
    struct {
        bool shrunk, empty, constant[ORW_MOST_REWARDS];
    } warned;
    double phase[ORW_PHASES], phase_started, began;

    /* On disk. */
    orw_work work;
    orw_table *metrics, *evaluation, *timing, *base_rewards; /* the work's; the last only under weight.best_of */
    orw_table *replay; /* of the base model's samples (replay.c); likewise, but only in checkpoints */
    orw_column *metrics_columns, *evaluation_columns;
    orw_sample_set *at_work; /* a round's or an evaluation's samples, while a checkpoint has to hold them; else NULL */
    bool resumes;            /* saved samples have yet to be loaded */
    int64_t in_pieces;       /* 0: the run was begun by a version that took whole shards */
} orw_finetune_state;

/* With the newest checkpoint, if there is one. Close it after a failure too. Collective. */
orw_status orw_finetune_open(const orw_finetune_setup *setup, const orw_loop_settings *settings,
                             orw_finetune_state *state);
void orw_finetune_close(orw_finetune_state *state);
void orw_finetune_clock(orw_finetune_state *state, int phase); /* time since the last call belongs to `phase` */

static inline bool orw_finetune_is_evaluated(const orw_finetune_state *state) {
    return orw_table_get(state->evaluation, -1, "round") == (double)state->round;
}

/* So far; the batch may have had another size before (--allow-change). */
static inline double orw_samples_scored(const orw_finetune_state *state) {
    return state->metrics->rows ? orw_table_get(state->metrics, -1, "samples_scored") : 0;
}

static inline int orw_cosine_rounds(const orw_finetune_state *state) {
    const int most = state->settings.decay_rounds;
    return most > 0 && most < state->rounds ? most : state->rounds;
}

/* ---- checkpoint.c. Collective. ---- */

/* Opens the source and the tables, says what a checkpoint holds, and loads the newest. */
orw_status orw_finetune_restore(orw_finetune_state *state);
/* A checkpoint of an orw_finetune_state, with the samples at work; with `stop` ORW_STOPPED. */
orw_status orw_finetune_checkpoint(void *state, bool stop);
/* Scoring failed, perhaps because a reward's program ran out of memory: what is done so far is saved, but for the
 * scores. Returns `why`, its text unchanged. */
orw_status orw_finetune_save_on_failure(orw_finetune_state *state, orw_status why);
/* `set`, just begun, is at work from now on. The first one gets what was saved of it. */
orw_status orw_finetune_resume_samples(orw_finetune_state *state, orw_sample_set *set);
/* Sets the size of pieces that the checkpoint of the place needs, without loading it. Not collective. */
void orw_migrate_piece(const orw_place *place, orw_sampling_settings *settings);

#endif
