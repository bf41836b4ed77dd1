/* state.c - what a fine-tuning run holds. */
#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "adapt.h"
#include "baseline.h"
#include "best.h"
#include "minibatch.h"
#include "parallel/schedule.h"
#include "propose.h"
#include "ranks.h"
#include "tables.h"
#include "target.h"

static const orw_column metrics_columns[] = {METRICS(ORW_COLUMN)};
enum { METRICS_COLUMNS = sizeof metrics_columns / sizeof *metrics_columns };
static const orw_column timing_columns[] = {TIMING(ORW_COLUMN) ORW_COLUMNS_END};

_Static_assert(ORW_REPORT_OWN + ORW_OWN_COLUMNS <= ORW_REPORT_EVALUATIONS, "a slot for each column of a method");

/* Behind the columns that there are. */
static orw_status add_own_columns(const orw_method *method, orw_column *columns) {
    int count = 0;
    while (columns[count].name) count++;
    for (int k = 0; k < orw_method_column_count(method); k++, count++) {
        const orw_column own = method->columns[k];
        bool valid =
            k < ORW_OWN_COLUMNS && *own.name && !own.name[strspn(own.name, "abcdefghijklmnopqrstuvwxyz0123456789_")];
        for (int c = 0; c < count; c++) valid = valid && strcmp(columns[c].name, own.name) != 0;
        if (!valid)
            return orw_error(ORW_ERR_INPUT,
                             "method %s: found the column '%s', expected at most %d, with new names of a-z, 0-9 and _",
                             method->name, own.name, ORW_OWN_COLUMNS);
        columns[count] = (orw_column){own.name, own.unit ? own.unit : "", own.help ? own.help : ""};
    }
    return ORW_OK;
}

/* The metrics' columns, and those of the reward's parts and of the method. */
static orw_status make_columns(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const size_t parts = (size_t)orw_part_width(setup->rewards, false);
    state->metrics_columns =
        calloc(METRICS_COLUMNS + parts + ORW_ADAPT_COLUMNS + ORW_OWN_COLUMNS + 1, sizeof *state->metrics_columns);
    if (!state->metrics_columns) return orw_error(ORW_ERR_SYSTEM, "no memory for the columns of a run");
    memcpy(state->metrics_columns, metrics_columns, sizeof metrics_columns);
    orw_part_columns(setup->rewards, false, state->metrics_columns + METRICS_COLUMNS);
    orw_adapt_columns(setup->place->config, state->metrics_columns + METRICS_COLUMNS + parts);
    ORW_CALL(add_own_columns(setup->method, state->metrics_columns));
    return orw_evaluation_columns(setup->rewards, setup->observer, &state->evaluation_columns);
}

/* What a checkpoint of fine-tuning holds. */
static orw_status open_work(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    size_t P = orw_network_size(setup->network);
    orw_work *work = &state->work;
    const int most = orw_budget_calls(setup->place->config) ? INT_MAX : state->rounds;
    ORW_CALL(orw_work_open(setup->place, "round", &state->round, most, work));
    work->keep = orw_config_has(setup->place->config, "checkpoint.keep") &&
                 orw_config_bool(setup->place->config, "checkpoint.keep");
    ORW_CALL(orw_trainer_save_weights_in(&state->trainer, work->checkpoint));
    ORW_CALL(
        orw_checkpoint_add_replica(work->checkpoint, "behaviour", state->trainer.partition, &state->behaviour.weights));
    /* Ranks that share the reference all read the bytes into it that it has already. */
    ORW_CALL(orw_checkpoint_add_floats(work->checkpoint, "reference", setup->reference, P));
    ORW_CALL(orw_trainer_save_optimiser_in(&state->trainer, work->checkpoint));
    ORW_CALL(orw_checkpoint_add_integers(work->checkpoint, "round", &state->round, 1));
    ORW_CALL(orw_checkpoint_add_integers(work->checkpoint, "evaluations", &state->evaluations, 1));
    ORW_CALL(orw_checkpoint_add_floats(work->checkpoint, "baseline", state->baseline.state.moments,
                                       sizeof state->baseline.state / sizeof(float)));
    ORW_CALL(orw_checkpoint_add_integers(work->checkpoint, "sums", &state->sums.updates,
                                         sizeof state->sums / sizeof(int64_t)));
    ORW_CALL(orw_checkpoint_add_integers(work->checkpoint, "in_pieces", &state->in_pieces, 1));
    ORW_CALL(orw_checkpoint_add_integers(work->checkpoint, "baseline_best", (void *)state->baseline.best, 2));
    for (const char *const *name = (const char *const[]){"baseline", "baseline_best", "sums", "in_pieces", NULL}; *name;
         name++)
        orw_checkpoint_may_lack(work->checkpoint, *name); /* those of earlier versions do */
    if (setup->method->columns)
        ORW_CALL(orw_checkpoint_add_integers(work->checkpoint, "own_sums", (void *)state->own_sums, ORW_OWN_COLUMNS));
    ORW_CALL(orw_best_open(state));
    ORW_CALL(make_columns(state));
    ORW_CALL(orw_work_table(work, "metrics", state->metrics_columns, &state->metrics));
    ORW_CALL(orw_work_table(work, "evaluation", state->evaluation_columns, &state->evaluation));
    ORW_CALL(orw_work_table(work, "timing", timing_columns, &state->timing));
    return orw_target_open(state);
}

/* An end that is none any more, with more rounds, was evaluated out of turn; one that was none before was not evaluated
 * as an end. */
static void forget_end(orw_finetune_state *state) {
    const bool in_turn = state->round % orw_evaluation_interval(state->setup->place->config) == 0;
    if (in_turn && state->round < state->rounds) return;
    if (orw_table_get(state->evaluation, -1, "round") == (double)state->round) state->evaluation->rows--;
}

static int cosine_rounds(const orw_finetune_state *state) {
    const int most = (int)orw_number_of(state->setup->place->config, "finetune.decay_rounds");
    return most > 0 && most < state->rounds ? most : state->rounds;
}

static void tell_of_rate(const orw_finetune_state *state) {
    const orw_place *place = state->setup->place;
    if (orw_asks_for(place->config, "finetune.call_limit")) return; /* its length is not fixed anyway */
    if (orw_asks_for(place->config, "finetune.decay_rounds") && state->round >= cosine_rounds(state)) return;
    if (place->extend && *orw_checkpoint_changes(state->work.checkpoint) && state->optimiser->decay)
        orw_warn(
            "%s: its learning rate had fallen by round %lld and rises again (finetune.final_share): this is not the "
            "run of %d rounds that begins at the start",
            place->directory, (long long)state->round, state->rounds);
}

static orw_status load(orw_finetune_state *state) {
    state->evaluations = -1; /* every checkpoint has them */
    ORW_CALL(orw_work_load(&state->work));
    if (state->search) ORW_CALL(orw_proposals_restore(state));
    state->resumes = state->evaluations >= 0;
    if (!state->resumes) state->evaluations = 0, state->in_pieces = 1;
    if (state->sums.updates > 0 && (state->round == state->rounds || state->sums.updates >= state->updates_per_round))
        return orw_error(ORW_ERR_INPUT,
                         "%s: was interrupted after %lld updates of round %lld, expected finetune.rounds and "
                         "finetune.updates_per_round to reach beyond them",
                         state->setup->place->directory, (long long)state->sums.updates, (long long)state->round + 1);
    if (!state->in_pieces && !state->pace.piece) state->pace.piece = INT_MAX;
    return ORW_OK;
}

static orw_status resume(orw_finetune_state *state) {
    char samples[ORW_PATH];
    orw_behaviour *behaviour = &state->behaviour;
    const size_t P = orw_network_size(state->setup->network);
    ORW_CALL(orw_place_path(state->setup->place, "samples", samples, sizeof samples));
    ORW_CALL(load(state));
    behaviour->moved = memcmp(behaviour->field.values, state->setup->reference, P * sizeof(float)) != 0;
    tell_of_rate(state);
    forget_end(state);
    ORW_CALL(orw_work_begin(&state->work));
    return orw_comm_agree(state->comm, orw_comm_rank(state->comm) == 0 ? orw_make_directories(samples) : ORW_OK);
}

/* The outcome is agreed. Collective. */
static orw_status open_weights(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    orw_behaviour *behaviour = &state->behaviour;
    ORW_CALL(orw_trainer_open(state->comm, &state->batch->plan, setup->network, setup->reference,
                              orw_asks_for(setup->place->config, "finetune.optimiser"), &state->trainer));
    ORW_CALL(orw_replica_create(state->comm, orw_network_size(setup->network), setup->reference, &behaviour->weights));
    state->optimiser = state->trainer.optimiser;
    state->field.values = state->trainer.values.data;
    behaviour->average = state->trainer.average.data;
    behaviour->field.values = behaviour->weights.data;
    return ORW_OK;
}

static orw_status check(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const orw_config *config = setup->place->config;
    const int prompts = setup->conditions.count;
    orw_plan plan;
    ORW_CALL(orw_check_clamp(setup));
    ORW_CALL(orw_choose_sampler(setup, &state->sampler));
    ORW_CALL(orw_plan_make(state->comm, orw_config_int(config, "finetune.batch"),
                           orw_config_int(config, "parallel.shards"), &plan));
    ORW_CALL(orw_method_fits(setup->method, &plan, prompts > 0 ? prompts : 1));
    ORW_CALL(orw_minibatch_fits(config, setup->method, &plan, prompts));
    return orw_tape_create(&state->side);
}

/* All but the samples and the weights. Not collective. */
static orw_status open_rest(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const orw_plan *plan = &state->batch->plan;
    orw_optimiser_configure(state->optimiser, setup->place->config, "finetune",
                            (int64_t)cosine_rounds(state) * state->updates_per_round);
    if (setup->method->ratio_points) ORW_CALL(orw_batch_keep_log_ratio(state->batch));
    ORW_CALL(orw_minibatch_create(state, &state->minibatch));
    ORW_CALL(orw_relabel_open(state));
    orw_baseline_open(setup, state->batch, state->side, &state->baseline);
    const int lesson = state->minibatch ? orw_minibatch_size(state->minibatch) / plan->shards : plan->per_shard;
    state->out = malloc((size_t)lesson);
    state->scaled = malloc(2 * (size_t)lesson * sizeof *state->scaled);
    if (!state->out || !state->scaled)
        return orw_error(ORW_ERR_SYSTEM, "no memory for a batch of %d samples", plan->batch);
    return open_work(state);
}

orw_status orw_finetune_open(const orw_finetune_setup *setup, orw_finetune_state *state) {
    const orw_config *config = setup->place->config;
    *state = (orw_finetune_state){.setup = setup,
                                  .comm = setup->place->comm,
                                  .method = *setup->method,
                                  .field = {setup->network, NULL},
                                  .reference = {setup->network, setup->reference},
                                  .time = orw_time_law_read(config, "finetune"),
                                  .behaviour = {.field = {setup->network, NULL},
                                                .decay = orw_config_real(config, "behaviour.ema"),
                                                .refresh = orw_config_int(config, "behaviour.refresh"),
                                                .online = setup->method->online},
                                  .rounds = orw_planned_rounds(config),
                                  .updates_per_round = orw_config_int(config, "finetune.updates_per_round")};
    state->began = state->phase_started = orw_seconds();
    state->pace = orw_pace_of(setup->place);
    state->pace.save = orw_finetune_checkpoint;
    state->pace.context = state;
    ORW_CALL(orw_comm_agree(state->comm, check(state)));
    ORW_CALL(orw_sample_set_open(
        setup, &state->pace, state->side, orw_config_int(config, "finetune.batch"), setup->rewards->trained,
        orw_asks_for(config, "finetune.relabel") ? setup->conditions.count : 0, &state->samples));
    state->batch = state->samples.batch;
    if (setup->method->point != ORW_POINT_PATH)
        ORW_CALL(orw_rollouts_open(&state->samples, state->sampler.solver.steps));
    orw_warn_of_idle_ranks(state->comm, state->batch->plan.shards, orw_useful_ranks(config, state->batch->D),
                           "the rounds of fine-tuning");
    ORW_CALL(open_weights(state));
    ORW_CALL(orw_comm_agree(state->comm, open_rest(state)));
    ORW_CALL(orw_proposals_open(state));
    return resume(state);
}

void orw_finetune_close(orw_finetune_state *state) {
    orw_work_close(&state->work);
    orw_search_destroy(&state->search);
    orw_sample_set_close(&state->candidates);
    orw_trainer_close(&state->trainer);
    orw_sample_set_close(&state->samples);
    orw_batch_destroy(&state->pairs);
    orw_minibatch_destroy(&state->minibatch);
    orw_replica_clear(&state->behaviour.weights);
    orw_tape_destroy(&state->side);
    free(state->best);
    free(state->evaluation_columns);
    free(state->metrics_columns);
    free(state->scaled);
    free(state->out);
}
