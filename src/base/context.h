/* context.h - the state of one experiment that the public structures have no room for. It is attached to the
 * experiment's configuration, and every configuration that is derived from it shares it. Not collective. */
#ifndef ORW_BASE_CONTEXT_H
#define ORW_BASE_CONTEXT_H

#include <stdlib.h>

#include "base.h"

/* Samples to try a reward on before any training. */
typedef struct orw_trial {
    const float *samples; /* [count], at least two; borrowed. NULL: zeros */
    int count;
    bool must_score; /* a reward that scores none of them is refused */
} orw_trial;

/* Samples with a score each. It owns both arrays. */
typedef struct orw_score_list {
    int count;
    float *samples;
    double *scores;
    uint64_t digest; /* of both, where they came with the data */
} orw_score_list;

static inline void orw_score_list_clear(orw_score_list *list) {
    free(list->samples);
    free(list->scores);
    *list = (orw_score_list){0};
}

typedef struct orw_context {
    orw_mode mode;                             /* set by orw_program_set_mode */
    const orw_config *common;                  /* the configuration without the keys that groups set */
    orw_trial trial;                           /* these two are set by orw_space_prepare_rewards */
    char *columns;                             /* the text of the samples' orw_columns; NULL: they have none */
    struct orw_reward_history *reward_history; /* set by orw_program_check_rewards */
    bool keep_scores;                          /* --keep-scores */
    /* For a budget of reward calls (src/program/scores.c). */
    struct orw_score_cache *score_cache; /* NULL: there is no budget */
    orw_score_list given;                /* distinct samples that came with scores; set when the data are loaded */
    orw_score_list tried;                /* the first samples of `trial`, as far as a reward was tried on them */
    orw_score_list rows;                 /* all rows of the table, without scores */
} orw_context;

/* The context is borrowed, and must outlive the use of all configurations that share it. */
void orw_config_attach(orw_config *config, orw_context *context);
orw_context *orw_context_of(const orw_config *config); /* NULL: it has none */
orw_mode orw_mode_of(const orw_config *config);        /* ORW_MODE_RUN without a context */

#endif
