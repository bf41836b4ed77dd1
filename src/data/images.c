/* images.c - the images of an experiment, by data.set: what is learnt from and what is tested on. auto: CIFAR-10 where
 * it is found, else sprites on backgrounds, which come with the source. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sets.h"

const orw_option orw_images_options[] = {
    {"data.set", ORW_TEXT, "", "auto", 0, 0, NULL,
     "auto (CIFAR-10 where its files are found, else sprites), mnist, fashion, cifar10, drawn, sprites, folder:DIR, "
     "npy:IMAGES[,LABELS], hdf5:FILE:/SET[,/LABELS], idx:IMAGES[,LABELS]; in finetune also table:FILE",
     ORW_STAGE_DATA},
    {"data.test", ORW_TEXT, "", "", 0, 0, NULL,
     "the test part, named likewise; empty: the data set's own or, where it has none, a tenth of it, of every class",
     ORW_STAGE_DATA},
    {"data.directory", ORW_TEXT, "", "", 0, 0, NULL,
     "where mnist, fashion or cifar10 lies; empty: $ORW_DATA/NAME, then data/NAME, then where Debian has it",
     ORW_INCIDENTAL},
    ORW_DATASET_KEYS,
    {.key = NULL}};

enum { HELD_OUT = 10 };

static orw_status split(orw_images *images) {
    orw_dataset *all = images->train;
    images->train = NULL;
    orw_status status = orw_dataset_hold_out(all, HELD_OUT, &images->train, &images->test);
    if (status == ORW_OK && 2 * HELD_OUT * images->test->count < all->count)
        orw_warn("data.test: %d of %d images are for tests, since nearly each has a class or caption of its own, which "
                 "stays for training; expected another set for them",
                 images->test->count, all->count);
    orw_dataset_destroy(&all);
    return status;
}

static orw_status load_part(const orw_dataset_kind *kind, const char *directory, bool train,
                            const orw_dataset_options *options, orw_dataset **dataset) {
    ORW_CALL(kind->load(directory, train, dataset));
    return orw_dataset_reshape(options, *dataset);
}

static orw_status load_named(const orw_config *config, const char *set, const orw_dataset_options *options,
                             orw_images *images) {
    const char *rest = "", *directory = orw_config_text(config, "data.directory");
    const char *test = orw_config_text(config, "data.test");
    const orw_dataset_kind *kind = orw_dataset_kind_of(set, &rest);
    const bool parts = kind && kind->load && !*rest;
    if (!kind) {
        char reason[640];
        snprintf(reason, sizeof reason, "%s", orw_error_text());
        return orw_error(ORW_ERR_INPUT, "data.set: %s", reason);
    }
    if (parts)
        ORW_CALL(load_part(kind, *directory ? directory : NULL, true, options, &images->train));
    else
        ORW_CALL(orw_dataset_open(set, options, &images->train));
    if (!parts) orw_dataset_tell(images->train); /* of published ones everything is known */
    if (*test) return orw_dataset_open(test, options, &images->test);
    return parts ? load_part(kind, *directory ? directory : NULL, false, options, &images->test) : split(images);
}

/* A key that was set for nothing: the images of `set` do not depend on it. */
static orw_status refuse_unused(const orw_config *config, const char *set, bool automatic) {
    const char *rest = "";
    const orw_dataset_kind *kind = orw_dataset_kind_of(set, &rest); /* unknown: refused in a moment */
    if (kind && (!kind->load || *rest) && orw_config_is_set(config, "data.directory") &&
        *orw_config_text(config, "data.directory"))
        return orw_error(ORW_ERR_INPUT, "data.directory: found %s, %s; expected data.set = mnist, fashion or cifar10",
                         orw_config_text(config, "data.directory"),
                         automatic ? "where no CIFAR-10 lies" : "but data.set names images that lie elsewhere");
    for (const orw_option *option = orw_dataset_sprites.keys; option->key && strcmp(set, "sprites") != 0; option++)
        if (orw_config_is_set(config, option->key))
            return orw_error(ORW_ERR_INPUT, "%s: found %s, but the images are of %s; expected data.set = sprites",
                             option->key, orw_config_raw(config, option->key), set);
    return ORW_OK;
}

static orw_status load(const orw_config *config, orw_images *images) {
    const char *set = orw_config_text(config, "data.set"), *directory = orw_config_text(config, "data.directory");
    const bool automatic = strcmp(set, "auto") == 0;
    orw_dataset_options options;
    orw_dataset_configure(config, &options);
    if (automatic && orw_cifar10_present(*directory ? directory : NULL))
        set = "cifar10";
    else if (automatic) {
        orw_log("data: no CIFAR-10 found, so sprites; data/fetch cifar10 gets it, or set ORW_DATA or data.directory");
        set = "sprites";
    }
    ORW_CALL(refuse_unused(config, set, automatic));
    if (strcmp(set, "sprites") != 0) return load_named(config, set, &options, images);
    ORW_CALL(orw_dataset_sprites.generate(config, images));
    ORW_CALL(orw_dataset_reshape(&options, images->train));
    if (!*orw_config_text(config, "data.test")) return orw_dataset_reshape(&options, images->test);
    orw_dataset_destroy(&images->test);
    return orw_dataset_open(orw_config_text(config, "data.test"), &options, &images->test);
}

static orw_status check_parts(const orw_dataset *train, const orw_dataset *test) {
    if (train->height == test->height && train->width == test->width && train->channels == test->channels)
        return ORW_OK;
    return orw_error(ORW_ERR_INPUT,
                     "data.test: %s has images of %dx%dx%d (height, width, channels), expected those of %s, %dx%dx%d",
                     test->name, test->height, test->width, test->channels, train->name, train->height, train->width,
                     train->channels);
}

orw_status orw_images_load(const orw_config *config, orw_dictionary *about, orw_images *images) {
    *images = (orw_images){0};
    ORW_CALL(load(config, images));
    ORW_CALL(check_parts(images->train, images->test));
    return orw_images_tell(images, about);
}

orw_status orw_images_tell(orw_images *images, orw_dictionary *about) {
    if (strcmp(images->train->digest, images->test->digest) == 0)
        orw_warn("data.test: the same %s as data.set: what is measured against them is no test",
                 images->test->pixels ? "images" : "rows");
    snprintf(images->parents, sizeof images->parents, "data = %s\ntest = %s\n", images->train->digest,
             images->test->digest);
    if (images->train->nouns) ORW_CALL(orw_classes_tell_of(images->train, about));
    ORW_CALL(orw_dictionary_set(about, "data.train", "%s sha256 %s", images->train->name, images->train->digest));
    return orw_dictionary_set(about, "data.test", "%s sha256 %s", images->test->name, images->test->digest);
}

void orw_score_list_clear(orw_score_list *list) {
    free(list->samples);
    free(list->scores);
    *list = (orw_score_list){0};
}

void orw_images_clear(orw_images *images) {
    orw_score_list_clear(&images->scored);
    orw_dataset_destroy(&images->test);
    orw_dataset_destroy(&images->train);
}
