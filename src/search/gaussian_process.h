/* gaussian_process.h - private: predicts how a design would rank among the scored ones. Not collective. */
#ifndef ORW_SEARCH_GAUSSIAN_PROCESS_H
#define ORW_SEARCH_GAUSSIAN_PROCESS_H

#include "archive.h"

enum { ORW_GAUSSIAN_PROCESS_BLOCK = 256 }; /* designs that are predicted together */
typedef struct orw_gaussian_process orw_gaussian_process;

/* To a sorted archive, whose columns it borrows. Destroy it after a failure too. */
orw_status orw_gaussian_process_fit(const orw_archive *archive, orw_gaussian_process **process);
void orw_gaussian_process_destroy(orw_gaussian_process **process);
/* bound[count] at designs[count, columns]: the mean plus two standard deviations. The prior has variance 1, and its
 * mean, 0, is that of the archive's first designs. */
void orw_gaussian_process_bounds(orw_gaussian_process *process, int count, const float *designs, double *bound);
/* chosen[wanted] of designs[count, columns], at most a block. Each has the highest bound if those before it turn out as
 * predicted, which lowers the variance around them. */
void orw_gaussian_process_choose(orw_gaussian_process *process, int count, const float *designs, int wanted,
                                 int *chosen);

#endif
