/* slices.h - the inside of a partition. Private to src/parallel. */
#ifndef ORW_PARALLEL_SLICES_H
#define ORW_PARALLEL_SLICES_H

#include "partition.h"

enum { SLICE_MESSAGE = 1 << 28 }; /* most floats in a message: MPI counts are ints */

/* Of n ranks the first m have shards. The slices of ranks r, r + m, r + 2m, .. follow each other, and are the group of
 * rank r: it reduces all of them, and passes them on. */
struct orw_partition {
    const orw_comm *comm;
    size_t length;
    int before, after, last; /* owners of the slices beside this rank's, or MPI_PROC_NULL; of the last slice */
    MPI_Request *requests;   /* [2 ranks] */
    struct orw_partition_rank {
        orw_slice slice;
        int local, node_size; /* its number on its node; how many ranks are there */
    } rank[];
};

/* At most `most` numbers of a slice, after its first `done`. */
static inline orw_slice orw_slice_chunk(orw_slice slice, size_t done, size_t most) {
    if (done >= slice.count) return (orw_slice){slice.first, 0};
    return (orw_slice){slice.first + done, slice.count - done < most ? slice.count - done : most};
}

#endif
