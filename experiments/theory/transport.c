/* transport.c - T4's two sides, W2^2 and the integral of |v - v_ref|^2; and a case where both are known: a linear field
 * v_ref = a x and v = a x + delta. Their flows from the same noise differ by delta (e^a - 1) / a, and the bound
 * e^{2a} |delta|^2 is tight enough to notice a wrong W2, a wrong integral, a wrong L. */
#include <math.h>
#include <stdlib.h>

#include "metric/wasserstein.h"
#include "theory.h"

enum { STEPS = 32, JACOBIANS = 64 };

/* x from noise to samples by midpoint steps. On the way |v - v_ref|^2 adds to the integral, and sampled Jacobians of
 * v_ref to the estimate of L. */
static orw_status travel(theory *self, const orw_model *field, const orw_model *reference, int seed, float *x,
                         transport *found) {
    const int count = self->transported;
    const size_t n = (size_t)count * PLANE;
    const float h = 1.0f / STEPS;
    ORW_LOCAL(orw_free) float *middle = malloc(3 * n * sizeof *middle);
    if (!middle) return orw_error(ORW_ERR_SYSTEM, "no memory for %d paths", count);
    float *v = middle + n, *v_ref = v + n;
    theory_noise(measuring(seed), ORW_PURPOSE_EVALUATE, 2, 0, count, PLANE, x);
    for (int k = 0; k < STEPS; k++) {
        const float half = ((float)k + 0.5f) / STEPS;
        ORW_CALL(theory_velocity(self, field, (float)k / STEPS, count, x, v));
        for (size_t i = 0; i < n; i++) middle[i] = x[i] + 0.5f * h * v[i];
        ORW_CALL(
            lipschitz_sampled(self, reference, half, count < JACOBIANS ? count : JACOBIANS, middle, &found->lipschitz));
        ORW_CALL(theory_velocity(self, field, half, count, middle, v));
        ORW_CALL(theory_velocity(self, reference, half, count, middle, v_ref));
        for (size_t i = 0; i < n; i++) {
            double d = (double)v[i] - v_ref[i];
            found->integral += d * d / (STEPS * (double)count);
            x[i] += h * v[i];
        }
    }
    return ORW_OK;
}

orw_status transport_measure(theory *self, const orw_model *field, const orw_model *reference, int seed,
                             transport *found) {
    *found = (transport){0};
    ORW_CALL(travel(self, field, reference, seed, self->x, found));
    ORW_CALL(travel(self, reference, reference, seed, self->y, found)); /* adds nothing to the integral */
    return orw_w2_assignment(self->x, self->y, self->transported, PLANE, &found->w2_squared, NULL);
}

/* ---------------------------------------------------------------- the shifted linear field ---------------------- */

static const double slope = 0.5, delta[PLANE] = {0.6, -0.8};

/* v = slope x + shift, as a network without hidden layers; t has no weight. */
static orw_status linear_field(const float shift[PLANE], orw_model *field) {
    const float weight[PLANE * (PLANE + 1)] = {(float)slope, 0, 0, 0, (float)slope, 0};
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *description = NULL;
    ORW_CALL(orw_dictionary_create(&description));
    ORW_CALL(orw_dictionary_set(description, "kind", "mlp"));
    ORW_CALL(orw_dictionary_set(description, "dimension", "%d", PLANE));
    ORW_CALL(orw_dictionary_set(description, "hidden", "%s", ""));
    ORW_CALL(orw_network_create(description, &field->network));
    field->values = orw_network_values(field->network);
    if (!field->values) return orw_error(ORW_ERR_SYSTEM, "no memory for a linear field");
    orw_parameter_import(orw_network_parameter(field->network, 0), weight, field->values);
    orw_parameter_import(orw_network_parameter(field->network, 1), shift, field->values);
    return ORW_OK;
}

static orw_status judge_shift(theory *self, const transport *found, double log_lipschitz) {
    int n = self->seed_count;
    double squared = delta[0] * delta[0] + delta[1] * delta[1], grown = expm1(slope) / slope;
    /* The midpoint rule in closed form: after STEPS steps of 1 + a h + a^2 h^2 / 2 each; float32 beside it. */
    double h = 1.0 / STEPS, stepped = (pow(1 + slope * h + 0.5 * slope * slope * h * h, STEPS) - 1) / slope;
    double rounding = 1e-4, expected = squared * grown * grown, bound = squared * exp(2 * slope);
    double w2[SEEDS_MOST], integral[SEEDS_MOST], right[SEEDS_MOST];
    for (int s = 0; s < n; s++) {
        w2[s] = found[s].w2_squared;
        integral[s] = found[s].integral;
        right[s] = found[s].integral * exp(2 * exp(log_lipschitz));
    }
    const char *label = ORW_FORMAT("v - v_ref constant, L=%g", slope);
    ORW_CALL(verdict_equal(self, "T4", "W2^2, closed form", label, expected, over_seeds(self, w2),
                           squared * fabs(stepped * stepped - grown * grown) + rounding));
    ORW_CALL(verdict_equal(self, "T4", "integral, closed form", label, squared, over_seeds(self, integral), rounding));
    ORW_CALL(verdict_equal(self, "T4", "bound, closed form", label, bound, over_seeds(self, right), rounding));
    return verdict_below(self, "T4", "W2^2, below the measured bound", label, mean_of(right, n), mean_of(w2, n));
}

orw_status test_shift(theory *self) {
    if (self->checking) return ORW_OK;
    ORW_LOCAL(orw_model_clear) orw_model reference = {0}, shifted = {0};
    double log_lipschitz;
    transport found[SEEDS_MOST];
    ORW_CALL(linear_field((const float[PLANE]){0}, &reference));
    ORW_CALL(linear_field((const float[PLANE]){(float)delta[0], (float)delta[1]}, &shifted));
    ORW_CALL(lipschitz_bound(&reference, &log_lipschitz));
    for (int s = 0; s < self->seed_count; s++)
        ORW_CALL(transport_measure(self, &shifted, &reference, self->seeds[s], &found[s]));
    return judge_shift(self, found, log_lipschitz);
}
