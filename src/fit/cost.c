/* cost.c - steps timed on the spot, and what training costs by them. */
#include "cost.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/local.h"
#include "encoder/shareable.h"
#include "model/torch.h"
#include "muon.h"

/* Not the wall's: a login node has other work. */
double orw_cpu_seconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return (double)now.tv_sec + 1e-9 * (double)now.tv_nsec + orw_torch_usage().seconds;
}

bool orw_cost_recall(orw_estimator *estimator, const char *name, orw_unit_cost *unit) {
    const char *text = estimator->timings ? orw_dictionary_get(estimator->timings, name) : NULL;
    return text && sscanf(text, "%lf %lf", &unit->seconds, &unit->bytes) == 2;
}

orw_status orw_cost_remember(orw_estimator *estimator, const char *name, orw_unit_cost unit) {
    if (!estimator->timings) ORW_CALL(orw_dictionary_create(&estimator->timings));
    return orw_dictionary_set(estimator->timings, name, "%g %g", unit.seconds, unit.bytes);
}

static orw_status time_calls(orw_timed_step step, void *context, orw_tape *tape, int count, double least,
                             double *each) {
    const double began = orw_cpu_seconds();
    int calls = 0;
    do {
        ORW_CALL(step(context, tape, count));
        calls++;
    } while (orw_cpu_seconds() - began < least);
    *each = (orw_cpu_seconds() - began) / calls;
    return ORW_OK;
}

/* The first call at a size touches fresh memory, and counts only where a second would take too long. A large network is
 * timed on as many samples as can be afforded, since it rounds its weights once for all of them. */
orw_status orw_cost_measure(orw_estimator *estimator, const char *name, orw_timed_step step, void *context, int most,
                            orw_unit_cost *unit) {
    const double shortest = 0.02, usual = 1.5, longest = 0.2; /* seconds */
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    const int few = most < 2 ? most : 2;
    double seconds = 0;
    if (orw_cost_recall(estimator, name, unit)) return ORW_OK;
    ORW_CALL(orw_tape_create(&tape));
    const double began = orw_cpu_seconds(), held = orw_torch_usage().bytes;
    ORW_CALL(time_calls(step, context, tape, few, 0, &seconds));
    const int count = (int)fmax(few, fmin(most, few * usual / seconds));
    if (count > few) ORW_CALL(time_calls(step, context, tape, count, 0, &seconds));
    if (seconds < (count > few ? longest : usual)) ORW_CALL(time_calls(step, context, tape, count, shortest, &seconds));
    estimator->timed += orw_cpu_seconds() - began;
    *unit = (orw_unit_cost){seconds / count, ((double)orw_tape_peak(tape) + orw_torch_usage().bytes - held) / count};
    return orw_cost_remember(estimator, name, *unit);
}

void orw_cost_hold(orw_estimator *estimator, double bytes) {
    const double mpi = 12 << 20; /* which is not started for a question */
    double pages = 0;
    FILE *about = fopen("/proc/self/statm", "r");
    if (about && fscanf(about, "%*f %lf", &pages) != 1) pages = 0;
    if (about) fclose(about);
    const double own = fmax(0, pages * (double)sysconf(_SC_PAGESIZE) - (double)orw_shareable_bytes(estimator->comm));
    estimator->cost->bytes = fmax(estimator->cost->bytes, own + mpi + orw_torch_usage().bytes + bytes);
}

/* ---------------------------------------------------------------- updates --------------------------------------- */

typedef struct stepping {
    const orw_network *network;
    orw_optimiser *optimiser;
    float *values, *gradient, *muon;
} stepping;

static orw_status take_step(void *context, orw_tape *tape, int count) {
    const stepping *self = context;
    (void)tape, (void)count;
    orw_moving_average(self->optimiser->size, 0.5, self->gradient, self->values);
    if (!self->muon) return orw_optimiser_step(self->optimiser, self->values, self->gradient);
    return orw_muon_step(self->optimiser, self->network, self->values, self->gradient, self->muon);
}

static orw_status time_step(orw_estimator *estimator, const orw_network *network, bool muon, orw_unit_cost *unit) {
    const size_t enough = 1 << 23; /* for AdamW, since no cache holds so many */
    const size_t all = orw_network_size(network), P = muon || all < enough ? all : enough;
    const char *name = ORW_FORMAT("optimiser %zu %d", all, muon);
    if (orw_cost_recall(estimator, name, unit)) return ORW_OK;
    ORW_LOCAL(orw_optimiser_destroy) orw_optimiser *optimiser = NULL;
    ORW_LOCAL(orw_free)
    float *values = calloc(P + 1, sizeof *values), *gradient = calloc(P + 1, sizeof *gradient), *room = NULL;
    if (!values || !gradient) return orw_error(ORW_ERR_SYSTEM, "no memory for a model of %zu parameters", P);
    ORW_CALL(orw_optimiser_create(P, &optimiser));
    if (muon) ORW_CALL(orw_muon_room(network, &room));
    for (size_t i = 0; i < P; i++) gradient[i] = (float)(i % 7) - 3;
    ORW_CALL(
        orw_cost_measure(estimator, name, take_step, &(stepping){network, optimiser, values, gradient, room}, 1, unit));
    if (P < all) unit->seconds *= (double)all / (double)P;
    return orw_cost_remember(estimator, name, *unit);
}

orw_status orw_cost_add_updates(const orw_place *place, const char *section, const orw_network *network, double updates,
                                orw_unit_cost gradient, int vectors, double other_bytes) {
    const orw_config *config = place->config;
    orw_estimator *estimator = place->estimator;
    const char *key = ORW_FORMAT("%s.optimiser", section);
    const double sums = floor(log2(orw_config_int(config, "parallel.shards"))) + 1; /* on one rank, which has most */
    orw_unit_cost adamw, step;
    ORW_CALL(time_step(estimator, network, false, &adamw));
    ORW_CALL(time_step(estimator, network,
                       orw_config_has(config, key) && strcmp(orw_config_raw(config, key), "muon") == 0, &step));
    /* The ranks divide AdamW's step but for the gradient's norm, and Muon's orthogonalisation by matrices. */
    const double norm_share = 0.25, copy = (double)(orw_network_size(network) * sizeof(float));
    const double shared = fmin(step.seconds, adamw.seconds) * (1 - norm_share) +
                          fmax(0, step.seconds - adamw.seconds) * (1 - orw_muon_largest_share(network));
    estimator->cost->divided += updates * (gradient.seconds + shared);
    estimator->cost->gradients += updates * gradient.seconds;
    estimator->cost->repeated += updates * (step.seconds - shared);
    estimator->cost->update = fmax(estimator->cost->update, gradient.seconds);
    estimator->cost->piece = fmax(estimator->cost->piece, step.seconds);
    /* The ranks of a node have at most both moments between them. Rank 0 gathers them for a checkpoint, which is
     * covered by the sums, of which several ranks have fewer. The process already holds one of the node's vectors. */
    estimator->cost->node_bytes = fmax(estimator->cost->node_bytes, (vectors + 3) * copy);
    orw_cost_hold(estimator, (sums - 1) * copy + gradient.bytes + other_bytes);
    return ORW_OK;
}

/* ---------------------------------------------------------------- training on data ------------------------------ */

typedef struct learning {
    const orw_fit *fit;
    float *gradient;
} learning;

static orw_status learn(void *context, orw_tape *tape, int count) {
    const learning *self = context;
    float report[ORW_REPORT_SLOTS] = {0};
    orw_tape_begin(tape, true);
    return orw_tape_backward(tape, self->fit->loss(self->fit->context, tape, self->gradient, 0, count, report), 1);
}

static orw_status time_gradient(orw_estimator *estimator, const orw_fit *fit, int shard, orw_unit_cost *unit) {
    ORW_LOCAL(orw_free) float *gradient = orw_network_values(fit->network);
    if (!gradient) return orw_error(ORW_ERR_SYSTEM, "no memory for a gradient");
    return orw_cost_measure(estimator, fit->place->directory, learn, &(learning){fit, gradient}, shard, unit);
}

/* A model that several groups of runs start from is trained once. */
orw_status orw_cost_add_fit(const orw_fit *fit) {
    const orw_config *config = fit->place->config;
    orw_estimator *estimator = fit->place->estimator;
    const int batch = orw_config_int(config, ORW_FORMAT("%s.batch", fit->section)),
              shard = batch / orw_config_int(config, "parallel.shards");
    orw_unit_cost unit;
    if (orw_cost_recall(estimator, fit->place->directory, &unit)) return ORW_OK;
    ORW_CALL(time_gradient(estimator, fit, shard, &unit));
    return orw_cost_add_updates(fit->place, fit->section, fit->network,
                                orw_config_int(config, ORW_FORMAT("%s.updates", fit->section)),
                                (orw_unit_cost){batch * unit.seconds, shard * unit.bytes}, 1, 0);
}
