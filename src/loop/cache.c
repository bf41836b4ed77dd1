/* cache.c - samples.cache: runs of one seed draw the same samples for as long as they draw from the reference. A round
 * of those is kept in a folder named by all that decides it, so a run has the same bits with and without the cache. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "finetune.h"
#include "orw/local.h"

enum { ROWS = ORW_ROW_BROKEN - ORW_ROW_EVALUATIONS + 1 }; /* of the ledger, which drawing fills */

/* Of a line of the run's identity. What is not known to come after the drawing counts: it only costs a hit. */
static bool decides_samples(const orw_config *config, const char *line) {
    static const char *const later[] = {"reward", "clip.", "even_digit.", "python.", "dino", "evaluate."};
    const orw_option *option = orw_config_option(config, ORW_FORMAT("%.*s", (int)strcspn(line, " \n"), line));
    for (size_t i = 0; i < sizeof later / sizeof *later; i++)
        if (strncmp(line, later[i], strlen(later[i])) == 0) return false;
    return !option || orw_option_decides(option, ORW_STAGE_EVALUATE);
}

/* Caller frees; NULL: no memory. */
static char *identity_of(const orw_sample_set *set) {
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
        if (decides_samples(place->config, line)) fprintf(out, "%.*s\n", length, line);
        line += length + (line[length] != '\0');
    }
    fprintf(out, "sources = %s\nseed = %" PRIu64 "\nround = %d\nbatch = %d\npiece = %d\nclamp = %d\n",
            sources ? sources : "unknown", setup->seed, set->batch->round, set->batch->plan.batch, set->pace->piece,
            orw_config_bool(place->config, "finetune.clamp"));
    fprintf(out, "policy = %016" PRIx64 "\n",
            orw_digest(set->policy->values, orw_network_size(setup->network) * sizeof(float), 0));
    if (conditions->count)
        fprintf(out, "conditions = %016" PRIx64 "\n",
                orw_digest(conditions->values, (size_t)conditions->count * (size_t)conditions->width * sizeof(int), 0));
    if (fclose(out) == 0) return text;
    free(text);
    return NULL;
}

/* The round as a checkpoint of these two arrays, and its folder. */
static orw_status list(const orw_sample_set *set, float *ledger, float *samples, orw_checkpoint **checkpoint,
                       char folder[ORW_PATH]) {
    const orw_place *place = set->setup->place;
    const char *cache = orw_config_raw(place->config, "samples.cache");
    const size_t count = (size_t)set->batch->plan.batch;
    ORW_LOCAL(orw_free) char *identity = identity_of(set);
    if (!identity) return orw_error(ORW_ERR_SYSTEM, "no memory for an identity");
    if (snprintf(folder, ORW_PATH, "%s%s%s/%016" PRIx64, *cache == '/' ? "" : place->directory,
                 *cache == '/' ? "" : "/../../", cache, orw_digest(identity, strlen(identity), 0)) >= ORW_PATH)
        return orw_error(ORW_ERR_INPUT, "the name is too long");
    ORW_CALL(orw_checkpoint_create(checkpoint));
    ORW_CALL(orw_checkpoint_add_identity(*checkpoint, "identity", identity));
    ORW_CALL(orw_checkpoint_add_floats(*checkpoint, "ledger", ledger, ROWS * count));
    return orw_checkpoint_add_floats(*checkpoint, "samples", samples, count * set->batch->D);
}

/* Rank 0. The set may hold pieces of an interrupted round, which a damaged file must not overwrite. */
static orw_status read_round(orw_sample_set *set, bool *found) {
    const size_t count = (size_t)set->batch->plan.batch, numbers = count * set->batch->D;
    char folder[ORW_PATH];
    ORW_LOCAL(orw_checkpoint_destroy) orw_checkpoint *checkpoint = NULL;
    ORW_LOCAL(orw_free) float *samples = malloc((numbers + ROWS * count) * sizeof *samples);
    if (!samples) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu samples", count);
    ORW_CALL(list(set, samples + numbers, samples, &checkpoint, folder));
    ORW_CALL(orw_checkpoint_load(checkpoint, folder, found));
    if (!*found) return ORW_OK;
    memcpy(orw_pool_rows(set->x1), samples, numbers * sizeof *samples);
    memcpy(orw_ledger_row(set, ORW_ROW_EVALUATIONS), samples + numbers, ROWS * count * sizeof *samples);
    for (size_t i = 0; i < count; i++) orw_ledger_row(set, ORW_ROW_DRAWN)[i] = 1;
    return ORW_OK;
}

/* Rank 0. Other processes may write the same round at the same time, so each has a folder of its own. */
static orw_status write_round(const orw_sample_set *set) {
    char folder[ORW_PATH], own[ORW_PATH + 16], written[ORW_PATH + 64], path[ORW_PATH + 64];
    ORW_LOCAL(orw_checkpoint_destroy) orw_checkpoint *checkpoint = NULL;
    ORW_CALL(list(set, orw_ledger_row(set, ORW_ROW_EVALUATIONS), orw_pool_rows(set->x1), &checkpoint, folder));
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

bool orw_cache_applies(const orw_sample_set *set) {
    if (set->steps || !orw_asks_for(set->setup->place->config, "samples.cache")) return false;
    return orw_samples_done(set, ORW_ROW_DRAWN) < set->batch->plan.batch;
}

orw_status orw_cache_load(orw_sample_set *set, bool *found) {
    const orw_place *place = set->setup->place;
    *found = false;
    if (orw_comm_rank(place->comm) == 0 && read_round(set, found) != ORW_OK) {
        orw_warn("samples.cache: %s is drawn again: %s", set->pace->stage, orw_error_text());
        *found = false;
    }
    ORW_CALL(orw_comm_broadcast(place->comm, found, sizeof *found));
    if (!*found) return ORW_OK;
    orw_log("%s: %s takes its samples from samples.cache", place->directory, set->pace->stage);
    ORW_CALL(orw_comm_broadcast(place->comm, set->ledger, set->ledger_size * sizeof *set->ledger));
    return orw_pool_broadcast(set->x1);
}

void orw_cache_save(const orw_sample_set *set) {
    if (orw_comm_rank(set->pace->comm) == 0 && write_round(set) != ORW_OK)
        orw_warn("samples.cache: %s is not kept: %s", set->pace->stage, orw_error_text());
}
