/* space.c - finds the sample space of a flow, of data, or of a data set's name. */
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "kinds.h"
#include "reward/reward.h"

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

orw_status orw_space_prepare_rewards(const orw_space *space, const orw_config *config) {
    ORW_LOCAL(orw_columns_destroy) orw_columns *of_array = NULL;
    if (space->kind->arrays) ORW_CALL(orw_arrays_columns(space, &of_array));
    const orw_columns *columns = space->kind->columns ? space->kind->columns(space) : of_array;
    orw_context *context = orw_context_of(config);
    orw_space_release_rewards(config);
    if (context && space->kind->trial) context->trial = space->kind->trial(space);
    if (!columns) return orw_rewards_name_columns(0, NULL);
    if (context && !(context->columns = strdup(columns->text)))
        return orw_error(ORW_ERR_SYSTEM, "no memory for %d columns", columns->count);
    return orw_rewards_name_columns(columns->count, columns->names);
}

void orw_space_release_rewards(const orw_config *config) {
    orw_context *context = orw_context_of(config);
    if (!context) return;
    if (context->columns) orw_rewards_name_columns(0, NULL); /* the next experiment may have none */
    free(context->columns);
    context->columns = NULL;
    context->trial = (orw_trial){0};
}
