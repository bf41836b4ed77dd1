/* ranks: 1 3 */
/* test_methods.c - methods in the loop: those that can be set to orw's coefficients end with orw's bits; samples that
 * are compared share their noise; the policy's own steps are its own; weights that correct for drift have a limit. */
#include "../fixture.h"

enum { COUNT = 24, STEPS = 4 };
static const char *const settings[] = {"parallel.shards=6",
                                       "finetune.batch=24",
                                       "finetune.rounds=3",
                                       "finetune.updates_per_round=2",
                                       "finetune.rate=1e-2",
                                       "evaluate.count=24",
                                       "samples.every=0",
                                       "solver.kind=euler",
                                       "solver.steps=4",
                                       "weight.tau=0.8",
                                       "behaviour.ema=0.5",
                                       "behaviour.refresh=1",
                                       "checkpoint.rounds=100",
                                       "evaluate.every=100",
                                       NULL};

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    (void)self;
    (void)tape;
    for (int i = 0; i < samples->count; i++) reward[i] = samples->x[2 * i] - 0.5f * samples->x[2 * i + 1];
    return ORW_OK;
}

static bool run_with(fixture *self, const orw_method *method, const char *name) {
    const orw_place place = fixture_place(self, name, name);
    orw_reward reward = {.name = "slope", .score = score};
    const orw_rewards rewards = orw_rewards_only(&reward);
    const orw_finetune_setup setup = {.place = &place,
                                      .network = self->network,
                                      .reference = self->reference,
                                      .rewards = &rewards,
                                      .method = method,
                                      .seed = 11};
    bool good = orw_finetune(&setup) == ORW_OK;
    if (!good) diag("%s: %s", name, orw_error_text());
    return good;
}

/* p = 1 in nft. */
static orw_status all_good(const orw_method *method, orw_batch *batch) {
    (void)method;
    for (int i = 0; i < batch->plan.batch; i++) batch->weight[i] = 1;
    return ORW_OK;
}

/* Runs `method` in ROOT/name with settings "key=value key=value", which stay. */
static bool run(fixture *self, const char *method, double alpha, const char *name, const char *changes) {
    char text[256];
    orw_method made = {.name = method};
    snprintf(text, sizeof text, "%s", changes);
    bool good = true;
    for (char *word = strtok(text, " "); word && good; word = strtok(NULL, " ")) good = fixture_set(self, word);
    good = good && orw_method_make(method, alpha, self->config, &made) == ORW_OK && run_with(self, &made, name);
    orw_method_clear(&made);
    return good;
}

static void same(fixture *self, const char *method, double alpha, const char *changes, const char *as,
                 const char *what) {
    char name[64];
    snprintf(name, sizeof name, "%s-as-%s", method, as);
    ok(run(self, method, alpha, name, changes) && fixture_same_policy(self, name, as), "%s", what);
}

static void test_same_bits(fixture *self) {
    ok(run(self, "orw", 0.3, "orw", "") && run(self, "orw", 0, "plain", ""), "orw runs, with and without alpha");
    ok(!fixture_same_policy(self, "orw", "plain"), "alpha makes a difference");
    same(self, "sft", 0.3, "advantage.of=exponential", "orw", "sft with orw's weights has orw's bits");
    same(self, "tilt", 0.3, "tilt.beta=0", "orw", "tilt without its correction likewise");
    same(self, "trajectory", 0, "", "plain", "trajectory without its distance likewise");
    ok(run(self, "tilt", 0.3, "tilted", "tilt.beta=0.5") && !fixture_same_policy(self, "tilted", "orw") &&
           run(self, "trajectory", 0.3, "tracked", "") && !fixture_same_policy(self, "tracked", "orw"),
       "with them they have others");
    ok(run(self, "orw", 0.3, "fresh", "finetune.updates_per_round=1 behaviour.ema=0"), "orw, one update per draw");
    same(self, "awm", 0.3, "", "fresh", "awm with orw's weights has its bits: at v = v_old the ratio is 1");
    ok(run(self, "orw", 0.3, "stale", "behaviour.refresh=1000"), "orw without a refresh");
    same(self, "offline", 0.3, "behaviour.refresh=1", "stale", "offline is orw without a refresh");
    ok(run(self, "orw", 0.3, "even", "weight.tau=0"), "orw with equal weights");
    same(self, "control", 0.3, "", "even", "which the control has,");
    same(self, "raft", 0.3, "raft.keep=1", "even", "raft where it keeps all,");
    same(self, "reft", 0.3, "reft.margin=-1000", "even", "and reft where all are above the threshold");
    fixture_set(self, "advantage.of=prompt");
    ok(run(self, "orw", 0, "all", "nft.beta=1"), "orw with equal weights, no alpha");
    orw_method good = {0};
    ok(orw_method_make("nft", 0, self->config, &good) == ORW_OK &&
           (good.weigh = all_good, run_with(self, &good, "good")) && fixture_same_policy(self, "good", "all"),
       "as has nft where all samples are good and beta is 1");
    orw_method_clear(&good);
}

/* ---------------------------------------------------------------- what a loss sees ------------------------------ */

static struct {
    int seen, shared, apart, wrong, varied, between, times[STEPS];
    double worst;
} watched;

static orw_tensor *watch_groups(const orw_method *self, orw_terms *terms) {
    const orw_tensor *u = orw_terms_u(terms);
    const float *t = orw_terms_t(terms);
    for (int i = 0; u && i < u->shape[0]; i++) {
        const int leader = orw_terms_leader(terms, i);
        watched.seen++;
        watched.shared += leader != i && t[i] == t[leader];
        watched.apart += leader == i && i > 0 && t[i] == t[0];
        watched.wrong += leader != i - i % self->group;
    }
    return orw_weighted_sum(orw_terms_tape(terms),
                            orw_squared_error(orw_terms_tape(terms), orw_terms_v(terms), orw_terms_u(terms)), NULL);
}

/* With Euler's rule the velocity of an own step is v_old at its start, and nearly so within it; the path's point has
 * another one. */
static orw_tensor *watch_own(const orw_method *self, orw_terms *terms) {
    (void)self;
    orw_terms *own = orw_terms_own(terms);
    const orw_tensor *v = own ? orw_terms_v(own) : NULL, *u = v ? orw_terms_u(own) : NULL,
                     *old = u ? orw_terms_v_old(own) : NULL;
    for (size_t i = 0; old && i < orw_tensor_count(u); i++)
        watched.worst = fmax(watched.worst, fabs((double)u->data[i] - (double)old->data[i]));
    for (int i = 0; old && i < u->shape[0]; i++, watched.seen++) {
        watched.apart += orw_terms_t(own)[i] != orw_terms_t(terms)[i];
        watched.varied += orw_terms_t(own)[i] != orw_terms_t(own)[0];
        watched.times[(int)(orw_terms_t(own)[i] * STEPS)]++;
        watched.between += fmodf(orw_terms_t(own)[i] * STEPS, 1) > 0.01F;
    }
    return orw_weighted_sum(orw_terms_tape(terms),
                            orw_squared_error(orw_terms_tape(terms), orw_terms_v(terms), orw_terms_u(terms)), NULL);
}

/* Until the policy that draws has moved, v_old is v_ref. */
static orw_tensor *watch_both(const orw_method *self, orw_terms *terms) {
    (void)self;
    const orw_tensor *old = orw_terms_v_old(terms), *ref = orw_terms_v_ref(terms);
    watched.seen++;
    if (old && ref) watched.apart += memcmp(old->data, ref->data, orw_tensor_count(old) * sizeof *old->data) != 0;
    return orw_weighted_sum(orw_terms_tape(terms),
                            orw_squared_error(orw_terms_tape(terms), orw_terms_v(terms), orw_terms_u(terms)), NULL);
}

static orw_status weigh(const orw_method *self, orw_batch *batch) {
    (void)self;
    for (int i = 0; i < batch->plan.batch; i++) batch->weight[i] = 1;
    return ORW_OK;
}

static void test_points(fixture *self) {
    orw_method method = {.name = "watch", .online = true, .group = 2, .weigh = weigh, .loss = watch_groups};
    memset(&watched, 0, sizeof watched);
    ok(run_with(self, &method, "groups") && watched.seen > 0 && watched.shared == watched.seen / 2 &&
           watched.apart == 0 && watched.wrong == 0,
       "the two of a comparison have one t, and no other has it (%d of %d)", watched.shared, watched.seen);
    method.group = 3;
    ok(!run_with(self, &method, "odd") && strstr(orw_error_text(), "expected a multiple of 3"),
       "a shard of four has no groups of three");
    method.group = 0;
    method.point = ORW_POINT_BOTH;
    method.loss = watch_own;
    memset(&watched, 0, sizeof watched);
    const bool good = run_with(self, &method, "own");
    ok(good && watched.seen > 0 && watched.worst < 0.1 && watched.apart == watched.seen,
       "own times are on the way that drew the sample: velocity off by %.1e at most", watched.worst);
    ok(watched.varied > watched.seen / 3 && watched.times[0] > 0 && watched.times[1] > 0 && watched.times[2] > 0 &&
           watched.times[3] > 0,
       "each sample has a time of its own, in every step there is");
    ok(watched.between > watched.seen * 9 / 10, "and between the steps' starts (%d of %d)", watched.between,
       watched.seen);
    const double counted = fixture_result(self, "own", "metrics", "loss_evaluations", -1);
    ok(counted == 3, "v twice and v_old once are three evaluations per sample and update: %g", counted);
}

/* Three rounds of two updates; refreshed after every fourth update, so that only the third round has another v_old. */
static void test_one_pass(fixture *self) {
    orw_method method = {.name = "watch", .online = true, .weigh = weigh, .loss = watch_both};
    memset(&watched, 0, sizeof watched);
    const bool good = fixture_set(self, "behaviour.refresh=4") && fixture_set(self, "finetune.updates_per_round=2") &&
                      run_with(self, &method, "both");
    ok(good && watched.seen > 0 && watched.apart == watched.seen / 3,
       "v_old differs from v_ref once it has moved: in %d of %d losses", watched.apart, watched.seen);
    double passes[3];
    for (int i = 0; i < 3; i++) passes[i] = fixture_result(self, "both", "metrics", "loss_evaluations", i - 3);
    ok(passes[0] == 2 && passes[1] == 2 && passes[2] == 3, "until then one pass serves both (%g, %g, %g with v's)",
       passes[0], passes[1], passes[2]);
    method.online = false;
    ok(run_with(self, &method, "offline-both") &&
           fixture_result(self, "offline-both", "metrics", "loss_evaluations", -1) == 2,
       "offline it always does");
}

/* A key that nobody reads changes no bit. */
static void test_keys(fixture *self) {
    static const char *const keys[][3] = {{"finetune.weight_decay=0.5", "finetune.weight_decay=0", "orw"},
                                          {"finetune.beta2=0.9", "finetune.beta2=0.999", "orw"},
                                          {"finetune.clip=1e-3", "finetune.clip=1", "orw"},
                                          {"finetune.warmup=9", "finetune.warmup=0", "orw"},
                                          {"solver.tolerance=1e-7", "solver.tolerance=1", "orw"},
                                          {"tilt.points=2", "tilt.points=8", "tilt"},
                                          {"tilt.until=0.5", "tilt.until=0.95", "tilt"},
                                          {"sampler.noise=0.2", "sampler.noise=0.7", "flow_grpo"}};
    for (int k = 0; k < 8; k++) {
        char with[32], without[32];
        snprintf(with, sizeof with, "with%d", k);
        snprintf(without, sizeof without, "without%d", k);
        fixture_set(self, k == 4 ? "solver.kind=adaptive" : "solver.kind=euler");
        /* This field is so smooth that shorter first steps meet any tolerance. */
        fixture_set(self, k == 4 ? "solver.steps=1" : "solver.steps=4");
        fixture_set(self, "sampler.kind=sde");
        ok(run(self, keys[k][2], 0, without, keys[k][1]) && run(self, keys[k][2], 0, with, keys[k][0]) &&
               !fixture_same_policy(self, with, without) && fixture_set(self, keys[k][1]),
           "%s is another run", keys[k][0]);
    }
    const double made = fixture_result(self, "without5", "metrics", "evaluations", -1);
    ok(made == 3 * COUNT * (STEPS + 2 * 8), "tilt's log-ratios are evaluations, too: %g", made);
    fixture_set(self, "sampler.kind=ode");
}

/* At rate 0 all updates of a round are alike, and so are weights with tau 0. */
static void test_columns(fixture *self) {
    const char *const columns[] = {"gradient_norm", "reward_q05", "reward_q50", "reward_q95", "effective_sample_size"};
    double one[5], many[5];
    bool good =
        run(self, "orw", 0, "one", "finetune.rate=0 finetune.rounds=1 weight.tau=0 finetune.updates_per_round=1") &&
        run(self, "orw", 0, "many", "finetune.updates_per_round=16");
    for (int c = 0; c < 5; c++) {
        one[c] = fixture_result(self, "one", "metrics", columns[c], -1);
        many[c] = fixture_result(self, "many", "metrics", columns[c], -1);
    }
    ok(good && many[0] > one[0] / 2 && many[0] < 2 * one[0], "the gradient's norm is a mean over updates: %g, %g",
       one[0], many[0]);
    ok(one[1] < one[2] && one[2] < one[3] && one[4] == COUNT, "quantiles rise; equal weights: %g samples count",
       one[4]);
}

static void tests(fixture *self) {
    test_keys(self);
    test_same_bits(self);
    test_points(self);
    test_one_pass(self);
    test_columns(self);
}

int main(int argc, char **argv) {
    return fixture_main(argc, argv, "methods", settings, "16", tests);
}
