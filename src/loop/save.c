/* save.c - a run's checkpoints: between rounds, within one, at a signal, and after a failure of its reward; and its
 * clock. */
#include "finetune.h"

void orw_finetune_clock(orw_finetune_state *state, int phase) {
    double now = orw_seconds();
    state->phase[phase] += now - state->phase_started;
    state->phase_started = now;
}

orw_status orw_finetune_resume_samples(orw_finetune_state *state, orw_sample_set *set) {
    const bool first = state->resumes;
    state->at_work = set;
    state->resumes = false;
    return first ? orw_partial_load(set) : ORW_OK;
}

orw_status orw_finetune_checkpoint(void *context, bool stop) {
    orw_finetune_state *state = context;
    const double began = orw_seconds();
    if (state->at_work)
        ORW_CALL(orw_partial_save(state->at_work));
    else
        orw_partial_remove(state->setup->place);
    if (stop && state->search && orw_search_save(state->search) != ORW_OK) orw_warn("%s", orw_error_text());
    if (stop) return orw_work_stop(&state->work);
    ORW_CALL(orw_work_save(&state->work));
    state->pace.saved = orw_seconds();
    state->phase[ORW_PHASE_WRITE] += state->pace.saved - began;
    state->phase_started += state->pace.saved - began;
    return ORW_OK;
}

orw_status orw_finetune_save(orw_finetune_state *state) {
    int every = orw_config_int(state->setup->place->config, "checkpoint.rounds");
    return state->round % every != 0 || state->round == state->rounds ? ORW_OK : orw_finetune_checkpoint(state, false);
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
