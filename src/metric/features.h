/* features.h - images as a classifier's last layer sees them: a cloud of vectors whose Gaussian is held against that of
 * real images (metric/frechet.h). Not collective. */
#ifndef ORW_METRIC_FEATURES_H
#define ORW_METRIC_FEATURES_H

#include "data/data.h"
#include "frechet.h"
#include "store/place.h"

/* Wherever a classifier is asked for here, a detector of scenes will do. */

/* features[count, orw_features_width] of the images which[count] of a data set; NULL: of its first `count`. The tape
 * is used without recording. */
orw_status orw_features_find(const orw_model *classifier, orw_tape *tape, const orw_dataset *data, const int *which,
                             int count, float *features);
/* Their Gaussian. ORW_ERR_INPUT below two. */
orw_status orw_features_of_images(const orw_model *classifier, orw_tape *tape, const orw_dataset *data,
                                  const int *which, int count, orw_gaussian **gaussian);
/* The same of `most` images at most, evenly spread. */
orw_status orw_features_of_spread(const orw_model *classifier, orw_tape *tape, const orw_dataset *data, int most,
                                  orw_gaussian **gaussian);
/* Squared Frechet distances apart[clouds] of samples x[count, D], as an observer gets them, to Gaussians of images.
 * NaN: one sample has none. */
orw_status orw_frechet_to_images(const orw_model *classifier, orw_tape *tape, int count, size_t D, const float *x,
                                 int clouds, const orw_gaussian *const *cloud, double *apart);

/* Images as a classifier sees and names them. */
typedef struct orw_classified {
    int count, width, classes;
    float *features; /* [count, width] */
    int *class_of;   /* [count] */
} orw_classified;
/* Squared Frechet distance of two or more samples to real images, weighted so that each class has its share of the
 * samples; *images: the effective number of these. NaN and 0 where fewer than two are left. */
orw_status orw_frechet_to_alike(const orw_classified *real, const orw_classified *samples, double *apart, int *images);

#endif
