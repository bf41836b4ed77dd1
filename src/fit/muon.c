/* muon.c - Muon's step from the reduced gradient, by one rank or shared among all. */
#include "muon.h"
#include "optimiser.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "model/torch.h"

enum { ITERATIONS = 5, LEAST_SIDE = 16 };
static const float momentum = 0.95f;

static void product(int n, const float *a, const float *b, float *c) {
    orw_gemm(false, false, n, n, n, 1, a, n, b, n, 0, c, n);
}

/* Newton and Schulz's iteration X <- (a + b X X' + c (X X')^2) X with Muon's coefficients. It runs on X X' alone and
 * gathers the factors: a convolution's matrix is nine times as long as it is wide. Unlike the published code it starts
 * from X / sqrt(|X X'|), not X / |X| (Frobenius norms), so small singular values come nearer to 1. */
void orw_orthogonalise(int rows, int columns, const float *x, float *out, float *room) {
    const float a = 3.4445f, b = -4.7750f, c = 2.0315f;
    const bool wide = rows <= columns;
    const int n = wide ? rows : columns;
    const size_t square = (size_t)n * (size_t)n;
    float *gram = room, *factor = room + square, *all = room + 2 * square, *spare = room + 3 * square;
    orw_gemm(!wide, wide, n, n, wide ? columns : rows, 1, x, columns, x, columns, 0, gram, n);
    double squares = 0;
    for (size_t i = 0; i < square; i++) squares += (double)gram[i] * gram[i];
    const double norm = sqrt(squares) + 1e-30;
    for (size_t i = 0; i < square; i++) gram[i] = (float)(gram[i] / norm);
    for (int k = 0; k < ITERATIONS; k++) {
        product(n, gram, gram, factor);
        for (size_t i = 0; i < square; i++) factor[i] = c * factor[i] + b * gram[i];
        for (size_t i = 0; i < square; i += (size_t)n + 1) factor[i] += a;
        if (k > 0) product(n, factor, all, spare);
        memcpy(all, k > 0 ? spare : factor, square * sizeof *all);
        if (k == ITERATIONS - 1) break;
        product(n, factor, gram, spare);
        product(n, spare, factor, gram);
    }
    const float scale = (float)(1 / sqrt(norm));
    if (wide)
        orw_gemm(false, false, rows, columns, n, scale, all, n, x, columns, 0, out, columns);
    else
        orw_gemm(false, true, rows, columns, n, scale, x, columns, all, n, 0, out, columns);
}

/* The network's parameters with their shapes. NULL ends them. */
static const orw_parameter *parameter_at(const orw_network *network, int i) {
    int count = orw_network_parameter_count(network);
    const orw_parameter *all =
        orw_network_is_torch(network) ? orw_torch_tensors(&count) : orw_network_parameter(network, 0);
    return i < count ? all + i : NULL;
}

/* The parameter's sides as it is stored, outputs against all else; false if it is left to AdamW. */
static bool is_matrix(const orw_parameter *parameter, int *rows, int *columns) {
    if (parameter->frozen || parameter->rank < 2 || parameter->init == ORW_INIT_NORMAL) return false;
    if (parameter->shape[0] < LEAST_SIDE || parameter->shape[1] < LEAST_SIDE) return false;
    const int outputs = parameter->shape[0], inputs = (int)(parameter->count / (size_t)outputs);
    const bool inputs_first = parameter->layout == ORW_LAYOUT_CONV || parameter->layout == ORW_LAYOUT_DENSE;
    *rows = inputs_first ? inputs : outputs;
    *columns = inputs_first ? outputs : inputs;
    return true;
}

orw_status orw_muon_room(const orw_network *network, float **room) {
    size_t most = 1;
    for (int i = 0, rows, columns; parameter_at(network, i); i++) {
        if (!is_matrix(parameter_at(network, i), &rows, &columns)) continue;
        const size_t n = (size_t)(rows < columns ? rows : columns), needed = (size_t)rows * (size_t)columns + 4 * n * n;
        if (needed > most) most = needed;
    }
    *room = malloc(most * sizeof **room);
    return *room ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for Muon's %zu numbers", most);
}

/* Nesterov's momentum, in place of the gradient. */
static void add_momentum(size_t count, float *moment, float *gradient) {
    for (size_t i = 0; i < count; i++) {
        moment[i] = momentum * moment[i] + gradient[i];
        gradient[i] += momentum * moment[i];
    }
}

/* The step's root mean square is about 0.2 of the rate, like AdamW's, so that one rate serves both (Liu et al. 2025,
 * arXiv 2502.16982). */
static void move_matrix(const orw_optimiser *optimiser, int rows, int columns, float *values, const float *gradient,
                        float *direction) {
    const size_t count = (size_t)rows * (size_t)columns, n = (size_t)(rows < columns ? rows : columns);
    orw_orthogonalise(rows, columns, gradient, direction, direction + count);
    const float rate = (float)(optimiser->rate_now * 0.2 * sqrt((double)(count / n)));
    const float keep = (float)(1 - optimiser->rate_now * optimiser->weight_decay);
    for (size_t i = 0; i < count; i++) values[i] = keep * values[i] - rate * direction[i];
}

/* Multiply-adds of orw_orthogonalise for parameter i; 0 if it is left to AdamW. */
static double work_of(const orw_network *network, int i) {
    int rows, columns;
    if (!is_matrix(parameter_at(network, i), &rows, &columns)) return 0;
    const double n = rows < columns ? rows : columns;
    return n * (2.0 * rows * columns + (4 * ITERATIONS - 3) * n * n);
}

static double total_work(const orw_network *network) {
    double all = 0;
    for (int i = 0; parameter_at(network, i); i++) all += work_of(network, i);
    return all;
}

double orw_muon_largest_share(const orw_network *network) {
    double most = 0;
    for (int i = 0; parameter_at(network, i); i++) most = fmax(most, work_of(network, i));
    return most > 0 ? most / total_work(network) : 1;
}

/* The matrices in their order, cut into one run of about equal work per rank. */
typedef struct matrix_shares {
    double done, per_rank;
} matrix_shares;

static matrix_shares shares_of(const orw_network *network, int ranks) {
    return (matrix_shares){0, total_work(network) / ranks};
}

static int next_owner(matrix_shares *shares, double work) {
    shares->done += work;
    return (int)((shares->done - work / 2) / shares->per_rank);
}

void orw_muon_balance(const orw_network *network, int slices, size_t *bounds) {
    matrix_shares shares = shares_of(network, slices);
    int slice = 0;
    for (int i = 0; parameter_at(network, i); i++) {
        const double work = work_of(network, i);
        const int owner = work > 0 ? next_owner(&shares, work) : slice;
        while (slice < owner) bounds[++slice] = parameter_at(network, i)->offset;
    }
    while (slice < slices) bounds[++slice] = orw_network_size(network);
}

static void move_parameter(orw_optimiser *optimiser, const orw_parameter *parameter, float *values, float *gradient,
                           float *room) {
    const size_t at = parameter->offset;
    int rows, columns;
    if (is_matrix(parameter, &rows, &columns)) {
        add_momentum(parameter->count, optimiser->moment1 + at, gradient + at);
        move_matrix(optimiser, rows, columns, values + at, gradient + at, room);
    } else if (!parameter->frozen) {
        orw_optimiser_move(optimiser, at, parameter->count, values, gradient);
    }
}

void orw_muon_move(orw_optimiser *optimiser, const orw_network *network, orw_slice slice, float *values,
                   float *gradient, float *room) {
    for (int i = 0; parameter_at(network, i); i++) {
        const orw_parameter *parameter = parameter_at(network, i);
        if (parameter->offset >= slice.first && parameter->offset < slice.first + slice.count)
            move_parameter(optimiser, parameter, values, gradient, room);
    }
}

orw_status orw_muon_step(orw_optimiser *optimiser, const orw_network *network, float *values, float *gradient,
                         float *room) {
    ORW_CALL(orw_optimiser_advance(optimiser, gradient));
    orw_muon_move(optimiser, network, (orw_slice){.count = orw_network_size(network)}, values, gradient, room);
    return ORW_OK;
}
