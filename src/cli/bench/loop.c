/* loop.c - `orw bench`: the online loop of the target-image experiment, in pixels and in latents, from untrained
 * networks, split by phase as the run's own timing table tells it. */
#include "bench.h"

#include "model/latent.h"
#include "program/program.h"

#include <errno.h>
#include <ftw.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../table.h"

enum { BATCH = 64, MOST_ROUNDS = 10000 };

static const orw_option *const options[] = {orw_train_options,  orw_model_options,    orw_solver_options,
                                            orw_method_options, orw_finetune_options, NULL};

/* Settings, and descriptions as key, value, ..; all end with NULL. One evaluation before and one after the rounds. */
typedef struct loop_case {
    int shards, least_rounds;
    const char *const *settings, *const *flow, *const *reward; /* flow NULL: the U-Net of the settings */
} loop_case;

// clang-format off
static const loop_case in_pixels = {
    .shards = 8, .least_rounds = 4,
    .settings = (const char *const[]){"model.channels=16", "model.multipliers=1,2,2", "model.groups=8",
        "model.attention_resolutions=7", "solver.kind=midpoint", "solver.steps=8", "finetune.rate=1e-3", "weight.tau=3",
        "evaluate.every=10000000", "samples.every=16", "finetune.updates_per_round=4", NULL},
    .reward = (const char *const[]){"kind", "classifier", "in_channels", "1", "height", "28", "width", "28",
        "channels", "8,16,32", "depth", "2", "pool", "average", NULL}};
/* The networks of data/models/digits-latent.conf, under the paper's schedule. scripts/dev/peer_latent.py has the same. */
static const loop_case in_latents = {
    .shards = 1, .least_rounds = 200,
    .settings = (const char *const[]){"solver.kind=midpoint", "solver.steps=6", "finetune.rate=2e-4", "weight.tau=10",
        "evaluate.every=10000000", "samples.every=0", "finetune.updates_per_round=1", "behaviour.refresh=100",
        "behaviour.ema=0", "checkpoint.rounds=1000", NULL},
    .flow = (const char *const[]){"kind", "resmlp", "dimension", "16", "autoencoder.kind", "autoencoder",
        "autoencoder.in_channels", "1", "autoencoder.height", "28", "autoencoder.width", "28",
        "autoencoder.latent", "16", NULL},
    .reward = (const char *const[]){"kind", "classifier", "in_channels", "1", "height", "28", "width", "28",
        "channels", "16,32,48", "depth", "1", "pool", "stem", NULL}};
// clang-format on
static const char *const judge_classifier[] = {"kind",  "classifier", "in_channels", "1",        "height",
                                               "28",    "width",      "28",          "channels", "16,32,48",
                                               "depth", "2",          "pool",        "stride",   NULL};

typedef struct loop {
    const orw_comm *comm;
    const loop_case *which;
    orw_config *config;
    orw_dictionary *about;
    orw_model flow, classifier, judge;
    orw_reward *reward;
    char directory[ORW_PATH];
    double run_seconds; /* of the last run with its start and end, on the chosen clock */
} loop;

/* ---------------------------------------------------------------- what the loop needs --------------------------- */

static orw_status make_model(const orw_dictionary *description, uint64_t seed, orw_model *model) {
    ORW_CALL(orw_network_create(description, &model->network));
    model->values = orw_network_values(model->network);
    if (!model->values) return orw_error(ORW_ERR_SYSTEM, "no memory for the loop's networks");
    orw_network_initialise(model->network, seed, model->values);
    return ORW_OK;
}

static orw_status make_described(const char *const *texts, uint64_t seed, orw_model *model) {
    orw_dictionary *description = NULL;
    ORW_CALL(orw_dictionary_create(&description));
    orw_status status = ORW_OK;
    for (; *texts && status == ORW_OK; texts += 2) status = orw_dictionary_set(description, texts[0], "%s", texts[1]);
    if (status == ORW_OK) status = make_model(description, seed, model);
    orw_dictionary_destroy(&description);
    return status;
}

static orw_status make_flow(const orw_config *config, orw_model *model) {
    orw_dictionary *description = NULL;
    ORW_CALL(orw_dictionary_create(&description));
    orw_status status = orw_model_describe(config, 28, 28, 1, description);
    if (status == ORW_OK) status = make_model(description, 1, model);
    orw_dictionary_destroy(&description);
    return status;
}

static orw_status set(orw_config *config, const char *key, int value) {
    char text[64];
    snprintf(text, sizeof text, "%s=%d", key, value);
    return orw_config_set(config, text);
}

/* As many shards as the case has, or the next smaller number that divides the batch. */
static int shards_of(const loop_case *which, int batch) {
    int shards = which->shards;
    while (batch % shards != 0) shards--;
    return shards;
}

static orw_status configure(loop *self, int batch) {
    const int shards = shards_of(self->which, batch);
    ORW_CALL(orw_config_create(&self->config, options));
    for (const char *const *at = self->which->settings; *at; at++) ORW_CALL(orw_config_set(self->config, *at));
    ORW_CALL(set(self->config, "finetune.batch", batch));
    ORW_CALL(set(self->config, "parallel.shards", shards));
    return set(self->config, "evaluate.count", 2 * shards);
}

/* A directory that all ranks see: below $TMPDIR, or the system's place for such things. */
static orw_status make_directory(loop *self) {
    const char *parent = getenv("TMPDIR");
    orw_status status = ORW_OK;
    if (orw_comm_rank(self->comm) == 0) {
        char path[ORW_PATH];
        if (!parent || !*parent) parent = P_tmpdir;
        if ((size_t)snprintf(path, sizeof path, "%s/orw-bench.XXXXXX", parent) >= sizeof path || !mkdtemp(path))
            status =
                orw_error(ORW_ERR_SYSTEM, "%s: no temporary directory can be made there: %s", parent, strerror(errno));
        else
            memcpy(self->directory, path, sizeof path);
    }
    ORW_CALL(orw_comm_agree(self->comm, status));
    return orw_comm_broadcast(self->comm, self->directory, sizeof self->directory);
}

static int remove_entry(const char *path, const struct stat *about, int kind, struct FTW *place) {
    (void)about;
    (void)kind;
    (void)place;
    return remove(path);
}

static orw_status open_loop(loop *self, int batch, orw_type precision) {
    ORW_CALL(configure(self, batch));
    ORW_CALL(self->which->flow ? make_described(self->which->flow, 1, &self->flow)
                               : make_flow(self->config, &self->flow));
    orw_network_round(self->flow.network, precision);
    ORW_CALL(make_described(self->which->reward, 2, &self->classifier));
    ORW_CALL(make_described(judge_classifier, 3, &self->judge));
    ORW_CALL(orw_reward_open_model("even_digit", &self->classifier, &self->reward));
    ORW_CALL(orw_dictionary_create(&self->about));
    return orw_dictionary_set(self->about, "program", "orw bench");
}

static void close_loop(loop *self) {
    if (*self->directory && orw_comm_rank(self->comm) == 0)
        nftw(self->directory, remove_entry, 16, FTW_DEPTH | FTW_PHYS);
    orw_reward_destroy(&self->reward);
    orw_model_clear(&self->judge);
    orw_model_clear(&self->classifier);
    orw_model_clear(&self->flow);
    orw_dictionary_destroy(&self->about);
    orw_config_destroy(&self->config);
}

/* ---------------------------------------------------------------- rounds ---------------------------------------- */

/* A run of its own in DIRECTORY/name; rank 0 reads its timing table. */
static orw_status run_rounds(loop *self, const char *name, int rounds, cli_table *timing) {
    char directory[ORW_PATH + 16], file[ORW_PATH + 32], identity[] = "orw bench";
    orw_method method;
    orw_status status = ORW_OK;
    snprintf(directory, sizeof directory, "%s/%s", self->directory, name);
    snprintf(file, sizeof file, "%s/run.h5", directory);
    ORW_CALL(set(self->config, "finetune.rounds", rounds));
    ORW_CALL(orw_method_make("orw", 0.3, self->config, &method));
    const orw_place place = {
        .comm = self->comm, .config = self->config, .directory = directory, .identity = identity, .about = self->about};
    orw_digits judge = {.judge = &self->judge};
    const orw_rewards rewards = orw_rewards_only(self->reward);
    const orw_observer digits = orw_digits_observer(&judge);
    const orw_finetune_setup setup = {.place = &place,
                                      .network = self->flow.network,
                                      .reference = self->flow.values,
                                      .rewards = &rewards,
                                      .observer = &digits,
                                      .method = &method,
                                      .seed = 1};
    orw_log_enable(false); /* its progress is not ours */
    const double began = orw_bench_seconds();
    status = orw_finetune(&setup);
    self->run_seconds = orw_bench_seconds() - began;
    orw_log_enable(orw_comm_rank(self->comm) == 0);
    if (status == ORW_OK && orw_comm_rank(self->comm) == 0) status = orw_cli_table_read(file, "timing", timing);
    return orw_comm_agree(self->comm, status);
}

/* What a column, which counts from the beginning of the run, grew by from row `from` to row `to`. */
static orw_status growth(const cli_table *timing, const char *column, int64_t from, int64_t to, double *seconds) {
    int c;
    ORW_CALL(orw_cli_table_column(timing, column, &c));
    *seconds = timing->values[to * timing->columns + c] - timing->values[from * timing->columns + c];
    return ORW_OK;
}

/* Of one sample in a round of the latent loop: 12 evaluations to draw it, decoding, scoring, v_ref, and v forward and
 * backward. Those of products alone, as the tape counts them. */
static orw_status count_operations(const loop *self, double *operations) {
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_free) float *gradient = orw_network_values(self->flow.network);
    const orw_field field = {self->flow.network, self->flow.values};
    float latent[16] = {0}, t = 0, image[28 * 28], p[10];
    if (!gradient) return orw_error(ORW_ERR_SYSTEM, "no memory for a gradient");
    ORW_CALL(orw_tape_create(&tape));
    orw_tape_begin(tape, true);
    orw_tensor *v = orw_field_velocity(&field, tape, gradient, 1, &t, latent, NULL);
    *operations = (2 * orw_config_int(self->config, "solver.steps") + 1) * orw_tape_operations(tape);
    ORW_CALL(orw_tape_backward(tape, orw_weighted_sum(tape, orw_squared_error(tape, v, orw_stop(tape, v)), NULL), 1));
    *operations += orw_tape_operations(tape);
    ORW_CALL(orw_decode(orw_network_autoencoder(field.network, NULL), field.network, tape, 1, latent, image));
    *operations += orw_tape_operations(tape);
    ORW_CALL(orw_classify(self->classifier.network, self->classifier.values, tape, 1, image, p));
    *operations += orw_tape_operations(tape);
    return ORW_OK;
}

/* From the mean time of a round, which includes refreshes and writing. */
static orw_status print_operations(const orw_bench *bench, const orw_bench_item *item, const loop *self,
                                   double seconds) {
    double each = 0;
    ORW_CALL(count_operations(self, &each));
    const double rate = each * orw_config_int(self->config, "finetune.batch") / seconds / 1e9;
    orw_bench_row(bench, item, "_mean", 1 / seconds, "rounds/s");
    orw_bench_row(bench, item, "_operations", each / 1e6, "MFLOP/sample");
    orw_bench_row(bench, item, "_share", 100 * rate / orw_bench_peak(), "%");
    return ORW_OK;
}

/* Rows of rank 0, from its timing table. The first round is left out: it paid for memory. */
static orw_status print_rows(const orw_bench *bench, const orw_bench_item *item, const loop *self,
                             const cli_table *timing) {
    static const char *const phases[] = {"sample", "score", "gradient", "reduce", "evaluate", "write", NULL};
    double times[MOST_ROUNDS], total, inside = 0;
    const int64_t last = timing->rows - 1;
    for (int64_t i = 0; i < last; i++) ORW_CALL(growth(timing, "total", i, i + 1, &times[i]));
    ORW_CALL(growth(timing, "total", 0, last, &total));
    orw_bench_rate(bench, item, orw_bench_summary(times, (int)last), 1, "rounds/s");
    for (int i = 0; phases[i]; i++) {
        double seconds;
        char suffix[32];
        ORW_CALL(growth(timing, phases[i], 0, last, &seconds));
        inside += seconds;
        snprintf(suffix, sizeof suffix, "_%s", phases[i]);
        orw_bench_row(bench, item, suffix, seconds / (double)last, "s/round");
    }
    /* A row's total is read a moment after its phases, hence no less than zero. */
    orw_bench_row(bench, item, "_outside", 100 * fmax(0, 1 - inside / total), "%");
    orw_bench_row(bench, item, "_batch", orw_config_int(self->config, "finetune.batch"), "samples");
    orw_bench_row(bench, item, "_ranks", orw_comm_size(self->comm), "ranks");
    orw_bench_row(bench, item, "_memory", orw_bench_memory_peak(), "MiB");
    if (self->which != &in_latents) return ORW_OK;
    orw_bench_row(bench, item, "_run", (double)timing->rows / self->run_seconds, "rounds/s");
    return print_operations(bench, item, self, total / (double)last);
}

/* A short run; where it was over before its time, a second one that fills it. */
static orw_status measure_rounds(const orw_bench *bench, const orw_bench_item *item, loop *self) {
    cli_table timing = {0};
    orw_status status = ORW_OK;
    double taken = 0;
    int rounds = 0;
    const int least = self->which->least_rounds;
    const bool reads = orw_comm_rank(self->comm) == 0;
    ORW_CALL(make_directory(self));
    ORW_CALL(run_rounds(self, "first", least, &timing));
    if (reads) {
        status = growth(&timing, "total", 0, least - 1, &taken);
        rounds = 1 + (int)fmin(MOST_ROUNDS - 1, (least - 1) * bench->seconds / fmax(taken, 1e-6));
    }
    status = orw_comm_agree(self->comm, status);
    if (status == ORW_OK) status = orw_comm_broadcast(self->comm, &rounds, sizeof rounds);
    if (status == ORW_OK && rounds > least) {
        if (reads) orw_cli_table_free(&timing);
        timing = (cli_table){0};
        status = run_rounds(self, "second", rounds, &timing);
    }
    if (status == ORW_OK && reads) status = print_rows(bench, item, self, &timing);
    orw_cli_table_free(&timing);
    return orw_comm_agree(self->comm, status);
}

static orw_status measure(const orw_bench *bench, const orw_bench_item *item) {
    const int batch = bench->batch ? bench->batch : BATCH, ranks = orw_comm_size(bench->comm);
    loop self = {.comm = bench->comm, .which = item->more};
    if (shards_of(self.which, batch) < ranks) {
        orw_bench_skip(bench, item, "a batch of %d makes %d shards, fewer than the %d ranks", batch,
                       shards_of(self.which, batch), ranks);
        return ORW_OK;
    }
    orw_bench_memory_begin();
    orw_status status = orw_comm_agree(bench->comm, open_loop(&self, batch, bench->precision));
    if (status == ORW_OK) status = measure_rounds(bench, item, &self);
    close_loop(&self);
    return status;
}

const orw_bench_item orw_bench_loop[] = {
    {.name = "loop/target_image",
     .metric = "rounds",
     .help = "online rounds of a small U-Net on digits, without data or training before",
     .measure = measure,
     .more = &in_pixels},
    {.name = "loop/latent",
     .metric = "rounds",
     .help = "the paper's schedule on a latent flow of digits: fresh samples for every update",
     .measure = measure,
     .more = &in_latents},
    {.name = NULL}};
