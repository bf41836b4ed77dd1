/* distil.c - the samples on which a blended pair is compared, and the one network that takes its place. */
#include "distil.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "flow/flow.h"
#include "flow/model_solver.h"
#include "model/blend.h"
#include "parallel/workers.h"
#include "store/store.h"

/* Rough samples suffice, since they only say where the two networks are compared. */
enum { DRAWN = 24, PIECE = 4, STEPS = 6, MOST = 192 };

typedef struct paths {
    orw_field policy;
    int height, width, channels, classes;
    size_t D;
    orw_tape *tape;
    int count, labels[MOST];
    float *x; /* [MOST, D] */
} paths;

static void clear_paths(paths *self) {
    orw_tape_destroy(&self->tape);
    free(self->x);
}

static orw_status solve_piece(void *context, int piece, void *x) {
    const paths *self = context;
    orw_solver solver = orw_solver_default(self->policy.network);
    orw_stream stream = orw_stream_open(0, ORW_PURPOSE_DRAW, 0, (uint32_t)piece);
    solver.steps = STEPS;
    orw_stream_normals(&stream, x, PIECE * self->D);
    return orw_solve(&self->policy, self->tape, &solver, PIECE, x, self->classes ? self->labels + piece * PIECE : NULL,
                     NULL);
}

static orw_status keep_piece(void *context, int piece, const void *x) {
    const paths *self = context;
    memcpy(self->x + (size_t)piece * PIECE * self->D, x, PIECE * self->D * sizeof *self->x);
    return ORW_OK;
}

static orw_status draw(paths *self, int jobs) {
    const size_t bytes = PIECE * self->D * sizeof *self->x;
    for (self->count = 0; self->count < DRAWN; self->count++)
        self->labels[self->count] = (int)((int64_t)self->count * self->classes / DRAWN);
    ORW_CALL(orw_tape_create(&self->tape));
    return orw_workers_run(jobs, &(orw_items){DRAWN / PIECE, bytes, 1024 * bytes, solve_piece, keep_piece, self});
}

/* Samples that had no reward in their run are grey, and are left out. */
static orw_status read_samples(paths *self, const char *path) {
    ORW_LOCAL(orw_samples_free) orw_samples found = {0};
    ORW_CALL(orw_samples_read(path, &found));
    if (found.height != self->height || found.width != self->width || found.channels != self->channels)
        return orw_error(ORW_ERR_INPUT, "%s: found images of %d x %d x %d, expected the model's %d x %d x %d", path,
                         found.height, found.width, found.channels, self->height, self->width, self->channels);
    for (int i = 0; i < found.count && self->count < MOST; i++) {
        const float label = found.class_of ? found.class_of[i] : -1;
        if (self->classes && !(label >= -1 && label < (float)self->classes))
            return orw_error(ORW_ERR_INPUT, "%s: found class %g, expected one of the model's %d", path, label,
                             self->classes);
        if (found.reward && !isfinite(found.reward[i])) continue;
        for (size_t k = 0; k < self->D; k++)
            self->x[(size_t)self->count * self->D + k] = (float)found.pixels[(size_t)i * self->D + k] / 127.5f - 1;
        self->labels[self->count++] = self->classes ? (int)label : -1;
    }
    if (self->classes && !found.class_of) self->count = 0;
    return ORW_OK;
}

orw_status orw_cli_distil(orw_network **network, float **values, const char *samples, int jobs) {
    ORW_LOCAL(clear_paths) paths self = {.policy = {*network, *values}};
    orw_network_shape(*network, &self.height, &self.width, &self.channels);
    self.classes = orw_network_condition_width(*network) ? orw_network_condition_values(*network) : 0;
    self.D = (size_t)self.height * (size_t)self.width * (size_t)self.channels;
    self.x = malloc(MOST * self.D * sizeof *self.x);
    if (!self.x) return orw_error(ORW_ERR_SYSTEM, "no memory for %d samples", MOST);
    if (samples) ORW_CALL(orw_blame("--samples", read_samples(&self, samples)));
    if (self.count < DRAWN) ORW_CALL(draw(&self, jobs));
    orw_network *plain = NULL;
    float *plain_values = NULL;
    const orw_blend_samples ends = {self.count, self.x, self.classes ? self.labels : NULL};
    ORW_CALL(orw_network_unblend(*network, *values, &ends, jobs, &plain, &plain_values));
    free(*values);
    orw_network_destroy(network);
    *network = plain;
    *values = plain_values;
    return ORW_OK;
}
