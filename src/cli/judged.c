/* judged.c - the images that a command judges. */
#include "judged.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* Moves the pixels over. */
static void keep_rewarded(orw_samples *samples, orw_dataset *images) {
    const size_t D = (size_t)samples->height * (size_t)samples->width * (size_t)samples->channels;
    *images = (orw_dataset){.name = "samples",
                            .height = samples->height,
                            .width = samples->width,
                            .channels = samples->channels,
                            .pixels = samples->pixels};
    samples->pixels = NULL;
    for (int i = 0; i < samples->count; i++)
        if (!samples->reward || isfinite(samples->reward[i]))
            memmove(images->pixels + (size_t)images->count++ * D, images->pixels + (size_t)i * D, D);
}

orw_status orw_cli_judged_read(const char *name, const orw_dataset_options *options, orw_dataset **images) {
    orw_samples samples;
    *images = NULL;
    if (orw_cli_is_dataset(name)) return orw_dataset_open(name, options, images);
    ORW_CALL(orw_samples_read(name, &samples));
    *images = malloc(sizeof **images);
    if (*images) keep_rewarded(&samples, *images);
    orw_samples_free(&samples);
    return *images ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "%s: no memory", name);
}

int orw_cli_judged_count(const orw_dataset *images, int most) {
    return most > 0 && most < images->count ? most : images->count;
}

orw_status orw_cli_judge_open(const char *judge, const char *precision, orw_encoder **encoder) {
    orw_type type;
    *encoder = NULL;
    ORW_CALL(orw_blame("--precision", orw_precision_find(precision, &type)));
    return orw_encoder_open(NULL, judge, orw_towers_in(ORW_ENCODER_IMAGES, type), encoder);
}
