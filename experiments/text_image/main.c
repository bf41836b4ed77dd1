/* text_image - the paper's headline experiment at the size of a few cores: a text-to-image flow that the suite trains
 * itself is fine-tuned online to put objects where a prompt says. Read it from the bottom: main, run_all, run_sweep,
 * run_one. README.md beside this file says what is expected and what was found. */
#include <stdlib.h>
#include <string.h>

#include "text_image.h"

static const orw_option *const options[] = {orw_train_options,
                                            orw_scene_keys,
                                            orw_scene_net_options,
                                            orw_pretrain_options,
                                            orw_reader_options,
                                            orw_solver_options,
                                            ORW_SWEEP_TABLES,
                                            orw_finetune_options,
                                            text_image_options,
                                            ORW_REWARD_TABLES,
                                            NULL};

static const char *const stages[] = {ORW_STAGE_BASE, "dual_encoder",    "detector",    "preference",
                                     "judge",        PROMPTS_STAGES,    OTHERS_STAGES, ORW_STAGE_EVALUATE,
                                     LORA_STAGES,    ORW_STAGES_OF_RUN, NULL};

static orw_status run_swept(void *context, const orw_variant *variant) {
    const char *reward = orw_config_text(variant->config, "reward");
    const int rank = orw_config_int(variant->config, "lora.rank"),
              width = orw_config_int(variant->config, "model.trunk_width");
    if (orw_config_bool(variant->config, "run.adapters") && rank > width)
        return orw_error(ORW_ERR_INPUT, "lora.rank: found %d, expected 1 .. %d (model.trunk_width)", rank, width);
    bool known = is_main_reward(context, variant->config);
    for (int r = 0; r < REWARDS; r++) known = known || strcmp(reward, reward_names[r]) == 0;
    if (known) return run_one(context, variant);
    return orw_error(ORW_ERR_INPUT, "reward: found %s in a group, expected alignment, detection, preference or others",
                     reward);
}

static orw_status run_sweep(void *context) {
    return orw_program_sweep(((experiment *)context)->program, run_swept, context);
}

/* The base model under the chosen prompts and the others. */
static orw_status look_at_base(experiment *self) {
    const orw_config *config = self->program->config;
    orw_variant base;
    self->base_row = calloc((size_t)evaluation_width(self, &self->chosen), sizeof *self->base_row);
    if (!self->base_row) return orw_error(ORW_ERR_SYSTEM, "no memory for an evaluation");
    ORW_CALL(orw_variant_base(config, &base));
    const policy_look at = {.variant = &base,
                            .sub = "runs/base",
                            .stages = ORW_STAGE_EVALUATE,
                            .parents = "",
                            .count = orw_config_int(config, "evaluate.count"),
                            .seed = orw_config_int(config, "evaluate.seed")};
    orw_status status = look_at(self, &at, &self->base, &self->chosen, self->base_row);
    if (status == ORW_OK) status = look_at_others(self, &base, &self->base);
    if (status == ORW_OK && !self->program->only_looks) status = look_at_true_scenes(self);
    orw_variant_clear(&base);
    return status;
}

static orw_status run_all(orw_program *program) {
    experiment self = {.program = program};
    orw_status status = open_scenes(&self);
    if (status == ORW_OK) status = check_rewards(&self);
    if (status == ORW_OK) status = orw_program_look_ahead(program, check_models, &self);
    if (status == ORW_OK) status = orw_program_look_ahead(program, run_sweep, &self);
    if (status == ORW_OK && orw_program_stage(program, "base")) status = make_base(&self);
    if (status == ORW_OK && orw_program_stage(program, "rewards")) status = make_readers(&self);
    if (status == ORW_OK && orw_program_stage(program, "rewards")) status = choose_prompts(&self);
    if (status == ORW_OK && orw_program_stage(program, "rewards")) status = look_at_base(&self);
    if (status == ORW_OK && orw_program_stage(program, "finetune")) status = run_sweep(&self);
    free(self.base_row);
    prompts_clear(&self.chosen);
    prompts_clear(&self.others);
    close_models(&self);
    return status;
}

int main(int argc, char **argv) {
    return orw_program_main(argc, argv, "text_image", "spatial prompts: claims C8, C9, C10, C13 of the paper", options,
                            stages, run_all);
}
