/* surroundings.c - the names of a table's columns, for a reward of the user's. */
#include "surroundings.h"

#include <stdlib.h>
#include <string.h>

#include "base/context.h"
#include "base/local.h"
#include "table/tabular.h"

orw_status orw_reward_copy_columns(const orw_reward_host *host, char **columns) {
    const orw_context *context = orw_context_of(host->config);
    if (context && context->columns) {
        ORW_LOCAL(orw_columns_destroy) orw_columns *own = NULL;
        ORW_CALL(orw_columns_parse(context->columns, &own));
        ORW_CALL(orw_rewards_name_columns(own->count, own->names));
    }
    const char *value = getenv("ORW_COLUMNS");
    *columns = value ? strdup(value) : NULL;
    return *columns || !value ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for the names of columns");
}

orw_status orw_reward_export_columns(const char *columns) {
    const char *value = getenv("ORW_COLUMNS");
    const bool same = value && columns ? strcmp(value, columns) == 0 : value == columns;
    return same ? ORW_OK : orw_rewards_name_columns(columns != NULL, &columns); /* setenv is not thread-safe */
}
