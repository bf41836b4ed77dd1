/* observer.c - what is seen in samples under prompts: by the judge, which is never a reward, and by all three readers.
 */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "text_image.h"

#define SEEN(_)                                                                                                        \
    _(JUDGE_RIGHT, judge_right, "", "share of samples that the judge reads as their caption")                          \
    _(JUDGE_SEEN, judge_right_seen, "", "of those under prompts that pre-training has seen")                           \
    _(JUDGE_HELD_OUT, judge_right_held_out, "", "of those under prompts not in pre-training; NaN: there are none")     \
    _(OBJECTS, judge_objects, "", "share of samples in which the judge reads both objects, wherever they stand")       \
    _(VARIETY, variety, "", "mean over prompts of the mean pairwise 1 - cosine of the judge's features")               \
    _(PROMPT_VARIANCE, prompt_variance, "", "mean over prompts of the pairwise variance of their samples' pixels")     \
    _(SCORES + ALIGNMENT, alignment, "", "mean of the dual encoder's cosine")                                          \
    _(SCORES + DETECTION, detection, "", "mean of the detector's probability")                                         \
    _(SCORES + PREFERENCE, preference, "", "mean of the preference model's probability")
const orw_column scene_columns[FIRST_PROMPT] = {SEEN(ORW_COLUMN_AT)};
ORW_COLUMNS_ALL(SEEN, FIRST_PROMPT);
const orw_column embedding_column = {
    "embedding_distance", "", "mean over prompts of the mean pairwise distance of the dual encoder's unit embeddings"};

bool measures_embeddings(const experiment *self) {
    return orw_config_bool(self->program->config, "evaluate.embeddings");
}

/* Of each sample: right, both objects there, the three scores, the judge's features, the embedding. */
enum { RIGHT, BOTH, SCORE, FEATURES = SCORE + REWARDS };

static int embedding_width(const experiment *self) {
    return measures_embeddings(self) ? orw_dual_encoder_width(self->reader[ALIGNMENT].network) : 0;
}

static int row_width(const experiment *self) {
    return FEATURES + orw_detector_width(self->judge.network) + embedding_width(self);
}

/* Into the end of each row of out[count, row_width]. */
static orw_status embed(const experiment *self, orw_tape *tape, int count, const float *x, float *out) {
    const orw_model *encoder = &self->reader[ALIGNMENT];
    const int shape[4] = {count, self->scenes.size, self->scenes.size, 3};
    const size_t D = (size_t)embedding_width(self), width = (size_t)row_width(self);
    orw_tape_begin(tape, false);
    const orw_tensor *found =
        orw_dual_encoder_images(encoder->network, tape, encoder->values, NULL, orw_tape_copy(tape, x, 4, shape));
    ORW_CALL(orw_tape_status(tape));
    for (size_t i = 0; i < (size_t)count; i++) memcpy(out + (i + 1) * width - D, found->data + i * D, D * sizeof *out);
    return ORW_OK;
}

static orw_status look(const void *context, orw_tape *tape, const orw_batch *batch, int first, int count, float *out) {
    const experiment *self = context;
    orw_network *judge = self->judge.network;
    const int features = orw_detector_width(judge), width = row_width(self);
    const orw_scored samples = {
        .count = count, .x = batch->x1 + (size_t)first * batch->D, .conditions = orw_batch_conditions(batch, first)};
    ORW_LOCAL(orw_free) float *found = malloc((size_t)count * (size_t)(features + 2) * sizeof *found);
    ORW_LOCAL(orw_free) double *scores = malloc((size_t)count * sizeof *scores);
    if (!found || !scores) return orw_error(ORW_ERR_SYSTEM, "no memory to judge %d samples", count);
    ORW_CALL(
        orw_detect(judge, self->judge.values, tape, count, samples.x, samples.conditions, NULL, found, found + count));
    for (int i = 0; i < count; i++) {
        out[i * width + RIGHT] = found[i];
        out[i * width + BOTH] = found[count + i];
    }
    for (int r = 0; r < REWARDS; r++) {
        ORW_CALL(orw_reward_score(self->reward[r], tape, &samples, scores));
        for (int i = 0; i < count; i++) out[i * width + SCORE + r] = (float)scores[i];
    }
    ORW_CALL(orw_network_features(judge, tape, self->judge.values, count, samples.x, found));
    for (int i = 0; i < count; i++)
        memcpy(out + i * width + FEATURES, found + (size_t)i * (size_t)features, (size_t)features * sizeof *found);
    return measures_embeddings(self) ? embed(self, tape, count, samples.x, out) : ORW_OK;
}

/* A batch's samples x[present, D], what was found of all, rows[batch, width], and room for as many of either. */
typedef struct findings {
    const orw_batch *batch;
    const float *x, *rows;
    float *room;
    int width, embedding; /* of a row; of the embedding at its end */
} findings;

/* Copies D columns, from `column` on, of samples first, first + step, .. into the room, but for those that are left
 * out; returns their number. */
static int gather(const findings *found, int first, int step, size_t column, size_t D) {
    int n = 0;
    for (int i = first; i < found->batch->plan.batch; i += step)
        if (!found->batch->left_out[i])
            memcpy(found->room + (size_t)n++ * D, found->rows + (size_t)i * (size_t)found->width + column,
                   D * sizeof *found->room);
    return n;
}

/* Variety of those samples in the judge's features; NaN: a single one has none. */
static double spread(const findings *found, int first, int step) {
    const size_t D = (size_t)(found->width - FEATURES - found->embedding);
    const int n = gather(found, first, step, FEATURES, D);
    return n > 1 ? orw_pairwise_cosine(found->room, n, D, D) : NAN;
}

/* The same as the mean Euclidean distance of two embeddings; orw_pairwise_distance is per element. */
static double distance(const findings *found, int first, int step) {
    const size_t D = (size_t)found->embedding;
    const int n = gather(found, first, step, (size_t)found->width - D, D);
    return sqrt((double)D) * orw_pairwise_distance(found->room, n, D);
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
    double variety = 0, pixels = 0, embedded = 0;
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
        if (found->embedding) embedded += distance(found, p, P);
        varied++;
    }
    row[VARIETY] = varied ? variety / varied : NAN;
    row[PROMPT_VARIANCE] = varied ? pixels / varied : NAN;
    if (found->embedding) row[FIRST_PROMPT + P] = varied ? embedded / varied : NAN;
    row[JUDGE_SEEN] = present[0] ? row[JUDGE_SEEN] / present[0] : NAN;
    row[JUDGE_HELD_OUT] = present[1] ? row[JUDGE_HELD_OUT] / present[1] : NAN;
    for (int r = 0; r < REWARDS; r++) row[SCORES + r] = mean(found, 0, 1, SCORE + r);
}

orw_status observe_scenes(void *context, const orw_comm *comm, orw_tape *tape, const orw_batch *batch, const float *all,
                          double *row) {
    const prompts *of = context;
    const int width = row_width(of->self);
    const size_t widest = batch->D > (size_t)width ? batch->D : (size_t)width;
    ORW_LOCAL(orw_free) float *rows = NULL, *room = malloc((size_t)batch->plan.batch * widest * sizeof *room);
    ORW_CALL(orw_batch_look(comm, tape, batch, width, look, of->self, &rows));
    ORW_CALL(orw_comm_agree(comm, room ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to compare samples")));
    summarise(of, &(findings){batch, all, rows, room, width, embedding_width(of->self)}, row);
    return ORW_OK;
}
