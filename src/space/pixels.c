/* pixels.c - samples that are the flow's own vectors: images in [-1, 1]. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "base/text.h"
#include "kinds.h"
#include "table/tabular.h"

orw_shape orw_pixels_shape(const orw_space *space) {
    orw_shape shape = {0};
    if (space->flow)
        orw_decoded_shape(space->decoder, space->flow, &shape.height, &shape.width, &shape.channels);
    else if (space->data)
        shape = (orw_shape){space->data->height, space->data->width, space->data->channels};
    return shape;
}

void orw_pixels_quantise(const orw_space *space, const float *measured, size_t first, size_t width, float *out) {
    (void)space;
    memcpy(out, measured + first, width * sizeof *out);
    orw_round_pixels(width, out);
}

orw_status orw_pixels_write(const orw_space *space, const orw_comm *comm, const orw_plan *plan, const char *path,
                            const float *samples, const orw_samples_list *lists, const orw_dictionary *about) {
    const orw_shape shape = orw_pixels_shape(space);
    return orw_samples_write_lists(comm, plan, path, shape.height, shape.width, shape.channels, samples, lists, about);
}

orw_status orw_pixels_read(const orw_space *space, const char *path, float **measured, int *count) {
    ORW_LOCAL(orw_samples_free) orw_samples samples = {0};
    ORW_CALL(orw_samples_read(path, &samples));
    const size_t D = orw_shape_size((orw_shape){samples.height, samples.width, samples.channels});
    if (D != orw_shape_size(orw_pixels_shape(space)))
        return orw_error(ORW_ERR_INPUT, "%s: samples of another shape than the base model's", path);
    float *x = *measured = malloc((size_t)samples.count * D * sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for %d images", samples.count);
    *count = 0;
    for (size_t i = 0; i < (size_t)samples.count; i++) {
        if (samples.reward && !isfinite(samples.reward[i])) continue;
        for (size_t k = 0; k < D; k++) *x++ = orw_from_pixel(samples.pixels[i * D + k]);
        ++*count;
    }
    return ORW_OK;
}

orw_status orw_pixels_check_output(const orw_space *space, const orw_space_output *output, bool *shown) {
    const int channels = orw_pixels_shape(space).channels;
    *shown = ends_with(output->path, "/") || ends_with(output->path, ".npy");
    if (output->decimal_comma || (orw_sheet_takes(output->path) && !*shown))
        return orw_error(ORW_ERR_INPUT,
                         "%s: the model draws images; expected NAME.h5, NAME.npy, or NAME/ for a folder of PNG files%s",
                         output->path, output->decimal_comma ? ", without --decimal-comma" : "");
    if (!*shown || channels == 1 || channels == 3) return ORW_OK;
    return orw_error(ORW_ERR_INPUT, "%s: samples of %d channels, expected 1 or 3 for images (NAME.h5 takes any)",
                     output->path, channels);
}

orw_status orw_pixels_show(const orw_space *space, const orw_space_output *output) {
    const orw_shape shape = orw_pixels_shape(space);
    const size_t size = (size_t)output->count * orw_shape_size(shape);
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *images = orw_dataset_allocate();
    if (images)
        *images = (orw_dataset){.count = output->count,
                                .height = shape.height,
                                .width = shape.width,
                                .channels = shape.channels,
                                .pixels = malloc(size + 1)};
    if (!images || !images->pixels)
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for %d images", output->path, output->count);
    for (size_t k = 0; k < size; k++) images->pixels[k] = orw_pixel(output->samples[k]);
    if (output->classes) ORW_CALL(orw_classes_caption(output->about, output->classes, images));
    if (ends_with(output->path, "/")) return orw_folder_write(output->path, images);
    if (images->captions)
        orw_warn("%s: labels and captions are not written; NAME/, a folder of PNG files, has them", output->path);
    return orw_npy_write(output->path, images->count, shape.height, shape.width, shape.channels, images->pixels);
}

orw_status orw_pixels_describe_flow(const orw_space *space, const orw_config *config, orw_dictionary *description) {
    const orw_shape shape = orw_pixels_shape(space);
    return orw_model_describe(config, shape.height, shape.width, shape.channels, description);
}

static bool matches_pixels(const orw_space *space) {
    const orw_shape shape = orw_pixels_shape(space);
    return shape.height != 1 || shape.width != 1;
}

const orw_space_kind orw_space_pixels = {.name = "pixels",
                                         .bounded = true,
                                         .matches = matches_pixels,
                                         .describe_flow = orw_pixels_describe_flow,
                                         .quantise = orw_pixels_quantise,
                                         ORW_STORED_AS_IMAGES};
