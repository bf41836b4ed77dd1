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
static const orw_column fixed[FIRST_PROMPT] = {SEEN(ORW_COLUMN_AT)};
ORW_COLUMNS_ALL(SEEN, FIRST_PROMPT);

/* Of each sample: right, both objects there, the three scores, the judge's features. */
enum { RIGHT, BOTH, SCORE, FEATURES = SCORE + REWARDS };

static orw_status look(const scene_observer *me, orw_tape *tape, int count, const float *x, const int *conditions,
                       int width, float *out) {
    const experiment *self = me->self;
    int features = width - FEATURES;
    float *found = malloc((size_t)count * (size_t)(features + 2) * sizeof *found);
    if (!found) return orw_error(ORW_ERR_SYSTEM, "no memory to judge %d samples", count);
    orw_network *judge = self->judge.network;
    const orw_scored samples = {.count = count, .x = x, .conditions = conditions};
    orw_status status = orw_detect(judge, self->judge.values, tape, count, x, conditions, NULL, found, found + count);
    for (int i = 0; i < count && status == ORW_OK; i++) {
        out[i * width + RIGHT] = found[i];
        out[i * width + BOTH] = found[count + i];
    }
    for (int r = 0; r < REWARDS && status == ORW_OK; r++) {
        status = orw_reward_score(self->reward[r], tape, &samples, found);
        for (int i = 0; i < count && status == ORW_OK; i++) out[i * width + SCORE + r] = found[i];
    }
    if (status == ORW_OK) status = orw_detector_features(judge, tape, self->judge.values, count, x, found);
    for (int i = 0; i < count && status == ORW_OK; i++)
        memcpy(out + i * width + FEATURES, found + (size_t)i * (size_t)features, (size_t)features * sizeof *found);
    free(found);
    return status;
}

/* A batch's samples x[present, D], what was found of all, rows[batch, width], and room for as many of either. */
typedef struct findings {
    const orw_batch *batch;
    const float *x, *rows;
    float *room;
    int width;
} findings;

/* Of samples first, first + step, .., but for those that are left out, `count` numbers of each row, one behind the
 * other in the room. Returns how many samples. */
static int gather(const findings *found, int first, int step, const float *rows, size_t width, size_t count) {
    int n = 0;
    for (int i = first; i < found->batch->plan.batch; i += step)
        if (!found->batch->left_out[i])
            memcpy(found->room + (size_t)n++ * count, rows + (size_t)i * width, count * sizeof *found->room);
    return n;
}

/* Variety of these samples in the judge's features, and in pixels; NaN: a single one has none. */
static double spread(const findings *found, int first, int step) {
    const size_t width = (size_t)found->width, features = width - FEATURES;
    const int n = gather(found, first, step, found->rows + FEATURES, width, features);
    return n > 1 ? orw_pairwise_cosine(found->room, n, features, features) : NAN;
}

/* Of the pixels there are only those of samples that are not left out (orw_observer). */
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
static void summarise(const scene_observer *me, const findings *found, double *row) {
    const int P = me->of->count;
    int present[2] = {0, 0}, varied = 0; /* prompts, seen and held out; those of two samples or more */
    double variety = 0, pixels = 0;
    for (int p = 0; p < P; p++) {
        row[FIRST_PROMPT + p] = mean(found, p, P, RIGHT);
        present[p >= me->of->seen] += !isnan(row[FIRST_PROMPT + p]);
    }
    row[JUDGE_RIGHT] = mean(found, 0, 1, RIGHT);
    row[OBJECTS] = mean(found, 0, 1, BOTH);
    row[JUDGE_SEEN] = row[JUDGE_HELD_OUT] = 0;
    for (int p = 0; p < P; p++) {
        if (isnan(row[FIRST_PROMPT + p])) continue;
        row[p < me->of->seen ? JUDGE_SEEN : JUDGE_HELD_OUT] += row[FIRST_PROMPT + p];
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

static orw_status measure(void *context, const orw_comm *comm, orw_tape *tape, const orw_batch *batch, const float *all,
                          double *row) {
    const scene_observer *me = context;
    int width = FEATURES + orw_detector_width(me->self->judge.network), step = batch->plan.per_shard;
    float *local = malloc(((size_t)batch->local * (size_t)width + 1) * sizeof *local);
    const size_t count = (size_t)batch->plan.batch, widest = batch->D > (size_t)width ? batch->D : (size_t)width;
    float *global = malloc(count * ((size_t)width + widest) * sizeof *global);
    orw_status status =
        local && global ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to judge %d samples", batch->plan.batch);
    for (int i = 0; i < batch->local && status == ORW_OK; i += step)
        status = look(me, tape, step, batch->x1 + (size_t)i * batch->D, orw_batch_conditions(batch, i), width,
                      local + (size_t)i * (size_t)width);
    status = orw_comm_agree(comm, status);
    if (status == ORW_OK) status = orw_gather(comm, &batch->plan, width, local, global);
    if (status == ORW_OK) summarise(me, &(findings){batch, all, global, global + count * (size_t)width, width}, row);
    free(global);
    free(local);
    return status;
}

orw_status scene_observer_open(const experiment *self, const prompts *of, scene_observer *made) {
    size_t count = (size_t)(FIRST_PROMPT + of->count);
    *made = (scene_observer){.self = self, .of = of};
    made->text = calloc((size_t)of->count, sizeof *made->text);
    made->columns = calloc(count, sizeof *made->columns);
    if (!made->text || !made->columns) {
        scene_observer_close(made);
        return orw_error(ORW_ERR_SYSTEM, "no memory for %zu columns", count);
    }
    for (int c = 0; c < FIRST_PROMPT; c++) made->columns[c] = fixed[c];
    for (int p = 0; p < of->count; p++) {
        snprintf(made->text[p], sizeof *made->text, "right_%d", p);
        made->columns[FIRST_PROMPT + p] =
            (orw_column){made->text[p], "", "judge_right of one prompt, prompt.N of the provenance"};
    }
    made->observer = (orw_observer){made->columns, (int)count, measure, made};
    return ORW_OK;
}

void scene_observer_close(scene_observer *made) {
    free(made->text);
    free(made->columns);
    *made = (scene_observer){0};
}
