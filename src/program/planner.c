/* planner.c - fills the table of jobs. The configuration gives its rows. Only the driver knows data and models, so
 * states and costs come from a pass through it in ORW_MODE_INSPECT or ORW_MODE_ESTIMATE. */
#include <fcntl.h>
#include <malloc.h>
#include <stdlib.h>
#include <unistd.h>

#include "frame.h"
#include "sampling/settings.h"

/* ---------------------------------------------------------------- rows ------------------------------------------ */

typedef struct planning {
    const orw_program *program;
    orw_job_table *table;
} planning;

static orw_status add_job(orw_job_table *table, const char *name, const orw_config *config, orw_job **job) {
    ORW_CALL(orw_job_table_add(table, job));
    snprintf((*job)->name, sizeof(*job)->name, "%s", name);
    (*job)->shards = orw_config_int(config, "parallel.shards");
    (*job)->ranks = orw_useful_ranks(config, 0);
    return ORW_OK;
}

/* A finished run counts as stale until the driver has found its identity to be the one that is asked for. */
static orw_status add_run(void *context, const orw_member *run) {
    const planning *self = context;
    orw_job *job = NULL;
    orw_downloads_add(run->variant.config, &self->table->jobs[0]);
    if (!orw_program_stage(self->program, "finetune")) return ORW_OK;
    ORW_CALL(add_job(self->table, run->path, run->variant.config, &job));
    snprintf(job->folder, sizeof job->folder, "%s", run->variant.name);
    snprintf(job->reference, sizeof job->reference, "%s", REFERENCE_OF(self->program, run->variant.config));
    snprintf(job->keys, sizeof job->keys, "%s", run->keys);
    orw_append(job->options, sizeof job->options, "--run %s", run->path);
    orw_downloads_add(run->variant.config, job);
    if (orw_run_has(self->program, job->folder, "policy.h5")) job->state = ORW_JOB_STALE;
    if (orw_run_is_interrupted(self->program, job->folder)) job->state = ORW_JOB_INTERRUPTED;
    return ORW_OK;
}

/* The keys that only say which runs there are do not count, so that a sweep can grow. */
static uint64_t digest_settings(const orw_config *config) {
    const orw_option *option;
    uint64_t digest = 0;
    for (int i = 0; (option = orw_config_option_at(config, i)); i++) {
        const char *value = orw_config_raw(config, option->key);
        if (!begins_with(option->key, "run.")) digest = orw_digest(value, strlen(value) + 1, digest);
    }
    return digest;
}

static orw_status add_jobs(const orw_program *program, orw_job_table *table) {
    orw_job *first = NULL;
    snprintf(table->experiment, sizeof table->experiment, "%s", orw_own_name(program));
    table->driver = program->name;
    table->settings = digest_settings(program->config);
    ORW_CALL(add_job(table, orw_has_groups(program->config) ? "models" : "all", program->config, &first));
    if (orw_has_groups(program->config))
        snprintf(first->options, sizeof first->options, "--stage %s",
                 orw_program_stage(program, "rewards") ? "rewards" : program->stage);
    ORW_CALL(orw_groups_chosen(program->config, add_run, &(planning){program, table}));
    if (table->count == 1) orw_downloads_add(program->config, &table->jobs[0]);
    return ORW_OK;
}

/* ---------------------------------------------------------------- passes through the driver --------------------- */

/* What a driver prints would end up in the table. Returns the descriptor to restore, or -1. */
static int mute_stdout(void) {
    fflush(stdout);
    const int saved = dup(STDOUT_FILENO), null = saved < 0 ? -1 : open("/dev/null", O_WRONLY);
    if (null >= 0) dup2(null, STDOUT_FILENO), close(null);
    return saved;
}

static void restore_stdout(int saved) {
    fflush(stdout);
    if (saved >= 0) dup2(saved, STDOUT_FILENO), close(saved);
}

/* A pass has its own communicator, which takes the weights that were loaded through it along when it ends. */
static orw_status dry_run(orw_program *program, orw_program_body body, orw_mode mode, orw_job_table *table) {
    orw_comm *outer = program->comm, *own = NULL;
    ORW_CALL(orw_comm_alone(&own));
    const int saved = mute_stdout();
    program->mode = mode;
    program->comm = own;
    program->table = table;
    const orw_status status = orw_selection_work(program, body);
    program->table = NULL;
    program->comm = outer;
    restore_stdout(saved);
    orw_comm_end(&own, ORW_OK);
    return status;
}

static orw_status inspect(orw_program *program, orw_program_body body, orw_job_table *table) {
    table->jobs[0].state = ORW_JOB_COMPLETE; /* until the driver misses something outside a run */
    const orw_status status = dry_run(program, body, ORW_MODE_INSPECT, table);
    if (status != ORW_OK) table->jobs[0].state = ORW_JOB_MISSING;
    return status;
}

static orw_status estimate(orw_program *program, orw_program_body body, orw_job_table *table) {
    orw_estimator estimator = {.comm = program->comm, .cost = &table->jobs[0].cost, .started = orw_cpu_seconds()};
#ifdef __GLIBC__
    malloc_trim(0); /* what an earlier pass has freed would count as resident memory */
#endif
    program->estimator = &estimator;
    table->jobs[0].estimated = true;
    const orw_status status = dry_run(program, body, ORW_MODE_ESTIMATE, table);
    program->estimator = NULL;
    for (int i = 0; i < table->count; i++) {
        table->jobs[i].cost.repeated += estimator.loading;
        table->jobs[i].estimated &= status == ORW_OK;
    }
    table->jobs[0].cost.node_bytes += estimator.shared_bytes;
    orw_dictionary_destroy(&estimator.timings);
    return status;
}

/* ---------------------------------------------------------------- what is printed ------------------------------- */

static int count_in_state(const orw_job_table *table, orw_job_state state) {
    int count = 0;
    for (int i = 0; i < table->count; i++) count += table->jobs[i].state == state;
    return count;
}

/* Without a folder or a cost, no pass through the driver would notice a misspelt reward. */
static orw_status check_reward_names(void *unused, const orw_member *run) {
    (void)unused;
    return orw_rewards_check_names(run->variant.config);
}

/* The table is of use without downloads and without an estimate, so neither is an error. */
orw_status orw_print_plan(orw_program *program, orw_program_body body, const char *path, bool with_cost) {
    ORW_LOCAL(orw_job_table_clear) orw_job_table table = {0};
    ORW_CALL(add_jobs(program, &table));
    if (orw_program_wants_rewards(program)) ORW_CALL(orw_groups_chosen(program->config, check_reward_names, NULL));
    orw_status status = with_cost || orw_file_exists(program->output) ? inspect(program, body, &table) : ORW_OK;
    if (status != ORW_ERR_INPUT || !*table.jobs[0].missing) ORW_CALL(status);
    if (table.jobs[0].state == ORW_JOB_COMPLETE && orw_own_tables_changed(program, path))
        table.jobs[0].state = ORW_JOB_STALE; /* that job copies them */
    if (status == ORW_OK && with_cost && orw_has_groups(program->config) &&
        count_in_state(&table, ORW_JOB_COMPLETE) < table.count)
        status = estimate(program, body, &table);
    if (status == ORW_STOPPED) return status;
    if (status != ORW_OK) orw_warn("the plan lacks %s: %s", with_cost ? "costs" : "states", orw_error_text());
    orw_job_table_print(&table, with_cost);
    return ORW_OK;
}

orw_status orw_print_list(orw_program *program, orw_program_body body) {
    ORW_LOCAL(orw_job_table_clear) orw_job_table table = {0};
    ORW_CALL(add_jobs(program, &table));
    if (count_in_state(&table, ORW_JOB_STALE)) ORW_CALL(inspect(program, body, &table));
    orw_job_table_print_list(&table);
    return ORW_OK;
}

orw_status orw_print_cost(orw_program *program, orw_program_body body) {
    ORW_LOCAL(orw_job_table_clear) orw_job_table table = {0};
    if (!orw_has_groups(program->config))
        return orw_error(ORW_ERR_INPUT, "--cost: %s has no groups of runs; experiments/profiles.tsv has its cost",
                         program->name);
    ORW_CALL(add_jobs(program, &table));
    ORW_CALL(estimate(program, body, &table));
    orw_job_table_print_cost(&table);
    return ORW_OK;
}

static orw_status print_options(void *unused, const orw_member *run) {
    (void)unused;
    printf("--run %s\n", run->path);
    return ORW_OK;
}

orw_status orw_print_runs(const orw_config *config) {
    return orw_groups_chosen(config, print_options, NULL);
}
