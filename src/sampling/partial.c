/* partial.c - the finished pieces of a round or an evaluation, as a checkpoint of their own beside the run's. They are
 * a function of the policy and the settings, so a run that finds none, or those of others, computes them again. */
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/local.h"
#include "samples.h"

#define FOLDER "partial"

static orw_status identify(const orw_sample_set *set, orw_checkpoint *checkpoint) {
    const orw_place *place = set->setup->place;
    const orw_field *policy = set->policy;
    const char *sources = place->about ? orw_dictionary_get(place->about, "sources") : NULL;
    char *text = NULL;
    if (asprintf(&text, "%ssources = %s\npurpose = %d\nround = %d\npiece = %d\npolicy = %016" PRIx64 "\n",
                 place->identity, sources ? sources : "unknown", (int)set->purpose, set->batch->round,
                 set->settings->piece,
                 orw_digest(policy->values, orw_network_size(policy->network) * sizeof(float), 0)) < 0)
        return orw_error(ORW_ERR_SYSTEM, "no memory for an identity");
    const orw_status status = orw_checkpoint_add_identity(checkpoint, "identity", text);
    free(text);
    return status;
}

/* Rank 0. */
static orw_status list(const orw_sample_set *set, orw_checkpoint **checkpoint) {
    const size_t count = (size_t)set->batch->plan.batch;
    ORW_CALL(orw_checkpoint_create(checkpoint));
    ORW_CALL(identify(set, *checkpoint));
    ORW_CALL(orw_checkpoint_add_floats(*checkpoint, "ledger", set->results, set->results_size));
    ORW_CALL(orw_checkpoint_add_floats(*checkpoint, "samples", orw_pool_rows(set->x1), count * set->batch->D));
    if (!set->rollouts) return ORW_OK;
    return orw_checkpoint_add_floats(*checkpoint, "rollouts", orw_pool_rows(set->rollouts),
                                     count * orw_rollout_width(set));
}

static orw_status write_file(const orw_sample_set *set) {
    ORW_LOCAL(orw_checkpoint_destroy) orw_checkpoint *checkpoint = NULL;
    char folder[ORW_PATH], previous[ORW_PATH];
    ORW_CALL(orw_place_path(set->setup->place, FOLDER, folder, sizeof folder));
    ORW_CALL(orw_place_path(set->setup->place, FOLDER "/" ORW_CHECKPOINT_PREVIOUS, previous, sizeof previous));
    ORW_CALL(list(set, &checkpoint));
    ORW_CALL(orw_make_directories(folder));
    ORW_CALL(orw_checkpoint_save(checkpoint, folder));
    unlink(previous);
    return ORW_OK;
}

orw_status orw_partial_save(orw_sample_set *set) {
    const orw_comm *comm = set->runner->comm;
    ORW_CALL(orw_merge(comm, set->results_size, set->results));
    ORW_CALL(orw_gather_filled(set, set->x1));
    if (set->rollouts) ORW_CALL(orw_gather_filled(set, set->rollouts));
    return orw_comm_agree(comm, orw_comm_rank(comm) == 0 ? write_file(set) : ORW_OK);
}

static bool read_file(const orw_sample_set *set) {
    ORW_LOCAL(orw_checkpoint_destroy) orw_checkpoint *checkpoint = NULL;
    char folder[ORW_PATH];
    bool found = false;
    return orw_place_path(set->setup->place, FOLDER, folder, sizeof folder) == ORW_OK &&
           list(set, &checkpoint) == ORW_OK && orw_checkpoint_load(checkpoint, folder, &found) == ORW_OK && found;
}

orw_status orw_partial_load(orw_sample_set *set) {
    const orw_place *place = set->setup->place;
    const bool reads = orw_comm_rank(place->comm) == 0;
    char path[ORW_PATH];
    bool found = reads && orw_place_path(place, FOLDER, path, sizeof path) == ORW_OK && access(path, F_OK) == 0;
    ORW_CALL(orw_comm_broadcast(place->comm, &found, sizeof found));
    if (!found) return ORW_OK;
    found = reads && read_file(set);
    ORW_CALL(orw_comm_broadcast(place->comm, &found, sizeof found));
    if (!found) {
        orw_sample_set_begin(set, set->policy, set->purpose, set->batch->round); /* it may have been read in part */
        return ORW_OK;
    }
    ORW_CALL(orw_comm_broadcast(place->comm, set->results, set->results_size * sizeof *set->results));
    ORW_CALL(orw_pool_broadcast(set->x1));
    if (set->rollouts) ORW_CALL(orw_pool_broadcast(set->rollouts));
    set->blanked = orw_samples_done(set, ORW_ROW_SCORED) == set->batch->plan.batch;
    orw_log("%s: %s goes on with %d of %d samples drawn, %d scored", place->directory, set->runner->stage,
            orw_samples_done(set, ORW_ROW_DRAWN), set->batch->plan.batch, orw_samples_done(set, ORW_ROW_SCORED));
    return ORW_OK;
}

void orw_partial_remove(const orw_place *place) {
    char folder[ORW_PATH];
    if (orw_comm_rank(place->comm) != 0 || orw_place_path(place, FOLDER, folder, sizeof folder) != ORW_OK) return;
    orw_place_remove_checkpoints(&(orw_place){.comm = place->comm, .directory = folder});
    rmdir(folder);
}
