/* finetune.c - online reward-weighted fine-tuning (paper, Algorithm 1). Which method runs is the method's business: it
 * weighs the global batch and says which squared errors the weights multiply. */
#include <stdio.h>
#include <string.h>

#include "base/local.h"
#include "model/blend.h"
#include "model/diffusion.h"
#include "steps.h"

/* At fresh t and x0 each. */
static orw_status make_updates(orw_finetune_state *state) {
    const int first = (int)state->sums.updates, all = state->settings.updates_per_round;
    const double began = orw_seconds();
    ORW_CALL(orw_comm_agree(state->comm, orw_replay_add(state)));
    while (state->sums.updates < all) {
        ORW_CALL(orw_finetune_update(state));
        if (state->sums.updates == all) break;
        orw_runner_report_progress(&state->runner, "update", began, first, (int)state->sums.updates, all);
        ORW_CALL(orw_runner_pause(&state->runner));
    }
    return ORW_OK;
}

static orw_status one_round(orw_finetune_state *state) {
    ORW_CALL(orw_finetune_draw(state));    /* x1 ~ q_old */
    ORW_CALL(orw_finetune_score(state));   /* r(x1) */
    ORW_CALL(orw_finetune_weigh(state));   /* w = F(r) over the global batch */
    ORW_CALL(make_updates(state));         /* steps on w |v - u|^2 + alpha |v - v_ref|^2 */
    ORW_CALL(orw_finetune_refresh(state)); /* v_old <- v */
    return orw_finetune_record(state);
}

/* A signal is heeded after work, never before, so that each call gets on. */
static orw_status stop_if_asked(orw_finetune_state *state) {
    bool asked;
    ORW_CALL(orw_comm_asked(state->comm, &asked));
    return asked ? orw_finetune_checkpoint(state, true) : ORW_OK;
}

static orw_status evaluate_policy(orw_finetune_state *state) {
    char path[ORW_PATH];
    orw_evaluation evaluation = {
        .setup = state->setup,
        .settings = &state->settings,
        .policy = {state->setup->network, state->behaviour.average},
        .clock = {(double)state->round, (double)state->optimiser->step, orw_samples_scored(state)}};
    ORW_CALL(orw_place_path(state->setup->place, "samples/final.h5", path, sizeof path));
    orw_status status =
        orw_evaluation_open(&evaluation, &state->runner, state->side, state->source, state->source_data);
    if (status == ORW_OK) status = orw_finetune_resume_samples(state, &evaluation.samples);
    if (status == ORW_OK)
        status = orw_evaluation_run(&evaluation, state->evaluation, state->round == state->rounds ? path : NULL);
    status = orw_comm_agree(state->comm, status);
    if (status != ORW_OK) status = orw_finetune_save_on_failure(state, status); /* the round itself is done */
    state->at_work = NULL;
    orw_evaluation_close(&evaluation);
    return status;
}

/* The last evaluation keeps its samples as final.h5. */
static orw_status evaluate(orw_finetune_state *state) {
    const bool known = state->round == 0 && state->setup->reference_row;
    ORW_CALL(known ? orw_table_append(state->evaluation, state->setup->reference_row) : evaluate_policy(state));
    orw_finetune_clock(state, ORW_PHASE_EVALUATE);
    ORW_CALL(orw_work_write(&state->work));
    orw_finetune_clock(state, ORW_PHASE_WRITE);
    return ORW_OK;
}

/* Where the run stands, if it is time and was not done before. */
static orw_status evaluate_in_turn(orw_finetune_state *state) {
    if (state->round % state->settings.evaluate.every != 0 && state->round != state->rounds) return ORW_OK;
    if (orw_finetune_is_evaluated(state)) return ORW_OK;
    ORW_CALL(orw_limit_charge(state, state->round > 0 ? state->settings.evaluate.count : 0));
    ORW_CALL(orw_limit_settle(state, evaluate(state)));
    return state->round < state->rounds ? stop_if_asked(state) : ORW_OK;
}

static void show_progress(const orw_finetune_state *state, orw_progress *progress) {
    char note[64];
    const double unscored = orw_unscored_share(state->setup->rewards, state->batch);
    snprintf(note, sizeof note, "reward %.4g", orw_table_get(state->metrics, -1, "reward_mean"));
    if (unscored > 0) orw_append(note, sizeof note, ", %.1f %% unscored", 100 * unscored);
    progress->total = state->rounds;
    orw_progress_update(progress, (int)state->round, note);
}

static orw_status loop(orw_finetune_state *state) {
    orw_progress progress;
    char what[256];
    snprintf(what, sizeof what, "%s: round", orw_place_name(state->setup->place));
    if (state->round == 0) orw_warn_of_settings(state);
    ORW_CALL(orw_limit_start(state));
    ORW_CALL(evaluate_in_turn(state));
    orw_progress_begin(&progress, what, (int)state->round, state->rounds);
    while (state->round < state->rounds) {
        ORW_CALL(orw_limit_settle(state, one_round(state)));
        ORW_CALL(ORW_SOURCE_CALL(state, plan));
        ORW_CALL(orw_limit_plan(state));
        ORW_CALL(stop_if_asked(state));
        ORW_CALL(evaluate_in_turn(state));
        if (state->round % state->settings.checkpoint_rounds == 0 && state->round != state->rounds)
            ORW_CALL(orw_finetune_checkpoint(state, false));
        show_progress(state, &progress);
    }
    orw_progress_end(&progress);
    return state->source->finish ? state->source->finish(state, true) : ORW_OK;
}

static orw_status run(const orw_finetune_setup *setup, const orw_loop_settings *settings) {
    orw_place_state found;
    orw_finetune_state state;
    if (setup->place->mode == ORW_MODE_ESTIMATE) return orw_cost_add_run(setup, settings, false);
    ORW_CALL(orw_place_inspect(setup->place, "policy.h5", &found));
    if (found == ORW_PLACE_COMPLETE) {
        orw_warn_of_changes(setup->place, settings);
        return ORW_OK;
    }
    orw_status status = orw_finetune_open(setup, settings, &state);
    if (status == ORW_OK) status = loop(&state);
    if (status == ORW_OK) orw_partial_remove(setup->place);
    if (status == ORW_OK) status = orw_work_finish(&state.work, "policy.h5", setup->network, state.behaviour.average);
    orw_finetune_close(&state);
    return status;
}

/* *blended stays NULL where the policy's network is the base model's. A base model that is blended already needs no
 * third network: whatever fine-tuning changes in it is damped by the same factor. */
static orw_status blend(const orw_finetune_setup *setup, double until, orw_network **blended) {
    const double own = orw_network_blend_until(setup->network);
    if (until == 0 || (float)until == (float)own || !orw_network_is_diffusion(setup->network)) return ORW_OK;
    if (own == 0) return orw_network_blend(setup->network, setup->reference, until, blended);
    return orw_error(ORW_ERR_INPUT,
                     "finetune.blend_until: found %g, expected %g, which the base model was fine-tuned with", until,
                     own);
}

orw_status orw_finetune(const orw_finetune_setup *setup) {
    ORW_LOCAL(orw_network_destroy) orw_network *blended = NULL;
    orw_finetune_setup policy = *setup;
    orw_loop_settings settings;
    ORW_CALL(orw_comm_agree(setup->place->comm, orw_loop_settings_of_run(setup, &settings)));
    ORW_CALL(orw_comm_agree(setup->place->comm, blend(setup, settings.blend_until, &blended)));
    if (blended) policy.network = blended;
    return run(&policy, &settings);
}
