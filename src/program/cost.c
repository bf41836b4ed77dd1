/* cost.c - --cost: a row for each job that jobs/submit.sh would submit. */
#include "frame.h"
#include "orw/private/pool.h"

/* Every job reads data and models before it begins. Taken when the driver has come to its first run. */
static double start_up, shareable;

static void print_row(const char *job, const orw_cost *cost) {
    printf("%s\t%.4g\t%.4g\t%.3g\t%.3g\t%.0f\t%.0f\t%.0f\n", job, cost->divided, cost->repeated + start_up, cost->piece,
           cost->update, cost->bytes / (1 << 20), cost->uncounted, (cost->node_bytes + shareable) / (1 << 20));
}

orw_status orw_cost_of_run(const orw_member *run, orw_variant_body body, void *context) {
    orw_cost cost = {0}, *models = orw_costing;
    if (start_up == 0) start_up = orw_cpu_seconds() - orw_cost_spent();
    shareable = (double)orw_shareable_bytes;
    orw_costing = &cost;
    const orw_status status = body(context, &run->variant);
    orw_costing = models;
    if (status == ORW_OK) print_row(run->path, &cost);
    return status;
}

orw_status orw_cost_print(orw_program *program, orw_program_body body,
                          orw_status (*work)(orw_program *, orw_program_body)) {
    orw_cost models = {0};
    if (!orw_config_has(program->config, "sweep.seeds"))
        return orw_error(ORW_ERR_INPUT, "--cost: %s has no groups of runs; experiments/profiles.tsv has its cost",
                         program->name);
    orw_log_set(ORW_QUIET);
    printf("# "
           "job\tcore_seconds\tseconds_on_each_rank\tlongest_piece\tlongest_update\tMiB_per_rank\tscores_not_"
           "counted\tMiB_per_node\n");
    orw_costing = &models;
    const orw_status status = work(program, body);
    orw_costing = NULL;
    orw_cost_forget();
    if (status == ORW_OK) print_row("models", &models);
    return status;
}
