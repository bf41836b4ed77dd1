/* control_variate.c - what the control variate takes out at x_t where one weight for all is too much or too little
 * (weight.control_limit = local): the mean weight of the samples that lead there. From t = 0.4 or so on x_t shows what
 * becomes of it, so that the image that v_old sees in it, x_t + (1 - t) v_old, tells that mean: by the weight that the
 * method would give the sample if it had that image's reward. Earlier it tells little. How much is learnt as the run
 * goes, by a regression of the samples' weights on these in each tenth of the time. The loss's minimiser stays where it
 * is as long as b is a function of (t, x_t), of the other samples and of earlier rounds: a sample's own reward must not
 * decide what is taken out of it. So what is learnt in a round counts from the next one on. */
#include "control_variate.h"
#include "fit/fit.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { POINTS, SEEN, WEIGHT, SEEN_SQUARE, PRODUCT, MOMENTS }; /* sums of 1, s, w, s^2, s w */
static_assert(ORW_VARIATE_MOMENTS / ORW_VARIATE_TIMES == MOMENTS, "a moment for each sum");
static_assert(ORW_REPORT_BASELINE + ORW_VARIATE_MOMENTS <= ORW_REPORT_SLOTS, "and a slot that travels");
static_assert(ORW_REPORT_W2 < ORW_REPORT_EVALUATIONS && (int)ORW_REPORT_LEFT_OUT < (int)ORW_REPORT_ASKED &&
                  (int)ORW_REPORT_ASKED < (int)ORW_REPORT_BASELINE,
              "slots of its own for each");

static int time_of(float t) {
    const int k = (int)(t * ORW_VARIATE_TIMES);
    return k < ORW_VARIATE_TIMES ? k : ORW_VARIATE_TIMES - 1;
}

/* Of a point where v_old sees an image of weight `seen`: its mean weight. With few points yet, `all`, that of all. */
static double mean_there(const float *moments, double seen, double all) {
    const double prior = 8, points = moments[POINTS], mean = moments[SEEN] / fmax(points, 1);
    const double weight = (moments[WEIGHT] + prior * all) / (points + prior);
    const double square = moments[SEEN_SQUARE] - points * mean * mean;
    const double product = moments[PRODUCT] - mean * moments[WEIGHT];
    const double slope = square > 1e-5 * moments[SEEN_SQUARE] ? product / square * points / (points + prior) : 0;
    return weight + slope * (seen - mean);
}

/* The batch with rewards and weights of its own, to try others in. */
typedef struct trial {
    orw_batch batch;
    double *own;      /* [2, plan.batch]: the batch's reward, weight and log_ratio */
    double log_ratio; /* sum over the samples that are not left out */
} trial;

static orw_status open_trial(const orw_batch *batch, trial *try) {
    const size_t count = (size_t)batch->plan.batch;
    *try = (trial){.batch = *batch, .own = malloc(2 * count * sizeof(double))};
    if (!try->own) return orw_error(ORW_ERR_SYSTEM, "no memory to weigh %zu samples", count);
    try->batch.reward = try->own;
    try->batch.weight = (void *)(try->own + count); /* two rows of floats in one of doubles */
    if (!batch->log_ratio) return ORW_OK;
    try->batch.log_ratio = try->batch.weight + count;
    for (size_t i = 0; i < count; i++)
        if (!batch->left_out[i]) try->log_ratio += batch->log_ratio[i];
    return ORW_OK;
}

/* The weight of sample i, had it this reward and, as nothing of its own may count, the log-ratio that the others have
 * on average. No more than any weight so far, be it too large for a number. */
static double weigh_instead(const orw_local_variate *self, trial *try, int i, double reward) {
    const orw_batch *batch = self->batch;
    const size_t count = (size_t)batch->plan.batch;
    const int others = orw_batch_present(batch) - 1;
    memcpy(try->batch.reward, batch->reward, count * sizeof *batch->reward);
    try->batch.reward[i] = reward;
    if (batch->log_ratio) {
        memcpy(try->batch.log_ratio, batch->log_ratio, count * sizeof *batch->log_ratio);
        try->batch.log_ratio[i] = others > 0 ? (float)((try->log_ratio - batch->log_ratio[i]) / others) : 0;
    }
    if (orw_weigh_samples(self->setup->method, &try->batch) != ORW_OK) return (double)self->state.most;
    return fmin((double)try->batch.weight[i], (double)self->state.most);
}

/* b of point i, where an image with this reward is seen; what it teaches is added to `report`. */
static float learn_point(const orw_local_variate *self, trial *try, const orw_seen *seen, int i, double reward,
                         float *report) {
    const double most = (double)self->state.most, share = self->setup->method->control_variate;
    const double all = (double)self->batch->common_weight[seen->image.first + i], w = (double)seen->weight[i] / most;
    const double top = fmax(self->best[0], self->state.top);
    const double s = weigh_instead(self, try, seen->image.first + i, fmin(reward, top)) / most;
    const double sums[MOMENTS] = {1, s, w, s * s, s * w};
    const int k = time_of(seen->t[i]) * MOMENTS;
    for (int m = 0; m < MOMENTS; m++) report[k + m] += (float)sums[m];
    return (float)(share * most * fmin(1, fmax(0, mean_there(self->state.moments + k, s, all / share / most))));
}

orw_status orw_local_variate_at(const void *baseline, const orw_seen *seen, float *b, float *report) {
    const orw_local_variate *self = baseline;
    const orw_rewards *rewards = self->setup->rewards;
    const size_t count = (size_t)seen->image.count, parts = (size_t)rewards->trained;
    double *each = malloc((count * parts + 1) * sizeof *each);
    if (!each) return orw_error(ORW_ERR_SYSTEM, "no memory to score %zu samples", count);
    trial try = {0};
    orw_status status = open_trial(self->batch, &try);
    orw_scored predicted = seen->image;
    float *images = NULL;
    if (status == ORW_OK) status = orw_decode_samples(self->setup, self->side, predicted.count, predicted.x, &images);
    if (images) predicted.x = images;
    if (status == ORW_OK) status = orw_rewards_score(rewards, rewards->trained, self->side, &predicted, each);
    free(images);
    for (size_t i = 0; i < count && status == ORW_OK; i++) {
        const double reward = orw_rewards_sum(rewards, each + i * parts);
        b[i] = self->batch->common_weight[seen->image.first + (int)i];
        if ((seen->present && seen->present[i] == 0) || !isfinite(reward) || !(self->state.most > 0)) continue;
        b[i] = learn_point(self, &try, seen, (int)i, reward, report);
    }
    free(try.own);
    free(each);
    return status;
}

void orw_local_variate_learn(orw_local_variate *self, const float *report) {
    const float keep = 0.98f; /* of what is known, at each update: some fifty of them count */
    for (int m = 0; m < ORW_VARIATE_MOMENTS; m++)
        self->state.fresh[m] = keep * self->state.fresh[m] + report[m] * (float)self->batch->plan.batch;
    self->state.kept *= keep;
}

/* The largest weight of earlier rounds is 1 in the moments, so that their squares are numbers. */
static void raise_most(orw_local_variate *self) {
    const float factor = self->state.most / self->state.next_most;
    for (int k = 0; k < ORW_VARIATE_MOMENTS; k += MOMENTS) {
        self->state.moments[k + SEEN] *= factor;
        self->state.moments[k + WEIGHT] *= factor;
        self->state.moments[k + SEEN_SQUARE] *= factor * factor;
        self->state.moments[k + PRODUCT] *= factor * factor;
    }
    self->state.most = self->state.next_most;
}

void orw_local_variate_begin(orw_local_variate *self) {
    const orw_batch *batch = self->batch;
    for (int m = 0; m < ORW_VARIATE_MOMENTS; m++)
        self->state.moments[m] = self->state.kept * self->state.moments[m] + self->state.fresh[m];
    memset(self->state.fresh, 0, sizeof self->state.fresh);
    self->state.kept = 1;
    self->state.top = self->state.next_top;
    self->best[0] = self->best[1];
    if (self->state.next_most > self->state.most) raise_most(self);
    for (int i = 0; i < batch->plan.batch; i++) {
        if (batch->left_out[i]) continue;
        self->best[1] = fmax(self->best[1], batch->reward[i]);
        self->state.next_most = fmaxf(self->state.next_most, batch->weight[i]);
    }
}

void orw_local_variate_open(const orw_finetune_setup *setup, const orw_batch *batch, orw_tape *side,
                            orw_local_variate *baseline) {
    *baseline = (orw_local_variate){.setup = setup, .batch = batch, .side = side, .best = {-INFINITY, -INFINITY}};
    baseline->state.top = baseline->state.next_top = -INFINITY;
}
