/* evaluate.h - one evaluation of a policy, and what its row of the table "evaluation" suggests. */
#ifndef ORW_LOOP_EVALUATE_H
#define ORW_LOOP_EVALUATE_H

#include "sampling/samples.h"
#include "settings.h"

/* Whoever opens one sets the first four members, and leaves the others zero. */
typedef struct orw_evaluation {
    const orw_finetune_setup *setup;
    const orw_loop_settings *settings;
    orw_field policy;
    struct {
        double round, update, samples_scored;
    } clock;
    /* What a source may select in place of drawn samples: rows of a table, which are freed with the evaluation; or
     * some of the flow's vectors, as in an orw_sample_set. */
    int row_count;
    float *rows;
    const float *kept, *kept_mark;
    orw_sample_set samples;
} orw_evaluation;

/* Borrows runner and tape; close it after a failure too. `source` may be NULL, and `data` is its own. Collective. */
orw_status orw_evaluation_open(orw_evaluation *evaluation, orw_runner *runner, orw_tape *tape, const orw_source *source,
                               const void *data);
/* On evaluate.seed, so that all runs are compared on the same noise. Appends a row to `table`, and stores the samples
 * unless the path is NULL. Collective. */
orw_status orw_evaluation_run(orw_evaluation *evaluation, orw_table *table, const char *samples_path);
void orw_evaluation_close(orw_evaluation *evaluation);
/* The table's columns, for orw_table_create; their texts are borrowed. Caller frees, after the table and its file. */
orw_status orw_evaluation_columns(const orw_rewards *rewards, const orw_observer *observer, orw_column **columns);

/* ---- suspect.c ---- */

/* Have samples become so much more alike, from one pairwise variance to another, that a reader should look at them? */
bool orw_have_shrunk(double variance, double first);
/* Does an evaluation, a row of the table to be, show a reward that has risen alone since the table's first one? Where
 * another reward has fallen, and had not in the row before, it is said. */
bool orw_is_suspect(const orw_rewards *rewards, const orw_table *table, const double *row);
/* The same by other rewards only, for selected rows, which are bound to be alike. */
bool orw_rises_alone(const orw_rewards *rewards, const orw_table *table, const double *row);

#endif
