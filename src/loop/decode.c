/* decode.c - a batch's samples as images: what rewards score, metrics measure and files keep. Those of a
 * table are rows in the user's units. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "finetune.h"
#include "orw/latent.h"
#include "orw/local.h"

static orw_decoder decoder_of(const orw_finetune_setup *setup) {
    if (!setup->decoder) return orw_network_autoencoder(setup->network, NULL);
    return (orw_decoder){setup->decoder->network, setup->decoder->values};
}

size_t orw_image_shape(const orw_finetune_setup *setup, int *height, int *width, int *channels) {
    orw_decoded_shape(decoder_of(setup), setup->network, height, width, channels);
    return (size_t)*height * (size_t)*width * (size_t)*channels;
}

size_t orw_image_size(const orw_finetune_setup *setup) {
    int height, width, channels;
    return orw_image_shape(setup, &height, &width, &channels);
}

bool orw_is_decoded(const orw_finetune_setup *setup) {
    return decoder_of(setup).network || orw_network_columns(setup->network);
}

orw_status orw_decode_samples(const orw_finetune_setup *setup, orw_tape *tape, int count, const float *x,
                              float **images) {
    if (!orw_is_decoded(setup)) return ORW_OK;
    if (!*images) *images = malloc(((size_t)count * orw_image_size(setup) + 1) * sizeof **images);
    if (!*images)
        return orw_error(ORW_ERR_SYSTEM, "no memory for %d images of %zu numbers", count, orw_image_size(setup));
    return orw_decode(decoder_of(setup), setup->network, tape, count, x, *images);
}

orw_batch orw_batch_as_images(const orw_sample_set *set) {
    orw_batch view = *set->batch;
    if (!set->images) return view;
    view.x1 = set->images;
    view.D = orw_image_size(set->setup);
    return view;
}

/* Beside a decoder of its own file, latents are measured: the images of a batch may not fit into one node. Of a
 * table, whose columns have different units, the standardised rows are. */
static bool measures_images(const orw_sample_set *set) {
    return set->decoded && !orw_network_columns(set->setup->network);
}

orw_batch orw_batch_as_measured(const orw_sample_set *set) {
    return measures_images(set) ? orw_batch_as_images(set) : *set->batch;
}

orw_status orw_store_samples(const orw_finetune_setup *setup, const orw_batch *images, const orw_samples_list *lists,
                             const char *path) {
    const orw_place *place = setup->place;
    const orw_columns *columns = orw_network_columns(setup->network);
    int height, width, channels;
    if (columns)
        return orw_samples_write_rows(place->comm, &images->plan, path, columns, images->x1, lists, place->about);
    orw_image_shape(setup, &height, &width, &channels);
    return orw_samples_write_lists(place->comm, &images->plan, path, height, width, channels, images->x1, lists,
                                   place->about);
}

void orw_blank_left_out(const orw_batch *batch) {
    for (int i = 0; i < batch->local && batch->left_out_count; i++)
        if (batch->left_out[batch->start + i]) memset(batch->x1 + (size_t)i * batch->D, 0, batch->D * sizeof(float));
}

static bool measures_pixels(const orw_finetune_setup *setup) {
    int height, width, channels;
    orw_image_shape(setup, &height, &width, &channels);
    return !setup->decoder && height * width > 1;
}

void orw_copy_measured(const orw_sample_set *set, size_t first, size_t width, float *out) {
    const orw_batch *batch = set->batch;
    const size_t D = orw_batch_as_measured(set).D;
    const float *rows = orw_pool_rows(measures_images(set) ? set->decoded : set->x1);
    float *at = out;
    for (int i = 0; i < batch->plan.batch; i++)
        if (!batch->left_out[i]) at = mempcpy(at, rows + (size_t)i * D + first, width * sizeof *at);
    if (measures_pixels(set->setup)) orw_round_pixels((size_t)(at - out), out);
}

/* Some columns at a time: the rows are the node's, and no rank has room for a copy. */
orw_status orw_measure_spread(const orw_sample_set *set, double *spread) {
    enum { COLUMNS = 64 };
    const size_t D = orw_batch_as_measured(set).D;
    const int count = orw_batch_present(set->batch);
    double total = 0;
    ORW_LOCAL(orw_free) float *some = malloc((size_t)count * COLUMNS * sizeof *some);
    if (!some) return orw_error(ORW_ERR_SYSTEM, "no memory to compare %d samples", count);
    for (size_t first = 0; first < D && count > 1; first += COLUMNS) {
        const size_t width = D - first < COLUMNS ? D - first : COLUMNS;
        orw_copy_measured(set, first, width, some);
        total = orw_variances_add(total, some, count, width);
    }
    *spread = total / (double)D;
    return ORW_OK;
}

orw_status orw_check_clamp(const orw_finetune_setup *setup) {
    const bool latents = decoder_of(setup).network != NULL;
    if (!orw_config_bool(setup->place->config, "finetune.clamp") || (!latents && measures_pixels(setup))) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "finetune.clamp: found true, but the samples are %s, which have no range; expected false",
                     latents                               ? "latents"
                     : orw_network_columns(setup->network) ? "rows of a table"
                                                           : "points");
}

void orw_clamp_samples(size_t count, float *x) {
    for (size_t k = 0; k < count; k++)
        if (isfinite(x[k])) x[k] = fminf(fmaxf(x[k], -1), 1);
}
