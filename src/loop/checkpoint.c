/* checkpoint.c - what a run's checkpoints hold, how they are written, and how the run goes on from one. */
#include <limits.h>
#include <string.h>

#include "model/diffusion.h"
#include "steps.h"

/* ---------------------------------------------------------------- earlier versions -------------------------------- */

/* The run starts with these pieces as a new one has them. */
static void migrate_missing_pieces(orw_checkpoint *checkpoint) {
    static const char *const pieces[] = {"baseline", "baseline_best", "sums", "in_pieces"};
    for (size_t i = 0; i < sizeof pieces / sizeof *pieces; i++) orw_checkpoint_may_lack(checkpoint, pieces[i]);
}

/* Up to version 0.2.0 a piece was a whole shard. A run that began so keeps its bits. */
static void migrate_whole_shards(int64_t in_pieces, orw_sampling_settings *settings) {
    if (!in_pieces && !settings->piece) settings->piece = INT_MAX;
}

void orw_migrate_piece(const orw_place *place, orw_sampling_settings *settings) {
    char path[ORW_PATH];
    int64_t in_pieces = 0;
    if (orw_place_path(place, ORW_CHECKPOINT, path, sizeof path) == ORW_OK && orw_file_exists(path) &&
        orw_checkpoint_integer(path, "in_pieces", &in_pieces) == ORW_OK)
        migrate_whole_shards(in_pieces, settings);
}

/* ---------------------------------------------------------------- resuming ---------------------------------------- */

static orw_status add_arrays(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    ORW_CALL(orw_work_open(setup->place, "round", &state->round, state->settings.open_ended ? INT_MAX : state->rounds,
                           &state->work));
    orw_checkpoint *checkpoint = state->work.checkpoint;
    state->work.keep = state->settings.checkpoint_keep;
    ORW_CALL(orw_trainer_save_weights_in(&state->trainer, checkpoint));
    ORW_CALL(orw_checkpoint_add_replica(checkpoint, "behaviour", state->trainer.partition, &state->behaviour.weights));
    /* A diffusion model is read from a file at every start. Other references may be computed, as adapters are, and
     * ranks that share one all read the bytes into it that it has already. */
    ORW_CALL((orw_network_is_diffusion(setup->network) ? orw_checkpoint_add_known : orw_checkpoint_add_floats)(
        checkpoint, "reference", setup->reference, orw_network_size(setup->network)));
    ORW_CALL(orw_trainer_save_optimiser_in(&state->trainer, checkpoint));
    ORW_CALL(orw_checkpoint_add_integers(checkpoint, "round", &state->round, 1));
    ORW_CALL(orw_checkpoint_add_integers(checkpoint, "evaluations", &state->evaluations, 1));
    ORW_CALL(orw_checkpoint_add_floats(checkpoint, "baseline", state->variate.state.moments,
                                       sizeof state->variate.state / sizeof(float)));
    ORW_CALL(
        orw_checkpoint_add_integers(checkpoint, "sums", &state->sums.updates, sizeof state->sums / sizeof(int64_t)));
    ORW_CALL(orw_checkpoint_add_integers(checkpoint, "in_pieces", &state->in_pieces, 1));
    ORW_CALL(orw_checkpoint_add_integers(checkpoint, "baseline_best", (void *)state->variate.best, 2));
    migrate_missing_pieces(checkpoint);
    if (!setup->method->columns) return ORW_OK;
    return orw_checkpoint_add_integers(checkpoint, "own_sums", (void *)state->own_sums, ORW_OWN_COLUMNS);
}

static orw_status add_tables(orw_finetune_state *state) {
    ORW_CALL(orw_finetune_open_tables(state));
    ORW_CALL(orw_replay_open(state));
    return state->source_table ? orw_checkpoint_add_table(state->work.checkpoint, state->source_table) : ORW_OK;
}

static orw_status load(orw_finetune_state *state) {
    state->evaluations = -1; /* every checkpoint has them */
    ORW_CALL(orw_work_load(&state->work));
    ORW_CALL(ORW_SOURCE_CALL(state, restore));
    state->resumes = state->evaluations >= 0;
    if (!state->resumes) state->evaluations = 0, state->in_pieces = 1;
    migrate_whole_shards(state->in_pieces, &state->settings.sampling);
    state->behaviour.moved = memcmp(state->behaviour.field.values, state->setup->reference,
                                    orw_network_size(state->setup->network) * sizeof(float)) != 0;
    if (state->sums.updates == 0) return ORW_OK;
    if (state->round != state->rounds && state->sums.updates < state->settings.updates_per_round) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "%s: was interrupted after %lld updates of round %lld, expected finetune.rounds and "
                     "finetune.updates_per_round to reach beyond them",
                     state->setup->place->directory, (long long)state->sums.updates, (long long)state->round + 1);
}

static void warn_of_rate(const orw_finetune_state *state) {
    const orw_place *place = state->setup->place;
    if (state->settings.call_limit) return; /* its length is not fixed anyway */
    if (state->settings.decay_rounds && state->round >= orw_cosine_rounds(state)) return;
    if (place->extend && *orw_checkpoint_changes(state->work.checkpoint) && state->optimiser->decay)
        orw_warn(
            "%s: its learning rate had fallen by round %lld and rises again (finetune.final_share): this is not the "
            "run of %d rounds that begins at the start",
            place->directory, (long long)state->round, state->rounds);
}

/* An end that is none any more, with more rounds, was evaluated out of turn; one that was none before was not evaluated
 * as an end. */
static void forget_end(orw_finetune_state *state) {
    const bool in_turn = state->round % state->settings.evaluate.every == 0;
    if (in_turn && state->round < state->rounds) return;
    state->evaluation->rows -= orw_finetune_is_evaluated(state);
}

orw_status orw_finetune_restore(orw_finetune_state *state) {
    char samples[ORW_PATH];
    ORW_CALL(orw_comm_agree(state->comm, add_arrays(state)));
    ORW_CALL(ORW_SOURCE_CALL(state, open));
    ORW_CALL(orw_comm_agree(state->comm, add_tables(state)));
    ORW_CALL(orw_place_path(state->setup->place, "samples", samples, sizeof samples));
    ORW_CALL(load(state));
    warn_of_rate(state);
    forget_end(state);
    ORW_CALL(orw_work_begin(&state->work));
    return orw_comm_agree(state->comm, orw_comm_rank(state->comm) == 0 ? orw_make_directories(samples) : ORW_OK);
}

orw_status orw_finetune_resume_samples(orw_finetune_state *state, orw_sample_set *set) {
    const bool first = state->resumes;
    state->at_work = set;
    state->resumes = false;
    return first ? orw_partial_load(set) : ORW_OK;
}

/* ---------------------------------------------------------------- writing ----------------------------------------- */

orw_status orw_finetune_checkpoint(void *context, bool stop) {
    orw_finetune_state *state = context;
    const double began = orw_seconds();
    if (state->at_work)
        ORW_CALL(orw_partial_save(state->at_work));
    else
        orw_partial_remove(state->setup->place);
    if (stop && state->source->finish && state->source->finish(state, false) != ORW_OK)
        orw_warn("%s", orw_error_text());
    if (stop) return orw_work_stop(&state->work);
    ORW_CALL(orw_work_save(&state->work));
    state->runner.saved = orw_seconds();
    state->phase[ORW_PHASE_WRITE] += state->runner.saved - began;
    state->phase_started += state->runner.saved - began;
    return ORW_OK;
}

/* A reward that fails may have given wrong scores before. Samples that were left out are zeros by now, and cannot be
 * scored again. */
orw_status orw_finetune_save_on_failure(orw_finetune_state *state, orw_status why) {
    char reason[1024];
    if (why == ORW_STOPPED) return why;
    snprintf(reason, sizeof reason, "%s", orw_error_text());
    if (state->at_work && state->at_work->blanked) state->at_work = NULL;
    if (state->at_work) orw_forget_scores(state->at_work);
    if (orw_finetune_checkpoint(state, false) != ORW_OK && state->at_work) { /* the disk may have room for less */
        state->at_work = NULL;
        orw_finetune_checkpoint(state, false); /* where that fails, too, the last checkpoint is there */
    }
    return orw_error(why, "%s", reason);
}
