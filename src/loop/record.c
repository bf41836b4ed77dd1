/* record.c - what a round leaves behind: rows of metrics and timing, samples, policies. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "steps.h"

/* Each column's name, unit and meaning stand beside the value that it gets (ORW_COLUMN, ORW_VALUE). */
#define METRICS(_)                                                                                                     \
    _(round, "", "number of the round, from 0", (double)state->round)                                                  \
    _(update, "", "updates made before the round's samples were drawn",                                                \
      (double)(state->optimiser->step - state->sums.updates))                                                          \
    _(samples_scored, "",                                                                                              \
      "samples drawn and scored so far, this round's included; each cost the provenance's scores_per_sample reward "   \
      "calls",                                                                                                         \
      orw_samples_scored(state) + state->distinct)                                                                     \
    _(evaluations, "", "evaluations of v for drawing and weighing them, summed over samples",                          \
      (double)state->evaluations)                                                                                      \
    _(loss_evaluations, "", "evaluations of v, v_old, v_ref per sample and update, mean over the round's updates",     \
      state->sums.loss_evaluations / (double)state->sums.updates)                                                      \
    _(reward_mean, "reward", "of the round's samples", reward.mean)                                                    \
    _(reward_sd, "reward", "their standard deviation", reward.sd)                                                      \
    _(reward_q05, "reward", "5 % quantile", reward.quantile[0])                                                        \
    _(reward_q25, "reward", "25 % quantile", reward.quantile[1])                                                       \
    _(reward_q50, "reward", "median", reward.quantile[2])                                                              \
    _(reward_q75, "reward", "75 % quantile", reward.quantile[3])                                                       \
    _(reward_q95, "reward", "95 % quantile", reward.quantile[4])                                                       \
    _(effective_sample_size, "samples", "(sum |w|)^2 / sum w^2",                                                       \
      orw_effective_sample_size(batch->weight, batch->plan.batch))                                                     \
    _(loss_flow, "",                                                                                                   \
      "mean over the round's updates of the method's loss but for the W2 term: orw's w |v - u|^2, with a control "     \
      "variate (w - b) |v - u|^2 + b |v - v_old|^2, which may be negative",                                            \
      state->sums.flow / (double)state->sums.updates)                                                                  \
    _(loss_w2, "",                                                                                                     \
      "mean |v - v_ref|^2 over the round's updates at t by finetune.time, before alpha (0 where alpha is 0: not "      \
      "computed)",                                                                                                     \
      state->sums.w2 / (double)state->sums.updates)                                                                    \
    _(gradient_norm, "", "mean over the round's updates, before clipping",                                             \
      state->sums.norm / (double)state->sums.updates)                                                                  \
    _(learning_rate, "", "at the round's last update", state->optimiser->rate_now)                                     \
    _(pairwise_variance, "", "mean over pixels of the variance across the round's samples", spread)                    \
    _(left_out_rewards, "samples", "of the round, their reward not being finite (finetune.on_nan = skip)",             \
      batch->left_out_count)                                                                                           \
    _(left_out_losses, "samples", "of all updates of the round, their loss not being finite (likewise)",               \
      state->sums.left_out)

#define TIMING(_)                                                                                                      \
    _(round, "", "number of the round", (double)state->round)                                                          \
    _(sample, "s", "drawing x1, since this process began", phase[ORW_PHASE_SAMPLE])                                    \
    _(score, "s", "scoring and weighing", phase[ORW_PHASE_SCORE])                                                      \
    _(gradient, "s", "forward, backward, optimiser", phase[ORW_PHASE_GRADIENT])                                        \
    _(reduce, "s", "exchanging gradients and weights, waiting included", phase[ORW_PHASE_REDUCE])                      \
    _(evaluate, "s", "evaluation, and the spread of the samples", phase[ORW_PHASE_EVALUATE])                           \
    _(write, "s", "metrics, samples, checkpoints", phase[ORW_PHASE_WRITE])                                             \
    _(total, "s", "wall time", orw_seconds() - state->began)

static const orw_column metrics_columns[] = {METRICS(ORW_COLUMN)};
enum { METRICS_COLUMNS = sizeof metrics_columns / sizeof *metrics_columns };
static const orw_column timing_columns[] = {TIMING(ORW_COLUMN) ORW_COLUMNS_END};

static_assert(ORW_REPORT_OWN + ORW_OWN_COLUMNS <= ORW_REPORT_EVALUATIONS, "a slot for each column of a method");

/* Behind the columns that there are. */
static orw_status add_own_columns(const orw_method *method, orw_column *columns) {
    int count = 0;
    while (columns[count].name) count++;
    for (int k = 0; k < orw_method_column_count(method); k++, count++) {
        const orw_column own = method->columns[k];
        bool valid =
            k < ORW_OWN_COLUMNS && *own.name && !own.name[strspn(own.name, "abcdefghijklmnopqrstuvwxyz0123456789_")];
        for (int c = 0; c < count; c++) valid = valid && strcmp(columns[c].name, own.name) != 0;
        if (!valid)
            return orw_error(ORW_ERR_INPUT,
                             "method %s: found the column '%s', expected at most %d, with new names of a-z, 0-9 and _",
                             method->name, own.name, ORW_OWN_COLUMNS);
        columns[count] = (orw_column){own.name, own.unit ? own.unit : "", own.help ? own.help : ""};
    }
    return ORW_OK;
}

/* The metrics' columns, and those of the reward's parts and of the method. */
static orw_status make_columns(orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const size_t parts = (size_t)orw_part_width(setup->rewards, false);
    state->metrics_columns =
        calloc(METRICS_COLUMNS + parts + ORW_ADAPT_COLUMNS + ORW_OWN_COLUMNS + 1, sizeof *state->metrics_columns);
    if (!state->metrics_columns) return orw_error(ORW_ERR_SYSTEM, "no memory for the columns of a run");
    memcpy(state->metrics_columns, metrics_columns, sizeof metrics_columns);
    orw_part_columns(setup->rewards, false, state->metrics_columns + METRICS_COLUMNS);
    orw_adapt_columns(&state->settings, state->metrics_columns + METRICS_COLUMNS + parts);
    ORW_CALL(add_own_columns(setup->method, state->metrics_columns));
    return orw_evaluation_columns(setup->rewards, setup->observer, &state->evaluation_columns);
}

orw_status orw_finetune_open_tables(orw_finetune_state *state) {
    ORW_CALL(make_columns(state));
    ORW_CALL(orw_work_table(&state->work, "metrics", state->metrics_columns, &state->metrics));
    ORW_CALL(orw_work_table(&state->work, "evaluation", state->evaluation_columns, &state->evaluation));
    ORW_CALL(orw_work_table(&state->work, "timing", timing_columns, &state->timing));
    return orw_target_open(state);
}

/* Of v, to weigh a round, summed over samples. */
static int64_t weigh_evaluations(const orw_finetune_state *state) {
    const orw_finetune_setup *setup = state->setup;
    const bool guided =
        orw_field_is_guided(&state->field, state->settings.sampler.solver.guidance, setup->conditions.values);
    return 2 * (int64_t)(guided ? 2 : 1) * setup->method->ratio_points * state->batch->plan.batch;
}

static orw_status append_metrics(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    orw_summary reward;
    double spread = 0;
    state->evaluations += orw_draw_evaluations(&state->samples) + weigh_evaluations(state);
    ORW_CALL(orw_comm_agree(state->comm, orw_measure_spread(&state->samples, &spread)));
    ORW_CALL(orw_summarise_rewards(batch, &reward));
    const double found[] = {METRICS(ORW_VALUE)};
    double row[sizeof found / sizeof *found + ORW_MOST_REWARDS + 1 + ORW_ADAPT_COLUMNS + ORW_OWN_COLUMNS];
    memcpy(row, found, sizeof found);
    orw_part_values(state->setup->rewards, false, batch, row + sizeof found / sizeof *found);
    orw_adapt_values(state, row + sizeof found / sizeof *found + orw_part_width(state->setup->rewards, false));
    const int own = orw_method_column_count(&state->method);
    for (int k = 0; k < own; k++)
        row[state->metrics->columns - own + k] =
            batch->logged[k] + state->own_sums[k] / fmax((double)state->sums.updates, 1);
    memset(state->own_sums, 0, sizeof state->own_sums);
    memset(&state->sums, 0, sizeof state->sums);
    state->at_work = NULL;
    ORW_CALL(orw_table_append(state->metrics, row));
    orw_warn_of_spread(state);
    orw_finetune_clock(state, ORW_PHASE_EVALUATE);
    return ORW_OK;
}

static orw_status write_samples(orw_finetune_state *state) {
    char name[64], path[ORW_PATH];
    snprintf(name, sizeof name, "samples/round-%06lld.h5", (long long)state->round);
    ORW_CALL(orw_place_path(state->setup->place, name, path, sizeof path));
    return orw_store_samples(&state->samples, true, path);
}

/* policies/round-N.h5: the evaluated policy after N rounds. */
static orw_status keep_policy(const orw_finetune_state *state) {
    const orw_place *place = state->setup->place;
    int every = state->settings.policies_every;
    char name[64], path[ORW_PATH];
    orw_status status = ORW_OK;
    if (every == 0 || state->round % every != 0) return ORW_OK;
    ORW_CALL(orw_place_path(place, "policies", path, sizeof path));
    if (orw_comm_rank(state->comm) == 0) status = orw_make_directories(path);
    ORW_CALL(orw_comm_agree(state->comm, status));
    snprintf(name, sizeof name, "policies/round-%06lld.h5", (long long)state->round);
    return orw_place_finish(place, name, state->setup->network, state->behaviour.average);
}

orw_status orw_finetune_record(orw_finetune_state *state) {
    int every = state->settings.samples_every;
    ORW_CALL(append_metrics(state));
    if (every > 0 && state->round % every == 0) ORW_CALL(write_samples(state));
    const double *phase = state->phase;
    const double row[] = {TIMING(ORW_VALUE)};
    ORW_CALL(orw_table_append(state->timing, row));
    ORW_CALL(orw_work_write(&state->work));
    state->round++;
    ORW_CALL(keep_policy(state)); /* before an evaluation, which may fail: the round is not made again */
    orw_finetune_clock(state, ORW_PHASE_WRITE);
    return ORW_OK;
}

void orw_finetune_clock(orw_finetune_state *state, int phase) {
    const double now = orw_seconds();
    state->phase[phase] += now - state->phase_started;
    state->phase_started = now;
}
