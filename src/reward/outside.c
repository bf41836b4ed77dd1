/* outside.c - what rewards that users bring have in common: files that they depend on, names, captions, a first try. */
#include "outside.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "orw/local.h"
#include "orw/private/context.h"
#include "orw/private/score_cache.h"

enum { MOST_FILES = 96, LONGEST_CAPTION = 1 << 16 };
enum { TRIED = 2 }; /* images at first: one number for all of them is not enough */

/* A process asks for a file several times, and weights take long to read. */
orw_status orw_reward_digest_file(const char *path, char digest[ORW_SHA256_TEXT]) {
    enum { LARGE = 16 << 20 };
    static struct remembered {
        uint64_t state;
        char digest[ORW_SHA256_TEXT];
    } large[MOST_FILES];
    struct stat about;
    if (stat(path, &about) != 0) return orw_error(ORW_ERR_INPUT, "%s: %s, expected a file", path, strerror(errno));
    if (!S_ISREG(about.st_mode)) return orw_error(ORW_ERR_INPUT, "%s: is no regular file, expected one", path);
    if (about.st_size < LARGE) return orw_sha256_file(path, digest);
    const int64_t facts[] = {(int64_t)about.st_dev, (int64_t)about.st_ino, about.st_size, about.st_ctim.tv_sec,
                             about.st_ctim.tv_nsec};
    const uint64_t state = orw_digest(facts, sizeof facts, 0);
    struct remembered *known = &large[state % MOST_FILES];
    if (known->state != state) {
        known->state = 0;
        ORW_CALL(orw_sha256_file(path, known->digest));
        known->state = state;
    }
    memcpy(digest, known->digest, ORW_SHA256_TEXT);
    return ORW_OK;
}

static orw_status add_digest(const char *path, char *all, size_t *used) {
    ORW_CALL(orw_reward_digest_file(path, all + *used));
    *used += ORW_SHA256_TEXT;
    return ORW_OK;
}

orw_status orw_reward_digest_files(const orw_reward_host *host, const char *const *paths,
                                   char identity[ORW_REWARD_IDENTITY]) {
    char all[MOST_FILES * ORW_SHA256_TEXT], path[ORW_PATH], digest[ORW_SHA256_TEXT];
    const bool lists = host->config && orw_config_has(host->config, "reward.files");
    const int listed = lists ? orw_config_words(host->config, "reward.files", 0, path, sizeof path) : 0;
    int count = listed;
    size_t used = 0;
    for (const char *const *p = paths; *p; p++) count++;
    if (count > MOST_FILES) return orw_error(ORW_ERR_INPUT, "reward.files: %d files, expected fewer", count);
    for (; *paths; paths++) ORW_CALL(add_digest(*paths, all, &used));
    for (int i = 0; i < listed; i++) {
        orw_config_words(host->config, "reward.files", i, path, sizeof path);
        if (add_digest(path, all, &used) == ORW_OK) continue;
        char reason[512];
        snprintf(reason, sizeof reason, "%s", orw_error_text());
        return orw_error(ORW_ERR_INPUT, "reward.files: %s", reason);
    }
    ORW_CALL(orw_sha256_bytes(all, used, digest));
    snprintf(identity, ORW_REWARD_IDENTITY, "%.32s", digest);
    return ORW_OK;
}

orw_trace orw_trace_of(const char *path) {
    struct stat about;
    if (stat(path, &about) != 0 || !S_ISREG(about.st_mode)) return (orw_trace){.size = -1};
    return (orw_trace){about.st_size, about.st_mtim};
}

orw_status orw_trace_check(const char *name, const char *path, orw_trace before) {
    const orw_trace now = orw_trace_of(path);
    if (now.size == before.size && now.written.tv_sec == before.written.tv_sec &&
        now.written.tv_nsec == before.written.tv_nsec)
        return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: '%s' was written after its content was noted, by which results are known: call again; what a "
                     "reward writes itself must not be among its words",
                     name, path);
}

void orw_reward_label_file(const char *path, char label[ORW_REWARD_NAME]) {
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path, *dot = strrchr(name, '.');
    size_t length = dot && dot > name ? (size_t)(dot - name) : strlen(name);
    if (length >= ORW_REWARD_NAME) length = ORW_REWARD_NAME - 1;
    if (length == 0) return; /* the kind's name stays */
    for (size_t i = 0; i < length; i++)
        label[i] = isalnum((unsigned char)name[i]) && isascii((unsigned char)name[i])
                       ? (char)tolower((unsigned char)name[i])
                       : '_';
    label[length] = '\0';
}

orw_status orw_reward_captions(const orw_reward_host *host, const orw_scored *samples, char **texts) {
    *texts = NULL;
    if (!host->caption || !samples->conditions) return ORW_OK;
    if (host->condition_width < 1) return orw_error(ORW_ERR_INTERNAL, "captions of conditions without a width");
    for (size_t i = 0, used = 0; i < (size_t)samples->count; i++, used += strlen(*texts + used) + 1) {
        char *grown = realloc(*texts, used + LONGEST_CAPTION);
        if (!grown) return orw_error(ORW_ERR_SYSTEM, "no memory for %d captions", samples->count);
        char *at = (*texts = grown) + used;
        const int *condition = samples->conditions + i * (size_t)host->condition_width;
        ORW_CALL(host->caption(host->context, condition, at, LONGEST_CAPTION));
        for (char *c = at; *c; c++)
            if ((unsigned char)*c < 0x20) *c = ' ';
    }
    return ORW_OK;
}

static const float *rows_to_try; /* only for users' programs that call orw_rewards_try_on */

void orw_rewards_try_on(const float *rows) {
    rows_to_try = rows;
}

static orw_trial trial_of(const orw_reward_host *host) {
    const orw_context *context = orw_context_of(host->config);
    return context && context->trial.samples ? context->trial : (orw_trial){rows_to_try, TRIED, false};
}

bool orw_trial_uses_zeros(const orw_reward_host *host) {
    return !trial_of(host).samples;
}

/* A user's program has no sample space: reward.h lets it pass vectors as samples of 1 x 1. */
bool orw_trial_may_fail(const orw_reward_host *host) {
    return host->height * host->width == 1 && orw_trial_uses_zeros(host);
}

orw_status orw_rewards_name_columns(int count, const char *const *names) {
    enum { MOST = 100000 }; /* Linux takes 128 KiB in one variable */
    size_t bytes = 0;
    for (int c = 0; c < count; c++) bytes += strlen(names[c]) + 1;
    unsetenv("ORW_COLUMNS");
    if (bytes == 0 || bytes > MOST) return ORW_OK;
    char *text = malloc(bytes), *end = text;
    for (int c = 0; c < count && text; c++) end = stpcpy(stpcpy(end, c ? "\t" : ""), names[c]);
    const bool set = text && setenv("ORW_COLUMNS", text, 1) == 0;
    free(text);
    return set ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for the names of %d columns", count);
}

/* On a budget, a trial's calls are kept and counted like any others. */
static orw_status score_trial(const orw_reward *reward, const orw_reward_host *host, const char *argument,
                              const orw_scored *samples, double *scores) {
    orw_score_cache *cache = orw_score_cache_of(host->config);
    if (!cache) return orw_reward_score(reward, NULL, samples, scores);
    orw_score_list *tried = &orw_context_of(host->config)->tried;
    if (tried->count < samples->first + samples->count) tried->count = (int)samples->first + samples->count;
    return orw_score_cache_score(cache, orw_score_cache_key(cache, reward, argument), reward, NULL, samples, scores);
}

/* After the first samples have failed: further ones of D numbers, evenly spread, until one gets a score. */
static orw_status find_scored_sample(const orw_reward *reward, const orw_reward_host *host, const char *argument,
                                     size_t D, const int *conditions) {
    enum { MOST = 64 };
    const orw_trial trial = trial_of(host);
    const int count = trial.count < MOST ? trial.count : MOST;
    for (int i = TRIED; i < count; i++) {
        const size_t index = (size_t)i * (size_t)trial.count / (size_t)count;
        double score = NAN;
        ORW_CALL(
            score_trial(reward, host, argument, &(orw_scored){1, i, trial.samples + index * D, conditions}, &score));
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
    return check_independence(reward, (pair){.samples = {TRIED, 0, x, conditions}},
                              (pair){.samples = {TRIED, 0, x + D, conditions}}, score);
}

/* A budget's samples are scored one by one, and `orw reward` measures what training refuses. */
static bool is_trained_in_batches(const orw_reward *reward, const orw_reward_host *host) {
    return host->config && orw_config_has(host->config, "finetune.batch") && !orw_score_cache_of(host->config) &&
           orw_reward_piece(reward, host->config) != 1 &&
           (!orw_trial_may_fail(host) || strcmp(reward->name, "python") == 0);
}

orw_status orw_reward_try(const orw_reward *kind, const orw_reward_host *host, const char *argument) {
    orw_reward made = *kind;
    const orw_trial trial = trial_of(host);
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
        status = score_trial(&made, host, argument, &samples, score);
    if (status == ORW_OK && trial.must_score && !isfinite(score[0]) && !isfinite(score[1]))
        status = find_scored_sample(&made, host, argument, D, samples.conditions);
    /* The cause may lie outside the reward's files, so the next trial must not find these failures. */
    if (status != ORW_OK && orw_score_cache_of(host->config)) orw_score_cache_discard(orw_score_cache_of(host->config));
    made.close(&made);
    free(conditions);
    free(grey);
    return status;
}

int orw_piece_asked(const orw_config *config) {
    const orw_option *option = config ? orw_config_option(config, "reward.piece") : NULL;
    return option && option->type == ORW_INT ? orw_config_int(config, "reward.piece") : 0;
}

int orw_reward_piece(const orw_reward *reward, const orw_config *config) {
    const int asked = orw_piece_asked(config);
    return asked > 0 ? asked : reward->name && strcmp(reward->name, "python") == 0;
}

bool orw_on_nan_is(const orw_config *config, const char *choice) {
    return config && orw_config_has(config, "finetune.on_nan") &&
           strcmp(orw_config_raw(config, "finetune.on_nan"), choice) == 0;
}
