/* wasserstein.h - exact Wasserstein-2 distances between two batches of samples. All take whole batches, the same on
 * every rank; none is collective. Distances are squared Euclidean (sums over coordinates, not means). */
#ifndef ORW_METRIC_WASSERSTEIN_H
#define ORW_METRIC_WASSERSTEIN_H

#include "base/base.h"

/* W2^2 of x[count,D] and y[count,D] by the optimal assignment of flow.h: no coupling of the two is cheaper. match[i],
 * unless NULL, is the row of y that row i of x goes to. */
orw_status orw_w2_assignment(const float *x, const float *y, int count, size_t D, double *squared, int *match);
/* Sliced W2^2: mean over `directions` random unit vectors of W2^2 between the projections of x[x_count,D] and
 * y[y_count,D]. On a line both quantile functions are steps, so that the integral of their squared difference is a
 * finite sum; for D = 1 it is W2^2 itself. A function of `seed` alone beside the samples. */
orw_status orw_w2_sliced(const float *x, int x_count, const float *y, int y_count, size_t D, int directions,
                         uint64_t seed, double *squared);

#endif
