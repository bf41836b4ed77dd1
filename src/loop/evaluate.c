/* evaluate.c - what a policy's samples are like: reward, spread, velocity distance to the reference, and what the
 * experiment's observer measures. On the evaluation's own seeds, which are the same for every run: two runs are
 * compared on the same noise. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "source.h"

/* The columns of every experiment; the values are written for `measure`. */
#define EVALUATION(_)                                                                                                  \
    _(round, "", "rounds made", self->clock.round)                                                                     \
    _(update, "", "updates made", self->clock.update)                                                                  \
    _(samples_scored, "", "training samples drawn and scored so far", self->clock.samples_scored)                      \
    _(count, "", "evaluation samples whose reward is finite", orw_batch_present(batch))                                \
    _(reward_mean, "reward", "mean reward of the evaluation samples", reward.mean)                                     \
    _(reward_sd, "reward", "their standard deviation", reward.sd)                                                      \
    _(pairwise_variance, "", "mean over elements of the variance across samples", spread)                              \
    _(distance, "", "E over t, x_t of mean (v - v_ref)^2, x_t on the path to the policy's own samples", distance)      \
    _(distance_trajectory, "",                                                                                         \
      "the same with x_t on the paths of the policy's own ODE from the samples' noise; NaN unless "                    \
      "evaluate.trajectory, and between multiples of evaluate.trajectory_every",                                       \
      trajectory)                                                                                                      \
    _(suspect, "",                                                                                                     \
      "1: since the first evaluation the reward has risen while the spread has halved, or a reward of "                \
      "evaluate.rewards has fallen",                                                                                   \
      0)

static const orw_column common[] = {EVALUATION(ORW_COLUMN)};
enum { SUSPECT = ORW_EVALUATION_COMMON - 1 };
static_assert(sizeof common / sizeof *common == ORW_EVALUATION_COMMON, "the header promises so many columns");

/* Where the rewards' columns begin: behind those of every experiment and the observer's. */
static int rewards_at(const orw_observer *observer) {
    return ORW_EVALUATION_COMMON + (observer ? observer->count : 0);
}

int orw_evaluation_width(const orw_rewards *rewards, const orw_observer *observer) {
    return rewards_at(observer) + orw_part_width(rewards, true);
}

orw_status orw_evaluation_columns(const orw_rewards *rewards, const orw_observer *observer, orw_column **columns) {
    int count = orw_evaluation_width(rewards, observer), parts = rewards_at(observer);
    *columns = calloc((size_t)count + 1, sizeof **columns); /* ends with a name that is NULL */
    if (!*columns) return orw_error(ORW_ERR_SYSTEM, "no memory for the evaluation's %d columns", count);
    for (int c = 0; c < parts; c++)
        (*columns)[c] = c < ORW_EVALUATION_COMMON ? common[c] : observer->columns[c - ORW_EVALUATION_COMMON];
    orw_part_columns(rewards, true, *columns + parts);
    return ORW_OK;
}

/* What the samples of the whole batch show, but for those that are left out: their spread, and the observer's row. */
static orw_status observe(const orw_sample_set *set, double *spread, double *row) {
    const orw_comm *comm = set->setup->place->comm;
    const orw_observer *observer = set->setup->observer;
    const orw_batch batch = orw_batch_as_measured(set);
    ORW_CALL(orw_comm_agree(comm, orw_measure_spread(set, spread)));
    if (!observer) return ORW_OK;
    ORW_LOCAL(orw_free) float *all = malloc((size_t)batch.plan.batch * batch.D * sizeof *all);
    ORW_CALL(orw_comm_agree(
        comm, all ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to look at %d samples", batch.plan.batch)));
    orw_copy_measured(set, 0, batch.D, all);
    return orw_comm_agree(comm, observer->measure(observer->context, comm, set->tape, &batch, all, row));
}

static bool follows_trajectories(const orw_loop_settings *settings, int round) {
    return settings->evaluate.trajectory &&
           (round % settings->evaluate.trajectory_every == 0 || round == settings->rounds);
}

/* row[orw_evaluation_width] of samples that are drawn and scored. The observer comes last: it cannot be interrupted,
 * and so is not repeated. */
static orw_status measure(const orw_evaluation *self, double *row) {
    const orw_sample_set *set = &self->samples;
    const orw_finetune_setup *setup = set->setup;
    const orw_batch *batch = set->batch;
    const uint64_t seed = self->settings->evaluate.seed;
    orw_summary reward;
    double spread = 0, distance = 0, trajectory = NAN;
    ORW_CALL(orw_velocity_distance(set, seed, NULL, &distance));
    if (follows_trajectories(self->settings, (int)self->clock.round))
        ORW_CALL(orw_velocity_distance(set, seed, &self->settings->solver, &trajectory));
    ORW_CALL(observe(set, &spread, row + ORW_EVALUATION_COMMON));
    ORW_CALL(orw_summarise_rewards(batch, &reward));
    const double found[] = {EVALUATION(ORW_VALUE)};
    memcpy(row, found, sizeof found);
    orw_part_values(setup->rewards, true, batch, row + rewards_at(setup->observer));
    return ORW_OK;
}

orw_status orw_evaluation_open(orw_evaluation *self, orw_runner *runner, orw_tape *tape, const orw_source *source,
                               const void *data) {
    const orw_finetune_setup *setup = self->setup;
    const int shards = self->settings->sampling.shards;
    orw_runner_begin(runner, "evaluation after round", (int64_t)self->clock.round);
    if (source && source->select) ORW_CALL(orw_comm_agree(setup->place->comm, source->select(data, self)));
    const int count = self->rows ? (self->row_count + shards - 1) / shards * shards : self->settings->evaluate.count;
    ORW_CALL(orw_sample_set_open(setup, runner, tape, count, setup->rewards->count, 0, &self->samples));
    orw_sample_set_begin(&self->samples, &self->policy, ORW_PURPOSE_EVALUATE, (int)self->clock.round);
    self->samples.kept = self->kept;
    self->samples.kept_mark = self->kept_mark;
    return ORW_OK;
}

void orw_evaluation_close(orw_evaluation *self) {
    orw_sample_set_close(&self->samples);
    free(self->rows);
}

orw_status orw_evaluation_run(orw_evaluation *self, orw_table *table, const char *samples_path) {
    orw_sample_set *set = &self->samples;
    const orw_finetune_setup *setup = self->setup;
    const uint64_t seed = self->settings->evaluate.seed;
    const orw_sampler sampler = orw_sampler_ode(&self->settings->solver); /* however the training samples are drawn */
    ORW_LOCAL(orw_free) double *row = calloc((size_t)table->columns, sizeof *row);
    ORW_CALL(
        orw_comm_agree(setup->place->comm, row ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for an evaluation")));
    ORW_CALL(orw_check_clamp(setup, set->settings));
    ORW_CALL(self->rows ? orw_sample_set_assign(set, self->row_count, self->rows)
                        : orw_draw_samples(set, &sampler, seed));
    ORW_CALL(orw_score_samples(set, seed));
    ORW_CALL(measure(self, row));
    row[SUSPECT] = (self->rows ? orw_rises_alone : orw_is_suspect)(setup->rewards, table, row);
    ORW_CALL(orw_table_append(table, row));
    return samples_path ? orw_store_samples(set, false, samples_path) : ORW_OK;
}
