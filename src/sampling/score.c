/* score.c - r(x1) of every sample of the global batch. By finetune.on_nan, a sample whose reward is not a finite number
 * is told so that it can be reproduced; or left out: weight 0, a grey image, no part in the W2 term; or given the
 * batch's lowest reward. Its parts stay as they were scored. */
#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "reward/scores.h"
#include "samples.h"

/* The part that makes a sample's reward what it is. */
static const char *blamed(const orw_rewards *rewards, const orw_batch *batch, int i) {
    if (rewards->trained == 1) return rewards->part[0].reward->name;
    for (int p = 0; p < rewards->trained; p++)
        if (!isfinite(batch->part[i * batch->parts + p])) return rewards->part[p].reward->name;
    return "sum";
}

orw_status orw_check_rewards(orw_batch *batch, bool skip, uint64_t seed, const orw_rewards *rewards) {
    double most = 0;
    memset(batch->left_out, 0, (size_t)batch->plan.batch);
    batch->left_out_count = 0;
    for (int i = 0; i < batch->plan.batch; i++) most = fmax(most, fabs(batch->reward[i]));
    if (most > 0 && most < FLT_MIN && (float)most == most)
        return orw_error(
            ORW_ERR_NUMERIC,
            "round %d: no reward is more than %.2g: are these the bytes of integers? expected 32-bit reals",
            batch->round, most);
    for (int i = 0; i < batch->plan.batch; i++) {
        if (isfinite(batch->reward[i])) continue;
        const char *reward = blamed(rewards, batch, i);
        if (!skip)
            return orw_error(
                ORW_ERR_NUMERIC,
                "round %d, sample %d, seed %llu: reward %s is %g; expected a finite number, or finetune.on_nan = worst",
                batch->round, i, (unsigned long long)seed, reward, batch->reward[i]);
        orw_warn("round %d, sample %d, seed %llu: reward %s is %g; left out", batch->round, i, (unsigned long long)seed,
                 reward, batch->reward[i]);
        batch->left_out[i] = 1;
        batch->left_out_count++;
    }
    if (batch->left_out_count < batch->plan.batch) return ORW_OK;
    return orw_error(ORW_ERR_NUMERIC, "round %d, seed %llu: no sample has a finite reward; expected at least one",
                     batch->round, (unsigned long long)seed);
}

bool orw_is_unscored(const orw_rewards *rewards, const orw_batch *batch, int i) {
    return !isfinite(orw_rewards_sum(rewards, batch->part + i * batch->parts));
}

double orw_unscored_share(const orw_rewards *rewards, const orw_batch *batch) {
    int count = 0;
    for (int i = 0; i < batch->plan.batch; i++) count += orw_is_unscored(rewards, batch, i);
    return (double)count / batch->plan.batch;
}

/* Just below the lowest reward, so that failures rank last; 1 less where all are equal, or failing would cost nothing.
 * NaN: none is finite. */
static double worst_of(const orw_batch *scored) {
    double least = NAN, most = NAN;
    for (int i = 0; i < scored->plan.batch; i++) {
        if (!isfinite(scored->reward[i])) continue;
        least = fmin(least, scored->reward[i]);
        most = fmax(most, scored->reward[i]);
    }
    return fmin(least - (least < most ? FLT_EPSILON * (most - least) : 1), nextafter(least, -INFINITY));
}

/* The batches of a budget are small, so one may well fail as a whole. */
static double worst_of_trial(const orw_sample_set *set) {
    const orw_score_list *tried = &orw_scores_budget(set->setup->rewards->scores)->tried;
    orw_warn("%s: the reward failed on every design", set->runner->stage);
    return worst_of(&(orw_batch){.plan.batch = tried->count, .reward = tried->scores});
}

static orw_status score_design(void *context, int i, int count) {
    const orw_sample_set *set = context;
    (void)count;
    return orw_scores_get(set->setup->rewards, set->batch->parts, set->tape, orw_pool_rows(set->decoded), i,
                          orw_sample_scores(set));
}

/* part[plan.batch, parts] on a budget: single designs, on whichever rank is free. Collective. */
static orw_status score_designs(orw_sample_set *set, double *part) {
    const orw_comm *comm = set->setup->place->comm;
    const orw_batch *batch = set->batch;
    const orw_schedule schedule = orw_comm_size(comm) > 1 ? ORW_SCHEDULE_DYNAMIC : ORW_SCHEDULE_STATIC;
    ORW_CALL(orw_runner_run(set->runner, &(orw_task){.name = "scoring",
                                                     .plan = &batch->plan,
                                                     .piece = 1,
                                                     .schedule = schedule,
                                                     .done = orw_result_row(set, ORW_ROW_SCORED),
                                                     .work = score_design,
                                                     .context = set}));
    ORW_CALL(orw_merge_scores(set));
    memcpy(part, orw_sample_scores(set), (size_t)batch->plan.batch * (size_t)batch->parts * sizeof *part);
    return orw_comm_agree(
        comm, orw_scores_put(set->setup->rewards, batch->parts, orw_pool_rows(set->decoded), batch->plan.batch, part));
}

orw_status orw_score_batch(orw_sample_set *set, orw_batch *scored) {
    const orw_finetune_setup *setup = set->setup;
    const orw_batch *batch = set->batch;
    const int count = scored->plan.batch, entries = count / batch->plan.batch, parts = batch->parts;
    /* Samples that are not finite themselves have no score, and nothing can be learnt from them. */
    const float *broken = orw_result_row(set, ORW_ROW_BROKEN);
    if (set->images && !set->assigned)
        ORW_CALL(orw_comm_agree(setup->place->comm,
                                orw_decode_samples(setup, set->tape, batch->local, batch->x1, &set->images)));
    if (set->decoded) ORW_CALL(orw_pool_gather(set->decoded));
    const bool cached = orw_scores_budget(setup->rewards->scores) != NULL;
    ORW_CALL(cached ? score_designs(set, scored->part) : orw_score_pieces(set, scored->part));
    for (int i = 0; i < count; i++) {
        for (int p = 0; p < parts && broken[i / entries]; p++) scored->part[i * parts + p] = NAN;
        scored->reward[i] = orw_rewards_sum(setup->rewards, scored->part + i * parts);
    }
    if (set->settings->on_nan != ORW_NAN_WORST) return ORW_OK;
    double worst = worst_of(scored);
    if (isnan(worst) && cached) worst = worst_of_trial(set);
    if (isnan(worst))
        return orw_error(ORW_ERR_NUMERIC,
                         "round %d: none of the %d samples has a score; expected at least one from the reward %s",
                         batch->round, batch->plan.batch,
                         set->settings->reward ? set->settings->reward : setup->rewards->part[0].reward->name);
    for (int i = 0; i < count; i++)
        if (!isfinite(scored->reward[i]) && !broken[i / entries]) scored->reward[i] = worst;
    return ORW_OK;
}

orw_status orw_leave_out_unscored(orw_sample_set *set, uint64_t seed) {
    ORW_CALL(orw_check_rewards(set->batch, set->settings->on_nan != ORW_NAN_STOP, seed, set->setup->rewards));
    if (set->batch->left_out_count == 0) return ORW_OK;
    const orw_batch decoded = orw_batch_as_images(set);
    set->blanked = true;
    orw_blank_left_out(set->batch);
    orw_blank_left_out(&decoded);
    return orw_pool_gather(set->x1); /* a minibatch without any weight takes any sample, 0 times */
}

orw_status orw_score_samples(orw_sample_set *set, uint64_t seed) {
    ORW_CALL(orw_score_batch(set, set->batch));
    return orw_leave_out_unscored(set, seed);
}

orw_status orw_summarise_rewards(const orw_batch *batch, orw_summary *summary) {
    double *present = malloc((size_t)batch->plan.batch * sizeof *present);
    int count = 0;
    for (int i = 0; present && i < batch->plan.batch; i++)
        if (!batch->left_out[i]) present[count++] = batch->reward[i];
    const bool good = present && orw_summarise(present, count, summary);
    free(present);
    return good ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to summarise %d rewards", batch->plan.batch);
}
