/* drawn.c - samples of the model ddpm-cifar10 that come with the source, in CIFAR-10's format. They stand in for that
 * data set where there is no network to fetch it (data/README.md). */
#include "sets.h"

static orw_status load(const char *directory, bool train, orw_dataset **dataset) {
    const char *part = train ? "train" : "test";
    char file[32], path[4096], places[3 * sizeof path];
    bool found = directory != NULL;
    snprintf(file, sizeof file, "drawn/%s.bin", part);
    if (directory) snprintf(path, sizeof path, "%s/%s.bin", directory, part);
    for (int i = 0; !found && orw_data_place(i, file, path, sizeof path); i++) found = orw_file_exists(path);
    if (!found) {
        orw_data_places("drawn", places, sizeof places);
        return orw_error(ORW_ERR_INPUT, "drawn: expected %s.bin, which comes with the source, in one of %s", part,
                         places);
    }
    ORW_CALL(orw_cifar10_read(path, dataset));
    snprintf((*dataset)->name, sizeof(*dataset)->name, "cifar10-drawn-%s", part);
    return ORW_OK;
}

static orw_status open_part(const char *name, const char *rest, const orw_dataset_options *options,
                            orw_dataset **dataset) {
    bool train;
    (void)options;
    if (orw_dataset_part(rest, &train)) return load(NULL, train, dataset);
    return orw_error(ORW_ERR_INPUT, "%s: found no such part, expected drawn:train or drawn:test", name);
}

const orw_dataset_kind orw_dataset_drawn = {
    .name = "drawn", .usage = "drawn:train, drawn:test", .open = open_part, .load = load};
