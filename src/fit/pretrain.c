/* pretrain.c - conditional flow matching on a data set, or on a distribution that can be drawn from at will: the model
 * that fine-tuning starts from and is held near to. It may also come from elsewhere (base.init), or go on from there
 * (start.c), or learn another model's velocity (distil.c). With an autoencoder the samples are latents, of a table
 * its standardised rows. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "fit.h"
#include "initial_model.h"
#include "pretraining.h"
#include "store/store.h"

/* Which batch the update learns from: a new one, unless a teacher's lesson is repeated. */
static int64_t batch_of(const orw_pretraining *self) {
    return self->teacher ? orw_teacher_lesson(self->teacher, self->update) : self->update;
}

/* Sample `index` of the update, and the stream that its t and x0 come from. */
static orw_status draw_from_data(orw_pretraining *self, int index, orw_stream *stream, float *x1, int *conditions) {
    const orw_dataset *data = self->data;
    int image = orw_order_at(&self->order, batch_of(self), index), width = self->shape.condition_width;
    bool mirrored = self->flip && orw_stream_below(stream, 2);
    const orw_space *space = &self->space;
    if (self->latents.z) { /* encoded in advance */
        memcpy(x1, orw_latents_at(&self->latents, image, mirrored), self->latents.D * sizeof *x1);
    } else {
        orw_dataset_image(data, image, mirrored, space->kind->encode ? self->sample : x1);
        if (space->kind->encode) ORW_CALL(space->kind->encode(space, NULL, 1, self->sample, x1));
    }
    if (data->conditions && conditions)
        memcpy(conditions, data->conditions + (size_t)image * (size_t)width, (size_t)width * sizeof *conditions);
    else if (conditions)
        *conditions = data->labels[image];
    return ORW_OK;
}

static void draw_fresh(const orw_pretraining *self, int index, float *x1, int *conditions) {
    orw_stream stream = orw_stream_open(self->seed, ORW_PURPOSE_DATA, (uint32_t)batch_of(self), (uint32_t)index);
    self->generator->draw(self->generator->context, &stream, x1, conditions);
}

static orw_tensor *flow_matching_loss(void *context, orw_tape *tape, float *gradient, int first, int count,
                                      float *report) {
    orw_pretraining *self = context;
    orw_shape shape;
    orw_network_shape(self->field.network, &shape.height, &shape.width, &shape.channels);
    const size_t D = orw_shape_size(shape);
    int width = self->shape.condition_width;
    orw_flow_shard shard;
    if (!orw_flow_shard_open(tape, count, D, width, &shard)) return NULL;
    shard.teacher = self->teacher, shard.update = self->update, shard.first = first;
    for (int i = 0; i < count; i++) {
        orw_stream *stream = &shard.stream[i];
        float *x1 = shard.x1 + (size_t)i * D;
        int *conditions = width ? shard.conditions + (size_t)i * (size_t)width : NULL;
        *stream = orw_stream_open(self->seed, ORW_PURPOSE_PRETRAIN, (uint32_t)batch_of(self), (uint32_t)(first + i));
        if (!self->data)
            draw_fresh(self, first + i, x1, conditions);
        else if (draw_from_data(self, first + i, stream, x1, conditions) != ORW_OK)
            return NULL;
        if (width && self->dropout > 0 && orw_stream_uniform(stream) < self->dropout)
            for (int c = 0; c < width; c++) conditions[c] = -1;
    }
    return orw_flow_matching(&shard, &self->field, &self->law, tape, gradient, report);
}

static orw_status describe(void *context, orw_dictionary *description) {
    const orw_pretraining *self = context;
    if (self->generator) return self->generator->describe(self->generator->context, description);
    return self->space.kind->describe_flow(&self->space, self->config, description);
}

/* A pair cannot be chosen where there is one of each. */
static orw_status check_shards(const orw_config *config) {
    const int batch = orw_config_int(config, "pretrain.batch"), shards = orw_config_int(config, "parallel.shards");
    if (shards <= batch / 2) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "parallel.shards: found %d for pretrain.batch = %d, expected at most %d with pretrain.coupling = "
                     "optimal, whose pairs are chosen within a shard",
                     shards, batch, batch / 2);
}

/* The network says whether it wants conditions; the data must have them. */
static orw_status check(void *context) {
    orw_pretraining *self = context;
    const orw_network *network = self->field.network;
    int wanted = orw_network_condition_width(network);
    if (wanted && wanted != self->shape.condition_width)
        return orw_error(ORW_ERR_INPUT, "the %s takes a condition of %d integers, but the data have %d per sample",
                         orw_network_kind(network), wanted, self->shape.condition_width);
    if (self->teacher) ORW_CALL(orw_distil_check_student(self, network));
    self->shape.condition_width = wanted;
    if (self->law.optimal) ORW_CALL(check_shards(self->config));
    if (!self->teacher) orw_pretraining_check_coupling(self, self->law.optimal); /* else the teacher's counts */
    if (wanted) ORW_CALL(orw_pretraining_check_guidance(self, self->dropout));
    if (!self->latents.autoencoder.network || self->mode == ORW_MODE_VALIDATE) return ORW_OK;
    return orw_latents_encode(&self->latents, self->data, self->data->count, self->flip);
}

/* A flow that was trained here gets the values of its autoencoder. */
static orw_status finish(void *context) {
    const orw_pretraining *self = context;
    const orw_decoder from = self->latents.autoencoder, to = orw_network_autoencoder(self->field.network, NULL);
    if (from.network) memcpy(to.values, from.values, orw_network_size(from.network) * sizeof *to.values);
    return ORW_OK;
}

static orw_status accept(void *context, const char *path, const orw_network *network) {
    const orw_pretraining *self = context;
    ORW_CALL(orw_pretraining_check_shape(&self->shape, "base.init", path, network));
    return orw_pretraining_check_origin(self, path, orw_network_condition_width(network) > 0);
}

static orw_status run(const orw_place *place, orw_pretraining *self, orw_model *model) {
    self->mode = place->mode;
    const orw_config *config = self->config = place->config;
    self->law = orw_flow_law_read(config);
    self->seed = (uint64_t)orw_config_int(config, "pretrain.seed");
    self->dropout = orw_config_real(config, "pretrain.condition_dropout");
    self->flip = orw_config_bool(config, "pretrain.flip");
    const orw_fit fit = {.place = place,
                         .section = "pretrain",
                         .init = "base.init",
                         .precision = orw_precision_of(config),
                         .ema = orw_config_real(config, "pretrain.ema"),
                         .log_every = orw_config_int(config, "pretrain.log"),
                         .loss = flow_matching_loss,
                         .context = self,
                         .update = &self->update};
    const orw_fit_recipe recipe = {self, &self->field, describe, check, accept, finish};
    const bool taught = orw_model_is_given(config, ORW_KEY_TEACHER);
    if (!orw_model_is_given(config, fit.init)) ORW_CALL(orw_distil_check_keys(self));
    const char *const key = taught                                      ? ORW_KEY_TEACHER
                            : orw_model_is_given(config, ORW_KEY_GUIDE) ? ORW_KEY_GUIDE
                                                                        : ORW_KEY_START;
    if (!orw_model_is_given(config, key) || !orw_model_is_given(config, fit.init))
        return (taught ? orw_distil : orw_pretraining_begin)(&fit, &recipe, model);
    return orw_error(ORW_ERR_INPUT, "%s: found '%s' beside %s = %s, with which nothing is trained; expected %s = none",
                     key, orw_config_text(config, key), fit.init, orw_config_text(config, fit.init), fit.init);
}

static orw_status run_on_data(const orw_place *place, const orw_dataset *data, orw_decoder autoencoder,
                              orw_model *model) {
    const orw_config *config = place->config;
    int conditions = data->conditions ? data->condition_width : data->labels != NULL;
    const orw_space space = orw_space_resolve((orw_space){.data = data, .decoder = autoencoder});
    ORW_LOCAL(orw_free) float *sample = malloc(orw_shape_size(space.kind->shape(&space)) * sizeof *sample);
    if (!sample) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for one %s", data->name, space.kind->noun);
    orw_pretraining self = {.data = data,
                            .space = space,
                            .sample = sample,
                            .latents = {.autoencoder = autoencoder},
                            .shape = {data->height, data->width, data->channels, conditions}};
    if (data->conditions && orw_config_bool(config, "pretrain.flip"))
        return orw_error(ORW_ERR_INPUT,
                         "pretrain.flip: found true, expected false for %s: a mirrored image makes its "
                         "caption's left and right untrue (scenes.flip mirrors both)",
                         data->name);
    ORW_CALL(orw_order_open((uint64_t)orw_config_int(config, "pretrain.seed"), data->count,
                            orw_config_int(config, "pretrain.batch"), &self.order));
    orw_status status = run(place, &self, model);
    orw_latents_clear(&self.latents);
    orw_order_close(&self.order);
    return status;
}

orw_status orw_pretrain(const orw_place *place, const orw_dataset *data, orw_model *model) {
    return run_on_data(place, data, (orw_decoder){NULL, NULL}, model);
}

orw_status orw_pretrain_latent(const orw_place *place, const orw_dataset *data, const orw_model *autoencoder,
                               orw_model *model) {
    orw_place own = *place;
    if (asprintf(&own.identity, "%sautoencoder = %s\n", place->identity, autoencoder->digest) < 0)
        return orw_error(ORW_ERR_SYSTEM, "no memory for an identity");
    const orw_status status =
        run_on_data(&own, data, orw_network_autoencoder(autoencoder->network, autoencoder->values), model);
    free(own.identity);
    return status;
}

orw_status orw_pretrain_generator(const orw_place *place, const orw_generator *generator, orw_model *model) {
    if (orw_config_bool(place->config, "pretrain.flip"))
        return orw_error(ORW_ERR_INPUT, "pretrain.flip: found true, expected false for images that are made here (of "
                                        "scenes scenes.flip mirrors both image and caption)");
    orw_pretraining self = {
        .generator = generator,
        .shape = {generator->height, generator->width, generator->channels, generator->condition_width}};
    return run(place, &self, model);
}
