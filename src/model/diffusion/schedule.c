/* schedule.c - x_t = (1 - t) noise + t x1, divided by n = sqrt(t^2 + (1 - t)^2), is a diffusion model's input at the
 * step where sigma / alpha = (1 - t) / t. So its prediction there gives the flow's velocity, exactly. A network of
 * diffusers that is a flow already only counts time the other way. */
#include "../schedule.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* Samplers begin with pure noise, which a model must have nearly seen. Stable Diffusion's schedule ends at 0.064,
 * 300 linear steps up to 0.02 at 0.18. */
static const double latest_end = 0.25;
/* v = (x - noise) / t multiplies the network's error by 1 / t, and a cosine schedule goes on to t = 0.00005. */
static const double least_for_noise = 0.005;

enum { LINEAR, SCALED_LINEAR, COSINE, SIGMOID };

/* Nichol and Dhariwal 2021, equation 17. */
static double cosine_signal(double share) {
    return pow(cos((share + 0.008) / 1.008 * M_PI / 2), 2);
}

static double beta_at(int kind, double start, double end, int k, int steps) {
    const double share = (double)k / (steps - 1);
    if (kind == LINEAR) return start + share * (end - start);
    if (kind == SCALED_LINEAR) return pow(sqrt(start) + share * (sqrt(end) - sqrt(start)), 2);
    if (kind == SIGMOID) return start + (end - start) / (1 + exp(6 - 12 * share));
    return fmin(1 - cosine_signal((k + 1.0) / steps) / cosine_signal((double)k / steps), 0.999);
}

/* `to_zero`: alpha is shifted and stretched so that it ends at 0 (Lin et al. 2024). */
static void fill(orw_schedule *s, int kind, double start, double end, bool to_zero) {
    double *alpha = s->log_ratio, signal = 1;
    for (int k = 0; k < s->steps; k++) alpha[k] = sqrt(signal *= 1 - beta_at(kind, start, end, k, s->steps));
    const double first = alpha[0], last = alpha[s->steps - 1];
    for (int k = 0; k < s->steps; k++) {
        const double a = fmax(to_zero ? (alpha[k] - last) * first / (first - last) : alpha[k], 1e-12);
        s->log_ratio[k] = log(sqrt(1 - a * a) / a);
    }
}

static double time_of(const orw_schedule *s, int k) {
    return 1 / (1 + exp(s->log_ratio[k]));
}

static orw_status describe_diffusion(orw_network *network, const orw_dictionary *given, orw_schedule *s) {
    enum { FIRST_LEARNT = 4 };
    int kind, prediction, variance;
    double start, end;
    bool to_zero, clips;
    ORW_CALL(
        orw_describe_choice(network, given, "beta_schedule", "linear|scaled_linear|squaredcos_cap_v2|sigmoid", &kind));
    ORW_CALL(orw_describe_real(network, given, "beta_start", 1e-4, 1e-12, 0.999, &start));
    ORW_CALL(orw_describe_real(network, given, "beta_end", 0.02, 1e-12, 0.999, &end));
    ORW_CALL(orw_describe_choice(network, given, "prediction_type", "epsilon|v_prediction|sample", &prediction));
    ORW_CALL(orw_describe_bool(network, given, "rescale_betas_zero_snr", false, &to_zero));
    /* These two are for diffusers' own sampler, which gets them back with the weights. */
    ORW_CALL(orw_describe_choice(network, given, "variance_type",
                                 "fixed_small|fixed_small_log|fixed_large|fixed_large_log|learned|learned_range",
                                 &variance));
    ORW_CALL(orw_describe_bool(network, given, "clip_sample", true, &clips));
    s->prediction = (orw_prediction)prediction;
    s->learns_variance = variance >= FIRST_LEARNT;
    s->log_ratio = calloc((size_t)s->steps, sizeof *s->log_ratio);
    if (!s->log_ratio) return orw_error(ORW_ERR_SYSTEM, "no memory for a schedule of %d steps", s->steps);
    fill(s, kind, start, end, to_zero);
    s->least = fmax(time_of(s, s->steps - 1), s->prediction == ORW_PREDICTS_NOISE ? least_for_noise : 0);
    s->most = s->prediction == ORW_PREDICTS_IMAGE ? time_of(s, 0) : 1; /* v = (image - x) / (1 - t) */
    if (s->least <= latest_end) return ORW_OK;
    return orw_error(
        ORW_ERR_INPUT,
        "beta_end: after %d steps up to %g the schedule ends far from noise, at t = %.3g; expected t <= %g", s->steps,
        end, s->least, latest_end);
}

orw_status orw_schedule_describe(orw_network *network, const orw_dictionary *given, orw_schedule *s) {
    const char *prediction = orw_dictionary_get(given, "prediction_type");
    ORW_CALL(orw_describe_int(network, given, "num_train_timesteps", 1000, 2, 100000, &s->steps));
    if (!prediction || strcmp(prediction, "flow_prediction") != 0) {
        if (!orw_dictionary_get(given, "shift")) return describe_diffusion(network, given, s);
        return orw_error(ORW_ERR_INPUT, "shift: found with a noise schedule, expected prediction_type flow_prediction");
    }
    s->prediction = ORW_PREDICTS_FLOW;
    ORW_CALL(orw_dictionary_set(network->description, "prediction_type", "%s", prediction));
    return orw_describe_real(network, given, "shift", 1, 1e-3, 1e3, &network->shift);
}

/* The step, a real number, at which the schedule has this ratio. */
static double step_of(const orw_schedule *s, double log_ratio) {
    int low = 0, high = s->steps - 1;
    if (log_ratio <= s->log_ratio[low]) return low;
    if (log_ratio >= s->log_ratio[high]) return high;
    while (high - low > 1) {
        const int middle = (low + high) / 2;
        *(s->log_ratio[middle] <= log_ratio ? &low : &high) = middle;
    }
    return low + (log_ratio - s->log_ratio[low]) / (s->log_ratio[high] - s->log_ratio[low]);
}

orw_status orw_schedule_describe_straight(orw_network *network, const orw_dictionary *given, orw_schedule *s) {
    const double margin = 0.005; /* from the end of the path at which v divides by zero */
    int is_sample;
    ORW_CALL(orw_describe_choice(network, given, "straight_prediction", "noise|sample", &is_sample));
    *s = (orw_schedule){.prediction = is_sample ? ORW_PREDICTS_IMAGE : ORW_PREDICTS_NOISE,
                        .straight = true,
                        .least = is_sample ? 0 : margin,
                        .most = is_sample ? 1 - margin : 1};
    return ORW_OK;
}

orw_schedule_point orw_schedule_at(const orw_schedule *s, double t) {
    if (s->prediction == ORW_PREDICTS_FLOW) return (orw_schedule_point){(float)((1 - t) * s->steps), 1, 0, -1};
    t = fmin(fmax(t, s->least), s->most);
    const double n = hypot(t, 1 - t);
    double keep = 1 / t, gain = -keep;
    if (s->prediction == ORW_PREDICTS_V) keep = (2 * t - 1) / (n * n), gain = -1 / n;
    if (s->prediction == ORW_PREDICTS_IMAGE) gain = 1 / (1 - t), keep = -gain;
    if (s->straight) return (orw_schedule_point){(float)t, 1, (float)keep, (float)gain};
    return (orw_schedule_point){(float)step_of(s, log((1 - t) / t)), (float)(1 / n), (float)keep, (float)gain};
}
