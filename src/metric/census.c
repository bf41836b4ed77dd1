/* census.c - what the experiment's judge, a classifier that is never a reward, makes of the samples. */
#include <stdlib.h>
#include <string.h>

#include "judged.h"

const orw_option orw_census_options[] = {{.key = NULL}};

#define CENSUS(_)                                                                                                      \
    _(census_entropy, "nat", "entropy of the classes that the judge sees, Miller-Madow corrected", found.entropy)      \
    _(census_classes, "", "exp(census_entropy)", found.effective)                                                      \
    _(census_confidence, "", "mean of the judge's largest probability", found.confidence)
static const orw_column columns[] = {CENSUS(ORW_COLUMN){.name = NULL}};

orw_status orw_batch_look(const orw_comm *comm, orw_tape *tape, const orw_batch *batch, int width, orw_shard_look look,
                          const void *context, float **rows) {
    ORW_LOCAL(orw_free) float *local = malloc(((size_t)batch->local * (size_t)width + 1) * sizeof *local);
    *rows = malloc((size_t)batch->plan.batch * (size_t)width * sizeof **rows);
    orw_status status =
        local && *rows ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to judge %d samples", batch->plan.batch);
    for (int i = 0; i < batch->local && status == ORW_OK; i += batch->plan.per_shard)
        status = look(context, tape, batch, i, batch->plan.per_shard, local + (size_t)i * (size_t)width);
    ORW_CALL(orw_comm_agree(comm, status));
    return orw_gather(comm, &batch->plan, width, local, *rows);
}

orw_status orw_judged_classes(const void *judge, orw_tape *tape, const orw_batch *batch, int first, int count,
                              float *out) {
    const orw_model *model = judge;
    return orw_classify(model->network, model->values, tape, count, batch->x1 + (size_t)first * batch->D, out);
}

void orw_judged_close(orw_metric *self) {
    orw_gaussian_destroy(self->state);
    free(self->state);
}

orw_status orw_census_of_batch(const orw_model *judge, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                               orw_class_census *census) {
    ORW_LOCAL(orw_free) float *p = NULL;
    const int classes = orw_network_outputs(judge->network);
    ORW_CALL(orw_batch_look(comm, tape, batch, classes, orw_judged_classes, judge, &p));
    if (orw_class_census_take(p, orw_batch_keep_present(batch, (size_t)classes, p), classes, census)) return ORW_OK;
    return orw_error(ORW_ERR_SYSTEM, "no memory for a census of %d classes", classes);
}

static orw_status measure(const orw_metric *self, const orw_comm *comm, orw_tape *tape, const orw_batch *batch,
                          const float *all, double *row) {
    orw_class_census found;
    (void)all;
    ORW_CALL(orw_census_of_batch(self->offer.judge, comm, tape, batch, &found));
    const double values[] = {CENSUS(ORW_VALUE)};
    memcpy(row, values, sizeof values);
    return ORW_OK;
}

const orw_metric orw_metric_census = {.name = "census",
                                      .help = "classes that the judge sees: how many, and with what confidence",
                                      .columns = columns,
                                      .needs_judge = true,
                                      .measure = measure};
