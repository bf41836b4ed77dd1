/* rows.c - samples that are rows of a table. Rewards and files get the table's units; the flow and the metrics see
 * standardised columns. */
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/local.h"
#include "kinds.h"
#include "reward/reward.h"
#include "table/columns.h"
#include "table/tabular.h"

static const orw_columns *columns_of(const orw_space *space) {
    const orw_tabular *table = orw_tabular_of(space->data);
    return table ? table->columns : orw_network_columns(space->flow);
}

static bool matches(const orw_space *space) {
    return columns_of(space) != NULL;
}

static orw_shape shape(const orw_space *space) {
    return (orw_shape){1, 1, columns_of(space)->count};
}

static orw_status describe_flow(const orw_space *space, const orw_config *config, orw_dictionary *description) {
    ORW_CALL(orw_resmlp_describe(config, columns_of(space)->varying, description));
    if (orw_config_int(config, "model.classes") == 0)
        ORW_CALL(orw_dictionary_set(description, "num_classes", "%d", space->data->classes));
    return orw_dictionary_set(description, "columns", "%s", columns_of(space)->text);
}

static orw_status encode(const orw_space *space, orw_tape *tape, int count, const float *samples, float *x) {
    (void)tape;
    orw_columns_standardise(columns_of(space), count, samples, x);
    return ORW_OK;
}

static orw_status decode(const orw_space *space, orw_tape *tape, int count, const float *x, float *samples) {
    (void)tape;
    orw_columns_restore(columns_of(space), count, x, samples);
    return ORW_OK;
}

/* A base model that cannot be read is refused later, with the remedy. */
static orw_status load(const orw_space *space, const orw_config *config, const char *flow_key, const char *base_model,
                       orw_dictionary *about, orw_images *parts) {
    ORW_LOCAL(orw_network_destroy) orw_network *base = NULL;
    ORW_LOCAL(orw_free) float *values = NULL;
    const bool trained = orw_file_exists(base_model) && orw_model_load(base_model, &base, &values, NULL) == ORW_OK;
    return orw_tabular_load(config, columns_of(space), flow_key, trained ? orw_network_columns(base) : NULL, about,
                            parts);
}

static orw_status check_config(const orw_config *config) {
    static const char *const keys[] = {"experiment.judge", "pretrain.flip",  "pretrain.teacher",   "pretrain.guide",
                                       "finetune.clamp",   "data.directory", "autoencoder.latent", "autoencoder.init"};
    for (size_t k = 0; k < sizeof keys / sizeof *keys; k++) {
        const char *value = orw_config_has(config, keys[k]) ? orw_config_raw(config, keys[k]) : "";
        if (*value && !orw_is_choice("none|false", value))
            return orw_error(ORW_ERR_INPUT,
                             "%s: found %s, but the samples are rows of a table; expected it for images alone", keys[k],
                             value);
    }
    ORW_CALL(orw_rewards_take_rows("reward", orw_config_text(config, "reward"), false));
    ORW_CALL(orw_rewards_take_rows("evaluate.rewards", orw_config_text(config, "evaluate.rewards"), true));
    return orw_metrics_take_rows(config);
}

static orw_status add_provenance(const orw_space *space, orw_dictionary *about) {
    return orw_dictionary_set(about, "data.table", "%d columns", columns_of(space)->count);
}

static orw_trial trial(const orw_space *space) {
    const orw_tabular *table = orw_tabular_of(space->data);
    if (!table || table->set.count < 2) return (orw_trial){0};
    return (orw_trial){table->rows, table->set.count, orw_columns_are_typed(table->columns)};
}

static void quantise(const orw_space *space, const float *measured, size_t first, size_t width, float *out) {
    orw_columns_quantise(columns_of(space), measured, first, width, out);
}

static orw_status metrics(const orw_space *space, const orw_dataset *test, orw_dictionary *about,
                          orw_observer *observer) {
    double nearest;
    *observer = orw_rows_observer(space->data);
    if (!test) return ORW_OK;
    ORW_CALL(orw_rows_nearest_of(test, space->data, &nearest));
    return orw_dictionary_set(about, "data.nearest_row", "%.6g", nearest);
}

static orw_status write_rows(const orw_space *space, const orw_comm *comm, const orw_plan *plan, const char *path,
                             const float *samples, const orw_samples_list *lists, const orw_dictionary *about) {
    return orw_samples_write_rows(comm, plan, path, columns_of(space), samples, lists, about);
}

static orw_status read_rows(const orw_space *space, const char *path, float **measured, int *count) {
    ORW_LOCAL(orw_samples_free_rows) orw_sheet *sheet = NULL;
    const orw_columns *columns = columns_of(space);
    const size_t D = (size_t)columns->varying;
    ORW_CALL(orw_samples_read_rows(path, &sheet));
    if (!sheet || strcmp(sheet->columns->text, columns->text) != 0)
        return orw_error(ORW_ERR_INPUT, "%s: samples of other columns than the base model's", path);
    const double *reward = orw_sheet_extra(sheet, "reward");
    float *x = *measured = malloc((size_t)sheet->count * D * sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for %d rows", sheet->count);
    *count = 0;
    for (size_t i = 0; i < (size_t)sheet->count; i++)
        if (!reward || isfinite(reward[i]))
            orw_columns_standardise(columns, 1, sheet->rows + i * (size_t)columns->count, x + (size_t)(*count)++ * D);
    return ORW_OK;
}

static bool is_array(const char *path) {
    const char *ending = strrchr(path, '.');
    return ending && strcasecmp(ending, ".npy") == 0;
}

orw_status orw_rows_check_output(const orw_space *space, const orw_space_output *output, bool *shown) {
    const char *path = output->path;
    *shown = orw_sheet_takes(path);
    if (!*basename(path))
        return orw_error(ORW_ERR_INPUT, "%s: expected NAME.csv, NAME.tsv, NAME.h5 or NAME.npy for %s", path,
                         space->kind->name);
    if (!output->decimal_comma || (*shown && !is_array(path))) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "--decimal-comma: found with %s, expected NAME.csv or NAME.tsv", path);
}

orw_status orw_rows_show(const orw_columns *columns, const orw_space_output *output) {
    const orw_sheet sheet = {
        .columns = columns, .count = output->count, .rows = output->samples, .classes = output->classes};
    if (is_array(output->path) && sheet.classes)
        orw_warn("%s: classes are not written; NAME.csv has them", output->path);
    return orw_sheet_write(&sheet, output->path, output->decimal_comma);
}

static orw_status show(const orw_space *space, const orw_space_output *output) {
    return orw_rows_show(columns_of(space), output);
}

const orw_space_kind orw_space_rows = {.name = "rows of a table",
                                       .noun = "row",
                                       .source = "table",
                                       .learns_all_labels = true,
                                       .matches = matches,
                                       .shape = shape,
                                       .describe_flow = describe_flow,
                                       .encode = encode,
                                       .decode = decode,
                                       .check_source = orw_tabular_check_keys,
                                       .open = orw_tabular_open,
                                       .load = load,
                                       .check_config = check_config,
                                       .check_rewards = orw_rewards_take_rows,
                                       .add_provenance = add_provenance,
                                       .columns = columns_of,
                                       .trial = trial,
                                       .quantise = quantise,
                                       .metrics = metrics,
                                       .write = write_rows,
                                       .read = read_rows,
                                       .check_output = orw_rows_check_output,
                                       .show = show};
