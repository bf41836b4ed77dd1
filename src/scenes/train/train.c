/* train.c - what the trainers of scene readers share: from a loss and a test to a fitted network. */
#include <stdlib.h>
#include <string.h>

#include "batches.h"
#include "reward/reward.h"

static orw_status describe(void *context, orw_dictionary *description) {
    const orw_scene_reader *self = context;
    const int size = self->data->options->size;
    ORW_CALL(orw_tower_describe(self->place, self->section, self->kind, size, size, 3, description));
    if (strcmp(self->kind, "detector") == 0 && orw_scene_of_cubes(self->data->options))
        ORW_CALL(orw_dictionary_set(description, "cubes", "true"));
    if (strcmp(self->kind, "detector") == 0)
        return orw_dictionary_set(description, "outputs", "%d", orw_detector_outputs(self->kinds));
    ORW_CALL(orw_dictionary_set(description, "tokens", "%d", ORW_CAPTION_TOKENS));
    return orw_dictionary_set(description, "vocabulary", "%d", orw_vocabulary_size(self->kinds));
}

/* Said before anything is trained. */
static orw_status check(void *context) {
    const orw_scene_reader *self = context;
    const int shards = orw_config_int(self->place->config, "parallel.shards");
    if (shards * self->together <= self->batch) return ORW_OK;
    return orw_error(
        ORW_ERR_INPUT,
        "parallel.shards: found %d for %s.batch = %d, expected at most %d, so that a shard has %d images to "
        "hold against each other",
        shards, self->section, self->batch, self->batch / self->together, self->together);
}

/* How good it is, in the place's evaluation.h5. */
static orw_status finish(void *context) {
    const orw_scene_reader *self = context;
    size_t count = 0;
    while (self->columns[count].name) count++;
    double *row = calloc(count, sizeof *row);
    orw_status status = row ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for an evaluation");
    if (status == ORW_OK && orw_comm_rank(self->place->comm) == 0) status = self->test(self, row);
    status = orw_comm_agree(self->place->comm, status);
    if (status == ORW_OK) self->tell(self, row);
    if (status == ORW_OK) status = orw_place_evaluation(self->place, self->columns, row);
    free(row);
    return status;
}

orw_status orw_scene_reader_fit(orw_scene_reader *self, orw_model *model) {
    const orw_config *config = self->place->config;
    const orw_fit_recipe recipe = {self, &self->field, describe, check, NULL, finish};
    self->seed = orw_section_seed(config, self->section);
    self->batch = orw_section_batch(config, self->section);
    self->kinds = orw_scene_data_kinds(self->data);
    return orw_fit_section(self->place, self->section, 0.99, self->loss, &self->update, &recipe, model);
}
