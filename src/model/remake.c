/* remake.c - a network of another description, with the numbers of an existing one. */
#include "network.h"

orw_status orw_network_remake(const orw_network *from, const float *values, const orw_dictionary *description,
                              orw_network **made, float **made_values) {
    ORW_CALL(orw_network_create(description, made));
    *made_values = orw_network_values(*made);
    if (!*made_values) {
        orw_network_destroy(made);
        return orw_error(ORW_ERR_SYSTEM, "no memory for a model of %zu parameters", from->size);
    }
    for (const orw_parameter *p = (*made)->parameter; p < (*made)->parameter + (*made)->parameters; p++) {
        const int i = orw_network_find(from, p->name);
        if (i >= 0 && from->parameter[i].count == p->count)
            orw_parameter_read(&from->parameter[i], values, 0, p->count, orw_parameter_data(p, *made_values));
    }
    return ORW_OK;
}
