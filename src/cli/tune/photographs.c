/* photographs.c - which base model a folder of pictures gets: a small latent flow, or an adapted diffusion model. */
#include <stdlib.h>
#include <string.h>

#include "base/home.h"
#include "base/named.h"
#include "base/text.h"
#include "data/data.h"
#include "model/diffusion.h"
#include "store/store.h"
#include "tune.h"

#define ADAPTED "tune-photographs"

/* The share of the pixels that have their left neighbour's colour, to within a level. */
static double flat_share(const orw_dataset *pictures) {
    const size_t C = (size_t)pictures->channels, W = (size_t)pictures->width;
    const size_t rows = (size_t)pictures->count * (size_t)pictures->height;
    size_t flat = 0;
    for (const uint8_t *row = pictures->pixels; row < pictures->pixels + rows * W * C; row += W * C) {
        for (size_t x = 1; x < W; x++) {
            bool same = true;
            for (size_t c = 0; c < C; c++) same &= abs(row[x * C + c] - row[(x - 1) * C + c]) <= 1;
            flat += same;
        }
    }
    return (double)flat / (double)(rows * (W - 1));
}

/* Sixteen latents hold a shape on a plain ground, but not detail everywhere. Digits, garments and sprites have a flat
 * share of 0.46 to 0.74, and photographs of 0.07 to 0.17. The variance that 16 principal components leave does not
 * tell them apart: it is about 0.3 for digits, sprites and photographs alike. */
static bool has_photographs(const char *data) {
    ORW_LOCAL(orw_dataset_destroy) orw_dataset *pictures = NULL;
    orw_log_enable(false); /* the run reads them again, and then tells of faults */
    const orw_status status = orw_dataset_open(data, &(orw_dataset_options){.size = 32}, &pictures);
    orw_log_enable(true);
    return status == ORW_OK && flat_share(pictures) < 0.3;
}

/* One that is missing counts, so that orw_tune_check_start tells of it. */
static bool may_be_diffusion_model(const char *name) {
    char path[ORW_OUTPUT];
    ORW_LOCAL(orw_network_destroy) orw_network *network = NULL;
    ORW_LOCAL(orw_free) float *values = NULL;
    if (orw_model_locate(orw_home_expand(name), path) != ORW_OK || !orw_file_exists(path)) return true;
    return orw_model_load(path, &network, &values, NULL) == ORW_OK && orw_network_is_diffusion(network);
}

static bool has_value(const orw_dictionary *keys, const char *key, const char *value) {
    const char *found = orw_dictionary_get(keys, key);
    return found && strcmp(found, value) == 0;
}

/* Do the keys describe an autoencoder or a network, or name a whole base model? */
static bool has_own_model(const orw_dictionary *given) {
    for (int i = 0; i < orw_dictionary_size(given); i++) {
        const char *key, *value;
        orw_dictionary_at(given, i, &key, &value);
        if (begins_with(key, "autoencoder.") || (begins_with(key, "model.") && strcmp(key, "model.precision") != 0) ||
            (orw_is_choice("base.init|pretrain.teacher", key) && strcmp(value, "none") != 0))
            return true;
    }
    return false;
}

static bool adapts(const tune_request *request, const orw_dictionary *now, const tune_folder *folder) {
    const char *start = orw_dictionary_get(now, "pretrain.start"), *data = orw_dictionary_get(now, "data.set");
    if (has_own_model(now)) return false;
    if (start) return *start && strcmp(start, "none") != 0 && may_be_diffusion_model(start);
    /* The default model draws 32 x 32 pixels in colour. */
    const bool fits = !has_value(now, "data.colour", "grey") &&
                      (!orw_dictionary_get(now, "data.size") || has_value(now, "data.size", "32"));
    const bool begun = orw_tune_is_begun(request, now, folder);
    if (fits && begun && strstr(folder->kind, ADAPTED)) return true;
    if (!has_photographs(data)) return false;
    if (!fits)
        orw_warn("%s: gets a small autoencoder, which blurs photographs; --set pretrain.start=MODEL adapts a diffusion "
                 "model of that size and colour to them",
                 request->source);
    else if (begun)
        orw_warn("%s: was begun with a small autoencoder, which blurs photographs; another --out adapts a diffusion "
                 "model to them",
                 request->out);
    return fits && !begun;
}

void orw_tune_choose_for_folder(const tune_request *request, const orw_dictionary *now, const tune_folder *folder,
                                bool text, tune_settings *settings) {
    settings->diffusion = adapts(request, now, folder);
    if (settings->diffusion) settings->kind = text ? "tune-text " ADAPTED : "tune-diffusion " ADAPTED;
}

orw_status orw_tune_check_start(const tune_request *request, const tune_settings *settings) {
    const char *start = orw_dictionary_get(settings->keys, "pretrain.start");
    char path[ORW_OUTPUT];
    if (!strstr(settings->kind, ADAPTED)) return ORW_OK;
    if (orw_model_locate(orw_home_expand(start), path) == ORW_OK)
        return orw_file_exists(path) ? ORW_OK : orw_error(ORW_ERR_INPUT, "pretrain.start: %s: no such model", start);
    return orw_error(ORW_ERR_INPUT,
                     "%s: photographs need a pretrained model, or --set autoencoder.latent=16 for blurred samples; %s",
                     request->source, ORW_FORMAT("%s", orw_error_text()));
}
