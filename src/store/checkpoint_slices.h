/* checkpoint_slices.h - vectors of a checkpoint that are divided among the ranks. The file holds them whole, as
 * orw_checkpoint_add_floats would, so it does not depend on the number of ranks. Such a checkpoint is written by
 * orw_checkpoint_save_all and read by orw_checkpoint_load_all. */
#ifndef ORW_STORE_CHECKPOINT_SLICES_H
#define ORW_STORE_CHECKPOINT_SLICES_H

#include "parallel/replica.h"
#include "store.h"

/* A vector of which each rank keeps only its slice. All is borrowed. Not collective. */
orw_status orw_checkpoint_add_slices(orw_checkpoint *checkpoint, const char *name, const orw_partition *partition,
                                     float *data);
/* One of which each rank keeps its slice up to date. It is whole after saving and loading. Not collective. */
orw_status orw_checkpoint_add_replica(orw_checkpoint *checkpoint, const char *name, const orw_partition *partition,
                                      const orw_replica *replica);
/* Rank 0 gathers the slices and calls orw_checkpoint_save. The outcome is agreed. Collective. */
orw_status orw_checkpoint_save_all(const orw_comm *comm, const orw_checkpoint *checkpoint, const char *directory);
/* Numbers that never change, and that whoever reads the file has already. It holds only their digest. */
orw_status orw_checkpoint_add_known(orw_checkpoint *checkpoint, const char *name, float *data, size_t count);

#endif
