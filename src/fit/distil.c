/* distil.c - pre-training on another model's velocity (pretrain.teacher): who may teach whom, and with which keys. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "model/shared_weights.h"
#include "pretraining.h"

/* Of a teacher without conditions the student would learn to ignore its own. */
orw_status orw_distil_check_student(const orw_pretraining *self, const orw_network *student) {
    const orw_teacher *of = self->teacher;
    ORW_CALL(orw_latents_check(&self->latents, ORW_KEY_TEACHER, of->model.network));
    if (of->guide.network) ORW_CALL(orw_latents_check(&self->latents, ORW_KEY_GUIDE, of->guide.network));
    if (self->latents.autoencoder.network && orw_config_bool(self->config, "pretrain.mirror"))
        return orw_error(ORW_ERR_INPUT, "pretrain.mirror: found true, expected false: a latent has no mirror image");
    const orw_network *teacher = of->guide.network ? of->guide.network : of->model.network;
    const int width[] = {orw_network_condition_width(teacher), orw_network_condition_width(student)};
    if (width[0] == width[1] && orw_conditions_known(teacher) == orw_conditions_known(student)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: it knows %d %s, the model to train %d %s; expected the same",
                     of->guide.network ? ORW_KEY_GUIDE : ORW_KEY_TEACHER, orw_conditions_known(teacher),
                     width[0] > 1 ? "words" : "classes", orw_conditions_known(student),
                     width[1] > 1 ? "words" : "classes");
}

/* Under other names a class would silently be another one. `none`: it is also asked without a class. */
static orw_status check_asked(const orw_place *place, const orw_pretraining *self, const char *key, const char *path,
                              const orw_network *network, bool none) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *origin = NULL;
    ORW_CALL(orw_pretraining_check_shape(&self->shape, key, path, network));
    ORW_CALL(orw_pretraining_check_elsewhere(place, key, path));
    ORW_CALL(orw_pretraining_check_origin(self, path, false));
    if (!orw_network_condition_width(network)) return ORW_OK;
    ORW_CALL(orw_dictionary_create(&origin));
    ORW_CALL(orw_given_about(place->config, key, origin));
    const char *learnt = orw_dictionary_get(origin, "data.classes");
    const char *asked = place->about ? orw_dictionary_get(place->about, "data.classes") : NULL;
    if (learnt && asked && !orw_classes_same(learnt, asked))
        return orw_error(ORW_ERR_INPUT, "%s: %s knows the classes %.300s, expected %.300s", key, path, learnt, asked);
    if (none && orw_always_conditioned(origin))
        return orw_error(ORW_ERR_INPUT,
                         "%s: %s never saw a sample without its condition; expected a model that was trained with "
                         "pretrain.condition_dropout%s",
                         key, path, strcmp(key, ORW_KEY_TEACHER) == 0 ? ", or 0 for that key here" : "");
    return ORW_OK;
}

static orw_status open_guide(const orw_place *place, orw_pretraining *self) {
    char path[ORW_PATH];
    orw_teacher *teacher = self->teacher;
    if (orw_conditions_known(teacher->model.network))
        return orw_error(ORW_ERR_INPUT, "%s: found beside a teacher that takes conditions itself, expected none",
                         ORW_KEY_GUIDE);
    ORW_CALL(orw_given_load(place->config, ORW_KEY_GUIDE, path, &teacher->guide));
    ORW_CALL(check_asked(place, self, ORW_KEY_GUIDE, path, teacher->guide.network, true));
    if (orw_conditions_known(teacher->guide.network)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: %s takes no classes, expected a model that does", ORW_KEY_GUIDE, path);
}

/* The result depends on the numbers of teacher and guide, wherever they lie. */
static orw_status open_teacher(const orw_place *place, orw_pretraining *self, char **identity) {
    char path[ORW_PATH], guide[64] = "";
    orw_teacher *teacher = self->teacher;
    ORW_CALL(orw_teacher_open(place->config, ORW_KEY_TEACHER, path, teacher));
    ORW_CALL(check_asked(place, self, ORW_KEY_TEACHER, path, teacher->model.network, self->dropout > 0));
    if (orw_model_is_given(place->config, ORW_KEY_GUIDE)) {
        ORW_CALL(open_guide(place, self));
        snprintf(guide, sizeof guide, "%s = %s\n", ORW_KEY_GUIDE, teacher->guide.digest);
    }
    if (asprintf(identity, "%s%s = %s\n%s", place->identity, ORW_KEY_TEACHER, teacher->model.digest, guide) >= 0)
        return ORW_OK;
    *identity = NULL;
    return orw_error(ORW_ERR_SYSTEM, "no memory for an identity");
}

orw_status orw_distil(const orw_fit *untaught, const orw_fit_recipe *recipe, orw_model *model) {
    ORW_LOCAL(orw_teacher_close) orw_teacher teacher = {.tape = NULL};
    ORW_LOCAL(orw_free) char *identity = NULL;
    orw_pretraining *self = recipe->context;
    orw_place place = *untaught->place;
    orw_fit fit = *untaught;
    self->teacher = &teacher;
    orw_status status = orw_comm_agree(place.comm, open_teacher(&place, self, &identity));
    if (status == ORW_OK) status = orw_network_share(place.comm, teacher.model.network, &teacher.model.values);
    if (status == ORW_OK) status = orw_network_share(place.comm, teacher.guide.network, &teacher.guide.values);
    place.identity = identity;
    fit.place = &place;
    if (status == ORW_OK) status = orw_pretraining_begin(&fit, recipe, model);
    self->teacher = NULL;
    return status;
}

/* A key of distillation that would change nothing. */
static orw_status check_needs(const orw_config *config, const char *key, double preset, bool has, const char *what) {
    const double found = strtod(orw_config_raw(config, key), NULL); /* whole or not */
    if (has || found == preset) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: found %g, expected %g without %s", key, found, preset, what);
}

orw_status orw_distil_check_keys(const orw_pretraining *self) {
    const orw_config *config = self->config;
    const bool taught = orw_model_is_given(config, ORW_KEY_TEACHER), guided = orw_model_is_given(config, ORW_KEY_GUIDE);
    const bool again = orw_config_int(config, "pretrain.passes") > 1,
               mirrors = orw_config_bool(config, "pretrain.mirror");
    if (!taught && guided)
        return orw_error(ORW_ERR_INPUT, "%s: found '%s', expected none without pretrain.teacher", ORW_KEY_GUIDE,
                         orw_config_text(config, ORW_KEY_GUIDE));
    if (mirrors && self->shape.condition_width > 1)
        return orw_error(
            ORW_ERR_INPUT,
            "pretrain.mirror: found true, expected false: a mirrored image makes its caption's left and right untrue");
    if (mirrors && !again)
        return orw_error(ORW_ERR_INPUT, "pretrain.mirror: found true, expected false with pretrain.passes = 1");
    ORW_CALL(check_needs(config, "pretrain.passes", 1, taught, ORW_KEY_TEACHER));
    ORW_CALL(check_needs(config, "pretrain.block", 32, again, "more pretrain.passes"));
    ORW_CALL(check_needs(config, "pretrain.guidance", 1, guided, ORW_KEY_GUIDE));
    return check_needs(config, "pretrain.guidance_ramp", 0, guided, ORW_KEY_GUIDE);
}
