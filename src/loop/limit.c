/* limit.c - counts a run's reward calls before they are made. The count is a file of its own, because a checkpoint
 * would miss the calls that a kill has wasted. */
#include <string.h>
#include <sys/param.h>

#include "base/local.h"
#include "steps.h"

enum { TRIAL = 4 }; /* samples on which a process may try the reward when it starts */

/* The base model's evaluation and the run may be two jobs. Each scores a few pieces twice (sampling/score_pieces.c). */
long orw_calls_planned(const orw_call_schedule *schedule, long rounds) {
    const long evaluations = 1 + (rounds + schedule->evaluate_every - 1) / schedule->evaluate_every;
    const long repeated = MAX(2L * schedule->piece, (long)ORW_MOST_RECHECKED + schedule->piece);
    return 2L * TRIAL + rounds * schedule->batch + evaluations * schedule->evaluate_count +
           MIN(repeated, schedule->evaluate_count) + MIN(repeated, schedule->batch);
}

long orw_calls_counted(const char *folder) {
    long calls = 0;
    FILE *file = fopen(ORW_FORMAT("%s/calls.txt", folder), "re");
    if (!file) return 0;
    const bool valid = fscanf(file, "%15ld", &calls) == 1 && calls > 0;
    fclose(file);
    return valid ? calls : 0;
}

static long calls_after_start(const orw_call_schedule *schedule, long counted, long rounds) {
    return (counted ? counted : orw_calls_planned(schedule, rounds)) + (counted || rounds ? TRIAL : 0);
}

long orw_calls_to_continue(const orw_call_schedule *schedule, const char *folder, long rounds) {
    return calls_after_start(schedule, orw_calls_counted(folder), rounds) + schedule->batch + schedule->evaluate_count;
}

/* ---------------------------------------------------------------- in a run -------------------------------------- */

static orw_call_schedule schedule_of(const orw_finetune_state *state) {
    const int batch = state->batch->plan.batch, count = state->settings.evaluate.count;
    const int piece = orw_reward_piece(state->setup->rewards->part[0].reward, state->setup->place->config);
    return (orw_call_schedule){batch, count, state->settings.evaluate.every, piece ? piece : MAX(batch, count)};
}

static orw_status read_count(const orw_finetune_state *state, long *calls) {
    *calls = orw_comm_rank(state->comm) == 0 ? orw_calls_counted(state->setup->place->directory) : 0;
    return orw_comm_broadcast(state->comm, calls, sizeof *calls);
}

static orw_status write_count(const orw_finetune_state *state, long calls) {
    const char *path = ORW_FORMAT("%s/calls.txt", state->setup->place->directory), *text = ORW_FORMAT("%ld\n", calls);
    return orw_comm_agree(state->comm,
                          orw_comm_rank(state->comm) == 0 ? orw_replace_file(path, text, strlen(text)) : ORW_OK);
}

orw_status orw_limit_start(orw_finetune_state *state) {
    long counted;
    if (state->settings.call_limit) {
        const orw_call_schedule schedule = schedule_of(state);
        ORW_CALL(read_count(state, &counted));
        state->runner.rewards_checked = counted || state->round;
        ORW_CALL(write_count(state, calls_after_start(&schedule, counted, state->round)));
    }
    return state->round > 0 && state->sums.updates == 0 ? orw_limit_plan(state) : ORW_OK;
}

orw_status orw_limit_charge(orw_finetune_state *state, int calls) {
    long before;
    if (!state->settings.call_limit) return ORW_OK;
    ORW_CALL(read_count(state, &before));
    ORW_CALL(write_count(state, before + calls));
    state->charged = calls;
    return ORW_OK;
}

/* A step that a signal stops keeps its scores, and is charged when it resumes. One whose reward fails is charged for
 * the samples that the reward got. */
orw_status orw_limit_settle(orw_finetune_state *state, orw_status status) {
    const long refund = status == ORW_STOPPED ? state->charged : MIN(state->charged, state->runner.unsent);
    long calls;
    state->charged = 0;
    if (refund == 0) return status;
    ORW_CALL(read_count(state, &calls));
    ORW_CALL(write_count(state, calls - refund));
    return status;
}

/* The run can be continued when `key` is 0, or at least `needed`. */
static orw_status end_here(orw_finetune_state *state, const char *key, long needed) {
    state->rounds = (int)state->round;
    state->evaluation->rows -= orw_finetune_is_evaluated(state); /* only the last evaluation writes its samples */
    state->work.keep = true;
    return orw_comm_agree(state->comm,
                          orw_dictionary_set(state->work.about, "continues_with", "%s = %ld", key, needed));
}

orw_status orw_limit_plan(orw_finetune_state *state) {
    long calls;
    if (state->round == state->rounds) return ORW_OK;
    if (orw_target_is_at_rest(state)) {
        orw_log("%s: ends after %lld of %d rounds, because it has come to rest (finetune.patience)",
                state->setup->place->directory, (long long)state->round, state->rounds);
        return end_here(state, "finetune.patience", (long)state->round / 2 + 1);
    }
    if (!state->settings.call_limit) return ORW_OK;
    const orw_call_schedule schedule = schedule_of(state);
    const long evaluations = 1 + (state->round % schedule.evaluate_every == 0 && !orw_finetune_is_evaluated(state));
    ORW_CALL(read_count(state, &calls));
    if (calls + schedule.batch + evaluations * schedule.evaluate_count <= state->settings.call_limit) return ORW_OK;
    const long needed = calls + TRIAL + schedule.batch + 2L * schedule.evaluate_count;
    orw_log("%s: ends after %lld of %d rounds, because another would exceed %d reward calls (finetune.call_limit); "
            "continuing needs at least %ld",
            state->setup->place->directory, (long long)state->round, state->rounds, state->settings.call_limit, needed);
    return end_here(state, "finetune.call_limit", needed);
}
