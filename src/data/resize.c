/* resize.c - images of one size and colour, whatever they were. The filter is Pillow's BILINEAR (Resample.c of Pillow,
 * after an idea of Heckbert's): a triangle, as wide as a pixel of the result where that is the coarser one, along rows
 * and then along columns, in integers: the same bits on any machine. Its BICUBIC, which encoders ask for, reaches twice
 * as far. */
#include "resize.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sets.h"

enum { bits = 22 }; /* behind the point of a weight: 32, less 8 of a pixel and 2 to be safe */

/* The pixels of a row, or column, that one pixel of the result is made of. */
typedef struct taps {
    int first, count;
    int32_t *weight; /* [count] */
} taps;

static double triangle(double x) {
    x = fabs(x);
    return x < 1 ? 1 - x : 0;
}

/* Keys (1981), a = -1/2. */
static double cubic(double x) {
    x = fabs(x);
    return x < 1 ? (1.5 * x - 2.5) * x * x + 1 : x < 2 ? (((x - 5) * x + 8) * x - 4) * -0.5 : 0;
}

/* taps[axis.count] and their weights, in one piece of memory; NULL: there is none. */
static taps *make_taps(orw_filter filter, orw_resize_axis axis) {
    double (*const shape)(double) = filter == ORW_FILTER_BICUBIC ? cubic : triangle;
    const double scale = (double)axis.from / axis.to, wide = scale > 1 ? scale : 1,
                 reach = filter == ORW_FILTER_BICUBIC ? 2 * wide : wide;
    const size_t most = 2 * (size_t)ceil(reach) + 1;
    taps *made = malloc((size_t)axis.count * (sizeof *made + most * sizeof *made->weight));
    for (int i = 0; made && i < axis.count; i++) {
        double center = (axis.first + i + 0.5) * scale, sum = 0;
        int low = (int)(center - reach + 0.5), high = (int)(center + reach + 0.5);
        if (low < 0) low = 0;
        if (high > axis.from) high = axis.from;
        made[i] = (taps){low, high - low, (int32_t *)(made + axis.count) + (size_t)i * most};
        for (int k = low; k < high; k++) sum += shape((k - center + 0.5) / wide);
        for (int k = low; k < high; k++)
            made[i].weight[k - low] = (int32_t)lround(shape((k - center + 0.5) / wide) / sum * (1 << bits));
    }
    return made;
}

/* One pixel of the result from pixels `stride` bytes apart. */
static uint8_t weigh(const taps *tap, const uint8_t *from, size_t stride) {
    int32_t sum = 1 << (bits - 1);
    for (int k = 0; k < tap->count; k++) sum += tap->weight[k] * from[(size_t)(tap->first + k) * stride];
    sum >>= bits;
    return (uint8_t)(sum < 0 ? 0 : sum > 255 ? 255 : sum);
}

orw_status orw_resize(orw_filter filter, orw_resize_axis down, orw_resize_axis across, int channels,
                      const uint8_t *image, size_t stride, uint8_t *resized) {
    const size_t C = (size_t)channels, narrow = (size_t)across.count * C;
    taps *of_row = make_taps(filter, across), *of_column = make_taps(filter, down);
    uint8_t *rows = malloc((size_t)down.from * narrow); /* the image, resized along its rows */
    const bool ready = of_row && of_column && rows;
    for (int y = 0; ready && y < down.from; y++)
        for (int x = 0; x < across.count; x++)
            for (size_t c = 0; c < C; c++)
                rows[(size_t)y * narrow + (size_t)x * C + c] = weigh(&of_row[x], image + (size_t)y * stride + c, C);
    for (int y = 0; ready && y < down.count; y++)
        for (size_t i = 0; i < narrow; i++) resized[(size_t)y * narrow + i] = weigh(&of_column[y], rows + i, narrow);
    free(rows);
    free(of_column);
    free(of_row);
    return ready ? ORW_OK
                 : orw_error(ORW_ERR_SYSTEM, "no memory to resize an image of %d x %d", down.from, across.from);
}

/* The largest square in the middle of each image becomes `size` wide. */
static orw_status resize(int size, int count, int *height, int *width, int channels, uint8_t **pixels) {
    const int side = *height < *width ? *height : *width;
    const orw_resize_axis axis = {.from = side, .to = size, .count = size};
    const size_t C = (size_t)channels, stride = (size_t)*width * C, to = (size_t)size * (size_t)size * C;
    const uint8_t *square = *pixels + (size_t)((*height - side) / 2) * stride + (size_t)((*width - side) / 2) * C;
    uint8_t *resized = (size_t)count * to <= ORW_MOST_BYTES ? malloc((size_t)count * to) : NULL;
    orw_status status =
        resized ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d images of %d x %d", count, size, size);
    for (size_t i = 0; i < (size_t)count && status == ORW_OK; i++)
        status = orw_resize(ORW_FILTER_BILINEAR, axis, axis, channels, square + i * (size_t)*height * stride, stride,
                            resized + i * to);
    if (status != ORW_OK) {
        free(resized);
        return status;
    }
    free(*pixels);
    *pixels = resized;
    *height = *width = size;
    return ORW_OK;
}

/* In place: three bytes become one. */
static void make_grey(size_t count, uint8_t *pixels) {
    for (size_t i = 0; i < count; i++) {
        const uint8_t *rgb = pixels + 3 * i;
        pixels[i] = (uint8_t)((19595u * rgb[0] + 38470u * rgb[1] + 7471u * rgb[2] + 0x8000u) >> 16);
    }
}

static orw_status make_rgb(size_t count, uint8_t **pixels) {
    uint8_t *rgb = 3 * count <= ORW_MOST_BYTES ? malloc(3 * count) : NULL;
    if (!rgb) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu pixels", count);
    for (size_t i = 0; i < count; i++) memset(rgb + 3 * i, (*pixels)[i], 3);
    free(*pixels);
    *pixels = rgb;
    return ORW_OK;
}

orw_status orw_pixels_reshape(const orw_dataset_options *options, int count, int *height, int *width, int *channels,
                              uint8_t **pixels) {
    const int size = options->size;
    if (size && (*height != size || *width != size)) ORW_CALL(resize(size, count, height, width, *channels, pixels));
    const size_t all = (size_t)count * (size_t)*height * (size_t)*width;
    if (options->colour == ORW_COLOUR_GREY && *channels == 3) {
        make_grey(all, *pixels);
        uint8_t *less = realloc(*pixels, all);
        if (less) *pixels = less;
        *channels = 1;
    } else if (options->colour == ORW_COLOUR_RGB && *channels == 1) {
        ORW_CALL(make_rgb(all, pixels));
        *channels = 3;
    }
    return ORW_OK;
}
