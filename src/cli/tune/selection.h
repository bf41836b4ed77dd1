/* selection.h - what the summary holds a tuned model against: keeping the best of N base samples, at the N that wins as
 * often. */
#ifndef ORW_CLI_TUNE_SELECTION_H
#define ORW_CLI_TUNE_SELECTION_H

#include "tune.h"

enum { TUNE_FEWEST_JUDGED = 24 }; /* effective samples whose quality says something */

typedef struct tune_selection {
    double best_of;   /* N; 0: the evaluations have too few scores */
    bool at_least;    /* the base samples are too few to tell a larger N */
    bool beyond;      /* N is above the one that was asked for, and ties explain that */
    double effective; /* number of base samples that the rest is estimated from */
    double variance;  /* of selected samples, over the base model's; NaN: too few */
    bool collapsed;   /* the tuned samples have far less than that, or else than the base model's */
    int count;        /* of the base samples */
    double *chance;   /* [count], of each to be selected; their sum is 1 */
} tune_selection;

/* How often a sample of the last evaluation in the run `folder` beats one of `other` under the same class or prompt:
 * Mann and Whitney's U as a probability, with ties counting half. NaN: no two have a score. */
orw_status orw_tune_win_rate(const char *other, const char *folder, double *wins);
/* From those of the base model and the run, likewise by class or prompt. `asked` is the target's N, or 0. Clear it
 * after a failure too. */
orw_status orw_tune_select(const tune_run *run, int asked, tune_selection *selection);
void orw_tune_selection_clear(tune_selection *selection);
/* Two files of NumPy for a judge: selected pictures, and tuned ones that repeat as often, since a distance depends on
 * the number of different samples. */
orw_status orw_tune_write_selected(const tune_run *run, const tune_selection *selection, const char *selected,
                                   const char *tuned);
/* The summary's line on the variance of the last evaluation in the run `folder`. */
orw_status orw_tune_print_diversity(FILE *to, const char *name, const char *whose, const char *folder);
/* The summary's lines on selection. */
orw_status orw_tune_print_selection(FILE *to, const tune_settings *settings, const tune_run *run);
int orw_tune_best_of(const tune_settings *settings); /* the target's N; 0: none */

#endif
