/* dispatch.c - the kernels for this CPU. */
#include "kernels.h"

#include "base/base.h"

static const struct orw_kernels *const table[] = {
    [ORW_ISA_PORTABLE] = &orw_kernels_portable,
#if defined(__x86_64__)
    [ORW_ISA_AVX2] = &orw_kernels_avx2,
    [ORW_ISA_AVX512] = &orw_kernels_avx512,
    [ORW_ISA_AMX] = &orw_kernels_avx512, /* amx.c has the products of bfloat16 */
#endif
};

const struct orw_kernels *orw_kernels(void) {
    return table[orw_cpu_isa()];
}
