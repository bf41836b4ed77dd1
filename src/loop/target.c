/* target.c - one sample as good as the best of N samples of the base model. With F the distribution function of the
 * base model's rewards, the best of N has the density N F^(N-1) in F. A sample's weight is that density over its own
 * round's, so each round makes up for what the network has learnt too little or too much, at every level of the reward.
 * The loop favours what the network draws reliably, and so loses diversity with each refresh. Under weight.base_ess it
 * therefore begins on the base model's own samples, if they can be weighted to the target, and refreshes only at the
 * end, to make up for what the network has failed to learn from them. */
#include <gsl/gsl_sort.h>
#include <math.h>
#include <stdlib.h>
#include <sys/param.h>

#include "base/local.h"
#include "steps.h"

orw_status orw_target_check(const orw_loop_settings *settings, const orw_method *method) {
    const double n = settings->weight.best_of;
    if (n == 0) return ORW_OK;
    if (method->weigh != orw_method_orw.weigh)
        return orw_error(ORW_ERR_INPUT, "weight.best_of: found %g, expected 0 with the method %s, or the method orw", n,
                         method->name);
    if (method->limit == ORW_LIMIT_LOCAL && method->control_variate > 0)
        return orw_error(ORW_ERR_INPUT, "weight.best_of: found %g, expected 0 with weight.control_limit = local", n);
    return ORW_OK;
}

/* ---------------------------------------------------------------- F --------------------------------------------- */

enum { ROUND, PROMPT, REWARD, COLUMNS };

orw_status orw_target_open(orw_finetune_state *state) {
    static const orw_column columns[] = {
        [ROUND] = {"round", "", "in which the base model drew the sample"},
        [PROMPT] = {"prompt", "", "number of its class or prompt; 0 where all share one F"},
        [REWARD] = {"reward", "reward", "-inf: it has no score, and ranks last; NaN: it is left out"},
        ORW_COLUMNS_END};
    return state->settings.weight.best_of == 0
               ? ORW_OK
               : orw_work_table(&state->work, "base_rewards", columns, &state->base_rewards);
}

/* finetune.on_nan = worst gives a failure its batch's lowest reward, which the base model would find a good one. */
static double reward_of(const orw_finetune_state *state, const orw_batch *batch, int i) {
    if (batch->left_out[i]) return NAN;
    return orw_is_unscored(state->setup->rewards, batch, i) ? -INFINITY : batch->reward[i];
}

/* How many have an F of their own. Too many for that, such as ImageNet's classes, share one. */
static int prompts_of(const orw_finetune_state *state) {
    const double prompts = state->batch->groups;
    const bool rare = 4 * prompts > state->batch->plan.batch;
    return rare && prompts * state->settings.weight.best_of > state->settings.weight.base_samples ? 1 : (int)prompts;
}

static int prompt_of(const orw_finetune_state *state, const orw_batch *batch, int i) {
    return (batch->turn + i) % prompts_of(state);
}

/* With fewer than N samples of a prompt, not even the best of them would meet the target. But a run that spent its
 * learning rate on the base model's samples would gain less for a larger N. */
static bool is_short_of_samples(const orw_finetune_state *state) {
    const orw_loop_settings *settings = &state->settings;
    const double wanted = (double)settings->weight.best_of * prompts_of(state);
    const double most = settings->decay_rounds ? 0.25 * settings->decay_rounds * state->batch->plan.batch : wanted;
    return (double)state->base_rewards->rows < fmax(settings->weight.base_samples, fmin(wanted, most));
}

/* Over `count` rounds, the last of which is `skipped` before the newest. */
static double recent_mean(const orw_table *metrics, const char *column, int skipped, int count) {
    double sum = 0;
    for (int k = 1; k <= count; k++) sum += orw_table_get(metrics, -skipped - k, column);
    return count > 0 ? sum / count : 0;
}

double orw_target_base_ess(const orw_finetune_state *state) {
    if (!state->base_rewards || state->behaviour.moved) return 0;
    return state->settings.weight.base_ess;
}

bool orw_target_needs_base(const orw_finetune_state *state) {
    const double share = 0.75; /* of the learning rate's decay */
    if (!state->base_rewards || state->behaviour.moved) return false;
    if (is_short_of_samples(state)) return true;
    if (orw_target_base_ess(state) == 0 || (double)state->round + 1 >= share * orw_cosine_rounds(state)) return false;
    return recent_mean(state->metrics, "short", 0, (int)state->metrics->rows) < 0.5;
}

orw_status orw_target_collect(orw_finetune_state *state) {
    const orw_batch *batch = state->batch;
    orw_table *base = state->base_rewards;
    if (!base) return ORW_OK;
    while (orw_table_get(base, -1, "round") >= (double)state->round) base->rows--;
    if (state->behaviour.moved || !is_short_of_samples(state)) return ORW_OK;
    for (int i = 0; i < batch->plan.batch; i++)
        ORW_CALL(orw_table_append(
            base, (double[COLUMNS]){(double)state->round, prompt_of(state, batch, i), reward_of(state, batch, i)}));
    return ORW_OK;
}

/* A reward among the base samples of its prompt. */
typedef struct rank {
    double f;     /* the share that it beats. Ties count half, and so does the sample itself, which keeps F above 0 */
    double width; /* how many have that reward, and at least 1 */
    double count; /* how many there are, with the sample itself */
} rank;

static rank rank_of(const orw_table *base, int prompt, double reward) {
    double below = 0, equal = 0, count = 1;
    for (const double *row = base->values; row < base->values + base->rows * COLUMNS; row += COLUMNS) {
        if (row[PROMPT] != prompt || isnan(row[REWARD])) continue;
        below += row[REWARD] < reward;
        equal += row[REWARD] == reward;
        count++;
    }
    return (rank){(below + 0.5 * equal + 0.5) / count, fmax(equal, 1), count};
}

/* Sets best_of[prompt] for each prompt of this batch: weight.best_of, raised where its base samples tie. */
static orw_status raise_for_ties(const orw_finetune_state *state, const orw_batch *batch, double *best_of) {
    const orw_table *base = state->base_rewards;
    ORW_LOCAL(orw_free) double *rewards = calloc((size_t)base->rows + 1, sizeof *rewards);
    if (!rewards) return orw_error(ORW_ERR_SYSTEM, "no memory to rank the base model's rewards");
    for (int i = 0; i < MIN(prompts_of(state), batch->plan.batch); i++) {
        const int prompt = prompt_of(state, batch, i);
        int count = 0;
        for (const double *row = base->values; row < base->values + base->rows * COLUMNS; row += COLUMNS)
            if (row[PROMPT] == prompt && !isnan(row[REWARD])) rewards[count++] = row[REWARD];
        best_of[prompt] = orw_best_of_despite_ties(rewards, count, state->settings.weight.best_of);
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- weights --------------------------------------- */

/* The samples that are weighted together, in the order of their F. */
typedef struct group {
    int count;
    double *f, *sample; /* [count]; the sample's index in the batch */
    double *log_ratio;  /* [count] of the target's density to the group's, but for a constant */
    const rank *ranks;  /* by index in the batch; NULL: they are of several F, whose ties overlap and are ignored */
} group;

static double width_of(const group *self, int i) {
    return self->ranks ? self->ranks[(int)self->sample[i]].width : 1;
}

/* Where the stretch of F begins that sample i stands for. The gap is divided by the widths. If it were halved, a rare
 * reward would get a part of the probability of a common one below it, and lead the run away from the base model's
 * samples. */
static double edge(const group *self, int i) {
    if (i == 0 || i == self->count) return i > 0;
    const double lower = width_of(self, i - 1), upper = width_of(self, i);
    return (upper * self->f[i - 1] + lower * self->f[i]) / (lower + upper);
}

/* Do samples i - 1 and i have a reward that base samples tie at? No edge lies between them then. */
static bool is_within_tie(const group *self, int i) {
    return i > 0 && i < self->count && self->f[i - 1] == self->f[i] && width_of(self, i) > 1;
}

/* A sample, those that tie with it and its neighbours share the target's probability of their stretch of F, in
 * proportion to the target's density. Few neighbours would make the weights noisy. */
static void set_log_ratios(group *self, double n) {
    const int reach = MIN(MAX(1, self->count / 16), 64);
    for (int low = 0, high = 0; low < self->count; low = high) {
        while (high < self->count && self->f[high] == self->f[low]) high++;
        const int middle = (low + high) / 2;
        int from = MAX(0, MIN(low, middle - reach)), to = MIN(self->count, MAX(high, middle + reach + 1));
        while (is_within_tie(self, from)) from++;
        while (is_within_tie(self, to)) to--;
        const double log_probability = n * log(edge(self, to)) + log1p(-pow(edge(self, from) / edge(self, to), n));
        const double top = self->f[to - 1]; /* densities relative to its own cannot all underflow */
        double densities = 0;
        for (int i = from; i < to; i++) densities += pow(self->f[i] / top, n - 1);
        for (int i = low; i < high; i++)
            self->log_ratio[i] = log_probability + (n - 1) * log(self->f[i] / top) - log(densities);
    }
}

/* The base model's samples are uniform in every F, so their ratio is the mean of the target's density over a stretch.
 * It is scaled as if no reward lay above the base samples, so that all prompts get the same weight. */
static double log_ratio_on_base(rank r, double n) {
    const double width = r.width / r.count, high = r.f + width / 2, top = 1 - 0.5 / r.count;
    return n * log(fmin(1, high / top)) + log1p(-pow(fmax(0, 1 - width / high), n)) - log(width);
}

/* Sets the weights to the ratios to the power tau, with a mean of 1. Returns their effective sample size's share. */
static double set_weights(const group *self, double tau, float *weights) {
    double top = -INFINITY, sum = 0, squares = 0;
    for (int i = 0; i < self->count; i++) top = fmax(top, self->log_ratio[i]);
    for (int i = 0; i < self->count; i++) {
        const double weight = exp(tau * (self->log_ratio[i] - top));
        weights[(int)self->sample[i]] = weight < 1e-8 ? 0 : (float)weight; /* subnormal gradients are slow */
        sum += weight;
        squares += weight * weight;
    }
    for (int i = 0; i < self->count; i++) weights[(int)self->sample[i]] *= (float)(self->count / sum);
    return self->count ? sum * sum / squares / self->count : 1;
}

/* Returns the largest tau up to 1 that keeps the effective sample size, with its weights set. */
static double temper(const group *self, double least_share, float *weights) {
    if (set_weights(self, 1, weights) >= least_share) return 1;
    double low = 0, high = 1;
    for (int step = 0; step < 40; step++) {
        const double middle = (low + high) / 2;
        *(set_weights(self, middle, weights) < least_share ? &high : &low) = middle;
    }
    set_weights(self, low, weights);
    return low;
}

orw_status orw_target_weigh(orw_finetune_state *state, orw_batch *batch, double share) {
    enum { FEWEST = 16 }; /* samples that estimate a density */
    const bool on_base = orw_target_base_ess(state) > 0;
    if (on_base) share = orw_target_base_ess(state);
    const int size = batch->plan.batch, groups = size >= FEWEST * batch->groups && !on_base ? batch->groups : 1;
    const double n = state->settings.weight.best_of;
    const bool mixed = groups < prompts_of(state);
    ORW_LOCAL(orw_free) double *room = calloc((size_t)size, 3 * sizeof *room);
    ORW_LOCAL(orw_free) double *best_of = calloc((size_t)prompts_of(state), sizeof *best_of);
    ORW_LOCAL(orw_free) rank *ranks = calloc((size_t)size, sizeof *ranks);
    if (!room || !best_of || !ranks) return orw_error(ORW_ERR_SYSTEM, "no memory to weigh %d samples", size);
    ORW_CALL(raise_for_ties(state, batch, best_of));
    state->target.win_rate = state->target.short_share = batch->tau = 0;
    for (int g = 0; g < groups; g++) {
        group own = {.f = room, .sample = room + size, .log_ratio = room + 2L * size, .ranks = mixed ? NULL : ranks};
        double wins = 0;
        for (int i = g; i < size; i += groups) {
            batch->weight[i] = 0;
            if (batch->left_out[i]) continue;
            const int prompt = prompt_of(state, batch, i);
            ranks[i] = rank_of(state->base_rewards, prompt, reward_of(state, batch, i));
            wins += own.f[own.count] = ranks[i].f;
            if (mixed && on_base) own.log_ratio[own.count] = log_ratio_on_base(ranks[i], best_of[prompt]);
            own.sample[own.count++] = i;
        }
        if (!mixed || !on_base) {
            gsl_sort2(own.f, 1, own.sample, 1, (size_t)own.count);
            set_log_ratios(&own, mixed ? n : best_of[prompt_of(state, batch, g)]);
        }
        const double tau = temper(&own, share, batch->weight);
        batch->tau += tau / groups;
        if (own.count) state->target.win_rate += wins / orw_batch_present(batch);
        if (tau < 1 && wins < own.count * n / (n + 1)) state->target.short_share += 1.0 / groups;
    }
    state->method.normalise = groups > 1 ? ORW_NORMALISE_PROMPT : ORW_NORMALISE_MEAN;
    return ORW_OK;
}

/* ---------------------------------------------------------------- rest ------------------------------------------ */

/* A run that ended at a high learning rate would keep the optimiser's noise, so the decay comes first, and with
 * it the rounds on the base model's samples, which never improve. */
bool orw_target_is_at_rest(const orw_finetune_state *state) {
    const double progress = 0.05; /* of the share of comparisons that are still lost */
    const orw_table *metrics = state->metrics;
    const int patience = state->settings.patience;
    if (!state->base_rewards || patience == 0) return false;
    const bool scheduled = state->settings.final_share < 1 || state->settings.weight.base_ess > 0;
    if (state->round < MAX(2L * patience, scheduled ? orw_cosine_rounds(state) : state->settings.decay_rounds))
        return false;
    const double now = recent_mean(metrics, "win_rate", 0, patience);
    const double before = recent_mean(metrics, "win_rate", patience, patience);
    return recent_mean(metrics, "short", 0, patience) < 0.5 && now - before < progress * (1 - before);
}
