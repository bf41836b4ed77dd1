/* shareable.h - for estimates of memory. */
#ifndef ORW_ENCODER_SHAREABLE_H
#define ORW_ENCODER_SHAREABLE_H

#include "parallel/parallel.h"

/* Of this process's memory, the weights that the ranks of a node would have in common: what orw_comm_share has given
 * out, and the encoders that were opened without it. `comm` may be NULL. Not collective. */
size_t orw_shareable_bytes(const orw_comm *comm);

#endif
