/* observer.c - what is seen in samples under prompts: by the judge, which is never a reward, and by all three readers.
 */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "text_image.h"

#define SEEN(_)                                                                                                        \
    _(JUDGE_RIGHT, judge_right, "", "share of samples that the judge reads as their caption")                          \
    _(JUDGE_SEEN, judge_right_seen, "", "of those under prompts that pre-training has seen")                           \
    _(JUDGE_HELD_OUT, judge_right_held_out, "", "of those under held-out prompts; NaN: there are none")                \
    _(OBJECTS, judge_objects, "", "share of samples in which the judge reads both objects, wherever they stand")       \
    _(VARIETY, variety, "", "mean over prompts of the mean pairwise 1 - cosine of the judge's features")               \
    _(PROMPT_VARIANCE, prompt_variance, "", "mean over prompts of the pairwise variance of their samples' pixels")     \
    _(SCORES + ALIGNMENT, alignment, "", "mean of the dual encoder's cosine")                                          \
    _(SCORES + DETECTION, detection, "", "mean of the detector's probability")                                         \
    _(SCORES + PREFERENCE, preference, "", "mean of the preference model's probability")
const orw_column scene_columns[FIRST_PROMPT] = {SEEN(ORW_COLUMN_AT)};
ORW_COLUMNS_ALL(SEEN, FIRST_PROMPT);

/* Of each sample: right, both objects there, the three scores, the judge's features. */
enum { RIGHT, BOTH, SCORE, FEATURES = SCORE + REWARDS };

static orw_status look(const void *context, orw_tape *tape, const orw_batch *batch, int first, int count, float *out) {
    const experiment *self = context;
    orw_network *judge = self->judge.network;
    const int features = orw_detector_width(judge), width = FEATURES + features;
    const orw_scored samples = {
        .count = count, .x = batch->x1 + (size_t)first * batch->D, .conditions = orw_batch_conditions(batch, first)};
    ORW_LOCAL(orw_free) float *found = malloc((size_t)count * (size_t)(features + 2) * sizeof *found);
    if (!found) return orw_error(ORW_ERR_SYSTEM, "no memory to judge %d samples", count);
    ORW_CALL(
        orw_detect(judge, self->judge.values, tape, count, samples.x, samples.conditions, NULL, found, found + count));
    for (int i = 0; i < count; i++) {
        out[i * width + RIGHT] = found[i];
        out[i * width + BOTH] = found[count + i];
    }
    for (int r = 0; r < REWARDS; r++) {
        ORW_CALL(orw_reward_score(self->reward[r], tape, &samples, found));
        for (int i = 0; i < count; i++) out[i * width + SCORE + r] = found[i];
    }
    ORW_CALL(orw_detector_features(judge, tape, self->judge.values, count, samples.x, found));
    for (int i = 0; i < count; i++)
        memcpy(out + i * width + FEATURES, found + (size_t)i * (size_t)features, (size_t)features * sizeof *found);
    return ORW_OK;
}

/* A batch's samples x[present, D], what was found of all, rows[batch, width], and room for as many of either. */
typedef struct findings {
    const orw_batch *batch;
    const float *x, *rows;
    float *room;
    int width;
} findings;

/* Variety in the judge's features of samples first, first + step, .., but for those that are left out; NaN: a single
 * one has none. */
static double spread(const findings *found, int first, int step) {
    const size_t width = (size_t)found->width, features = width - FEATURES;
    int n = 0;
    for (int i = first; i < found->batch->plan.batch; i += step)
        if (!found->batch->left_out[i])
            memcpy(found->room + (size_t)n++ * features, found->rows + (size_t)i * width + FEATURES,
                   features * sizeof *found->room);
    return n > 1 ? orw_pairwise_cosine(found->room, n, features, features) : NAN;
}

/* The same in pixels, of which there are only those of samples that are not left out (orw_observer). */
static double variance(const findings *found, int first, int step) {
    const size_t D = found->batch->D;
    int n = 0, row = 0;
    for (int i = 0; i < found->batch->plan.batch; i++) {
        if (found->batch->left_out[i]) continue;
        if (i % step == first) memcpy(found->room + (size_t)n++ * D, found->x + (size_t)row * D, D * sizeof *found->x);
        row++;
    }
    return n > 1 ? orw_pairwise_variance(found->room, n, D) : NAN;
}

/* Mean of a column over the same; NaN: there are none. */
static double mean(const findings *found, int first, int step, int column) {
    double sum = 0;
    int n = 0;
    for (int i = first; i < found->batch->plan.batch; i += step) {
        if (found->batch->left_out[i]) continue;
        sum += (double)found->rows[(size_t)i * (size_t)found->width + (size_t)column];
        n++;
    }
    return n ? sum / n : NAN;
}

/* Prompts whose samples are all left out are left out themselves. */
static void summarise(const prompts *of, const findings *found, double *row) {
    const int P = of->count;
    int present[2] = {0, 0}, varied = 0; /* prompts, seen and held out; those of two samples or more */
    double variety = 0, pixels = 0;
    for (int p = 0; p < P; p++) {
        row[FIRST_PROMPT + p] = mean(found, p, P, RIGHT);
        present[p >= of->seen] += !isnan(row[FIRST_PROMPT + p]);
    }
    row[JUDGE_RIGHT] = mean(found, 0, 1, RIGHT);
    row[OBJECTS] = mean(found, 0, 1, BOTH);
    row[JUDGE_SEEN] = row[JUDGE_HELD_OUT] = 0;
    for (int p = 0; p < P; p++) {
        if (isnan(row[FIRST_PROMPT + p])) continue;
        row[p < of->seen ? JUDGE_SEEN : JUDGE_HELD_OUT] += row[FIRST_PROMPT + p];
        const double own = spread(found, p, P);
        if (isnan(own)) continue;
        variety += own;
        pixels += variance(found, p, P);
        varied++;
    }
    row[VARIETY] = varied ? variety / varied : NAN;
    row[PROMPT_VARIANCE] = varied ? pixels / varied : NAN;
    row[JUDGE_SEEN] = present[0] ? row[JUDGE_SEEN] / present[0] : NAN;
    row[JUDGE_HELD_OUT] = present[1] ? row[JUDGE_HELD_OUT] / present[1] : NAN;
    for (int r = 0; r < REWARDS; r++) row[SCORES + r] = mean(found, 0, 1, SCORE + r);
}

orw_status observe_scenes(void *context, const orw_comm *comm, orw_tape *tape, const orw_batch *batch, const float *all,
                          double *row) {
    const prompts *of = context;
    const int width = FEATURES + orw_detector_width(of->self->judge.network);
    const size_t widest = batch->D > (size_t)width ? batch->D : (size_t)width;
    ORW_LOCAL(orw_free) float *rows = NULL, *room = malloc((size_t)batch->plan.batch * widest * sizeof *room);
    ORW_CALL(orw_batch_look(comm, tape, batch, width, look, of->self, &rows));
    ORW_CALL(orw_comm_agree(comm, room ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to compare samples")));
    summarise(of, &(findings){batch, all, rows, room, width}, row);
    return ORW_OK;
}
