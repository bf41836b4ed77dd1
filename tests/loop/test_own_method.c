/* ranks: 1 2 */
/* test_own_method.c - a user's method follows the targets as orw does, or is refused; and it logs its own columns. */
#include "../fixture.h"
#include "base/local.h"
#include "method/methods.h"

static const char *const settings[] = {"parallel.shards=2",
                                       "finetune.batch=40",
                                       "finetune.rounds=3",
                                       "finetune.updates_per_round=2",
                                       "finetune.rate=1e-2",
                                       "evaluate.count=4",
                                       "solver.kind=euler",
                                       "solver.steps=2",
                                       "weight.target_ess=0.5",
                                       "finetune.target_distance=1e-4",
                                       NULL};
static int calls;

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, double *reward) {
    (void)self;
    (void)tape;
    calls++;
    for (int i = 0; i < samples->count; i++) reward[i] = -40000 + 1e-4 * samples->x[(ptrdiff_t)2 * i];
    return ORW_OK;
}

static orw_status run(fixture *self, const char *name, const orw_method *method) {
    const orw_place place = fixture_place(self, name, name);
    orw_reward reward = {.name = "slope", .score_double = score};
    const orw_rewards rewards = orw_rewards_only(&reward);
    calls = 0;
    return orw_finetune(&(orw_finetune_setup){.place = &place,
                                              .network = self->network,
                                              .reference = self->reference,
                                              .rewards = &rewards,
                                              .method = method});
}

static orw_status weigh_as_orw(const orw_method *self, orw_batch *batch) {
    batch->logged[0] += 10 + batch->round;
    return orw_weigh_exponential(self, batch);
}

static orw_status weigh_by_sign(const orw_method *self, orw_batch *batch) {
    (void)self;
    for (int i = 0; i < batch->plan.batch; i++) batch->weight[i] = batch->reward[i] > -40000;
    return ORW_OK;
}

/* It reports no distance. */
static orw_tensor *loss_as_orw(const orw_method *self, orw_terms *terms) {
    orw_tape *tape = orw_terms_tape(terms);
    orw_tensor *flow = orw_weighted_flow(self, terms);
    orw_tensor *d = orw_squared_error(tape, orw_terms_v(terms), orw_terms_v_ref(terms));
    orw_terms_report(terms, ORW_REPORT_OWN + 1, flow);
    return orw_add(tape, flow, orw_scale(tape, orw_weighted_sum(tape, d, NULL), (float)self->alpha));
}

static double last(fixture *self, const char *name, const char *column) {
    return fixture_result(self, name, "metrics", column, -1);
}

static void test_copy(fixture *self, orw_method method) {
    static const orw_column columns[] = {{"stamp", "", "10 + round"}, {"flow", "", "w e"}, ORW_COLUMNS_END};
    static const char *const same[] = {"tau", "alpha", "loss_w2", "effective_sample_size"};
    ok(run(self, "orw", &method) == ORW_OK, "orw runs");
    method.weigh = weigh_as_orw;
    method.loss = loss_as_orw;
    method.columns = columns;
    ok(run(self, "copy", &method) == ORW_OK && fixture_same_policy(self, "copy", "orw"), "a copy ends with its bits");
    for (size_t c = 0; c < sizeof same / sizeof *same; c++) {
        const double expected = last(self, "orw", same[c]), found = last(self, "copy", same[c]);
        ok(expected > 0 && found == expected, "and logs its %s, %g", same[c], expected);
    }
    const double stamp = last(self, "copy", "stamp"), flow = last(self, "copy", "flow");
    ok(stamp == 12, "weigh fills a column of its own");
    ok(flow == last(self, "orw", "loss_flow"), "and so does the loss");
}

static void refused(fixture *self, const orw_method *method, const char *cause) {
    const orw_status status = run(self, "refused", method);
    ok(status == ORW_ERR_INPUT && calls == 0 && strstr(orw_error_text(), cause) && strstr(orw_error_text(), "mine"),
       "refused by name, before any call: %s", orw_error_text());
}

static void test_refusals(fixture *self, orw_method method) {
    method.name = "mine";
    method.weigh = weigh_by_sign;
    refused(self, &method, "weight.target_ess");
    method.scale_free = true;
    ok(run(self, "free", &method) == ORW_OK, "a method may say that it needs no tau");
    method.columns = (const orw_column[]){{"alpha", "", ""}, ORW_COLUMNS_END};
    refused(self, &method, "column 'alpha'");
    method.loss = orw_weighted_flow;
    refused(self, &method, "finetune.target_distance");
}

static void test_shipped(fixture *self) {
    const orw_plan plan = {.batch = 8, .shards = 1, .per_shard = 8, .last = 1};
    fixture_set(self, "sampler.kind=sde");
    for (int m = 0; orw_method_name(m); m++) {
        ORW_LOCAL(orw_method_clear) orw_method method = {0};
        bool ess = false, alpha = false;
        const bool tried = orw_method_make(orw_method_name(m), 0.1, self->config, &method) == ORW_OK &&
                           orw_method_follows_ess(&method, &plan, 1, &ess) == ORW_OK &&
                           orw_method_follows_alpha(&method, &alpha) == ORW_OK;
        ok(tried && alpha && ess != (method.scale_free || method.compares), "%s follows what it should", method.name);
    }
}

static void tests(fixture *self) {
    ORW_LOCAL(orw_method_clear) orw_method method = {0};
    if (!ok(orw_method_make("orw", 0.1, self->config, &method) == ORW_OK, "orw is made")) return;
    test_copy(self, method);
    test_refusals(self, method);
    test_shipped(self);
}

int main(int argc, char **argv) {
    return fixture_main(argc, argv, "own_method", settings, "16", tests);
}
