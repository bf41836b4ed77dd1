/* sample_draw.c - `orw sample` draws and decodes in pieces of a fixed size, on all cores. */
#include <math.h>
#include <string.h>

#include "base/local.h"
#include "model/torch.h"
#include "parallel/workers.h"
#include "sample.h"
#include "sampling/settings.h"

typedef struct pieces {
    const request *asked;
    const orw_field *field;
    const orw_solver *solver;
    const int *conditions;
    const orw_space *space;
    const float *x; /* [count, D], to be decoded */
    size_t D, size; /* numbers of a sample that is drawn, and of one of `out` */
    int each;
    float *out;
    int64_t evaluations;
    orw_tape *tape;
    orw_progress progress;
} pieces;

typedef struct piece {
    int64_t evaluations;
    float samples[]; /* [each, size] */
} piece;

static int count_in(const pieces *self, int item) {
    const int left = self->asked->count - item * self->each;
    return left < self->each ? left : self->each;
}

/* Samples of an adaptive solve share their steps, so its last piece is drawn whole and cut, and a sample does not
 * depend on how many are asked for. */
static orw_status draw(void *context, int item, void *result) {
    const pieces *self = context;
    const int first = item * self->each, kept = count_in(self, item);
    const int count = self->solver->kind == ORW_ADAPTIVE ? self->each : kept;
    const size_t width = (size_t)orw_network_condition_width(self->field->network);
    piece *drawn = result;
    for (int i = 0; i < count; i++) {
        orw_stream stream =
            orw_stream_open((uint64_t)self->asked->seed, ORW_PURPOSE_EVALUATE, 0, (uint32_t)(first + i));
        orw_stream_normals(&stream, drawn->samples + (size_t)i * self->D, self->D);
    }
    ORW_CALL(orw_solve(self->field, self->tape, self->solver, count, drawn->samples,
                       self->conditions ? self->conditions + (size_t)first * width : NULL, &drawn->evaluations));
    for (size_t k = 0; k < (size_t)kept * self->D; k++)
        if (!isfinite(drawn->samples[k]))
            return orw_error(ORW_ERR_NUMERIC, "%s: sample %zu is not finite: more --steps may help, or another model",
                             self->asked->model, (size_t)first + k / self->D);
    return ORW_OK;
}

static orw_status decode(void *context, int item, void *result) {
    const pieces *self = context;
    return self->space->kind->decode(self->space, self->tape, count_in(self, item),
                                     self->x + (size_t)(item * self->each) * self->D, ((piece *)result)->samples);
}

static orw_status keep(void *context, int item, const void *result) {
    pieces *self = context;
    const piece *made = result;
    const int first = item * self->each, count = count_in(self, item);
    memcpy(self->out + (size_t)first * self->size, made->samples, (size_t)count * self->size * sizeof *self->out);
    self->evaluations += made->evaluations;
    orw_progress_update(&self->progress, first + count, "");
    return ORW_OK;
}

static orw_status work(pieces *self, const orw_network *flow, const char *what,
                       orw_status (*make)(void *context, int item, void *result)) {
    const size_t widest = 1024; /* about how many times its samples a network holds in activations */
    const size_t bytes = (size_t)self->each * self->size * sizeof *self->out;
    const orw_items items = {
        (self->asked->count - 1) / self->each + 1, sizeof(piece) + bytes, widest * bytes, make, keep, self};
    ORW_CALL(orw_tape_create(&self->tape));
    orw_progress_begin(&self->progress, what, 0, self->asked->count);
    const orw_status status = orw_workers_run(orw_network_is_torch(flow) ? 1 : self->asked->jobs, &items);
    orw_progress_end(&self->progress);
    orw_tape_destroy(&self->tape);
    return status;
}

static int drawn_at_once(const orw_field *field, const orw_solver *solver, size_t D) {
    const int usual = orw_piece_size(&(orw_sampling_settings){0}, D);
    if (orw_network_is_torch(field->network)) return D >= 1 << 14 ? 4 : BATCH; /* for the memory of a GPU */
    return solver->kind == ORW_ADAPTIVE || usual > BATCH ? BATCH : usual;
}

orw_status orw_sample_draw(const request *asked, const orw_field *field, const orw_solver *solver,
                           const int *conditions, size_t D, float *x, int64_t *evaluations) {
    pieces self = {asked,   field, solver, conditions, .D = D, .size = D, .each = drawn_at_once(field, solver, D),
                   .out = x};
    ORW_CALL(work(&self, field->network, "sample", draw));
    *evaluations = self.evaluations;
    return ORW_OK;
}

orw_status orw_sample_decode(const request *asked, const orw_space *space, size_t D, const float *x, float *samples) {
    pieces self = {asked,
                   .space = space,
                   .x = x,
                   .D = D,
                   .size = orw_shape_size(space->kind->shape(space)),
                   .each = space->kind->decodes_locally ? 1 : BATCH, /* a large decoder takes seconds for an image */
                   .out = samples};
    return work(&self, space->flow, "decode", decode);
}
