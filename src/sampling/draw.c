/* draw.c - x1 ~ q: a batch of samples from a policy, piece by piece. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "samples.h"

void orw_draw_noise(uint64_t seed, orw_purpose purpose, int round, int first, int count, size_t D, orw_stream *stream,
                    float *x) {
    for (int j = 0; j < count; j++) {
        stream[j] = orw_stream_open(seed, purpose, (uint32_t)round, (uint32_t)(first + j));
        orw_stream_normals(&stream[j], x + (size_t)j * D, D);
    }
}

typedef struct drawing {
    orw_sample_set *set;
    const orw_sampler *sampler;
    uint64_t seed;
} drawing;

static bool is_kept(const orw_sample_set *set, int i) {
    return set->kept && isfinite(set->kept_mark[i]);
}

static orw_status draw_piece(void *context, int first, int count) {
    const drawing *self = context;
    const orw_sample_set *set = self->set;
    const orw_batch *batch = set->batch;
    const int round = set->purpose == ORW_PURPOSE_EVALUATE ? 0 : batch->round;
    int64_t evaluations = 0;
    ORW_LOCAL(orw_rollout_clear) orw_rollout rollout = {.count = count, .D = batch->D};
    ORW_LOCAL(orw_free) orw_stream *stream = malloc((size_t)count * sizeof *stream);
    if (!stream) return orw_error(ORW_ERR_SYSTEM, "no memory to draw %d samples", count);
    if (set->steps) ORW_CALL(orw_rollout_create(count, batch->D, set->steps, &rollout));
    rollout.x = orw_sample_at(set, first);
    rollout.round = round;
    orw_draw_noise(self->seed, set->purpose, round, first, count, batch->D, stream, rollout.x);
    int kept = 0;
    for (int j = 0; j < count; j++) kept += is_kept(set, first + j);
    if (kept < count)
        ORW_CALL(self->sampler->draw(self->sampler, set->policy, set->tape, stream, orw_sample_conditions(set, first),
                                     &rollout, &evaluations));
    for (int i = first; i < first + count; i++)
        if (is_kept(set, i)) memcpy(orw_sample_at(set, i), set->kept + (size_t)i * batch->D, batch->D * sizeof(float));
    if (set->steps) orw_rollouts_store(set, &rollout, first);
    if (set->settings->clamp) orw_clamp_samples((size_t)count * batch->D, rollout.x);
    for (int j = 0; j < count; j++) {
        orw_result_row(set, ORW_ROW_EVALUATIONS)[first + j] = (float)(evaluations / count);
        orw_result_row(set, ORW_ROW_BROKEN)[first + j] = !orw_all_finite(rollout.x + (size_t)j * batch->D, batch->D);
    }
    return ORW_OK;
}

orw_status orw_draw_samples(orw_sample_set *set, const orw_sampler *sampler, uint64_t seed) {
    ORW_CALL(orw_fill_row(set, ORW_ROW_DRAWN, "sampling", draw_piece, &(drawing){set, sampler, seed}));
    ORW_CALL(orw_merge(set->runner->comm, (size_t)set->batch->plan.batch, orw_result_row(set, ORW_ROW_BROKEN)));
    if (set->steps) ORW_CALL(orw_rollouts_collect(set));
    return orw_gather_filled(set, set->x1);
}

int64_t orw_draw_evaluations(const orw_sample_set *set) {
    int64_t sum = 0;
    for (int i = 0; i < set->batch->plan.batch; i++) sum += (int64_t)orw_result_row(set, ORW_ROW_EVALUATIONS)[i];
    return sum;
}
