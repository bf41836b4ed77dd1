/* trial.c - tries a reward of the user's on a few samples, before hours of work. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "external.h"
#include "scores.h"

enum { TRIED = 2 }; /* images at first: one number for all of them is not enough */

bool orw_trial_uses_zeros(const orw_reward_host *host) {
    return !host->trial.samples;
}

bool orw_trial_may_fail(const orw_reward_host *host) {
    return host->height * host->width == 1 && orw_trial_uses_zeros(host);
}

/* After the first samples have failed: further ones of D numbers, evenly spread, until one gets a score. */
static orw_status find_scored_sample(const orw_reward *reward, const orw_reward_host *host, const char *argument,
                                     size_t D, const int *conditions) {
    enum { MOST = 64 };
    const orw_trial trial = host->trial;
    const int count = trial.count < MOST ? trial.count : MOST;
    for (int i = TRIED; i < count; i++) {
        const size_t index = (size_t)i * (size_t)trial.count / (size_t)count;
        double score = NAN;
        ORW_CALL(orw_scores_get_trial(host->scores, reward, argument,
                                      &(orw_scored){1, i, trial.samples + index * D, conditions}, &score));
        if (isfinite(score)) return ORW_OK;
    }
    return orw_error(ORW_ERR_INPUT,
                     "%s failed on all %d samples of the data that were tried, expected a finite score for some",
                     reward->label, count);
}

/* Two samples that a reward scores together, and its scores of them. */
typedef struct pair {
    orw_scored samples;
    double score[TRIED];
} pair;

static bool differ(double one, double other, double tolerance) {
    if (!isfinite(one) || !isfinite(other)) return isfinite(one) != isfinite(other);
    return fabs(one - other) > tolerance + 1e-6 * fabs(one);
}

/* A sample is scored beside its copy and beside another. Both calls have one shape, so they round alike. Noise shows
 * between the copies, or else when the calls are repeated, which only a reward under suspicion pays for. */
static orw_status check_independence(const orw_reward *reward, pair twins, pair mixed, double score[TRIED]) {
    enum { REPETITIONS = 8 }; /* a coin that is tossed once in a call passes them once in 65,536 times */
    ORW_CALL(orw_reward_score(reward, NULL, &twins.samples, twins.score));
    ORW_CALL(orw_reward_score(reward, NULL, &mixed.samples, mixed.score));
    memcpy(score, mixed.score, sizeof mixed.score);
    const double apart = fabs(mixed.score[0] - mixed.score[1]), tolerance = isfinite(apart) ? 0.02 * apart : 0;
    if (differ(twins.score[0], twins.score[1], tolerance) || !differ(twins.score[0], mixed.score[0], tolerance))
        return ORW_OK;
    for (int k = 0; k < 2 * REPETITIONS; k++) {
        const pair *first = k % 2 ? &twins : &mixed;
        double again[TRIED];
        ORW_CALL(orw_reward_score(reward, NULL, &first->samples, again));
        if (differ(first->score[0], again[0], tolerance / 2)) return ORW_OK;
    }
    return orw_error(ORW_ERR_INPUT,
                     "the scores of %s depend on the rest of the batch: a sample got %g beside its copy and %g beside "
                     "another; expected a function of each sample alone. The usual cause is a network without eval()",
                     reward->label, twins.score[0], mixed.score[0]);
}

/* Of the data's first two samples, or of two striped pictures that differ in brightness and contrast. Sets their
 * scores. */
static orw_status try_in_batches(const orw_reward *reward, orw_trial trial, size_t D, const int *conditions,
                                 double score[TRIED]) {
    ORW_LOCAL(orw_free) float *x = calloc(3 * D + 1, sizeof *x); /* the first sample twice, then the second */
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for a sample");
    for (size_t k = 0; k < D; k++) {
        x[k] = x[D + k] = trial.samples ? trial.samples[k] : 0.2f * sinf(0.7f * (float)k) - 0.3f;
        x[2 * D + k] = trial.samples ? trial.samples[D + k] : 0.6f * sinf(0.11f * (float)k) + 0.3f;
    }
    const pair twins = {.samples = {TRIED, 0, x, conditions}}, mixed = {.samples = {TRIED, 0, x + D, conditions}};
    return check_independence(reward, twins, mixed, score);
}

/* A budget's samples are scored one by one, and `orw reward` measures what training refuses. */
static bool is_trained_in_batches(const orw_reward *reward, const orw_reward_host *host) {
    return orw_config_has(host->config, "finetune.batch") && !orw_scores_budget(host->scores) &&
           orw_reward_piece(reward, host->config) != 1 &&
           (!orw_trial_may_fail(host) || strcmp(reward->name, "python") == 0);
}

orw_status orw_reward_try(const orw_reward *kind, const orw_reward_host *host, const char *argument) {
    orw_reward made = *kind;
    const orw_trial trial = host->trial;
    const size_t D = (size_t)host->height * (size_t)host->width * (size_t)host->channels;
    const size_t width = host->example ? (size_t)host->condition_width : 0;
    double score[TRIED] = {0};
    float *grey = calloc(TRIED * D + 1, sizeof *grey);
    int *conditions = calloc(TRIED * width + 1, sizeof *conditions);
    const orw_scored samples = {
        .count = TRIED, .x = trial.samples ? trial.samples : grey, .conditions = width ? conditions : NULL};
    orw_status status = grey && conditions ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for a sample");
    for (size_t i = 0; i < TRIED * width && status == ORW_OK; i++) conditions[i] = host->example[i % width];
    if (status == ORW_OK) status = made.open(&made, host, argument);
    /* Only python: can tell a rejected sample from a mistake. */
    const bool tries = !orw_trial_may_fail(host) || strcmp(kind->name, "python") == 0;
    if (status == ORW_OK && is_trained_in_batches(&made, host))
        status = try_in_batches(&made, trial, D, samples.conditions, score);
    else if (status == ORW_OK && tries)
        status = orw_scores_get_trial(host->scores, &made, argument, &samples, score);
    if (status == ORW_OK && trial.must_score && !isfinite(score[0]) && !isfinite(score[1]))
        status = find_scored_sample(&made, host, argument, D, samples.conditions);
    made.close(&made);
    free(conditions);
    free(grey);
    return status;
}
