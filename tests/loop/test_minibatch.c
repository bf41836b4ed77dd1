/* test_minibatch.c - finetune.minibatch: the choice by weight is unbiased, and the loop ends where it does without. */
/* ranks: 1 2 */
#include "../fixture.h"
#include "loop/steps.h"

static const char *const settings[] = {
    "parallel.shards=2",  "finetune.batch=256",        "finetune.rounds=60",   "finetune.updates_per_round=16",
    "finetune.rate=4e-3", "finetune.final_share=0.05", "finetune.clip=0",      "behaviour.ema=0.98",
    "solver.steps=6",     "evaluate.count=2000",       "evaluate.every=1000",  "samples.every=0",
    "weight.tau=1",       "checkpoint.rounds=1000",    "finetune.on_nan=skip", NULL};

enum { POOL = 9, GROUPS = 3, TAKEN = 4, OFFSETS = 20000 };

static void test_choice(void) {
    float weight[POOL] = {8, 0, 0.5f, 1, 0.01f, 3, 7, 0.2f, 2}, common[POOL] = {1, 0, 2, 1, 0, 2, 1, 0, 2};
    uint8_t left_out[POOL] = {[6] = 1};
    const orw_batch pool = {
        .plan = {.batch = POOL}, .groups = GROUPS, .weight = weight, .common_weight = common, .left_out = left_out};
    double counts[POOL] = {0}, off = 0;
    int chosen[TAKEN], fewest = TAKEN, most = 0;
    float factor[TAKEN];
    for (int o = 0; o < OFFSETS; o++) {
        int of_first = 0;
        orw_choose_by_weight(&pool, 0.3, (o + 0.5) / OFFSETS, TAKEN, chosen, factor);
        for (int k = 0; k < TAKEN; k++) {
            counts[chosen[k]] += (double)factor[k] / OFFSETS;
            of_first += chosen[k] % GROUPS == 0;
        }
        fewest = of_first < fewest ? of_first : fewest;
        most = of_first > most ? of_first : most;
    }
    for (int i = 0; i < POOL; i++) off = fmax(off, fabs(counts[i] - !left_out[i]));
    ok(off < 2e-3, "over all offsets every sample counts once, and one that is left out never (off by %.1e)", off);
    ok(fewest == 2 && most == 3, "a prompt that is due 2.06 times comes %d or %d times", fewest, most);
    memset(weight, 0, sizeof weight);
    memset(common, 0, sizeof common);
    orw_choose_by_weight(&pool, 0, 0.5, TAKEN, chosen, factor);
    ok(factor[0] == 0 && factor[TAKEN - 1] == 0, "where nothing has a weight, nothing counts");
}

/* The first coordinate; every 16th sample has no score. */
static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    (void)tape;
    for (int i = 0; i < samples->count; i++)
        reward[i] = self->state && (samples->first + i) % 16 == 0 ? NAN : samples->x[2 * i];
    return ORW_OK;
}

static orw_status finetune(fixture *self, const char *name, const char *of, double alpha, bool gaps) {
    orw_reward reward = {.name = "first", .score = score, .state = gaps ? self : NULL};
    orw_method method;
    ORW_CALL(orw_method_make(of, alpha, self->config, &method));
    const orw_place place = fixture_place(self, name, name);
    const orw_status status = fixture_finetune(self, &place, &reward, &method, 7);
    orw_method_clear(&method);
    return status;
}

static double rise(fixture *self, const char *name, double alpha) {
    if (finetune(self, name, "offline", alpha, false) != ORW_OK) return NAN;
    return fixture_result(self, name, "evaluation", "reward_mean", -1) -
           fixture_result(self, name, "evaluation", "reward_mean", -2);
}

static void test_end(fixture *self, const char *variate, double alpha) {
    char name[64];
    fixture_set(self, variate);
    fixture_set(self, "finetune.minibatch=0");
    snprintf(name, sizeof name, "whole-%s-%g", variate, alpha);
    const double whole = rise(self, name, alpha);
    fixture_set(self, "finetune.minibatch=32");
    snprintf(name, sizeof name, "part-%s-%g", variate, alpha);
    const double part = rise(self, name, alpha);
    ok(whole > 0.2 && fabs(part - whole) < 0.1 * whole,
       "%s, alpha = %g: the reward rises by %.3f with an eighth of the samples, by %.3f with all", variate, alpha, part,
       whole);
}

/* At a rate of 0 both runs have the same samples and the same v. */
static void test_loss(fixture *self, const char *method, double tolerance) {
    char name[2][32];
    for (int i = 0; i < 2; i++) snprintf(name[i], sizeof name[i], "loss-%s-%d", method, i);
    fixture_set(self, "finetune.minibatch=32");
    fixture_set(self, "finetune.rate=0");
    fixture_set(self, "finetune.rounds=1");
    fixture_set(self, "finetune.updates_per_round=400");
    fixture_set(self, "evaluate.count=2");
    const bool part = finetune(self, name[0], method, 1, true) == ORW_OK;
    fixture_set(self, "finetune.minibatch=0");
    const bool whole = finetune(self, name[1], method, 1, true) == ORW_OK;
    const double ratio = fixture_result(self, name[0], "metrics", "loss_flow", -1) /
                         fixture_result(self, name[1], "metrics", "loss_flow", -1);
    ok(part && whole && fabs(ratio - 1) < tolerance, "%s: the loss that is logged is the whole batch's (ratio %.3f)",
       method, ratio);
}

static void refused(fixture *self, const char *setting, const char *method, const char *words) {
    ok(fixture_set(self, setting) && finetune(self, "refused", method, 0, false) == ORW_ERR_INPUT &&
           strstr(orw_error_text(), words),
       "refused: %s", words);
}

static void tests(fixture *self) {
    test_choice();
    test_end(self, "weight.control_variate=1", 0);
    test_end(self, "weight.control_variate=0", 2);
    test_end(self, "weight.control_variate=0", 0);
    test_loss(self, "orw", 0.03);
    test_loss(self, "nft", 0.03);
    test_loss(self, "ram", 0.1); /* its loss has the squared advantage, and is noisier */
    refused(self, "finetune.minibatch=3", "orw", "a multiple of parallel.shards = 2");
    refused(self, "finetune.minibatch=258", "orw", "up to finetune.batch = 256");
    refused(self, "finetune.minibatch=4", "awm", "with the method awm");
    refused(self, "finetune.relabel=true", "orw", "two or more prompts");
    fixture_set(self, "weight.control_variate=1");
    refused(self, "weight.control_limit=local", "orw", "weight.control_limit = local");
}

int main(int argc, char **argv) {
    return fixture_main(argc, argv, "minibatch", settings, "32,32", tests);
}
