/* runner.c - long work in pieces. Under a static schedule, ranks take equal steps and meet after each. Under a dynamic
 * one a meeting would make all wait for the slowest, so they meet only for a signal or a checkpoint. */
#include "runner.h"

#include <math.h>

#include "parallel/schedule.h"

enum { RARELY = 20 }; /* dynamically scheduled pieces between two checkpoints, at least */

orw_runner orw_runner_of(const orw_place *place, const orw_sampling_settings *settings) {
    return (orw_runner){.comm = place->comm,
                        .settings = settings,
                        .name = place->directory ? orw_place_name(place) : NULL,
                        .saved = orw_seconds()};
}

void orw_runner_begin(orw_runner *runner, const char *stage, int64_t round) {
    snprintf(runner->stage, sizeof runner->stage, "%s %lld", stage, (long long)round);
    runner->reported = orw_seconds();
}

void orw_runner_report_progress(orw_runner *runner, const char *name, double began, int first, int done, int total) {
    char what[320];
    if (!runner->name) return;
    snprintf(what, sizeof what, "%s: %s, %s", runner->name, runner->stage, name);
    orw_progress progress = {.what = what, .first = first, .total = total, .started = began, .last = runner->reported};
    orw_progress_update(&progress, done, "");
    runner->reported = progress.last;
}

/* What the ranks tell each other, summed. */
enum { FAILED, ASKED, DUE, WORKED, LEFT, NEWS };

static orw_status meet(orw_runner *runner, orw_status mine, int news[NEWS]) {
    news[FAILED] = mine != ORW_OK;
    news[ASKED] = orw_signals_asked();
    news[DUE] = orw_seconds() - runner->saved >= runner->settings->checkpoint_seconds;
    if (orw_comm_size(runner->comm) > 1)
        ORW_MPI(MPI_Allreduce(MPI_IN_PLACE, news, NEWS, MPI_INT, MPI_SUM, orw_comm_mpi(runner->comm)));
    if (news[FAILED]) return orw_comm_agree(runner->comm, mine);
    if (!runner->save || !news[WORKED] || !(news[ASKED] || news[DUE])) return ORW_OK;
    ORW_CALL(runner->save(runner->context, news[ASKED] > 0));
    runner->saved = orw_seconds();
    return ORW_OK;
}

orw_status orw_runner_pause(orw_runner *runner) {
    return meet(runner, ORW_OK, (int[NEWS]){[WORKED] = 1});
}

/* A task under way. */
typedef struct walk {
    orw_runner *runner;
    const orw_task *task;
    int worked;
    int before;            /* samples that were done at the start; -1: not known yet */
    double began, longest; /* longest: of this rank's dynamically scheduled pieces */
} walk;

static int first_of(const walk *self, int piece) {
    return orw_piece_start(self->task->plan, self->task->piece, piece);
}

static int count_of(const walk *self, int piece) {
    return first_of(self, piece + 1) - first_of(self, piece);
}

static bool is_done(const walk *self, int piece) {
    return self->task->done[first_of(self, piece)] != 0;
}

static orw_status work_on(walk *self, int piece) {
    const int first = first_of(self, piece), count = count_of(self, piece);
    ORW_CALL(self->task->work(self->task->context, first, count));
    for (int i = first; i < first + count; i++) self->task->done[i] = 1;
    self->worked += count;
    return ORW_OK;
}

static int samples_left(const walk *self, int first, int last) {
    int left = 0;
    for (int piece = first; piece < last; piece++) left += is_done(self, piece) ? 0 : count_of(self, piece);
    return left;
}

static int first_piece(const walk *self, int rank) {
    const orw_task *task = self->task;
    int ranks = orw_comm_size(self->runner->comm);
    if (task->schedule == ORW_SCHEDULE_OWNER && ranks > task->plan->shards) ranks = task->plan->shards;
    return orw_first_piece(task->plan, task->piece, ranks, rank < ranks ? rank : ranks);
}

/* Shards that are smaller than a piece are taken several to a step. */
static orw_status run_static(walk *self) {
    const orw_task *task = self->task;
    const int rank = orw_comm_rank(self->runner->comm), last = first_piece(self, rank + 1), total = task->plan->batch;
    int next = first_piece(self, rank), left = samples_left(self, next, last);
    for (;;) {
        orw_status status = ORW_OK;
        for (self->worked = 0; next < last && self->worked < task->piece && status == ORW_OK; next++)
            if (!is_done(self, next)) status = work_on(self, next);
        left -= self->worked;
        int news[NEWS] = {[WORKED] = self->worked, [LEFT] = left};
        ORW_CALL(meet(self->runner, status, news));
        if (news[LEFT] == 0) return ORW_OK;
        if (self->before < 0) self->before = total - news[LEFT] - news[WORKED];
        orw_runner_report_progress(self->runner, task->name, self->began, self->before, total - news[LEFT], total);
    }
}

/* ORW_STOPPED calls the ranks to a meeting. */
static orw_status work_on_next(void *context, int piece) {
    walk *self = context;
    orw_runner *runner = self->runner;
    if (is_done(self, piece)) return ORW_OK;
    const double began = orw_seconds();
    ORW_CALL(work_on(self, piece));
    const double now = orw_seconds();
    self->longest = fmax(self->longest, now - began);
    orw_runner_report_progress(runner, self->task->name, self->began, self->before, first_of(self, piece + 1),
                               self->task->plan->batch);
    const bool due = now - runner->saved >= fmax(runner->settings->checkpoint_seconds, RARELY * self->longest);
    return runner->save && (due || orw_signals_asked()) ? ORW_STOPPED : ORW_OK;
}

static orw_status run_dynamic(walk *self) {
    const orw_task *task = self->task;
    const orw_comm *comm = self->runner->comm;
    const int pieces = orw_piece_count(task->plan, task->piece);
    self->before = task->plan->batch - samples_left(self, 0, pieces);
    for (;;) {
        const orw_status status = orw_deal(comm, pieces, work_on_next, self);
        if (status != ORW_STOPPED) return status;
        ORW_CALL(orw_merge(comm, (size_t)task->plan->batch, task->done));
        ORW_CALL(orw_runner_pause(self->runner));
    }
}

orw_status orw_runner_run(orw_runner *runner, const orw_task *task) {
    walk self = {.runner = runner, .task = task, .before = -1, .began = orw_seconds()};
    return task->schedule == ORW_SCHEDULE_DYNAMIC ? run_dynamic(&self) : run_static(&self);
}
