/* cache.c - scores in a search tree, and in text files. A line has a checksum of its rest, a digest of reward and
 * design, the score, and the design's numbers, which are there for people. If the call ran out of time, the word
 * "timeout" and the limit follow. Version 0.4.0 also wrote lines that end with the word "call". */
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "inside.h"
#include "reward/worker.h"

typedef struct {
    uint64_t digest;
    double score;
    double exceeded; /* the longest time limit that a call has exceeded; 0: none has */
    bool answered;   /* a call has not, so the score is final */
    bool told;       /* the score is another rank's, under the present limit */
} entry;

static const char timeout_mark[] = "\ttimeout ";

#define FOLDER(self) ORW_FORMAT("%s/scores", (self)->folder)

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

static entry entry_of(const orw_scores *self, uint64_t key, const float *design) {
    return (entry){.digest = orw_digest(design, self->budget.size * sizeof *design, key), .score = NAN};
}

orw_status orw_cache_put(orw_scores *self, uint64_t key, const float *design, double score) {
    return insert(&self->cache, (entry){.digest = entry_of(self, key, design).digest, .score = score, .told = true});
}

double orw_scores_exceeded(const orw_rewards *rewards, const float *design) {
    const orw_scores *self = rewards->scores;
    double exceeded = 0;
    for (int p = 0; p < rewards->trained; p++) {
        const entry wanted = entry_of(self, rewards->part[p].key, design);
        entry *const *known = tfind(&wanted, &self->cache, compare_entries);
        if (known && (*known)->answered && !isfinite((*known)->score)) return 0;
        if (known) exceeded = fmax(exceeded, (*known)->exceeded);
    }
    return exceeded;
}

/* ---------------------------------------------------------------- files ----------------------------------------- */

static orw_status read_file(const char *path, orw_status (*take)(void *, const orw_cache_line *), void *context) {
    ORW_LOCAL(orw_free) char *line = NULL;
    size_t capacity = 0;
    orw_status status = ORW_OK;
    FILE *file = orw_open_plain(path);
    if (!file) return ORW_ERR_INPUT;
    for (bool first = true; status == ORW_OK && getline(&line, &capacity, file) > 0;) {
        char *rest;
        const uint64_t checksum = strtoull(line, &rest, 16);
        if (checksum != orw_digest(rest, strlen(rest), 0)) continue;
        const uint64_t digest = strtoull(rest, &rest, 16);
        status = take(context, &(orw_cache_line){path, first, strcmp(rest, "\tcall\n") == 0, digest, rest});
        first = false;
    }
    if (ferror(file)) status = orw_error(ORW_ERR_SYSTEM, "%s: cannot be read: %s", path, strerror(errno));
    fclose(file);
    return status;
}

orw_status orw_cache_read(const orw_scores *self, orw_status (*take)(void *, const orw_cache_line *), void *context) {
    ORW_LOCAL(orw_free) struct dirent **files = NULL;
    orw_status status = ORW_OK;
    const char *folder = FOLDER(self);
    const int count = scandir(folder, &files, NULL, alphasort);
    if (count < 0 && errno != ENOENT)
        return orw_error(ORW_ERR_INPUT, "%s: %s, expected a folder of scores", folder, strerror(errno));
    for (int i = 0; i < count; i++) {
        if (status == ORW_OK && *files[i]->d_name != '.')
            status = read_file(ORW_FORMAT("%s/%s", folder, files[i]->d_name), take, context);
        free(files[i]);
    }
    return status;
}

/* Up to version 0.5.0 a score was a float32, written with at most nine digits. */
static double migrate_score(const char *text) {
    char *end;
    const double score = strtod(text, &end);
    return end - text < (ptrdiff_t)sizeof "\t-1.23456789e-38" ? strtof(text, NULL) : score;
}

static orw_status load_line(void *tree, const orw_cache_line *line) {
    const char *late = strstr(line->rest, timeout_mark);
    const double exceeded = late ? strtod(late + strlen(timeout_mark), NULL) : 0;
    return line->is_call ? ORW_OK
                         : insert(tree, (entry){line->digest, migrate_score(line->rest), exceeded, !late, false});
}

orw_status orw_scores_reload(orw_scores *self) {
    return orw_cache_read(self, load_line, &self->cache);
}

orw_status orw_cache_open(orw_scores *self) {
    uint64_t name;
    if (getentropy(&name, sizeof name) != 0)
        return orw_error(ORW_ERR_SYSTEM, "%s: cannot keep scores: %s", FOLDER(self), strerror(errno));
    orw_format(self->own_file, "%s/%016" PRIx64 ".tsv", FOLDER(self), name);
    return self->read_only ? ORW_OK : orw_scores_reload(self);
}

void orw_cache_discard(orw_scores *self) {
    unlink(self->own_file);
    rmdir(FOLDER(self));
}

static orw_status append_line(const orw_scores *self, const char *text, bool durable) {
    ORW_CALL(orw_make_directories(FOLDER(self)));
    FILE *file = fopen(self->own_file, "ae");
    const bool written = file && fprintf(file, "%016" PRIx64 "%s", orw_digest(text, strlen(text), 0), text) > 0 &&
                         fflush(file) == 0 && (!durable || fsync(fileno(file)) == 0);
    if (file && fclose(file) == 0 && written) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "%s: cannot be written: %s", self->own_file, strerror(errno));
}

static orw_status append(const orw_scores *self, entry added, const float *design, bool durable) {
    enum { WIDTH = 32 }; /* characters */
    ORW_LOCAL(orw_free) char *text = malloc((self->budget.size + 5) * WIDTH);
    if (!text) return orw_error(ORW_ERR_SYSTEM, "no memory for a score");
    char *end = text + snprintf(text, WIDTH, "\t%016" PRIx64, added.digest);
    end += snprintf(end, WIDTH, "\t%.16e", added.score);
    for (size_t k = 0; k < self->budget.size; k++) end += snprintf(end, WIDTH, "\t%.9g", (double)design[k]);
    if (!added.answered) end += snprintf(end, (size_t)2 * WIDTH, "%s%.17g", timeout_mark, added.exceeded);
    snprintf(end, WIDTH, "\n");
    return append_line(self, text, durable);
}

orw_status orw_cache_score(orw_scores *self, uint64_t key, const orw_reward *reward, orw_tape *tape,
                           const orw_scored *samples, double *scores) {
    const double slow = 0.1; /* seconds of a call that is worth waiting for the disk */
    const orw_worker *worker = orw_worker_of(reward);
    for (int i = 0; i < samples->count; i++) {
        const orw_scored one = {1, samples->first + i, samples->x + (size_t)i * self->budget.size, NULL};
        entry wanted = entry_of(self, key, one.x);
        entry *const *known = tfind(&wanted, &self->cache, compare_entries);
        if (known && worker && !(*known)->answered && !(*known)->told && (*known)->exceeded < worker->timeout)
            known = NULL;
        if (!known) {
            const double began = orw_seconds();
            ORW_CALL(orw_reward_score(reward, tape, &one, &wanted.score));
            wanted.answered = !worker || !worker->late;
            wanted.exceeded = wanted.answered ? 0 : worker->timeout;
            ORW_CALL(append(self, wanted, one.x, orw_seconds() - began > slow));
            ORW_CALL(insert(&self->cache, wanted));
        }
        scores[i] = known ? (*known)->score : wanted.score;
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- a batch on many ranks ------------------------- */

static int first_equal(const float *designs, size_t size, int i) {
    int first = 0;
    while (memcmp(designs + (size_t)first * size, designs + (size_t)i * size, size * sizeof *designs) != 0) first++;
    return first;
}

orw_status orw_scores_get(const orw_rewards *rewards, int parts, orw_tape *tape, const float *designs, int i,
                          double *each) {
    const size_t size = rewards->scores->budget.size;
    const orw_scored design = {1, i, designs + (size_t)i * size, NULL};
    bool wanted = first_equal(designs, size, i) == i;
    for (size_t k = 0; k < size; k++) wanted = wanted && isfinite(design.x[k]);
    for (int p = 0; p < parts; p++) {
        const orw_reward_part *part = &rewards->part[p];
        double score = NAN;
        if (wanted) ORW_CALL(orw_cache_score(rewards->scores, part->key, part->reward, tape, &design, &score));
        each[i * parts + p] = score;
    }
    return ORW_OK;
}

orw_status orw_scores_put(const orw_rewards *rewards, int parts, const float *designs, int count, double *each) {
    const size_t size = rewards->scores->budget.size;
    for (int i = 0; i < count; i++) {
        const int first = first_equal(designs, size, i);
        for (int p = 0; p < parts; p++) {
            const double score = each[i * parts + p] = each[first * parts + p];
            ORW_CALL(orw_cache_put(rewards->scores, rewards->part[p].key, designs + (size_t)i * size, score));
        }
    }
    return ORW_OK;
}

orw_status orw_scores_get_trial(orw_scores *self, const orw_reward *reward, const char *argument,
                                const orw_scored *samples, double *values) {
    if (!orw_scores_budget(self)) return orw_reward_score(reward, NULL, samples, values);
    orw_reward adopted = *reward;
    orw_score_list *tried = &self->budget.tried;
    if (tried->count < samples->first + samples->count) tried->count = (int)samples->first + samples->count;
    return orw_cache_score(self, orw_scores_adopt(self, argument, &adopted), reward, NULL, samples, values);
}
