/* screen.h - private: which candidates are worth a reward call. Not collective. */
#ifndef ORW_SEARCH_SCREEN_H
#define ORW_SEARCH_SCREEN_H

#include "archive.h"

/* predicted[count] of finite x[count, D], larger for better ones. The archive is sorted. */
orw_status orw_screen_predict(const orw_archive *archive, int count, const float *x, double *predicted);
/* chosen[*found], at most `wanted`: the best candidates that lie `spacing` (root mean square) from the archive and from
 * each other. The spacing shrinks when none is left, but a copy is never chosen. */
orw_status orw_screen_choose(const orw_archive *archive, int count, const float *x, const double *predicted,
                             double spacing, int wanted, int *chosen, int *found);

#endif
