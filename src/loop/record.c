/* record.c - what a round leaves behind: rows of metrics and timing, samples, evaluations, policies. */
#include <math.h>
#include <string.h>

#include "adapt.h"
#include "best.h"
#include "tables.h"

/* Shrinking samples with a rising reward: a solver with too few steps, or a reward that is fooled. Said once. */
static void watch_spread(orw_finetune_state *state, double reward, double spread) {
    const orw_table *metrics = state->metrics;
    if (state->warned || metrics->rows < 2) return;
    if (state->search || state->base_rewards) return; /* a search is meant to narrow, and so is selection */
    double reward0 = orw_table_get(metrics, 0, "reward_mean"), spread0 = orw_table_get(metrics, 0, "pairwise_variance");
    if (!orw_have_shrunk(spread, spread0) || reward <= reward0) return;
    orw_warn(
        "round %lld: the reward rose from %.3f to %.3f while the samples' variance fell from %.3f to %.3f: look at "
        "the samples for mode collapse; a larger alpha or more solver.steps may be needed",
        (long long)state->round, reward0, reward, spread0, spread);
    state->warned = true;
}

/* So far; the batch may have had another size before (--allow-change). */
static double samples_scored(const orw_finetune_state *state) {
    return state->metrics->rows ? orw_table_get(state->metrics, -1, "samples_scored") : 0;
}

static orw_status append_metrics(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    orw_summary reward;
    double spread = 0;
    state->evaluations += orw_draw_evaluations(&state->samples) + orw_weigh_evaluations(state);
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
    watch_spread(state, reward.mean, spread);
    orw_finetune_clock(state, ORW_PHASE_EVALUATE);
    return ORW_OK;
}

static orw_status write_samples(orw_finetune_state *state) {
    const orw_batch images = orw_batch_as_images(&state->samples);
    char name[64], path[ORW_PATH];
    snprintf(name, sizeof name, "samples/round-%06lld.h5", (long long)state->round);
    ORW_CALL(orw_place_path(state->setup->place, name, path, sizeof path));
    return orw_part_samples(state->setup, &images, images.weight, path);
}

/* policies/round-N.h5: the evaluated policy after N rounds. */
static orw_status keep_policy(const orw_finetune_state *state) {
    const orw_place *place = state->setup->place;
    int every = orw_config_int(place->config, "policies.every");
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
    int every = orw_config_int(state->setup->place->config, "samples.every");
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

static orw_status evaluate_policy(orw_finetune_state *state) {
    const orw_evaluation_clock clock = {(double)state->round, (double)state->optimiser->step, samples_scored(state)};
    char path[ORW_PATH];
    orw_evaluation evaluation;
    ORW_CALL(orw_place_path(state->setup->place, "samples/final.h5", path, sizeof path));
    orw_status status = orw_evaluation_open(state->setup, &state->pace, state->side, state->behaviour.average, clock,
                                            state->search, &evaluation);
    orw_best_give(state, &evaluation.samples);
    if (status == ORW_OK) status = orw_finetune_resume_samples(state, &evaluation.samples);
    if (status == ORW_OK)
        status = orw_evaluation_run(&evaluation, state->evaluation, state->round == state->rounds ? path : NULL);
    status = orw_comm_agree(state->comm, status);
    if (status != ORW_OK) status = orw_finetune_save_on_failure(state, status); /* the round itself is done */
    state->at_work = NULL;
    orw_evaluation_close(&evaluation);
    return status;
}

orw_status orw_finetune_evaluate(orw_finetune_state *state) {
    const bool known = state->round == 0 && state->setup->reference_row;
    ORW_CALL(known ? orw_table_append(state->evaluation, state->setup->reference_row) : evaluate_policy(state));
    orw_finetune_clock(state, ORW_PHASE_EVALUATE);
    ORW_CALL(orw_work_write(&state->work));
    orw_finetune_clock(state, ORW_PHASE_WRITE);
    return ORW_OK;
}
