/* stage.c - how far a program is to go, whether it may go on, and what a later stage would refuse. */
#include "frame.h"

static const char *const stage_order[] = {"base", "rewards", "finetune"};
enum { STAGES = 3 };

orw_status orw_program_choose_stage(orw_program *program, const char *stage) {
    program->last_stage = STAGES - 1;
    if (!stage || strcmp(stage, "all") == 0) return ORW_OK;
    for (int i = 0; i < STAGES; i++)
        if (strcmp(stage, stage_order[i]) == 0) {
            program->last_stage = i;
            return ORW_OK;
        }
    return orw_error(ORW_ERR_INPUT, "--stage: found '%s', expected base, rewards, finetune or all", stage);
}

bool orw_program_stage(const orw_program *program, const char *stage) {
    for (int i = 0; i < STAGES; i++)
        if (strcmp(stage, stage_order[i]) == 0) return i <= program->last_stage;
    return false;
}

orw_status orw_program_go_on(const orw_program *program) {
    bool stop;
    ORW_CALL(orw_comm_asked(program->comm, &stop));
    if (!stop) return ORW_OK;
    orw_log("%s: stopped by a signal; the same command goes on there", program->output);
    return orw_error(ORW_STOPPED, "stopped by a signal");
}

static bool ends_with(const char *text, const char *end) {
    size_t length = strlen(text), tail = strlen(end);
    return length >= tail && strcmp(text + length - tail, end) == 0;
}

orw_status orw_program_check_batches(const orw_config *config, const char *stages) {
    const int shards = orw_config_int(config, "parallel.shards");
    const orw_option *option;
    for (int i = 0; (option = orw_config_option_at(config, i)); i++) {
        const char *key = option->key;
        bool batch = option->type == ORW_INT && (ends_with(key, ".batch") || strcmp(key, "evaluate.count") == 0);
        if (batch && (!stages || orw_option_decides(option, stages)) && orw_config_int(config, key) % shards != 0)
            return orw_error(ORW_ERR_INPUT, "%s: found %d, expected a multiple of parallel.shards, %d", key,
                             orw_config_int(config, key), shards);
    }
    return ORW_OK;
}

orw_status orw_program_check_rewards(orw_program *program, const orw_reward_host *host) {
    const bool mine = orw_program_stage(program, "rewards") && orw_comm_rank(program->comm) == 0;
    const orw_status status = mine ? orw_rewards_check(host, !program->only_looks) : ORW_OK;
    ORW_CALL(orw_comm_agree(program->comm, status));
    if (orw_program_stage(program, "rewards") && !program->only_looks) ORW_CALL(orw_rewards_share(program->comm, host));
    return orw_dictionary_set(program->about, "run.reward", "%s", orw_config_text(program->config, "reward"));
}
