/* test_damping.c - the weight of t in the loss of a diffusion model: it bounds the gradient at both ends of the path,
 * and is the same in all terms. `test_damping MODEL` prints the variance of that model's gradient on its own samples.
 */
#include <math.h>

#include "../model/support.h"
#include "../tap.h"
#include "base/named.h"
#include "loop/loop.h"
#include "method/terms.h"
#include "model/diffusion.h"
#include "store/store.h"

enum { SAMPLES = 8, NO_LIMIT = 1000000 };

typedef struct subject {
    orw_network *network;
    orw_tape *tape, *side;
    float *values, *gradient, *x1, report[ORW_REPORT_SLOTS];
    size_t D;
} subject;

static void open_subject(subject *s) {
    int height, width, channels;
    orw_network_shape(s->network, &height, &width, &channels);
    s->D = (size_t)height * (size_t)width * (size_t)channels;
    s->gradient = orw_network_values(s->network);
    s->x1 = calloc(SAMPLES * s->D, sizeof(float));
    if (!s->gradient || !s->x1 || orw_tape_create(&s->tape) != ORW_OK || orw_tape_create(&s->side) != ORW_OK) abort();
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, 0);
    orw_stream_normals(&stream, s->x1, SAMPLES * s->D);
}

static void close_subject(subject *s) {
    orw_tape_destroy(&s->tape);
    orw_tape_destroy(&s->side);
    orw_network_destroy(&s->network);
    free(s->values), free(s->gradient), free(s->x1);
}

/* What the loop offers a method for sample i at time t. */
static orw_terms terms_at(subject *s, int i, double t, double gain) {
    static orw_time_law law;
    law = (orw_time_law){.logit_normal = true, .mean = log(t / (1 - t))};
    orw_terms terms = {.tape = s->tape,
                       .side = s->side,
                       .network = s->network,
                       .values = s->values,
                       .reference = s->values,
                       .gradient = s->gradient,
                       .count = 1,
                       .D = s->D,
                       .guidance = 1,
                       .time = &law,
                       .most_gain = gain,
                       .report = s->report};
    orw_tape_begin(s->tape, true);
    if (!orw_terms_draw(&terms, 1, 0, i, s->x1 + (size_t)i * s->D, NULL)) abort();
    return terms;
}

/* Of one sample's gradient, summed over the parameters. */
static double variance(subject *s, double t, double gain) {
    const size_t P = orw_network_size(s->network);
    float *sum = orw_network_values(s->network);
    double squares = 0;
    for (int i = 0; i < SAMPLES; i++) {
        orw_terms terms = terms_at(s, i, t, gain);
        memset(s->gradient, 0, P * sizeof(float));
        orw_tensor *e = orw_squared_error(s->tape, orw_terms_v(&terms), orw_terms_u(&terms));
        if (orw_tape_backward(s->tape, orw_weighted_sum(s->tape, e, NULL), 1) != ORW_OK) abort();
        for (size_t k = 0; k < P; k++) sum[k] += s->gradient[k], squares += (double)s->gradient[k] * s->gradient[k];
    }
    for (size_t k = 0; k < P; k++) squares -= (double)sum[k] * sum[k] / SAMPLES;
    free(sum);
    return squares / (SAMPLES - 1);
}

static void check(const char *prediction, double end, double factor) {
    subject s = {.network = build("kind=unet2d in_channels=2 height=4 width=4 block_out_channels=8 norm_num_groups=2 "
                                  "down_block_types=DownBlock2D up_block_types=UpBlock2D",
                                  prediction)};
    s.values = random_values(s.network, 1, 0.05f);
    open_subject(&s);
    const double middle = variance(&s, 0.5, NO_LIMIT), plain = variance(&s, end, NO_LIMIT),
                 damped = variance(&s, end, 4);
    ok(plain > 1e4 * middle && damped < 100 * middle,
       "%s: at t = %g the variance is %.3g times that at 0.5, weighted %.3g", prediction, end, plain / middle,
       damped / middle);
    ok(variance(&s, 0.5, 4) == middle, "%s: the middle keeps its weight", prediction);
    for (int k = 0; k < 3; k++) {
        orw_terms terms = terms_at(&s, 0, end, NO_LIMIT);
        orw_tensor *(*of)(orw_terms *) = k == 0 ? orw_terms_v : k == 1 ? orw_terms_u : orw_terms_v_ref;
        const double whole = of(&terms)->data[3];
        terms = terms_at(&s, 0, end, 4);
        ok(fabs(of(&terms)->data[3] / whole / factor - 1) < 1e-4, "%s: velocity %d is times %g", prediction, k, factor);
    }
    close_subject(&s);
}

static orw_status print_table(const char *name) {
    static const double times[] = {0.01, 0.03, 0.1, 0.25, 0.5, 0.9, 0.99};
    enum { STEPS = 20 };
    char path[ORW_OUTPUT];
    subject s = {.network = NULL};
    ORW_CALL(orw_model_locate(name, path));
    ORW_CALL(orw_model_load(path, &s.network, &s.values, NULL));
    open_subject(&s);
    for (int step = 0; step < STEPS; step++) { /* Euler */
        float t[SAMPLES];
        for (int i = 0; i < SAMPLES; i++) t[i] = (float)step / STEPS;
        if (!run(s.network, s.tape, s.values, SAMPLES, s.x1, t, NULL, s.gradient)) abort();
        for (size_t k = 0; k < SAMPLES * s.D; k++) s.x1[k] += s.gradient[k] / STEPS;
    }
    printf("# t\tplain\tweighted\n");
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        const double plain = variance(&s, times[i], NO_LIMIT);
        printf("%g\t%.3g\t%.3g\n", times[i], plain,
               plain * pow(orw_diffusion_damping(s.network, ORW_DIFFUSION_GAIN, (float)times[i]), 4));
    }
    close_subject(&s);
    return ORW_OK;
}

int main(int argc, char **argv) {
    if (argc > 1) return print_table(argv[1]) == ORW_OK ? 0 : (diag("%s", orw_error_text()), ORW_EXIT_ERROR);
    check("prediction_type=epsilon", 0.01, 0.04);
    check("prediction_type=sample", 0.98, 0.08);
    return done_testing();
}
