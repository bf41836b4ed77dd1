/* grid.c - `orw grid`: a contact sheet of samples or of a data set's images. */
#include "scenes/scenes.h"

#include <limits.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "images.h"
#include "space/space.h"
#include "table/tabular.h"

static const char usage[] =
    "usage: orw grid FILE|NAME OUT.png [--count N] [--columns C] [--scale S] [--first I] [--set KEY=VALUE]...\n"
    "Contact sheet of a samples file or of a data set, as PNG; says how many images there are, how large, and their\n"
    "mean. Captions are listed on stdout: index, caption and, of scenes, what is to be seen, separated by tabs.\n"
    "Arrays are plotted: points as a scatter plot, sequences as curves, and fields as images scaled to their range.\n"
    "(orw grid --dataset NAME OUT.png means the same.)\n"
    "\n"
    "  NAME             mnist:train, mnist:test, fashion:train, fashion:test, cifar10:train, cifar10:test,\n"
    "                   cifar10:FILE.bin, drawn:train, drawn:test, sprites:SEED:COUNT, scenes:SEED:COUNT,\n"
    "                   folder:DIR, npy:IMAGES[,LABELS], hdf5:FILE:/SET[,/LABELS], idx:IMAGES[,LABELS]\n"
    "  --count N        images (default 64, or what there is; 25 curves or fields; all points)\n"
    "  --columns C      images per row (default: about as many as rows)\n"
    "  --scale S        pixels per pixel (default 2)\n"
    "  --first I        number of the first image (default 0)\n"
    "  --below FILE     the same images of another samples file in the next rows, to compare runs; may be repeated.\n"
    "                   Each gets one row, unless --columns says otherwise\n"
    "  --axes FILE      of arrays: the axes also span this samples file, as they do those below; may be repeated\n"
    "  --set KEY=VALUE  data.size=32, data.colour=grey; of sprites and scenes scenes.objects=3, ...; --keys lists "
    "them\n"
    "  --keys           these keys, with defaults and meaning\n";

static const orw_option *const tables[] = {orw_dataset_keys, orw_sprite_options, orw_scene_keys, NULL};

typedef struct sheet {
    int count, columns, scale, first;
    const orw_cli_texts *below, *axes;
} sheet;

/* pixels[count, height, width, channels] of `top`'s shape, from a samples file. */
static orw_status read_below(const char *name, const orw_dataset *top, int first, int count, uint8_t *pixels) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *images = NULL;
    const size_t size = (size_t)top->height * (size_t)top->width * (size_t)top->channels;
    if (orw_cli_is_dataset(name)) return orw_error(ORW_ERR_INPUT, "--below: found %s, expected a samples file", name);
    ORW_CALL(orw_cli_images_read(name, false, &(orw_dataset_options){0}, &images));
    if (images->count < first + count || images->height != top->height || images->width != top->width ||
        images->channels != top->channels)
        return orw_error(ORW_ERR_INPUT, "--below: %s has %d images of %dx%dx%d, expected %d or more of %dx%dx%d", name,
                         images->count, images->height, images->width, images->channels, first + count, top->height,
                         top->width, top->channels);
    memcpy(pixels, images->pixels + (size_t)first * size, (size_t)count * size);
    return ORW_OK;
}

static orw_status draw_stacked(const char *to, sheet s, int count, const orw_dataset *top) {
    const size_t size = (size_t)top->height * (size_t)top->width * (size_t)top->channels, each = (size_t)count * size;
    const int columns = s.columns && s.columns < count ? s.columns : count, parts = 1 + s.below->count;
    if (count % columns)
        return orw_error(ORW_ERR_INPUT, "--columns: found %d, expected a divisor of %d images with --below", columns,
                         count);
    ORW_LOCAL(orw_free) uint8_t *pixels = malloc((size_t)parts * each);
    if (!pixels) return orw_error(ORW_ERR_SYSTEM, "no memory for %d images", parts * count);
    memcpy(pixels, top->pixels + (size_t)s.first * size, each);
    for (int i = 1; i < parts; i++)
        ORW_CALL(read_below(s.below->texts[i - 1], top, s.first, count, pixels + (size_t)i * each));
    return orw_grid_write(to, parts * count, top->height, top->width, top->channels, pixels, columns, s.scale);
}

static orw_status draw(const char *from, const char *to, sheet s, const orw_dataset *images) {
    const int total = images->count, height = images->height, width = images->width, channels = images->channels;
    if (s.first >= total) return orw_error(ORW_ERR_INPUT, "--first: %d, but %s has %d images", s.first, from, total);
    int left = total - s.first, count = s.count < left ? s.count : left;
    if (s.below->count) return draw_stacked(to, s, count, images);
    int columns = s.columns ? s.columns : (int)ceil(sqrt(count));
    return orw_grid_write(to, count, height, width, channels,
                          images->pixels + (size_t)s.first * (size_t)height * (size_t)width * (size_t)channels,
                          columns < count ? columns : count, s.scale);
}

static orw_status draw_images(const char *name, const char *to, sheet s, const orw_dataset *images) {
    ORW_CALL(draw(name, to, s, images));
    orw_dataset_tell(images);
    if (images->captions) printf("# index\tcaption\n");
    for (int i = s.first; images->captions && i < images->count && i < s.first + s.count; i++)
        printf("%d\t%s\n", i, images->captions[i]);
    return ORW_OK;
}

/* Pictures made here: with captions, where there is more than one object. */
static orw_status draw_scenes(const char *name, const char *to, sheet s, const orw_config *config) {
    orw_sprites *sprites = NULL;
    orw_dataset *dataset = NULL;
    orw_scene *scenes = NULL;
    orw_dataset_options options;
    orw_dataset_configure(config, &options);
    ORW_CALL(orw_scenes_open(name, config, &sprites, &dataset, &scenes));
    orw_status status = orw_dataset_reshape(&options, dataset);
    if (status == ORW_OK) status = draw_images(name, to, s, dataset);
    if (status == ORW_OK && dataset->conditions) {
        printf("# index\tcaption\ttruth\n");
        for (int i = s.first; i < dataset->count && i < s.first + s.count; i++) {
            char caption[128], truth[128];
            orw_caption_text(sprites, &scenes[i].caption, caption, sizeof caption);
            orw_caption_text(sprites, &scenes[i].truth, truth, sizeof truth);
            printf("%d\t%s\t%s\n", i, caption, truth);
        }
    }
    free(scenes);
    orw_dataset_destroy(&dataset);
    orw_sprites_destroy(&sprites);
    return status;
}

typedef struct array_files {
    int count;
    orw_sheet *sheets[1 + 2 * ORW_CLI_MOST_TEXTS];
} array_files;

static void close_arrays(array_files *files) {
    while (files->count) orw_samples_free_rows(&files->sheets[--files->count]);
}

static orw_status add_arrays(array_files *files, const char *option, const char *name, int least) {
    orw_sheet **added = &files->sheets[files->count++];
    ORW_CALL(orw_samples_read_rows(name, added));
    if (*added && strcmp((*added)->columns->text, files->sheets[0]->columns->text) == 0 && (*added)->count >= least)
        return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: found %s, expected a samples file with %d or more arrays of the same shape",
                     option, name, least);
}

/* `files` has the sheet of `from`. */
static orw_status draw_arrays(const char *from, const char *to, sheet s, array_files *files) {
    ORW_LOCAL(orw_samples_free) orw_samples plots = {0};
    const int left = files->sheets[0]->count - s.first, drawn = 1 + s.below->count;
    if (left < 1)
        return orw_error(ORW_ERR_INPUT, "--first: %d, but %s has %d arrays", s.first, from, files->sheets[0]->count);
    orw_plot_layout layout = {
        .first = s.first, .count = s.count < left ? s.count : left, .columns = s.columns, .scale = s.scale};
    if (s.below->count && !s.columns) layout.columns = layout.count;
    for (int i = 0; i < s.below->count; i++)
        ORW_CALL(add_arrays(files, "--below", s.below->texts[i], s.first + (layout.count ? layout.count : 1)));
    for (int i = 0; i < s.axes->count; i++) ORW_CALL(add_arrays(files, "--axes", s.axes->texts[i], 1));
    ORW_CALL(
        orw_blame(to, orw_plot_arrays((const orw_sheet *const *)files->sheets, files->count, drawn, layout, &plots)));
    return orw_grid_write(to, drawn, plots.height, plots.width, plots.channels, plots.pixels, 1, 1);
}

static orw_status draw_any(const char *from, const char *to, sheet s, const orw_config *config, bool is_dataset) {
    orw_dataset *images = NULL;
    orw_dataset_options options;
    ORW_LOCAL(close_arrays) array_files files = {.count = 1};
    is_dataset |= orw_cli_is_dataset(from);
    if (!is_dataset) ORW_CALL(orw_samples_read_rows(from, files.sheets));
    if (files.sheets[0] && orw_columns_shape(files.sheets[0]->columns)) return draw_arrays(from, to, s, &files);
    if (s.axes->count) return orw_error(ORW_ERR_INPUT, "--axes: found with %s, expected it with arrays", from);
    if (!s.count) s.count = 64;
    if (is_dataset && orw_cli_is_made_here(from)) return draw_scenes(from, to, s, config);
    orw_dataset_configure(config, &options);
    ORW_CALL(orw_cli_images_read(from, is_dataset, &options, &images));
    orw_status status = draw_images(from, to, s, images);
    orw_dataset_destroy(&images);
    return status;
}

static orw_status draw_configured(const char *from, const char *to, sheet s, const orw_cli_texts *settings,
                                  bool is_dataset) {
    orw_config *config = NULL;
    ORW_CALL(orw_cli_check_made_here(from, settings));
    ORW_CALL(orw_config_create(&config, tables));
    orw_status status = ORW_OK;
    for (int i = 0; i < settings->count && status == ORW_OK; i++) status = orw_config_set(config, settings->texts[i]);
    if (status == ORW_OK) status = draw_any(from, to, s, config, is_dataset);
    orw_config_destroy(&config);
    return status;
}

static orw_status print_keys(void) {
    orw_config *config = NULL;
    ORW_CALL(orw_config_create(&config, tables));
    orw_config_print_help(config, stdout);
    orw_config_destroy(&config);
    return ORW_OK;
}

int orw_cli_grid(int argc, char **argv) {
    orw_cli_texts settings = {.count = 0}, below = {.count = 0}, axes = {.count = 0};
    sheet s = {.scale = 2, .below = &below, .axes = &axes};
    const char *dataset = NULL;
    bool keys = false;
    const orw_cli_option options[] = {
        {"--count", ORW_CLI_INT, &s.count, 1, 1 << 20}, {"--columns", ORW_CLI_INT, &s.columns, 1, 1 << 16},
        {"--scale", ORW_CLI_INT, &s.scale, 1, 64},      {"--first", ORW_CLI_INT, &s.first, 0, INT_MAX},
        {"--dataset", ORW_CLI_TEXT, &dataset, 0, 0},    {"--set", ORW_CLI_TEXTS, &settings, 0, 0},
        {"--keys", ORW_CLI_SWITCH, &keys, 0, 0},        {"--below", ORW_CLI_TEXTS, &below, 0, 0},
        {"--axes", ORW_CLI_TEXTS, &axes, 0, 0},         {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    orw_cli_operands operands;
    char place[ORW_OUTPUT];
    if (orw_cli_help(argc, argv, usage)) return 0;
    orw_status status = orw_cli_read(argc, argv, usage, options, 0, 2, &operands);
    if (status != ORW_OK) return orw_cli_status(status);
    const int wanted = keys ? 0 : dataset ? 1 : 2;
    const char *from = dataset ? dataset : operands.words[0];
    if (operands.count != wanted)
        status = orw_error(ORW_ERR_INPUT, "orw grid: %d arguments, expected %d; %.*s", operands.count, wanted,
                           (int)strcspn(usage, "\n"), usage);
    else if (keys)
        status = print_keys();
    if (status == ORW_OK && !keys) status = orw_cli_images_beside(operands.words[wanted - 1], from, place);
    for (int i = 0; i < below.count + axes.count && status == ORW_OK && !keys; i++)
        status = orw_cli_images_beside(operands.words[wanted - 1],
                                       i < below.count ? below.texts[i] : axes.texts[i - below.count], place);
    if (status == ORW_OK && !keys && !orw_cli_ending_fits(operands.words[wanted - 1], ".png", NULL))
        status = orw_error(ORW_ERR_INPUT, "%s: expected NAME.png", operands.words[wanted - 1]);
    if (status == ORW_OK && !keys) status = draw_configured(from, place, s, &settings, dataset != NULL);
    return orw_cli_status(status);
}
