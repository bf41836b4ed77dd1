/* rewards.c - an experiment's rewards before any work: checked, matched with those that its folder has seen, and tried.
 */
#include "rewards.h"

#include "frame.h"
#include "reward/reward_history.h"
#include "search/search.h"

static bool decides(const orw_program *program) {
    return orw_comm_rank(program->comm) == 0;
}

/* The trial and both evaluations of a search cost nothing only while the reward has scored their designs. */
static void warn_of_search(const orw_variant *run) {
    if (orw_budget_calls(run->config) == 0) return;
    orw_warn("%s keeps the earlier reward's scores, which best.csv will rank with the new ones. Its first and its "
             "%d best designs are scored again for the evaluations, beyond the budget of %d calls",
             run->name, orw_config_int(run->config, "evaluate.count"), orw_budget_calls(run->config));
}

static orw_status check_interrupted(void *context, const orw_member *run) {
    const orw_program *program = context;
    if (strcmp(REFERENCE_NAME(run->variant.config), REFERENCE_NAME(program->config)) != 0 ||
        !orw_run_is_interrupted(program, run->variant.name))
        return ORW_OK;
    if (program->allow_change) {
        warn_of_search(&run->variant);
        return ORW_OK;
    }
    return orw_error(
        ORW_ERR_INPUT,
        "%s/runs/%s was interrupted, and the reward has changed since: %.300s; expected the same reward or "
        "another --out. --allow-change continues the run with %s. If the earlier scores "
        "still hold, --keep-scores continues it without a further call",
        program->output, run->variant.name,
        orw_reward_history_changes(orw_context_of(program->config)->reward_history).new_parts,
        orw_budget_calls(run->variant.config) ? "calls beyond the budget" : "a new first evaluation");
}

static orw_status report_changes(orw_program *program, orw_reward_changes changes) {
    if (*changes.new_parts) ORW_CALL(orw_groups_chosen(orw_common_config(program->config), check_interrupted, program));
    if (*changes.new_parts)
        orw_warn("the reward has changed: %s. Samples are scored again, and the earlier results stay in %s. If their "
                 "scores still hold, stop now and add --keep-scores",
                 changes.new_parts, program->output);
    if (*changes.restored_parts)
        orw_warn("the reward has changed: %s. It is an earlier version, whose results are used again",
                 changes.restored_parts);
    if (*changes.kept_parts)
        orw_warn("the reward has changed: %s. The earlier scores stay in use, as --keep-scores asks",
                 changes.kept_parts);
    return ORW_OK;
}

/* A question is answered even where a reward cannot be opened yet. */
static orw_status match(orw_program *program, const orw_reward_host *host, const orw_context *context) {
    ORW_CALL(orw_rewards_check(host, false));
    if (!context) return ORW_OK;
    const orw_status status = orw_reward_history_match(context->reward_history, host, context->keep_scores);
    if (program->only_looks) return ORW_OK;
    ORW_CALL(status);
    ORW_CALL(report_changes(program, orw_reward_history_changes(context->reward_history)));
    /* A trial that is killed leaves scores behind, which an edited module must not inherit. */
    return context->score_cache ? orw_reward_history_record(context->reward_history, ORW_REWARD_OPENED) : ORW_OK;
}

static orw_status match_and_try(orw_program *program, const orw_reward_host *host, const orw_context *context) {
    ORW_CALL(match(program, host, context));
    if (program->only_looks) return ORW_OK;
    ORW_CALL(orw_rewards_check(host, true));
    return context ? orw_reward_history_record(context->reward_history, ORW_REWARD_TRIED) : ORW_OK;
}

static orw_status create_history(const orw_program *program, orw_context *context) {
    orw_reward_history_destroy(&context->reward_history);
    return orw_reward_history_create(program->output, REFERENCE_NAME(program->config), &context->reward_history);
}

static orw_status share_outcome(orw_program *program, const orw_reward_history *history) {
    ORW_CALL(orw_dictionary_broadcast(program->comm, orw_reward_history_outcome(history)));
    const char *kept = orw_reward_history_kept(history);
    return kept ? orw_dictionary_set(program->about, "scores_kept_through", "%s", kept) : ORW_OK;
}

orw_status orw_program_check_rewards(orw_program *program, const orw_reward_host *host) {
    orw_context *context = orw_context_of(program->config);
    const bool mine = orw_program_wants_rewards(program) && decides(program);
    if (context) ORW_CALL(orw_comm_agree(program->comm, create_history(program, context)));
    ORW_CALL(orw_comm_agree(program->comm, mine ? match_and_try(program, host, context) : ORW_OK));
    if (context) ORW_CALL(share_outcome(program, context->reward_history));
    if (orw_program_stage(program, "rewards") && !program->only_looks) ORW_CALL(orw_rewards_share(program->comm, host));
    return orw_dictionary_set(program->about, "run.reward", "%s", orw_config_text(program->config, "reward"));
}

/* NULL unless results are being made. */
static orw_reward_history *history_in_use(const orw_program *program) {
    const orw_context *context = orw_context_of(program->config);
    return context && context->mode == ORW_MODE_RUN ? context->reward_history : NULL;
}

orw_status orw_program_verify_rewards(const orw_program *program) {
    const orw_reward_history *history = history_in_use(program);
    return history ? orw_comm_agree(program->comm, orw_reward_history_verify(history, program->config)) : ORW_OK;
}

orw_status orw_program_finish_rewards(const orw_program *program) {
    orw_reward_history *history = history_in_use(program);
    return history ? orw_comm_agree(program->comm, orw_reward_history_record(history, ORW_REWARD_FINISHED)) : ORW_OK;
}
