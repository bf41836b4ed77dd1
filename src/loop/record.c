/* record.c - what a round leaves behind: rows of metrics and timing, samples, evaluations, policies, checkpoints. */
#include <math.h>
#include <string.h>

#include "finetune.h"
#include "tables.h"

void orw_finetune_clock(orw_finetune_state *state, int phase) {
    double now = orw_seconds();
    state->phase[phase] += now - state->phase_started;
    state->phase_started = now;
}

/* Shrinking samples with a rising reward: a solver with too few steps, or a reward that is fooled. Said once. */
static void watch_spread(orw_finetune_state *state, double reward, double spread) {
    const orw_table *metrics = state->metrics;
    if (state->warned || metrics->rows < 2) return;
    double reward0 = orw_table_get(metrics, 0, "reward_mean"), spread0 = orw_table_get(metrics, 0, "pairwise_variance");
    if (!orw_have_shrunk(spread, spread0) || reward <= reward0) return;
    orw_warn(
        "round %lld: the reward rose from %.3f to %.3f while the samples' variance fell from %.3f to %.3f: look at "
        "the samples; more solver steps or a larger alpha may be needed",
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
    const orw_batch measured = orw_batch_as_measured(state->setup, batch, state->images);
    double spread;
    ORW_CALL(orw_gather_measured(state->setup, &measured, state->all, &spread));
    ORW_CALL(orw_summarise_rewards(batch, &reward));
    const double found[] = {METRICS(ORW_VALUE)};
    double row[sizeof found / sizeof *found + ORW_MOST_REWARDS + 1];
    memcpy(row, found, sizeof found);
    orw_part_values(state->setup->rewards, false, batch, row + sizeof found / sizeof *found);
    state->flow = state->w2 = state->norm = state->left_out = state->loss_evaluations = 0;
    ORW_CALL(orw_table_append(state->metrics, row));
    watch_spread(state, reward.mean, spread);
    orw_finetune_clock(state, ORW_PHASE_EVALUATE);
    return ORW_OK;
}

static orw_status write_samples(orw_finetune_state *state) {
    const orw_batch images = orw_batch_as_images(state->setup, state->batch, state->images);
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

orw_status orw_finetune_evaluate(orw_finetune_state *state) {
    char path[ORW_PATH];
    bool last = state->round == state->rounds;
    orw_evaluation_clock clock = {(double)state->round, (double)state->optimiser->step, samples_scored(state)};
    ORW_CALL(orw_place_path(state->setup->place, "samples/final.h5", path, sizeof path));
    if (state->round == 0 && state->setup->reference_row)
        ORW_CALL(orw_table_append(state->evaluation, state->setup->reference_row));
    else {
        const orw_status status =
            orw_comm_agree(state->comm, orw_evaluate(state->setup, state->behaviour.average, clock, state->evaluation,
                                                     last ? path : NULL));
        if (status != ORW_OK) return orw_finetune_put_down(state, status); /* the round itself is done */
    }
    orw_finetune_clock(state, ORW_PHASE_EVALUATE);
    ORW_CALL(orw_work_write(&state->work));
    orw_finetune_clock(state, ORW_PHASE_WRITE);
    return ORW_OK;
}

orw_status orw_finetune_save(orw_finetune_state *state) {
    int every = orw_config_int(state->setup->place->config, "checkpoint.rounds");
    if (state->round % every != 0 || state->round == state->rounds) return ORW_OK;
    ORW_CALL(orw_work_save(&state->work));
    orw_finetune_clock(state, ORW_PHASE_WRITE);
    return ORW_OK;
}

orw_status orw_finetune_put_down(orw_finetune_state *state, orw_status why) {
    char reason[1024];
    snprintf(reason, sizeof reason, "%s", orw_error_text());
    orw_work_save(&state->work); /* where that fails, too, the last checkpoint is there */
    return orw_error(why, "%s", reason);
}
