/* patches.c - an image as a tower takes it: resized, cut and normalised, in squares that have positions. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "data/data.h"
#include "tower.h"

static orw_resize_axis middle_of(int from, int to, int count) {
    return (orw_resize_axis){.from = from, .to = to, .first = (to - count) / 2, .count = count};
}

static orw_status resize(const orw_processor *p, int height, int width, int channels, const uint8_t *image,
                         uint8_t *seen) {
    const int shorter = height < width ? height : width;
    const int down = p->shortest ? (int)((int64_t)p->shortest * height / shorter) : p->resized_height,
              across = p->shortest ? (int)((int64_t)p->shortest * width / shorter) : p->resized_width;
    return orw_resize(p->filter, middle_of(height, down, p->height), middle_of(width, across, p->width), channels,
                      image, (size_t)width * (size_t)channels, seen);
}

/* Pixels behind the last whole patch are not seen; grey is taken three times. */
static void cut(const orw_processor *p, int P, int channels, const uint8_t *seen, float *patches) {
    float value[3][256];
    for (int c = 0; c < 3; c++)
        for (int byte = 0; byte < 256; byte++)
            value[c][byte] = ((float)byte * p->rescale - p->mean[c]) / p->deviation[c];
    const int rows = p->height / P, columns = p->width / P;
    for (int i = 0; i < rows * columns * 3; i++) {
        const int c = i % 3, left = i / 3 % columns * P, top = i / 3 / columns * P;
        const uint8_t *corner = seen + (top * p->width + left) * channels + c % channels;
        for (int y = 0; y < P; y++)
            for (int x = 0; x < P; x++) *patches++ = value[c][corner[(y * p->width + x) * channels]];
    }
}

orw_status orw_tower_patches(const orw_tower_plan *plan, int height, int width, int channels, const float *x,
                             float *patches) {
    const orw_processor *p = &plan->processor;
    const size_t count = (size_t)height * (size_t)width * (size_t)channels;
    uint8_t *image = calloc(count + (size_t)(p->height * p->width * channels), 1);
    if (!image) return orw_error(ORW_ERR_SYSTEM, "no memory for an image of %d x %d", height, width);
    for (size_t i = 0; i < count; i++) image[i] = orw_pixel(x[i]);
    const orw_status status = resize(p, height, width, channels, image, image + count);
    if (status == ORW_OK) cut(p, plan->patch, channels, image + count, patches);
    free(image);
    return status;
}

/* Neighbour `tap` of four of place i among `to`, in a row of `from`, and its weight. This is PyTorch's bicubic, not
 * Pillow's: a = -3/4, the edge repeated, and no wider where the result is coarser. */
static double neighbour(int from, int to, int i, int tap, int *index) {
    const double a = -0.75, place = (i + 0.5) * from / to - 0.5;
    const int k = (int)floor(place) - 1 + tap;
    const double d = fabs(place - k);
    *index = k < 0 ? 0 : k >= from ? from - 1 : k;
    return d <= 1 ? ((a + 2) * d - (a + 3)) * d * d + 1 : a * (((d - 5) * d + 8) * d - 4);
}

/* weight[from] of all places for place i among `to`. With antialiasing PyTorch's bicubic is Pillow's. */
static void weigh_smoothly(int from, int to, int i, double *weight) {
    const double scale = (double)from / to;
    double sum = 0;
    for (int k = 0; k < from; k++) {
        const double d = fabs(k + 0.5 - (i + 0.5) * scale) / fmax(scale, 1);
        sum += weight[k] = d < 1 ? (1.5 * d - 2.5) * d * d + 1 : d < 2 ? -0.5 * (((d - 5) * d + 8) * d - 4) : 0;
    }
    for (int k = 0; k < from; k++) weight[k] /= sum;
}

static void fit_smoothly(const orw_tower_plan *plan, const float *learned, int row, int column, float *position) {
    double down[ORW_TOWER_SIDE], across[ORW_TOWER_SIDE];
    const size_t D = (size_t)plan->width;
    weigh_smoothly(plan->grid, plan->processor.height / plan->patch, row, down);
    weigh_smoothly(plan->grid, plan->processor.width / plan->patch, column, across);
    for (int y = 0; y < plan->grid; y++)
        for (int x = 0; down[y] != 0 && x < plan->grid; x++) {
            const float weight = (float)(down[y] * across[x]), *from = learned + (size_t)(y * plan->grid + x) * D;
            for (size_t d = 0; weight != 0 && d < D; d++) position[d] += weight * from[d];
        }
}

void orw_tower_fit_positions(const orw_tower_plan *plan, const float *learned, float *positions) {
    const int rows = plan->processor.height / plan->patch, columns = plan->processor.width / plan->patch;
    const size_t D = (size_t)plan->width;
    for (int i = 0; i < rows * columns; i++, positions += D) {
        memset(positions, 0, D * sizeof *positions);
        if (plan->antialiases) {
            fit_smoothly(plan, learned, i / columns, i % columns, positions);
            continue;
        }
        for (int tap = 0, y, x; tap < 4 * 4; tap++) {
            const double weight = neighbour(plan->grid, rows, i / columns, tap / 4, &y) *
                                  neighbour(plan->grid, columns, i % columns, tap % 4, &x);
            const float *from = learned + (size_t)(y * plan->grid + x) * D;
            for (size_t d = 0; d < D; d++) positions[d] += (float)weight * from[d];
        }
    }
}
