/* selection.c - the best of N base samples, estimated from the base model's evaluation without another reward call. */
#include "selection.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "data/data.h"
#include "evaluation.h"
#include "loop/evaluate.h"
#include "table/tabular.h"

enum { FEWEST = 8 }; /* effective samples that give a variance */

/* A sample among the base samples of its prompt. */
typedef struct rank {
    int below, equal, count;
} rank;

static rank rank_of(const tune_evaluation *base, tune_sample own) {
    rank found = {0};
    for (const tune_sample *other = base->samples; other < base->samples + base->count; other++) {
        if (islessgreater(other->prompt, own.prompt) || isunordered(other->reward, own.reward)) continue;
        found.below += other->reward < own.reward;
        found.equal += other->reward == own.reward;
        found.count++;
    }
    return found;
}

static double wins_of(rank r) {
    return (r.below + 0.5 * r.equal) / r.count;
}

/* NaN: no sample can be compared. */
static double win_rate(const tune_evaluation *base, const tune_evaluation *tuned) {
    double wins = 0, count = 0;
    for (int i = 0; i < tuned->count; i++) {
        const rank r = rank_of(base, tuned->samples[i]);
        if (r.count) wins += wins_of(r), count++;
    }
    return count > 0 ? wins / count : NAN;
}

orw_status orw_tune_win_rate(const char *other, const char *folder, double *wins) {
    ORW_LOCAL(orw_tune_evaluation_clear) tune_evaluation theirs = {0}, ours = {0};
    ORW_CALL(orw_tune_read_evaluation(other, &theirs));
    ORW_CALL(orw_tune_read_evaluation(folder, &ours));
    *wins = win_rate(&theirs, &ours);
    return ORW_OK;
}

/* Sets the chances for the best of n, and returns its win rate. */
static double select_best(const rank *ranks, double n, tune_selection *self) {
    double sum = 0, wins = 0;
    for (int i = 0; i < self->count; i++) {
        const rank r = ranks[i];
        if (!r.count) continue;
        const double tied = pow((double)(r.below + r.equal) / r.count, n) - pow((double)r.below / r.count, n);
        self->chance[i] = tied * r.count / r.equal;
        sum += self->chance[i];
        wins += self->chance[i] * wins_of(r);
    }
    for (int i = 0; i < self->count; i++) self->chance[i] /= sum;
    return wins / sum;
}

static void find_best_of(const rank *ranks, double wins, tune_selection *self) {
    double low = 1, high = 1;
    for (int i = 0; i < self->count; i++) high = fmax(high, ranks[i].count / 2.0);
    self->at_least = wins > 0.5 && select_best(ranks, high, self) <= wins;
    for (int step = 0; step < 30; step++) {
        const double middle = sqrt(low * high);
        *(select_best(ranks, middle, self) < wins || self->at_least ? &low : &high) = middle;
    }
    self->best_of = low;
}

/* A target asks for the win rate n / (n + 1). Where base samples tie, selection needs more than n of them for that. */
static bool ties_raise(const rank *ranks, double n, double wins, tune_selection *self) {
    const double margin = 1.25, lost = 1 - select_best(ranks, n, self);
    return lost > margin / (n + 1) && lost > margin * (1 - wins);
}

static double element_of(const tune_evaluation *of, int i, size_t d) {
    const size_t at = of->samples[i].index * of->D + d;
    return of->arrays ? (double)of->arrays->rows[at] : (double)of->pictures.pixels[at];
}

/* Summed over elements, and unbiased. It is pooled within the groups, whose differences would hide a model that draws
 * one picture for each. chance[count] has the sum 1; NULL: all are equal. */
static double variance_of(const tune_evaluation *of, const double *chance) {
    double variance = 0, freedom = 1;
    for (int first = 0, end = 0; first < of->count; first = end) {
        end = of->grouped ? orw_tune_end_of_prompt(of, first) : of->count;
        for (size_t d = 0; d < of->D; d++) {
            double mass = 0, masses = 0, sum = 0, square = 0;
            for (int i = first; i < end; i++) {
                const double x = element_of(of, i, d) - element_of(of, first, d);
                const double weight = chance ? chance[i] : 1.0 / of->count;
                mass += weight;
                masses += weight * weight;
                sum += weight * x;
                square += weight * x * x;
            }
            if (mass == 0) break;
            variance += square - sum * sum / mass;
            freedom -= d == 0 ? masses / mass : 0;
        }
    }
    return variance / freedom;
}

orw_status orw_tune_print_diversity(FILE *to, const char *name, const char *whose, const char *folder) {
    ORW_LOCAL(orw_tune_evaluation_clear) tune_evaluation base = {0}, own = {0};
    ORW_CALL(orw_tune_read_evaluation(ORW_FORMAT("%s/../base", folder), &base));
    ORW_CALL(orw_tune_read_evaluation(folder, &own));
    const double share = variance_of(&own, NULL) / variance_of(&base, NULL);
    if (isfinite(share))
        fprintf(to, "%-15s%s samples have %.0f%% of the base model's %svariance%s\n", name, whose, 100 * share,
                base.arrays ? "" : "pixel ", base.grouped ? " within a class or prompt" : "");
    return ORW_OK;
}

orw_status orw_tune_select(const tune_run *run, int asked, tune_selection *selection) {
    ORW_LOCAL(orw_tune_evaluation_clear) tune_evaluation base = {0}, tuned = {0};
    *selection = (tune_selection){.variance = NAN};
    ORW_CALL(orw_tune_read_evaluation(ORW_FORMAT("%s/../base", run->folder), &base));
    ORW_CALL(orw_tune_read_evaluation(run->folder, &tuned));
    const double wins = win_rate(&base, &tuned);
    if (isnan(wins)) return ORW_OK;
    ORW_LOCAL(orw_free) rank *ranks = calloc((size_t)base.count, sizeof *ranks);
    selection->chance = calloc((size_t)base.count, sizeof *selection->chance);
    if (!ranks || !selection->chance) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    selection->count = base.count;
    for (int i = 0; i < base.count; i++) ranks[i] = rank_of(&base, base.samples[i]);
    const bool raised = asked && ties_raise(ranks, asked, wins, selection);
    find_best_of(ranks, wins, selection);
    selection->beyond = raised && selection->best_of > asked;
    double squares = 0;
    for (int i = 0; i < base.count; i++) squares += selection->chance[i] * selection->chance[i];
    selection->effective = 1 / squares;
    const bool known = selection->effective >= FEWEST;
    const double whole = variance_of(&base, NULL), selected = known ? variance_of(&base, selection->chance) : whole;
    if (known) selection->variance = selected / whole;
    selection->collapsed = orw_have_shrunk(variance_of(&tuned, NULL), selected);
    return ORW_OK;
}

void orw_tune_selection_clear(tune_selection *selection) {
    free(selection->chance);
    selection->chance = NULL;
}

/* Systematic resampling: sample i of the folder's evaluation, counted from its end if `reversed`, stands there about
 * count * chance[i] times. */
static orw_status write_resampled(const char *folder, const tune_selection *selection, bool reversed,
                                  const char *path) {
    ORW_LOCAL(orw_tune_evaluation_clear) tune_evaluation from = {0};
    ORW_CALL(orw_tune_read_evaluation(folder, &from));
    const orw_samples *pictures = &from.pictures;
    ORW_LOCAL(orw_free) uint8_t *pixels = malloc((size_t)selection->count * from.D);
    if (!pixels) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    double passed = selection->chance[0];
    for (int k = 0, i = 0; k < selection->count; k++) {
        while (passed < (k + 0.5) / selection->count && i + 1 < selection->count) passed += selection->chance[++i];
        const int taken = reversed ? from.count - 1 - i % from.count : i;
        memcpy(pixels + (size_t)k * from.D, orw_tune_picture(&from, taken), from.D);
    }
    return orw_npy_write(path, selection->count, pictures->height, pictures->width, pictures->channels, pixels);
}

orw_status orw_tune_write_selected(const tune_run *run, const tune_selection *selection, const char *selected,
                                   const char *tuned) {
    ORW_CALL(write_resampled(ORW_FORMAT("%s/../base", run->folder), selection, false, selected));
    /* Both evaluations have the same noise, so the same order would select the tuned samples too. */
    return write_resampled(run->folder, selection, true, tuned);
}

int orw_tune_best_of(const tune_settings *settings) {
    const char *text = orw_dictionary_get(settings->keys, "weight.best_of");
    return text ? (int)atof(text) : 0;
}

orw_status orw_tune_print_selection(FILE *to, const tune_settings *settings, const tune_run *run) {
    ORW_LOCAL(orw_tune_selection_clear) tune_selection found = {0};
    const int asked = orw_tune_best_of(settings);
    ORW_CALL(orw_tune_select(run, asked, &found));
    if (found.best_of == 0) return ORW_OK;
    const char *reached = ORW_FORMAT("%.*f", found.best_of < 9.95, found.best_of);
    fprintf(to, "%-15sa tuned sample wins as often as the best of %s%s base samples%s\n", "selection",
            found.at_least ? "at least " : "", reached, asked ? ORW_FORMAT("; --best-of was %d", asked) : "");
    if (isfinite(found.variance))
        fprintf(to,
                "%-15sselecting the best of %s, without tuning, leaves %.0f%% of the base model's variance (from "
                "about %.0f samples)\n",
                "", reached, 100 * found.variance, found.effective);
    if (!isfinite(found.variance) || (asked && *run->quality && found.effective < TUNE_FEWEST_JUDGED))
        fprintf(
            to,
            "%-15stoo few base samples are as good, so there is no comparison%s; look at the tuned ones for flaws\n",
            "", isfinite(found.variance) ? " of quality" : "");
    if (*run->selected_quality) fprintf(to, "%-15s%s\n", "", run->selected_quality);
    if (found.beyond)
        fprintf(to, "%-15sTied scores took the run beyond --best-of. If the samples have flaws, try a smaller one.\n",
                "");
    if (found.collapsed)
        fprintf(to, "%-15sLess than half of %s variance is left. Look for mode collapse, and %s.\n", "",
                isfinite(found.variance) ? "selection's" : "the base model's",
                asked ? "try a smaller --best-of" : "raise --alpha or set a target with --best-of");
    return ORW_OK;
}
