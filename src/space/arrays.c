/* arrays.c - samples that are no pictures: points, sequences or fields, in the flow's own shape and units. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "kinds.h"
#include "reward/reward.h"
#include "table/tabular.h"

static const char shape_key[] = "sample_shape"; /* in a flow's description, and in the provenance of its results */

static const char *shape_text(const orw_space *space, char text[ORW_FORMATTED]) {
    const char *given = space->flow ? orw_dictionary_get(orw_network_description(space->flow), shape_key) : NULL;
    return given ? given : orw_format(text, "%zu", orw_shape_size(orw_pixels_shape(space)));
}

orw_status orw_arrays_columns(const orw_space *space, orw_columns **columns) {
    char text[ORW_FORMATTED];
    const char *shape = shape_text(space, text);
    const size_t size = orw_shape_size(orw_pixels_shape(space));
    ORW_CALL(orw_blame(shape_key, orw_columns_of_array(shape, columns)));
    if (orw_columns_width(*columns) == size) return ORW_OK;
    orw_columns_destroy(columns);
    return orw_error(ORW_ERR_INPUT, "%s: found %s, expected the shape of %zu values", shape_key, shape, size);
}

orw_status orw_arrays_check_config(const orw_config *config) {
    ORW_CALL(orw_rewards_take_rows("reward", orw_config_text(config, "reward"), false));
    ORW_CALL(orw_rewards_take_rows("evaluate.rewards", orw_config_text(config, "evaluate.rewards"), true));
    return orw_metrics_take_rows(config);
}

orw_status orw_arrays_add_provenance(const orw_space *space, orw_dictionary *about) {
    char text[ORW_FORMATTED];
    return orw_dictionary_set(about, shape_key, "%s", shape_text(space, text));
}

orw_status orw_arrays_write(const orw_space *space, const orw_comm *comm, const orw_plan *plan, const char *path,
                            const float *samples, const orw_samples_list *lists, const orw_dictionary *about) {
    ORW_LOCAL(orw_columns_destroy) orw_columns *columns = NULL;
    ORW_CALL(orw_comm_agree(comm, orw_arrays_columns(space, &columns)));
    return orw_samples_write_rows(comm, plan, path, columns, samples, lists, about);
}

orw_status orw_arrays_read(const orw_space *space, const char *path, float **measured, int *count) {
    ORW_LOCAL(orw_samples_free_rows) orw_sheet *sheet = NULL;
    const size_t D = orw_shape_size(orw_pixels_shape(space));
    ORW_CALL(orw_samples_read_rows(path, &sheet));
    if (!sheet || orw_columns_width(sheet->columns) != D)
        return orw_error(ORW_ERR_INPUT, "%s: samples of another shape than the base model's", path);
    const double *reward = orw_sheet_extra(sheet, "reward");
    float *x = *measured = malloc((size_t)sheet->count * D * sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for %d arrays", sheet->count);
    *count = 0;
    for (size_t i = 0; i < (size_t)sheet->count; i++)
        if (!reward || isfinite(reward[i])) memcpy(x + (size_t)(*count)++ * D, sheet->rows + i * D, D * sizeof *x);
    return ORW_OK;
}

orw_status orw_arrays_show(const orw_space *space, const orw_space_output *output) {
    ORW_LOCAL(orw_columns_destroy) orw_columns *columns = NULL;
    ORW_CALL(orw_arrays_columns(space, &columns));
    return orw_rows_show(columns, output);
}

static bool matches(const orw_space *space) {
    const orw_shape shape = orw_pixels_shape(space);
    return shape.height == 1 && shape.width == 1;
}

const orw_space_kind orw_space_arrays = {
    .name = "arrays", .matches = matches, .describe_flow = orw_pixels_describe_flow, ORW_STORED_AS_ARRAYS};
