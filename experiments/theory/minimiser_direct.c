/* minimiser_direct.c - the second control of T3: the same network, start and number of updates, fitted to v* of alpha 0
 * itself. */
#include <stdlib.h>
#include <string.h>

#include "minimiser.h"

typedef struct direct_fit {
    minimiser_test *test;
    float *values;
    int seed;
    int64_t update;
} direct_fit;

static orw_tensor *direct_loss(void *context, orw_tape *tape, float *gradient, int first, int count, float *report) {
    const direct_fit *fit = context;
    const minimiser_test *test = fit->test;
    const orw_field field = {test->base->network, fit->values};
    float *t = orw_tape_scratch(tape, (size_t)count * sizeof *t);
    float *x = orw_tape_scratch(tape, (size_t)count * PLANE * sizeof *x);
    float *target = orw_tape_scratch(tape, (size_t)count * PLANE * sizeof *target);
    (void)report;
    if (!t || !x || !target) return NULL;
    for (int i = 0; i < count; i++) {
        orw_stream stream =
            orw_stream_open((uint64_t)fit->seed, ORW_PURPOSE_TEST, 1 + (uint32_t)fit->update, (uint32_t)(first + i));
        const float *x1 = test->x1 + (size_t)PLANE * orw_stream_below(&stream, (uint32_t)test->support);
        double flow[PLANE], mass;
        orw_path_point(NULL, &stream, PLANE, x1, &t[i], x + (size_t)i * PLANE, target + (size_t)i * PLANE);
        minimiser_expectations(test, t[i], x + (size_t)i * PLANE, flow, &mass);
        for (int j = 0; j < PLANE; j++) target[i * PLANE + j] = (float)(flow[j] / mass);
    }
    orw_tensor *v = orw_field_velocity(&field, tape, gradient, count, t, x, NULL);
    orw_tensor *goal = orw_tape_view(tape, target, NULL, 2, (int[]){count, PLANE});
    return orw_weighted_sum(tape, orw_squared_error(tape, v, goal), NULL);
}

/* Fits and saves it; the place's configuration is that of the runs. */
static orw_status fit(minimiser_test *test, const orw_place *place, int seed) {
    const orw_network *network = test->base->network;
    size_t P = orw_network_size(network);
    int shards = orw_config_int(place->config, "parallel.shards");
    /* The target has no noise: a quarter of the batch is plenty. */
    int batch = test->support / 4 % shards ? test->support : test->support / 4;
    ORW_LOCAL(orw_free) float *values = orw_network_values(network), *gradient = orw_network_values(network);
    ORW_LOCAL(orw_free) float *sum = malloc((P + ORW_REPORT_SLOTS) * sizeof *sum);
    ORW_LOCAL(orw_engine_destroy) orw_engine *engine = NULL;
    ORW_LOCAL(orw_optimiser_destroy) orw_optimiser *optimiser = NULL;
    orw_plan plan;
    if (!values || !gradient || !sum) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu parameters", P);
    memcpy(values, test->base->values, P * sizeof *values);
    ORW_CALL(minimiser_support(test, seed, test->tau));
    ORW_CALL(orw_plan_make(place->comm, batch, shards, &plan));
    ORW_CALL(orw_engine_create(place->comm, &plan, P, &engine));
    ORW_CALL(orw_optimiser_create(P, &optimiser));
    orw_optimiser_configure(optimiser, place->config, "finetune", test->plan.updates_per_draw);
    for (direct_fit now = {test, values, seed, 0}; now.update < test->plan.updates_per_draw; now.update++) {
        ORW_CALL(orw_engine_gradient(engine, direct_loss, &now, sum));
        memcpy(gradient, sum, P * sizeof *sum);
        ORW_CALL(orw_optimiser_step(optimiser, values, gradient));
    }
    return orw_place_finish(place, "model.h5", network, values);
}

/* The fit is a model like any other: what is complete in direct/ is read back. */
orw_status minimiser_direct(minimiser_test *test, int s, orw_model *field) {
    ORW_LOCAL(orw_variant_clear) orw_variant variant = {0};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    theory *self = test->self;
    const int seed = self->seeds[s];
    const char *sub = ORW_FORMAT("direct/seed%d", seed);
    char parents[PARENTS] = "direct fit to v* of alpha 0\n";
    orw_place_state found;
    setting_parents(self, &test->plan, parents);
    ORW_CALL(theory_variant(self, &test->plan, seed, &variant));
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_dictionary_add(about, self->program->about));
    ORW_CALL(orw_dictionary_set(about, "run.setting", "direct fit"));
    ORW_CALL(orw_dictionary_set(about, "run.seed", "%d", seed));
    ORW_CALL(orw_dictionary_set(about, "run.base", "%s", test->base->digest));
    ORW_CALL(orw_program_place_of(self->program, sub, ORW_STAGES_OF_RUN, parents, variant.config, about, &place));
    ORW_CALL(orw_place_inspect(&place, "model.h5", &found));
    if (found != ORW_PLACE_COMPLETE) ORW_CALL(fit(test, &place, seed));
    return theory_load(self, ORW_FORMAT("%s/model.h5", sub), ORW_FORMAT("direct.seed%d", seed), field);
}
