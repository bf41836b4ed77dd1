/* ratio.c - log q_old(x1) / p_ref(x1) at the samples of a round, from the errors of their velocities.
 *
 * A diffusion's log-likelihood is an integral of its denoising errors, exactly so for the optimal denoiser of q (the
 * pointwise I-MMSE relation; Kong et al. 2023, eq. 8; Kingma et al. 2021, eq. 15): log q(x1) = constant - 1/2 integral
 * of E|x1 - E[x1 | x_t]|^2 d snr. On the straight path snr = (t / (1-t))^2 and x1 - E[x1 | x_t] = (1-t) (u - v), hence
 *
 *     log q(x1) - log p(x1) = integral over t of t / (1-t) E_x0 [ |u - v_p|^2 - |u - v_q|^2 ],   |.|^2 a sum.
 *
 * It holds for fields that generate what they are the fields of, as trained ones nearly do; no divergence is needed. t
 * is drawn from equal parts of (0, until): the integrand vanishes towards 1 for smooth q, but its noise does not. */
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "samples.h"

typedef struct estimate {
    const orw_sample_set *set;
    orw_field old, reference;
    double guidance;
    orw_tape *tape;
    uint64_t seed;
    int points;
    double until;
    int count;             /* samples of the piece at hand */
    float *t, *xt, *u, *v; /* of these */
} estimate;

/* Sum over elements of (u - v)^2 - (u - w)^2, of sample j. */
static double difference(const float *u, const float *v, const float *w, size_t D) {
    double sum = 0;
    for (size_t k = 0; k < D; k++) sum += ((double)w[k] - v[k]) * (2.0 * u[k] - v[k] - w[k]);
    return sum;
}

/* One point of the path per sample of the piece, t in part k of (0, until), added to ratio[count]. */
static orw_status add_points(const estimate *self, const orw_batch *batch, int first, orw_stream *stream, int k,
                             double *ratio) {
    const int count = self->count, *conditions = orw_sample_conditions(self->set, first);
    const size_t D = batch->D, n = (size_t)count * D;
    for (int j = 0; j < count; j++) {
        const size_t at = (size_t)j * D;
        self->t[j] = (float)(self->until * (k + orw_stream_uniform(&stream[j])) / self->points);
        orw_stream_normals(&stream[j], self->xt + at, D);
        orw_path_between(D, self->t[j], self->xt + at, orw_sample_at(self->set, first + j), self->xt + at,
                         self->u + at);
    }
    orw_tape_begin(self->tape, false);
    const orw_tensor *v =
        orw_field_guided(&self->old, self->guidance, self->tape, NULL, count, self->t, self->xt, conditions);
    ORW_CALL(orw_tape_status(self->tape));
    for (size_t e = 0; e < n; e++) self->v[e] = v->data[e];
    orw_tape_begin(self->tape, false);
    v = orw_field_guided(&self->reference, self->guidance, self->tape, NULL, count, self->t, self->xt, conditions);
    ORW_CALL(orw_tape_status(self->tape));
    for (int j = 0; j < count; j++) {
        const size_t at = (size_t)j * D;
        ratio[j] += self->until / self->points * self->t[j] / (1.0 - self->t[j]) *
                    difference(self->u + at, v->data + at, self->v + at, D);
    }
    return ORW_OK;
}

static orw_status estimate_piece(void *context, int first, int count) {
    estimate self = *(const estimate *)context;
    const orw_batch *batch = self.set->batch;
    const size_t n = (size_t)count * batch->D;
    ORW_LOCAL(orw_free) float *work = malloc((3 * n + (size_t)count) * sizeof *work);
    ORW_LOCAL(orw_free) orw_stream *stream = malloc((size_t)count * sizeof *stream);
    ORW_LOCAL(orw_free) double *ratio = calloc((size_t)count, sizeof *ratio);
    if (!work || !stream || !ratio)
        return orw_error(ORW_ERR_SYSTEM, "no memory for the log-ratios of %d samples", count);
    self.count = count, self.xt = work, self.u = work + n, self.v = work + 2 * n, self.t = work + 3 * n;
    for (int j = 0; j < count; j++)
        stream[j] = orw_stream_open(self.seed, ORW_PURPOSE_RATIO, (uint32_t)batch->round, (uint32_t)(first + j));
    for (int k = 0; k < self.points; k++) ORW_CALL(add_points(&self, batch, first, stream, k, ratio));
    for (int j = 0; j < count; j++) orw_result_row(self.set, ORW_ROW_RATIO + 1)[first + j] = (float)ratio[j];
    return ORW_OK;
}

orw_status orw_estimate_log_ratio(const orw_sample_set *set, float *reference, double guidance, uint64_t seed,
                                  int points, double until) {
    estimate self = {.set = set,
                     .old = *set->policy,
                     .reference = {set->policy->network, reference},
                     .guidance = guidance,
                     .tape = set->tape,
                     .seed = seed,
                     .points = points,
                     .until = until};
    ORW_CALL(orw_fill_row(set, ORW_ROW_RATIO, "log-ratios", estimate_piece, &self));
    memcpy(set->batch->log_ratio, orw_result_row(set, ORW_ROW_RATIO + 1),
           (size_t)set->batch->plan.batch * sizeof(float));
    return ORW_OK;
}
