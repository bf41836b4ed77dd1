/* test_pieces.c - rounds and evaluations that are stopped after every piece and every update. */
/* ranks: 3 */
#include <signal.h>
#include <unistd.h>

#include "../fixture.h"

enum { BATCH = 12, ROUNDS = 2, EVALUATED = 6 };
static const char *const settings[] = {"parallel.shards=3", "parallel.piece=3",   "finetune.batch=12",
                                       "finetune.rounds=2", "finetune.rate=5e-3", "finetune.updates_per_round=2",
                                       "solver.steps=3",    "evaluate.count=6",   "evaluate.trajectory=true",
                                       "sampler.kind=sde",  "sampler.steps=3",    "finetune.on_nan=skip",
                                       "samples.every=0",   "behaviour.ema=0.5",  NULL};

static int scored, largest; /* samples, by this rank: in all, and in one call */
static bool out_of_order, allow_change;

/* The first coordinate; sample 4 has none, and a sample that was blanked is found out. */
static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    (void)self, (void)tape;
    if (out_of_order) return orw_error(ORW_ERR_SYSTEM, "out of order");
    scored += samples->count;
    if (samples->count > largest) largest = samples->count;
    for (int i = 0; i < samples->count; i++)
        reward[i] = samples->x[2 * i] == 0 ? 100 : samples->first + i == 4 ? NAN : samples->x[2 * i];
    return ORW_OK;
}

static int sum_of_ranks(fixture *self, int value) {
    MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_INT, MPI_SUM, orw_comm_mpi(self->comm));
    return value;
}

typedef struct variant {
    const char *method, *set[2], *unset[2];
} variant;
static const variant variants[] = {{"orw", {"finetune.minibatch=3"}, {"finetune.minibatch=0"}},
                                   {"offline",
                                    {"weight.control_variate=1", "weight.control_limit=local"},
                                    {"weight.control_variate=0", "weight.control_limit=none"}},
                                   {"flow_grpo", {NULL}, {NULL}},
                                   {"tilt", {NULL}, {NULL}}};
enum { VARIANTS = sizeof variants / sizeof *variants };

static const char *name_of(const variant *which, const char *how) {
    static char names[2][64];
    static int turn;
    snprintf(names[turn = !turn], sizeof *names, "%s-%s", which->method, how);
    return names[turn];
}

/* Without a method: the evaluation of the reference, into `row`. */
static orw_status run(fixture *self, const variant *which, const char *name, double *row) {
    orw_reward reward = {.name = "first_coordinate", .score = score};
    const orw_rewards rewards = orw_rewards_only(&reward);
    orw_method method;
    for (int i = 0; i < 2 && which->set[i]; i++) fixture_set(self, which->set[i]);
    orw_status status = orw_method_make(which->method, 0.3, self->config, &method);
    orw_place place = fixture_place(self, name, "");
    place.allow_change = allow_change;
    const orw_finetune_setup setup = {.place = &place,
                                      .network = self->network,
                                      .reference = self->reference,
                                      .rewards = &rewards,
                                      .method = &method,
                                      .seed = 7};
    if (status == ORW_OK) status = row ? orw_evaluate_reference(&setup, row) : orw_finetune(&setup);
    orw_method_clear(&method);
    for (int i = 0; i < 2 && which->unset[i]; i++) fixture_set(self, which->unset[i]);
    return status;
}

static bool same_tables(fixture *self, const char *a, const char *b) {
    static const char *const columns[][2] = {
        {"metrics", "update"},         {"metrics", "evaluations"}, {"metrics", "loss_flow"},
        {"metrics", "gradient_norm"},  {"metrics", "reward_mean"}, {"metrics", "pairwise_variance"},
        {"evaluation", "reward_mean"}, {"evaluation", "distance"}, {"evaluation", "distance_trajectory"}};
    bool same = true;
    for (size_t c = 0; c < sizeof columns / sizeof *columns; c++)
        for (int row = -2; row < 0; row++)
            same &= fixture_result(self, a, columns[c][0], columns[c][1], row) ==
                    fixture_result(self, b, columns[c][0], columns[c][1], row);
    return same;
}

static bool exists(fixture *self, const char *name, const char *file) {
    char path[1200];
    snprintf(path, sizeof path, "%s/%s/%s", self->root, name, file);
    bool found = access(path, F_OK) == 0;
    orw_comm_broadcast(self->comm, &found, sizeof found);
    return found;
}

static void test_whole_shards(fixture *self) {
    ok(largest == 4, "a shard is scored at once by the local control variate alone");
    fixture_set(self, "parallel.piece=100");
    for (const variant *which = variants; which < variants + VARIANTS; which++) {
        const bool good = run(self, which, name_of(which, "whole"), NULL) == ORW_OK;
        const double whole = fixture_result(self, name_of(which, "whole"), "evaluation", "distance", -1),
                     cut = fixture_result(self, name_of(which, "calm"), "evaluation", "distance", -1);
        ok(good && fabs(cut / whole - 1) < 1e-3, "%s: pieces give what whole shards give, %g and %g", which->method,
           cut, whole);
    }
    fixture_set(self, "parallel.piece=3");
    /* Midpoint steps to draw; v_old and v_ref at each point of the log-ratio. */
    const int points = orw_config_int(self->config, "tilt.points");
    ok(fixture_result(self, "tilt-calm", "metrics", "evaluations", -1) == ROUNDS * BATCH * (6 + 2 * points),
       "the network's evaluations are counted once");
}

static void test_checkpoints_by_time(fixture *self) {
    fixture_set(self, "checkpoint.seconds=0");
    ok(run(self, variants, "timed", NULL) == ORW_OK && fixture_same_policy(self, "timed", "orw-calm") &&
           !exists(self, "timed", "partial"),
       "a checkpoint after every piece changes no bit, and leaves nothing behind");
    fixture_set(self, "checkpoint.seconds=300");
    out_of_order = true;
    ok(run(self, variants, "failed", NULL) == ORW_ERR_SYSTEM && exists(self, "failed", "partial/checkpoint.h5"),
       "a reward that fails leaves the samples");
    out_of_order = false;
    ok(run(self, variants, "failed", NULL) == ORW_OK && fixture_same_policy(self, "failed", "orw-calm"),
       "and the run goes on from them");
}

static int run_to_end(fixture *self, const variant *which, const char *name, double *row) {
    orw_status status = ORW_STOPPED;
    int calls = 0;
    for (; status == ORW_STOPPED && calls < 200; calls++) status = run(self, which, name, row);
    return status == ORW_OK ? calls : -1;
}

static void test_stopped(fixture *self, const int *scores) {
    for (int v = 0; v < VARIANTS; v++) {
        const variant *which = &variants[v];
        scored = 0;
        const int calls = run_to_end(self, which, name_of(which, "stopped"), NULL);
        const char *a = name_of(which, "stopped"), *b = name_of(which, "calm");
        ok(calls > 16 && fixture_same_policy(self, a, b) && same_tables(self, a, b),
           "%s: stopped %d times, it ends with the bits of one that was not", which->method, calls - 1);
        ok(sum_of_ranks(self, scored) == scores[v], "%s: no sample is scored twice", which->method);
    }
}

/* In the middle of the first round's updates, the samples are lost. */
static void test_damaged(fixture *self) {
    char path[1200];
    int calls = 0;
    snprintf(path, sizeof path, "%s/damaged/partial/checkpoint.h5", self->root);
    for (scored = 0; sum_of_ranks(self, scored) < EVALUATED + BATCH && calls++ < 100;)
        run(self, variants, "damaged", NULL);
    bool good = run(self, variants, "damaged", NULL) == ORW_STOPPED;
    if (orw_comm_rank(self->comm) == 0) good = good && truncate(path, 1000) == 0;
    ok(run_to_end(self, variants, "damaged", NULL) > 0 && good && fixture_same_policy(self, "damaged", "orw-calm") &&
           same_tables(self, "damaged", "orw-calm"),
       "saved samples that are damaged are drawn again");
}

/* The second round has begun, and one is asked for. */
static void test_shortened(fixture *self) {
    int calls = 0;
    for (scored = 0; sum_of_ranks(self, scored) < EVALUATED + 2 * BATCH && calls++ < 100;)
        run(self, variants, "short", NULL);
    const bool stopped = run(self, variants, "short", NULL) == ORW_STOPPED && fixture_set(self, "finetune.rounds=1");
    allow_change = true;
    ok(stopped && run(self, variants, "short", NULL) == ORW_ERR_INPUT &&
           strstr(orw_error_text(), "1 updates of round 2"),
       "a run does not end before updates that it has made: %s", orw_error_text());
    allow_change = false;
    fixture_set(self, "finetune.rounds=2");
}

static void test_reference(fixture *self, const double *calm) {
    double row[ORW_EVALUATION_COMMON];
    bool good = run(self, variants, "base", row) == ORW_STOPPED && fixture_set(self, "evaluate.seed=5") &&
                run(self, variants, "base", row) == ORW_STOPPED && fixture_set(self, "evaluate.seed=90001");
    scored = 0;
    /* It stops after drawing and after scoring. Its distance to itself takes no pass. */
    good = run_to_end(self, variants, "base", row) == 3 && good && memcmp(row, calm, sizeof row) == 0;
    ok(sum_of_ranks(self, scored) == EVALUATED && good && !exists(self, "base", "partial"),
       "the reference's evaluation goes on, but not from samples of other settings");
}

static void tests(fixture *self) {
    int scores[VARIANTS];
    double row[ORW_EVALUATION_COMMON];
    orw_log_enable(false);
    ok(run(self, variants, "base-calm", row) == ORW_OK, "the reference is evaluated");
    for (int v = 0; v < VARIANTS; v++) {
        scored = 0;
        ok(run(self, &variants[v], name_of(&variants[v], "calm"), NULL) == ORW_OK, "%s runs", variants[v].method);
        scores[v] = sum_of_ranks(self, scored);
        if (v == 0) ok(largest == 3 && scores[v] == ROUNDS * BATCH + 2 * EVALUATED, "a reward gets pieces");
    }
    test_whole_shards(self);
    test_checkpoints_by_time(self);
    ok(orw_signals_catch() == ORW_OK, "signals are caught");
    if (orw_comm_rank(self->comm) == orw_comm_size(self->comm) - 1) raise(SIGUSR1);
    test_stopped(self, scores);
    test_damaged(self);
    test_shortened(self);
    test_reference(self, row);
}

int main(int argc, char **argv) {
    return fixture_main(argc, argv, "pieces", settings, "16", tests);
}
