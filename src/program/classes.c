/* classes.c - the images, where there are any, and the model that fine-tuning starts from. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "classes.h"
#include "fit/prompted.h"
#include "frame.h"
#include "model/shared_weights.h"
#include "samples.h"
#include "scenes/scenes.h"
#include "store/model_text.h"

/* Labels without a name are called by their number. */
static orw_status name_labels(const orw_dataset *train, orw_classes *own) {
    enum { DIGITS = 12 };
    const size_t classes = (size_t)train->classes;
    own->classes = train->classes;
    if (!train->labels) return ORW_OK;
    own->texts = malloc((classes + 1) * sizeof *own->texts);
    own->names = train->nouns ? NULL : malloc(classes * DIGITS + 1);
    if (!own->texts || (!train->nouns && !own->names))
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d names", train->name, train->classes);
    for (int c = 0; c < train->classes; c++) {
        char *number = own->names ? own->names + c * DIGITS : NULL;
        if (number) snprintf(number, DIGITS, "%d", c);
        own->texts[c] = number ? number : train->nouns[c];
    }
    return ORW_OK;
}

/* What a model of classes is asked for: the images' captions, else their labels. */
static orw_status find_classes(const orw_config *config, orw_dataset *train, orw_classes *own) {
    int height, width, channels, taken = orw_config_int(config, "model.classes");
    if (taken == 0 && orw_space_resolve((orw_space){.data = train}).kind->learns_all_labels) taken = train->classes;
    if (orw_model_is_given(config, "base.init"))
        ORW_CALL(orw_given_shape(config, "base.init", &height, &width, &channels, &taken));
    if (taken == 0 && orw_config_int(config, "model.classes") > 0)
        return orw_error(ORW_ERR_INPUT, "model.classes: found %d, but the model that base.init names takes no classes",
                         orw_config_int(config, "model.classes"));
    /* Nobody expects those of the sprites, which are there by default, to be learnt. */
    const bool sprites = strncmp(train->name, "sprites", strlen("sprites")) == 0;
    if (taken == 0 && (train->captions || (train->labels && train->classes > 1 && !sprites)))
        orw_log("%s: the model does not learn its %s (model.classes)", train->name,
                train->captions ? "captions" : "classes");
    own->taken = taken;
    if (taken == 0) return ORW_OK;
    ORW_CALL(train->captions ? orw_dataset_condition_on_captions(train, &own->texts, &own->classes)
                             : name_labels(train, own));
    if (own->classes <= taken) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: %d %s, but the model takes %d; expected model.classes = %d", train->name,
                     own->classes, train->captions ? "different captions" : "classes", taken, own->classes);
}

static orw_status load_images(orw_experiment *self) {
    orw_classes *own = self->own;
    if (!self->images.train) ORW_CALL(orw_images_load(self->program->config, self->program->about, &self->images));
    snprintf(own->name, sizeof own->name, "%s", self->images.train->name);
    return find_classes(self->program->config, self->images.train, own);
}

/* The classes that the base model has learnt, and what its file calls them. It may take more than it was shown; then
 * data.shown is there, but in older files, where a name may have a "|" in it. */
static orw_status learn_classes(const orw_dictionary *about, orw_classes *own) {
    const char **names;
    int count;
    ORW_CALL(orw_classes_names(about, &names, &count));
    if (count == 0 || count > own->taken || (count < own->taken && !orw_dictionary_get(about, "data.shown"))) {
        free(names);
    } else {
        own->classes = count;
        own->texts = names;
    }
    own->shown = orw_classes_learnt(about, own->classes, own->every);
    return ORW_OK;
}

/* The base model alone says what a sample is. */
static orw_status look_at_base(orw_experiment *self) {
    const orw_config *config = self->program->config;
    orw_classes *own = self->own;
    orw_reward_host *host = &self->host;
    if (!orw_model_is_given(config, "base.init"))
        return orw_error(ORW_ERR_INPUT, "data.set: none, expected base.init to name a model to start from");
    snprintf(self->images.parents, sizeof self->images.parents, "data = none\n");
    snprintf(own->name, sizeof own->name, "%.100s", orw_config_text(config, "base.init"));
    ORW_CALL(orw_given_shape(config, "base.init", &host->height, &host->width, &host->channels, &own->taken));
    own->classes = own->taken;
    return ORW_OK;
}

/* A class without a training image, as 0 in folders named 1 and 2, is not asked for: no model has learnt it. */
static int classes_shown(const orw_dataset *train, int classes, int *every) {
    const bool by_label = train->labels && !train->conditions; /* each caption is an image's */
    int count = 0;
    for (int c = 0; c < classes; c++) every[c] = !by_label;
    for (int i = 0; i < train->count && classes && by_label; i++) every[train->labels[i]] = 1;
    for (int c = 0; c < classes; c++)
        if (every[c]) every[count++] = c;
    return count;
}

/* So that nobody else asks for the others: orw sample, or a run that has the model and no images. "0-53,55". */
static orw_status tell_shown(const orw_classes *own, orw_dictionary *about) {
    ORW_LOCAL(orw_free) char *list = NULL;
    size_t size = 0;
    if (own->shown == own->taken) return ORW_OK;
    FILE *out = open_memstream(&list, &size);
    for (int k = 0, last; k < own->shown && out; k = last + 1) {
        for (last = k; last + 1 < own->shown && own->every[last + 1] == own->every[last] + 1;) last++;
        fprintf(out, "%s%d", k ? "," : "", own->every[k]);
        if (last > k) fprintf(out, "-%d", own->every[last]);
    }
    if (!out || fclose(out) != 0) return orw_error(ORW_ERR_SYSTEM, "no memory for %d classes", own->shown);
    return orw_dictionary_set(about, "data.shown", "%s", list);
}

static bool has_foreign_reward(const orw_config *config) {
    const char *all =
        ORW_FORMAT("%s %s", orw_config_text(config, "reward"), orw_config_text(config, "evaluate.rewards"));
    return strstr(all, "command:") || strstr(all, "plugin:") || strstr(all, "python:");
}

/* Commands and plugins are told what the classes are called. Where the base model's file alone says so, its weights,
 * which runs depend on, do not. */
static orw_status depend_on_classes(orw_experiment *self) {
    const char *names = orw_dictionary_get(self->program->about, "data.classes");
    const char *shown = orw_dictionary_get(self->program->about, "data.shown");
    char digest[2][ORW_SHA256_TEXT] = {"", ""};
    if (!has_foreign_reward(self->program->config) || (!names && !shown)) return ORW_OK;
    if (names) ORW_CALL(orw_sha256_bytes(names, strlen(names), digest[0]));
    if (shown) ORW_CALL(orw_sha256_bytes(shown, strlen(shown), digest[1]));
    snprintf(self->images.parents, sizeof self->images.parents, "data = none\nclasses = %s %s\n", digest[0], digest[1]);
    return ORW_OK;
}

/* Models name their classes, so that none is taken for another's (base.init). One that saw no sample without its class
 * cannot be guided, nor can what becomes of it. `given`: the provenance of base.init, if there is one. */
static orw_status tell_classes(const orw_program *program, const orw_classes *own, const orw_dictionary *given) {
    const bool always =
        given ? orw_always_conditioned(given) : orw_config_real(program->config, "pretrain.condition_dropout") == 0;
    if (own->texts && strcmp(orw_config_text(program->config, "data.set"), "none") == 0)
        ORW_CALL(orw_dictionary_set(program->about, "data.classes", "%s", orw_dictionary_get(given, "data.classes")));
    else if (own->texts)
        ORW_CALL(orw_classes_tell(own->classes, own->texts, program->about));
    ORW_CALL(tell_shown(own, program->about));
    if (orw_prompted_is_asked(program->config)) /* sheets of samples get a column for each */
        ORW_CALL(orw_dictionary_set(program->about, "prompts.count", "%d", own->shown));
    return own->taken && always ? orw_dictionary_set(program->about, "data.conditioned", "always") : ORW_OK;
}

static orw_status parse_captions(const orw_network *network, orw_classes *own) {
    ORW_LOCAL(orw_sprites_destroy) orw_sprites *sprites = NULL;
    const int nouns = orw_network_condition_values(network) - orw_vocabulary_size(0);
    ORW_CALL(orw_sprites_load(NULL, &sprites));
    if (orw_network_condition_width(network) != ORW_CAPTION_TOKENS || nouns < 1 || nouns > sprites->nouns)
        return orw_error(ORW_ERR_INPUT, "%s: found a %s, expected a model of scenes", own->name,
                         orw_network_kind(network));
    for (int i = 0; i < own->classes; i++) {
        orw_caption caption;
        ORW_CALL(orw_caption_parse(sprites, nouns, own->texts[i], &caption));
        orw_caption_tokens(&caption, own->tokens + (size_t)i * ORW_CAPTION_TOKENS);
    }
    return ORW_OK;
}

/* A model of scenes is asked for base.prompts, on which its runs then depend. */
static orw_status learn_prompts(orw_experiment *self, orw_classes *own) {
    ORW_LOCAL(orw_model_clear) orw_model model = {.network = NULL};
    const char *all = orw_prompted_text(self->program->config);
    char path[ORW_PATH];
    uint64_t digest = 0;
    orw_prompt_list list = {.count = 0};
    const orw_status status = orw_prompted_split(all, &list);
    own->texts = list.text, own->names = list.memory;
    self->runs.setup.conditions.count = own->shown = own->classes = list.count;
    ORW_CALL(status);
    if (list.count == 0)
        return orw_error(ORW_ERR_INPUT,
                         "%s: found a model of texts without prompts, expected `orw tune --prompts FILE` or "
                         "base.prompts, with lines such as \"a cat on the left of a dog\"",
                         own->name);
    own->tokens = malloc((size_t)list.count * ORW_CAPTION_TOKENS * sizeof *own->tokens);
    if (!own->tokens) return orw_error(ORW_ERR_SYSTEM, "no memory for %d prompts", list.count);
    ORW_CALL(orw_given_load(self->program->config, "base.init", path, &model));
    ORW_CALL(parse_captions(model.network, own));
    for (int i = 0; i < list.count; i++) digest = orw_digest(list.text[i], strlen(list.text[i]) + 1, digest);
    snprintf(self->images.parents, sizeof self->images.parents, "data = none\nprompts = %016" PRIx64 "\n", digest);
    self->host.condition_width = ORW_CAPTION_TOKENS;
    return orw_dictionary_set(self->program->about, "prompts.count", "%d", list.count);
}

static orw_status load(orw_experiment *self) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *given = NULL;
    const orw_config *config = self->program->config;
    const bool none = strcmp(orw_config_text(config, "data.set"), "none") == 0;
    orw_classes *own = self->own;
    ORW_CALL(none ? look_at_base(self) : load_images(self));
    own->every = malloc(((size_t)own->classes + 1) * sizeof *own->every);
    if (!own->every) return orw_error(ORW_ERR_SYSTEM, "no memory for %d classes", own->classes);
    if ((none || own->taken) && orw_model_is_given(config, "base.init")) {
        ORW_CALL(orw_dictionary_create(&given));
        ORW_CALL(orw_given_about(config, "base.init", given));
    }
    if (none && orw_model_text_input(orw_config_text(config, "base.init")) == ORW_READS_CAPTIONS)
        return learn_prompts(self, own);
    if (none)
        ORW_CALL(learn_classes(given, own));
    else
        own->shown = classes_shown(self->images.train, own->classes, own->every);
    ORW_CALL(tell_classes(self->program, own, given));
    if (none) ORW_CALL(depend_on_classes(self));
    self->runs.setup.conditions.count = own->shown; /* for the look ahead; the base model has the last word */
    return ORW_OK;
}

void orw_classes_clear(orw_classes *own) {
    free(own->every);
    free(own->texts);
    free(own->names);
    free(own->tokens);
}

/* ---------------------------------------------------------------- the base model -------------------------------- */

static orw_status make_base(orw_experiment *self, const orw_place *place) {
    const orw_reward_host *shape = &self->host;
    if (self->images.train) return orw_experiment_pretrain(self, place);
    /* Nothing is drawn: base.init is there. */
    const orw_generator none = {.height = shape->height,
                                .width = shape->width,
                                .channels = shape->channels,
                                .condition_width =
                                    ((const orw_classes *)self->own)->classes ? shape->condition_width : 0};
    ORW_CALL(orw_pretrain_generator(place, &none, &self->base));
    return orw_network_share(place->comm, self->base.network, &self->base.values);
}

static orw_status pretrain(orw_experiment *self, const orw_place *place) {
    const orw_classes *own = self->own;
    ORW_CALL(make_base(self, place));
    if (!self->base.network) return ORW_OK; /* looked ahead */
    const int width = orw_network_condition_width(self->base.network);
    if (width == 0) return ORW_OK;
    if (width != self->host.condition_width || own->classes == 0)
        return orw_error(ORW_ERR_INPUT, "%s: its model takes conditions of %d integers, expected none or a label",
                         own->name, width);
    self->conditions = (orw_conditions){own->shown, width, own->tokens ? own->tokens : own->every};
    return ORW_OK;
}

static orw_status tell_class(void *context, const int *condition, char *text, size_t capacity) {
    const orw_classes *own = ((const orw_experiment *)context)->own;
    const size_t bytes = ORW_CAPTION_TOKENS * sizeof *condition;
    int c = own->tokens ? 0 : *condition;
    while (own->tokens && c + 1 < own->classes && memcmp(own->tokens + c * ORW_CAPTION_TOKENS, condition, bytes) != 0)
        c++;
    snprintf(text, capacity, "%s", own->texts ? own->texts[c] : ORW_FORMAT("%d", c));
    return ORW_OK;
}

static orw_status check_prompts(const orw_config *config) {
    const char *data = orw_config_text(config, "data.set");
    if (!orw_prompted_is_asked(config) && orw_config_is_set(config, "base.pace"))
        return orw_error(ORW_ERR_INPUT, "base.pace: found %s without base.prompts, which alone reads it",
                         orw_config_raw(config, "base.pace"));
    if (!*orw_prompted_text(config) || strcmp(data, "none") == 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "data.set: found %s beside base.prompts, expected none", data);
}

/* A reward may ask for a classifier of digits where classes are numbers, and is told captions where the model is asked
 * for them. */
orw_status orw_classes_load(orw_experiment *self) {
    static const char *const reward_models[] = {"classifier_a", NULL};
    const orw_classes *own = self->own;
    self->pretrain = pretrain;
    self->host.condition_width = 1; /* a label, if any */
    ORW_CALL(check_prompts(self->program->config));
    ORW_CALL(orw_experiment_open_space(self));
    ORW_CALL(load(self));
    const orw_dataset *train = self->images.train;
    if (train && train->pixels && train->labels && train->classes > 1 && !train->nouns)
        self->host.models = reward_models;
    /* The number of a class without a name means nothing to a model of text. */
    if (!own->texts && !(own->taken && own->shown && has_foreign_reward(self->program->config))) return ORW_OK;
    self->host.caption = tell_class;
    self->host.example = own->tokens ? own->tokens : own->every;
    return ORW_OK;
}
