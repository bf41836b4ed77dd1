/* open.c - data sets by name, as commands and data.set take them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/home.h"
#include "sets.h"

#define ENTRY(name) &orw_dataset_##name,
static const orw_dataset_kind *const kinds[] = {ORW_DATASET_KINDS(ENTRY)};
enum { KINDS = sizeof kinds / sizeof *kinds };

const orw_option orw_dataset_keys[] = {ORW_DATASET_KEYS, {.key = NULL}};

static void refuse(const char *name) {
    char usages[512];
    const char *rest;
    if (orw_dataset_is(name, "table", &rest)) {
        orw_error(ORW_ERR_INPUT, "%s: a table, expected images; the driver finetune learns from tables", name);
        return;
    }
    const char *ending = strrchr(name, '.');
    if (ending && !strchr(name, ':') && orw_is_choice("csv|tsv|CSV|TSV", ending + 1)) {
        orw_error(ORW_ERR_INPUT, "%s: an unknown data set, expected table:%s", name, name);
        return;
    }
    size_t used = 0;
    for (int i = 0; i < KINDS && used < sizeof usages; i++)
        used += (size_t)snprintf(usages + used, sizeof usages - used, "%s%s",
                                 i == 0           ? ""
                                 : i == KINDS - 1 ? " or "
                                                  : ", ",
                                 kinds[i]->usage);
    orw_error(ORW_ERR_INPUT, "%s: an unknown data set, expected %s; for numbers table:FILE", name, usages);
}

const orw_dataset_kind *orw_dataset_kind_of(const char *name, const char **rest) {
    for (int i = 0; i < KINDS; i++)
        if (orw_dataset_is(name, kinds[i]->name, rest)) return kinds[i];
    refuse(name);
    return NULL;
}

void orw_dataset_configure(const orw_config *config, orw_dataset_options *options) {
    const char *colour = orw_config_text(config, "data.colour");
    options->size = orw_config_int(config, "data.size");
    options->colour = strcmp(colour, "grey") == 0  ? ORW_COLOUR_GREY
                      : strcmp(colour, "rgb") == 0 ? ORW_COLOUR_RGB
                                                   : ORW_COLOUR_AUTO;
}

orw_status orw_dataset_reshape(const orw_dataset_options *options, orw_dataset *dataset) {
    const int height = dataset->height, width = dataset->width, channels = dataset->channels;
    ORW_CALL(orw_pixels_reshape(options, dataset->count, &dataset->height, &dataset->width, &dataset->channels,
                                &dataset->pixels));
    const bool same = height == dataset->height && width == dataset->width && channels == dataset->channels;
    return same ? ORW_OK : orw_dataset_seal(dataset);
}

orw_status orw_dataset_open(const char *name, const orw_dataset_options *options, orw_dataset **dataset) {
    static const orw_dataset_options as_they_are;
    const char *rest = "";
    *dataset = NULL;
    if (!options) options = &as_they_are;
    const orw_dataset_kind *kind = orw_dataset_kind_of(name, &rest);
    if (!kind) return ORW_ERR_INPUT;
    orw_status status = kind->open(name, orw_home_expand(rest), options, dataset);
    if (status == ORW_OK) status = orw_dataset_reshape(options, *dataset);
    if (status != ORW_OK) orw_dataset_destroy(dataset);
    return status;
}
