/* test_extra_ranks.c - ranks beyond the shards draw, score and measure pieces, with the bits of one rank. */
/* ranks: 3 */
#include <signal.h>

#include "../fixture.h"
#include "../network.h"
#include "base/local.h"
#include "parallel/comm.h"
#include "sampling/settings.h"

enum { D = 16, CLASSES = 3 };
static const char *const settings[] = {"parallel.shards=2", "parallel.piece=2",   "finetune.batch=10",
                                       "finetune.rounds=2", "finetune.rate=5e-3", "finetune.updates_per_round=1",
                                       "solver.steps=2",    "evaluate.count=6",   "evaluate.trajectory=true",
                                       "sampler.kind=sde",  "sampler.steps=2",    "finetune.on_nan=skip",
                                       "samples.every=0",   "tilt.points=1",      NULL};

static int scored; /* by this rank */

static orw_status score(const orw_reward *self, orw_tape *tape, const orw_scored *samples, float *reward) {
    (void)self, (void)tape;
    scored += samples->count;
    for (int i = 0; i < samples->count; i++)
        reward[i] = samples->first + i == 4 ? NAN : samples->x[D * i + samples->conditions[i]];
    return ORW_OK;
}

static const orw_method *given;
static orw_method original;
static int copies; /* calls that got another address than the given method's */

static orw_status weigh(const orw_method *self, orw_batch *batch) {
    copies += self != given;
    return original.weigh(self, batch);
}

static orw_tensor *loss(const orw_method *self, orw_terms *terms) {
    copies += self != given;
    return original.loss(self, terms);
}

/* To the end, however often a signal stops it. */
static bool run(fixture *self, const orw_comm *comm, const char *method_name, const char *name) {
    orw_reward reward = {.name = "pixel", .score = score};
    const orw_rewards rewards = orw_rewards_only(&reward);
    ORW_LOCAL(orw_method_clear) orw_method method = {0};
    orw_place place = fixture_place(self, name, "");
    place.comm = comm;
    const orw_finetune_setup setup = {.place = &place,
                                      .network = self->network,
                                      .reference = self->reference,
                                      .rewards = &rewards,
                                      .method = &method,
                                      .conditions = {CLASSES, 1, (const int[]){0, 1, 2}}};
    if (orw_method_make(method_name, 0.3, self->config, &method) != ORW_OK) return false;
    given = &method, original = method;
    method.weigh = weigh, method.loss = loss;
    orw_status status = ORW_STOPPED;
    for (int calls = 0; status == ORW_STOPPED && calls < 100; calls++) status = orw_finetune(&setup);
    given = NULL;
    return status == ORW_OK;
}

static bool same_as_one_rank(fixture *self, const orw_comm *comm, const char *method, const char *name) {
    bool same = run(self, comm, method, name) && fixture_same_policy(self, method, name);
    for (const char *const *c = (const char *const[]){"reward_mean", "distance", "distance_trajectory", NULL}; *c; c++)
        same &= fixture_result(self, method, "evaluation", *c, -1) == fixture_result(self, name, "evaluation", *c, -1);
    return same;
}

static void test_useful_ranks(fixture *self) {
    ok(orw_useful_ranks(self->config, D) == 6, "a rank is useful for each piece, a shard's short one too");
    ok(fixture_set(self, "parallel.piece=0") && fixture_set(self, "finetune.batch=32") &&
           orw_useful_ranks(self->config, 32 * 32 * 3) == 4 && orw_useful_ranks(self->config, D) == 2 &&
           orw_useful_ranks(self->config, 0) == 2,
       "the default piece goes by the size of a sample");
}

static void tests(fixture *self) {
    ORW_LOCAL(orw_dictionary_destroy)
    orw_dictionary *description = description_of("kind=unet height=4 width=4 in_channels=1 groups=4 num_channels=8 "
                                                 "channel_mult=1 num_res_blocks=1 class_cond=true num_classes=3");
    if (!ok(orw_network_create(description, &self->network) == ORW_OK, "a network of classes")) return;
    self->reference = orw_network_values(self->network);
    for (size_t k = 0; k < orw_network_size(self->network); k++)
        self->reference[k] = 0.2f * sinf((float)(k * k % 1009));
    orw_comm one = {.mpi = MPI_COMM_SELF, .size = 1}, nodes = *self->comm;
    nodes.node = MPI_COMM_SELF, nodes.nodes = nodes.mpi, nodes.node_of = (int[]){0, 1, 2};
    orw_log_enable(false);
    ok(self->comm->rank > 0 || (run(self, &one, "tilt", "tilt") && run(self, &one, "flow_grpo", "flow_grpo")),
       "one rank runs");
    ok(same_as_one_rank(self, self->comm, "tilt", "log-ratios"), "three ranks on two shards give its bits");
    MPI_Allreduce(MPI_IN_PLACE, &scored, 1, MPI_INT, MPI_MIN, self->comm->mpi);
    ok(scored > 0 && !self->comm->warned_of_idle, "every rank has worked, and none is called idle");
    ok(same_as_one_rank(self, &nodes, "flow_grpo", "rollouts"), "rollouts reach their shard from another node");
    if (orw_signals_catch() == ORW_OK) raise(SIGUSR1);
    ok(same_as_one_rank(self, &nodes, "flow_grpo", "stopped"), "and so they do when the run stops after every piece");
    ok(copies == 0, "a method gets its own address, so it may be a member of a larger structure");
    test_useful_ranks(self);
}

int main(int argc, char **argv) {
    return fixture_main(argc, argv, "extra_ranks", settings, NULL, tests);
}
