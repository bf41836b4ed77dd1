/* drivers.c - target_image, compression, steering and finetune: one program under four names. Data, models, rewards,
 * judge and metrics come from the configuration. All four have the same keys. A name decides their defaults,
 * and how the data are loaded. */
#include "classes.h"
#include "fit/prompted.h"
#include "frame.h"
#include "scenes/reward_networks.h"
#include "scenes/scenes.h"
#include "space/space.h"
#include "table/columns.h"

/* What the steps of an experiment keep. */
typedef struct kept {
    orw_classes classes; /* first: classes.c takes `own` for it */
    int tokens[ORW_CLASS_TOKENS];
    char text[64];
} kept;

/* A base model with classes is asked for each in turn. */
static orw_status load_images(orw_experiment *self) {
    const orw_config *config = self->program->config;
    int height, width, channels, classes = orw_config_int(config, "model.classes");
    if (orw_model_is_given(config, "base.init"))
        ORW_CALL(orw_given_shape(config, "base.init", &height, &width, &channels, &classes));
    const char *set = orw_config_text(config, "data.set");
    if (strcmp(set, "none") == 0 || orw_space_kind_of_source(set)->load) classes = 0; /* which is then refused */
    ORW_CALL(classes ? orw_classes_load(self) : orw_images_load(config, self->program->about, &self->images));
    self->host.models = NULL; /* this driver trains none */
    orw_log("data: %d training and %d test images of %s", self->images.train->count, self->images.test->count,
            self->images.train->name);
    return orw_same_classes(self->images.train, self->images.test);
}

static orw_status load_digits(orw_experiment *self) {
    static const char *const models[] = {"classifier_a", NULL};
    self->host.models = models;
    return orw_images_load(self->program->config, self->program->about, &self->images);
}

static orw_status tell_text(void *context, const int *condition, char *text, size_t capacity) {
    (void)condition;
    snprintf(text, capacity, "%s", ((const kept *)((const orw_experiment *)context)->own)->text);
    return ORW_OK;
}

static orw_status train_encoder(orw_experiment *self, const orw_place *place) {
    return orw_train_class_encoder(place, self->images.train, self->images.test, &self->reward_model);
}

/* Every sample is scored against reward.text, by a dual encoder of images and classes. */
static orw_status load_with_text(orw_experiment *self) {
    static const char *const models[] = {"dual_encoder", NULL};
    kept *own = self->own;
    int wanted;
    ORW_CALL(orw_images_load(self->program->config, self->program->about, &self->images));
    const orw_dataset *train = self->images.train;
    ORW_CALL(orw_class_named(train, orw_config_text(self->program->config, "reward.text"), &wanted));
    orw_class_caption_tokens(train, wanted, own->tokens);
    orw_class_caption_text(train, wanted, own->text, sizeof own->text);
    orw_log("data: %d training and %d test images of %s; text: %s", train->count, self->images.test->count, train->name,
            own->text);
    self->host = (orw_reward_host){.models = models,
                                   .captions = true,
                                   .condition_width = ORW_CLASS_TOKENS,
                                   .caption = tell_text,
                                   .example = own->tokens,
                                   .reads = self->host.reads};
    self->reward_section = "class_encoder";
    self->train_reward_model = train_encoder;
    self->conditions = (orw_conditions){1, ORW_CLASS_TOKENS, own->tokens};
    return orw_dictionary_set(self->program->about, "run.text", "%s", own->text);
}

// clang-format off
static const orw_option common_keys[] = {
    ORW_REWARD_KEY("brightness"),
    {"experiment.judge", ORW_CHOICE, "", "none", 0, 0, "none|classifier_b",
     "a classifier of the data's classes that metrics use and no reward does", ORW_STAGE_EVALUATE},
    {"experiment.metric", ORW_CHOICE, "", "sliced", 0, 0, "sliced|digits|file_sizes|named",
     "the metric whose columns come first, before those of evaluate.metrics", ORW_STAGE_EVALUATE},
    {.key = NULL}};

/* The order of these rows is that of their keys in the names of stored folders. */
static const orw_option target_image[] = {
    ORW_DEFAULT("data.set", "mnist"), ORW_DEFAULT("reward", "even_digit"),
    ORW_DEFAULT("experiment.judge", "classifier_b"), ORW_DEFAULT("experiment.metric", "digits"),
    ORW_DEFAULT("quality.images", "10000"), {.key = NULL}};
static const orw_option compression[] = {
    ORW_DEFAULT("reward", "jpeg_size"),
    ORW_DEFAULT("experiment.judge", "classifier_b"), ORW_DEFAULT("experiment.metric", "file_sizes"),
    ORW_DEFAULT("quality.blank", "0.1"), ORW_DEFAULT("quality.named", "0.9"),
    ORW_DEFAULT("quality.images", "2000"), ORW_DEFAULT("quality.directions", "128"), {.key = NULL}};
static const orw_option steering[] = {
    ORW_DEFAULT("reward", "alignment"),
    ORW_DEFAULT("experiment.judge", "classifier_b"), ORW_DEFAULT("experiment.metric", "named"),
    ORW_DEFAULT("reward.text", "an image of a dog"), {.key = NULL}};
static const orw_option finetune[] = {
    ORW_DEFAULT("data.set", "sprites"),
    ORW_DEFAULT("quality.images", "2000"), ORW_DEFAULT("quality.directions", "128"), {.key = NULL}};

static const struct driver {
    const char *name, *title;
    const orw_option *defaults;
    orw_status (*load)(orw_experiment *self);
    const char *judge_role;          /* what the identity of runs calls the judge */
    const orw_option *reward_model;  /* the keys of the model that rewards may ask for */
} drivers[] = {
    {"target_image", "even digits: claims C1, C2, C7 of the paper",
     target_image, load_digits, "judge", orw_classifier_a_options},
    {"compression", "small JPEG files: claims C3, C4, C5, C7 of the paper",
     compression, load_images, "features", NULL},
    {"steering", "an unconditional model steered to a text: claim C6 of the paper",
     steering, load_with_text, "judge", orw_class_encoder_options},
    {"finetune", "any images or table, any reward, any method, any model",
     finetune, orw_classes_load, "judge", orw_classifier_a_options}};
// clang-format on

static const struct driver *driver_of(const char *name) {
    size_t i = 0;
    while (i + 1 < sizeof drivers / sizeof *drivers && strcmp(drivers[i].name, name) != 0) i++;
    return &drivers[i];
}

static orw_status refuse_changed(const orw_config *config, const orw_option *keys, const struct driver *driver) {
    for (const orw_option *option = keys; keys != driver->reward_model && option->key; option++)
        if (!orw_config_is_default(config, option->key))
            return orw_error(ORW_ERR_INPUT, "%s: found %s, which %s does not read; expected experiment.driver = %s",
                             option->key, orw_config_raw(config, option->key), driver->name,
                             keys == orw_class_encoder_options ? "steering" : "finetune");
    return ORW_OK;
}

static orw_status refuse_unread(const orw_config *config, const struct driver *driver) {
    ORW_CALL(refuse_changed(config, orw_classifier_a_options, driver));
    ORW_CALL(refuse_changed(config, orw_class_encoder_options, driver));
    if (driver->load == orw_classes_load) return ORW_OK;
    ORW_CALL(refuse_changed(config, orw_tabular_options, driver));
    ORW_CALL(refuse_changed(config, orw_column_type_options, driver));
    return refuse_changed(config, orw_prompted_options, driver);
}

static orw_status run(orw_program *program) {
    const struct driver *driver = driver_of(program->name);
    const orw_config *config = program->config;
    const char *judge = orw_config_text(config, "experiment.judge");
    ORW_CALL(refuse_unread(config, driver));
    kept own = {0};
    orw_experiment experiment = {.program = program,
                                 .own = &own,
                                 .load = driver->load,
                                 .judge_section = strcmp(judge, "none") != 0 ? judge : NULL,
                                 .judge_role = driver->judge_role};
    if (experiment.judge_section && strcmp(orw_config_text(config, "data.set"), "none") == 0 &&
        driver->load == orw_classes_load)
        return orw_error(ORW_ERR_INPUT, "experiment.judge: found %s, expected none, or a data.set with classes", judge);
    /* Metrics read reward.quality and reward.text, base.prompts reads clip.model. */
    const bool reads_clip = orw_metrics_has(config, "named") || orw_prompted_is_asked(config);
    experiment.host.reads = ORW_FORMAT("%s %s", orw_metrics_has(config, "file_sizes") ? "jpeg_size" : "",
                                       driver->load == load_with_text ? "reward.text"
                                       : reads_clip                   ? "clip"
                                                                      : "");
    const orw_status status = orw_experiment_run(&experiment);
    orw_classes_clear(&own.classes);
    return status;
}

int orw_experiment_main(int argc, char **argv, const char *name) {
    const struct driver *driver = driver_of(name);
    const orw_option *const options[] = {orw_images_options,
                                         common_keys,
                                         driver->defaults,
                                         orw_train_options,
                                         orw_model_options,
                                         orw_resmlp_options,
                                         orw_autoencoder_options,
                                         orw_pretrain_options,
                                         orw_solver_options,
                                         orw_finetune_options,
                                         ORW_GROUP_TABLES,
                                         ORW_METRIC_TABLES,
                                         ORW_REWARD_TABLES,
                                         orw_classifier_b_options,
                                         orw_sprite_options,
                                         orw_classifier_a_options,
                                         orw_class_encoder_options,
                                         orw_tabular_options,
                                         orw_column_type_options,
                                         orw_prompted_options,
                                         NULL};
    const char *const stages[] = {ORW_STAGE_DATA, ORW_STAGE_AUTOENCODER, ORW_STAGE_BASE,
                                  "classifier_b", ORW_STAGE_EVALUATE,    ORW_STAGES_OF_RUN,
                                  "classifier_a", "class_encoder",       NULL};
    return orw_program_main(argc, argv, name, driver->title, options, stages, run);
}
