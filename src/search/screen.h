/* screen.h - private: which candidates are worth a reward call. Not collective. */
#ifndef ORW_SEARCH_SCREEN_H
#define ORW_SEARCH_SCREEN_H

#include "archive.h"

/* chosen[*found], at most `most`: the candidates with the highest bound whose features[count, F] lie `spacing` *
 * sqrt(D) from the archive's and from each other, where the flow encodes a design in D numbers. The spacing shrinks
 * while there are fewer than `least`, but a copy is never chosen. */
orw_status orw_screen_choose(const orw_archive *archive, int count, const float *features, const double *bound,
                             double spacing, int least, int most, int *chosen, int *found);

#endif
