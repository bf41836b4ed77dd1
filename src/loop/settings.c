/* settings.c - reads the keys of the loop, and refuses those that do not go together. */
#include <string.h>

#include "steps.h"

/* Methods that look at single steps may want stochastic ones; all others want the samples, from the ODE. */
static orw_status read_samplers(const orw_config *config, const orw_method *method, orw_loop_settings *settings) {
    ORW_CALL(orw_solver_from_config(config, &settings->solver));
    if (method->point == ORW_POINT_STEP) return orw_sampler_from_config(config, &settings->sampler);
    orw_solver solver = settings->solver;
    if (settings->sampling.solver_steps) solver.steps = settings->sampling.solver_steps;
    settings->sampler = orw_sampler_ode(&solver);
    return ORW_OK;
}

orw_status orw_loop_settings_read(const orw_config *config, const orw_method *method, orw_loop_settings *settings) {
    *settings = (orw_loop_settings){.sampling = orw_sampling_settings_read(config),
                                    .time = orw_time_law_read(config, "finetune"),
                                    .rounds = orw_config_int(config, "finetune.rounds"),
                                    .updates_per_round = orw_config_int(config, "finetune.updates_per_round"),
                                    .minibatch = orw_config_int(config, "finetune.minibatch"),
                                    .decay_rounds = orw_config_int(config, "finetune.decay_rounds"),
                                    .call_limit = orw_config_int(config, "finetune.call_limit"),
                                    .patience = orw_config_int(config, "finetune.patience"),
                                    .rate = orw_config_real(config, "finetune.rate"),
                                    .final_share = orw_config_real(config, "finetune.final_share"),
                                    .gain = orw_config_real(config, "finetune.gain"),
                                    .projection = orw_config_real(config, "finetune.projection"),
                                    .blend_until = orw_config_real(config, "finetune.blend_until"),
                                    .target_distance = orw_config_real(config, "finetune.target_distance"),
                                    .relabel = orw_config_bool(config, "finetune.relabel"),
                                    .muon = strcmp(orw_config_text(config, "finetune.optimiser"), "muon") == 0,
                                    .coupled = strcmp(orw_config_text(config, "finetune.coupling"), "optimal") == 0,
                                    .integers = orw_precision_of(config) == ORW_INT16,
                                    .time_name = orw_config_text(config, "finetune.time"),
                                    .precision = orw_config_text(config, "model.precision"),
                                    .weight.target_ess = orw_config_real(config, "weight.target_ess"),
                                    .weight.base_ess = orw_config_real(config, "weight.base_ess"),
                                    .weight.control_variate = orw_config_real(config, "weight.control_variate"),
                                    .weight.best_of = orw_config_int(config, "weight.best_of"),
                                    .weight.base_samples = orw_config_int(config, "weight.base_samples"),
                                    .weight.control_limit = orw_config_text(config, "weight.control_limit"),
                                    .behaviour.ema = orw_config_real(config, "behaviour.ema"),
                                    .behaviour.refresh = orw_config_int(config, "behaviour.refresh"),
                                    .evaluate.every = orw_config_int(config, "evaluate.every"),
                                    .evaluate.count = orw_config_int(config, "evaluate.count"),
                                    .evaluate.trajectory_every = orw_config_int(config, "evaluate.trajectory_every"),
                                    .evaluate.seed = (uint64_t)orw_config_int(config, "evaluate.seed"),
                                    .evaluate.trajectory = orw_config_bool(config, "evaluate.trajectory"),
                                    .samples_every = orw_config_int(config, "samples.every"),
                                    .policies_every = orw_config_int(config, "policies.every"),
                                    .checkpoint_rounds = orw_config_int(config, "checkpoint.rounds"),
                                    .checkpoint_keep = orw_config_bool(config, "checkpoint.keep"),
                                    .draws = 1};
    return read_samplers(config, method, settings);
}

const orw_source *orw_source_of(const orw_finetune_setup *setup) {
    if (setup->source) return setup->source;
    return orw_is_best_of_n(setup->method) ? &orw_best_of_n_source : &orw_policy_source;
}

/* All but the plain weighted loss take a velocity for the mean of x1 - x0 over independent pairs, an error for a
 * likelihood, or give several samples the same noise. */
static orw_status check_coupling(const orw_loop_settings *settings, const orw_method *method, const orw_plan *plan) {
    const int samples = settings->minibatch ? settings->minibatch : plan->batch;
    if (!settings->coupled) return ORW_OK;
    if (!orw_method_is_weighted_flow(method) || method->ratio_points || orw_is_best_of_n(method))
        return orw_error(ORW_ERR_INPUT,
                         "finetune.coupling: found optimal with the method %s; expected independent, or a method with "
                         "the paper's loss, such as orw, offline or raft",
                         method->name);
    if (method->control_variate > 0)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.coupling: found optimal with weight.control_variate = %g, which holds for "
                         "independent pairs only; expected independent, or no control variate",
                         method->control_variate);
    if (samples >= 2 * plan->shards) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "parallel.shards: found %d for updates of %d samples, expected at most half as many with "
                     "finetune.coupling = optimal, whose pairs are chosen within a shard",
                     plan->shards, samples);
}

orw_status orw_loop_settings_of_run(const orw_finetune_setup *setup, orw_loop_settings *settings) {
    const orw_method *method = setup->method;
    const int prompts = setup->conditions.count, groups = prompts > 0 ? prompts : 1;
    orw_plan plan;
    ORW_CALL(orw_loop_settings_read(setup->place->config, method, settings));
    ORW_CALL(orw_plan_make(NULL, settings->sampling.batch, settings->sampling.shards, &plan));
    ORW_CALL(orw_method_fits(method, &plan, groups));
    ORW_CALL(orw_source_of(setup)->configure(setup, settings));
    ORW_CALL(orw_adapt_check(settings, method, &plan, groups));
    if (settings->decay_rounds && settings->final_share == 0)
        return orw_error(ORW_ERR_INPUT, "finetune.final_share: found 0 with finetune.decay_rounds, after which nothing "
                                        "would be learnt; expected a share above 0");
    ORW_CALL(orw_minibatch_check(settings, method, &plan));
    ORW_CALL(check_coupling(settings, method, &plan));
    return settings->relabel ? orw_relabel_check(method, &plan, settings->minibatch, prompts) : ORW_OK;
}

orw_status orw_finetune_check(const orw_finetune_setup *setup) {
    return orw_loop_settings_of_run(setup, &(orw_loop_settings){0});
}
