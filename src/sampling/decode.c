/* decode.c - a batch in its sample space: what rewards score, metrics measure and files store. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "samples.h"

orw_space orw_space_of_setup(const orw_finetune_setup *setup) {
    orw_space space = {.flow = setup->network};
    if (setup->decoder) space.decoder = (orw_decoder){setup->decoder->network, setup->decoder->values};
    return orw_space_resolve(space);
}

size_t orw_image_size(const orw_finetune_setup *setup) {
    const orw_space space = orw_space_of_setup(setup);
    return orw_shape_size(space.kind->shape(&space));
}

bool orw_is_decoded(const orw_finetune_setup *setup) {
    return orw_space_of_setup(setup).kind->decode != NULL;
}

bool orw_decodes_locally(const orw_finetune_setup *setup) {
    return orw_space_of_setup(setup).kind->decodes_locally;
}

orw_status orw_decode_samples(const orw_finetune_setup *setup, orw_tape *tape, int count, const float *x,
                              float **images) {
    const orw_space space = orw_space_of_setup(setup);
    if (!space.kind->decode) return ORW_OK;
    if (!*images) *images = malloc(((size_t)count * orw_image_size(setup) + 1) * sizeof **images);
    if (!*images)
        return orw_error(ORW_ERR_SYSTEM, "no memory for %d %ss of %zu numbers", count, space.kind->noun,
                         orw_image_size(setup));
    return space.kind->decode(&space, tape, count, x, *images);
}

orw_batch orw_batch_as_images(const orw_sample_set *set) {
    orw_batch view = *set->batch;
    if (!set->images) return view;
    view.x1 = set->images;
    view.D = orw_image_size(set->setup);
    return view;
}

static bool measures_images(const orw_sample_set *set) {
    return set->decoded && orw_space_of_setup(set->setup).kind->measures_decoded;
}

orw_batch orw_batch_as_measured(const orw_sample_set *set) {
    return measures_images(set) ? orw_batch_as_images(set) : *set->batch;
}

void orw_blank_left_out(const orw_batch *batch) {
    for (int i = 0; i < batch->local && batch->left_out_count; i++)
        if (batch->left_out[batch->start + i]) memset(batch->x1 + (size_t)i * batch->D, 0, batch->D * sizeof(float));
}

void orw_copy_measured(const orw_sample_set *set, size_t first, size_t width, float *out) {
    const orw_batch *batch = set->batch;
    const size_t D = orw_batch_as_measured(set).D;
    const float *rows = orw_pool_rows(measures_images(set) ? set->decoded : set->x1);
    const orw_space space = orw_space_of_setup(set->setup);
    for (int i = 0; i < batch->plan.batch; i++) {
        if (batch->left_out[i]) continue;
        if (space.kind->quantise)
            space.kind->quantise(&space, rows + (size_t)i * D, first, width, out);
        else
            memcpy(out, rows + (size_t)i * D + first, width * sizeof *out);
        out += width;
    }
}

/* Some columns at a time: the rows are the node's, and no rank has room for a copy. */
orw_status orw_measure_spread(const orw_sample_set *set, double *spread) {
    enum { COLUMNS = 256 };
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

orw_status orw_check_clamp(const orw_finetune_setup *setup, const orw_sampling_settings *settings) {
    const orw_space_kind *kind = orw_space_of_setup(setup).kind;
    if (!settings->clamp || kind->bounded) return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "finetune.clamp: found true, but the samples are %s, which have no range; expected false",
                     kind->name);
}

void orw_clamp_samples(size_t count, float *x) {
    for (size_t k = 0; k < count; k++)
        if (isfinite(x[k])) x[k] = fminf(fmaxf(x[k], -1), 1);
}
