/* test_muon.c - Muon against GSL's singular value decomposition, and which parameters it leaves to AdamW. */
#include <gsl/gsl_linalg.h>
#include <math.h>
#include <string.h>

#include "../model/support.h"
#include "../tap.h"
#include "fit/muon.h"

static float *floats(size_t count) {
    float *made = calloc(count, sizeof *made);
    if (!made) abort();
    return made;
}

static float *normals(size_t count, uint32_t index) {
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_TEST, 0, index);
    float *made = floats(count);
    orw_stream_normals(&stream, made, count);
    return made;
}

/* U f(S) V' of x = U S V', with f the published polynomial five times over, from singular values of 4-norm 1. */
static void by_decomposition(int rows, int columns, const float *x, float *out) {
    const bool tall = rows >= columns;
    const size_t m = (size_t)(tall ? rows : columns), n = (size_t)(tall ? columns : rows);
    gsl_matrix *u = gsl_matrix_alloc(m, n), *v = gsl_matrix_alloc(n, n);
    gsl_vector *s = gsl_vector_alloc(n);
    double fourth = 0;
    for (size_t i = 0; i < m * n; i++) u->data[i] = x[tall ? i : i % n * m + i / n];
    gsl_linalg_SV_decomp_jacobi(u, v, s);
    for (size_t k = 0; k < n; k++) fourth += pow(s->data[k], 4);
    for (size_t k = 0; k < n; k++) {
        double f = s->data[k] / pow(fourth, 0.25);
        for (int step = 0; step < 5; step++) f = 3.4445 * f - 4.7750 * pow(f, 3) + 2.0315 * pow(f, 5);
        s->data[k] = f;
    }
    for (size_t i = 0; i < m * n; i++) {
        double sum = 0;
        for (size_t k = 0; k < n; k++) sum += u->data[i / n * n + k] * s->data[k] * v->data[i % n * n + k];
        out[tall ? i : i % n * m + i / n] = (float)sum;
    }
    gsl_vector_free(s);
    gsl_matrix_free(v);
    gsl_matrix_free(u);
}

static double apart(size_t count, const float *found, const float *expected) {
    double difference = 0, whole = 0;
    for (size_t i = 0; i < count; i++) {
        difference += pow((double)found[i] - expected[i], 2);
        whole += pow(expected[i], 2);
    }
    return sqrt(difference / whole);
}

/* Columns that shrink to a hundredth make weak directions, as gradients have them. */
static void test_matrix(int rows, int columns, float size) {
    const size_t count = (size_t)rows * (size_t)columns;
    float *x = normals(count, 0), *found = floats(count), *expected = floats(count), *room = floats(4 * count);
    for (size_t i = 0; i < count; i++) x[i] *= size * powf(0.01f, (float)(i % (size_t)columns) / (float)columns);
    orw_orthogonalise(rows, columns, x, found, room);
    by_decomposition(rows, columns, x, expected);
    const double error = apart(count, found, expected);
    ok(error < 5e-3, "%d x %d, numbers of %g: as by the decomposition (%.1e)", rows, columns, (double)size, error);
    free(room), free(expected), free(found), free(x);
}

static void test_zero(void) {
    const float x[6] = {0};
    float out[6] = {1, 1, 1, 1, 1, 1}, room[16];
    orw_orthogonalise(2, 3, x, out, room);
    ok(out[0] == 0 && out[5] == 0, "a matrix without gradient does not move");
}

/* Two steps from the same values with the gradients g[0] and g[1], at the rates 0 and 0.01. */
static float *stepped(const orw_network *network, bool muon, const float *start, float *const g[2]) {
    const size_t P = orw_network_size(network);
    float *values = memcpy(floats(P), start, P * sizeof *start), *gradient = floats(P);
    orw_optimiser *optimiser = NULL;
    float *room = NULL;
    if (orw_optimiser_create(P, &optimiser) != ORW_OK || orw_muon_room(network, &room) != ORW_OK) abort();
    optimiser->weight_decay = 0.5;
    for (int step = 0; step < 2; step++) {
        optimiser->rate = 0.01 * step;
        memcpy(gradient, g[step], P * sizeof *gradient);
        if ((muon ? orw_muon_step(optimiser, network, values, gradient, room)
                  : orw_optimiser_step(optimiser, values, gradient)) != ORW_OK)
            abort();
    }
    orw_optimiser_destroy(&optimiser);
    free(room), free(gradient);
    return values;
}

/* In PyTorch's order, where a matrix's rows are its outputs. */
static void check_matrix(const orw_parameter *parameter, const float *start, float *const g[2], const float *after) {
    const size_t count = parameter->count;
    const int rows = parameter->shape[0], columns = (int)count / rows;
    float *a = floats(count), *b = floats(count), *expected = floats(count);
    orw_parameter_export(parameter, g[0], a);
    orw_parameter_export(parameter, g[1], b);
    for (size_t i = 0; i < count; i++) a[i] = 0.95f * 0.95f * a[i] + 1.95f * b[i];
    by_decomposition(rows, columns, a, expected);
    orw_parameter_export(parameter, start, a);
    orw_parameter_export(parameter, after, b);
    for (size_t i = 0; i < count; i++) a[i] = (0.995f * a[i] - b[i]) / (0.01f * 0.2f * sqrtf(fmaxf(rows, columns)));
    const double error = apart(count, a, expected);
    ok(error < 5e-3, "%s moves along its orthogonalised momentum (%.1e)", parameter->name, error);
    free(expected), free(b), free(a);
}

static void test_network(void) {
    static const char *const by_muon[] = {"time_embed.0.weight", "input_blocks.1.0.in_layers.2.weight",
                                          "middle_block.1.qkv.weight"};
    static const char *const by_adam[] = {"input_blocks.0.0.weight", "out.2.weight", "label_emb.weight",
                                          "input_blocks.1.0.in_layers.0.weight", "input_blocks.1.0.in_layers.2.bias"};
    orw_network *network = build("kind=unet in_channels=3 height=4 width=4 num_channels=16 channel_mult=1 groups=4 "
                                 "num_res_blocks=1 attention_resolutions=4",
                                 "class_cond=true num_classes=20");
    if (!ok(network, "a network: %s", orw_error_text())) return;
    const size_t P = orw_network_size(network);
    float *start = random_values(network, 1, 0.05f), *g[2] = {normals(P, 1), normals(P, 2)};
    float *muon = stepped(network, true, start, g), *adam = stepped(network, false, start, g);
    for (size_t i = 0; i < sizeof by_muon / sizeof *by_muon; i++)
        check_matrix(orw_network_parameter(network, orw_network_find(network, by_muon[i])), start, g, muon);
    for (size_t i = 0; i < sizeof by_adam / sizeof *by_adam; i++) {
        const orw_parameter *p = orw_network_parameter(network, orw_network_find(network, by_adam[i]));
        ok(apart(p->count, muon + p->offset, adam + p->offset) < 1e-6, "%s is left to AdamW", p->name);
    }
    free(adam), free(muon), free(g[1]), free(g[0]), free(start);
    orw_network_destroy(&network);
}

int main(void) {
    test_matrix(16, 144, 1);
    test_matrix(144, 16, 1e-6f);
    test_matrix(24, 24, 1e3f);
    test_zero();
    test_network();
    return done_testing();
}
