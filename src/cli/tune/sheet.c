/* sheet.c - before-after.png: the base model's samples above the policy's, each half under its label. */
#include <stdlib.h>
#include <string.h>

#include "space/space.h"
#include "store/store.h"
#include "tune.h"

enum { COLUMNS = 16, ARRAY_COLUMNS = 9, MOST_ROWS = 3, SCALE = 2, GAP = 1, LABEL_ROWS = 7, MARGIN = 2 };

/* clang-format off */
static const char *const labels[2][LABEL_ROWS] = {{"####  ##### #####  ###  ####  #####",
                                                   "#   # #     #     #   # #   # #    ",
                                                   "#   # #     #     #   # #   # #    ",
                                                   "####  ####  ####  #   # ####  #### ",
                                                   "#   # #     #     #   # # #   #    ",
                                                   "#   # #     #     #   # #  #  #    ",
                                                   "####  ##### #      ###  #   # #####"},
                                                  {" ###  ##### ##### ##### ####       ",
                                                   "#   # #       #   #     #   #      ",
                                                   "#   # #       #   #     #   #      ",
                                                   "##### ####    #   ####  ####       ",
                                                   "#   # #       #   #     # #        ",
                                                   "#   # #       #   #     #  #       ",
                                                   "#   # #       #   ##### #   #      "}};
/* clang-format on */

typedef struct canvas {
    int width, channels;
    uint8_t *pixels;
} canvas;

static void fill_square(const canvas *on, int top, int left, int side, const uint8_t *colour) {
    for (int y = top; y < top + side; y++)
        for (int x = left; x < left + side; x++)
            memcpy(on->pixels + ((size_t)y * (size_t)on->width + (size_t)x) * (size_t)on->channels, colour,
                   (size_t)on->channels);
}

static void draw_label(const canvas *on, int top, int dot, const char *const *rows) {
    static const uint8_t black[3] = {0};
    for (int y = 0; y < LABEL_ROWS; y++)
        for (int x = 0; rows[y][x]; x++)
            if (rows[y][x] == '#') fill_square(on, top + (MARGIN + y) * dot, (1 + x) * dot, dot, black);
}

static void draw_samples(const canvas *on, int top, const orw_samples *samples, int columns, int rows, int scale) {
    const uint8_t *pixel = samples->pixels;
    for (int i = 0; i < rows * columns; i++) {
        const int upper = top + i / columns * (samples->height * scale + GAP);
        const int left = i % columns * (samples->width * scale + GAP);
        for (int y = 0; y < samples->height; y++)
            for (int x = 0; x < samples->width; x++, pixel += samples->channels)
                fill_square(on, upper + y * scale, left + x * scale, scale, pixel);
    }
}

static orw_status write_halves(const char *path, const orw_samples *const halves[2], int scale) {
    const orw_samples *first = halves[0];
    const int columns = first->count < COLUMNS ? first->count : COLUMNS;
    const int rows = first->count / columns < MOST_ROWS ? first->count / columns : MOST_ROWS;
    const int width = columns * (first->width * scale + GAP) - GAP;
    const int dot = 2 + width / 1000; /* the labels stay legible where a wide sheet is scaled down */
    const int label_width = (2 + (int)strlen(labels[0][0])) * dot, label_height = (LABEL_ROWS + 2 * MARGIN) * dot;
    const int half = label_height + rows * (first->height * scale + GAP) - GAP;
    /* Without transparency, or any further channels. */
    canvas sheet = {width > label_width ? width : label_width, first->channels < 3 ? 1 : 3, NULL};
    const size_t bytes = 2 * (size_t)half * (size_t)sheet.width * (size_t)sheet.channels;
    ORW_LOCAL(orw_free) uint8_t *pixels = sheet.pixels = malloc(bytes);
    if (!pixels) return orw_error(ORW_ERR_SYSTEM, "%s: out of memory", path);
    memset(pixels, 255, bytes);
    for (int h = 0; h < 2; h++) {
        draw_label(&sheet, h * half, dot, labels[h]);
        draw_samples(&sheet, h * half + label_height, halves[h], columns, rows, scale);
    }
    return orw_png_write(path, 2 * half, sheet.width, sheet.channels, pixels);
}

static orw_status write_plots(const char *path, const orw_sheet *const sheets[2]) {
    const orw_plot_layout layout = {.rows = MOST_ROWS, .columns = ARRAY_COLUMNS, .scale = SCALE};
    ORW_LOCAL(orw_samples_free) orw_samples plots = {0};
    ORW_CALL(orw_plot_arrays(sheets, 2, 2, layout, &plots));
    orw_samples before = plots, after = plots;
    before.count = after.count = 1;
    after.pixels += (size_t)plots.height * (size_t)plots.width * (size_t)plots.channels;
    return write_halves(path, (const orw_samples *const[]){&before, &after}, 1);
}

/* Both evaluations start from the same noise. */
orw_status orw_tune_write_sheet(const char *path, const tune_run *run) {
    ORW_LOCAL(orw_samples_free) orw_samples before = {0}, after = {0};
    ORW_LOCAL(orw_samples_free_rows) orw_sheet *base = NULL, *tuned = NULL;
    const char *of_base = ORW_FORMAT("%s/../base/samples/final.h5", run->folder);
    const char *of_policy = ORW_FORMAT("%s/samples/final.h5", run->folder);
    ORW_CALL(orw_samples_read_rows(of_base, &base));
    ORW_CALL(orw_samples_read_rows(of_policy, &tuned));
    if (base && tuned && strcmp(base->columns->text, tuned->columns->text) == 0)
        return write_plots(path, (const orw_sheet *const[]){base, tuned});
    ORW_CALL(orw_samples_read(of_base, &before));
    ORW_CALL(orw_samples_read(of_policy, &after));
    if (before.count != after.count || before.height != after.height || before.width != after.width ||
        before.channels != after.channels || after.count < 1)
        return orw_error(ORW_ERR_INPUT, "%s: its samples differ from the base model's in number or size", run->folder);
    return write_halves(path, (const orw_samples *const[]){&before, &after}, SCALE);
}
