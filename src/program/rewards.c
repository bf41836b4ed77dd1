/* rewards.c - an experiment's rewards before any work: checked, matched with those that its folder has seen, and tried.
 */
#include "rewards.h"

#include "frame.h"
#include "reward/scores.h"
#include "search/search.h"

/* The trial and both evaluations of a search cost nothing only while the reward has scored their designs. */
static void warn_of_search(const orw_variant *run) {
    if (orw_budget_calls(run->config) == 0) return;
    orw_warn("%s keeps the earlier reward's scores, which best.csv will rank with the new ones. Its first and its "
             "%d best designs are scored again for the evaluations, beyond the budget of %d calls",
             run->name, orw_config_int(run->config, "evaluate.count"), orw_budget_calls(run->config));
}

typedef struct change {
    const orw_program *program;
    const char *parts;
} change;

static orw_status check_interrupted(void *context, const orw_member *run) {
    const change *made = context;
    const orw_program *program = made->program;
    if (strcmp(REFERENCE_OF(program, run->variant.config), REFERENCE_OF(program, program->config)) != 0 ||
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
        program->output, run->variant.name, made->parts,
        orw_budget_calls(run->variant.config) ? "calls beyond the budget" : "a new first evaluation");
}

/* A question is answered even where a reward cannot be opened yet. */
static orw_status match_and_try(orw_program *program, const orw_reward_host *host) {
    change made = {program, ""};
    ORW_CALL(orw_rewards_check(host, false));
    const orw_status status = orw_scores_match(program->scores, program->keep_scores, &made.parts);
    if (orw_is_dry_run(program->mode)) return ORW_OK;
    ORW_CALL(status);
    if (*made.parts) ORW_CALL(orw_groups_chosen(program->common, check_interrupted, &made));
    return orw_scores_try(program->scores);
}

static orw_status open_scores(orw_program *program, orw_reward_host *host, orw_images *data) {
    const orw_config *config = program->config;
    int trial_calls;
    orw_scores_destroy(&program->scores);
    ORW_CALL(orw_scores_create(host, program->output, REFERENCE_OF(program, config), orw_is_dry_run(program->mode),
                               &program->scores));
    if (orw_budget_calls(config) == 0) return ORW_OK;
    if (!data || !host->trial.samples)
        return orw_error(ORW_ERR_INPUT,
                         "finetune.calls: found %d, expected 0 unless data.set is a table without data.class",
                         orw_budget_calls(config));
    ORW_CALL(orw_budget_trial_calls(config, &trial_calls));
    return orw_scores_open_budget(program->scores, data, trial_calls);
}

orw_status orw_program_check_rewards(orw_program *program, orw_reward_host *host, orw_images *data) {
    const bool mine = orw_program_wants_rewards(program) && orw_comm_rank(program->comm) == 0;
    ORW_CALL(orw_comm_agree(program->comm, open_scores(program, host, data)));
    ORW_CALL(orw_comm_agree(program->comm, mine ? match_and_try(program, host) : ORW_OK));
    ORW_CALL(orw_scores_share(program->scores, program->comm, program->about));
    if (orw_program_stage(program, "rewards") && !orw_is_dry_run(program->mode))
        ORW_CALL(orw_rewards_share(program->comm, host));
    return orw_dictionary_set(program->about, "run.reward", "%s", orw_config_text(program->config, "reward"));
}

static bool makes_results(const orw_program *program) {
    return program->scores && program->mode == ORW_MODE_RUN;
}

orw_status orw_program_verify_rewards(const orw_program *program) {
    return makes_results(program) ? orw_comm_agree(program->comm, orw_scores_verify(program->scores)) : ORW_OK;
}

orw_status orw_program_finish_rewards(const orw_program *program) {
    return makes_results(program) ? orw_comm_agree(program->comm, orw_scores_finish(program->scores)) : ORW_OK;
}
