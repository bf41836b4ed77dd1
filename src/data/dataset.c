/* dataset.c - data sets in memory, and how a pixel becomes a number and back. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "dataset.h"

orw_dataset *orw_dataset_allocate(void) {
    orw_tabular *table = calloc(1, sizeof *table);
    return (orw_dataset *)table;
}

const orw_tabular *orw_tabular_of(const orw_dataset *dataset) {
    const bool is_table = dataset && !dataset->pixels && dataset->height == 1 && dataset->width == 1;
    return is_table ? (const orw_tabular *)dataset : NULL;
}

void orw_dataset_destroy(orw_dataset **dataset) {
    if (!dataset || !*dataset) return;
    if (orw_tabular_of(*dataset)) {
        orw_tabular_of(*dataset)->methods->destroy(&((orw_tabular *)*dataset)->columns);
        free(((orw_tabular *)*dataset)->rows);
    }
    free((*dataset)->pixels);
    free((*dataset)->labels);
    free((*dataset)->nouns);
    for (int i = 0; (*dataset)->captions && i < (*dataset)->count; i++) free((*dataset)->captions[i]);
    free((*dataset)->captions);
    free((*dataset)->conditions);
    free(*dataset);
    *dataset = NULL;
}

void orw_dataset_image(const orw_dataset *dataset, int i, bool flip, float *x) {
    int width = dataset->width, channels = dataset->channels;
    const orw_tabular *table = orw_tabular_of(dataset);
    if (table) {
        memcpy(x, table->rows + (size_t)i * (size_t)channels, (size_t)channels * sizeof *x);
        return;
    }
    const uint8_t *row = dataset->pixels + (size_t)i * (size_t)dataset->height * (size_t)width * (size_t)channels;
    for (int y = 0; y < dataset->height; y++, row += width * channels) {
        for (int column = 0; column < width; column++) {
            const uint8_t *pixel = row + (flip ? width - 1 - column : column) * channels;
            for (int c = 0; c < channels; c++) *x++ = orw_from_pixel(pixel[c]);
        }
    }
}

size_t orw_dataset_vector_size(const orw_dataset *dataset) {
    const orw_tabular *table = orw_tabular_of(dataset);
    return table ? (size_t)table->methods->varying(table->columns)
                 : (size_t)dataset->height * (size_t)dataset->width * (size_t)dataset->channels;
}

void orw_dataset_vector(const orw_dataset *dataset, int i, float *x) {
    const orw_tabular *table = orw_tabular_of(dataset);
    if (table)
        table->methods->standardise(table->columns, 1, table->rows + (size_t)i * (size_t)dataset->channels, x);
    else
        orw_dataset_image(dataset, i, false, x);
}

int orw_dataset_spread(const orw_dataset *dataset, int i, int count) {
    return (int)((int64_t)i * dataset->count / count);
}

uint8_t orw_pixel(float x) {
    float scaled = (x + 1.0f) * 127.5f + 0.5f;
    if (!(scaled > 0.0f)) return 0; /* also NaN */
    return scaled >= 255.0f ? 255 : (uint8_t)scaled;
}

/* As orw_pixel, without a branch: the compiler makes vectors of it. */
void orw_round_pixels(size_t count, float *x) {
    for (size_t k = 0; k < count; k++) {
        float scaled = (x[k] + 1.0f) * 127.5f + 0.5f;
        scaled = scaled > 0.0f ? scaled : 0.0f;
        x[k] = (float)(int)(scaled < 255.0f ? scaled : 255.0f) / 127.5f - 1;
    }
}
