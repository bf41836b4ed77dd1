/* test_target.c - the weights of weight.best_of against their definition, on rewards whose ranks are known. */
#include "../fixture.h"
#include "base/local.h"
#include "loop/steps.h"

enum { BATCH = 400, N = 16, MIXED = -1 };
static const char *const settings[] = {"weight.best_of=16", NULL};

typedef double (*reward_rule)(int prompt, double quantile);

typedef struct weighed {
    double base_ess; /* given */
    double tau, share, win_rate, short_share;
    double mean_log[BATCH]; /* weighted, of the quantile; by prompt */
    float weight[BATCH];
} weighed;

/* Sample i has the quantile of the base model at which the best of `best_of` has the quantile (i + 1/2) / BATCH. */
static double quantile_of(int i, int prompts, double best_of) {
    if (best_of == MIXED) best_of = i % 4 ? 1 : 1000;
    return pow((floor((double)i / prompts) + 0.5) * prompts / BATCH, 1 / best_of);
}

/* A reward of NaN is a failure, which finetune.on_nan = worst has replaced by a reward above all of the base model's.
 */
static void score(orw_batch *batch, reward_rule rule, double best_of) {
    for (int i = 0; i < BATCH; i++) {
        batch->part[i] = rule(i % batch->groups, quantile_of(i, batch->groups, best_of));
        batch->reward[i] = isnan(batch->part[i]) ? 99 : batch->part[i];
    }
}

static orw_status weigh(fixture *self, reward_rule rule, int prompts, double best_of, double share, weighed *found) {
    static const orw_column columns[] = {{"round", "", ""}, {"prompt", "", ""}, {"reward", "", ""}, ORW_COLUMNS_END};
    const orw_place place = fixture_place(self, "target", "target");
    const orw_plan plan = {.batch = BATCH, .shards = 1, .per_shard = BATCH, .last = 1};
    orw_reward reward = {.name = "rule"};
    const orw_rewards rewards = orw_rewards_only(&reward);
    ORW_LOCAL(orw_batch_destroy) orw_batch *batch = NULL;
    ORW_LOCAL(orw_table_destroy) orw_table *base = NULL;
    ORW_CALL(orw_batch_create(&plan, 1, &batch));
    ORW_CALL(orw_batch_set_parts(batch, 1));
    ORW_CALL(orw_table_create("base_rewards", columns, &base));
    const orw_finetune_setup setup = {.place = &place, .rewards = &rewards};
    orw_finetune_state state = {.setup = &setup, .batch = batch, .base_rewards = base};
    ORW_CALL(orw_loop_settings_read(self->config, &orw_method_orw, &state.settings));
    state.settings.weight.base_ess = found->base_ess;
    batch->groups = prompts;
    score(batch, rule, 1);
    ORW_CALL(orw_target_collect(&state));
    score(batch, rule, best_of);
    ORW_CALL(orw_target_weigh(&state, batch, share));
    *found = (weighed){.tau = batch->tau,
                       .share = orw_effective_sample_size(batch->weight, BATCH) / BATCH,
                       .win_rate = state.target.win_rate,
                       .short_share = state.target.short_share};
    memcpy(found->weight, batch->weight, sizeof found->weight);
    for (int i = 0; i < BATCH; i++)
        found->mean_log[i % prompts] += batch->weight[i] * log(quantile_of(i, prompts, best_of)) * prompts / BATCH;
    return ORW_OK;
}

/* The prompts' rewards differ in scale and offset. */
static double smooth(int prompt, double quantile) {
    return prompt ? 1e9 + 1e6 * quantile : exp(20 * quantile);
}

static double passes(int prompt, double quantile) {
    (void)prompt;
    return quantile > 0.4;
}

static double passes_rarely(int prompt, double quantile) {
    (void)prompt;
    return quantile > 0.95;
}

static double fails_low(int prompt, double quantile) {
    (void)prompt;
    return quantile < 0.7 ? NAN : quantile;
}

/* Under the best of N, the mean of log F is -1 / N. */
static void test_tau(fixture *self) {
    weighed w = {0};
    for (const double *from = (const double[]){1, 8, N, 20, 0}; *from; from++) {
        const bool made = weigh(self, smooth, 1, *from, 0.01, &w) == ORW_OK;
        ok(made && w.tau == 1 && fabs(w.mean_log[0] * N + 1) < 0.15, "the best of %g is weighted to that of %g", *from,
           -1 / w.mean_log[0]);
        ok(fabs(w.win_rate - *from / (*from + 1)) < 0.003 && w.short_share == 0, "the win rate is %g", w.win_rate);
    }
    ok(weigh(self, smooth, 1, N, 0.01, &w) == ORW_OK && w.share > 0.95, "at the target, weights are nearly equal: %g",
       w.share);
    ok(weigh(self, smooth, 1, 256, 0.5, &w) == ORW_OK && w.tau < 1 && w.short_share == 0 && w.weight[0] > 1,
       "a round far beyond the target is pulled back, and is not short of it");
    ok(weigh(self, smooth, 1, 1, 0.5, &w) == ORW_OK && fabs(w.share - 0.5) < 1e-4 && w.short_share == 1,
       "tempered weights fall short");
    ok(fabs((N - 1) * w.tau - (1 + sqrt(2))) < 0.05, "at the power k of F where (2 k + 1) / (k + 1)^2 is a half: %g",
       (N - 1) * w.tau);
}

/* A quarter of the samples are the best of 1,000, as nearly blank pictures are under a reward for small files. The
 * others are the base model's, so on the whole the round is far short of its target. */
static void test_overdone(fixture *self) {
    weighed w = {0};
    double weight = 0;
    const bool made = weigh(self, smooth, 1, MIXED, 0.01, &w) == ORW_OK;
    for (int i = 0; i < BATCH; i++) weight += quantile_of(i, 1, MIXED) > 0.995 ? w.weight[i] / BATCH : 0;
    ok(made && weight < 0.4, "samples at the very top get %g of the weight, where F^(N-1) would give them 0.8", weight);
}

static void test_rewards(fixture *self) {
    weighed w = {0};
    ok(weigh(self, smooth, 2, 12, 0.5, &w) == ORW_OK, "two prompts are weighed");
    for (int p = 0; p < 2; p++) ok(fabs(w.mean_log[p] + 1.0 / N) < 0.005, "each to its own target: %g", w.mean_log[p]);
    ok(weigh(self, passes, 1, 1, 0.5, &w) == ORW_OK && w.weight[0] < 1e-4 && w.weight[BATCH / 2] == w.weight[BATCH - 1],
       "samples that tie at the top share the weight");
    ok(weigh(self, passes_rarely, 1, N, 0.5, &w) == ORW_OK && fabs(1 - 0.44 * w.weight[0] - 0.932) < 0.005,
       "a rare pass is pursued from selection's 56%% to the 93%% that win 16 of 17 comparisons: %g",
       1 - 0.44 * w.weight[0]);
    ok(weigh(self, fails_low, 1, 8, 0.5, &w) == ORW_OK && w.weight[0] < 0.01 && w.weight[BATCH - 1] > 1,
       "a failure ranks last, whatever stands for it");
}

/* The base model's samples have the first three grades, and none has the fourth. */
static const double grades[] = {0, 0.5, 0.9, 0.999, 1};

static double graded(int prompt, double quantile) {
    (void)prompt;
    return (quantile > grades[1]) + (quantile > grades[2]) + (quantile > grades[3]);
}

/* The best of 31 wins 16 of 17 comparisons. It has the fourth grade in 3%, or 8% as far as 400 base samples tell. */
static void test_grades(fixture *self) {
    for (const double *from = (const double[]){10, 20, 40, 0}; *from; from++) {
        weighed w = {0};
        double share[4] = {0}, wins = 0;
        const bool made = weigh(self, graded, 1, *from, 0.01, &w) == ORW_OK;
        for (int i = 0; i < BATCH; i++) share[(int)graded(0, quantile_of(i, 1, *from))] += w.weight[i] / BATCH;
        for (int k = 0; k < 4; k++) wins += share[k] * (grades[k] + grades[k + 1]) / 2;
        ok(made && fabs(wins - N / (N + 1.0)) < 0.005, "from the best of %g, the weights win %g", *from, wins);
        ok(share[3] < 0.09, "a grade that the base model hardly gets has %g of them", share[3]);
    }
}

static double passes_by_prompt(int prompt, double quantile) {
    return quantile > 0.9 - 0.2 * prompt;
}

static void test_ties_on_base(fixture *self) {
    enum { PROMPTS = 4 };
    weighed w = {.base_ess = 0.05};
    ok(weigh(self, passes_by_prompt, PROMPTS, 1, 0.5, &w) == ORW_OK && w.tau == 1, "unequal prompts reach the target");
    for (int p = 0; p < PROMPTS; p++) {
        double all = 0, passed = 0;
        for (int i = p; i < BATCH; i += PROMPTS) {
            all += w.weight[i] / BATCH;
            passed += passes_by_prompt(p, quantile_of(i, PROMPTS, 1)) * w.weight[i] / BATCH;
        }
        ok(fabs(all * PROMPTS - 1) < 0.01 && passed > 0.95 * all, "each has %g of the weight, and its passes %g", all,
           passed);
    }
}

static double sparse(int prompt, double quantile) {
    (void)prompt;
    return quantile > 1 - 0.25 / BATCH;
}

static void test_first_success(fixture *self) {
    weighed w = {0};
    ok(weigh(self, sparse, 1, 4, 0.3, &w) == ORW_OK && w.weight[BATCH - 1] > 10 * w.weight[0] && w.weight[0] > 0,
       "the first success of a reward that the base model never met stands out: %g", w.weight[BATCH - 1]);
}

static double alike(int prompt, double quantile) {
    return quantile + 1e-6 * prompt;
}

static void test_many_prompts(fixture *self) {
    weighed w = {0};
    ok(weigh(self, alike, BATCH / 2, 1, 0.1, &w) == ORW_OK && w.weight[BATCH - 1] > 2 * w.weight[BATCH / 2],
       "prompts of two samples each are ranked together");
    ok(weigh(self, alike, BATCH / 8, 1, 0.1, &w) == ORW_OK && w.weight[BATCH - 1] == w.weight[BATCH - BATCH / 8],
       "and those of eight each by itself");
}

static void tests(fixture *self) {
    test_tau(self);
    test_overdone(self);
    test_rewards(self);
    test_grades(self);
    test_ties_on_base(self);
    test_first_success(self);
    test_many_prompts(self);
}

int main(int argc, char **argv) {
    return fixture_main(argc, argv, "target", settings, "4", tests);
}
