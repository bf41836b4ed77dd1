/* test_ratio.c - the log-ratio that `tilt` corrects its weights by, between two Gaussians, whose log-ratio is known and
 * whose fields have a closed form. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "../tap.h"
#include "model/network.h"
#include "sampling/samples.h"

enum { COUNT = 256, WIDTH = 3, POINTS = 64 };

/* v(t, x) = E[x1 - x0 | x_t = x] of x1 ~ N(m, s^2), values = {m, s}. */
static orw_tensor *gaussian_field(const orw_pass *pass, const orw_input *in) {
    const double m = (double)pass->values[0], square = pow((double)pass->values[1], 2);
    float v[COUNT * WIDTH];
    for (int i = 0; i < in->x->shape[0] * WIDTH; i++) {
        const double t = (double)in->t->data[i / WIDTH], x = (double)in->x->data[i];
        const double gain = (t * square - (1 - t)) / ((1 - t) * (1 - t) + t * t * square);
        v[i] = (float)(m + gain * (x - t * m));
    }
    return orw_tape_copy(pass->tape, v, 2, in->x->shape);
}

static const orw_architecture gaussian = {.kind = "gaussian", .forward = gaussian_field, .accepts_vectors = true};
static const orw_network network = {
    .architecture = &gaussian, .height = 1, .width = 1, .channels = WIDTH, .outputs = WIDTH, .size = 2};

static double log_density(const float *x, const float *of) {
    double sum = 0;
    for (int k = 0; k < WIDTH; k++) {
        const double z = ((double)x[k] - (double)of[0]) / (double)of[1];
        sum -= z * z / 2 + log((double)of[1]);
    }
    return sum;
}

/* All samples are the same x1: the mean over them is free of all noise but a sixteenth. */
static void test_at(const orw_place *place, orw_tape *tape, const float x1[WIDTH], float old[2], float reference[2]) {
    const orw_field field = {&network, old};
    const orw_finetune_setup setup = {.place = place, .network = &network};
    orw_runner runner = orw_runner_of(place, &(orw_sampling_settings){.shards = 8});
    orw_sample_set set;
    double mean = 0, square = 0;
    bool good = orw_sample_set_open(&setup, &runner, tape, COUNT, 1, 0, &set) == ORW_OK &&
                orw_batch_keep_log_ratio(set.batch) == ORW_OK;
    const orw_batch *batch = set.batch;
    if (good) orw_sample_set_begin(&set, &field, ORW_PURPOSE_DRAW, 0);
    for (int i = 0; good && i < COUNT; i++) memcpy(batch->x1 + (size_t)i * WIDTH, x1, WIDTH * sizeof *x1);
    good = good && orw_estimate_log_ratio(&set, reference, 1, 5, POINTS, 0.999) == ORW_OK;
    for (int i = 0; good && i < COUNT; i++) mean += (double)batch->log_ratio[i] / COUNT;
    for (int i = 0; good && i < COUNT; i++) square += pow((double)batch->log_ratio[i] - mean, 2) / (COUNT - 1);
    const double truth = log_density(x1, old) - log_density(x1, reference), error = sqrt(square / COUNT);
    ok(good && error < 0.1 && fabs(mean - truth) < 4 * error + 0.01,
       "N(%g, %g^2) beside N(%g, %g^2) at (%g, %g, %g): log-ratio %.3f, estimated %.3f +- %.3f", (double)old[0],
       (double)old[1], (double)reference[0], (double)reference[1], (double)x1[0], (double)x1[1], (double)x1[2], truth,
       mean, error);
    orw_sample_set_close(&set);
}

int main(int argc, char **argv) {
    orw_comm *comm = NULL;
    orw_tape *tape = NULL;
    if (!ok(orw_comm_begin(&argc, &argv, &comm) == ORW_OK && orw_tape_create(&tape) == ORW_OK, "there is a tape"))
        return done_testing();
    const orw_place place = {.comm = comm};
    test_at(&place, tape, (float[]){0.5f, 1, -0.2f}, (float[]){0.8f, 0.7f}, (float[]){0, 0.7f});
    test_at(&place, tape, (float[]){-0.5f, -1, 0.2f}, (float[]){0.8f, 0.7f}, (float[]){0, 0.7f});
    test_at(&place, tape, (float[]){0.1f, 0.3f, -0.2f}, (float[]){0, 0.4f}, (float[]){0, 0.9f});
    test_at(&place, tape, (float[]){0.1f, 0.3f, -0.2f}, (float[]){0.3f, 0.5f}, (float[]){0.3f, 0.5f});
    orw_tape_destroy(&tape);
    const int exit_status = done_testing();
    return orw_comm_end(&comm, ORW_OK) || exit_status;
}
