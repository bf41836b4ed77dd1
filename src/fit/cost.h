/* cost.h - what a job will cost (--cost): each kind of step is timed on a few samples, and multiplied by its count. */
#ifndef ORW_FIT_COST_H
#define ORW_FIT_COST_H

#include "fit.h"

typedef struct orw_cost {
    double divided, repeated; /* seconds of a core: of work that the ranks divide; that each of them does */
    double gradients;         /* the part of `divided` that no more ranks than shards can divide */
    double piece, update;     /* the longest of each, between which a signal is heeded; ranks divide an update */
    double bytes, node_bytes; /* of a rank; of a node, beside those */
    double uncounted;         /* samples that the user's own programs score */
} orw_cost;

/* In ORW_MODE_ESTIMATE, training and evaluation add their cost to the estimator of their place. */
typedef struct orw_estimator {
    const orw_comm *comm;
    orw_cost *cost;          /* of the current job */
    orw_dictionary *timings; /* by the step's name; made on first use, destroyed by the estimator's owner */
    double started, timed;   /* CPU seconds: at the beginning; spent in orw_cost_measure */
    double loading;          /* CPU seconds in which every job reads data and models */
    double shared_bytes;     /* of the weights that the ranks of a node share */
} orw_estimator;

/* A step on `count` samples. */
typedef orw_status (*orw_timed_step)(void *context, orw_tape *tape, int count);
typedef struct orw_unit_cost {
    double seconds, bytes; /* per sample; bytes of the tape */
} orw_unit_cost;
/* On `most` samples, or on fewer where they take long. What has one `name` is timed once. */
orw_status orw_cost_measure(orw_estimator *estimator, const char *name, orw_timed_step step, void *context, int most,
                            orw_unit_cost *unit);
bool orw_cost_recall(orw_estimator *estimator, const char *name, orw_unit_cost *unit);
orw_status orw_cost_remember(orw_estimator *estimator, const char *name, orw_unit_cost unit);
double orw_cpu_seconds(void);

/* Adds so many updates by the optimiser of `section`, each with a gradient that costs `gradient` in all, of which one
 * shard's tape is held. `vectors`: copies of the weights on a node, beside the one that the process has now. */
orw_status orw_cost_add_updates(const orw_place *place, const char *section, const orw_network *network, double updates,
                                orw_unit_cost gradient, int vectors, double other_bytes);
void orw_cost_hold(orw_estimator *estimator, double bytes); /* so many at once, beside what the process has now */
/* The training of a model, whose field has its initial values. */
orw_status orw_cost_add_fit(const orw_fit *fit);

#endif
