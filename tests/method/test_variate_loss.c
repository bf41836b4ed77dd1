/* test_variate_loss.c - the loss with the control variate at one point of the path: its minimiser and its limits. */
#include "point.h"

/* v* = (E[(w - b) u] + E[b] v_old + alpha v_ref) / (E[w] + alpha), b the mean weight of the other samples. */
static void test_control_variate(bench *self) {
    double w[COUNT], rest[COUNT], one[COUNT], sum[WIDTH], all[WIDTH], taken[WIDTH], best[WIDTH];
    for (int i = 0; i < COUNT; i++) w[i] = exp(0.7 * self->batch->reward[i]), one[i] = 1;
    const double mass = moments(self, w, sum), b = mass / COUNT, held = mass + 0.4 * COUNT;
    for (int i = 0; i < COUNT; i++) rest[i] = (mass - w[i]) / (COUNT - 1);
    moments(self, one, all);
    moments(self, rest, taken);
    for (int k = 0; k < WIDTH; k++) best[k] = (sum[k] - taken[k] + mass * v_old[k] + 0.4 * COUNT * v_ref[k]) / held;
    ok(choose(self, "orw", 0.4, "weight.tau=0.7 weight.control_variate=1") && is_rest(self, best, held),
       "control variate: v* = (E[(w - b) u] + E[b] v_old + alpha v_ref) / (E[w] + alpha)");
    for (int k = 0; k < WIDTH; k++)
        best[k] = (sum[k] - 0.5 * taken[k] + 0.5 * mass * v_old[k] + 0.4 * COUNT * v_ref[k]) / held;
    ok(choose(self, "orw", 0.4, "weight.control_variate=0.5") && is_rest(self, best, held), "half of it: half of b");
    double least = w[0];
    for (int i = 0; i < COUNT; i++) least = fmin(least, w[i]);
    const double limit = least + 0.4;
    for (int k = 0; k < WIDTH; k++)
        best[k] = (sum[k] - limit * all[k] + limit * COUNT * v_old[k] + 0.4 * COUNT * v_ref[k]) / held;
    ok(limit < b && choose(self, "orw", 0.4, "weight.control_variate=1 weight.control_limit=stable") &&
           is_rest(self, best, held),
       "control_limit: b is the smallest weight plus alpha, and no place amplifies an error of v_old");
    choose(self, "orw", 0.4, "weight.control_variate=1 weight.control_limit=none weight.normalise=mean");
    for (int i = 0; i < NUMBERS; i++) self->old[i] = (float)(all[i % WIDTH] / COUNT);
    for (int k = 0; k < WIDTH; k++) best[k] = (sum[k] / b + 0.4 * COUNT * v_ref[k]) / (1.4 * COUNT);
    ok(is_rest(self, best, 1.4 * COUNT), "control variate: where v_old is the flow of its own samples, that is orw's");
    for (int i = 0; i < NUMBERS; i++) self->old[i] = v_old[i % WIDTH];
    for (int i = 0; i < COUNT; i++) self->batch->reward[i] = 3;
    for (int k = 0; k < WIDTH; k++) best[k] = v_old[k];
    ok(choose(self, "orw", 0, "weight.normalise=mean") && is_rest(self, best, COUNT),
       "control variate: equal rewards leave v_old where it is, whatever its samples say");
    for (int k = 0; k < WIDTH; k++) best[k] = all[k] / COUNT;
    ok(choose(self, "control", 0, "") && is_rest(self, best, COUNT),
       "control: goes to E[u] of its samples all the same");
    for (int i = 0; i < COUNT; i++) self->batch->reward[i] = rewards[kind[i]];
    choose(self, "orw", 0, "weight.normalise=none weight.control_variate=0");
}

static double error_at(const bench *self, const float *v, int i) {
    return pow(v[i * WIDTH] - self->u[i * WIDTH], 2) + pow(v[i * WIDTH + 1] - self->u[i * WIDTH + 1], 2);
}

/* Each sample has a point of its own here, as near t = 1. Returns the largest error over v_ref's after 200 steps of
 * gradient descent, each with a refresh. */
static double worst_after_refreshes(bench *self, const char *settings) {
    float v[NUMBERS];
    double worst = 0;
    if (!choose(self, "orw", 0.3, settings)) return NAN;
    memcpy(v, self->ref, sizeof v);
    for (int step = 0; step < 200; step++) {
        memcpy(self->old, v, sizeof v);
        loss_at(self, v);
        for (int i = 0; i < NUMBERS; i++) v[i] -= 0.02f * self->gradient[i];
    }
    for (int i = 0; i < COUNT; i++) worst = fmax(worst, error_at(self, v, i) / error_at(self, self->ref, i));
    for (int i = 0; i < NUMBERS; i++) self->old[i] = v_old[i % WIDTH];
    return worst;
}

/* Does the clip leave the gradient alone, where v has this multiple of v_ref's error? */
static bool is_unclipped(bench *self, double multiple, bool positive_only) {
    float v[NUMBERS], plain[NUMBERS];
    for (int i = 0; i < NUMBERS; i++) v[i] = self->u[i] + (float)sqrt(multiple) * (self->ref[i] - self->u[i]);
    bool same = choose(self, "orw", 0.3, "weight.control_limit=none") && !isnan(loss_at(self, v));
    memcpy(plain, self->gradient, sizeof plain);
    same = same && choose(self, "orw", 0.3, "weight.control_limit=clip") && !isnan(loss_at(self, v));
    for (int i = 0; i < NUMBERS; i++)
        if (!positive_only || self->batch->weight[i / WIDTH] > self->batch->common_weight[i / WIDTH])
            same = same && self->gradient[i] == plain[i];
    return same;
}

static void test_clip(bench *self) {
    ok(worst_after_refreshes(self, "weight.tau=1 weight.normalise=mean weight.control_variate=1.3") > 10,
       "control variate: the error on samples of a low reward grows from refresh to refresh");
    ok(fabs(worst_after_refreshes(self, "weight.control_limit=clip") - (1 + 0.15 / 0.4)) < 0.06,
       "clip: it stops at 1 + 0.15 / t times the reference's");
    ok(is_unclipped(self, 1.35, false) && !is_unclipped(self, 1.4, false), "clip: below that the gradient is the same");
    ok(is_unclipped(self, 9, true), "clip: an error with a positive weight is never clipped");
    self->t[1] = 0.8f; /* of a low reward */
    ok(is_unclipped(self, 1.18, false) && !is_unclipped(self, 1.2, false), "clip: each sample's own t sets its bound");
    self->t[1] = 0.4f;
    choose(self, "orw", 0, "weight.normalise=none weight.control_variate=0 weight.control_limit=none weight.tau=0.7");
}

/* What is taken out of a sample where the sum over the whole batch is given: the mean of its prompt's others, and a
 * share of its own weight, which they lack (test_control_variate.c). */
static double of_others(const orw_batch *batch, int i, double sum, int each) {
    const double mean = (sum - batch->weight[i]) / (each - 1);
    return mean * (COUNT - 1) / (COUNT - batch->weight[i]);
}

/* Of every prompt its own mean weight is taken out: of one whose images are worth little for ever, the mean of all
 * would be too much, and every refresh would make the errors of v_old larger there. */
static void test_prompts(bench *self) {
    orw_batch *batch = self->batch;
    const int each = COUNT / 2;
    double worst = 0, sum[2] = {0};
    batch->groups = 2;
    if (!ok(choose(self, "orw", 0, "weight.tau=1 weight.normalise=mean weight.control_variate=1"), "two prompts"))
        return;
    for (int i = 0; i < COUNT; i++) sum[i % 2] += batch->weight[i];
    for (int i = 0; i < COUNT; i++)
        worst = fmax(worst, fabs(batch->common_weight[i] - of_others(batch, i, sum[i % 2], each)));
    ok(worst < 1e-6 && fabs(sum[0] - sum[1]) > 0.1 * each,
       "the control variate takes out the mean weight of each prompt, the sample's own aside");
    worst = 0;
    batch->left_out[0] = 1, batch->left_out_count = 1;
    choose(self, "orw", 0, "weight.tau=1 weight.normalise=prompt weight.control_variate=1");
    for (int i = 0; i < COUNT; i++) worst = fmax(worst, fabs(batch->common_weight[i] - 1.0));
    batch->left_out[0] = 0, batch->left_out_count = 0, batch->reward[0] = rewards[kind[0]];
    choose(self, "raft", 0, "raft.keep=0.5");
    for (int i = 0; i < COUNT; i++) worst = fmax(worst, fabs(batch->common_weight[i] - 1.0));
    ok(worst < 1e-6, "or all of it where its sum is given");
    choose(self, "reft", 0, "weight.normalise=prompt");
    sum[0] = sum[1] = worst = 0;
    for (int i = 0; i < COUNT; i++) sum[i % 2] += batch->weight[i];
    for (int i = 0; i < COUNT; i++)
        worst = fmax(worst, fabs(batch->common_weight[i] - of_others(batch, i, sum[i % 2], each)));
    ok(worst < 1e-6, "reft's is that of the batch, whatever weight.normalise says");
    choose(self, "sft", 0, "advantage.of=prompt");
    worst = 0;
    for (int i = 0; i < COUNT; i++) worst = fmax(worst, fabs(batch->common_weight[i]));
    ok(worst < 1e-6, "as that of advantages is, 0: nothing is taken out of them");
    batch->groups = COUNT;
    choose(self, "orw", 0, "weight.tau=1 weight.normalise=mean weight.control_variate=1");
    worst = 0;
    for (int i = 0; i < COUNT; i++) worst = fmax(worst, fabs(batch->common_weight[i] - 1.0));
    ok(worst < 1e-6, "that of all where a prompt has one sample, of which nothing would be left");
    batch->groups = 1;
    choose(self, "orw", 0, "weight.normalise=none weight.control_variate=0");
}

/* u = 1 weighs 3, u = -1 weighs 1, both as often, v_old = E[u] = 0: E[w u] / E[w] = 0.5, over all batches there are. */
static void test_minimiser(int groups) {
    enum { FEW = 4 };
    const orw_plan whole = {.batch = FEW, .shards = 1, .per_shard = FEW, .first = 0, .last = 1};
    const orw_method orw = {.name = "orw", .control_variate = 1, .tau = 1};
    orw_batch *batch = NULL;
    double above = 0, below = 0;
    if (!ok(orw_batch_create(&whole, 1, &batch) == ORW_OK, "a small batch")) return;
    batch->groups = groups;
    for (int which = 0; which < 1 << FEW; which++) {
        for (int i = 0; i < FEW; i++) batch->weight[i] = which >> i & 1 ? 3 : 1;
        orw_take_common(&orw, batch);
        for (int i = 0; i < FEW; i++) {
            above += ((double)batch->weight[i] - (double)batch->common_weight[i]) * (which >> i & 1 ? 1 : -1);
            below += (double)batch->weight[i];
        }
    }
    orw_batch_destroy(&batch);
    ok(fabs(above / below - 0.5) < 1e-6,
       "control variate, %d samples of %d prompts: the minimiser stays (%.4f for 0.5)", FEW, groups, above / below);
}

int main(void) {
    bench self;
    if (!ok(open_bench(&self), "the bench can be built")) return done_testing();
    test_control_variate(&self);
    test_clip(&self);
    test_minimiser(1);
    test_minimiser(2);
    test_minimiser(4);
    test_prompts(&self);
    close_bench(&self);
    return done_testing();
}
