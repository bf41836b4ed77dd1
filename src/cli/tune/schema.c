/* schema.c - saves the schema of a table where its user can correct it, and takes the corrections. */
#include "schema.h"

#include <stdlib.h>
#include <string.h>

#include "base/config_lines.h"
#include "model/latent.h"
#include "store/store.h"

static const char *value_of(const tune_settings *settings, const char *key) {
    const char *value = orw_dictionary_get(settings->keys, key);
    return value ? value : "";
}

/* A given model brings its own types. */
static bool has_schema(const tune_settings *settings) {
    return settings->table && (*value_of(settings, "data.types") || *value_of(settings, "data.fix")) &&
           !*value_of(settings, "base.init") && !*value_of(settings, "pretrain.start");
}

/* NULL: --out has none yet, or the run will refuse it. */
static orw_network *load_base_model(const tune_request *request, const tune_settings *settings) {
    const char *path = ORW_FORMAT("%s/%s/base/model.h5", request->out, value_of(settings, "experiment.name"));
    orw_network *base = NULL;
    ORW_LOCAL(orw_free) float *values = NULL;
    return orw_file_exists(path) && orw_model_load(path, &base, &values, NULL) == ORW_OK ? base : NULL;
}

/* As the run will. */
static orw_status open_table(const tune_settings *settings, const orw_network *base, bool quiet, orw_dataset **table) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    ORW_CALL(
        orw_config_create(&config, (const orw_option *const[]){orw_tabular_options, orw_column_type_options, NULL}));
    for (int i = 0; i < orw_dictionary_size(settings->keys); i++) {
        const char *key, *value;
        orw_dictionary_at(settings->keys, i, &key, &value);
        if (orw_config_has(config, key)) ORW_CALL(orw_config_assign(config, "--set", key, value));
    }
    orw_log_enable(!quiet);
    const orw_status status = orw_tabular_open_trained(value_of(settings, "data.set"), config,
                                                       base ? orw_network_columns(base) : NULL, table, NULL);
    if (status == ORW_OK) orw_dataset_tell(*table);
    orw_log_enable(true);
    return status;
}

/* The table's error with these types, or "". They stay in the settings. */
static orw_status try_types(tune_settings *settings, const orw_network *base, const char *types,
                            char error[ORW_FORMATTED]) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *table = NULL;
    ORW_CALL(orw_dictionary_set(settings->keys, "data.types", "%s", types));
    orw_format(error, "%s", open_table(settings, base, true, &table) == ORW_OK ? "" : orw_error_text());
    return ORW_OK;
}

/* The run sees corrections only as data.types, so the errors that they cause are told here, with their file. */
static orw_status take_corrections(const char *path, const char *types, const orw_network *base,
                                   tune_settings *settings) {
    static const char key[] = "data.types: ";
    ORW_LOCAL(orw_free) char *asked = strdup(value_of(settings, "data.types"));
    if (!asked) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    char with[ORW_FORMATTED], without[ORW_FORMATTED];
    ORW_CALL(try_types(settings, base, types, with));
    if (!*with) return ORW_OK;
    ORW_CALL(try_types(settings, base, asked, without));
    const bool names_key = strncmp(with, key, strlen(key)) == 0;
    const bool theirs = !*without || (names_key && strcmp(with, without) != 0);
    if (!theirs) return orw_error(ORW_ERR_INPUT, "%s", with);
    return orw_error(ORW_ERR_INPUT, "%s: %s", path, with + (names_key ? strlen(key) : 0));
}

/* Results depend on the words of data.types. Words that only confirm a guess must not start them again, so the base
 * model's take their place, as long as those give its columns. */
static orw_status keep_confirmed_types(const orw_network *base, tune_settings *settings) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *as_asked = NULL, *as_before = NULL;
    const orw_columns *trained = base ? orw_network_columns(base) : NULL;
    if (!trained || open_table(settings, base, true, &as_asked) != ORW_OK) return ORW_OK;
    const char *before = orw_columns_confirmed_types(orw_tabular_of(as_asked)->columns, trained);
    if (!before || strcmp(before, value_of(settings, "data.types")) == 0) return ORW_OK;
    ORW_LOCAL(orw_free) char *asked = strdup(value_of(settings, "data.types"));
    if (!asked) return orw_error(ORW_ERR_SYSTEM, "out of memory");
    ORW_CALL(orw_dictionary_set(settings->keys, "data.types", "%s", before));
    const bool same = open_table(settings, base, true, &as_before) == ORW_OK &&
                      strcmp(orw_tabular_of(as_before)->columns->text, trained->text) == 0;
    return same ? ORW_OK : orw_dictionary_set(settings->keys, "data.types", "%s", asked);
}

orw_status orw_tune_read_schema(const tune_request *request, tune_settings *settings,
                                orw_schema_corrections *corrections) {
    const char *path = ORW_FORMAT("%s/schema.csv", request->out);
    if (!has_schema(settings)) return ORW_OK;
    ORW_LOCAL(orw_network_destroy) orw_network *base = load_base_model(request, settings);
    ORW_CALL(orw_schema_read(path, value_of(settings, "data.encoding"), value_of(settings, "data.types"), corrections));
    if (corrections->types) ORW_CALL(take_corrections(path, corrections->types, base, settings));
    return keep_confirmed_types(base, settings);
}

orw_status orw_tune_write_schema(const tune_request *request, const tune_settings *settings,
                                 const orw_schema_corrections *corrections) {
    const char *path = ORW_FORMAT("%s/schema.csv", request->out);
    if (!has_schema(settings)) return ORW_OK;
    ORW_LOCAL(orw_network_destroy) orw_network *base = load_base_model(request, settings);
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *table = NULL;
    ORW_CALL(open_table(settings, base, !request->prepare, &table));
    ORW_CALL(orw_schema_write(path, orw_tabular_of(table)->columns, corrections));
    orw_log("%s has the columns' types; to correct one, change it there and repeat this command", path);
    return ORW_OK;
}
