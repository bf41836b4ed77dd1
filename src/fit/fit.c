/* fit.c - updates on data: gradient, AdamW, moving average, metrics; from a description of a network to a place's
 * model.h5. */
#include <stdlib.h>
#include <string.h>

#include "cost.h"
#include "initial_model.h"
#include "model/blend.h"
#include "parallel/schedule.h"
#include "size.h"
#include "trainer.h"

/* The values are written for record(). */
#define METRICS(_)                                                                                                     \
    _(update, "", "updates made", done)                                                                                \
    _(images, "", "training images seen, repeats included", done *(double)state->batch)                                \
    _(loss, "", "mean loss per image since the last row", state->window[0] / n)                                        \
    _(gradient_norm, "", "mean norm of the gradient before clipping since the last row", state->window[1] / n)         \
    _(learning_rate, "", "at this update", state->trainer.optimiser->rate_now)
#define TIMING(_)                                                                                                      \
    _(update, "", "updates made", done)                                                                                \
    _(seconds, "s", "wall time since this process began the fit", orw_seconds() - state->began)

static const orw_column metrics_columns[] = {METRICS(ORW_COLUMN) ORW_COLUMNS_END};
static const orw_column timing_columns[] = {TIMING(ORW_COLUMN) ORW_COLUMNS_END};

typedef struct fit_state {
    const orw_fit *fit;
    orw_work work;
    orw_trainer trainer;
    orw_table *metrics, *timing; /* the work's */
    float window[2];             /* sums of loss and gradient norm since the last row */
    int64_t updates, batch, in_window;
    double began;
} fit_state;

static void close_state(fit_state *state) {
    orw_work_close(&state->work);
    orw_trainer_close(&state->trainer);
}

/* What a checkpoint of a fit holds. */
static orw_status open_work(fit_state *state) {
    ORW_CALL(orw_work_open(state->fit->place, "update", &state->trainer.optimiser->step, state->updates, &state->work));
    orw_checkpoint *checkpoint = state->work.checkpoint;
    ORW_CALL(orw_trainer_save_weights_in(&state->trainer, checkpoint));
    ORW_CALL(orw_trainer_save_optimiser_in(&state->trainer, checkpoint));
    ORW_CALL(orw_checkpoint_add_integers(checkpoint, "in_window", &state->in_window, 1));
    ORW_CALL(orw_checkpoint_add_floats(checkpoint, "window", state->window, 2));
    ORW_CALL(orw_work_table(&state->work, "metrics", metrics_columns, &state->metrics));
    return orw_work_table(&state->work, "timing", timing_columns, &state->timing);
}

/* Frozen numbers, such as a transformer's positions, are the network's and not among the values. */
static orw_status copy_start(const orw_model *start, const orw_network *network, float *values) {
    memcpy(values, start->values, orw_network_size(network) * sizeof *values);
    for (int i = 0; i < orw_network_parameter_count(network); i++) {
        const orw_parameter *parameter = orw_network_parameter(network, i);
        if (!parameter->frozen) continue;
        float *numbers = malloc(parameter->count * sizeof *numbers);
        if (!numbers) return orw_error(ORW_ERR_SYSTEM, "no memory for %s", parameter->name);
        orw_parameter_export(orw_network_parameter(start->network, i), start->values, numbers);
        orw_parameter_import(parameter, numbers, values);
        free(numbers);
    }
    return ORW_OK;
}

/* values[P] receive the initial weights. The outcome is agreed. Collective. */
static orw_status open_state(fit_state *state, const orw_fit *fit, float *values) {
    const orw_config *config = fit->place->config;
    const orw_comm *comm = fit->place->comm;
    char key[64];
    orw_plan plan;
    snprintf(key, sizeof key, "%s.updates", fit->section);
    *state = (fit_state){.fit = fit, .updates = orw_config_int(config, key), .began = orw_seconds()};
    state->batch = orw_section_batch(config, fit->section);
    orw_status status = orw_plan_make(comm, (int)state->batch, orw_config_int(config, "parallel.shards"), &plan);
    if (status == ORW_OK && fit->start) status = copy_start(fit->start, fit->network, values);
    ORW_CALL(orw_comm_agree(comm, status));
    if (!fit->start) orw_network_initialise(fit->network, orw_section_seed(config, fit->section), values);
    /* On a budget, the ranks are there for the reward. */
    if (!orw_config_has(config, "finetune.calls") || strcmp(orw_config_raw(config, "finetune.calls"), "0") == 0)
        orw_warn_of_idle_ranks(comm, plan.shards, plan.shards, "pre-training");
    snprintf(key, sizeof key, "%s.optimiser", fit->section);
    const bool muon = orw_config_has(config, key) && strcmp(orw_config_text(config, key), "muon") == 0;
    ORW_CALL(orw_trainer_open(comm, &plan, fit->network, values, muon, &state->trainer));
    orw_optimiser_configure(state->trainer.optimiser, config, fit->section, state->updates);
    return orw_comm_agree(comm, open_work(state));
}

static orw_status record(fit_state *state) {
    double done = (double)state->trainer.optimiser->step, n = (double)state->in_window;
    const double row[] = {METRICS(ORW_VALUE)}, time[] = {TIMING(ORW_VALUE)};
    ORW_CALL(orw_table_append(state->metrics, row));
    ORW_CALL(orw_table_append(state->timing, time));
    state->window[0] = state->window[1] = 0;
    state->in_window = 0;
    return orw_work_write(&state->work);
}

static orw_status update(fit_state *state) {
    const orw_fit *fit = state->fit;
    *fit->update = state->trainer.optimiser->step;
    ORW_CALL(orw_trainer_gradient(&state->trainer, fit->loss, fit->context));
    /* The average forgets the start faster: decay (1+n)/(10+n) until it reaches its final value. */
    double n = (double)state->trainer.optimiser->step + 1, decay = (1 + n) / (10 + n);
    ORW_CALL(orw_trainer_step(&state->trainer, decay < fit->ema ? decay : fit->ema));
    state->window[0] += state->trainer.report[ORW_REPORT_LOSS];
    state->window[1] += (float)state->trainer.optimiser->gradient_norm;
    state->in_window++;
    return ORW_OK;
}

static orw_status loop(fit_state *state) {
    const orw_fit *fit = state->fit;
    int every = orw_config_int(fit->place->config, "checkpoint.updates");
    orw_progress progress;
    char note[64] = "", what[256];
    snprintf(what, sizeof what, "%s: update", orw_place_name(fit->place));
    orw_progress_begin(&progress, what, (int)state->trainer.optimiser->step, (int)state->updates);
    while (state->trainer.optimiser->step < state->updates) {
        ORW_CALL(update(state));
        int64_t done = state->trainer.optimiser->step;
        if (done % fit->log_every == 0 || done == state->updates) ORW_CALL(record(state));
        if (done < state->updates && state->trainer.report[ORW_REPORT_ASKED] != 0) return orw_work_stop(&state->work);
        if (done % every == 0 && done < state->updates) ORW_CALL(orw_work_save(&state->work));
        if (state->metrics->rows) snprintf(note, sizeof note, "loss %.4f", orw_table_get(state->metrics, -1, "loss"));
        orw_progress_update(&progress, (int)done, note);
    }
    orw_progress_end(&progress);
    return ORW_OK;
}

/* From the state to the place's result: the fit, what the recipe does with it, model.h5. *values is replaced, so that
 * no rank keeps weights of its own during the fit. */
static orw_status run(const orw_fit *fit, const orw_fit_recipe *recipe, float **values) {
    fit_state state;
    orw_status status = open_state(&state, fit, *values);
    free(*values);
    *values = NULL;
    recipe->field->values = state.trainer.values.data;
    if (status == ORW_OK) status = orw_work_load(&state.work);
    if (status == ORW_OK) status = orw_work_begin(&state.work);
    if (status == ORW_OK) status = loop(&state);
    if (status == ORW_OK) status = orw_trainer_finish(&state.trainer, fit->ema > 0, values);
    recipe->field->values = *values;
    if (status == ORW_OK && recipe->finish) status = recipe->finish(recipe->context);
    if (status == ORW_OK) status = orw_work_finish(&state.work, "model.h5", fit->network, *values);
    close_state(&state);
    return status;
}

/* With `untrained` everything but the fit itself. It gets the network: in ORW_MODE_VALIDATE without values, else,
 * for its cost, with the initial ones. */
static orw_status make(const orw_fit *asked, const orw_fit_recipe *recipe, orw_model *untrained) {
    orw_fit fit = *asked;
    orw_dictionary *description = NULL;
    orw_network *network = NULL;
    float *values = NULL;
    orw_status status;
    ORW_TRY(status, orw_dictionary_create(&description), done);
    ORW_TRY(status,
            fit.start ? orw_dictionary_add(description, orw_network_description(fit.start->network))
                      : recipe->describe(recipe->context, description),
            done);
    ORW_TRY(status, orw_fit_create_network(&fit, description, !untrained, &network), done);
    orw_network_round(network, fit.precision);
    values = orw_network_values(network);
    if (!values) {
        status = orw_error(ORW_ERR_SYSTEM, "no memory for a model of %zu parameters", orw_network_size(network));
        goto done;
    }
    fit.network = network;
    *recipe->field = (orw_field){network, values};
    if (recipe->check) ORW_TRY(status, recipe->check(recipe->context), done);
    if (!untrained) {
        if (orw_network_blend_until(network) > 0)
            orw_warn("%s.start: this model stays blended with its reference (finetune.blend_until), so it learns "
                     "little before t = %g and cannot be exported",
                     fit.section, orw_network_blend_until(network));
        status = run(&fit, recipe, &values);
        goto done;
    }
    if (fit.place->mode == ORW_MODE_ESTIMATE) {
        orw_network_initialise(network, orw_section_seed(fit.place->config, fit.section), values);
        ORW_TRY(status, orw_cost_add_fit(&fit), done);
        untrained->values = values;
        values = NULL;
    }
    untrained->network = network;
    network = NULL;
done:
    free(values);
    orw_network_destroy(&network);
    orw_dictionary_destroy(&description);
    return status;
}

/* Errors of a description name its keys, "groups"; the place says whose they are. Of a U-Net the user set
 * "model.groups". */
static orw_status without_training(const orw_fit *fit, const orw_fit_recipe *recipe, orw_model *model) {
    const orw_status status = make(fit, recipe, model);
    if (status != ORW_ERR_INPUT) return status;
    char reason[1024];
    if (strcmp(fit->section, "pretrain") == 0)
        orw_model_name_keys(orw_error_text(), reason, sizeof reason);
    else
        snprintf(reason, sizeof reason, "%s", orw_error_text());
    return orw_error(status, "%s: %s", orw_place_name(fit->place), reason);
}

orw_status orw_fit_or_load(const orw_fit *fit, const orw_fit_recipe *recipe, orw_model *model) {
    const orw_comm *comm = fit->place->comm;
    orw_place_state state;
    char path[ORW_PATH];
    *model = (orw_model){.network = NULL};
    if (fit->place->mode == ORW_MODE_VALIDATE)
        return orw_model_is_given(fit->place->config, fit->init)
                   ? ORW_OK
                   : orw_comm_agree(comm, without_training(fit, recipe, model));
    if (orw_model_is_given(fit->place->config, fit->init)) {
        ORW_CALL(orw_given_take(fit, recipe, model));
        orw_network_round(model->network, fit->precision);
        return ORW_OK;
    }
    if (fit->place->mode == ORW_MODE_ESTIMATE) return without_training(fit, recipe, model);
    ORW_CALL(orw_place_path(fit->place, "model.h5", path, sizeof path));
    ORW_CALL(orw_place_inspect(fit->place, "model.h5", &state));
    if (state != ORW_PLACE_COMPLETE) ORW_CALL(orw_comm_agree(comm, make(fit, recipe, NULL)));
    orw_status status = orw_model_load(path, &model->network, &model->values, model->digest);
    if (status == ORW_OK) orw_network_round(model->network, fit->precision);
    return orw_comm_agree(comm, orw_place_damaged(fit->place, status));
}

orw_status orw_fit_section(const orw_place *place, const char *section, double ema, orw_shard_loss loss,
                           int64_t *update, const orw_fit_recipe *recipe, orw_model *model) {
    char init[64];
    snprintf(init, sizeof init, "%s.init", section);
    const orw_fit fit = {.place = place,
                         .section = section,
                         .init = init,
                         .ema = ema,
                         .log_every = 50,
                         .loss = loss,
                         .context = recipe->context,
                         .update = update};
    return orw_fit_or_load(&fit, recipe, model);
}

static int section_int(const orw_config *config, const char *section, const char *name) {
    char key[64];
    snprintf(key, sizeof key, "%s.%s", section, name);
    return orw_config_int(config, key);
}

uint64_t orw_section_seed(const orw_config *config, const char *section) {
    return (uint64_t)section_int(config, section, "seed");
}

int orw_section_batch(const orw_config *config, const char *section) {
    return section_int(config, section, "batch");
}
