/* loss.c - squared errors and sums of them: what the losses of several methods are made of. Sums over a shard; the loop
 * divides by the global batch. */

#include "methods.h"
#include "terms.h"

orw_tensor *orw_flow_error(orw_terms *terms) {
    return orw_squared_error(orw_terms_tape(terms), orw_terms_v(terms), orw_terms_u(terms));
}

orw_tensor *orw_old_error(orw_terms *terms) {
    return orw_squared_error(orw_terms_tape(terms), orw_terms_v_old(terms), orw_terms_u(terms));
}

/* Of v_ref; no gradient. */
static orw_tensor *reference_error(orw_terms *terms) {
    return orw_squared_error(orw_terms_tape(terms), orw_terms_v_ref(terms), orw_terms_u(terms));
}

orw_tensor *orw_subtract(orw_tape *tape, orw_tensor *x, orw_tensor *y) {
    return orw_add(tape, x, orw_scale(tape, y, -1));
}

orw_tensor *orw_plus_distance_at(const orw_method *self, orw_terms *terms, orw_terms *where, orw_tensor *loss) {
    orw_tape *tape = orw_terms_tape(terms);
    orw_terms_report(terms, ORW_REPORT_FLOW, loss);
    if (self->alpha == 0) return loss;
    orw_tensor *d = orw_squared_error(tape, orw_terms_v(where), orw_terms_v_ref(where));
    orw_tensor *distance = orw_weighted_sum(tape, d, orw_terms_present(terms));
    orw_terms_report(terms, ORW_REPORT_W2, distance);
    return orw_add(tape, loss, orw_scale(tape, distance, (float)self->alpha));
}

orw_tensor *orw_plus_distance(const orw_method *self, orw_terms *terms, orw_tensor *loss) {
    return orw_plus_distance_at(self, terms, terms, loss);
}

orw_tensor *orw_method_loss(const orw_method *method, orw_terms *terms) {
    const float before = terms->report[ORW_REPORT_W2];
    orw_tensor *loss = method->loss(method, terms);
    if (!loss || method->alpha == 0 || terms->report[ORW_REPORT_W2] != before) return loss;
    orw_terms *where = terms->own ? terms->own : terms;
    orw_tensor *d = orw_squared_error(terms->tape, orw_terms_v(where), orw_terms_v_ref(where));
    orw_terms_report(terms, ORW_REPORT_W2, orw_weighted_sum(terms->tape, d, terms->present));
    return d ? loss : NULL;
}

/* A negative weight rewards a large error without bound, so the network would unlearn to denoise samples of a low
 * reward. Such an error is clipped a little above v_ref's, which leaves it no gradient. The margin is wider near noise:
 * there a tuned flow rightly expects other samples, whereas near t = 1 all good flows agree. */
static bool clip_negative(orw_terms *terms, const orw_tensor *error, float *weight) {
    const float margin = 0.15f, *t = orw_terms_t(terms);
    const orw_tensor *reference = reference_error(terms);
    for (int i = 0; reference && i < error->shape[0]; i++)
        if (weight[i] < 0 && t[i] * error->data[i] > (t[i] + margin) * reference->data[i]) weight[i] = 0;
    return reference;
}

orw_tensor *orw_weighted_flow(const orw_method *self, orw_terms *terms) {
    orw_tape *tape = orw_terms_tape(terms);
    orw_tensor *error = orw_flow_error(terms);
    if (self->control_variate == 0 || !error) return orw_weighted_sum(tape, error, orw_terms_weight(terms));
    const int count = error->shape[0];
    const float *weight = orw_terms_weight(terms), *b = orw_terms_baseline(terms);
    float *above = orw_tape_scratch(tape, (size_t)count * sizeof *above);
    if (!b || !above) return NULL;
    for (int i = 0; i < count; i++) above[i] = weight[i] - b[i];
    if (self->limit == ORW_LIMIT_CLIP && !clip_negative(terms, error, above)) return NULL;
    orw_tensor *moved = orw_squared_error(tape, orw_terms_v(terms), orw_terms_v_old(terms));
    return orw_add(tape, orw_weighted_sum(tape, error, above), orw_weighted_sum(tape, moved, b));
}

orw_tensor *orw_loss_weighted_flow(const orw_method *self, orw_terms *terms) {
    return orw_plus_distance(self, terms, orw_weighted_flow(self, terms));
}

bool orw_method_is_weighted_flow(const orw_method *method) {
    return method->loss == orw_loss_weighted_flow && !method->compares;
}

/* ---- preferences: of samples that are compared with each other, at the same t and x0 ---- */

/* A of the samples whose comparison `leader` begins, 0 elsewhere. */
static void keep_group(const orw_terms *terms, int leader, int count, float *factor) {
    for (int i = 0; i < count; i++) factor[i] = orw_terms_leader(terms, i) == leader ? orw_terms_weight(terms)[i] : 0;
}

orw_tensor *orw_loss_preference(const orw_method *self, orw_terms *terms, double beta) {
    orw_tape *tape = orw_terms_tape(terms);
    orw_tensor *gain = orw_subtract(tape, orw_flow_error(terms), reference_error(terms)), *loss = NULL;
    if (!gain) return NULL;
    const int count = gain->shape[0];
    float *factor = orw_tape_scratch(tape, (size_t)count * sizeof *factor);
    if (!factor) return NULL;
    for (int i = 0; i < count; i++) {
        if (orw_terms_leader(terms, i) != i) continue;
        keep_group(terms, i, count, factor);
        orw_tensor *s = orw_weighted_sum(tape, gain, factor);
        orw_tensor *one = orw_scale(tape, orw_softplus(tape, orw_scale(tape, s, (float)beta)), (float)(1 / beta));
        loss = loss ? orw_add(tape, loss, one) : one;
    }
    return orw_plus_distance(self, terms, loss);
}
