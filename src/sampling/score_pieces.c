/* score_pieces.c - who scores which samples. A reward gets pieces by the static schedule, or pieces of reward.piece
 * samples on whichever rank is free. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "parallel/allocation.h"
#include "samples.h"

/* The scoring of a batch by those of its rewards that take pieces of one size. */
typedef struct scoring {
    const orw_sample_set *set;
    int asked; /* orw_reward_piece of these rewards */
    int piece; /* most samples in a call */
    orw_schedule schedule;
    size_t D;       /* of an image */
    const float *x; /* the images that are here, */
    int start;      /* from this one on */
    double *one;    /* of one call: scores, */
    float *copies;  /* and under several prompts its sample so many times */
    int sent;       /* samples that this rank has given to the rewards */
} scoring;

static int piece_of(const orw_finetune_setup *setup, int part) {
    return orw_reward_piece(setup->rewards->part[part].reward, setup->place->config);
}

static orw_scored samples_of(const scoring *self, int first, int count) {
    const orw_conditions *each = &self->set->setup->conditions;
    const int prompts = self->set->prompts;
    const size_t D = self->D;
    const float *x = self->x + (size_t)(first - self->start) * D;
    for (int g = 0; g < prompts; g++) memcpy(self->copies + (size_t)g * D, x, D * sizeof *x);
    if (prompts) return (orw_scored){prompts, (int64_t)first * prompts, self->copies, each->values};
    return (orw_scored){count, first, x, orw_sample_conditions(self->set, first)};
}

/* Into self->one. */
static orw_status call_reward(const scoring *self, int part, const orw_scored *samples) {
    return orw_reward_score(self->set->setup->rewards->part[part].reward, self->set->tape, samples, self->one);
}

static orw_status score_piece(void *context, int first, int count) {
    scoring *self = context;
    const orw_sample_set *set = self->set;
    const orw_scored samples = samples_of(self, first, count);
    const int parts = set->batch->parts;
    self->sent += count;
    for (int p = 0; p < parts; p++) {
        if (piece_of(set->setup, p) != self->asked) continue;
        ORW_CALL(call_reward(self, p, &samples));
        for (int i = 0; i < samples.count; i++) orw_sample_scores(set)[(samples.first + i) * parts + p] = self->one[i];
    }
    return ORW_OK;
}

/* ---------------------------------------------------------------- scoring twice --------------------------------- */

/* Simulators that run at the same time may overwrite each other's files. So once in a run, a few pieces are scored
 * again while the other ranks wait. The second scores are only compared. */

static bool is_users(const orw_sample_set *set, int part) {
    return set->setup->rewards->part[part].reward->argument != NULL;
}

/* Rank 0 decides. A batch that was resumed will not do: its unscored samples may have become zeros. Collective. */
static orw_status is_check_due(const orw_sample_set *set, bool *due) {
    orw_runner *runner = set->runner;
    *due = false;
    for (int p = 0; p < set->batch->parts && !runner->rewards_checked; p++) *due = *due || is_users(set, p);
    if (!*due) return ORW_OK;
    *due = (orw_comm_size(runner->comm) > 1 || orw_task_has_other_runs()) && orw_samples_done(set, ORW_ROW_SCORED) == 0;
    ORW_CALL(orw_comm_broadcast(runner->comm, due, sizeof *due));
    runner->rewards_checked = *due;
    return ORW_OK;
}

/* Enough for 4 to 32 samples, and within that for 2 % of a rank's work in a run. At least two, since of two processes
 * that write one file the later gets the right score. */
static int pieces_to_check(const scoring *self) {
    const double all = self->set->settings->run_samples;
    const double samples = fmin(fmax(0.02 * all / orw_comm_size(self->set->runner->comm), 4), ORW_MOST_RECHECKED);
    return (int)fmax(ceil(samples / self->piece), 2);
}

/* Rounding may differ between calls, as on a GPU. The batch's range is no scale for that: one penalty of -1e9 would
 * hide every difference. */
static bool scores_agree(double one, double other) {
    if (!isfinite(one) || !isfinite(other)) return !isfinite(one) && !isfinite(other);
    return fabs(one - other) <= 1e-4 * fmax(fabs(one), fabs(other));
}

static void warn_of_difference(const scoring *self, int part, int64_t sample, double first, double second) {
    const orw_reward *reward = self->set->setup->rewards->part[part].reward;
    orw_warn("%s: the reward %s is not repeatable: sample %lld scored %g beside other processes, then %g. Unless it is "
             "random, samples may be getting each other's scores through files in the shared working directory; "
             "expected its files in %s",
             self->set->runner->stage, reward->label, (long long)sample, first, second,
             strcmp(reward->name, "plugin") == 0 ? "a folder for each process" : "the folder $ORW_SCRATCH");
}

/* Takes pieces that were scored at the same time, from the end of the batch, when every rank's program had started. */
static orw_status check_part(const scoring *self, int part) {
    const orw_batch *batch = self->set->batch;
    const int shard = batch->plan.per_shard, cuts = (shard - 1) / self->piece + 1;
    const int pieces = (orw_decodes_locally(self->set->setup) ? batch->local : batch->plan.batch) / shard * cuts;
    const int count = (int)fmin(pieces_to_check(self), pieces);
    const int stride = self->schedule == ORW_SCHEDULE_DYNAMIC ? 1 : pieces / count;
    for (int k = 0; k < count && !orw_signals_asked(); k++) {
        const int piece = pieces - 1 - k * stride, within = piece % cuts * self->piece;
        const int size = shard - within < self->piece ? shard - within : self->piece;
        const orw_scored samples = samples_of(self, self->start + piece / cuts * shard + within, size);
        ORW_CALL(call_reward(self, part, &samples));
        for (int i = 0; i < samples.count; i++) {
            const double first = orw_sample_scores(self->set)[(samples.first + i) * batch->parts + part];
            if (scores_agree(first, self->one[i])) continue;
            warn_of_difference(self, part, samples.first + i, first, self->one[i]);
            return ORW_OK;
        }
    }
    return ORW_OK;
}

static orw_status check_parts(void *context, int unused) {
    const scoring *self = context;
    (void)unused;
    for (int p = 0; p < self->set->batch->parts; p++)
        if (is_users(self->set, p) && piece_of(self->set->setup, p) == self->asked) ORW_CALL(check_part(self, p));
    return ORW_OK;
}

/* ---------------------------------------------------------------- a batch --------------------------------------- */

/* Collective. Later parts get samples that the first has scored already. */
static orw_status run_scoring(scoring *self, int first, int piece) {
    const orw_sample_set *set = self->set;
    const int left = set->batch->plan.batch - orw_samples_done(set, ORW_ROW_SCORED + first);
    const orw_status status =
        orw_runner_run(set->runner, &(orw_task){.name = "scoring",
                                                .plan = &set->batch->plan,
                                                .piece = piece,
                                                .schedule = self->schedule,
                                                .done = orw_result_row(set, ORW_ROW_SCORED + first),
                                                .work = score_piece,
                                                .context = self});
    if (status == ORW_OK || status == ORW_STOPPED || first > 0) return status;
    if (orw_comm_size(set->runner->comm) > 1)
        ORW_MPI(MPI_Allreduce(MPI_IN_PLACE, &self->sent, 1, MPI_INT, MPI_SUM, orw_comm_mpi(set->runner->comm)));
    set->runner->unsent = left - self->sent;
    return status;
}

/* Part `first`, and the later ones that ask for the same pieces. */
static orw_status score_parts(const orw_sample_set *set, int first, bool check) {
    const orw_finetune_setup *setup = set->setup;
    const orw_comm *comm = setup->place->comm;
    const orw_batch *batch = set->batch;
    scoring self = {.set = set, .asked = piece_of(setup, first), .D = orw_image_size(setup)};
    const int wanted = set->prompts ? 1 : self.asked > 0 ? self.asked : orw_piece_size(set->settings, self.D);
    self.piece = wanted < batch->plan.per_shard ? wanted : batch->plan.per_shard;
    if (orw_decodes_locally(setup))
        self.schedule = ORW_SCHEDULE_OWNER;
    else if (self.asked > 0 && orw_comm_size(comm) > 1)
        self.schedule = ORW_SCHEDULE_DYNAMIC;
    const size_t most = (size_t)(set->prompts ? set->prompts : self.piece);
    ORW_LOCAL(orw_free) double *one = self.one = malloc(most * sizeof *one);
    ORW_LOCAL(orw_free) float *copies = self.copies = malloc(((size_t)set->prompts * self.D + 1) * sizeof *copies);
    /* cppcheck-suppress memleak ; ORW_LOCAL frees it */
    ORW_CALL(orw_comm_agree(
        comm, one && copies ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory to score %d samples", batch->plan.batch)));
    self.x = orw_decodes_locally(setup) ? set->images : orw_pool_rows(set->decoded ? set->decoded : set->x1);
    self.start = orw_decodes_locally(setup) ? batch->start : 0;
    ORW_CALL(run_scoring(&self, first, wanted));
    if (!check) return ORW_OK;
    ORW_CALL(orw_merge_scores(set));
    return orw_deal(comm, 1, check_parts, &self); /* rank 0 works and the others sleep */
}

orw_status orw_score_pieces(const orw_sample_set *set, double *part) {
    const orw_batch *batch = set->batch;
    const size_t count = orw_sample_score_count(set);
    bool check;
    ORW_CALL(is_check_due(set, &check));
    for (int p = 0; p < batch->parts; p++) {
        int first = 0;
        while (piece_of(set->setup, first) != piece_of(set->setup, p)) first++;
        if (first == p) ORW_CALL(score_parts(set, p, check));
    }
    ORW_CALL(orw_merge_scores(set));
    memcpy(part, orw_sample_scores(set), count * sizeof *part);
    return ORW_OK;
}
