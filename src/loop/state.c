/* state.c - makes and frees what a fine-tuning run holds. */
#include <stdlib.h>

#include "parallel/schedule.h"
#include "steps.h"

/* The outcome is agreed. Collective. */
static orw_status open_weights(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    orw_behaviour *behaviour = &state->behaviour;
    ORW_CALL(orw_trainer_open(state->comm, &state->batch->plan, setup->network, setup->reference, state->settings.muon,
                              &state->trainer));
    ORW_CALL(orw_replica_create(state->comm, orw_network_size(setup->network), setup->reference, &behaviour->weights));
    state->optimiser = state->trainer.optimiser;
    state->field.values = state->trainer.values.data;
    behaviour->average = state->trainer.average.data;
    behaviour->field.values = behaviour->weights.data;
    return ORW_OK;
}

/* Collective. */
static orw_status open_samples(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const orw_loop_settings *settings = &state->settings;
    state->runner = orw_runner_of(setup->place, &settings->sampling);
    state->runner.save = orw_finetune_checkpoint;
    state->runner.context = state;
    ORW_CALL(orw_sample_set_open(setup, &state->runner, state->side, settings->sampling.batch, setup->rewards->trained,
                                 settings->relabel ? setup->conditions.count : 0, &state->samples));
    state->batch = state->samples.batch;
    orw_warn_of_idle_ranks(state->comm, settings->sampling.shards,
                           orw_useful_ranks(setup->place->config, state->batch->D), "the rounds of fine-tuning");
    if (setup->method->point == ORW_POINT_PATH) return ORW_OK;
    return orw_rollouts_open(&state->samples, settings->sampler.solver.steps);
}

/* Not collective. */
static orw_status open_updates(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const orw_plan *plan = &state->batch->plan;
    orw_optimiser_configure(state->optimiser, setup->place->config, "finetune",
                            (int64_t)orw_cosine_rounds(state) * state->settings.updates_per_round);
    if (setup->method->ratio_points) ORW_CALL(orw_batch_keep_log_ratio(state->batch));
    ORW_CALL(orw_minibatch_create(state, &state->minibatch));
    ORW_CALL(orw_relabel_open(state));
    orw_local_variate_open(setup, state->batch, state->side, &state->variate);
    const size_t shard = (size_t)(state->minibatch ? state->settings.minibatch / plan->shards : plan->per_shard);
    state->out = malloc(shard);
    state->scaled = malloc(2 * shard * sizeof *state->scaled);
    const bool ahead = state->minibatch && orw_comm_size(state->comm) > plan->shards;
    if (ahead) state->ahead.v = calloc(2 * (size_t)state->settings.minibatch * state->batch->D, sizeof(float));
    if (state->out && state->scaled && (state->ahead.v || !ahead)) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "no memory for a batch of %d samples", plan->batch);
}

orw_status orw_finetune_open(const orw_finetune_setup *setup, const orw_loop_settings *settings,
                             orw_finetune_state *state) {
    *state = (orw_finetune_state){.setup = setup,
                                  .comm = setup->place->comm,
                                  .settings = *settings,
                                  .method = *setup->method,
                                  .source = orw_source_of(setup),
                                  .field = {setup->network, NULL},
                                  .reference = {setup->network, setup->reference},
                                  .behaviour = {.field = {setup->network, NULL}},
                                  .rounds = settings->rounds};
    state->began = state->phase_started = orw_seconds();
    ORW_CALL(orw_comm_agree(state->comm, orw_check_clamp(setup, &settings->sampling)));
    ORW_CALL(orw_comm_agree(state->comm, orw_tape_create(&state->side)));
    ORW_CALL(open_samples(state));
    ORW_CALL(open_weights(state));
    ORW_CALL(orw_comm_agree(state->comm, open_updates(state)));
    return orw_finetune_restore(state);
}

void orw_finetune_close(orw_finetune_state *state) {
    orw_work_close(&state->work);
    if (state->source_data) state->source->close(state->source_data);
    orw_trainer_close(&state->trainer);
    orw_sample_set_close(&state->samples);
    orw_batch_destroy(&state->pairs);
    orw_minibatch_destroy(&state->minibatch);
    orw_table_destroy(&state->replay);
    orw_replica_clear(&state->behaviour.weights);
    orw_tape_destroy(&state->side);
    free(state->evaluation_columns);
    free(state->metrics_columns);
    free(state->scaled);
    free(state->out);
    free(state->ahead.v);
}
