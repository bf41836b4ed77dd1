/* terms.c - the velocities that a method's loss asks for, each computed at most once per shard. */
#include "terms.h"
#include "flow/model_solver.h"
#include "model/diffusion.h"

#include <math.h>
#include <string.h>

/* Step k of sample i: from x at t, with u as the velocity that leads to where it led. */
static void take_step(orw_terms *terms, const orw_rollout *rollout, int k, size_t i) {
    const size_t D = terms->D, samples = (size_t)rollout->count;
    const float *from = rollout->state + ((size_t)k * samples + i) * D, *to = from + samples * D;
    const float keep = rollout->keep[k], gain = rollout->gain[k];
    terms->t[i] = rollout->t[k];
    terms->gain[i] = gain;
    terms->deviation[i] = rollout->deviation[k];
    terms->log_probability[i] = rollout->log_probability[(size_t)k * samples + i];
    memcpy(terms->xt + i * D, from, D * sizeof *from);
    for (size_t j = 0; j < D; j++) terms->u[i * D + j] = (to[j] - keep * from[j]) / gain;
}

/* One of the steps that were left to chance, of all where none was. */
static int choose_step(const orw_rollout *rollout, orw_stream *stream) {
    const int count = rollout->choices ? rollout->choices : rollout->steps;
    return (rollout->choices ? rollout->first_choice : 0) + (int)orw_stream_below(stream, (uint32_t)count);
}

static void clear_point(orw_terms *terms, int i) {
    for (size_t k = (size_t)i * terms->D; k < ((size_t)i + 1) * terms->D; k++) terms->xt[k] = terms->u[k] = 0;
}

static bool allocate(orw_terms *terms, bool step) {
    size_t count = (size_t)terms->count, D = terms->D;
    terms->t = orw_tape_scratch(terms->tape, count * sizeof(float));
    terms->xt = orw_tape_scratch(terms->tape, count * D * sizeof(float));
    terms->u = orw_tape_scratch(terms->tape, count * D * sizeof(float));
    if (!terms->t || !terms->xt || !terms->u) return false;
    if (!step) return true;
    terms->gain = orw_tape_scratch(terms->tape, 3 * count * sizeof(float));
    if (!terms->gain) return false;
    terms->deviation = terms->gain + count;
    terms->log_probability = terms->deviation + count;
    return true;
}

/* Losses are squared errors among v, u, v_old and v_ref, so one factor on all four weighs t alike in every term of
 * every method. It leaves the minimiser at each point where it is. */
static bool damp(orw_terms *terms) {
    if (terms->most_gain == 0 || !orw_network_has_schedule(terms->network)) return true;
    terms->damping = orw_tape_scratch(terms->tape, (size_t)terms->count * sizeof(float));
    for (size_t i = 0; terms->damping && i < (size_t)terms->count; i++) {
        terms->damping[i] = orw_diffusion_damping(terms->network, terms->most_gain, terms->t[i]);
        for (size_t k = i * terms->D; k < (i + 1) * terms->D; k++) terms->u[k] *= terms->damping[i];
    }
    return terms->damping;
}

/* From the noise in xt to the points on its paths to x1. A coupling moves the noise and not the samples, so each keeps
 * its weight. A sample that is not finite, and may yet be left out, keeps its noise. */
static bool join_paths(orw_terms *terms, const float *x1) {
    const size_t count = (size_t)terms->count, D = terms->D;
    const float *noise = terms->xt;
    int *partner = NULL;
    if (terms->coupled) {
        float *copy = orw_tape_scratch(terms->tape, count * D * sizeof *copy);
        partner = orw_tape_scratch(terms->tape, count * sizeof *partner);
        if (!copy || !partner) return false;
        noise = memcpy(copy, terms->xt, count * D * sizeof *copy);
        for (size_t i = 0; i < count; i++) partner[i] = ORW_UNPAIRED;
        for (size_t k = 0; k < count * D; k++)
            if (!isfinite(x1[k])) partner[k / D] = (int)(k / D);
        if (!orw_coupling_by_condition(terms->tape, terms->count, D, terms->condition_width, terms->conditions, x1,
                                       noise, partner))
            return false;
    }
    for (size_t i = 0; i < count; i++)
        orw_path_between(D, terms->t[i], noise + (partner ? (size_t)partner[i] : i) * D, x1 + i * D, terms->xt + i * D,
                         terms->u + i * D);
    return true;
}

bool orw_terms_draw(orw_terms *terms, uint64_t seed, int64_t update, int first, const float *x1,
                    const orw_rollout *rollout) {
    const size_t count = (size_t)terms->count, D = terms->D;
    const bool on_path = terms->point != ORW_POINT_STEP;
    if (!allocate(terms, !on_path)) return false;
    terms->rollout = rollout;
    if (rollout) {
        terms->chosen = orw_tape_scratch(terms->tape, count * sizeof(int));
        terms->within = orw_tape_scratch(terms->tape, count * sizeof(float));
        if (!terms->chosen || !terms->within) return false;
    }
    for (size_t i = 0; i < count; i++) {
        orw_stream stream = orw_stream_open(seed, ORW_PURPOSE_GRADIENT, (uint32_t)update,
                                            (uint32_t)(first + orw_terms_leader(terms, (int)i)));
        if (on_path) orw_path_noise(terms->time, &stream, D, &terms->t[i], terms->xt + i * D);
        if (rollout) terms->chosen[i] = choose_step(rollout, &stream);
        if (rollout) terms->within[i] = (float)orw_stream_uniform(&stream);
        if (!on_path) take_step(terms, rollout, terms->chosen[i], i);
    }
    return !on_path || (join_paths(terms, x1) && damp(terms)); /* the probability of a step needs the velocity itself */
}

/* Steps are chosen evenly, but need not be equally long (solver.shift): the step, and the share of it, that lie as far
 * along the time of all that could be chosen. */
static int spread_over_time(const orw_rollout *rollout, int chosen, float *within) {
    const int first = rollout->choices ? rollout->first_choice : 0;
    const int count = rollout->choices ? rollout->choices : rollout->steps;
    const float *t = rollout->t + first, whole = t[count] - t[0];
    const float share = ((float)(chosen - first) + *within) / (float)count, at = t[0] + share * whole;
    int k = chosen - first;
    if (fabsf(at - (t[k] + *within * (t[k + 1] - t[k]))) < 1e-5f * whole) return chosen; /* equal steps */
    for (k = 0; k + 1 < count && at >= t[k + 1];) k++;
    *within = fminf(1, fmaxf(0, (at - t[k]) / (t[k + 1] - t[k])));
    return first + k;
}

/* From the start of sample i's step k to a time within it, on the straight line there. */
static void go_on(orw_terms *own, const orw_rollout *rollout, size_t i, int k, float within) {
    const size_t D = own->D, samples = (size_t)rollout->count;
    const float *from = rollout->state + ((size_t)k * samples + i) * D, *to = from + samples * D;
    own->t[i] += within * (rollout->t[k + 1] - rollout->t[k]);
    for (size_t j = 0; j < D; j++) own->xt[i * D + j] += within * (to[j] - from[j]);
}

/* Not the steps' own starts alone: between them nothing would hold v, nor after the last. Samples that are left out
 * have finite inputs here as well. */
orw_terms *orw_terms_own(orw_terms *terms) {
    if (terms->own) return terms->own;
    if (!terms->rollout)
        return orw_tape_fail(terms->tape, ORW_ERR_INTERNAL, "steps of samples whose rollouts are not kept");
    orw_terms *own = orw_tape_scratch(terms->tape, sizeof *own);
    if (!own) return NULL;
    *own = *terms;
    own->v_tensor = own->u_tensor = own->v_old_tensor = own->v_ref_tensor = NULL;
    own->known_old = own->known_ref = NULL;
    if (!allocate(own, true)) return NULL;
    for (int i = 0; i < terms->count; i++) {
        float within = terms->within[i];
        const int k = spread_over_time(terms->rollout, terms->chosen[i], &within);
        take_step(own, terms->rollout, k, (size_t)i);
        go_on(own, terms->rollout, (size_t)i, k, within);
        if (terms->present && terms->present[i] == 0) clear_point(own, i);
    }
    return damp(own) ? terms->own = own : NULL;
}

int orw_terms_leader(const orw_terms *terms, int i) {
    return orw_leader(terms->groups, terms->group, i);
}

const float *orw_terms_t(const orw_terms *terms) {
    return terms->t;
}

const float *orw_terms_gain(const orw_terms *terms) {
    return terms->gain;
}

const float *orw_terms_deviation(const orw_terms *terms) {
    return terms->deviation;
}

const float *orw_terms_log_probability(const orw_terms *terms) {
    return terms->log_probability;
}

orw_tape *orw_terms_tape(const orw_terms *terms) {
    return terms->tape;
}

const float *orw_terms_weight(const orw_terms *terms) {
    return terms->weight;
}

const float *orw_terms_present(const orw_terms *terms) {
    return terms->present;
}

/* Forward passes are counted per sample. */
static void count_passes(orw_terms *terms) {
    const orw_field field = {terms->network, terms->values};
    const int passes = orw_field_is_guided(&field, terms->guidance, terms->conditions) ? 2 : 1;
    terms->report[ORW_REPORT_EVALUATIONS] += (float)(passes * terms->count);
}

/* The velocity that the samples follow, guidance and clipping included: were they drawn with guidance and v trained
 * without, every refresh would guide them once more. */
static orw_tensor *velocity(orw_terms *terms, float *values, orw_tape *tape, float *gradient) {
    const orw_field field = {terms->network, values};
    count_passes(terms);
    orw_tensor *v =
        orw_field_guided(&field, terms->guidance, tape, gradient, terms->count, terms->t, terms->xt, terms->conditions);
    v = orw_solver_clip(terms->solver, tape, terms->t, terms->xt, v);
    return terms->damping ? orw_scale_samples(tape, v, terms->damping) : v;
}

orw_tensor *orw_terms_v(orw_terms *terms) {
    if (!terms->v_tensor) terms->v_tensor = velocity(terms, terms->values, terms->tape, terms->gradient);
    return terms->v_tensor;
}

/* A fixed policy's velocity: computed on the side, copied onto the tape as a constant. */
static orw_tensor *constant_velocity(orw_terms *terms, float *values, const float *known) {
    if (known) count_passes(terms);
    orw_tape_begin(terms->side, false);
    const orw_tensor *v = known ? orw_terms_v(terms) : velocity(terms, values, terms->side, NULL);
    return v ? orw_tape_copy(terms->tape, known ? known : v->data, v->rank, v->shape) : NULL;
}

/* Until the behaviour policy moves it is the reference: one pass serves both. */
orw_tensor *orw_terms_v_old(orw_terms *terms) {
    const bool moved = terms->behaviour != terms->reference;
    if (!terms->v_old_tensor)
        terms->v_old_tensor =
            moved ? constant_velocity(terms, terms->behaviour, terms->known_old) : orw_terms_v_ref(terms);
    return terms->v_old_tensor;
}

orw_tensor *orw_terms_v_ref(orw_terms *terms) {
    if (!terms->v_ref_tensor) terms->v_ref_tensor = constant_velocity(terms, terms->reference, terms->known_ref);
    return terms->v_ref_tensor;
}

/* The x1 that v_old expects at each point. */
static float *predicted_images(orw_terms *terms) {
    const size_t D = terms->D;
    const orw_tensor *v = orw_terms_v_old(terms);
    float *image = orw_tape_scratch(terms->tape, (size_t)terms->count * D * sizeof *image);
    if (!v || !image) return NULL;
    for (size_t i = 0; i < (size_t)terms->count; i++) {
        const float left = (1 - terms->t[i]) / (terms->damping ? terms->damping[i] : 1);
        for (size_t k = i * D; k < (i + 1) * D; k++) image[k] = terms->xt[k] + left * v->data[k];
    }
    return image;
}

/* The component of u - v_old along the predicted image only scales that image, and so changes its contrast. */
static bool project(orw_terms *terms) {
    const size_t D = terms->D;
    const float *image = predicted_images(terms);
    if (!image) return false;
    const float *old = orw_terms_v_old(terms)->data;
    for (size_t from = 0; from < (size_t)terms->count * D; from += D) {
        double along = 0, norm = 0;
        for (size_t k = from; k < from + D; k++) {
            along += (double)image[k] * (double)(terms->u[k] - old[k]);
            norm += (double)image[k] * (double)image[k];
        }
        const float removed = norm > 0 ? (float)(terms->projection * along / norm) : 0;
        for (size_t k = from; k < from + D; k++) terms->u[k] -= removed * image[k];
    }
    return true;
}

orw_tensor *orw_terms_u(orw_terms *terms) {
    const orw_tensor *v = orw_terms_v(terms);
    if (terms->u_tensor || !v) return terms->u_tensor;
    const bool on_path = !terms->gain;
    if (on_path && terms->projection > 0 && !project(terms)) return NULL;
    return terms->u_tensor = orw_tape_view(terms->tape, terms->u, NULL, v->rank, v->shape);
}

/* b as the weights near each point tell it, from the images that v_old sees there. */
static bool tell_apart(orw_terms *terms, float *b) {
    float *image = predicted_images(terms);
    if (!image) return false;
    const orw_seen seen = {
        {terms->count, terms->first, image, terms->conditions}, terms->t, terms->weight, terms->present};
    const orw_status status =
        terms->baseline.at(terms->baseline.context, &seen, b, terms->report + ORW_REPORT_BASELINE);
    return status == ORW_OK || orw_tape_fail(terms->tape, status, "%s", orw_error_text());
}

const float *orw_terms_baseline(orw_terms *terms) {
    if (terms->taken_out) return terms->taken_out;
    float *b = orw_tape_scratch(terms->tape, (size_t)terms->count * sizeof *b);
    if (!b || (terms->baseline.at && !tell_apart(terms, b))) return NULL;
    for (int i = 0; i < terms->count; i++) {
        if (!terms->baseline.at) b[i] = terms->common_weight[i];
        if (terms->present) b[i] *= terms->present[i];
    }
    return terms->taken_out = b;
}

void orw_terms_report(orw_terms *terms, int slot, const orw_tensor *scalar) {
    if (scalar) terms->report[slot] += scalar->data[0];
}

bool orw_terms_leave_out(orw_terms *terms, const uint8_t *blamed) {
    size_t bytes = (size_t)terms->count * sizeof(float);
    float *weight = orw_tape_scratch(terms->tape, bytes), *present = orw_tape_scratch(terms->tape, bytes);
    if (!weight || !present) return false;
    for (int i = 0; i < terms->count; i++) {
        present[i] = blamed[i] ? 0 : terms->present ? terms->present[i] : 1;
        weight[i] = blamed[i] ? 0 : terms->weight[i];
        if (blamed[i]) clear_point(terms, i);
    }
    terms->weight = weight;
    terms->present = present;
    terms->known_old = terms->known_ref = NULL;
    return true;
}
