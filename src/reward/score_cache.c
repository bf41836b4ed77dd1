/* score_cache.c - scores in a search tree, and in text files. A line has a checksum of its rest, a digest of reward and
 * sample, the score, and the sample's numbers, which are there for people. If the call ran out of time, the word
 * "timeout" and the limit follow. Version 0.4.0 also wrote lines that end with the word "call". */
#include "score_cache.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/context.h"
#include "base/local.h"
#include "reward_history.h"
#include "worker.h"

typedef struct {
    uint64_t digest;
    double score;
    double exceeded; /* the longest time limit that a call has exceeded; 0: none has */
    bool answered;   /* a call has not, so the score is final */
    bool told;       /* the score is another rank's, under the present limit */
} entry;

struct orw_score_cache {
    char folder[ORW_FORMATTED], file[ORW_FORMATTED];
    size_t size;
    const orw_config *config;
    char arguments[ORW_MOST_REWARDS][ORW_REWARD_ARGUMENT];
    void *tree;
};

static const char call_mark[] = "\tcall\n", timeout_mark[] = "\ttimeout ";

static uint64_t add_text(uint64_t digest, const char *text) {
    return text ? orw_digest(text, strlen(text), digest) : digest;
}

orw_status orw_score_cache_create(const char *folder, const orw_config *config, size_t size,
                                  const char *const arguments[ORW_MOST_REWARDS], orw_score_cache **cache) {
    ORW_LOCAL(orw_free) orw_score_cache *self = calloc(1, sizeof *self);
    uint64_t name;
    if (!self || getentropy(&name, sizeof name) != 0)
        return orw_error(ORW_ERR_SYSTEM, "%s: cannot keep scores: %s", folder, strerror(errno));
    orw_format(self->folder, "%s", folder);
    orw_format(self->file, "%s/%016" PRIx64 ".tsv", folder, name);
    self->size = size;
    self->config = config;
    for (int p = 0; p < ORW_MOST_REWARDS; p++)
        snprintf(self->arguments[p], sizeof *self->arguments, "%s", arguments[p]);
    *cache = self;
    self = NULL;
    return ORW_OK;
}

void orw_score_cache_destroy(orw_score_cache **cache) {
    if (!*cache) return;
    tdestroy((*cache)->tree, free);
    free(*cache);
    *cache = NULL;
}

orw_score_cache *orw_score_cache_of(const orw_config *config) {
    const orw_context *context = orw_context_of(config);
    return context ? context->score_cache : NULL;
}

uint64_t orw_score_cache_key(const orw_score_cache *cache, const orw_reward *reward, const char *argument) {
    return orw_reward_history_key(cache->config, reward, argument);
}

uint64_t orw_score_cache_part_key(const orw_score_cache *cache, const orw_rewards *rewards, int part) {
    return orw_score_cache_key(cache, rewards->part[part].reward, cache->arguments[part]);
}

/* ---------------------------------------------------------------- in memory ------------------------------------- */

static int compare_entries(const void *a, const void *b) {
    const entry *one = a, *other = b;
    return (one->digest > other->digest) - (one->digest < other->digest);
}

/* Files are read in any order. */
static void merge(entry *known, entry added) {
    if (added.told || (added.answered && !known->told)) known->score = added.score;
    known->exceeded = fmax(known->exceeded, added.exceeded);
    known->answered |= added.answered;
    known->told |= added.told;
}

static orw_status insert(void **tree, entry added) {
    entry *copy = malloc(sizeof *copy);
    if (copy) *copy = added;
    entry **node = copy ? tsearch(copy, tree, compare_entries) : NULL;
    if (node) merge(*node, added);
    if (!node || *node != copy) free(copy);
    return node ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for a score");
}

static entry entry_of(const orw_score_cache *self, uint64_t key, const float *sample) {
    return (entry){.digest = orw_digest(sample, self->size * sizeof *sample, key), .score = NAN};
}

orw_status orw_score_cache_put(orw_score_cache *cache, uint64_t key, const float *sample, double score) {
    return insert(&cache->tree, (entry){.digest = entry_of(cache, key, sample).digest, .score = score, .told = true});
}

double orw_score_cache_exceeded(const orw_score_cache *cache, const orw_rewards *rewards, const float *sample) {
    double exceeded = 0;
    for (int p = 0; p < rewards->trained; p++) {
        const entry wanted = entry_of(cache, orw_score_cache_part_key(cache, rewards, p), sample);
        entry *const *known = tfind(&wanted, &cache->tree, compare_entries);
        if (known && (*known)->answered && !isfinite((*known)->score)) return 0;
        if (known) exceeded = fmax(exceeded, (*known)->exceeded);
    }
    return exceeded;
}

/* ---------------------------------------------------------------- files ----------------------------------------- */

/* Up to version 0.5.0 a score was a float32, written with at most nine digits. */
static double read_score(const char *text) {
    char *end;
    const double score = strtod(text, &end);
    return end - text < (ptrdiff_t)sizeof "\t-1.23456789e-38" ? strtof(text, NULL) : score;
}

static orw_status load_file(orw_score_cache *self, const char *path) {
    ORW_LOCAL(orw_free) char *line = NULL;
    size_t capacity = 0;
    orw_status status = ORW_OK;
    FILE *file = orw_open_plain(path);
    if (!file) return ORW_ERR_INPUT;
    while (status == ORW_OK && getline(&line, &capacity, file) > 0) {
        char *rest;
        const uint64_t checksum = strtoull(line, &rest, 16);
        if (checksum != add_text(0, rest)) continue;
        const uint64_t digest = strtoull(rest, &rest, 16);
        const char *late = strstr(rest, timeout_mark);
        const double exceeded = late ? strtod(late + strlen(timeout_mark), NULL) : 0;
        if (strcmp(rest, call_mark) != 0)
            status = insert(&self->tree, (entry){digest, read_score(rest), exceeded, !late, false});
    }
    if (ferror(file)) status = orw_error(ORW_ERR_SYSTEM, "%s: cannot be read: %s", path, strerror(errno));
    fclose(file);
    return status;
}

orw_status orw_score_cache_load(orw_score_cache *cache) {
    orw_status status = ORW_OK;
    DIR *folder = opendir(cache->folder);
    if (!folder && errno == ENOENT) return ORW_OK;
    if (!folder) return orw_error(ORW_ERR_INPUT, "%s: %s, expected a folder of scores", cache->folder, strerror(errno));
    for (const struct dirent *file; status == ORW_OK && (file = readdir(folder));)
        if (*file->d_name != '.') status = load_file(cache, ORW_FORMAT("%s/%s", cache->folder, file->d_name));
    closedir(folder);
    return status;
}

void orw_score_cache_discard(orw_score_cache *cache) {
    unlink(cache->file);
    rmdir(cache->folder);
}

static orw_status append_line(const orw_score_cache *self, const char *text, bool durable) {
    ORW_CALL(orw_make_directories(self->folder));
    FILE *file = fopen(self->file, "ae");
    const bool written = file && fprintf(file, "%016" PRIx64 "%s", add_text(0, text), text) > 0 && fflush(file) == 0 &&
                         (!durable || fsync(fileno(file)) == 0);
    if (file && fclose(file) == 0 && written) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: cannot be written: %s", self->file, strerror(errno));
}

static orw_status append(const orw_score_cache *self, entry added, const float *sample, bool durable) {
    enum { FIELD = 32 }; /* characters */
    ORW_LOCAL(orw_free) char *text = malloc((self->size + 5) * FIELD);
    if (!text) return orw_error(ORW_ERR_SYSTEM, "no memory for a score");
    char *end = text + snprintf(text, FIELD, "\t%016" PRIx64, added.digest);
    end += snprintf(end, FIELD, "\t%.16e", added.score);
    for (size_t k = 0; k < self->size; k++) end += snprintf(end, FIELD, "\t%.9g", (double)sample[k]);
    if (!added.answered) end += snprintf(end, (size_t)2 * FIELD, "%s%.17g", timeout_mark, added.exceeded);
    snprintf(end, FIELD, "\n");
    return append_line(self, text, durable);
}

orw_status orw_score_cache_score(orw_score_cache *cache, uint64_t key, const orw_reward *reward, orw_tape *tape,
                                 const orw_scored *samples, double *scores) {
    const double slow = 0.1; /* seconds of a call that is worth waiting for the disk */
    const orw_worker *worker = orw_worker_of(reward);
    for (int i = 0; i < samples->count; i++) {
        const orw_scored one = {1, samples->first + i, samples->x + (size_t)i * cache->size, NULL};
        entry wanted = entry_of(cache, key, one.x);
        entry *const *known = tfind(&wanted, &cache->tree, compare_entries);
        if (known && worker && !(*known)->answered && !(*known)->told && (*known)->exceeded < worker->timeout)
            known = NULL;
        if (!known) {
            const double began = orw_seconds();
            ORW_CALL(orw_reward_score(reward, tape, &one, &wanted.score));
            wanted.answered = !worker || !worker->late;
            wanted.exceeded = wanted.answered ? 0 : worker->timeout;
            ORW_CALL(append(cache, wanted, one.x, orw_seconds() - began > slow));
            ORW_CALL(insert(&cache->tree, wanted));
        }
        scores[i] = known ? (*known)->score : wanted.score;
    }
    return ORW_OK;
}
