/* models.c - scenes, and what is learnt from them before fine-tuning: the base model, three readers that give rewards
 * and one that judges. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "text_image.h"

orw_status open_scenes(experiment *self) {
    const orw_config *config = self->program->config;
    ORW_CALL(orw_sprites_load(orw_config_text(config, "data.directory"), &self->sprites));
    ORW_CALL(orw_scene_configure(config, self->sprites, &self->scenes, &self->held_out));
    if (self->scenes.objects != 2 || (self->scenes.cubes > 0 && !orw_scene_of_cubes(&self->scenes)))
        return orw_error(ORW_ERR_INPUT,
                         "scenes: found %d objects, %g of them cubes; this experiment expects two in a relation, nouns "
                         "or cubes (scenes.cubes = 0 or 1)",
                         self->scenes.objects, self->scenes.cubes);
    if (self->scenes.nouns == 0) self->scenes.nouns = self->sprites->nouns;
    if (orw_scene_kinds(self->sprites, &self->scenes) < 3)
        return orw_error(ORW_ERR_INPUT,
                         "scenes.nouns: found %d, expected at least 3: reward networks learn from a third, wrong one",
                         self->scenes.nouns);
    ORW_CALL(orw_scene_check(self->sprites, &self->scenes));
    if (orw_scene_of_cubes(&self->scenes)) {
        snprintf(self->data, sizeof self->data, "objects = cubes\n");
        return orw_dictionary_set(self->program->about, "data.train", "scenes of coloured cubes");
    }
    snprintf(self->data, sizeof self->data, "sprites = %s\n", self->sprites->digest);
    return orw_dictionary_set(self->program->about, "data.train", "scenes of %d nouns, sprites %s", self->scenes.nouns,
                              self->sprites->digest);
}

/* ---------------------------------------------------------------- the base model -------------------------------- */

/* A fresh scene and its caption. Memory that is not there ends in a loss that is not finite, which is reported. */
static void draw_scene(const void *context, orw_stream *stream, float *x1, int *condition) {
    const experiment *self = context;
    size_t D = (size_t)self->scenes.size * (size_t)self->scenes.size * 3;
    uint32_t i = orw_stream_word(stream);
    uint8_t *pixels = malloc(D);
    orw_scene scene;
    orw_scene_draw(self->sprites, &self->scenes, i, &scene);
    orw_status status = pixels ? orw_scene_paint(self->sprites, &self->scenes, i, &scene, pixels) : ORW_ERR_SYSTEM;
    for (size_t k = 0; k < D; k++) x1[k] = status == ORW_OK ? orw_from_pixel(pixels[k]) : NAN;
    free(pixels);
    if (condition) orw_caption_tokens(&scene.caption, condition);
}

static orw_status describe(const void *context, orw_dictionary *description) {
    const experiment *self = context;
    int size = self->scenes.size;
    return orw_scene_net_describe(self->program->config, size, size, 3, orw_vocabulary_size(self->scenes.nouns),
                                  ORW_CAPTION_TOKENS, description);
}

/* Which triples a given base model never saw stands in its identity: prompts of others are not held out. */
static orw_status check_held_out(const orw_config *config) {
    static const char *const keys[] = {"scenes.held_out", "scenes.held_out_seed"};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    if (!orw_model_is_given(config, "base.init")) return ORW_OK;
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_given_about(config, "base.init", about));
    const char *identity = orw_dictionary_get(about, "identity");
    for (int k = 0; k < 2 && identity && strstr(identity, keys[0]); k++)
        if (!strstr(identity, ORW_FORMAT("%s = %d\n", keys[k], orw_config_int(config, keys[k]))))
            return orw_error(ORW_ERR_INPUT,
                             "%s: found %d, but the model of base.init was taught with another, and has seen what "
                             "would be held out; expected the same, or base.init = none",
                             keys[k], orw_config_int(config, keys[k]));
    return ORW_OK;
}

orw_status make_base(experiment *self) {
    const orw_generator generator = {.context = self,
                                     .height = self->scenes.size,
                                     .width = self->scenes.size,
                                     .channels = 3,
                                     .condition_width = ORW_CAPTION_TOKENS,
                                     .draw = draw_scene,
                                     .describe = describe};
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    ORW_CALL(check_held_out(self->program->config));
    ORW_CALL(orw_program_place(self->program, "base", ORW_STAGE_BASE, self->data, &place));
    return orw_pretrain_generator(&place, &generator, &self->base);
}

orw_status make_adapted(experiment *self) {
    const orw_config *config = self->program->config;
    orw_model *made = &self->adapted;
    ORW_CALL(orw_network_adapt(self->base.network, self->base.values, orw_config_int(config, "lora.rank"),
                               orw_config_real(config, "lora.alpha"), &made->network));
    made->values = orw_network_values(made->network);
    if (!made->values) return orw_error(ORW_ERR_SYSTEM, "no memory for adapters");
    memcpy(made->digest, self->base.digest, sizeof made->digest);
    return ORW_OK;
}

/* ---------------------------------------------------------------- readers --------------------------------------- */

/* Roles of the readers, in their order, and their sections of the configuration. */
static const char *const roles[] = {
    [ALIGNMENT] = "dual_encoder", [DETECTION] = "detector", [PREFERENCE] = "preference", [REWARDS] = NULL};

/* Readers, and last the judge, learn from all triples and true captions: of the scenes only the looks count. */
static orw_status train_readers(experiment *self) {
    const orw_scene_data data = {self->sprites, &self->scenes};
    for (int r = 0; r <= REWARDS; r++) {
        ORW_LOCAL(orw_place_clear) orw_place place = {0};
        const char *section = r < REWARDS ? roles[r] : "judge";
        orw_model *model = r < REWARDS ? &self->reader[r] : &self->judge;
        ORW_CALL(orw_program_place(self->program, section, section, self->data, &place));
        ORW_CALL(r == ALIGNMENT    ? orw_train_dual_encoder(&place, &data, model)
                 : r == PREFERENCE ? orw_train_preference(&place, &data, model)
                                   : orw_train_detector(&place, section, &data, model));
    }
    return ORW_OK;
}

static void clear_models(experiment *self) {
    for (int r = 0; r < REWARDS; r++) orw_model_clear(&self->reader[r]);
    orw_model_clear(&self->judge);
    orw_model_clear(&self->adapted);
    orw_model_clear(&self->base);
}

orw_status check_models(void *self) {
    ORW_CALL(make_base(self));
    ORW_CALL(train_readers(self));
    clear_models(self);
    return ORW_OK;
}

orw_status make_readers(experiment *self) {
    orw_model *reader = self->reader;
    ORW_CALL(train_readers(self));
    for (int r = 0; r < REWARDS; r++) ORW_CALL(orw_reward_open_model(reward_names[r], &reader[r], &self->reward[r]));
    return orw_rewards_open(&self->host, &self->rewards);
}

/* ---------------------------------------------------------------- rewards --------------------------------------- */

static orw_status give_model(void *context, const char *role, const orw_model **model) {
    experiment *self = context;
    int r = 0;
    while (strcmp(roles[r], role) != 0) r++;
    *model = &self->reader[r];
    return ORW_OK;
}

static orw_status tell_caption(void *context, const int *condition, char *text, size_t capacity) {
    const experiment *self = context;
    orw_caption caption;
    ORW_CALL(orw_caption_from_tokens(condition, self->scenes.nouns, &caption));
    orw_caption_text(self->sprites, &caption, text, capacity);
    return ORW_OK;
}

orw_status check_rewards(experiment *self) {
    orw_caption_tokens(self->chosen.caption, self->example);
    self->host = (orw_reward_host){.config = self->program->config,
                                   .height = self->scenes.size,
                                   .width = self->scenes.size,
                                   .channels = 3,
                                   .models = roles,
                                   .model = give_model,
                                   .captions = true,
                                   .condition_width = ORW_CAPTION_TOKENS,
                                   .caption = tell_caption,
                                   .example = self->example,
                                   .context = self};
    return orw_program_check_rewards(self->program, &self->host, NULL);
}

orw_rewards rewards_of(const experiment *self, const orw_config *config) {
    const char *own = orw_config_text(config, "reward");
    int r = 0;
    if (strcmp(own, orw_config_text(self->program->config, "reward")) == 0) return self->rewards;
    while (strcmp(own, reward_names[r]) != 0) r++; /* runs under any other have it as their main one */
    orw_rewards made = orw_rewards_only(self->reward[r]);
    for (int p = self->rewards.trained; p < self->rewards.count; p++) made.part[made.count++] = self->rewards.part[p];
    return made;
}

void close_experiment(experiment *self) {
    free(self->base_row);
    prompts_clear(&self->candidates);
    prompts_clear(&self->chosen);
    prompts_clear(&self->others);
    orw_rewards_clear(&self->rewards);
    for (int r = 0; r < REWARDS; r++) orw_reward_destroy(&self->reward[r]);
    clear_models(self);
    free(self->held_out);
    orw_sprites_destroy(&self->sprites);
}
