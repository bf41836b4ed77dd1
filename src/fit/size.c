/* size.c - photographs come larger than a CPU can learn them, and in sizes that a network cannot halve. */
#include "size.h"

#include <stdlib.h>

#include "base/local.h"

enum { USUAL_SIDE = 64, LARGE_SIDE = 128 };
enum { TRAINING_COPIES = 5 }; /* values, their average, the gradient and Adam's two moments */

static long side_of(const orw_dictionary *description, const char *key) {
    const char *text = orw_dictionary_get(description, key);
    return text ? strtol(text, NULL, 10) : 0;
}

static bool accepts_side(const orw_dictionary *description, int side) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *resized = NULL;
    ORW_LOCAL(orw_network_destroy) orw_network *network = NULL;
    return orw_dictionary_create(&resized) == ORW_OK && orw_dictionary_add(resized, description) == ORW_OK &&
           orw_dictionary_set(resized, "height", "%d", side) == ORW_OK &&
           orw_dictionary_set(resized, "width", "%d", side) == ORW_OK &&
           orw_network_create(resized, &network) == ORW_OK;
}

/* Adds to the last error a size that the network accepts, if there is one. */
static orw_status suggest_size(orw_status status, const orw_dictionary *description) {
    static const int sides[] = {USUAL_SIDE, 32, 56, 48, 40, LARGE_SIDE};
    char reason[800];
    snprintf(reason, sizeof reason, "%s", orw_error_text());
    for (size_t i = 0; i < sizeof sides / sizeof *sides; i++)
        if (accepts_side(description, sides[i]))
            return orw_error(status, "%s; data.size = %d brings the images to a size that fits", reason, sides[i]);
    return orw_error(status, "%s", reason);
}

orw_status orw_fit_create_network(const orw_fit *fit, const orw_dictionary *description, bool training,
                                  orw_network **network) {
    const orw_config *config = fit->place->config;
    const long height = side_of(description, "height"), width = side_of(description, "width");
    const bool resizable = !fit->start && orw_config_has(config, "data.size") && height * width > 1;
    orw_status status = orw_network_create(description, network);
    if (status != ORW_OK) return resizable ? suggest_size(status, description) : status;
    const size_t P = orw_network_size(*network);
    status = orw_memory_check((training ? TRAINING_COPIES : 1) * P * sizeof(float),
                              ORW_FORMAT("%s: a model of %zu parameters", fit->section, P));
    if (status != ORW_OK)
        return resizable && height * width > USUAL_SIDE * USUAL_SIDE ? suggest_size(status, description) : status;
    if (training && resizable && height * width > LARGE_SIDE * LARGE_SIDE && orw_config_int(config, "data.size") == 0)
        orw_warn("%s: images of %ldx%ld take much time and memory to learn; data.size = %d makes them smaller",
                 fit->section, height, width, USUAL_SIDE);
    return ORW_OK;
}
