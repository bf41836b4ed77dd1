/* start.c - where pre-training begins: from random weights, or from a model (pretrain.start). And whether a model from
 * elsewhere goes with the data and the settings. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "initial_model.h"
#include "model/shared_weights.h"
#include "pretraining.h"
#include "store/store.h"

/* Guidance holds a sample's condition against none, which the model then has to have seen. */
orw_status orw_pretraining_check_guidance(const orw_pretraining *self, double dropout) {
    const double guidance =
        orw_config_has(self->config, "solver.guidance") ? orw_config_real(self->config, "solver.guidance") : 1;
    if (guidance == 1 || dropout > 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "solver.guidance: found %g, but the base model would never see a sample without its condition; "
                     "expected pretrain.condition_dropout above 0, as 0.1",
                     guidance);
}

/* With optimally coupled pairs v is not the mean of x1 - x0 over all that lead to x_t, with noise drawn apart from
 * images. That is what the control variate and an SDE take it for, and what fine-tuning turns it into: the fields on
 * the way there draw less and less varied samples. */
void orw_pretraining_check_coupling(const orw_pretraining *self, bool optimal) {
    const orw_config *config = self->config;
    const bool has_runs = orw_config_has(config, "run.seeds");
    const bool varied =
        orw_config_has(config, "weight.control_variate") && orw_config_real(config, "weight.control_variate") > 0;
    const bool left_to_chance =
        orw_config_has(config, "sampler.kind") && strcmp(orw_config_text(config, "sampler.kind"), "sde") == 0;
    const bool alike = orw_config_has(config, "finetune.coupling") &&
                       strcmp(orw_config_text(config, "finetune.coupling"), "optimal") == 0;
    if (!optimal || alike || self->mode == ORW_MODE_VALIDATE || !(has_runs || varied || left_to_chance)) return;
    orw_warn("pretrain.coupling: the base model learnt from optimally coupled pairs, fine-tuning pairs independently: "
             "by that alone its samples lose variety, or leave where they should tend; expected independent, "
             "or finetune.coupling = optimal");
}

int orw_conditions_known(const orw_network *network) {
    return orw_network_condition_width(network) ? orw_network_condition_values(network) : 0;
}

/* How a model of this suite was pre-trained stands in its identity, of one from elsewhere nothing does. */
orw_status orw_pretraining_check_origin(const orw_pretraining *self, const char *path, bool conditional) {
    orw_dictionary *origin = NULL;
    ORW_CALL(orw_dictionary_create(&origin));
    orw_status status = orw_run_file_provenance(path, origin);
    const char *identity = status == ORW_OK ? orw_dictionary_get(origin, "identity") : NULL;
    if (identity) orw_pretraining_check_coupling(self, strstr(identity, "pretrain.coupling = optimal\n"));
    if (status == ORW_OK && conditional && orw_always_conditioned(origin))
        status = orw_pretraining_check_guidance(self, 0);
    orw_dictionary_destroy(&origin);
    return status;
}

/* Is the model that the key names a velocity field for these data? One without conditions fits any. */
orw_status orw_pretraining_check_shape(const orw_sample_shape *shape, const char *key, const char *path,
                                       const orw_network *network) {
    int h, w, c, conditions = orw_network_condition_width(network);
    orw_network_image_shape(network, &h, &w, &c);
    if (!orw_network_flows(network))
        return orw_error(ORW_ERR_INPUT, "%s: %s holds a %s with %d outputs, expected a flow model", key, path,
                         orw_network_kind(network), orw_network_outputs(network));
    if (h != shape->height || w != shape->width || c != shape->channels)
        return orw_error(ORW_ERR_INPUT, "%s: %s models %dx%dx%d (height, width, channels), expected %dx%dx%d", key,
                         path, h, w, c, shape->height, shape->width, shape->channels);
    if (conditions == 1 && shape->condition_width == 0)
        return orw_error(ORW_ERR_INPUT,
                         "%s: %s takes %d classes, but the images have no labels; expected a class for each", key, path,
                         orw_conditions_known(network));
    if (conditions && conditions != shape->condition_width)
        return orw_error(ORW_ERR_INPUT, "%s: %s takes a condition of %d integers, expected 0 or %d", key, path,
                         conditions, shape->condition_width);
    return ORW_OK;
}

/* Does it read the captions that the settings' own network would? */
static orw_status check_captions(const orw_fit_recipe *recipe, const char *path, const orw_network *network) {
    orw_network *fitted = NULL;
    orw_status status = ORW_OK;
    ORW_CALL(orw_given_fitted(recipe, &fitted));
    const int width = orw_network_condition_width(network), expected = orw_network_condition_width(fitted);
    const int values = orw_network_condition_values(network), known = orw_network_condition_values(fitted);
    if (width != expected || (width && values != known))
        status = orw_error(ORW_ERR_INPUT,
                           "%s: %s reads captions of %d tokens, each one of %d, expected %d tokens, each one of %d",
                           ORW_KEY_START, path, width, width ? values : 0, expected, expected ? known : 0);
    orw_network_destroy(&fitted);
    return status;
}

/* Classes may be taught anew, as of digits to garments; but not without a word. */
static orw_status tell_classes(const orw_place *place) {
    orw_dictionary *origin = NULL;
    ORW_CALL(orw_dictionary_create(&origin));
    orw_status status = orw_given_about(place->config, ORW_KEY_START, origin);
    const char *learnt = status == ORW_OK ? orw_dictionary_get(origin, "data.classes") : NULL;
    const char *asked = place->about ? orw_dictionary_get(place->about, "data.classes") : NULL;
    if (learnt && asked && !orw_classes_same(learnt, asked))
        orw_warn("%s: what it knows as %.300s it is taught as %.300s, in this order", ORW_KEY_START, learnt, asked);
    orw_dictionary_destroy(&origin);
    return status;
}

/* May the training go on from this model? It has learnt what it will; but what takes classes must take these. */
static orw_status check_start(const orw_pretraining *self, const orw_fit_recipe *recipe, const char *path,
                              const orw_network *network) {
    const char *const key = ORW_KEY_START;
    const int taken = orw_network_condition_width(network) == 1 ? orw_network_condition_values(network) : 0;
    int classes = orw_config_has(self->config, "model.classes") ? orw_config_int(self->config, "model.classes") : 0;
    if (classes == 0 && self->data && self->space.kind->learns_all_labels) classes = self->data->classes;
    ORW_CALL(orw_pretraining_check_shape(&self->shape, key, path, network));
    ORW_CALL(orw_latents_check(&self->latents, key, network));
    if (orw_network_adapter_rank(network) > 0)
        return orw_error(ORW_ERR_INPUT,
                         "%s: %s holds adapters, expected a whole model (orw export-weights --merge, orw import)", key,
                         path);
    if (self->shape.condition_width > 1) return check_captions(recipe, path, network);
    if (taken == classes) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: %s takes %d classes, but model.classes = %d; expected the same", key, path,
                     taken, classes);
}

/* A model that the result would replace is another one at every call. */
orw_status orw_pretraining_check_elsewhere(const orw_place *place, const char *key, const char *path) {
    char result[ORW_PATH];
    struct stat start, found;
    ORW_CALL(orw_place_path(place, "model.h5", result, sizeof result));
    if (stat(path, &start) != 0 || stat(result, &found) != 0 || start.st_dev != found.st_dev ||
        start.st_ino != found.st_ino)
        return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: %s is what is made here, expected another --out or a copy of it", key, path);
}

/* What the fit depends on: where it begins, and not the keys of a network that it does not make. Caller frees; NULL: no
 * memory. */
static char *identity_from(const char *identity, const char *digest) {
    const size_t length = strlen(identity) + sizeof ORW_KEY_START + strlen(digest) + sizeof " = \n";
    char *own = malloc(length), *end = own;
    for (const char *line = identity; own && *line;) {
        const size_t size = strcspn(line, "\n") + (strchr(line, '\n') != NULL);
        const bool unused =
            strncmp(line, "model.", 6) == 0 && strncmp(line, "model.precision ", strlen("model.precision ")) != 0;
        if (!unused) end = mempcpy(end, line, size);
        line += size;
    }
    if (own) snprintf(end, length - (size_t)(end - own), "%s = %s\n", ORW_KEY_START, digest);
    return own;
}

/* The fit begins with another model's network and numbers, which its result then depends on. */
static orw_status go_on(const orw_fit *from_nothing, const orw_fit_recipe *recipe, orw_model *model) {
    char path[ORW_PATH];
    orw_model start = {.network = NULL};
    orw_place place = *from_nothing->place;
    orw_fit fit = *from_nothing;
    orw_status status = orw_given_load(place.config, ORW_KEY_START, path, &start);
    if (status == ORW_OK) status = check_start(recipe->context, recipe, path, start.network);
    if (status == ORW_OK) status = orw_pretraining_check_elsewhere(&place, ORW_KEY_START, path);
    if (status == ORW_OK && place.mode != ORW_MODE_VALIDATE) status = tell_classes(&place);
    char *identity = status == ORW_OK ? identity_from(place.identity, start.digest) : NULL;
    if (status == ORW_OK && !identity) status = orw_error(ORW_ERR_SYSTEM, "no memory for an identity");
    status = orw_comm_agree(place.comm, status);
    if (status == ORW_OK) status = orw_network_share(place.comm, start.network, &start.values);
    if (status == ORW_OK) {
        place.identity = identity;
        fit.place = &place;
        fit.start = &start;
        status = orw_fit_or_load(&fit, recipe, model);
    }
    free(identity);
    orw_model_clear(&start);
    return status;
}

orw_status orw_pretraining_begin(const orw_fit *fit, const orw_fit_recipe *recipe, orw_model *model) {
    return (orw_model_is_given(fit->place->config, ORW_KEY_START) ? go_on : orw_fit_or_load)(fit, recipe, model);
}
