/* amx.h - products of bfloat16 in Intel's tiles. */
#ifndef ORW_TENSOR_AMX_H
#define ORW_TENSOR_AMX_H

#include "kernels.h"

/* Replaces the two products of a table for rounded operands, where orw_cpu_isa() says AMX. */
bool orw_amx_use(struct orw_kernels *kernels);

#endif
