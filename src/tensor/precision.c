/* precision.c - the precisions of products' operands: their names, and their kernels. */
#include "amx.h"

#include <string.h>

static const char *const names[] = {[ORW_F32] = "f32", [ORW_BF16] = "bf16", [ORW_INT16] = "int16"};

const char *orw_precision_name(orw_type precision) {
    return names[precision];
}

orw_status orw_precision_find(const char *name, orw_type *precision) {
    const char *meant = strcmp(name, "auto") == 0 ? orw_cpu_precision() : name;
    for (*precision = ORW_INT16; *precision != ORW_F32; --*precision)
        if (strcmp(meant, names[*precision]) == 0) return ORW_OK;
    return strcmp(meant, names[ORW_F32]) == 0
               ? ORW_OK
               : orw_error(ORW_ERR_INPUT, "'%s', expected auto, f32, int16 or bf16", name);
}

orw_type orw_precision_of(const orw_config *config) {
    orw_type precision = ORW_F32;
    if (orw_config_has(config, "model.precision"))
        orw_precision_find(orw_config_text(config, "model.precision"), &precision);
    return precision;
}

const struct orw_kernels *orw_kernels_in(orw_type precision) {
    static struct orw_kernels rounded[ORW_INT16 + 1]; /* each is made when it is first asked for */
    struct orw_kernels *kernels = &rounded[precision];
    if (precision == ORW_F32) return orw_kernels();
    if (kernels->name) return kernels;
    *kernels = precision == ORW_BF16 ? orw_kernels_rounded(orw_kernels()) : *orw_kernels();
    kernels->operands = precision;
    if (precision == ORW_BF16) orw_amx_use(kernels);
    return kernels;
}
