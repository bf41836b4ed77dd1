/* text_image - the paper's headline experiment at the size of a few cores: a text-to-image flow that the suite trains
 * itself is fine-tuned online to put objects where a prompt says. Read it from the bottom: main, run_all, run_sweep,
 * run_one. README.md beside this file says what is expected and what was found. */
#include "text_image.h"

static const orw_option *const options[] = {orw_train_options,
                                            orw_scene_keys,
                                            orw_scene_net_options,
                                            orw_pretrain_options,
                                            orw_reader_options,
                                            orw_solver_options,
                                            ORW_GROUP_TABLES,
                                            orw_finetune_options,
                                            text_image_options,
                                            ORW_REWARD_TABLES,
                                            NULL};

static const char *const stages[] = {ORW_STAGE_BASE, "dual_encoder",    "detector",    "preference",
                                     "judge",        PROMPTS_STAGES,    OTHERS_STAGES, ORW_STAGE_EVALUATE,
                                     LORA_STAGES,    ORW_STAGES_OF_RUN, NULL};

static orw_status run_sweep(void *context) {
    return orw_program_sweep(((experiment *)context)->program, run_one, context);
}

/* The base model under the chosen prompts and the others. */
static orw_status look_at_base(experiment *self) {
    const orw_config *config = self->program->config;
    ORW_LOCAL(orw_variant_clear) orw_variant base = {0};
    ORW_CALL(orw_variant_base(self->program, config, &base));
    const policy_look at = {.variant = &base,
                            .sub = ORW_FORMAT("runs/%s", base.name),
                            .stages = ORW_STAGE_EVALUATE,
                            .parents = "",
                            .count = orw_config_int(config, "evaluate.count"),
                            .seed = orw_config_int(config, "evaluate.seed")};
    ORW_CALL(look_at(self, at, &self->base, &self->chosen, &self->base_row));
    ORW_CALL(look_at_others(self, &base, &self->base));
    return orw_is_dry_run(self->program->mode) ? ORW_OK : look_at_true_scenes(self);
}

static orw_status run_all(orw_program *program) {
    ORW_LOCAL(close_experiment) experiment self = {.program = program};
    ORW_CALL(open_scenes(&self));
    ORW_CALL(open_prompts(&self));
    ORW_CALL(check_rewards(&self));
    ORW_CALL(orw_program_validate(program, check_models, &self));
    ORW_CALL(orw_program_validate(program, run_sweep, &self));
    if (orw_program_stage(program, "base")) ORW_CALL(make_base(&self));
    if (!orw_program_stage(program, "rewards")) return ORW_OK;
    ORW_CALL(make_readers(&self));
    ORW_CALL(choose_prompts(&self));
    ORW_CALL(look_at_base(&self));
    return orw_program_stage(program, "finetune") ? run_sweep(&self) : ORW_OK;
}

int main(int argc, char **argv) {
    return orw_program_main(argc, argv, "text_image", "spatial prompts: claims C8, C9, C10, C13 of the paper", options,
                            stages, run_all);
}
