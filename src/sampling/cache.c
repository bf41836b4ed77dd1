/* cache.c - samples.cache: runs of one seed draw the same samples for as long as they draw from the reference. A round
 * of those is kept in a folder named by all that decides it, and its scores in another, so a run has the same bits
 * with and without the cache. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/local.h"
#include "samples.h"

enum { ROWS = ORW_ROW_BROKEN - ORW_ROW_EVALUATIONS + 1 }; /* of the results, which drawing fills */

static const char *const names[] = {[ORW_CACHE_SAMPLES] = "samples", [ORW_CACHE_SCORES] = "scores"};

static bool begins_with_any(const char *line, const char *const *prefixes) {
    for (; *prefixes; prefixes++)
        if (strncmp(line, *prefixes, strlen(*prefixes)) == 0) return true;
    return false;
}

/* Of a line of the run's identity. What is not known to come later counts: it only costs a hit. */
static bool decides(const orw_config *config, const char *line, orw_cache_entry entry) {
    static const char *const scoring[] = {"reward", "clip.", "even_digit.", NULL};
    static const char *const later[] = {"python.", "dino", "evaluate.", NULL};
    const orw_option *option = orw_config_option(config, ORW_FORMAT("%.*s", (int)strcspn(line, " \n"), line));
    if (begins_with_any(line, scoring)) return entry == ORW_CACHE_SCORES;
    return !begins_with_any(line, later) && (!option || orw_option_decides(option, ORW_STAGE_EVALUATE));
}

/* The samples themselves count, since another type of CPU may have drawn them again. Names of classes serve as
 * captions, and a model's digest does not cover them. */
static void describe_scoring(const orw_sample_set *set, FILE *out) {
    const orw_dictionary *about = set->setup->place->about;
    const char *classes = about ? orw_dictionary_get(about, "data.classes") : NULL;
    const size_t bytes = (size_t)set->batch->plan.batch * set->batch->D * sizeof(float);
    fprintf(out, "samples = %016" PRIx64 "\nprompts = %d\n", orw_digest(orw_pool_rows(set->x1), bytes, 0),
            set->prompts);
    if (classes) fprintf(out, "classes = %016" PRIx64 "\n", orw_digest(classes, strlen(classes), 0));
    for (int p = 0; p < set->batch->parts; p++) {
        const orw_reward *reward = set->setup->rewards->part[p].reward;
        fprintf(out, "part %d = %s %s\n", p, reward->name, reward->identity);
    }
}

/* Caller frees; NULL: no memory. */
static char *identity_of(const orw_sample_set *set, orw_cache_entry entry) {
    const orw_finetune_setup *setup = set->setup;
    const orw_place *place = setup->place;
    const orw_conditions *conditions = &setup->conditions;
    const char *sources = place->about ? orw_dictionary_get(place->about, "sources") : NULL;
    char *text = NULL;
    size_t size;
    FILE *out = open_memstream(&text, &size);
    if (!out) return NULL;
    for (const char *line = place->identity; *line;) {
        const int length = (int)strcspn(line, "\n");
        if (decides(place->config, line, entry)) fprintf(out, "%.*s\n", length, line);
        line += length + (line[length] != '\0');
    }
    fprintf(out, "sources = %s\nseed = %" PRIu64 "\nround = %d\nbatch = %d\npiece = %d\nclamp = %d\n",
            sources ? sources : "unknown", setup->seed, set->batch->round, set->batch->plan.batch, set->settings->piece,
            set->settings->clamp);
    fprintf(out, "steps = %d\n", set->settings->solver_steps);
    fprintf(out, "policy = %016" PRIx64 "\n",
            orw_digest(set->policy->values, orw_network_size(setup->network) * sizeof(float), 0));
    if (conditions->count)
        fprintf(out, "conditions = %016" PRIx64 "\n",
                orw_digest(conditions->values, (size_t)conditions->count * (size_t)conditions->width * sizeof(int), 0));
    if (entry == ORW_CACHE_SCORES) describe_scoring(set, out);
    if (fclose(out) == 0) return text;
    free(text);
    return NULL;
}

/* Where an entry lies in the set. */
typedef struct extent {
    float *done, *results; /* in the set: rows of `done`, and their results right behind them */
    size_t result_count, sample_floats;
} extent;

static extent extent_of(const orw_sample_set *set, orw_cache_entry entry) {
    const size_t count = (size_t)set->batch->plan.batch;
    if (entry == ORW_CACHE_SAMPLES)
        return (extent){orw_result_row(set, ORW_ROW_DRAWN), orw_result_row(set, ORW_ROW_EVALUATIONS), ROWS * count,
                        count * set->batch->D};
    return (extent){orw_result_row(set, ORW_ROW_SCORED), (void *)orw_sample_scores(set),
                    2 * orw_sample_score_count(set), 0};
}

/* The entry as a checkpoint of these two arrays, and its folder. */
static orw_status list(const orw_sample_set *set, orw_cache_entry entry, float *results, float *samples,
                       orw_checkpoint **checkpoint, char folder[ORW_PATH]) {
    const orw_place *place = set->setup->place;
    const char *cache = set->settings->cache;
    const extent at = extent_of(set, entry);
    ORW_LOCAL(orw_free) char *identity = identity_of(set, entry);
    if (!identity) return orw_error(ORW_ERR_SYSTEM, "no memory for an identity");
    if (snprintf(folder, ORW_PATH, "%s%s%s/%016" PRIx64, *cache == '/' ? "" : place->directory,
                 *cache == '/' ? "" : "/../../", cache, orw_digest(identity, strlen(identity), 0)) >= ORW_PATH)
        return orw_error(ORW_ERR_INPUT, "the name is too long");
    ORW_CALL(orw_checkpoint_create(checkpoint));
    ORW_CALL(orw_checkpoint_add_identity(*checkpoint, "identity", identity));
    ORW_CALL(orw_checkpoint_add_floats(*checkpoint, "ledger", results, at.result_count));
    return at.sample_floats ? orw_checkpoint_add_floats(*checkpoint, "samples", samples, at.sample_floats) : ORW_OK;
}

/* Rank 0. The set may hold pieces of an interrupted round, which a damaged file must not overwrite. */
static orw_status read_entry(orw_sample_set *set, orw_cache_entry entry, bool *found) {
    const extent at = extent_of(set, entry);
    char folder[ORW_PATH];
    ORW_LOCAL(orw_checkpoint_destroy) orw_checkpoint *checkpoint = NULL;
    ORW_LOCAL(orw_free) float *values = malloc((at.sample_floats + at.result_count) * sizeof *values);
    if (!values) return orw_error(ORW_ERR_SYSTEM, "no memory for %d %s", set->batch->plan.batch, names[entry]);
    ORW_CALL(list(set, entry, values + at.sample_floats, values, &checkpoint, folder));
    ORW_CALL(orw_checkpoint_load(checkpoint, folder, found));
    if (!*found) return ORW_OK;
    memcpy(orw_pool_rows(set->x1), values, at.sample_floats * sizeof *values);
    memcpy(at.results, values + at.sample_floats, at.result_count * sizeof *values);
    for (float *done = at.done; done < at.results; done++) *done = 1;
    return ORW_OK;
}

/* Rank 0. Other processes may write the same round at the same time, so each has a folder of its own. */
static orw_status write_entry(const orw_sample_set *set, orw_cache_entry entry) {
    char folder[ORW_PATH], own[ORW_PATH + 16], written[ORW_PATH + 64], path[ORW_PATH + 64];
    ORW_LOCAL(orw_checkpoint_destroy) orw_checkpoint *checkpoint = NULL;
    ORW_CALL(list(set, entry, extent_of(set, entry).results, orw_pool_rows(set->x1), &checkpoint, folder));
    ORW_CALL(orw_make_directories(folder));
    snprintf(own, sizeof own, "%s/XXXXXX", folder);
    if (!mkdtemp(own)) return orw_error(ORW_ERR_SYSTEM, "%s: %s", folder, strerror(errno));
    snprintf(written, sizeof written, "%s/" ORW_CHECKPOINT, own);
    snprintf(path, sizeof path, "%s/" ORW_CHECKPOINT, folder);
    orw_status status = orw_checkpoint_save(checkpoint, own);
    if (status == ORW_OK) status = orw_commit_file(written, path);
    unlink(written);
    rmdir(own);
    return status;
}

/* A user's reward may be random, or depend on files that no identity covers. */
static bool is_built_in(const orw_reward *reward) {
    const orw_reward *kind;
    for (int i = 0; (kind = orw_reward_kind(i)); i++)
        if (kind->score && kind->score == reward->score) return !kind->argument;
    return false;
}

static bool applies(const orw_sample_set *set, orw_cache_entry entry) {
    if (set->steps || !*set->settings->cache || set->policy->values != set->setup->reference) return false;
    for (int p = 0; p < set->batch->parts && entry == ORW_CACHE_SCORES; p++)
        if (!is_built_in(set->setup->rewards->part[p].reward)) return false;
    return orw_samples_done(set, entry == ORW_CACHE_SCORES ? ORW_ROW_SCORED : ORW_ROW_DRAWN) < set->batch->plan.batch;
}

static orw_status load(orw_sample_set *set, orw_cache_entry entry, bool *found) {
    const orw_place *place = set->setup->place;
    const extent at = extent_of(set, entry);
    *found = false;
    if (orw_comm_rank(place->comm) == 0 && read_entry(set, entry, found) != ORW_OK) {
        orw_warn("samples.cache: %s is %s again: %s", set->runner->stage,
                 entry == ORW_CACHE_SCORES ? "scored" : "drawn", orw_error_text());
        *found = false;
    }
    ORW_CALL(orw_comm_broadcast(place->comm, found, sizeof *found));
    if (!*found) return ORW_OK;
    orw_log("%s: %s takes its %s from samples.cache", place->directory, set->runner->stage, names[entry]);
    const size_t floats = (size_t)(at.results - at.done) + at.result_count;
    ORW_CALL(orw_comm_broadcast(place->comm, at.done, floats * sizeof *at.done));
    return at.sample_floats ? orw_pool_broadcast(set->x1) : ORW_OK;
}

static void save(const orw_sample_set *set, orw_cache_entry entry) {
    if (set->blanked) return; /* these are no longer the samples that were scored */
    if (orw_comm_rank(set->runner->comm) == 0 && write_entry(set, entry) != ORW_OK)
        orw_warn("samples.cache: %s is not kept: %s", set->runner->stage, orw_error_text());
}

orw_status orw_through_cache(orw_sample_set *set, orw_cache_entry entry, orw_status (*step)(void *context),
                             void *context) {
    const bool cached = applies(set, entry);
    bool found = false;
    if (cached) ORW_CALL(load(set, entry, &found));
    ORW_CALL(step(context));
    if (cached && !found) save(set, entry);
    return ORW_OK;
}
