/* reward_columns.c - what the single rewards leave behind where there are several: a column for each part of a sum, and
 * of an evaluation the mean and the spread of those that nothing is trained on (evaluate.rewards). */
#include <math.h>

#include "samples.h"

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
