/* parts.c - what the single rewards leave behind where there are several: a column for each part of a sum, and of an
 * evaluation the mean and the spread of those that nothing is trained on (evaluate.rewards). */
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "finetune.h"

/* Which parts have columns: [first, last), of which those from rewards->trained on are watched and have two. */
typedef struct range {
    int first, last;
} range;

static range columns_of(const orw_rewards *rewards, bool evaluation) {
    return (range){orw_rewards_is_sum(rewards) ? 0 : rewards->trained, evaluation ? rewards->count : rewards->trained};
}

int orw_part_width(const orw_rewards *rewards, bool evaluation) {
    const range r = columns_of(rewards, evaluation);
    return r.last - r.first + (evaluation ? rewards->count - rewards->trained : 0) +
           orw_rewards_count_unscored(rewards);
}

void orw_part_columns(const orw_rewards *rewards, bool evaluation, orw_column *columns) {
    const range r = columns_of(rewards, evaluation);
    for (int p = r.first; p < r.last; p++) {
        const orw_reward_part *part = &rewards->part[p];
        if (p < rewards->trained)
            *columns++ = (orw_column){part->column, "reward", "mean of this part of the reward, before its weight"};
        else {
            *columns++ = (orw_column){part->column, "reward", "mean of a reward that nothing is trained on"};
            *columns++ = (orw_column){part->deviation, "reward", "its standard deviation"};
        }
    }
    if (orw_rewards_count_unscored(rewards))
        *columns = (orw_column){"unscored_share", "", "share of the samples that got no score (finetune.on_nan)"};
}

static bool counts(const orw_batch *batch, int i, int part) {
    return !batch->left_out[i] && isfinite(batch->part[i * batch->parts + part]);
}

/* Mean and deviation over the samples that are not left out and have a finite one. Returns how many they are. */
static int summarise(const orw_batch *batch, int part, double *mean, double *deviation) {
    double sum = 0, squares = 0;
    int count = 0;
    for (int i = 0; i < batch->plan.batch; i++) {
        if (!counts(batch, i, part)) continue;
        sum += batch->part[i * batch->parts + part];
        count++;
    }
    *mean = sum / count;
    for (int i = 0; i < batch->plan.batch; i++) {
        const double apart = batch->part[i * batch->parts + part] - *mean;
        if (counts(batch, i, part)) squares += apart * apart;
    }
    *deviation = count > 1 ? sqrt(squares / (count - 1)) : 0;
    return count;
}

void orw_part_values(const orw_rewards *rewards, bool evaluation, const orw_batch *batch, double *values) {
    const range r = columns_of(rewards, evaluation);
    double deviation;
    for (int p = r.first; p < r.last; p++) {
        const int present = orw_batch_present(batch), count = summarise(batch, p, values++, &deviation);
        if (p < rewards->trained) continue;
        *values++ = deviation;
        if (count < present)
            orw_warn("evaluate.rewards: %s: %d of %d samples have no finite one; its mean is of the others",
                     rewards->part[p].column, present - count, present);
    }
    if (orw_rewards_count_unscored(rewards)) *values = orw_unscored_share(rewards, batch);
}

/* Of every sample the class, or which prompt in turn, that it was drawn under; false: there are none. */
static bool tell_conditions(const orw_conditions *each, const orw_batch *batch, float *numbers) {
    for (int i = 0; i < batch->plan.batch && each->count; i++) {
        const int turn = (batch->turn + i) % each->count;
        numbers[i] = (float)(each->width == 1 ? each->values[turn] : turn);
    }
    return each->count > 0;
}

orw_status orw_part_samples(const orw_finetune_setup *setup, const orw_batch *batch, const float *weight,
                            const char *path) {
    const orw_rewards *rewards = setup->rewards;
    const orw_place *place = setup->place;
    orw_samples_list lists[ORW_MOST_REWARDS + 5] = {{"reward", .scores = batch->reward}, {"weight", .numbers = weight}};
    const int first = orw_rewards_is_sum(rewards) ? 0 : rewards->trained, samples = batch->plan.batch;
    ORW_LOCAL(orw_free) double *scores = calloc((size_t)samples, (size_t)batch->parts * sizeof *scores);
    ORW_LOCAL(orw_free) float *numbers = calloc((size_t)samples, 2 * sizeof *numbers);
    float *next = numbers;
    ORW_CALL(orw_comm_agree(place->comm,
                            scores && numbers ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to store samples")));
    for (int p = first; p < batch->parts; p++) {
        double *part = scores + (size_t)p * (size_t)samples;
        for (int i = 0; i < samples; i++) part[i] = batch->part[i * batch->parts + p];
        lists[2 + p - first] = (orw_samples_list){rewards->part[p].column, .scores = part};
    }
    orw_samples_list *list = lists + 2 + batch->parts - first;
    if (orw_counts_as_worst(place->config)) {
        for (int i = 0; i < samples; i++) next[i] = orw_is_unscored(rewards, batch, i);
        *list++ = (orw_samples_list){"unscored", .numbers = next};
        next += samples;
    }
    if (tell_conditions(&setup->conditions, batch, next))
        *list =
            (orw_samples_list){setup->conditions.width == 1 ? ORW_SAMPLES_CLASS : ORW_SAMPLES_PROMPT, .numbers = next};
    return orw_store_samples(setup, batch, lists, path);
}
