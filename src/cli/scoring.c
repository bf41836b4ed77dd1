/* scoring.c - rewards of a data set's images, for `orw score` and `orw reward`: the keys, the models, the captions. */
#include "scoring.h"

#include <stdlib.h>
#include <string.h>

#include "images.h"
#include "table/columns.h"

/* ---------------------------------------------------------------- models ---------------------------------------- */

/* What is a network called that plays this role? */
static const char *kind_of(const char *role) {
    return strncmp(role, "classifier", 10) == 0 ? "classifier" : role;
}

bool orw_cli_learnt_from(const char *learnt, const orw_dataset *data) {
    const char *name = data->name;
    size_t length = strcspn(name, "-");
    if (strchr(name, ':')) length = orw_cli_is_made_here(name) ? strcspn(name, ":") : strlen(name);
    return strncmp(learnt, name, length) == 0 && strchr(":- ", learnt[length]);
}

/* An encoder of "an image of a dog" knows classes by their number alone: are they those of the data at hand? What
 * sprites are called is known; of other data the user has to know it. */
static orw_status compare_classes(const char *path, const char *learnt, const orw_dataset *data) {
    orw_dataset *sprites = NULL;
    if (strncmp(learnt, "sprites:", strlen("sprites:")) != 0) {
        if (!orw_cli_learnt_from(learnt, data))
            orw_warn("--model: %s learnt the classes of %.100s: those of %s are taken for them by their number", path,
                     learnt, data->name);
        return ORW_OK;
    }
    ORW_CALL(orw_dataset_open("sprites:1:1", NULL, &sprites));
    orw_status status = ORW_OK;
    for (int c = 0; c < data->classes && c < sprites->classes && status == ORW_OK; c++)
        if (strcmp(data->nouns[c], sprites->nouns[c]) != 0)
            status = orw_error(ORW_ERR_INPUT, "--model: %s knows class %d as '%s', but %s has '%s' there", path, c,
                               sprites->nouns[c], data->name, data->nouns[c]);
    orw_dataset_destroy(&sprites);
    return status;
}

/* Newer ones say what their classes are called. */
static orw_status compare_names(const char *path, const char *learnt, const orw_dataset *data) {
    orw_dictionary *own = NULL;
    ORW_CALL(orw_dictionary_create(&own));
    orw_status status = orw_classes_tell_of(data, own);
    const char *names = orw_dictionary_get(own, "data.classes");
    if (status == ORW_OK && !orw_classes_same(learnt, names))
        status = orw_error(ORW_ERR_INPUT, "--model: %s knows the classes %.300s, but those of %s are %.300s", path,
                           learnt, data->name, names);
    orw_dictionary_destroy(&own);
    return status;
}

static orw_status check_encoder(const char *path, const orw_network *network, const orw_dataset *data) {
    const char *words = orw_dictionary_get(orw_network_description(network), "vocabulary");
    const int known = words ? atoi(words) : 0;
    orw_dictionary *about = NULL;
    if (known != orw_class_vocabulary(data->classes, false) && known != orw_class_vocabulary(data->classes, true))
        return orw_error(ORW_ERR_INPUT, "--model: %s reads captions of %d words, but %s has %d classes, hence %d words",
                         path, known, data->name, data->classes, orw_class_vocabulary(data->classes, false));
    ORW_CALL(orw_dictionary_create(&about));
    orw_status status = orw_run_file_provenance(path, about);
    const char *names = status == ORW_OK ? orw_dictionary_get(about, "data.classes") : NULL;
    const char *learnt = status == ORW_OK ? orw_dictionary_get(about, "data.train") : NULL;
    if (names)
        status = compare_names(path, names, data);
    else if (learnt)
        status = compare_classes(path, learnt, data);
    orw_dictionary_destroy(&about);
    return status;
}

static orw_status load_model(orw_cli_scorer *scorer, const char *text, int m) {
    const char *equals = strchr(text, '=');
    const orw_dataset *data = scorer->data;
    orw_model *model = &scorer->model[m];
    int height, width, channels;
    if (!equals || equals == text || equals - text >= ORW_REWARD_NAME || !equals[1])
        return orw_error(ORW_ERR_INPUT, "--model: '%s', expected ROLE=FILE, classifier_a=model.h5", text);
    snprintf(scorer->role_text[m], ORW_REWARD_NAME, "%.*s", (int)(equals - text), text);
    for (int before = 0; before < m; before++)
        if (strcmp(scorer->role_text[before], scorer->role_text[m]) == 0)
            return orw_error(ORW_ERR_INPUT, "--model: found two models for %s, expected one", scorer->role_text[m]);
    const char *path = equals + 1;
    ORW_CALL(orw_cli_model(&path));
    ORW_CALL(orw_model_load(path, &model->network, &model->values, model->digest));
    if (strcmp(orw_network_kind(model->network), kind_of(scorer->role_text[m])) != 0)
        return orw_error(ORW_ERR_INPUT, "--model: %s holds a %s, expected a %s", path, orw_network_kind(model->network),
                         kind_of(scorer->role_text[m]));
    orw_network_shape(model->network, &height, &width, &channels);
    if (height != data->height || width != data->width || channels != data->channels)
        return orw_error(ORW_ERR_INPUT, "--model: %s is for images of %d x %d x %d, but those of %s are %d x %d x %d",
                         path, height, width, channels, data->name, data->height, data->width, data->channels);
    const bool reads_scenes = strcmp(kind_of(scorer->role_text[m]), "detector") == 0;
    const int condition = reads_scenes ? ORW_CAPTION_TOKENS : orw_network_condition_width(model->network);
    if (condition && scorer->host.captions && condition != scorer->host.condition_width)
        return orw_error(ORW_ERR_INPUT, "--model: %s takes captions of %d tokens, but those of %s have %d", path,
                         condition, data->name, scorer->host.condition_width);
    if (condition == ORW_CLASS_TOKENS && scorer->host.captions) ORW_CALL(check_encoder(path, model->network, data));
    scorer->roles[m] = scorer->role_text[m];
    return ORW_OK;
}

static orw_status give_model(void *context, const char *role, const orw_model **model) {
    const orw_cli_scorer *scorer = context;
    int m = 0;
    while (strcmp(scorer->roles[m], role) != 0) m++;
    *model = &scorer->model[m];
    return ORW_OK;
}

/* ---------------------------------------------------------------- captions -------------------------------------- */

static orw_status tell_scene(void *context, const int *condition, char *text, size_t capacity) {
    const orw_cli_scorer *scorer = context;
    orw_caption caption;
    ORW_CALL(orw_caption_from_tokens(condition, scorer->data->classes, &caption));
    orw_caption_text(scorer->sprites, &caption, text, capacity);
    return ORW_OK;
}

/* As the driver finetune tells it; the suite's own models read the tokens of "an image of a dog". */
static orw_status tell_class(void *context, const int *condition, char *text, size_t capacity) {
    const orw_cli_scorer *scorer = context;
    int tokens[ORW_CLASS_TOKENS], c = 0;
    for (; c < scorer->data->classes; c++) {
        orw_class_caption_tokens(scorer->data, c, tokens);
        if (memcmp(tokens, condition, sizeof tokens) == 0) break;
    }
    snprintf(text, capacity, "%s", scorer->data->nouns[c < scorer->data->classes ? c : 0]);
    return ORW_OK;
}

static orw_status tell_words(void *context, const int *condition, char *text, size_t capacity) {
    const orw_cli_scorer *scorer = context;
    snprintf(text, capacity, "%s", scorer->data->captions[*condition]);
    return ORW_OK;
}

static orw_status tell_number(void *context, const int *condition, char *text, size_t capacity) {
    (void)context;
    snprintf(text, capacity, "%d", *condition);
    return ORW_OK;
}

/* Captions in the data's own words, and classes that are numbers, are for commands and plugins: no model of the suite
 * knows them. */
static orw_status number_captions(orw_cli_scorer *scorer) {
    const orw_dataset *data = scorer->data;
    int *made = scorer->conditions = malloc(((size_t)data->count + 1) * sizeof *made);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "no memory for %d captions", data->count);
    for (int i = 0; i < data->count; i++) made[i] = data->captions ? i : data->labels[i];
    scorer->host.condition_width = 1;
    scorer->host.caption = data->captions ? tell_words : tell_number;
    return ORW_OK;
}

/* Scenes have captions; of classes with names models know "an image of a dog". */
static orw_status make_captions(orw_cli_scorer *scorer) {
    const orw_dataset *data = scorer->data;
    orw_reward_host *host = &scorer->host;
    const bool scenes = data->conditions && data->condition_width == ORW_CAPTION_TOKENS;
    if (!scenes && (data->captions || (data->labels && !data->nouns))) return number_captions(scorer);
    if (!scenes && !data->labels) return ORW_OK;
    host->condition_width = scenes ? ORW_CAPTION_TOKENS : ORW_CLASS_TOKENS;
    host->captions = true;
    host->caption = scenes ? tell_scene : tell_class;
    if (scenes) ORW_CALL(orw_sprites_load(NULL, &scorer->sprites));
    const size_t width = (size_t)host->condition_width, count = (size_t)data->count;
    int *made = scorer->conditions = malloc((count * width + 1) * sizeof *made);
    if (!made) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu captions", count);
    for (size_t i = 0; i < count; i++) {
        if (scenes)
            memcpy(made + i * width, data->conditions + i * width, width * sizeof *made);
        else
            orw_class_caption_tokens(data, data->labels[i], made + i * width);
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- all of it ------------------------------------- */

static orw_status open_data(const orw_cli_scored *asked, orw_cli_scorer *scorer) {
    orw_dataset_options options;
    orw_dataset_configure(scorer->config, &options);
    ORW_CALL(orw_cli_check_made_here(asked->dataset, &asked->settings));
    ORW_CALL(orw_space_check_source(scorer->config, asked->dataset));
    const orw_space_kind *kind = orw_space_kind_of_source(asked->dataset);
    if (kind->open) return kind->open(asked->dataset, scorer->config, &scorer->data);
    if (!orw_cli_is_made_here(asked->dataset)) return orw_dataset_open(asked->dataset, &options, &scorer->data);
    ORW_CALL(orw_scenes_open(asked->dataset, scorer->config, NULL, &scorer->data, NULL));
    return orw_dataset_reshape(&options, scorer->data);
}

static orw_status open_all(const char *key, const orw_cli_scored *asked, orw_cli_scorer *scorer) {
    static const orw_option of_runs[] = {
        {"finetune.on_nan", ORW_CHOICE, "", "stop", 0, 0, "stop|skip|worst",
         "as in a run; here a sample without a score stays nan", ORW_INCIDENTAL},
        {"model.precision", ORW_CHOICE, "", "auto", 0, 0, "auto|f32|int16|bf16", "as in a run", ORW_INCIDENTAL},
        {.key = NULL}};
    static const orw_option *const tables[] = {of_runs,
                                               orw_dataset_keys,
                                               orw_sprite_options,
                                               orw_scene_keys,
                                               orw_tabular_options,
                                               orw_column_type_options,
                                               ORW_REWARD_TABLES,
                                               NULL};
    ORW_CALL(orw_config_create(&scorer->config, tables));
    for (int i = 0; i < asked->settings.count; i++) ORW_CALL(orw_config_set(scorer->config, asked->settings.texts[i]));
    for (int k = 0; k < 2; k++) {
        static const char *const unused[] = {"reward", "evaluate.rewards"};
        if (orw_config_is_set(scorer->config, unused[k]))
            return orw_error(ORW_ERR_INPUT, "--set %s: what is scored stands in %s, expected other keys", unused[k],
                             key);
    }
    if (asked->models.count > ORW_CLI_MODELS)
        return orw_error(ORW_ERR_INPUT, "--model: given %d times, expected at most %d", asked->models.count,
                         ORW_CLI_MODELS);
    ORW_CALL(open_data(asked, scorer));
    scorer->space = orw_space_resolve((orw_space){.data = scorer->data});
    if (scorer->space.kind->check_rewards) ORW_CALL(scorer->space.kind->check_rewards(key, asked->expression, false));
    scorer->host = (orw_reward_host){.config = scorer->config,
                                     .height = scorer->data->height,
                                     .width = scorer->data->width,
                                     .channels = scorer->data->channels,
                                     .models = scorer->roles,
                                     .model = give_model,
                                     .option = "--model",
                                     .context = scorer};
    if (!asked->without_captions) ORW_CALL(make_captions(scorer));
    scorer->host.example = scorer->conditions;
    for (int m = 0; m < asked->models.count; m++) ORW_CALL(load_model(scorer, asked->models.texts[m], m));
    ORW_CALL(orw_tape_create(&scorer->tape));
    ORW_CALL(orw_space_describe_samples(&scorer->space, &scorer->host));
    return orw_rewards_parse(key, asked->expression, &scorer->host, &scorer->rewards);
}

orw_status orw_cli_scorer_open(const char *key, const orw_cli_scored *asked, orw_cli_scorer *scorer) {
    *scorer = (orw_cli_scorer){.config = NULL};
    orw_status status = open_all(key, asked, scorer);
    if (status != ORW_OK) orw_cli_scorer_close(scorer);
    return status;
}

void orw_cli_scorer_close(orw_cli_scorer *scorer) {
    orw_rewards_clear(&scorer->rewards);
    orw_tape_destroy(&scorer->tape);
    for (int m = 0; m < ORW_CLI_MODELS; m++) orw_model_clear(&scorer->model[m]);
    free(scorer->conditions);
    scorer->conditions = NULL;
    orw_sprites_destroy(&scorer->sprites);
    orw_columns_destroy(&scorer->host.columns);
    orw_dataset_destroy(&scorer->data);
    orw_config_destroy(&scorer->config);
}

orw_status orw_cli_scorer_score(orw_cli_scorer *scorer, const int *which, int count, int64_t index, double *each) {
    const orw_reward_host *host = &scorer->host;
    const size_t D = (size_t)host->height * (size_t)host->width * (size_t)host->channels;
    const size_t width = (size_t)host->condition_width;
    float *x = malloc((size_t)count * D * sizeof *x + 1);
    int *conditions = malloc((size_t)count * (width + 1) * sizeof *conditions);
    orw_status status = x && conditions ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d samples", count);
    for (int i = 0; i < count && status == ORW_OK; i++) {
        orw_dataset_image(scorer->data, which[i], false, x + (size_t)i * D);
        if (scorer->conditions)
            memcpy(conditions + (size_t)i * width, scorer->conditions + (size_t)which[i] * width,
                   width * sizeof *conditions);
    }
    const orw_scored samples = {
        .count = count, .first = index, .x = x, .conditions = scorer->conditions ? conditions : NULL};
    if (status == ORW_OK)
        status = orw_rewards_score(&scorer->rewards, scorer->rewards.count, scorer->tape, &samples, each);
    free(conditions);
    free(x);
    return status;
}
