/* store.c - a batch as a samples file. */
#include <stdlib.h>

#include "base/local.h"
#include "samples.h"

/* Of every sample the class, or which prompt in turn, that it was drawn under; false: there are none. */
static bool tell_conditions(const orw_conditions *each, const orw_batch *batch, float *numbers) {
    for (int i = 0; i < batch->plan.batch && each->count; i++) {
        const int turn = (batch->turn + i) % each->count;
        numbers[i] = (float)(each->width == 1 ? each->values[turn] : turn);
    }
    return each->count > 0;
}

orw_status orw_store_samples(const orw_sample_set *set, bool weighted, const char *path) {
    const orw_finetune_setup *setup = set->setup;
    const orw_batch images = orw_batch_as_images(set), *batch = &images;
    const float *weight = weighted ? batch->weight : NULL;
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
    if (set->settings->on_nan == ORW_NAN_WORST) {
        for (int i = 0; i < samples; i++) next[i] = orw_is_unscored(rewards, batch, i);
        *list++ = (orw_samples_list){"unscored", .numbers = next};
        next += samples;
    }
    if (tell_conditions(&setup->conditions, batch, next))
        *list =
            (orw_samples_list){setup->conditions.width == 1 ? ORW_SAMPLES_CLASS : ORW_SAMPLES_PROMPT, .numbers = next};
    const orw_space space = orw_space_of_setup(setup);
    return space.kind->write(&space, place->comm, &batch->plan, path, batch->x1, lists, place->about);
}
