/* values.c - what stands in a flat vector: initialisation, the way between it and PyTorch's layout. */
#include "network.h"

#include <math.h>
#include <string.h>

static size_t taps_of(const orw_parameter *parameter) {
    return (size_t)parameter->shape[2] * (size_t)parameter->shape[3];
}

/* Where number `j` of PyTorch's array stands in the parameter's stored array. */
static size_t place(const orw_parameter *parameter, size_t j) {
    if (parameter->layout == ORW_LAYOUT_PLAIN) return j;
    size_t out = (size_t)parameter->shape[0], in = (size_t)parameter->shape[1];
    if (parameter->layout == ORW_LAYOUT_DENSE) return j % in * out + j / in;
    size_t taps = taps_of(parameter);
    size_t tap = j % taps, c = j / taps % in, n = j / taps / in;
    return parameter->layout == ORW_LAYOUT_PATCH ? (n * taps + tap) * in + c : (tap * in + c) * out + n;
}

float *orw_parameter_data(const orw_parameter *parameter, const float *values) {
    if (!parameter->frozen) return (float *)(uintptr_t)values + parameter->offset;
    return parameter->type == ORW_F32 ? parameter->held : NULL;
}

/* Number `i` as it is stored. */
static void *stored_at(const orw_parameter *parameter, const float *values, size_t i) {
    float *data = orw_parameter_data(parameter, values);
    return data ? (void *)(data + i) : (char *)parameter->held + i * orw_type_of(parameter->type)->size;
}

void orw_parameter_read(const orw_parameter *parameter, const float *values, size_t first, size_t count,
                        float *numbers) {
    orw_type_of(parameter->type)->widen(stored_at(parameter, values, first), numbers, count);
}

enum { TILE = 16 };

static size_t tile_end(size_t first, size_t count) {
    return count - first < TILE ? count : first + TILE;
}

/* to[columns, middle, rows] from from[rows, middle, columns], in tiles that use whole cache lines of both. */
static void swap_outer_axes(const float *from, size_t rows, size_t middle, size_t columns, float *to) {
    for (size_t front = 0; front < middle; front += TILE)
        for (size_t top = 0; top < rows; top += TILE)
            for (size_t left = 0; left < columns; left += TILE)
                for (size_t m = front; m < tile_end(front, middle); m++)
                    for (size_t j = left; j < tile_end(left, columns); j++)
                        for (size_t i = top; i < tile_end(top, rows); i++)
                            to[(j * middle + m) * rows + i] = from[(i * middle + m) * columns + j];
}

/* Matrices are stored as PyTorch has them, and nothing else is stored as anything but float32. */
void orw_parameter_export(const orw_parameter *parameter, const float *values, float *torch) {
    const float *stored = orw_parameter_data(parameter, values);
    const size_t out = (size_t)parameter->shape[0], in = (size_t)parameter->shape[1];
    if (parameter->layout == ORW_LAYOUT_PLAIN)
        orw_parameter_read(parameter, values, 0, parameter->count, torch);
    else if (parameter->layout == ORW_LAYOUT_DENSE)
        swap_outer_axes(stored, in, 1, out, torch);
    else if (parameter->layout == ORW_LAYOUT_PATCH)
        for (size_t j = 0; j < parameter->count; j++) torch[j] = stored[place(parameter, j)];
    else
        swap_outer_axes(stored, taps_of(parameter), in, out, torch);
}

void orw_parameter_import(const orw_parameter *parameter, const float *torch, float *values) {
    float *stored = orw_parameter_data(parameter, values);
    const size_t out = (size_t)parameter->shape[0], in = (size_t)parameter->shape[1];
    if (parameter->layout == ORW_LAYOUT_PLAIN)
        orw_type_of(parameter->type)->narrow(torch, stored_at(parameter, values, 0), parameter->count);
    else if (parameter->layout == ORW_LAYOUT_DENSE)
        swap_outer_axes(torch, out, 1, in, stored);
    else if (parameter->layout == ORW_LAYOUT_PATCH)
        for (size_t j = 0; j < parameter->count; j++) stored[place(parameter, j)] = torch[j];
    else
        swap_outer_axes(torch, out, in, taps_of(parameter), stored);
}

/* Number `i` of what is stored becomes x. */
static void put(const orw_parameter *parameter, void *stored, size_t i, double x) {
    const float value = (float)x;
    if (parameter->type == ORW_F32)
        ((float *)stored)[i] = value;
    else
        orw_type_of(parameter->type)->narrow(&value, (char *)stored + i * orw_type_of(parameter->type)->size, 1);
}

/* Sines and cosines of a place's column, then of its row (diffusers' PatchEmbed): places i * base / extent along each
 * side, frequencies 10000^(-j / (width/4)). */
static void place_waves(const orw_parameter *parameter, void *stored) {
    const int width = parameter->shape[2], quarter = width / 4, base = parameter->fan_in;
    const int extent = (int)lround(sqrt((double)parameter->shape[1]));
    for (int i = 0; i < parameter->shape[1]; i++)
        for (int j = 0; j < width; j++) {
            const float at = (float)(j < 2 * quarter ? i % extent : i / extent) * ((float)base / (float)extent);
            const double angle = at * pow(10000.0, -(double)(j % quarter) / quarter);
            put(parameter, stored, (size_t)i * (size_t)width + (size_t)j,
                j / quarter % 2 == 0 ? sin(angle) : cos(angle));
        }
}

/* Numbers are drawn in PyTorch's order, so that a layout chosen for speed never changes what a seed means. */
static void initialise(const orw_parameter *parameter, orw_stream *stream, void *stored) {
    double bound = 1.0 / sqrt((double)parameter->fan_in);
    switch (parameter->init) {
    case ORW_INIT_ZERO:
        for (size_t j = 0; j < parameter->count; j++) put(parameter, stored, j, 0);
        break;
    case ORW_INIT_ONE:
        for (size_t j = 0; j < parameter->count; j++) put(parameter, stored, j, 1);
        break;
    case ORW_INIT_UNIFORM:
        for (size_t j = 0; j < parameter->count; j++)
            put(parameter, stored, place(parameter, j), bound * (2.0 * orw_stream_uniform(stream) - 1.0));
        break;
    case ORW_INIT_NORMAL:
        orw_stream_normals(stream, stored, parameter->count);
        break;
    case ORW_INIT_POSITION:
        place_waves(parameter, stored);
        break;
    }
}

static void initialise_all(const orw_network *network, uint64_t seed, bool frozen, float *values) {
    memset(values, 0, network->size * sizeof *values); /* the padding counts in norms and digests */
    for (int i = 0; i < network->parameters; i++) {
        if (network->parameter[i].frozen && !frozen) continue;
        orw_stream stream = orw_stream_open(seed, ORW_PURPOSE_PARAMETERS, 0, (uint32_t)i);
        initialise(&network->parameter[i], &stream, stored_at(&network->parameter[i], values, 0));
    }
}

void orw_network_initialise(const orw_network *network, uint64_t seed, float *values) {
    initialise_all(network, seed, true, values);
}

void orw_network_adapt_values(const orw_network *adapted, uint64_t seed, float *values) {
    initialise_all(adapted, seed, false, values);
}
