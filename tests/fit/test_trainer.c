/* ranks: 1 3 4 */
/* test_trainer.c - ranks that divide the optimiser end with the bits of the undivided one, and exchange checkpoints
 * with it: on one node, on two, and without shared memory. */
#include "fit/trainer.h"

#include <math.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "../model/support.h"
#include "../tap.h"
#include "base/local.h"
#include "model/latent.h"
#include "model/shared_weights.h"
#include "parallel/comm.h"

static const double decay = 0.7, clip = 0.5;

typedef struct problem {
    const orw_network *network;
    int shards;
    bool muon;
    const float *values;
    float spoiler; /* is added to one number of the last shard's gradient */
} problem;

static void must(orw_status status) {
    if (status == ORW_OK) return;
    fprintf(stderr, "%s\n", orw_error_text());
    abort();
}

static bool on_all(const orw_comm *comm, bool mine) {
    return orw_comm_agree(comm, mine ? ORW_OK : ORW_ERR_INTERNAL) == ORW_OK;
}

/* Each number of the gradient depends on a weight at the other end of the vector. */
static orw_tensor *loss(void *context, orw_tape *tape, float *gradient, int first, int count, float *report) {
    const problem *self = context;
    const size_t P = orw_network_size(self->network);
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_DRAW, 0, (uint32_t)first);
    orw_stream_normals(&stream, gradient, P);
    for (size_t i = 0; i < P; i++) gradient[i] += self->values[P - 1 - i];
    if (first == self->shards - 1) gradient[P / 2] += self->spoiler;
    report[ORW_REPORT_LOSS] = report[ORW_REPORT_SLOTS - 1] = gradient[0];
    return orw_weighted_sum(tape, orw_tape_view(tape, report, gradient, 1, &count), NULL);
}

/* The undivided optimiser. */
typedef struct oracle {
    float *values, *average, *gradient;
    orw_optimiser *optimiser;
    orw_checkpoint *checkpoint;
} oracle;

static oracle open_oracle(const orw_network *network) {
    const size_t P = orw_network_size(network);
    oracle self = {.values = random_values(network, 1, 0.05F),
                   .average = random_values(network, 1, 0.05F),
                   .gradient = calloc(P + ORW_REPORT_SLOTS, sizeof(float))};
    must(orw_optimiser_create(P, &self.optimiser));
    self.optimiser->clip = clip;
    must(orw_checkpoint_create(&self.checkpoint));
    must(orw_checkpoint_add_floats(self.checkpoint, "values", self.values, P));
    must(orw_checkpoint_add_floats(self.checkpoint, "average", self.average, P));
    must(orw_checkpoint_add_floats(self.checkpoint, "moment1", self.optimiser->moment1, P));
    must(orw_checkpoint_add_floats(self.checkpoint, "moment2", self.optimiser->moment2, P));
    must(orw_checkpoint_add_integers(self.checkpoint, "step", &self.optimiser->step, 1));
    return self;
}

static void close_oracle(oracle *self) {
    orw_checkpoint_destroy(&self->checkpoint);
    orw_optimiser_destroy(&self->optimiser);
    free(self->values);
    free(self->average);
    free(self->gradient);
}

static void update_oracle(oracle *self, problem task) {
    const orw_comm alone = {.size = 1};
    ORW_LOCAL(orw_engine_destroy) orw_engine *engine = NULL;
    ORW_LOCAL(orw_free) float *scratch = NULL;
    orw_plan plan;
    task.values = self->values;
    must(orw_plan_make(&alone, task.shards, task.shards, &plan));
    must(orw_engine_create(&alone, &plan, self->optimiser->size, &engine));
    must(orw_muon_room(task.network, &scratch));
    must(orw_engine_gradient(engine, loss, &task, self->gradient));
    must(task.muon ? orw_muon_step(self->optimiser, task.network, self->values, self->gradient, scratch)
                   : orw_optimiser_step(self->optimiser, self->values, self->gradient));
    orw_moving_average(self->optimiser->size, decay, self->values, self->average);
}

static void open_trainer(const orw_comm *comm, problem task, orw_trainer *trainer) {
    ORW_LOCAL(orw_free) float *initial = random_values(task.network, 1, 0.05F);
    orw_plan plan;
    must(orw_plan_make(comm, task.shards, task.shards, &plan));
    must(orw_trainer_open(comm, &plan, task.network, initial, task.muon, trainer));
    trainer->optimiser->clip = clip;
}

static orw_status update(orw_trainer *trainer, problem task) {
    task.values = trainer->values.data;
    ORW_CALL(orw_trainer_gradient(trainer, loss, &task));
    return orw_trainer_step(trainer, decay);
}

static bool same(size_t count, const float *a, const float *b) {
    return memcmp(a, b, count * sizeof *a) == 0;
}

static bool same_updates(const orw_comm *comm, problem task) {
    ORW_LOCAL(close_oracle) oracle one = open_oracle(task.network);
    ORW_LOCAL(orw_trainer_close) orw_trainer all = {0};
    ORW_LOCAL(orw_free) float *average = NULL;
    const size_t P = orw_network_size(task.network);
    open_trainer(comm, task, &all);
    for (int step = 0; step < 2; step++) {
        update_oracle(&one, task);
        must(update(&all, task));
    }
    must(orw_trainer_finish(&all, true, &average));
    return on_all(comm, same(P, one.values, all.values.data) && same(P, one.average, average) &&
                            same(ORW_REPORT_SLOTS, one.gradient + P, all.report) &&
                            one.optimiser->gradient_norm == all.optimiser->gradient_norm);
}

/* The oracle makes the first update, and the ranks the second. */
static void test_checkpoint(const orw_comm *comm, problem task, bool shared, const char *where) {
    ORW_LOCAL(close_oracle) oracle one = open_oracle(task.network), read = open_oracle(task.network);
    ORW_LOCAL(orw_trainer_close) orw_trainer all = {0};
    ORW_LOCAL(orw_checkpoint_destroy) orw_checkpoint *checkpoint = NULL;
    const size_t P = orw_network_size(task.network);
    struct rlimit limit;
    bool found;
    open_trainer(comm, task, &all);
    ok(all.values.shared == shared, "%s: the weights are %s", where, shared ? "shared" : "private");
    getrlimit(RLIMIT_FSIZE, &limit);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){limit.rlim_max, limit.rlim_max});
    must(orw_checkpoint_create(&checkpoint));
    must(orw_trainer_save_weights_in(&all, checkpoint));
    must(orw_trainer_save_optimiser_in(&all, checkpoint));
    update_oracle(&one, task);
    if (comm->rank == 0) must(orw_checkpoint_save(one.checkpoint, "."));
    must(orw_checkpoint_load_all(comm, checkpoint, ".", &found));
    update_oracle(&one, task);
    must(update(&all, task));
    ok(on_all(comm, orw_checkpoint_save_all(comm, checkpoint, "absent/folder") != ORW_OK),
       "%s: all ranks learn of a checkpoint that fails", where);
    must(orw_checkpoint_save_all(comm, checkpoint, "."));
    must(orw_checkpoint_load(read.checkpoint, ".", &found));
    ok(on_all(comm, same(P, one.values, read.values) && same(P, one.average, read.average) &&
                        same(P, one.optimiser->moment1, read.optimiser->moment1) &&
                        same(P, one.optimiser->moment2, read.optimiser->moment2)),
       "%s: checkpoints pass from one rank to all and back", where);
    /* Rank 0 owns the first slice, and released pages read as zeros. */
    if (comm->size > 1 && sysconf(_SC_PAGESIZE) == 4096)
        ok(all.optimiser->moment1[P / 2] == 0 || comm->rank > 0, "%s: rank 0 releases the others' moments", where);
    task.spoiler = INFINITY;
    ok(on_all(comm, update(&all, task) == ORW_ERR_NUMERIC && same(P, one.values, all.values.data)),
       "%s: an infinity in one slice stops all ranks before their step", where);
}

/* Without `room`, a limit on the size of files keeps the second node from having shared memory. */
static void test_layout(const orw_comm *comm, const orw_network *network, bool room, const char *where) {
    static const int shards[] = {1, 2, 3, 4, 11};
    struct rlimit limit;
    getrlimit(RLIMIT_FSIZE, &limit);
    if (!room && comm->node_of[comm->rank] > 0) setrlimit(RLIMIT_FSIZE, &(struct rlimit){8, limit.rlim_max});
    for (size_t i = 0; i < sizeof shards / sizeof *shards; i++)
        for (int muon = 0; muon < 2; muon++)
            ok(same_updates(comm, (problem){.network = network, .shards = shards[i], .muon = muon}),
               "%s: %s on %d shards", where, muon ? "Muon" : "AdamW", shards[i]);
    test_checkpoint(comm, (problem){.network = network, .shards = 4}, room && comm->size > 1, where);
}

static void test_two_nodes(const orw_comm *comm, const orw_network *network) {
    int node_of[] = {0, 1, 1, 0};
    orw_comm parted = *comm;
    parted.node_of = node_of;
    MPI_Comm_split(comm->mpi, node_of[comm->rank], 0, &parted.node);
    MPI_Comm_split(comm->mpi, comm->rank < 2 ? 0 : MPI_UNDEFINED, 0, &parted.nodes);
    test_layout(&parted, network, true, "two nodes");
    test_layout(&parted, network, false, "a node without shared memory");
    MPI_Comm_free(&parted.node);
    if (parted.nodes != MPI_COMM_NULL) MPI_Comm_free(&parted.nodes);
}

static void test_shared_model(const orw_comm *comm) {
    ORW_LOCAL(orw_model_clear) orw_model model = {.network = NULL};
    char path[ORW_PATH];
    snprintf(path, sizeof path, "%s/data/models/digits-latent.h5", getenv("ORW_ROOT"));
    must(orw_model_load(path, &model.network, &model.values, NULL));
    const size_t bytes = orw_network_size(model.network) * sizeof(float), held = orw_network_held(model.network);
    float *frozen = orw_network_autoencoder(model.network, NULL).values;
    const uint64_t digest = orw_digest(frozen, held, orw_digest(model.values, bytes, 0));
    must(orw_network_share(comm, model.network, &model.values));
    frozen = orw_network_autoencoder(model.network, NULL).values;
    ok(on_all(comm, orw_digest(frozen, held, orw_digest(model.values, bytes, 0)) == digest),
       "a shared model keeps its values and frozen parameters");
    if (comm->rank == 0) model.values[0] = frozen[0] = 42;
    MPI_Barrier(comm->mpi);
    ok(on_all(comm, model.values[0] == 42 && frozen[0] == 42), "and the node has one copy of both");
}

int main(int argc, char **argv) {
    orw_comm *comm;
    if (orw_comm_begin(&argc, &argv, &comm) != ORW_OK) return ORW_EXIT_ERROR;
    tap_speak(comm->rank == 0);
    orw_log_enable(false);
    /* Muon has three unequal matrices here, so a rank is left with an empty slice. */
    ORW_LOCAL(orw_network_destroy) orw_network *network = build("kind=mlp dimension=2", "hidden=17,50,90,33");
    test_layout(comm, network, true, "one node");
    if (comm->size == 3 || comm->size == 4) test_two_nodes(comm, network);
    test_shared_model(comm);
    const int failed = done_testing();
    return orw_comm_end(&comm, ORW_OK) || failed;
}
