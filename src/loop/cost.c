/* cost.c - what a run and an evaluation cost, by their counts of each kind of step (fit/cost.h). */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "fit/cost.h"
#include "flow/model_solver.h"
#include "model/blend.h"
#include "model/latent.h"
#include "steps.h"

enum { MOST = 256 }; /* samples that a step is timed on */

/* Noise in place of samples. */
typedef struct trial {
    const orw_finetune_setup *setup;
    orw_loop_settings settings;
    orw_estimator *estimator;
    orw_sample_set set;
    float *gradient, t[MOST];
    double scores[MOST];
    const orw_reward *reward;
} trial;

static orw_tensor *velocity(const trial *self, orw_tape *tape, float *gradient, int count) {
    const orw_field field = {self->setup->network, self->setup->reference};
    orw_tape_begin(tape, gradient != NULL);
    return orw_field_guided(&field, self->settings.sampling.guidance, tape, gradient, count, self->t,
                            self->set.batch->x1, self->set.batch->conditions);
}

static orw_status forward(void *context, orw_tape *tape, int count) {
    velocity(context, tape, NULL, count);
    return orw_tape_status(tape);
}

static orw_status train(void *context, orw_tape *tape, int count) {
    const trial *self = context;
    orw_tensor *v = velocity(self, tape, self->gradient, count);
    orw_tensor *u = v ? orw_tape_view(tape, self->set.batch->x1, NULL, v->rank, v->shape) : NULL;
    return orw_tape_backward(tape, orw_weighted_sum(tape, orw_squared_error(tape, v, u), NULL), 1);
}

static orw_status decode(void *context, orw_tape *tape, int count) {
    trial *self = context;
    return orw_decode_samples(self->setup, tape, count, self->set.batch->x1, &self->set.images);
}

static orw_status score(void *context, orw_tape *tape, int count) {
    trial *self = context;
    const orw_batch images = orw_batch_as_images(&self->set);
    return orw_reward_score(self->reward, tape, &(orw_scored){count, 0, images.x1, images.conditions}, self->scores);
}

/* ---------------------------------------------------------------- units ----------------------------------------- */

/* Of a sample. */
typedef struct units {
    orw_unit_cost forward, train, decode;
    double trained, watched; /* seconds of the rewards */
    double bytes;            /* the most that drawing, decoding or a reward holds */
    int own[2];              /* so many of each kind are programs of the user's, which a question does not run */
} units;

static int at_most(const trial *self, int count) {
    return count < self->set.batch->local ? count : self->set.batch->local;
}

static const char *const foreign = "command|python|plugin";

static orw_status time_rewards(trial *self, int piece, units *found) {
    const orw_rewards *rewards = self->setup->rewards;
    for (int p = 0; p < rewards->count; p++) {
        orw_unit_cost unit = {0};
        self->reward = rewards->part[p].reward;
        const char *name = ORW_FORMAT("%s %s %d", self->reward->name, self->reward->identity, piece);
        if (orw_is_choice(foreign, self->reward->name))
            found->own[p >= rewards->trained]++;
        else
            ORW_CALL(orw_cost_measure(self->estimator, name, score, self, piece, &unit));
        *(p < rewards->trained ? &found->trained : &found->watched) += unit.seconds;
        found->bytes = fmax(found->bytes, unit.bytes);
    }
    return ORW_OK;
}

/* `shard`: samples that are learnt together; 0: none are. */
static orw_status time_units(trial *self, int piece, int shard, units *found) {
    const orw_network *network = self->setup->network;
    const char *name = ORW_FORMAT("%zu %zu %g %s", orw_network_size(network), self->set.batch->D,
                                  self->settings.sampling.guidance, self->settings.precision);
    ORW_LOCAL(orw_free) float *gradient = NULL;
    piece = at_most(self, piece), shard = at_most(self, shard);
    ORW_CALL(orw_cost_measure(self->estimator, ORW_FORMAT("forward %s %d", name, piece), forward, self, piece,
                              &found->forward));
    const char *training = ORW_FORMAT("train %s %d", name, shard);
    if (shard && !orw_cost_recall(self->estimator, training, &found->train)) {
        self->gradient = gradient = orw_network_values(network);
        if (!gradient) return orw_error(ORW_ERR_SYSTEM, "no memory for a gradient");
        ORW_CALL(orw_cost_measure(self->estimator, training, train, self, shard, &found->train));
    }
    if (self->set.images)
        ORW_CALL(orw_cost_measure(self->estimator, ORW_FORMAT("decode %s", name), decode, self, piece, &found->decode));
    found->bytes = fmax(found->forward.bytes, found->decode.bytes);
    return time_rewards(self, piece, found);
}

static orw_status observe(trial *self, int count, double *seconds) {
    const orw_observer *observer = self->setup->observer;
    orw_batch batch = orw_batch_as_measured(&self->set);
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_free) double *row = calloc((size_t)observer->count + 1, sizeof *row);
    if (!row) return orw_error(ORW_ERR_SYSTEM, "no memory for an evaluation");
    batch.plan = (orw_plan){.batch = count, .shards = 1, .per_shard = count, .last = 1};
    batch.local = count;
    ORW_CALL(orw_tape_create(&tape));
    const double began = orw_cpu_seconds();
    ORW_CALL(observer->measure(observer->context, self->setup->place->comm, tape, &batch, batch.x1, row));
    *seconds = orw_cpu_seconds() - began;
    return ORW_OK;
}

/* Of an evaluation's metrics, on a straight line through two sizes. DINOv2's begins with minutes of real images, and
 * costs a sample less than two of the evaluations that draw a photograph: it is left out. */
static orw_status time_metrics(trial *self, int count, double *seconds) {
    const orw_observer *observer = self->setup->observer;
    const char *name = ORW_FORMAT("metrics %d %d", observer ? observer->count : 0, count);
    const int many = at_most(self, 64), few = many / 4;
    const orw_config *config = self->setup->place->config;
    orw_unit_cost all = {0};
    double shorter = 0, longer = 0;
    *seconds = 0;
    if (!observer || few < 2 ||
        (orw_config_has(config, "evaluate.metrics") &&
         (orw_metrics_has(config, "dino") || orw_metrics_has(config, "prompts"))))
        return ORW_OK;
    if (!orw_cost_recall(self->estimator, name, &all)) {
        ORW_CALL(observe(self, few, &shorter)); /* with what is done once */
        ORW_CALL(observe(self, few, &shorter));
        ORW_CALL(observe(self, many, &longer));
        all.seconds = shorter + fmax(0, longer - shorter) / (many - few) * fmax(0, count - few);
        ORW_CALL(orw_cost_remember(self->estimator, name, all));
    }
    *seconds = all.seconds;
    return ORW_OK;
}

/* ---------------------------------------------------------------- counts ---------------------------------------- */

/* Forward passes that draw one sample. A blended policy asks its reference too, and at first nothing else. */
static double passes_of(const trial *self, const orw_solver *solver) {
    const orw_network *network = self->setup->network;
    return orw_solver_evaluations(solver, network, 1) +
           fmax(0, orw_solver_evaluations(solver, network, orw_network_blend_until(network)) - 1);
}

static int piece_of(const trial *self, int batch) {
    const int shard = batch / self->settings.sampling.shards;
    const int piece = orw_piece_size(&self->settings.sampling, self->set.batch->D);
    return piece < shard ? piece : shard;
}

static void add_pieces(const trial *self, int piece, double each) {
    self->estimator->cost->piece = fmax(self->estimator->cost->piece, piece * each);
}

/* *bytes: what one holds. */
static orw_status add_evaluations(trial *self, double times, double trajectories, double *bytes) {
    const int count = self->settings.evaluate.count, piece = piece_of(self, count);
    const double numbers = (double)(self->set.batch->D + orw_image_size(self->setup));
    units each = {0};
    const orw_solver solver = self->settings.solver;
    double metrics;
    ORW_CALL(time_units(self, piece, 0, &each));
    ORW_CALL(time_metrics(self, count, &metrics));
    const double draw = passes_of(self, &solver) * each.forward.seconds;
    const double follow = 3.0 * (solver.kind == ORW_ADAPTIVE ? 100 : solver.steps) * each.forward.seconds;
    const double rest = 2 * each.forward.seconds + each.decode.seconds + each.trained + each.watched;
    self->estimator->cost->divided += times * (count * (draw + rest) + metrics) + trajectories * count * follow;
    self->estimator->cost->uncounted += times * count * (each.own[0] + each.own[1]);
    add_pieces(self, piece, fmax(fmax(draw, rest), trajectories > 0 ? follow : 0));
    self->estimator->cost->update =
        fmax(self->estimator->cost->update, count * each.decode.seconds + metrics); /* not in pieces */
    *bytes = count * numbers * sizeof(float) + piece * each.bytes;
    return ORW_OK;
}

static orw_status add_rounds(trial *self, double evaluation_bytes) {
    const orw_finetune_setup *setup = self->setup;
    const orw_method *method = setup->method;
    const int batch = self->settings.sampling.batch, piece = piece_of(self, batch);
    const int minibatch = self->settings.minibatch, learnt = minibatch ? minibatch : batch;
    const int shard = learnt / self->settings.sampling.shards;
    const double rounds = self->settings.rounds;
    const double updates = rounds * self->settings.updates_per_round;
    const int fixed = orw_loss_needs_ref(method) + orw_loss_needs_old(method, &self->settings);
    const bool local = method->limit == ORW_LIMIT_LOCAL && method->control_variate > 0;
    units each = {0};
    const orw_sampler sampler = self->settings.sampler;
    ORW_CALL(time_units(self, piece, shard, &each));
    const double draw = passes_of(self, &sampler.solver) * each.forward.seconds,
                 score = each.decode.seconds + each.trained;
    const double weigh = 2.0 * method->ratio_points * each.forward.seconds;
    const int prompts = self->settings.relabel ? setup->conditions.count : 1;
    self->estimator->cost->divided += rounds * batch * (self->settings.draws * draw + score + weigh);
    self->estimator->cost->uncounted += (rounds * batch * prompts + (local ? updates * learnt : 0)) * each.own[0];
    add_pieces(self, piece, fmax(draw, fmax(score, weigh)));
    const double learn = each.train.seconds + (fixed + orw_network_blend_until(setup->network)) * each.forward.seconds +
                         (local ? score : 0);
    const double D = (double)self->set.batch->D, image = self->set.images ? (double)orw_image_size(setup) : 0;
    const double rollout = method->point == ORW_POINT_PATH ? 0 : (sampler.solver.steps + 1) * D;
    /* A checkpoint holds the rollouts a second time. */
    const double samples = batch * (D + image + 2 * rollout) * sizeof(float);
    self->estimator->cost->update = fmax(self->estimator->cost->update, batch * each.decode.seconds);
    const double held = fmax(piece * each.bytes, fixed ? shard * each.forward.bytes : 0);
    ORW_CALL(orw_cost_add_updates(setup->place, "finetune", setup->network, updates,
                                  (orw_unit_cost){learnt * learn, shard * each.train.bytes}, 3,
                                  held + evaluation_bytes));
    self->estimator->cost->node_bytes += samples;
    return ORW_OK;
}

static orw_status add_run(trial *self) {
    const orw_source *source = orw_source_of(self->setup);
    const int rounds = self->settings.rounds, every = self->settings.evaluate.every;
    const double times = ceil((double)rounds / every) + !self->setup->reference_row;
    const double apart = fmax(every, self->settings.evaluate.trajectory_every);
    double bytes;
    ORW_CALL(add_evaluations(self, times, self->settings.evaluate.trajectory ? ceil(rounds / apart) : 0, &bytes));
    if (source->add_cost) ORW_CALL(source->add_cost(self->setup));
    return add_rounds(self, bytes);
}

static orw_status add_reference(trial *self) {
    double bytes;
    ORW_CALL(add_evaluations(self, 1, self->settings.evaluate.trajectory, &bytes));
    orw_cost_hold(self->estimator, bytes);
    return ORW_OK;
}

static void fill(trial *self) {
    const orw_batch images = orw_batch_as_images(&self->set), *batch = self->set.batch;
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_DRAW, 0, 0);
    orw_stream_normals(&stream, images.x1, (size_t)batch->local * images.D);
    orw_stream_normals(&stream, batch->x1, (size_t)batch->local * batch->D);
    for (size_t k = 0; k < (size_t)batch->local * images.D; k++) images.x1[k] *= 0.25f;
    for (int i = 0; i < MOST; i++) self->t[i] = 0.5f;
}

orw_status orw_cost_add_run(const orw_finetune_setup *setup, const orw_loop_settings *settings, bool only_evaluated) {
    const double numbers = 1 << 20; /* of the trial's samples */
    const int count = (int)fmax(2, fmin(MOST, numbers / (double)orw_image_size(setup)));
    orw_runner one_shard = {.settings = &(orw_sampling_settings){.shards = 1}};
    trial self = {.setup = setup, .settings = *settings, .estimator = setup->place->estimator};
    orw_migrate_piece(setup->place, &self.settings.sampling);
    orw_status status = orw_sample_set_open(setup, &one_shard, NULL, count, 1, 0, &self.set);
    if (status == ORW_OK) {
        fill(&self);
        status = only_evaluated ? add_reference(&self) : add_run(&self);
    }
    orw_sample_set_close(&self.set);
    return status;
}
