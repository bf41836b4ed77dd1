/* samples.c - what holds the samples of a round or of an evaluation. */
#include <stdlib.h>
#include <string.h>

#include "model/latent.h"
#include "samples.h"

static orw_status repeat_conditions(orw_sample_set *set) {
    const orw_conditions *each = &set->setup->conditions;
    const size_t width = (size_t)each->width, cycle = (size_t)each->count * width;
    const size_t length = cycle + (size_t)set->batch->plan.per_shard * width;
    if (each->count == 0) return ORW_OK;
    set->conditions = malloc((length + 1) * sizeof *set->conditions);
    if (!set->conditions) return orw_error(ORW_ERR_SYSTEM, "no memory for %d conditions", each->count);
    for (size_t k = 0; k < length; k++) set->conditions[k] = each->values[k % cycle];
    return ORW_OK;
}

/* Floats of the results before the scores, which are aligned as doubles. */
static size_t scores_offset(const orw_batch *batch) {
    return ((size_t)batch->plan.batch * (ORW_ROW_SCORED + (size_t)batch->parts) + 1) / 2 * 2;
}

static orw_status open_batch(orw_sample_set *set, int count, int parts) {
    const orw_finetune_setup *setup = set->setup;
    const orw_conditions *conditions = &setup->conditions;
    int height, width, channels, needed = orw_network_condition_width(setup->network);
    orw_plan plan;
    orw_network_shape(setup->network, &height, &width, &channels);
    if (needed && (conditions->count == 0 || conditions->width != needed))
        return orw_error(ORW_ERR_INPUT, "conditions: found %d of %d integers, expected some of %d, as the %s takes",
                         conditions->count, conditions->width, needed, orw_network_kind(setup->network));
    ORW_CALL(orw_plan_make(setup->place->comm, count, set->settings->shards, &plan));
    ORW_CALL(orw_batch_create(&plan, (size_t)height * (size_t)width * (size_t)channels, &set->batch));
    free(set->batch->x1);
    set->batch->x1 = NULL;
    ORW_CALL(orw_batch_set_conditions(set->batch, conditions, 0));
    ORW_CALL(repeat_conditions(set));
    ORW_CALL(orw_batch_set_parts(set->batch, parts));
    set->results_size = scores_offset(set->batch) + 2 * orw_sample_score_count(set);
    set->results = calloc(set->results_size, sizeof *set->results);
    if (orw_decodes_locally(setup))
        set->images = malloc(((size_t)set->batch->local * orw_image_size(setup) + 1) * sizeof(float));
    if (set->results && (set->images || !orw_decodes_locally(setup))) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "no memory for a batch of %d samples", count);
}

orw_status orw_sample_set_open(const orw_finetune_setup *setup, orw_runner *runner, orw_tape *tape, int count,
                               int parts, int prompts, orw_sample_set *set) {
    const orw_comm *comm = setup->place->comm;
    *set = (orw_sample_set){
        .setup = setup, .runner = runner, .settings = runner->settings, .tape = tape, .prompts = prompts};
    ORW_CALL(orw_comm_agree(comm, open_batch(set, count, parts)));
    ORW_CALL(orw_pool_create(comm, &set->batch->plan, set->batch->D, &set->x1));
    set->batch->x1 = orw_pool_own(set->x1);
    if (orw_decodes_locally(setup) || !orw_is_decoded(setup)) return ORW_OK;
    ORW_CALL(orw_pool_create(comm, &set->batch->plan, orw_image_size(setup), &set->decoded));
    set->images = orw_pool_own(set->decoded);
    return ORW_OK;
}

void orw_sample_set_close(orw_sample_set *set) {
    if (set->batch) set->batch->x1 = NULL;
    if (!set->decoded) free(set->images);
    orw_batch_destroy(&set->batch);
    orw_pool_destroy(&set->decoded);
    orw_pool_destroy(&set->x1);
    orw_pool_destroy(&set->rollouts);
    free(set->conditions);
    free(set->results);
    *set = (orw_sample_set){0};
}

void orw_sample_set_begin(orw_sample_set *set, const orw_field *policy, orw_purpose purpose, int round) {
    memset(set->results, 0, set->results_size * sizeof *set->results);
    set->assigned = set->blanked = false;
    set->policy = policy;
    set->purpose = purpose;
    set->batch->round = round;
}

orw_status orw_sample_set_assign(orw_sample_set *set, int count, const float *designs) {
    const orw_columns *columns = orw_network_columns(set->setup->network);
    const orw_batch *batch = set->batch;
    const size_t size = (size_t)columns->count;
    for (int i = 0; i < batch->local; i++)
        memcpy(set->images + (size_t)i * size, designs + (size_t)((batch->start + i) % count) * size,
               size * sizeof *designs);
    orw_columns_standardise(columns, batch->local, set->images, batch->x1);
    set->assigned = true;
    return orw_pool_gather(set->x1);
}

bool orw_all_finite(const float *x, size_t count) {
    float zero = 0;
    for (size_t i = 0; i < count; i++) zero += 0 * x[i]; /* NaN as soon as one is NaN or infinite */
    return zero == 0;
}

float *orw_sample_at(const orw_sample_set *set, int first) {
    return orw_pool_rows(set->x1) + (size_t)first * set->batch->D;
}

const int *orw_sample_conditions(const orw_sample_set *set, int first) {
    const orw_conditions *each = &set->setup->conditions;
    if (!set->conditions) return NULL;
    return set->conditions + (size_t)((set->batch->turn + first) % each->count) * (size_t)each->width;
}

orw_status orw_gather_filled(const orw_sample_set *set, const orw_pool *pool) {
    return orw_pool_gather_pieces(pool, orw_piece_size(set->settings, set->batch->D));
}

float *orw_result_row(const orw_sample_set *set, int row) {
    return set->results + (size_t)row * (size_t)set->batch->plan.batch;
}

double *orw_sample_scores(const orw_sample_set *set) {
    return (void *)(set->results + scores_offset(set->batch));
}

orw_status orw_merge_scores(const orw_sample_set *set) {
    return orw_merge(set->setup->place->comm, 2 * orw_sample_score_count(set), (void *)orw_sample_scores(set));
}

size_t orw_sample_score_count(const orw_sample_set *set) {
    return (size_t)set->batch->plan.batch * (size_t)(set->prompts ? set->prompts : 1) * (size_t)set->batch->parts;
}

int orw_samples_done(const orw_sample_set *set, int row) {
    int count = 0;
    for (int i = 0; i < set->batch->plan.batch; i++) count += orw_result_row(set, row)[i] != 0;
    return count;
}

orw_status orw_fill_row(const orw_sample_set *set, int row, const char *name,
                        orw_status (*work)(void *context, int first, int count), void *context) {
    const orw_batch *batch = set->batch;
    ORW_CALL(orw_runner_run(set->runner, &(orw_task){.name = name,
                                                     .plan = &batch->plan,
                                                     .piece = orw_piece_size(set->settings, batch->D),
                                                     .done = orw_result_row(set, row),
                                                     .work = work,
                                                     .context = context}));
    return orw_merge(set->runner->comm, (size_t)batch->plan.batch, orw_result_row(set, row + 1));
}

void orw_forget_scores(orw_sample_set *set) {
    float *first = orw_result_row(set, ORW_ROW_SCORED);
    memset(first, 0, (set->results_size - (size_t)(first - set->results)) * sizeof *first);
}
