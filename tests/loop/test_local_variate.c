/* test_local_variate.c - weight.control_limit = local: the mean weight at a point of the path, learnt from the images
 * that v_old sees there, where that mean is known. Two kinds of samples, of rewards 0 and 1; x_t leaves the chance P
 * that it was one of the second, and the image seen there has the reward of that mean weight. */
#include <math.h>
#include <string.h>

#include "../tap.h"
#include "loop/control_variate.h"

enum { COUNT = 64, UPDATES = 400 };
static const orw_plan plan = {.batch = COUNT, .shards = 1, .per_shard = COUNT, .first = 0, .last = 1};
static const double heavy = 20; /* weight of the second kind; 1 that of the first */

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    (void)self, (void)tape;
    for (int i = 0; i < samples->count; i++) reward[i] = samples->x[i];
    return ORW_OK;
}

/* A stand-in for methods that weigh by the drift. */
static orw_status weigh_by_ratio(const orw_method *self, orw_batch *batch) {
    (void)self;
    double mean = 0;
    for (int i = 0; i < COUNT; i++) mean += (double)batch->log_ratio[i] / COUNT;
    for (int i = 0; i < COUNT; i++) batch->weight[i] = (float)(2 + batch->log_ratio[i] + mean);
    return ORW_OK;
}

typedef struct bench {
    orw_local_variate baseline;
    orw_finetune_setup setup;
    orw_method method;
    orw_batch *batch;
} bench;

/* Half of the samples are of each kind. */
static double mean_weight(void) {
    return (1 + heavy) / 2;
}

static void set_common(orw_batch *batch, double weight) {
    for (int i = 0; i < COUNT; i++) batch->common_weight[i] = (float)weight;
}

/* Every other point is early, where what is seen has nothing to do with the sample. Returns how far b is from the mean
 * weight at the points of the last hundred updates, the largest; what is learnt is kept. */
static double learn(bench *self, int updates) {
    const double share = self->method.control_variate;
    double worst = 0;
    for (int update = 0; update < updates; update++) {
        float x[COUNT], t[COUNT], weight[COUNT], b[COUNT], report[ORW_VARIATE_MOMENTS] = {0};
        double there[COUNT];
        orw_stream stream = orw_stream_open(3, ORW_PURPOSE_TEST, (uint32_t)update, 0);
        for (int i = 0; i < COUNT; i++) {
            const bool early = i % 2;
            const double P = orw_stream_uniform(&stream);
            there[i] = early ? mean_weight() : 1 + (heavy - 1) * P;
            x[i] = (float)(log(1 + (heavy - 1) * P) / log(heavy));
            weight[i] = orw_stream_uniform(&stream) < (early ? 0.5 : P) ? (float)heavy : 1;
            t[i] = early ? 0.05f : 0.5f;
        }
        const orw_seen seen = {{COUNT, 0, x, NULL}, t, weight, NULL};
        if (orw_local_variate_at(&self->baseline, &seen, b, report) != ORW_OK) return INFINITY;
        for (int i = 0; i < COUNT && update >= updates - 100; i++)
            worst = fmax(worst, fabs((double)b[i] - share * there[i]));
        for (int m = 0; m < ORW_VARIATE_MOMENTS; m++) report[m] /= COUNT; /* as the engine sums them */
        orw_local_variate_learn(&self->baseline, report);
        orw_local_variate_begin(&self->baseline);
    }
    return worst;
}

static void test_learning(bench *self) {
    const double at_first = learn(self, 1), later = learn(self, UPDATES);
    ok(at_first > 8 && later < 2,
       "b, the mean of all weights at first, comes to that near each point, 1 to %g (off by %.1f, then %.1f at most)",
       heavy, at_first, later);
    self->method.control_variate = 0.5;
    set_common(self->batch, 0.5 * mean_weight());
    const double half = learn(self, 100);
    ok(half < 1, "or to a share of it (%.1f)", half);
    self->method.control_variate = 1;
    set_common(self->batch, mean_weight());
}

/* What is learnt in a round counts from the next one on: a sample's own reward and weight are not in its b. */
static void test_fresh(bench *self) {
    float x[COUNT], t[COUNT], weight[COUNT], b[COUNT], other[COUNT], present[COUNT];
    float report[ORW_VARIATE_MOMENTS] = {0};
    for (int i = 0; i < COUNT; i++) x[i] = (float)i / COUNT, t[i] = 0.5f, weight[i] = i % 2 ? 1 : 7, present[i] = i > 0;
    orw_seen seen = {{COUNT, 0, x, NULL}, t, weight, NULL};
    bool good = orw_local_variate_at(&self->baseline, &seen, b, report) == ORW_OK;
    for (int i = 0; i < COUNT; i++) weight[i] = 100, self->batch->reward[i] += 0.1f * (float)i;
    orw_local_variate_learn(&self->baseline, report);
    good = good && orw_local_variate_at(&self->baseline, &seen, other, report) == ORW_OK;
    ok(good && memcmp(b, other, sizeof b) == 0, "a sample's own reward and weight are not in what is taken out of it");
    orw_local_variate_begin(&self->baseline);
    good = good && orw_local_variate_at(&self->baseline, &seen, other, report) == ORW_OK;
    ok(good && memcmp(b, other, sizeof b) != 0, "but in what is taken out in the rounds to come");
    memset(report, 0, sizeof report);
    x[1] = NAN;
    seen.present = present;
    good = orw_local_variate_at(&self->baseline, &seen, b, report) == ORW_OK;
    float points = 0;
    for (int m = 0; m < ORW_VARIATE_MOMENTS; m += ORW_VARIATE_MOMENTS / ORW_VARIATE_TIMES) points += report[m];
    ok(good && b[1] == self->batch->common_weight[1] && points == COUNT - 2,
       "nothing is learnt from a sample that is left out, nor from a score that is no number");
}

/* Methods that go by the drift weigh by a sample's log-ratio, too: its own has no part either. */
static void test_drift(bench *self) {
    float x[COUNT], t[COUNT], weight[COUNT], ratio[COUNT], b[COUNT], other[COUNT], report[ORW_VARIATE_MOMENTS] = {0};
    for (int i = 0; i < COUNT; i++) x[i] = 0.5f, t[i] = 0.5f, weight[i] = 1, ratio[i] = (float)(i % 3);
    const orw_seen seen = {{COUNT, 0, x, NULL}, t, weight, NULL};
    self->method.weigh = weigh_by_ratio;
    self->batch->log_ratio = ratio;
    bool good = orw_local_variate_at(&self->baseline, &seen, b, report) == ORW_OK;
    ratio[5] += 1;
    good = good && orw_local_variate_at(&self->baseline, &seen, other, report) == ORW_OK;
    ok(good && b[5] == other[5] && b[6] != other[6], "nor is its own drift in it, but that of the others");
    self->batch->log_ratio = NULL;
    self->method.weigh = orw_method_orw.weigh;
}

/* What is known stays known where a later round has a larger weight than any before. */
static void test_larger(bench *self) {
    float x[COUNT], t[COUNT], weight[COUNT], b[COUNT], other[COUNT], report[ORW_VARIATE_MOMENTS] = {0};
    for (int i = 0; i < COUNT; i++) x[i] = (float)i / COUNT, t[i] = 0.5f, weight[i] = 1;
    const orw_seen seen = {{COUNT, 0, x, NULL}, t, weight, NULL};
    bool good = orw_local_variate_at(&self->baseline, &seen, b, report) == ORW_OK;
    double worst = 0;
    const float before = self->batch->weight[0];
    self->batch->weight[0] = 10 * (float)heavy;
    orw_local_variate_begin(&self->baseline);
    orw_local_variate_begin(&self->baseline); /* what a round brings counts from the next one on */
    self->batch->weight[0] = before;
    good = good && orw_local_variate_at(&self->baseline, &seen, other, report) == ORW_OK;
    for (int i = 0; i < COUNT; i++) worst = fmax(worst, fabs((double)b[i] - (double)other[i]) / (double)b[i]);
    ok(good && worst < 1e-3, "a larger weight than any before changes nothing of it (by %.1e at most)", worst);
}

/* Two prompts, of the second all rewards are higher by 5, and weights of mean 1 for each. What an image of the first is
 * worth is told beside its own prompt's samples. */
static void test_prompts(bench *self) {
    float x[COUNT], t[COUNT], b[COUNT];
    double worst = 0;
    self->method.normalise = ORW_NORMALISE_PROMPT;
    self->batch->groups = 2;
    for (int i = 0; i < COUNT; i++) self->batch->reward[i] = (float)(i / 2 % 2 + 5 * (i % 2)), t[i] = 0.5f;
    bool good = orw_weigh_samples(&self->method, self->batch) == ORW_OK;
    orw_local_variate_open(&self->setup, self->batch, NULL, &self->baseline);
    orw_local_variate_begin(&self->baseline);
    for (int update = 0; update < UPDATES && good; update++) {
        float report[ORW_VARIATE_MOMENTS] = {0};
        double there[COUNT];
        orw_stream stream = orw_stream_open(4, ORW_PURPOSE_TEST, (uint32_t)update, 0);
        for (int i = 0; i < COUNT; i++) {
            const double root = sqrt(orw_stream_uniform(&stream)), P = i / 2 % 2 ? root : 1 - root;
            there[i] = (1 + (heavy - 1) * P) / mean_weight();
            x[i] = (float)(log(1 + (heavy - 1) * P) / log(heavy) + 5 * (i % 2));
        }
        const orw_seen seen = {{COUNT, 0, x, NULL}, t, self->batch->weight, NULL};
        good = orw_local_variate_at(&self->baseline, &seen, b, report) == ORW_OK;
        for (int i = 0; i < COUNT && update >= UPDATES - 100; i++) worst = fmax(worst, fabs((double)b[i] - there[i]));
        for (int m = 0; m < ORW_VARIATE_MOMENTS; m++) report[m] /= COUNT;
        orw_local_variate_learn(&self->baseline, report);
        orw_local_variate_begin(&self->baseline);
    }
    ok(good && worst < 0.2, "an image is weighed beside the samples of its own prompt (off by %.2f at most)", worst);
}

int main(void) {
    bench self = {.method = {.control_variate = 1, .tau = log(heavy), .weigh = orw_method_orw.weigh}};
    orw_reward reward = {.name = "itself", .score = score};
    const orw_rewards rewards = orw_rewards_only(&reward);
    self.setup = (orw_finetune_setup){.rewards = &rewards, .method = &self.method};
    if (!ok(orw_batch_create(&plan, 1, &self.batch) == ORW_OK, "there is a batch")) return done_testing();
    for (int i = 0; i < COUNT; i++) {
        self.batch->reward[i] = (float)(i % 2);
        self.batch->weight[i] = i % 2 ? (float)heavy : 1;
    }
    set_common(self.batch, mean_weight());
    orw_local_variate_open(&self.setup, self.batch, NULL, &self.baseline);
    orw_local_variate_begin(&self.baseline);
    test_learning(&self);
    test_fresh(&self);
    test_drift(&self);
    test_larger(&self);
    test_prompts(&self);
    orw_batch_destroy(&self.batch);
    return done_testing();
}
