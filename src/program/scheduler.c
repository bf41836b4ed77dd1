/* scheduler.c - --jobs N: reads an experiment's plan and divides the cores among its jobs. */
#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "driver.h"
#include "job_table.h"
#include "parallel/allocation.h"
#include "supervisor.h"

typedef struct scheduler {
    const orw_jobs *request;
    orw_supervisor *supervisor;
    orw_job_table table;
    int pending;      /* runs that are not complete */
    int fewest, most; /* of their useful ranks */
    bool serial;      /* there is no mpirun */
} scheduler;

static int min(int a, int b) {
    return a < b ? a : b;
}

static bool has_failed(const scheduler *self) {
    return orw_supervisor_status(self->supervisor) != 0;
}

static int available_ranks(scheduler *self, int useful) {
    const int ranks = self->serial ? 1 : min(useful, self->request->cores);
    if (ranks == 1 || orw_launcher_is_installed()) return ranks;
    orw_warn("mpirun: not found, so each run gets one core");
    self->serial = true;
    return 1;
}

static orw_launch launch_of(const scheduler *self, const char *options, int ranks) {
    return (orw_launch){self->request->command, options, ranks, .verbose = self->request->verbose};
}

static void run_alone(scheduler *self, const char *name, const char *options, int ranks, int output) {
    const orw_launch launch = launch_of(self, options, ranks);
    orw_supervisor_start(self->supervisor, name, &launch, output);
    while (orw_supervisor_running(self->supervisor)) orw_supervisor_poll(self->supervisor);
}

static void count_pending(scheduler *self) {
    self->pending = 0;
    self->fewest = self->request->cores;
    self->most = 1;
    for (int i = 1; i < self->table.count; i++) {
        const orw_job *job = &self->table.jobs[i];
        if (job->state == ORW_JOB_COMPLETE) continue;
        self->pending++;
        self->fewest = min(self->fewest, job->ranks);
        if (job->ranks > self->most) self->most = job->ranks;
    }
}

/* Another process plans, so that this one never holds data or models. */
static orw_status read_plan(scheduler *self) {
    FILE *file = fdopen(memfd_create("plan", MFD_CLOEXEC), "r");
    if (!file) return orw_error(ORW_ERR_SYSTEM, "no file for the plan: %s", strerror(errno));
    run_alone(self, "--plan", "--plan", 0, fileno(file));
    rewind(file);
    const orw_status status = has_failed(self) ? ORW_OK : orw_job_table_read(file, &self->table);
    fclose(file);
    count_pending(self);
    return status;
}

/* A run is most efficient on one rank. Those that would be left over at the end, beside idle cores, start first instead
 * and share all the cores. */
static int share_of_cores(const scheduler *self, int position) {
    const int cores = self->request->cores, remainder = self->pending % cores;
    if (position >= remainder || orw_allocation_spans_nodes()) return 1;
    return cores / remainder + (position < cores % remainder);
}

static void start_run(scheduler *self, const orw_job *job, int position) {
    const int ranks = available_ranks(self, min(job->ranks, share_of_cores(self, position)));
    orw_launch launch = launch_of(self, ORW_FORMAT("--shared %s", job->options), ranks);
    launch.concurrent = true;
    launch.slot = orw_supervisor_free_slot(self->supervisor);
    orw_supervisor_start(self->supervisor, job->name, &launch, STDOUT_FILENO);
}

static void run_concurrently(scheduler *self) {
    orw_supervisor *supervisor = self->supervisor;
    orw_progress progress;
    int next = 1, started = 0, done = 0;
    if (orw_allocation_spans_nodes()) orw_log("the runs share this node; orw submit spreads them over a cluster");
    orw_progress_begin(&progress, "runs", 0, self->pending);
    for (;;) {
        for (; next < self->table.count && orw_supervisor_free_slot(supervisor) >= 0; next++)
            if (self->table.jobs[next].state != ORW_JOB_COMPLETE) start_run(self, &self->table.jobs[next], started++);
        if (!orw_supervisor_running(supervisor)) break;
        orw_progress_update(&progress, done, "");
        for (int n = orw_supervisor_poll(supervisor); n > 0; n--) orw_log("%d of %d runs done", ++done, self->pending);
    }
    if (has_failed(self))
        orw_log("%d of %d runs are not complete", self->pending - done, self->pending);
    else
        orw_log("%s/%s: complete; the results are there", self->request->output, self->table.experiment);
}

/* Only a single mpirun spreads its ranks over the nodes of an allocation. */
static bool runs_concurrently(const scheduler *self) {
    return self->pending > 1 && (!orw_allocation_spans_nodes() || self->pending >= self->fewest);
}

static orw_status schedule(scheduler *self) {
    const int cores = self->request->cores;
    ORW_CALL(read_plan(self));
    if (has_failed(self)) return ORW_OK;
    const orw_job models = self->table.jobs[0];
    int ranks = models.state == ORW_JOB_COMPLETE ? 1 : models.ranks;
    /* Once the models are there, the plan knows the size of a sample, and may find a use for more ranks. */
    const bool plan_again = models.state != ORW_JOB_COMPLETE && self->fewest < cores && self->pending % cores != 0;
    /* Complete models get their job too: it checks all runs before any of them starts. */
    if (runs_concurrently(self) || plan_again) {
        run_alone(self, models.name, models.options, available_ranks(self, ranks), STDOUT_FILENO);
        ranks = 1;
    }
    if (plan_again) ORW_CALL(read_plan(self));
    if (has_failed(self)) return ORW_OK;
    if (runs_concurrently(self)) {
        run_concurrently(self);
        return ORW_OK;
    }
    if (self->most > ranks) ranks = self->most;
    if (self->pending && ranks < cores)
        orw_log("%s: a run can use %d of the %d cores; a larger finetune.batch or a smaller parallel.piece lets it use "
                "more",
                self->table.experiment, ranks, cores);
    run_alone(self, self->table.experiment, "", available_ranks(self, ranks), STDOUT_FILENO);
    return ORW_OK;
}

static orw_status run(scheduler *self) {
    const orw_jobs *request = self->request;
    const bool one_job = request->cores == 1 || orw_launcher_is_named();
    if (request->cores < 1) return orw_error(ORW_ERR_INPUT, "--jobs: found %d, expected 1 or more", request->cores);
    ORW_CALL(orw_task_check_single("--jobs"));
    ORW_CALL(orw_supervisor_create(one_job ? 1 : request->cores, &self->supervisor));
    if (!one_job) return schedule(self);
    run_alone(self, request->command[0], "", request->cores, STDOUT_FILENO);
    return ORW_OK;
}

int orw_jobs_run(const orw_jobs *request) {
    scheduler self = {.request = request};
    const orw_status status = run(&self);
    const int exit_status = status == ORW_OK ? orw_supervisor_status(self.supervisor) : orw_comm_end(NULL, status);
    orw_supervisor_destroy(&self.supervisor);
    orw_job_table_clear(&self.table);
    return exit_status;
}
