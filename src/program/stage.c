/* stage.c - how far a program is to go, whether it may go on, and what a later stage would refuse. */
#include "frame.h"

/* In their order, from 0; -1: it is none. NULL, like "all", lies behind the last. */
static int stage_number(const char *stage) {
    return stage ? orw_choice_of("autoencoder|base|rewards|finetune|all", stage, strlen(stage)) : stage_number("all");
}

orw_status orw_program_choose_stage(orw_program *program, const char *stage) {
    if (stage && strcmp(stage, "autoencoder") == 0 && !orw_config_has(program->config, "autoencoder.latent"))
        return orw_error(ORW_ERR_INPUT, "--stage: found autoencoder, which %s has not; expected a later one",
                         program->name);
    if ((program->last_stage = stage_number(stage)) >= 0) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "--stage: found '%s', expected autoencoder, base, rewards, finetune or all", stage);
}

bool orw_program_stage(const orw_program *program, const char *stage) {
    return stage_number(stage) >= 0 && stage_number(stage) <= program->last_stage;
}

/* A base model that is given brings its own. */
bool orw_has_autoencoder_stage(const orw_config *config) {
    return orw_autoencoder_is_asked(config) && !orw_model_is_given(config, "base.init");
}

bool orw_program_wants_rewards(const orw_program *program) {
    return stage_number(program->stage) >= stage_number("rewards");
}

orw_status orw_program_go_on(const orw_program *program) {
    bool stop;
    ORW_CALL(orw_comm_asked(program->comm, &stop));
    if (!stop) return ORW_OK;
    orw_log("%s: stopped by a signal; the same command goes on there", program->output);
    return orw_error(ORW_STOPPED, "stopped by a signal");
}

orw_status orw_program_check_batches(const orw_config *config, const char *stages) {
    const int shards = orw_config_int(config, "parallel.shards");
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(config, i)); i++) {
        const char *key = option->key;
        bool batch = option->type == ORW_INT && (ends_with(key, ".batch") || strcmp(key, "evaluate.count") == 0);
        if (batch && option->stage && orw_option_decides(option, ORW_STAGE_AUTOENCODER))
            batch = orw_has_autoencoder_stage(config);
        if (batch && (!stages || orw_option_decides(option, stages)) && orw_config_int(config, key) % shards != 0)
            return orw_error(ORW_ERR_INPUT, "%s: found %d, expected a multiple of parallel.shards, %d", key,
                             orw_config_int(config, key), shards);
    }
    return ORW_OK;
}
