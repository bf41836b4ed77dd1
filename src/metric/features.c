/* features.c - the Gaussian of images in a classifier's features. */
#include "features.h"

#include <math.h>
#include <stdlib.h>

#include "judged.h"

enum { CHUNK = 16 };

orw_status orw_judged_features(const orw_model *classifier, orw_tape *tape, int count, size_t D, const float *x,
                               float *features) {
    size_t width = (size_t)orw_features_width(classifier->network);
    for (int i = 0; i < count; i += CHUNK) {
        int some = count - i < CHUNK ? count - i : CHUNK;
        ORW_CALL(orw_network_features(classifier->network, tape, classifier->values, some, x + (size_t)i * D,
                                      features + (size_t)i * width));
    }
    return ORW_OK;
}

/* Of x[count, D] as it is. */
static orw_status fit_samples(const orw_model *classifier, orw_tape *tape, int count, size_t D, const float *x,
                              orw_gaussian **gaussian) {
    int width = orw_features_width(classifier->network);
    float *features = malloc((size_t)count * (size_t)width * sizeof *features + 1);
    *gaussian = NULL;
    if (!features) return orw_error(ORW_ERR_SYSTEM, "no memory for the features of %d images", count);
    orw_status status = orw_judged_features(classifier, tape, count, D, x, features);
    if (status == ORW_OK) status = orw_gaussian_fit(features, NULL, count, width, gaussian);
    free(features);
    return status;
}

orw_status orw_features_find(const orw_model *classifier, orw_tape *tape, const orw_dataset *data, const int *which,
                             int count, float *features) {
    const size_t D = (size_t)data->height * (size_t)data->width * (size_t)data->channels;
    const size_t width = (size_t)orw_features_width(classifier->network);
    float *x = malloc(CHUNK * D * sizeof *x);
    orw_status status = x ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d images", CHUNK);
    for (int i = 0; i < count && status == ORW_OK; i += CHUNK) {
        const int some = count - i < CHUNK ? count - i : CHUNK;
        for (int k = 0; k < some; k++) orw_dataset_image(data, which ? which[i + k] : i + k, false, x + (size_t)k * D);
        status = orw_judged_features(classifier, tape, some, D, x, features + (size_t)i * width);
    }
    free(x);
    return status;
}

orw_status orw_features_of_images(const orw_model *classifier, orw_tape *tape, const orw_dataset *data,
                                  const int *which, int count, orw_gaussian **gaussian) {
    const int width = orw_features_width(classifier->network);
    float *features = malloc((size_t)count * (size_t)width * sizeof *features + 1);
    *gaussian = NULL;
    if (!features) return orw_error(ORW_ERR_SYSTEM, "no memory for the features of %d images", count);
    orw_status status = orw_features_find(classifier, tape, data, which, count, features);
    if (status == ORW_OK) status = orw_gaussian_fit(features, NULL, count, width, gaussian);
    free(features);
    return status;
}

orw_status orw_features_of_spread(const orw_model *classifier, orw_tape *tape, const orw_dataset *data, int most,
                                  orw_gaussian **gaussian) {
    const int count = data->count < most ? data->count : most;
    int *which = calloc((size_t)count, sizeof *which);
    *gaussian = NULL;
    if (!which) return orw_error(ORW_ERR_SYSTEM, "no memory for %d images", count);
    for (int i = 0; i < count; i++) which[i] = orw_dataset_spread(data, i, count);
    orw_status status = orw_features_of_images(classifier, tape, data, which, count, gaussian);
    free(which);
    return status;
}

orw_status orw_frechet_to_images(const orw_model *classifier, orw_tape *tape, int count, size_t D, const float *x,
                                 int clouds, const orw_gaussian *const *cloud, double *apart) {
    orw_gaussian *samples = NULL;
    for (int c = 0; c < clouds; c++) apart[c] = NAN;
    if (count < 2) return ORW_OK;
    orw_status status = fit_samples(classifier, tape, count, D, x, &samples);
    for (int c = 0; c < clouds && status == ORW_OK; c++) status = orw_frechet_squared(samples, cloud[c], &apart[c]);
    orw_gaussian_destroy(&samples);
    return status;
}

/* weight[real->count]; false where no real image is of a class that a sample has. census[2, classes] is zero. */
static bool match_classes(const orw_classified *real, const orw_classified *samples, int *census, double *weight) {
    int *drawn = census + real->classes, shared = 0;
    for (int i = 0; i < real->count; i++) census[real->class_of[i]]++;
    for (int i = 0; i < samples->count; i++) drawn[samples->class_of[i]]++;
    for (int c = 0; c < real->classes; c++) shared += census[c] ? drawn[c] : 0;
    for (int i = 0; i < real->count && shared; i++)
        weight[i] = (double)drawn[real->class_of[i]] / census[real->class_of[i]] / shared;
    return shared > 0;
}

orw_status orw_frechet_to_alike(const orw_classified *real, const orw_classified *samples, double *apart, int *images) {
    ORW_LOCAL(orw_gaussian_destroy) orw_gaussian *drawn = NULL, *matched = NULL;
    ORW_LOCAL(orw_free) double *weight = malloc((size_t)real->count * sizeof *weight);
    ORW_LOCAL(orw_free) int *census = calloc(2 * (size_t)real->classes, sizeof *census);
    *apart = NAN;
    *images = 0;
    if (!weight || !census) return orw_error(ORW_ERR_SYSTEM, "no memory to weigh %d images", real->count);
    ORW_CALL(orw_gaussian_fit(samples->features, NULL, samples->count, samples->width, &drawn));
    if (!match_classes(real, samples, census, weight)) return ORW_OK;
    const orw_status status = orw_gaussian_fit(real->features, weight, real->count, real->width, &matched);
    if (status != ORW_OK) return status == ORW_ERR_INPUT ? ORW_OK : status; /* fewer than two are left */
    *images = matched->count;
    return orw_frechet_squared(drawn, matched, apart);
}
