/* pipeline.c - `orw import` and `orw info` of the folder of a UNet2DModel. */
#include "pipeline.h"

#include <string.h>

#include "cli.h"
#include "fit/fit.h"

static void print_summary(const char *name, const orw_model *model) {
    printf("%s: %s, %d tensors, %zu parameters, digest %s\n", name, orw_network_kind(model->network),
           orw_network_parameter_count(model->network), orw_network_numel(model->network), model->digest);
}

orw_status orw_cli_pipeline_import(const char *folder, const char *prefix, const char *out) {
    char place[ORW_OUTPUT];
    orw_model model = {.network = NULL};
    orw_dictionary *about = NULL;
    orw_status status;
    ORW_CALL(orw_pipeline_load_behind(folder, prefix, &model.network, &model.values, model.digest));
    ORW_TRY(status, orw_dictionary_create(&about), done);
    ORW_TRY(status, orw_describe_build(about), done);
    ORW_TRY(status, orw_pipeline_provenance(folder, about), done);
    const char *const inputs[] = {orw_dictionary_get(about, "import.file"), NULL};
    ORW_TRY(status, orw_cli_output(out, inputs, place), done);
    ORW_TRY(status, orw_cli_named(orw_model_save_small(place, model.network, model.values, about), place), done);
    print_summary(out, &model);
done:
    orw_dictionary_destroy(&about);
    orw_model_clear(&model);
    return status;
}

orw_status orw_cli_pipeline_info(const char *folder) {
    orw_model model = {.network = NULL};
    ORW_CALL(orw_pipeline_load(folder, &model.network, &model.values, model.digest));
    print_summary(folder, &model);
    const orw_dictionary *description = orw_network_description(model.network);
    for (int i = 0; i < orw_dictionary_size(description); i++) {
        const char *key, *value;
        orw_dictionary_at(description, i, &key, &value);
        if (strncmp(key, "about.", strlen("about.")) != 0) printf("  %-24s %s\n", key, value);
    }
    orw_model_clear(&model);
    return ORW_OK;
}
