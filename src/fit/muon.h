/* muon.h - Muon (Jordan et al. 2024, kellerjordan.github.io/posts/muon): a weight matrix moves along its momentum with
 * all singular values set to about 1, so that weak directions are learnt as fast as strong ones. */
#ifndef ORW_FIT_MUON_H
#define ORW_FIT_MUON_H

#include "fit.h"
#include "parallel/partition.h"

/* out[rows, columns] has the singular vectors of x, and singular values of 0.68 to 1.21 in place of all that are above
 * a 400th of their 4-norm. Zero stays zero. room: 4 n^2 floats, n the smaller side. */
void orw_orthogonalise(int rows, int columns, const float *x, float *out, float *room);
/* The largest matrix's share of all orthogonalisation, which no number of ranks divides. */
double orw_muon_largest_share(const orw_network *network);
/* Moves the inner bounds[slices + 1] of a partition so that no parameter is cut and the slices have about equal work.
 */
void orw_muon_balance(const orw_network *network, int slices, size_t *bounds);
/* Muon's counterpart of orw_optimiser_move, for one such slice. */
void orw_muon_move(orw_optimiser *optimiser, const orw_network *network, orw_slice slice, float *values,
                   float *gradient, float *room);

#endif
