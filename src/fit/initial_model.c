/* initial_model.c - a model from elsewhere in place of one that is fitted (base.init, classifier_a.init, ..): one that
 * comes with the source, an imported checkpoint, or any model file of the suite. */
#include <stdlib.h>
#include <string.h>

#include "base/named.h"
#include "initial_model.h"
#include "model/latent.h"
#include "model/torch.h"
#include "prompted.h"
#include "store/outline.h"
#include "store/pipeline.h"

bool orw_model_is_given(const orw_config *config, const char *key) {
    const char *name = orw_config_has(config, key) ? orw_config_text(config, key) : "";
    return *name && strcmp(name, "none") != 0;
}

/* Is one of these (data.train: name and digest) the part of CIFAR-10 that a model was trained on, the other the whole?
 */
static bool is_part(const char *one, const char *other) {
    static const char part[] = "cifar10-subset-train ", whole[] = "cifar10-train ";
    return strncmp(one, part, strlen(part)) == 0 && strncmp(other, whole, strlen(whole)) == 0;
}

/* The data set `drawn` is there for the models of CIFAR-10. */
static bool stands_in(const char *at_hand, const char *learnt) {
    static const char drawn[] = "cifar10-drawn-train ", any[] = "cifar10-";
    return strncmp(at_hand, drawn, strlen(drawn)) == 0 && strncmp(learnt, any, strlen(any)) == 0;
}

/* Equal images have one digest, whatever their name. */
static bool is_same(const char *one, const char *other) {
    const char *a = strstr(one, " sha256 "), *b = strstr(other, " sha256 ");
    return a && b ? strcmp(a, b) == 0 : strcmp(one, other) == 0;
}

/* NULL where classes are called by their numbers, "0|1|2": that says what a reward is told, not what they are. */
static const char *names_in(const orw_dictionary *about) {
    const char *names = orw_dictionary_get(about, "data.classes"), *at = names;
    for (long c = 0; at && *at; c++) {
        char *rest;
        if (strtol(at, &rest, 10) != c || rest == at || (*at == '0' && c > 0)) return names;
        if (*rest && *rest != '|') return names;
        at = *rest ? rest + 1 : rest;
    }
    return NULL;
}

/* A model knows its classes by number: under other names they would be others, without a word. `other`: there are data,
 * and they are not those that it has learnt from. A classifier may judge what it was not made for. */
static orw_status check_classes(const char *key, const char *path, const orw_network *network, const char *learnt,
                                const char *asked, bool other) {
    const int width = orw_network_condition_width(network);
    const bool judges = strcmp(orw_network_kind(network), "classifier") == 0;
    if (judges && learnt && asked && !orw_classes_same(learnt, asked))
        orw_warn("%s: %s knows the classes %.300s: they are taken for %.300s, in this order", key, path, learnt, asked);
    if (width != 1 && width != ORW_CLASS_TOKENS) return ORW_OK;
    if (asked && !learnt && other)
        orw_warn("%s: %s does not name its classes: they are taken for %.300s, in this order", key, path, asked);
    if (learnt && !asked && other)
        orw_warn("%s: %s knows the classes %.300s: they are taken for the data's, which have no names, in this order",
                 key, path, learnt);
    if (!learnt || !asked || orw_classes_same(learnt, asked)) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: %s knows the classes %.300s, expected %.300s", key, path, learnt, asked);
}

/* Was it trained on these data, or on a part of CIFAR-10 where the other side has the whole? One that comes with the
 * source must have been: nothing else is known of it. A file that was named is its user's choice. */
static orw_status check_data(const orw_place *place, const char *key, const char *path, bool bundled,
                             const orw_network *network, const orw_dictionary *origin) {
    const char *expected = orw_dictionary_get(place->about, "data.train");
    const char *found = orw_dictionary_get(origin, "data.train");
    const bool other = expected && !(found && (is_same(found, expected) || stands_in(expected, found)));
    const bool related = expected && found && (is_part(found, expected) || is_part(expected, found));
    if (other && bundled && !related)
        return orw_error(
            ORW_ERR_INPUT,
            "%s: %s was trained on %s, expected %s (none: it is trained; by its path, %s, it is taken all the same)",
            key, path, found ? found : "data that it does not name", expected, path);
    if (other && found) orw_warn("%s: %s was trained on %s, not on %s", key, path, found, expected);
    return check_classes(key, path, network, names_in(origin), names_in(place->about), other);
}

orw_status orw_given_fitted(const orw_fit_recipe *recipe, orw_network **fitted) {
    orw_dictionary *description = NULL;
    ORW_CALL(orw_dictionary_create(&description));
    orw_status status = recipe->describe(recipe->context, description);
    if (status == ORW_OK) status = orw_network_create(description, fitted);
    orw_dictionary_destroy(&description);
    return status;
}

/* Does it see and say what the one that would be fitted does? How it is built inside is its own affair. */
static orw_status check_like(const orw_fit_recipe *recipe, const char *key, const char *path,
                             const orw_network *network) {
    orw_network *fitted = NULL;
    int h, w, c, height, width, channels;
    orw_status status = ORW_OK;
    ORW_CALL(orw_given_fitted(recipe, &fitted));
    orw_network_shape(network, &h, &w, &c);
    orw_network_shape(fitted, &height, &width, &channels);
    if (strcmp(orw_network_kind(network), orw_network_kind(fitted)) != 0 || h != height || w != width ||
        c != channels || orw_network_outputs(network) != orw_network_outputs(fitted))
        status = orw_error(ORW_ERR_INPUT,
                           "%s: %s holds a %s of %dx%dx%d (height, width, channels) with %d outputs, expected a %s of "
                           "%dx%dx%d with %d",
                           key, path, orw_network_kind(network), h, w, c, orw_network_outputs(network),
                           orw_network_kind(fitted), height, width, channels, orw_network_outputs(fitted));
    orw_network_destroy(&fitted);
    return status;
}

/* What the place's files say of themselves, but with what the model has learnt in place of the data at hand. */
static orw_status tell_origin(const orw_place *place, const orw_dictionary *origin, orw_dictionary *about) {
    static const char *const learnt[] = {"data.train", "data.classes", "data.shown", "data.conditioned"};
    ORW_CALL(orw_dictionary_add(about, place->about));
    for (size_t i = 0; i < sizeof learnt / sizeof *learnt; i++) {
        const char *said = orw_dictionary_get(origin, learnt[i]);
        orw_dictionary_remove(about, learnt[i]);
        if (said) ORW_CALL(orw_dictionary_set(about, learnt[i], "%s", said));
    }
    return ORW_OK;
}

/* The model under its own identity: what a fit would have depended on plays no part. */
static orw_status keep(const orw_fit *fit, const orw_fit_recipe *recipe, orw_field field, const char *digest,
                       const orw_dictionary *about) {
    char identity[64];
    orw_place own = *fit->place;
    orw_place_state found;
    snprintf(identity, sizeof identity, "%s = %s\n", fit->init, digest);
    own.identity = identity;
    own.about = about;
    ORW_CALL(orw_place_inspect(&own, "model.h5", &found));
    if (found == ORW_PLACE_COMPLETE) return ORW_OK;
    if (found == ORW_PLACE_INTERRUPTED)
        return orw_error(ORW_ERR_INPUT, "%s: an interrupted fit is there, expected an empty place for %s",
                         own.directory, fit->init);
    *recipe->field = field;
    if (recipe->finish) ORW_CALL(recipe->finish(recipe->context));
    return orw_place_finish(&own, "model.h5", field.network, field.values);
}

/* The file that the key names, in path[ORW_PATH]; *bundled: it comes with the source. */
static orw_status locate(const orw_config *config, const char *key, char *path, bool *bundled) {
    const char *name = orw_config_text(config, key);
    char found[ORW_OUTPUT], reason[1024];
    if (orw_is_torch_source(name) && orw_config_has(config, "python.interpreter") &&
        strcmp(orw_config_text(config, "python.interpreter"), "python3") != 0)
        orw_torch_use_interpreter(orw_config_text(config, "python.interpreter"));
    if (orw_is_torch_source(name)) ORW_CALL(orw_prompted_tell_torch(orw_prompted_text(config)));
    const bool bare = orw_model_is_bare_name(name); /* then it is a name, whatever lies in the working directory */
    if ((bare ? orw_model_by_name : orw_model_locate)(name, found) != ORW_OK) {
        snprintf(reason, sizeof reason, "%s", orw_error_text());
        if (!bare) return orw_error(ORW_ERR_INPUT, "%s: %s", key, reason);
        return orw_error(ORW_ERR_INPUT, "%s: %s (a file elsewhere: with its path, as ./%s; none: it is trained)", key,
                         reason, name);
    }
    *bundled = bare && !orw_is_pipeline(found);
    if (snprintf(path, ORW_PATH, "%s", found) < ORW_PATH) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: found a path of %zu characters, expected fewer than %d", key, strlen(found),
                     ORW_PATH);
}

static bool is_prompted(const orw_config *config, const char *key) {
    return strcmp(key, "base.init") == 0 && orw_prompted_is_asked(config);
}

static orw_status load(const orw_config *config, const char *key, const char *path, orw_model *model) {
    ORW_CALL(orw_model_load(path, &model->network, &model->values, model->digest));
    return is_prompted(config, key) ? orw_prompted_make_base(config, model) : ORW_OK;
}

static orw_status read_origin(const orw_config *config, const char *key, const char *path, orw_dictionary *origin) {
    ORW_CALL(orw_run_file_provenance(path, origin));
    return is_prompted(config, key) ? orw_prompted_tell_base(config, origin) : ORW_OK;
}

orw_status orw_given_load(const orw_config *config, const char *key, char *path, orw_model *model) {
    bool bundled = false;
    ORW_CALL(locate(config, key, path, &bundled));
    return load(config, key, path, model);
}

orw_status orw_given_outline(const orw_config *config, const char *key, char *path, orw_model *model) {
    bool bundled = false;
    ORW_CALL(locate(config, key, path, &bundled));
    return is_prompted(config, key) ? load(config, key, path, model) : orw_model_outline(path, &model->network, NULL);
}

/* Labels that a network takes; 0: none. */
static int labels_of(const orw_network *network) {
    const char *labels = orw_dictionary_get(orw_network_description(network), "num_classes");
    return orw_network_condition_width(network) == 1 && labels ? atoi(labels) : 0;
}

orw_status orw_given_shape(const orw_config *config, const char *key, int *height, int *width, int *channels,
                           int *classes) {
    char path[ORW_PATH];
    orw_model model = {.network = NULL};
    ORW_CALL(orw_given_outline(config, key, path, &model));
    orw_network_image_shape(model.network, height, width, channels);
    *classes = labels_of(model.network);
    orw_model_clear(&model);
    return ORW_OK;
}

orw_status orw_given_about(const orw_config *config, const char *key, orw_dictionary *about) {
    char path[ORW_PATH];
    bool bundled = false;
    ORW_CALL(locate(config, key, path, &bundled));
    return read_origin(config, key, path, about);
}

int orw_classes_learnt(const orw_dictionary *about, int classes, int *learnt) {
    const char *shown = orw_dictionary_get(about, "data.shown");
    int count = 0;
    for (char *rest; shown; shown = *rest == ',' ? rest + 1 : NULL) { /* "0-53,55" */
        const long first = strtol(shown, &rest, 10), last = *rest == '-' ? strtol(rest + 1, &rest, 10) : first;
        if (rest == shown || first < 0 || last >= classes) break;
        for (long c = first; c <= last && count < classes; c++) learnt[count++] = (int)c;
    }
    for (int c = 0; count == 0 && c < classes; c++) learnt[c] = c;
    return count ? count : classes;
}

bool orw_always_conditioned(const orw_dictionary *about) {
    const char *identity = orw_dictionary_get(about, "identity"), *said = orw_dictionary_get(about, "data.conditioned");
    if (said) return strcmp(said, "always") == 0;
    return identity && strstr(identity, "pretrain.condition_dropout = 0\n");
}

orw_status orw_given_take(const orw_fit *fit, const orw_fit_recipe *recipe, orw_model *model) {
    const orw_place *place = fit->place;
    char path[ORW_PATH];
    bool bundled = false;
    orw_dictionary *origin = NULL, *about = NULL;
    orw_status status = locate(place->config, fit->init, path, &bundled);
    if (status == ORW_OK) status = load(place->config, fit->init, path, model);
    if (status == ORW_OK)
        status = recipe->accept ? recipe->accept(recipe->context, path, model->network)
                                : check_like(recipe, fit->init, path, model->network);
    if (status == ORW_OK) status = orw_dictionary_create(&origin);
    if (status == ORW_OK) status = read_origin(place->config, fit->init, path, origin);
    if (status == ORW_OK) status = check_data(place, fit->init, path, bundled, model->network, origin);
    if (status == ORW_OK) status = orw_dictionary_create(&about);
    if (status == ORW_OK) status = tell_origin(place, origin, about);
    status = orw_comm_agree(place->comm, status);
    if (status == ORW_OK) orw_log("%s: %s (%s) needs no pre-training", fit->init, path, model->digest);
    if (status == ORW_OK && place->mode != ORW_MODE_ESTIMATE)
        status = keep(fit, recipe, (orw_field){model->network, model->values}, model->digest, about);
    orw_dictionary_destroy(&about);
    orw_dictionary_destroy(&origin);
    if (status != ORW_OK) orw_model_clear(model);
    return status;
}
