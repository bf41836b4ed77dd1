/* test_blend.c - a blended network against two plain ones: velocity, gradient, its file, and new prompts. */
#include <math.h>
#include <string.h>

#include "../model/support.h"
#include "../tap.h"
#include "base/local.h"
#include "flow/flow.h"
#include "model/blend.h"
#include "model/diffusion.h"
#include "model/labels.h"
#include "store/store.h"

enum { B = 5, D = 2 * 4 * 4 };
static const char tiny[] = "kind=unet2d in_channels=2 height=4 width=4 block_out_channels=8 norm_num_groups=2 "
                           "down_block_types=DownBlock2D up_block_types=UpBlock2D";
/* Early and late samples in turn, so that a wrong row shows. g = min(1, 4 t)^2. */
static const float t[B] = {0.6f, 0.125f, 0.25f, 0.05f, 0.2f}, g[B] = {1, 0.25f, 1, 0.04f, 0.64f};
static const int labels[B] = {0, 2, 1, 1, -1};
static float x[B * D];

static void velocity_at(orw_tape *tape, orw_field field, const float *times, float *v) {
    if (!run(field.network, tape, field.values, B, x, times, labels, v)) abort();
}

static void velocity(orw_tape *tape, orw_field field, float *v) {
    velocity_at(tape, field, t, v);
}

/* Also where all samples, or all but one, are at a solver's first step. */
static bool is_blend(orw_tape *tape, orw_field blended, orw_field tuned, orw_field reference) {
    static const float none[B] = {0}, last[B] = {[B - 1] = 1};
    const float *const times[] = {t, none, last}, *const shares[] = {g, none, last};
    float v[B * D], v_net[B * D], v_ref[B * D];
    for (int k = 0; k < 3; k++) {
        velocity_at(tape, blended, times[k], v);
        velocity_at(tape, tuned, times[k], v_net);
        velocity_at(tape, reference, times[k], v_ref);
        for (int i = 0; i < B * D; i++)
            if (!(fabsf(v[i] - v_ref[i] - shares[k][i / D] * (v_net[i] - v_ref[i])) < 1e-3f)) return false;
    }
    return true;
}

/* Of the sum of factor[i] <x_i, v_i>. The caller frees. */
static float *gradient_of(orw_tape *tape, orw_field field, const float *factor) {
    float *gradient = orw_network_values(field.network);
    orw_tape_begin(tape, true);
    orw_tensor *v = orw_field_velocity(&field, tape, gradient, B, t, x, labels);
    if (factor) v = orw_scale_samples(tape, v, factor);
    if (orw_tape_backward(tape, orw_weighted_sum(tape, orw_reshape(tape, v, 1, (int[]){B * D}), x), 1) != ORW_OK)
        abort();
    return gradient;
}

static void check_gradient(orw_tape *tape, const orw_network *blended, orw_field plain, const char *where) {
    ORW_LOCAL(orw_free) float *found = gradient_of(tape, (orw_field){blended, plain.values}, NULL);
    ORW_LOCAL(orw_free) float *expected = gradient_of(tape, plain, g);
    double error = 0, size = 0;
    for (size_t i = 0; i < orw_network_size(blended); i++)
        error += fabsf(found[i] - expected[i]), size += fabsf(expected[i]);
    ok(error < 1e-5 * size, "%s the gradient is g times the network's", where);
}

static void check_file(orw_tape *tape, orw_field blended) {
    ORW_LOCAL(orw_network_destroy) orw_network *network = NULL;
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = description_of("program=test");
    ORW_LOCAL(orw_free) float *values = NULL;
    float before[B * D], after[B * D];
    if (orw_model_save("blended.h5", blended.network, blended.values, about) != ORW_OK ||
        orw_model_load("blended.h5", &network, &values, NULL) != ORW_OK)
        abort();
    velocity(tape, blended, before);
    velocity(tape, (orw_field){network, values}, after);
    ok(memcmp((char *)before, (char *)after, sizeof before) == 0, "its file alone gives the same bits");
}

static void check_cost(orw_tape *tape, orw_field blended, orw_field reference) {
    float v[B * D];
    velocity(tape, reference, v);
    const double plain = orw_tape_operations(tape);
    velocity(tape, blended, v);
    ok(fabs(orw_tape_operations(tape) / plain - 1.6) < 1e-6, "the reference is asked for the three early samples only");
    velocity(tape, (orw_field){blended.network, reference.values}, v);
    ok(orw_tape_operations(tape) == plain, "and v_ref itself takes one pass");
}

static void check_texts(orw_tape *tape, const orw_field fields[3]) {
    static const float unit[] = {1, 0, 0, 1, -0.6f, 0.8f, 0, -1};
    const orw_text_vectors texts = {.count = 4, .width = 2, .length = 1, .unit = unit, .encoder = "e"};
    orw_network *network[4];
    orw_field given[4];
    for (int i = 0; i < 4; i++) {
        if ((i < 3 ? orw_network_give_texts(fields[i].network, fields[i].values, &texts, &network[i], &given[i].values)
                   : orw_network_fold_texts(network[0], given[0].values, &network[i], &given[i].values)) != ORW_OK)
            abort();
        given[i].network = network[i];
    }
    ok(is_blend(tape, given[0], given[1], given[2]), "new prompts reach the reference, too");
    ok(is_blend(tape, given[3], given[1], given[2]), "also as class labels");
    for (int i = 0; i < 4; i++) free(given[i].values), orw_network_destroy(&network[i]);
}

static double distance_near_noise(orw_tape *tape, orw_field one, orw_field other) {
    static const float early[B] = {0.01f, 0.02f, 0.03f, 0.04f, 0.05f};
    float v[B * D], w[B * D];
    double sum = 0;
    if (!run(one.network, tape, one.values, B, x, early, labels, v) ||
        !run(other.network, tape, other.values, B, x, early, labels, w))
        abort();
    for (int i = 0; i < B * D; i++) sum += pow((v[i] - w[i]) * early[i / D], 2);
    return sqrt(sum);
}

/* The networks differ in their last layer alone, and nearly all fitted times are blended, so the fit undoes that. */
static void check_unblend(orw_tape *tape, orw_field reference) {
    ORW_LOCAL(orw_network_destroy) orw_network *blended = NULL;
    ORW_LOCAL(orw_network_destroy) orw_network *plain = NULL;
    ORW_LOCAL(orw_free) float *tuned = orw_network_values(reference.network);
    ORW_LOCAL(orw_free) float *values = NULL;
    const orw_parameter *last =
        orw_network_parameter(reference.network, orw_network_find(reference.network, "conv_out.weight"));
    memcpy(tuned, reference.values, orw_network_size(reference.network) * sizeof *tuned);
    for (size_t i = 0; i < last->count; i++) tuned[last->offset + i] += 0.1f * x[i % (B * D)];
    tuned[last[1].offset + 1] += 0.5f;
    if (orw_network_blend(reference.network, reference.values, 1, &blended) != ORW_OK ||
        orw_network_unblend(blended, tuned, &(orw_blend_samples){B, x, labels}, 1, &plain, &values) != ORW_OK)
        abort();
    const orw_field wanted = {blended, tuned};
    const double left = distance_near_noise(tape, wanted, (orw_field){plain, values}) /
                        distance_near_noise(tape, wanted, (orw_field){reference.network, tuned});
    ok(orw_network_blend_until(plain) == 0 && left < 0.25, "one network follows the blend near noise (error %.3f)",
       left);
}

enum { SIDE = 32, TIMES = 24, LARGE = 2 * SIDE * SIDE };

/* What the velocity adds to the second channel's mean, on paths to a grey picture. Up to t = 0.15 a photograph keeps
 * that. */
static double added_colour(orw_tape *tape, orw_field field) {
    static float at[LARGE], v[LARGE];
    const double step = log(0.15 / 0.007) / TIMES;
    orw_stream stream = orw_stream_open(2, ORW_PURPOSE_TEST, 0, 0);
    double sum = 0;
    for (int i = 0; i < TIMES; i++) {
        const float time = (float)(0.007 * exp((i + 0.5) * step));
        orw_stream_normals(&stream, at, LARGE);
        for (int k = 0; k < LARGE; k++) at[k] *= 1 - time;
        if (!run(field.network, tape, field.values, 1, at, &time, NULL, v)) abort();
        for (int k = 1; k < LARGE; k += 2) sum += v[k] * time * step / (SIDE * SIDE);
    }
    return sum;
}

/* Fine-tuning for a colour shifts the predicted noise at all times, and the blend takes that back near noise. */
static void check_colour(orw_tape *tape) {
    static const float grey[LARGE];
    ORW_LOCAL(orw_network_destroy) orw_network *network = build(tiny, "height=32 width=32");
    ORW_LOCAL(orw_network_destroy) orw_network *blended = NULL;
    ORW_LOCAL(orw_network_destroy) orw_network *plain = NULL;
    ORW_LOCAL(orw_free) float *base = random_values(network, 1, 0.2f), *tuned = random_values(network, 1, 0.2f);
    ORW_LOCAL(orw_free) float *values = NULL;
    tuned[orw_network_parameter(network, orw_network_find(network, "conv_out.bias"))->offset + 1] -= 0.05f;
    if (orw_network_blend(network, base, 0.07, &blended) != ORW_OK ||
        orw_network_unblend(blended, tuned, &(orw_blend_samples){1, grey, NULL}, 1, &plain, &values) != ORW_OK)
        abort();
    const double before = added_colour(tape, (orw_field){network, base});
    const double kept = (added_colour(tape, (orw_field){plain, values}) - before) /
                        (added_colour(tape, (orw_field){blended, tuned}) - before);
    ok(fabs(kept - 1) < 0.1, "it keeps a gain in colour (%.3f of it)", kept);
}

/* Of two fields' predicted images at the first step of DDIM. */
static double image_distance(orw_tape *tape, orw_field one, orw_field other) {
    static float at[LARGE], v[LARGE], w[LARGE];
    const float time = 0.008f;
    orw_stream stream = orw_stream_open(3, ORW_PURPOSE_TEST, 0, 0);
    double sum = 0;
    orw_stream_normals(&stream, at, LARGE);
    if (!run(one.network, tape, one.values, 1, at, &time, NULL, v) ||
        !run(other.network, tape, other.values, 1, at, &time, NULL, w))
        abort();
    for (int k = 0; k < LARGE; k++) sum += pow(v[k] - w[k], 2);
    return sqrt(sum / LARGE);
}

/* Errors of single pixels near noise hardly move a sample of the ODE, but a scheduler clips them. */
static void check_image(orw_tape *tape) {
    static const float grey[LARGE];
    ORW_LOCAL(orw_network_destroy) orw_network *network = build(tiny, "height=32 width=32");
    ORW_LOCAL(orw_network_destroy) orw_network *blended = NULL;
    ORW_LOCAL(orw_network_destroy) orw_network *plain = NULL;
    ORW_LOCAL(orw_free) float *base = random_values(network, 1, 0.2f), *tuned = random_values(network, 1, 0.2f);
    ORW_LOCAL(orw_free) float *values = NULL;
    const orw_parameter *last = orw_network_parameter(network, orw_network_find(network, "conv_out.weight"));
    for (size_t i = 0; i < last->count; i++) tuned[last->offset + i] += 0.01f * x[i % (B * D)];
    if (orw_network_blend(network, base, 0.07, &blended) != ORW_OK ||
        orw_network_unblend(blended, tuned, &(orw_blend_samples){1, grey, NULL}, 1, &plain, &values) != ORW_OK)
        abort();
    const orw_field wanted = {blended, tuned};
    const double left = image_distance(tape, wanted, (orw_field){plain, values}) /
                        image_distance(tape, wanted, (orw_field){network, tuned});
    ok(left < 0.2, "and the predicted image near noise (error %.3f)", left);
}

int main(void) {
    ORW_LOCAL(orw_tape_destroy) orw_tape *tape = NULL;
    ORW_LOCAL(orw_network_destroy) orw_network *plain = build(tiny, "num_classes=3 text_width=2 text_encoder=e");
    ORW_LOCAL(orw_network_destroy) orw_network *network = NULL;
    ORW_LOCAL(orw_free) float *base = random_values(plain, 1, 0.2f), *values = random_values(plain, 2, 0.2f);
    const orw_parameter *centre = orw_network_parameter(plain, orw_network_find(plain, "texts.centre"));
    orw_parameter_read(centre, base, 0, centre->count, orw_parameter_data(centre, values)); /* it is never trained */
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, 0);
    orw_stream_normals(&stream, x, sizeof x / sizeof *x);
    if (orw_tape_create(&tape) != ORW_OK || orw_network_blend(plain, base, 0.25, &network) != ORW_OK) abort();
    const orw_field blended = {network, values}, tuned = {plain, values}, reference = {plain, base};
    ok(is_blend(tape, blended, tuned, reference), "v = v_ref + g (v_net - v_ref)");
    ok(!is_blend(tape, tuned, tuned, reference), "which is not v_net");
    check_gradient(tape, network, tuned, "away from the reference");
    check_gradient(tape, network, reference, "at the reference");
    check_file(tape, blended);
    check_cost(tape, blended, reference);
    check_texts(tape, (orw_field[]){blended, tuned, reference});
    check_unblend(tape, reference);
    check_colour(tape);
    check_image(tape);
    return done_testing();
}
