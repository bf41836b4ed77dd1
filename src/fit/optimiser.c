/* optimiser.c - AdamW on a flat vector, with warm-up, cosine decay and clipping; the moving average of weights. */
#include <float.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "optimiser.h"

orw_status orw_optimiser_create(size_t size, orw_optimiser **optimiser) {
    orw_optimiser *made = calloc(1, sizeof *made);
    if (made) {
        *made = (orw_optimiser){
            .rate = 1e-3, .beta1 = 0.9, .beta2 = 0.999, .epsilon = 1e-8, .final_share = 1, .size = size};
        made->moment1 = calloc(size, sizeof(float));
        made->moment2 = calloc(size, sizeof(float));
    }
    *optimiser = made;
    if (made && made->moment1 && made->moment2) return ORW_OK;
    orw_optimiser_destroy(optimiser);
    return orw_error(ORW_ERR_SYSTEM, "no memory for the optimiser of %zu parameters", size);
}

void orw_optimiser_destroy(orw_optimiser **optimiser) {
    if (!optimiser || !*optimiser) return;
    free((*optimiser)->moment1);
    free((*optimiser)->moment2);
    free(*optimiser);
    *optimiser = NULL;
}

void orw_optimiser_configure(orw_optimiser *optimiser, const orw_config *config, const char *section, int64_t updates) {
    char key[64];
#define READ(name) (snprintf(key, sizeof key, "%s." name, section), orw_config_real(config, key))
    optimiser->rate = READ("rate");
    optimiser->weight_decay = READ("weight_decay");
    optimiser->beta2 = READ("beta2");
    optimiser->clip = READ("clip");
    optimiser->final_share = READ("final_share");
#undef READ
    snprintf(key, sizeof key, "%s.warmup", section);
    optimiser->warmup = orw_config_int(config, key);
    optimiser->decay = optimiser->final_share < 1 ? updates : 0;
}

static double rate_at(const orw_optimiser *optimiser, int64_t step) {
    double rate = optimiser->rate;
    if (step < optimiser->warmup) rate *= (double)(step + 1) / (double)optimiser->warmup;
    if (optimiser->decay > optimiser->warmup && step >= optimiser->warmup) {
        double done = (double)(step - optimiser->warmup) / (double)(optimiser->decay - optimiser->warmup);
        double share = 0.5 * (1 + cos(M_PI * fmin(done, 1)));
        rate *= optimiser->final_share + (1 - optimiser->final_share) * share;
    }
    return rate;
}

/* The loops below take so many steps for each cache line that a core does not reach its next misses in time. */
enum { LINE = 16, BLOCK = 2 * LINE, AHEAD = 16 * BLOCK };
static inline __attribute__((always_inline)) void prefetch_ahead(const float *x) {
    __builtin_prefetch(x + AHEAD);
    __builtin_prefetch(x + AHEAD + LINE);
}

/* What does not change from number to number of one step. */
typedef struct adam {
    float beta1, beta2, rate, root2, epsilon, keep;
} adam;

static void move(const adam *a, size_t count, const float *restrict gradient, float *restrict m, float *restrict v,
                 float *restrict values) {
    for (size_t i = 0; i < count; i++) {
        float g = gradient[i];
        m[i] = a->beta1 * m[i] + (1 - a->beta1) * g;
        v[i] = a->beta2 * v[i] + (1 - a->beta2) * g * g;
        values[i] = a->keep * values[i] - a->rate * m[i] / (sqrtf(v[i]) * a->root2 + a->epsilon);
    }
}

void orw_squares_add(orw_squares *squares, size_t count, const float *x) {
    orw_squares sum = *squares;
    size_t i = 0;
    for (; i + ORW_NORM_LANES <= count; i += ORW_NORM_LANES) {
        if (i + AHEAD < count) __builtin_prefetch(x + i + AHEAD);
        for (size_t j = 0; j < ORW_NORM_LANES; j++) sum.lane[j] += (double)x[i + j] * x[i + j];
    }
    for (; i < count; i++) sum.rest += (double)x[i] * x[i];
    *squares = sum;
}

double orw_squares_total(const orw_squares *squares) {
    double sum = squares->rest;
    for (size_t j = 0; j < ORW_NORM_LANES; j++) sum += squares->lane[j];
    return sum;
}

orw_status orw_optimiser_advance(orw_optimiser *optimiser, float *gradient) {
    orw_squares squares = {0};
    orw_squares_add(&squares, optimiser->size, gradient);
    return orw_optimiser_advance_slice(optimiser, orw_squares_total(&squares), optimiser->size, gradient);
}

orw_status orw_optimiser_advance_slice(orw_optimiser *optimiser, double squares, size_t count, float *gradient) {
    optimiser->gradient_norm = sqrt(squares);
    if (!isfinite(optimiser->gradient_norm))
        return orw_error(ORW_ERR_NUMERIC, "update %lld: the gradient's norm is %g; expected a finite number",
                         (long long)optimiser->step, optimiser->gradient_norm);
    const bool clips = optimiser->clip > 0 && optimiser->gradient_norm > optimiser->clip;
    if (!clips && (1 - optimiser->beta2) * squares > FLT_MAX)
        return orw_error(ORW_ERR_NUMERIC,
                         "update %lld: the gradient's norm is %g, whose square is beyond single precision; expected "
                         "less, by a limit to it (finetune.clip, pretrain.clip)",
                         (long long)optimiser->step, optimiser->gradient_norm);
    if (clips) {
        float factor = (float)(optimiser->clip / optimiser->gradient_norm);
        for (size_t i = 0; i < count; i++) gradient[i] *= factor;
    }
    optimiser->rate_now = rate_at(optimiser, optimiser->step);
    optimiser->step++;
    return ORW_OK;
}

void orw_optimiser_move(orw_optimiser *optimiser, size_t first, size_t count, float *values, const float *gradient) {
    double correction1 = 1 - pow(optimiser->beta1, (double)optimiser->step);
    double correction2 = 1 - pow(optimiser->beta2, (double)optimiser->step);
    const adam a = {.beta1 = (float)optimiser->beta1,
                    .beta2 = (float)optimiser->beta2,
                    .rate = (float)(optimiser->rate_now / correction1),
                    .root2 = (float)(1 / sqrt(correction2)),
                    .epsilon = (float)optimiser->epsilon,
                    .keep = (float)(1 - optimiser->rate_now * optimiser->weight_decay)};
    float *m = optimiser->moment1, *v = optimiser->moment2;
    size_t i = first;
    for (; i + AHEAD + BLOCK <= first + count; i += BLOCK) {
        prefetch_ahead(gradient + i);
        prefetch_ahead(m + i);
        prefetch_ahead(v + i);
        prefetch_ahead(values + i);
        move(&a, BLOCK, gradient + i, m + i, v + i, values + i);
    }
    move(&a, first + count - i, gradient + i, m + i, v + i, values + i);
}

orw_status orw_optimiser_step(orw_optimiser *optimiser, float *values, float *gradient) {
    ORW_CALL(orw_optimiser_advance(optimiser, gradient));
    orw_optimiser_move(optimiser, 0, optimiser->size, values, gradient);
    return ORW_OK;
}

void orw_moving_average(size_t size, double decay, const float *values, float *average) {
    const float take = (float)(1 - decay);
    if (decay == 0)
        memcpy(average, values, size * sizeof *average);
    else
        for (size_t i = 0; i < size; i++) average[i] += take * (values[i] - average[i]);
}
