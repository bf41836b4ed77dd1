/* update.c - one gradient step: the method's loss on every shard, summed in the fixed order, and v_old <- v when it is
 * due. A loss that is not a finite number is told so that it can be reproduced, or the samples that spoil it are left
 * out (finetune.on_nan). */
#include <math.h>
#include <string.h>

#include "base/local.h"
#include "steps.h"

typedef struct round_context {
    orw_finetune_state *state;
    int64_t update;
} round_context;

/* The shard's own samples. */
static orw_train_batch whole_shard(const orw_batch *batch, int first, int count) {
    const int local = first - batch->start;
    return (orw_train_batch){.count = count,
                             .first = first,
                             .x1 = batch->x1 + (size_t)local * batch->D,
                             .conditions = orw_batch_conditions(batch, local),
                             .rollout = orw_batch_rollout(batch, local),
                             .weight = batch->weight + first,
                             .common_weight = batch->common_weight + first,
                             .left_out = batch->left_out_count ? batch->left_out + first : NULL};
}

static orw_train_batch scaled(const orw_finetune_state *state, orw_train_batch shard) {
    float *weight = state->scaled, *factor = weight + shard.count;
    if (state->loss_scale == 1) return shard;
    for (int i = 0; i < shard.count; i++) {
        weight[i] = state->loss_scale * shard.weight[i];
        factor[i] = state->loss_scale * (shard.factor ? shard.factor[i] : 1);
    }
    shard.weight = weight;
    shard.factor = factor;
    return shard;
}

static orw_terms terms_of(orw_finetune_state *state, const orw_train_batch *shard, orw_tape *tape, float *gradient,
                          float *report) {
    const orw_finetune_setup *setup = state->setup;
    const orw_batch *batch = state->batch;
    return (orw_terms){
        .tape = tape,
        .side = state->side,
        .network = setup->network,
        .values = state->field.values,
        .behaviour = state->behaviour.moved ? state->behaviour.field.values : setup->reference,
        .reference = setup->reference,
        .gradient = gradient,
        .time = &state->settings.time,
        .most_gain = state->settings.gain,
        .projection = state->settings.projection,
        .point = setup->method->point,
        .groups = batch->groups,
        .group = setup->method->group,
        .count = shard->count,
        .D = batch->D,
        .conditions = shard->conditions,
        .condition_width = shard->conditions ? batch->condition_width : 0,
        .coupled = state->settings.coupled,
        .guidance = state->settings.sampler.solver.guidance,
        .solver = &state->settings.sampler.solver,
        .weight = shard->weight,
        .present = shard->factor,
        .common_weight = shard->common_weight,
        .baseline = {setup->method->limit == ORW_LIMIT_LOCAL ? orw_local_variate_at : NULL, &state->variate},
        .first = shard->first,
        .report = report};
}

/* ---------------------------------------------------------------- ahead ----------------------------------------- */

/* v_old and v_ref do not depend on an update, so ranks without a shard compute those of the next one meanwhile. They
 * take the shards' own shapes, and so give the same bits. */
enum { V_REF, V_OLD };

/* NULL where the loss will not ask. Until v_old moves, v_ref serves as both. */
static float *ahead_rows(const orw_finetune_state *state, int which, int shard) {
    const bool moved = state->behaviour.moved, old = orw_loss_needs_old(&state->method, &state->settings);
    const size_t shards = (size_t)state->batch->plan.shards, count = (size_t)state->settings.minibatch / shards;
    if (!(which == V_OLD ? old && moved : orw_loss_needs_ref(&state->method) || (old && !moved))) return NULL;
    return state->ahead.v + ((size_t)which * shards + (size_t)shard) * count * state->batch->D;
}

static void clear_ahead(orw_finetune_state *state) {
    memset(state->ahead.v, 0, 2 * (size_t)state->settings.minibatch * state->batch->D * sizeof(float));
}

static orw_status compute_ahead(orw_finetune_state *state, int64_t update) {
    const int shards = state->batch->plan.shards, idle = orw_comm_size(state->comm) - shards;
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_CALL(orw_tape_create(&tape));
    clear_ahead(state);
    orw_minibatch_choose(state->minibatch, state, update);
    for (int job = orw_comm_rank(state->comm) - shards; job < 2 * shards; job += idle) {
        float *rows = ahead_rows(state, job / shards, job % shards), report[ORW_REPORT_SLOTS] = {0};
        if (!rows) continue;
        const orw_train_batch shard = orw_minibatch_shard(state->minibatch, state, job % shards);
        orw_terms terms = terms_of(state, &shard, tape, NULL, report);
        orw_tape_begin(tape, false);
        if (!orw_terms_draw(&terms, state->setup->seed, update, shard.first, shard.x1, NULL))
            return orw_tape_status(tape);
        const orw_tensor *v = job / shards == V_OLD ? orw_terms_v_old(&terms) : orw_terms_v_ref(&terms);
        ORW_CALL(orw_tape_status(state->side));
        if (!v) return orw_tape_status(tape);
        memcpy(rows, v->data, (size_t)shard.count * terms.D * sizeof *rows);
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- losses ---------------------------------------- */

/* Is sample i of the shard left out, or one that makes the loss what it is? */
static bool spoils(orw_terms *terms, int i) {
    const orw_tensor *v = orw_terms_v(terms);
    if (terms->present && terms->present[i] == 0) return true;
    const float *x = v->data + (size_t)i * terms->D, *u = terms->u + (size_t)i * terms->D;
    float e = 0;
    for (size_t k = 0; k < terms->D; k++) e += (x[k] - u[k]) * (x[k] - u[k]);
    return !isfinite(terms->weight[i] * e / (float)terms->D);
}

static orw_status refuse_loss(const round_context *now, const orw_train_batch *shard, orw_terms *terms, double loss) {
    const int first = shard->first;
    char which[64];
    int i = 0;
    while (i < terms->count && !spoils(terms, i)) i++;
    if (i < terms->count)
        snprintf(which, sizeof which, "sample %d", shard->sample ? shard->sample[i] : first + i);
    else /* what the method adds, not the sample's own error */
        snprintf(which, sizeof which, "one of samples %d to %d", first, first + terms->count - 1);
    return orw_error(ORW_ERR_NUMERIC, "round %d, update %lld, %s, seed %llu: the loss is %g; expected a finite number",
                     now->state->batch->round, (long long)now->update, which,
                     (unsigned long long)now->state->setup->seed, loss);
}

static int blame_samples(orw_terms *terms, uint8_t *blamed) {
    int count = 0;
    for (int i = 0; i < terms->count; i++) count += blamed[i] = spoils(terms, i);
    return count;
}

/* The method's loss on one shard at fresh t and x0; `out` marks samples that are left out, NULL: none. */
static orw_tensor *loss_of(const round_context *now, const orw_train_batch *shard, orw_terms *terms,
                           const uint8_t *out) {
    const orw_finetune_setup *setup = now->state->setup;
    if (!orw_terms_draw(terms, setup->seed, now->update, shard->first, shard->x1, shard->rollout)) return NULL;
    if (out && !orw_terms_leave_out(terms, out)) return NULL;
    return orw_method_loss(orw_adapted_method(now->state), terms);
}

/* Once more where the loss is not finite and may be skipped: without the samples that spoil it, be they all of the
 * shard. */
static orw_tensor *loss_without(const round_context *now, const orw_train_batch *shard, const orw_terms *fresh,
                                orw_terms *terms) {
    uint8_t *out = now->state->out;
    int before = 0, after = blame_samples(terms, out);
    for (int i = 0; shard->left_out && i < terms->count; i++) before += shard->left_out[i];
    if (after == before) return NULL;
    memset(terms->report, 0, ORW_REPORT_SLOTS * sizeof(float));
    terms->report[ORW_REPORT_LEFT_OUT] = (float)(after - before);
    orw_tape_begin(terms->tape, true);
    *terms = *fresh;
    return loss_of(now, shard, terms, out);
}

static orw_tensor *shard_loss(void *context, orw_tape *tape, float *gradient, int first, int count, float *report) {
    const round_context *now = context;
    orw_finetune_state *state = now->state;
    const orw_train_batch shard =
        scaled(state, state->minibatch ? orw_minibatch_shard(state->minibatch, state, first / count)
                                       : whole_shard(state->batch, first, count));
    orw_terms fresh = terms_of(state, &shard, tape, gradient, report);
    if (state->ahead.known) {
        fresh.known_ref = ahead_rows(state, V_REF, first / count);
        fresh.known_old = ahead_rows(state, V_OLD, first / count);
    }
    orw_terms terms = fresh;
    orw_tensor *loss = loss_of(now, &shard, &terms, shard.left_out);
    if (!loss || isfinite(loss->data[0])) return loss; /* cppcheck-suppress returnDanglingLifetime ; on the tape */
    double found = (double)loss->data[0];
    loss = state->settings.sampling.on_nan != ORW_NAN_STOP ? loss_without(now, &shard, &fresh, &terms) : NULL;
    if (loss && isfinite(loss->data[0])) return loss;
    if (orw_tape_status(tape) != ORW_OK) return NULL;
    refuse_loss(now, &shard, &terms, found);
    return orw_tape_fail(tape, ORW_ERR_NUMERIC, "%s", orw_error_text());
}

/* ---------------------------------------------------------------- the step -------------------------------------- */

/* `status`; where a number has overflowed beside huge weights, its text says so. */
static orw_status blame_weights(const orw_finetune_state *state, orw_status status) {
    float most = 0;
    if (status != ORW_ERR_NUMERIC) return status;
    for (int i = 0; i < state->batch->plan.batch; i++) most = fmaxf(most, state->batch->weight[i]);
    if (most < 0x1p50f) return status;
    return orw_error(status, "%s; weights reach %.2g, which weight.normalise=mean prevents",
                     ORW_FORMAT("%s", orw_error_text()), (double)most);
}

/* The optimiser has the cosine decay, and this is the polynomial decay that may follow it. The control variate's errors
 * grow with the sum of the learning rates, which 1 / step^2 bounds and 1 / step would not. */
static void decay_further(orw_finetune_state *state) {
    orw_optimiser *optimiser = state->optimiser;
    const int64_t decay = (int64_t)state->settings.decay_rounds * state->settings.updates_per_round;
    if (decay == 0 || optimiser->step <= decay) return;
    const double ratio = (double)decay / (double)optimiser->step;
    optimiser->rate = state->settings.rate * ratio * ratio;
}

static orw_status compute_gradient(orw_finetune_state *state) {
    round_context context = {state, state->optimiser->step};
    const bool ahead = state->ahead.v && state->sums.updates + 1 < state->settings.updates_per_round;
    const bool idle = state->batch->plan.first == state->batch->plan.last;
    if (state->minibatch) orw_minibatch_choose(state->minibatch, state, context.update);
    const orw_status computed = ahead && idle ? compute_ahead(state, context.update + 1) : ORW_OK;
    ORW_CALL(orw_trainer_gradient(&state->trainer, shard_loss, &context));
    state->ahead.known = ahead;
    if (!ahead) return ORW_OK;
    ORW_CALL(orw_comm_agree(state->comm, computed));
    if (!idle) clear_ahead(state);
    return orw_merge(state->comm, 2 * (size_t)state->settings.minibatch * state->batch->D, state->ahead.v);
}

/* One gradient step with fresh t and x0, summed over shards in the fixed order. */
orw_status orw_finetune_update(orw_finetune_state *state) {
    const float *report = state->trainer.report;
    double reduced = state->trainer.exchange_seconds;
    const int present = orw_batch_present(state->batch);
    const int learnt = state->minibatch ? state->settings.minibatch : present;
    ORW_CALL(blame_weights(state, compute_gradient(state)));
    const double left_out = round((double)report[ORW_REPORT_LEFT_OUT] * state->batch->plan.batch);
    /* A minibatch may be one sample, several times. */
    if (left_out > 0 && left_out >= learnt && !state->minibatch)
        return orw_error(ORW_ERR_NUMERIC, "round %d, update %lld, seed %llu: no sample has a finite loss; expected one",
                         state->batch->round, (long long)state->optimiser->step,
                         (unsigned long long)state->setup->seed);
    decay_further(state);
    ORW_CALL(blame_weights(state, orw_trainer_step(&state->trainer, state->settings.behaviour.ema)));
    orw_local_variate_learn(&state->variate, report + ORW_REPORT_BASELINE);
    state->sums.updates++;
    state->sums.left_out += left_out;
    /* The engine divides by the whole batch, a mean by those that count. */
    const double counted = present - left_out * present / learnt,
                 scale = counted > 0 ? state->batch->plan.batch / counted / state->loss_scale : 0;
    state->sums.flow += scale * report[ORW_REPORT_FLOW];
    state->sums.w2 += scale * report[ORW_REPORT_W2];
    for (int k = 0; k < ORW_OWN_COLUMNS; k++) state->own_sums[k] += scale * report[ORW_REPORT_OWN + k];
    state->sums.loss_evaluations += report[ORW_REPORT_EVALUATIONS];
    state->sums.norm += state->optimiser->gradient_norm / state->loss_scale;
    orw_finetune_clock(state, ORW_PHASE_GRADIENT);
    reduced = state->trainer.exchange_seconds - reduced;
    state->phase[ORW_PHASE_GRADIENT] -= reduced;
    state->phase[ORW_PHASE_REDUCE] += reduced;
    return ORW_OK;
}

/* v_old <- v (or its moving average), when so many updates have passed. */
orw_status orw_finetune_refresh(orw_finetune_state *state) {
    orw_behaviour *behaviour = &state->behaviour;
    size_t P = orw_network_size(state->setup->network);
    const int every = state->settings.behaviour.refresh;
    int64_t after = state->optimiser->step, before = after - state->sums.updates;
    ORW_CALL(orw_trainer_gather_average(&state->trainer));
    if (orw_target_needs_base(state) || state->round >= orw_refreshed_rounds(state)) return ORW_OK;
    if (!state->setup->method->online || after / every == before / every) return ORW_OK;
    ORW_CALL(orw_replica_assign(&behaviour->weights, behaviour->average));
    behaviour->moved = memcmp(behaviour->field.values, state->setup->reference, P * sizeof(float)) != 0;
    return ORW_OK;
}
