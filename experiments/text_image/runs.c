/* runs.c - one run: fine-tuning on the chosen prompts, then a look at the final policy under others; and
 * the measurement of any policy without training. */
#include <stdlib.h>
#include <string.h>

#include "text_image.h"

/* What is run or looked at: a policy under prompts and rewards, and what that depends on besides the policy. */
static orw_status frame_of(experiment *self, const orw_model *policy, const prompts *of, const orw_rewards *rewards,
                           orw_run_frame *frame) {
    char reward[ORW_REWARDS_IDENTITY];
    const uint64_t digest =
        orw_digest(of->tokens, (size_t)of->count * ORW_CAPTION_TOKENS * sizeof *of->tokens, (uint64_t)of->seen);
    *frame = (orw_run_frame){.program = self->program,
                             .setup = {.network = policy->network,
                                       .reference = policy->values,
                                       .rewards = rewards,
                                       .observer = &of->observer,
                                       .conditions = {of->count, ORW_CAPTION_TOKENS, of->tokens}}};
    orw_rewards_identity(rewards, reward);
    snprintf(frame->parents, sizeof frame->parents, "base = %s\n%sreaders = %s %s %s\njudge = %s\nprompts = %016llx\n",
             self->base.digest, reward, self->reader[0].digest, self->reader[1].digest, self->reader[2].digest,
             self->judge.digest, (unsigned long long)digest);
    return describe_prompts(of);
}

orw_status look_at(experiment *self, policy_look at, const orw_model *policy, const prompts *of, double **row) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    const char *const samples[] = {ORW_FORMAT("evaluate.count=%d", at.count), ORW_FORMAT("evaluate.seed=%d", at.seed),
                                   NULL};
    orw_run_frame frame;
    ORW_CALL(orw_config_derive(self->program->config, samples, &config));
    ORW_CALL(frame_of(self, policy, of, &self->rewards, &frame));
    orw_append(frame.parents, sizeof frame.parents, "%s", at.parents);
    const orw_status status = orw_run_look(&frame, at.variant, at.sub, at.stages, config);
    *row = frame.base_row;
    return status;
}

/* True scenes x[count, D], drawn like the base model's data, one prompt after the other. */
static orw_status paint_true_scenes(const experiment *self, const prompts *of, int count, size_t D, float *x) {
    ORW_LOCAL(orw_free) uint8_t *pixels = malloc(D);
    if (!pixels) return orw_error(ORW_ERR_SYSTEM, "no memory for a scene");
    for (int i = 0; i < count; i++) {
        orw_scene scene;
        ORW_CALL(orw_scene_draw_caption(&self->scenes, &of->caption[i % of->count], (uint32_t)i, &scene));
        ORW_CALL(orw_scene_paint(self->sprites, &self->scenes, (uint32_t)i, &scene, pixels));
        for (size_t k = 0; k < D; k++) x[(size_t)i * D + k] = orw_from_pixel(pixels[k]);
    }
    return ORW_OK;
}

orw_status look_at_true_scenes(const experiment *self) {
    const prompts *of = &self->chosen;
    const orw_config *config = self->program->config;
    const size_t D = 3 * (size_t)self->scenes.size * (size_t)self->scenes.size;
    const int count = orw_config_int(config, "evaluate.count");
    const orw_conditions conditions = {of->count, ORW_CAPTION_TOKENS, of->tokens};
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_batch_destroy) orw_batch *batch = NULL;
    ORW_LOCAL(orw_free) float *x = malloc((size_t)count * D * sizeof *x);
    ORW_LOCAL(orw_free) double *row = calloc((size_t)of->observer.count, sizeof *row);
    orw_plan plan;
    ORW_CALL(orw_plan_make(self->program->comm, count, orw_config_int(config, "parallel.shards"), &plan));
    orw_status status = x && row ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d scenes", count);
    if (status == ORW_OK) status = paint_true_scenes(self, of, count, D, x);
    if (status == ORW_OK) status = orw_batch_create(&plan, D, &batch);
    if (status == ORW_OK) status = orw_batch_set_conditions(batch, &conditions, 0);
    if (status == ORW_OK) status = orw_tape_create(&tape);
    ORW_CALL(orw_comm_agree(self->program->comm, status));
    memcpy(batch->x1, x + (size_t)batch->start * D, (size_t)batch->local * D * sizeof *x);
    ORW_CALL(observe_scenes(of->observer.context, self->program->comm, tape, batch, x, row));
    orw_log("true scenes of these prompts: judge_right %.3f, alignment %.3f, variety %.3f, prompt_variance %.3f%s",
            row[JUDGE_RIGHT], row[SCORES + ALIGNMENT], row[VARIETY], row[PROMPT_VARIANCE],
            measures_embeddings(self) ? ORW_FORMAT(", embedding_distance %.3f", row[FIRST_PROMPT + of->count]) : "");
    return ORW_OK;
}

orw_status look_at_others(experiment *self, const orw_variant *variant, const orw_model *policy) {
    const orw_config *config = self->program->config;
    ORW_LOCAL(orw_free) double *row = NULL;
    const policy_look at = {.variant = variant,
                            .sub = ORW_FORMAT("others/%s", variant->name),
                            .stages = OTHERS_STAGES,
                            .parents = ORW_FORMAT("policy = %s\n", policy->digest),
                            .count = self->others.count * orw_config_int(config, "prompts.others_samples"),
                            .seed = orw_config_int(config, "evaluate.seed")};
    return at.count ? look_at(self, at, policy, &self->others, &row) : ORW_OK;
}

orw_status run_one(void *context, const orw_variant *variant) {
    ORW_LOCAL(orw_model_clear) orw_model policy = {0};
    experiment *self = context;
    const orw_config *config = variant->config;
    const bool adapters = orw_config_bool(config, "run.adapters");
    const int rank = orw_config_int(config, "lora.rank"), width = orw_config_int(config, "model.trunk_width");
    const char *stages = adapters ? LORA_STAGES : ORW_STAGES_OF_RUN, *sub = ORW_FORMAT("runs/%s", variant->name);
    if (adapters && rank > width)
        return orw_error(ORW_ERR_INPUT, "lora.rank: found %d, expected 1 .. %d (model.trunk_width)", rank, width);
    if (self->program->mode == ORW_MODE_VALIDATE)
        return orw_run_validate(self->program, variant, sub, stages, "", self->chosen.count);
    if (adapters && !self->adapted.network) ORW_CALL(make_adapted(self));
    const orw_model *from = adapters ? &self->adapted : &self->base;
    const orw_rewards rewards = rewards_of(self, config);
    orw_run_frame frame;
    /* Adapters that add nothing yet, each seed's from random numbers of its own. */
    if (adapters) orw_network_adapt_values(from->network, (uint64_t)orw_config_int(config, "run.seed"), from->values);
    ORW_CALL(frame_of(self, from, &self->chosen, &rewards, &frame));
    frame.base_row = self->base_row;
    ORW_CALL(orw_run_one(&frame, variant, stages));
    if (self->program->mode == ORW_MODE_ESTIMATE) return look_at_others(self, variant, from);
    const char *path = ORW_FORMAT("%s/%s/policy.h5", self->program->output, sub);
    ORW_CALL(orw_model_load(path, &policy.network, &policy.values, policy.digest));
    return look_at_others(self, variant, &policy);
}
