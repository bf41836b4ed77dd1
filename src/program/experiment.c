/* experiment.c - an experiment on images, step by step: read it from the bottom. */
#include "experiment.h"

#include <inttypes.h>
#include <stdlib.h>

#include "frame.h"
#include "reward/scores.h"
#include "samples.h"

/* ---------------------------------------------------------------- models ---------------------------------------- */

static orw_status make_base(orw_experiment *self) {
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    ORW_CALL(orw_program_place(self->program, "base", ORW_STAGE_BASE, self->images.parents, &place));
    return self->pretrain ? self->pretrain(self, &place) : orw_experiment_pretrain(self, &place);
}

static orw_status make_autoencoder_alone(orw_experiment *self) {
    ORW_LOCAL(orw_model_clear) orw_model autoencoder = {.network = NULL};
    return orw_experiment_autoencoder(self, &autoencoder);
}

static orw_status make_model(orw_experiment *self, const char *section, orw_model *model) {
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    ORW_CALL(orw_program_place(self->program, section, section, self->images.parents, &place));
    if (model == &self->reward_model && self->train_reward_model) return self->train_reward_model(self, &place);
    return orw_train_classifier(&place, section, self->images.train, self->images.test, model);
}

static void clear_models(orw_experiment *self) {
    orw_model_clear(&self->judge);
    orw_model_clear(&self->reward_model);
    orw_model_clear(&self->base);
}

/* Only a reward that asks for it has the model trained. */
static orw_status give_model(void *context, const char *role, const orw_model **model) {
    orw_experiment *self = context;
    if (!self->reward_model.network)
        ORW_CALL(make_model(self, self->reward_section ? self->reward_section : role, &self->reward_model));
    *model = &self->reward_model;
    return ORW_OK;
}

/* What would be refused after the base model's hours: the settings of all networks that will be trained. */
static orw_status check_models(void *context) {
    orw_experiment *self = context;
    const orw_reward_host *host = &self->host;
    const orw_model *unused;
    orw_status status = orw_comm_agree(self->program->comm, orw_autoencoder_check_keys(self->program->config));
    if (status == ORW_OK) status = make_base(self);
    if (status == ORW_OK && self->base.network && orw_network_condition_width(self->base.network) > 0 &&
        self->conditions.count == 0)
        status =
            orw_error(ORW_ERR_INPUT, "model.classes: found a model of classes, expected 0: nothing here names one");
    for (const char *const *role = host->models; role && *role && status == ORW_OK; role++)
        if (orw_rewards_need(host, *role)) status = give_model(self, *role, &unused);
    if (status == ORW_OK && self->judge_section) status = make_model(self, self->judge_section, &self->judge);
    clear_models(self);
    return status;
}

/* ---------------------------------------------------------------- rewards and measures -------------------------- */

static orw_metric_offer offer_to_metrics(orw_experiment *self) {
    return (orw_metric_offer){.config = self->program->config,
                              .judge = self->judge_section ? &self->judge : NULL,
                              .test = self->images.test,
                              .pixels = (size_t)self->host.height * (size_t)self->host.width,
                              .channels = (size_t)self->host.channels};
}

static orw_status check_rewards(orw_experiment *self) {
    const orw_dataset *train = self->images.train;
    orw_reward_host *host = &self->host;
    host->config = self->program->config;
    host->context = self;
    if (host->models) host->model = give_model;
    if (train) {
        host->height = train->height;
        host->width = train->width;
        host->channels = train->channels;
    }
    ORW_CALL(orw_metrics_check_needs(host->config, self->judge_section, self->images.test));
    if (train) ORW_CALL(orw_metrics_check_classes(host->config, train));
    const orw_metric_offer offer = offer_to_metrics(self);
    ORW_CALL(orw_metrics_prepare(self->program->comm, &offer));
    return orw_program_check_rewards(self->program, host, self->conditions.count ? NULL : &self->images);
}

/* The experiment's own columns, and behind them those of evaluate.metrics. */
static orw_status open_observer(orw_experiment *self) {
    const orw_metric_offer offer = offer_to_metrics(self);
    if (self->observe) ORW_CALL(self->observe(self));
    const orw_metric_sources sources = {offer, self->images.train, self->program->about, &self->base_samples,
                                        &self->base_count};
    ORW_CALL(orw_metrics_open(&self->observer, &sources, &self->metrics));
    self->observer = *orw_metrics_observer(self->metrics);
    return ORW_OK;
}

/* What all runs share, and what their identity says of it. */
static void frame_runs(orw_experiment *self) {
    char rewards[ORW_REWARDS_IDENTITY], metrics[ORW_METRICS_IDENTITY], judge[64] = "";
    orw_metrics_complete(self->metrics, self->host.height, self->host.width, metrics);
    orw_rewards_identity(&self->rewards, rewards);
    if (self->judge_section) snprintf(judge, sizeof judge, "%s = %s\n", self->judge_role, self->judge.digest);
    self->runs = (orw_run_frame){.program = self->program,
                                 .setup = {.network = self->base.network,
                                           .reference = self->base.values,
                                           .rewards = &self->rewards,
                                           .observer = &self->observer,
                                           .conditions = self->conditions}};
    snprintf(self->runs.parents, sizeof self->runs.parents, "%sbase = %s\n%s%s%s", self->images.parents,
             self->base.digest, rewards, judge, metrics);
}

static orw_status make_measures(orw_experiment *self) {
    ORW_CALL(orw_rewards_open(&self->host, &self->rewards));
    if (self->judge_section) ORW_CALL(make_model(self, self->judge_section, &self->judge));
    ORW_CALL(orw_comm_agree(self->program->comm, open_observer(self)));
    frame_runs(self);
    ORW_CALL(orw_run_choose_defaults(&self->runs));
    const orw_budget *budget = orw_scores_budget(self->rewards.scores);
    if (budget && budget->given.count)
        orw_append(self->runs.parents, sizeof self->runs.parents, "scores = %016" PRIx64 "\n", budget->given.digest);
    return orw_scores_begin(&self->rewards, self->program->comm);
}

/* ---------------------------------------------------------------- runs ------------------------------------------ */

static orw_status run_base(orw_experiment *self) {
    ORW_CALL(orw_run_base(&self->runs));
    if (self->program->mode == ORW_MODE_ESTIMATE) return ORW_OK; /* nothing was drawn */
    const orw_config *config = self->program->config;
    orw_status status = self->look_at_base ? self->look_at_base(self) : ORW_OK;
    if (status == ORW_OK && !self->base_samples &&
        (orw_metrics_has(config, "sliced") || orw_metrics_has(config, "file_sizes")))
        status = orw_experiment_keep_base(self);
    return orw_comm_agree(self->program->comm, status);
}

orw_status orw_experiment_keep_base(orw_experiment *self) {
    const orw_space space = orw_experiment_space(self);
    const char *path = ORW_FORMAT("%s/runs/%s/samples/final.h5", self->program->output,
                                  REFERENCE_OF(self->program, self->program->config));
    return space.kind->read(&space, path, &self->base_samples, &self->base_count);
}

/* ---------------------------------------------------------------- step by step ---------------------------------- */

static void clear(orw_experiment *self) {
    free(self->base_samples);
    free(self->runs.base_row);
    orw_metrics_destroy(&self->metrics);
    orw_rewards_clear(&self->rewards);
    clear_models(self);
    orw_columns_destroy(&self->host.columns);
    orw_images_clear(&self->images);
}

orw_status orw_experiment_run(orw_experiment *self) {
    orw_program *program = self->program;
    self->runs.program = program;
    orw_status status = orw_comm_agree(program->comm, self->load(self));
    if (status == ORW_OK) status = check_rewards(self);
    if (status == ORW_OK) status = orw_program_validate(program, check_models, self);
    if (status == ORW_OK) status = orw_program_validate(program, orw_run_sweep, &self->runs);
    if (status == ORW_OK && orw_program_stage(program, "autoencoder"))
        status = orw_program_stage(program, "base") ? make_base(self) : make_autoencoder_alone(self);
    if (status == ORW_OK && orw_program_stage(program, "rewards")) status = make_measures(self);
    /* Again, now that it is known what the runs are made from: a reward's program may be another one. */
    if (status == ORW_OK && orw_program_stage(program, "finetune"))
        status = orw_program_validate(program, orw_run_sweep, &self->runs);
    if (status == ORW_OK && orw_program_stage(program, "rewards")) status = run_base(self);
    if (status == ORW_OK && orw_program_stage(program, "finetune")) status = orw_run_sweep(&self->runs);
    clear(self);
    return status;
}
