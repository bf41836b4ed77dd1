/* reference.c - the evaluation of the base model, as a result by itself that all its runs start from. */
#include <stdlib.h>

#include "base/local.h"
#include "steps.h"

static orw_status save_samples(void *set, bool stop) {
    const orw_place *place = ((const orw_sample_set *)set)->setup->place;
    ORW_CALL(orw_partial_save(set));
    if (!stop) return ORW_OK;
    orw_log("%s: stopped by a signal; the same command goes on there", place->directory);
    return orw_error(ORW_STOPPED, "stopped by a signal");
}

static orw_status evaluate(const orw_finetune_setup *setup, const orw_loop_settings *settings, orw_table *table,
                           const char *samples_path) {
    orw_runner runner = orw_runner_of(setup->place, &settings->sampling);
    orw_evaluation evaluation = {.setup = setup, .settings = settings, .policy = {setup->network, setup->reference}};
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_CALL(orw_comm_agree(setup->place->comm, orw_tape_create(&tape)));
    runner.save = save_samples;
    runner.context = &evaluation.samples;
    orw_status status = orw_evaluation_open(&evaluation, &runner, tape, setup->source, NULL);
    if (status == ORW_OK) status = orw_partial_load(&evaluation.samples);
    if (status == ORW_OK) status = orw_evaluation_run(&evaluation, table, samples_path);
    if (status != ORW_STOPPED) orw_partial_remove(setup->place);
    orw_evaluation_close(&evaluation);
    return status;
}

static orw_status make_result(const orw_finetune_setup *setup, const orw_loop_settings *settings, const char *path) {
    const orw_place *place = setup->place;
    char samples[ORW_PATH];
    orw_column *columns = NULL;
    orw_table *table = NULL;
    ORW_CALL(orw_place_path(place, "samples", samples, sizeof samples));
    ORW_CALL(orw_comm_agree(place->comm, orw_make_directories(samples)));
    ORW_CALL(orw_place_path(place, "samples/final.h5", samples, sizeof samples));
    orw_status status = orw_evaluation_columns(setup->rewards, setup->observer, &columns);
    const int count = settings->evaluate.count, conditions = setup->conditions.count;
    if (conditions > count)
        orw_warn("evaluate.count: %d samples show the first %d of %d classes or prompts alone", count, count,
                 conditions);
    if (status == ORW_OK) status = orw_table_create("evaluation", columns, &table);
    if (status == ORW_OK) status = evaluate(setup, settings, table, samples);
    if (status == ORW_OK && orw_comm_rank(place->comm) == 0)
        status = orw_run_file_make(path, place->about, place->config, 1, (const orw_table *const[]){table});
    orw_table_destroy(&table);
    free(columns);
    ORW_CALL(orw_comm_agree(place->comm, status));
    return orw_place_finish(place, "policy.h5", setup->network, setup->reference);
}

static orw_status read_row(const char *path, int width, double *row) {
    int columns = 0;
    int64_t rows = 0;
    char **names = NULL;
    double *values = NULL;
    ORW_CALL(orw_run_file_read(path, "evaluation", &columns, &names, &rows, &values));
    bool fits = columns == width && rows == 1;
    for (int c = 0; c < columns; c++) {
        if (fits) row[c] = values[c];
        free(names[c]);
    }
    free(names);
    free(values);
    if (fits) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: evaluation has %lld rows of %d columns, expected 1 of %d", path,
                     (long long)rows, columns, width);
}

orw_status orw_evaluate_reference(const orw_finetune_setup *setup, double *row) {
    int width = orw_evaluation_width(setup->rewards, setup->observer);
    const orw_place *place = setup->place;
    char path[ORW_PATH];
    orw_place_state found;
    orw_loop_settings settings;
    ORW_CALL(orw_loop_settings_read(place->config, setup->method, &settings));
    if (place->mode == ORW_MODE_ESTIMATE) return orw_cost_add_run(setup, &settings, true);
    ORW_CALL(orw_place_inspect(place, "policy.h5", &found));
    ORW_CALL(orw_place_path(place, "run.h5", path, sizeof path));
    if (found != ORW_PLACE_COMPLETE) ORW_CALL(make_result(setup, &settings, path));
    orw_status status = orw_comm_rank(place->comm) == 0 ? read_row(path, width, row) : ORW_OK;
    ORW_CALL(orw_comm_agree(place->comm, status));
    return orw_comm_broadcast(place->comm, row, (size_t)width * sizeof *row);
}
