/* evaluate.c - what a policy's samples are like: reward, spread, velocity distance to the reference, and what the
 * experiment's observer measures. On the evaluation's own seeds, which are the same for every run: two runs are
 * compared on the same noise. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "finetune.h"
#include "model/latent.h"

/* The columns of every experiment; the values are written for orw_evaluate. */
#define EVALUATION(_)                                                                                                  \
    _(round, "", "rounds made", clock.round)                                                                           \
    _(update, "", "updates made", clock.update)                                                                        \
    _(samples_scored, "", "training samples drawn and scored so far", clock.samples_scored)                            \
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
_Static_assert(sizeof common / sizeof *common == ORW_EVALUATION_COMMON, "the header promises so many columns");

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

bool orw_follows_trajectories(const orw_config *config, int round) {
    if (!orw_config_bool(config, "evaluate.trajectory")) return false;
    return round % orw_config_int(config, "evaluate.trajectory_every") == 0 ||
           round == orw_config_int(config, "finetune.rounds");
}

/* row[orw_evaluation_width] of samples that are drawn and scored. The observer comes last: it cannot be interrupted,
 * and so is not repeated. */
static orw_status measure(const orw_evaluation *self, uint64_t seed, const orw_solver *solver, double *row) {
    const orw_sample_set *set = &self->samples;
    const orw_finetune_setup *setup = set->setup;
    const orw_batch *batch = set->batch;
    const orw_evaluation_clock clock = self->clock;
    orw_summary reward;
    double spread = 0, distance = 0, trajectory = NAN;
    ORW_CALL(orw_velocity_distance(set, seed, NULL, &distance));
    if (orw_follows_trajectories(setup->place->config, (int)clock.round))
        ORW_CALL(orw_velocity_distance(set, seed, solver, &trajectory));
    ORW_CALL(observe(set, &spread, row + ORW_EVALUATION_COMMON));
    ORW_CALL(orw_summarise_rewards(batch, &reward));
    const double found[] = {EVALUATION(ORW_VALUE)};
    memcpy(row, found, sizeof found);
    orw_part_values(setup->rewards, true, batch, row + rewards_at(setup->observer));
    return ORW_OK;
}

static orw_status take_designs(const orw_finetune_setup *setup, const orw_search *search, int most,
                               orw_evaluation *self) {
    self->designs = calloc((size_t)most * orw_image_size(setup), sizeof *self->designs);
    if (!self->designs) return orw_error(ORW_ERR_SYSTEM, "no memory for %d designs", most);
    if (self->clock.round == 0)
        return orw_search_first_designs(setup->place->config, orw_scores_budget(setup->rewards->scores),
                                        orw_network_columns(setup->network), most, self->designs, &self->design_count);
    self->design_count = orw_search_best_designs(search, most, self->designs);
    return ORW_OK;
}

orw_status orw_evaluation_open(const orw_finetune_setup *setup, orw_pace *pace, orw_tape *tape, float *values,
                               orw_evaluation_clock clock, const orw_search *search, orw_evaluation *evaluation) {
    const orw_config *config = setup->place->config;
    int count = orw_config_int(config, "evaluate.count");
    *evaluation = (orw_evaluation){.policy = {setup->network, values}, .clock = clock};
    orw_pace_begin(pace, "evaluation after round", (int64_t)clock.round);
    if (search || (orw_scores_budget(setup->rewards->scores) && clock.round == 0)) {
        const int shards = orw_config_int(config, "parallel.shards");
        ORW_CALL(orw_comm_agree(setup->place->comm, take_designs(setup, search, count, evaluation)));
        count = (evaluation->design_count + shards - 1) / shards * shards;
    }
    ORW_CALL(orw_sample_set_open(setup, pace, tape, count, setup->rewards->count, 0, &evaluation->samples));
    orw_sample_set_begin(&evaluation->samples, &evaluation->policy, ORW_PURPOSE_EVALUATE, (int)clock.round);
    return ORW_OK;
}

void orw_evaluation_close(orw_evaluation *evaluation) {
    orw_sample_set_close(&evaluation->samples);
    free(evaluation->designs);
}

orw_status orw_evaluation_run(orw_evaluation *evaluation, orw_table *table, const char *samples_path) {
    orw_sample_set *set = &evaluation->samples;
    const orw_finetune_setup *setup = set->setup;
    const uint64_t seed = (uint64_t)orw_config_int(setup->place->config, "evaluate.seed");
    orw_solver solver;
    ORW_CALL(orw_solver_from_config(setup->place->config, &solver));
    const orw_sampler sampler = orw_sampler_ode(&solver); /* however the training samples are drawn */
    ORW_LOCAL(orw_free)
    double *row = calloc((size_t)orw_evaluation_width(setup->rewards, setup->observer), sizeof *row);
    ORW_CALL(
        orw_comm_agree(setup->place->comm, row ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for an evaluation")));
    ORW_CALL(orw_check_clamp(setup));
    if (evaluation->designs)
        ORW_CALL(orw_sample_set_assign(set, evaluation->design_count, evaluation->designs));
    else
        ORW_CALL(orw_draw_samples(set, &sampler, seed, orw_asks_for(setup->place->config, "finetune.clamp")));
    ORW_CALL(orw_score_samples(set, seed));
    ORW_CALL(measure(evaluation, seed, &solver, row));
    row[SUSPECT] = (evaluation->designs ? orw_rises_alone : orw_is_suspect)(setup->rewards, table, row);
    ORW_CALL(orw_table_append(table, row));
    const orw_batch decoded = orw_batch_as_images(set);
    return samples_path ? orw_part_samples(setup, &decoded, NULL, samples_path) : ORW_OK;
}

/* Of an evaluation that is a result by itself. */
static orw_status save_samples(void *set, bool stop) {
    const orw_place *place = ((const orw_sample_set *)set)->setup->place;
    ORW_CALL(orw_partial_save(set));
    if (!stop) return ORW_OK;
    orw_log("%s: stopped by a signal; the same command goes on there", place->directory);
    return orw_error(ORW_STOPPED, "stopped by a signal");
}

static orw_status evaluate(const orw_finetune_setup *setup, float *values, orw_evaluation_clock clock, orw_table *table,
                           const char *samples_path, bool may_stop) {
    orw_pace pace = orw_pace_of(setup->place);
    orw_evaluation evaluation;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_CALL(orw_comm_agree(setup->place->comm, orw_tape_create(&tape)));
    pace.save = may_stop ? save_samples : NULL;
    pace.context = &evaluation.samples;
    orw_status status = orw_evaluation_open(setup, &pace, tape, values, clock, NULL, &evaluation);
    if (status == ORW_OK && may_stop) status = orw_partial_load(&evaluation.samples);
    if (status == ORW_OK) status = orw_evaluation_run(&evaluation, table, samples_path);
    if (status != ORW_STOPPED && may_stop) orw_partial_remove(setup->place);
    orw_evaluation_close(&evaluation);
    return status;
}

orw_status orw_evaluate(const orw_finetune_setup *setup, float *values, orw_evaluation_clock clock, orw_table *table,
                        const char *samples_path) {
    return evaluate(setup, values, clock, table, samples_path, false);
}

static orw_status evaluate_reference(const orw_finetune_setup *setup, const char *path) {
    const orw_place *place = setup->place;
    char samples[ORW_PATH];
    orw_column *columns = NULL;
    orw_table *table = NULL;
    ORW_CALL(orw_place_path(place, "samples", samples, sizeof samples));
    ORW_CALL(orw_comm_agree(place->comm, orw_make_directories(samples)));
    ORW_CALL(orw_place_path(place, "samples/final.h5", samples, sizeof samples));
    orw_status status = orw_evaluation_columns(setup->rewards, setup->observer, &columns);
    const int count = orw_config_int(place->config, "evaluate.count"), conditions = setup->conditions.count;
    if (conditions > count)
        orw_warn("evaluate.count: %d samples show the first %d of %d classes or prompts alone", count, count,
                 conditions);
    if (status == ORW_OK) status = orw_table_create("evaluation", columns, &table);
    if (status == ORW_OK)
        status = evaluate(setup, setup->reference, (orw_evaluation_clock){0, 0, 0}, table, samples, true);
    if (status == ORW_OK && orw_comm_rank(place->comm) == 0)
        status = orw_run_file_make(path, place->about, place->config, 1, (const orw_table *const[]){table});
    orw_table_destroy(&table);
    free(columns);
    ORW_CALL(orw_comm_agree(place->comm, status));
    return orw_place_finish(place, "policy.h5", setup->network, setup->reference);
}

static orw_status read_row(const char *path, int width, double *row) {
    int columns = 0;
    int64_t rows = 0;
    char **names = NULL;
    double *values = NULL;
    ORW_CALL(orw_run_file_read(path, "evaluation", &columns, &names, &rows, &values));
    bool fits = columns == width && rows == 1;
    for (int c = 0; c < columns; c++) {
        if (fits) row[c] = values[c];
        free(names[c]);
    }
    free(names);
    free(values);
    if (fits) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: evaluation has %lld rows of %d columns, expected 1 of %d", path,
                     (long long)rows, columns, width);
}

orw_status orw_evaluate_reference(const orw_finetune_setup *setup, double *row) {
    int width = orw_evaluation_width(setup->rewards, setup->observer);
    const orw_place *place = setup->place;
    char path[ORW_PATH];
    orw_place_state found;
    if (place->mode == ORW_MODE_ESTIMATE) return orw_cost_add_run(setup, true);
    ORW_CALL(orw_place_inspect(place, "policy.h5", &found));
    ORW_CALL(orw_place_path(place, "run.h5", path, sizeof path));
    if (found != ORW_PLACE_COMPLETE) ORW_CALL(evaluate_reference(setup, path));
    orw_status status = orw_comm_rank(place->comm) == 0 ? read_row(path, width, row) : ORW_OK;
    ORW_CALL(orw_comm_agree(place->comm, status));
    return orw_comm_broadcast(place->comm, row, (size_t)width * sizeof *row);
}
