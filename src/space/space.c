/* space.c - finds the sample space of a flow, of data, or of a data set's name. */
#include <string.h>

#include "kinds.h"

#define ENTRY(name) &orw_space_##name,
static const orw_space_kind *const kinds[] = {ORW_SPACES(ENTRY) NULL};

orw_space orw_space_resolve(orw_space space) {
    if (!space.decoder.network) space.decoder = orw_network_autoencoder(space.flow, NULL);
    for (int k = 0; kinds[k]; k++) {
        space.kind = kinds[k];
        if (space.kind->matches(&space)) break;
    }
    return space;
}

const orw_space_kind *orw_space_kind_of_source(const char *name) {
    for (int k = 0; kinds[k]; k++)
        if (kinds[k]->source && orw_choice_of(kinds[k]->source, name, strcspn(name, ":")) >= 0) return kinds[k];
    return &orw_space_pixels;
}

orw_status orw_space_check_source(const orw_config *config, const char *name) {
    for (int k = 0; kinds[k]; k++)
        if (kinds[k]->check_source) ORW_CALL(kinds[k]->check_source(config, name));
    return ORW_OK;
}

orw_status orw_space_describe_samples(const orw_space *space, orw_reward_host *host) {
    const orw_columns *columns = space->kind->columns ? space->kind->columns(space) : NULL;
    if (space->kind->trial) host->trial = space->kind->trial(space);
    if (space->kind->arrays) return orw_arrays_columns(space, &host->columns);
    return columns ? orw_columns_parse(columns->text, &host->columns) : ORW_OK;
}
