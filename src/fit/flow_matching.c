/* flow_matching.c - the loss of conditional flow matching on one shard (Lipman et al. 2023), x0 and x1 independent or
 * paired by minibatch optimal transport (Tong et al. 2024), t uniform or logit-normal (Esser et al. 2024). */
#include "flow_matching.h"
#include "base/local.h"
#include "model/diffusion.h"

#include <string.h>

orw_flow_law orw_flow_law_read(const orw_config *config) {
    return (orw_flow_law){.optimal = strcmp(orw_config_text(config, "pretrain.coupling"), "optimal") == 0,
                          .time = orw_time_law_read(config, "pretrain")};
}

bool orw_flow_shard_open(orw_tape *tape, int count, size_t D, int condition_width, orw_flow_shard *shard) {
    *shard = (orw_flow_shard){.count = count, .D = D, .condition_width = condition_width};
    size_t conditions = (size_t)count * (size_t)condition_width;
    shard->stream = orw_tape_scratch(tape, (size_t)count * sizeof *shard->stream);
    shard->x1 = orw_tape_scratch(tape, (size_t)count * D * sizeof *shard->x1);
    if (conditions) shard->conditions = orw_tape_scratch(tape, conditions * sizeof *shard->conditions);
    return shard->stream && shard->x1 && (shard->conditions || !conditions);
}

/* A failure becomes the tape's. */
static bool succeeded(orw_tape *tape, orw_status status) {
    if (status != ORW_OK) orw_tape_fail(tape, status, "%s", ORW_FORMAT("%s", orw_error_text()));
    return status == ORW_OK;
}

/* The samples from `first` on under its condition that have no partner yet, in members[]; how many. */
static int alike(const orw_flow_shard *shard, const int *partner, int first, int *members) {
    const size_t width = (size_t)shard->condition_width, bytes = width * sizeof *shard->conditions;
    int count = 0;
    for (int i = first; i < shard->count; i++)
        if (partner[i] < 0 && (!width || !memcmp(shard->conditions + (size_t)i * width,
                                                 shard->conditions + (size_t)first * width, bytes)))
            members[count++] = i;
    return count;
}

static orw_status pair_alike(int count, size_t D, const int *members, const float *x0, const float *x1, float *room,
                             int *found, int *partner) {
    float *noise = room, *samples = room + (size_t)count * D;
    for (int k = 0; k < count; k++) {
        memcpy(noise + (size_t)k * D, x0 + (size_t)members[k] * D, D * sizeof *noise);
        memcpy(samples + (size_t)k * D, x1 + (size_t)members[k] * D, D * sizeof *samples);
    }
    ORW_CALL(orw_coupling_optimal(count, D, noise, samples, found));
    for (int k = 0; k < count; k++) partner[members[k]] = members[found[k]];
    return ORW_OK;
}

/* Which x1 the noise of each sample flows to: one under the same condition, for whoever draws under a condition draws
 * from all noise, and not from the part of it that lies near such samples (Cheng and Schwing 2025, arXiv 2503.10636).
 */
static bool pair(const orw_flow_shard *shard, bool optimal, orw_tape *tape, const float *x0, int *partner) {
    const int n = shard->count;
    for (int i = 0; i < n; i++) partner[i] = optimal ? -1 : i;
    if (!optimal) return true;
    int *members = orw_tape_scratch(tape, 2 * (size_t)n * sizeof *members);
    float *room = orw_tape_scratch(tape, 2 * (size_t)n * shard->D * sizeof *room);
    orw_status status = ORW_OK;
    for (int i = 0; i < n && members && room && status == ORW_OK; i++)
        if (partner[i] < 0)
            status = pair_alike(alike(shard, partner, i, members), shard->D, members, x0, shard->x1, room, members + n,
                                partner);
    return succeeded(tape, status) && members && room;
}

orw_tensor *orw_flow_matching(const orw_flow_shard *shard, const orw_field *field, const orw_flow_law *law,
                              orw_tape *tape, float *gradient, float *report) {
    int count = shard->count;
    size_t D = shard->D, bytes = (size_t)count * D * sizeof(float);
    float *t = orw_tape_scratch(tape, (size_t)count * sizeof *t), *xt = orw_tape_scratch(tape, bytes);
    float *u = orw_tape_scratch(tape, bytes);
    int *partner = orw_tape_scratch(tape, (size_t)count * sizeof *partner);
    if (!t || !xt || !u || !partner) return NULL;
    for (int i = 0; i < count; i++) orw_path_noise(&law->time, &shard->stream[i], D, &t[i], xt + (size_t)i * D);
    if (!pair(shard, law->optimal, tape, xt, partner)) return NULL;
    for (int i = 0; i < count; i++) {
        float *x = xt + (size_t)i * D;
        orw_path_between(D, t[i], x, shard->x1 + (size_t)partner[i] * D, x, u + (size_t)i * D);
    }
    if (shard->teacher && !succeeded(tape, orw_teacher_answer(shard->teacher, shard->update, shard->first, count, t, xt,
                                                              shard->conditions, u)))
        return NULL;
    orw_tensor *v = orw_field_velocity(field, tape, gradient, count, t, xt, shard->conditions);
    if (!v) return NULL;
    orw_tensor *e = orw_squared_error(tape, v, orw_tape_view(tape, u, NULL, v->rank, v->shape));
    float *weight = orw_tape_scratch(tape, (size_t)count * sizeof *weight);
    for (int i = 0; weight && i < count; i++) {
        const float damping = orw_diffusion_damping(field->network, ORW_DIFFUSION_GAIN, t[i]);
        weight[i] = damping * damping;
    }
    orw_tensor *sum = orw_weighted_sum(tape, e, weight);
    if (sum) report[ORW_REPORT_LOSS] = sum->data[0];
    return sum;
}
