/* rewards.c - a driver's rewards, before any work. */
#include "orw/program.h"

orw_status orw_program_check_rewards(orw_program *program, const orw_reward_host *host) {
    const bool mine = orw_program_stage(program, "rewards") && orw_comm_rank(program->comm) == 0;
    const orw_status status = mine ? orw_rewards_check(host, !program->only_looks) : ORW_OK;
    ORW_CALL(orw_comm_agree(program->comm, status));
    if (orw_program_stage(program, "rewards") && !program->only_looks) ORW_CALL(orw_rewards_share(program->comm, host));
    return orw_dictionary_set(program->about, "run.reward", "%s", orw_config_text(program->config, "reward"));
}
