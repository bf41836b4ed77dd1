/* runs.c - one run: fine-tuning on the chosen prompts, then a look at the final policy under others; and
 * the measurement of any policy without training. */
#include <stdlib.h>
#include <string.h>

#include "text_image.h"

/* What every measurement depends on besides the policy. */
enum { PARENTS = ORW_REWARDS_IDENTITY + 512 };
static void name_parents(const experiment *self, const prompts *of, const orw_rewards *rewards, char text[PARENTS]) {
    char reward[ORW_REWARDS_IDENTITY];
    orw_rewards_identity(rewards, reward);
    snprintf(text, PARENTS, "base = %s\n%sreaders = %s %s %s\njudge = %s\nprompts = %016llx\n", self->base.digest,
             reward, self->reader[0].digest, self->reader[1].digest, self->reader[2].digest, self->judge.digest,
             (unsigned long long)prompts_digest(of));
}

int evaluation_width(const experiment *self, const prompts *of) {
    return orw_evaluation_width(&self->rewards, NULL) + FIRST_PROMPT + of->count;
}

/* The driver's configuration with another count and seed of the evaluation's samples. */
static orw_status derive_look(const experiment *self, int count, int seed, orw_config **config) {
    char counted[64], seeded[64];
    snprintf(counted, sizeof counted, "evaluate.count=%d", count);
    snprintf(seeded, sizeof seeded, "evaluate.seed=%d", seed);
    return orw_config_derive(self->program->config, (const char *const[]){counted, seeded, NULL}, config);
}

orw_status look_at(experiment *self, const policy_look *at, const orw_model *policy, const prompts *of, double *row) {
    static const orw_method none = {.name = "none"};
    char text[PARENTS], own[PARENTS + 64];
    orw_place place = {0};
    scene_observer seen_by = {0};
    orw_config *config = NULL;
    orw_dictionary *about = NULL;
    orw_status status = derive_look(self, at->count, at->seed, &config);
    if (status == ORW_OK) status = describe_prompts(self, of);
    if (status == ORW_OK) status = orw_program_about_run(self->program, at->variant, &about);
    if (status == ORW_OK) status = scene_observer_open(self, of, &seen_by);
    name_parents(self, of, &self->rewards, text);
    snprintf(own, sizeof own, "%s%s", text, at->parents);
    if (status == ORW_OK) status = orw_program_place_of(self->program, at->sub, at->stages, own, config, about, &place);
    const orw_finetune_setup setup = {.place = &place,
                                      .network = policy->network,
                                      .reference = policy->values,
                                      .rewards = &self->rewards,
                                      .observer = &seen_by.observer,
                                      .method = &none,
                                      .conditions = {of->count, ORW_CAPTION_TOKENS, of->tokens}};
    if (status == ORW_OK) status = orw_evaluate_reference(&setup, row);
    orw_place_clear(&place);
    scene_observer_close(&seen_by);
    orw_dictionary_destroy(&about);
    orw_config_destroy(&config);
    return status;
}

/* True scenes x[batch, D], drawn like the base model's data, one prompt after the other. */
static orw_status paint_true_scenes(const experiment *self, const prompts *of, int count, size_t D, float *x) {
    uint8_t *pixels = malloc(D);
    orw_status status = pixels ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for a scene");
    for (int i = 0; i < count && status == ORW_OK; i++) {
        orw_scene scene;
        status = orw_scene_draw_caption(&self->scenes, &of->caption[i % of->count], (uint32_t)i, &scene);
        if (status == ORW_OK) status = orw_scene_paint(self->sprites, &self->scenes, (uint32_t)i, &scene, pixels);
        for (size_t k = 0; k < D && status == ORW_OK; k++) x[(size_t)i * D + k] = orw_from_pixel(pixels[k]);
    }
    free(pixels);
    return status;
}

orw_status look_at_true_scenes(const experiment *self) {
    const prompts *of = &self->chosen;
    const orw_config *config = self->program->config;
    const size_t D = 3 * (size_t)self->scenes.size * (size_t)self->scenes.size;
    const int count = orw_config_int(config, "evaluate.count");
    const orw_conditions conditions = {of->count, ORW_CAPTION_TOKENS, of->tokens};
    scene_observer seen_by = {0};
    orw_tape *tape = NULL;
    orw_batch *batch = NULL;
    orw_plan plan;
    ORW_CALL(orw_plan_make(self->program->comm, count, orw_config_int(config, "parallel.shards"), &plan));
    float *x = malloc((size_t)count * D * sizeof *x);
    double *row = calloc((size_t)(FIRST_PROMPT + of->count), sizeof *row);
    orw_status status = x && row ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d scenes", count);
    if (status == ORW_OK) status = paint_true_scenes(self, of, count, D, x);
    if (status == ORW_OK) status = orw_batch_create(&plan, D, &batch);
    if (status == ORW_OK) status = orw_batch_set_conditions(batch, &conditions, 0);
    if (status == ORW_OK) status = orw_tape_create(&tape);
    if (status == ORW_OK) status = scene_observer_open(self, of, &seen_by);
    status = orw_comm_agree(self->program->comm, status);
    if (status == ORW_OK) {
        memcpy(batch->x1, x + (size_t)batch->start * D, (size_t)batch->local * D * sizeof *x);
        status = seen_by.observer.measure(&seen_by, self->program->comm, tape, batch, x, row);
    }
    if (status == ORW_OK)
        orw_log("true scenes of these prompts: judge_right %.3f, variety %.3f, prompt_variance %.3f", row[JUDGE_RIGHT],
                row[VARIETY], row[PROMPT_VARIANCE]);
    scene_observer_close(&seen_by);
    orw_tape_destroy(&tape);
    orw_batch_destroy(&batch);
    free(row);
    free(x);
    return status;
}

/* The final policy under prompts that it was not fine-tuned on. */
orw_status look_at_others(experiment *self, const orw_variant *variant, const orw_model *policy) {
    const orw_config *config = self->program->config;
    char sub[sizeof variant->name + 8], parents[64];
    double *row = calloc((size_t)evaluation_width(self, &self->others), sizeof *row);
    if (!row) return orw_error(ORW_ERR_SYSTEM, "no memory for an evaluation");
    snprintf(sub, sizeof sub, "others/%s", variant->name);
    snprintf(parents, sizeof parents, "policy = %s\n", policy->digest);
    const policy_look at = {.variant = variant,
                            .sub = sub,
                            .stages = OTHERS_STAGES,
                            .parents = parents,
                            .count = self->others.count * orw_config_int(config, "prompts.others_samples"),
                            .seed = orw_config_int(config, "evaluate.seed")};
    orw_status status = at.count ? look_at(self, &at, policy, &self->others, row) : ORW_OK;
    free(row);
    return status;
}

static orw_status finetune(experiment *self, const orw_variant *variant, const orw_place *place,
                           const orw_method *method) {
    const bool adapters = orw_config_bool(variant->config, "run.adapters");
    const orw_model *from = adapters ? &self->adapted : &self->base;
    const orw_rewards rewards = rewards_of(self, variant->config);
    char path[ORW_PATH];
    scene_observer seen_by = {0};
    orw_model policy = {0};
    /* Adapters that add nothing yet, each seed's from random numbers of its own. */
    if (adapters)
        orw_network_adapt_values(from->network, (uint64_t)orw_config_int(variant->config, "run.seed"), from->values);
    orw_status status = scene_observer_open(self, &self->chosen, &seen_by);
    const orw_finetune_setup setup = {.place = place,
                                      .network = from->network,
                                      .reference = from->values,
                                      .rewards = &rewards,
                                      .observer = &seen_by.observer,
                                      .method = method,
                                      .seed = (uint64_t)orw_config_int(variant->config, "run.seed"),
                                      .conditions = {self->chosen.count, ORW_CAPTION_TOKENS, self->chosen.tokens},
                                      .reference_row = orw_variant_starts_alike(variant) ? self->base_row : NULL};
    if (status == ORW_OK) status = orw_finetune(&setup);
    if (status == ORW_OK) status = orw_place_path(place, "policy.h5", path, sizeof path);
    if (status == ORW_OK) status = orw_model_load(path, &policy.network, &policy.values, policy.digest);
    if (status == ORW_OK) status = look_at_others(self, variant, &policy);
    orw_model_clear(&policy);
    scene_observer_close(&seen_by);
    return status;
}

static orw_status describe_run(experiment *self, const orw_variant *variant, orw_dictionary **about) {
    ORW_CALL(describe_prompts(self, &self->chosen));
    return orw_program_about_run(self->program, variant, about);
}

/* Those of a file are there from the start, others are yet to be chosen. */
static int expected_prompts(const experiment *self) {
    const orw_config *config = self->program->config;
    if (self->chosen.count) return self->chosen.count;
    return orw_config_int(config, "prompts.seen") + orw_config_int(config, "prompts.held_out");
}

orw_status run_one(experiment *self, const orw_variant *variant) {
    const bool adapters = orw_config_bool(variant->config, "run.adapters");
    const char *stages = adapters ? LORA_STAGES : ORW_STAGES_OF_RUN;
    char sub[sizeof variant->name + 8], parents[PARENTS];
    orw_place place = {0};
    orw_method method;
    orw_dictionary *about = NULL;
    snprintf(sub, sizeof sub, "runs/%s", variant->name);
    if (self->program->looks_ahead)
        return orw_run_foresee(self->program, variant, sub, stages, "", expected_prompts(self));
    if (adapters && !self->adapted.network) ORW_CALL(make_adapted(self));
    const orw_rewards rewards = rewards_of(self, variant->config);
    name_parents(self, &self->chosen, &rewards, parents);
    ORW_CALL(orw_method_of_run(variant->config, &method));
    orw_status status = describe_run(self, variant, &about);
    if (status == ORW_OK) status = orw_dictionary_set(about, "run.from", "%s", parents);
    if (status == ORW_OK)
        status = orw_program_place_of(self->program, sub, stages, parents, variant->config, about, &place);
    if (status == ORW_OK) status = finetune(self, variant, &place, &method);
    orw_place_clear(&place);
    orw_dictionary_destroy(&about);
    orw_method_clear(&method);
    return status;
}
