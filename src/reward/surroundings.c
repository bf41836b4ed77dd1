/* surroundings.c - the environment of a reward of the user's. */
#include "surroundings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "orw/local.h"
#include "orw/private/context.h"
#include "orw/tabular.h"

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

static bool is_set_anew(const char *entry) {
    static const char *const starts[] = {"ORW_RANK=", "ORW_LOCAL_RANK=", "ORW_SCRATCH=", "ORW_COLUMNS=", "ORW_CALLER="};
    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++)
        if (strncmp(entry, starts[i], strlen(starts[i])) == 0) return true;
    return false;
}

/* The child is not told LOCAL_RANK, on which PyTorch's libraries look for their peers. Python holds back what is
 * printed to a pipe until there is a lot of it: what does not belong among the answers is to be seen at the first
 * trial, not after hours. */
char **orw_reward_environment(const char *scratch, const char *columns) {
    enum { TEXT = 32, ADDED = 5 };
    const orw_task_info task = orw_task_self();
    size_t count = 0, kept = 0;
    while (environ[count]) count++;
    const size_t names = columns ? strlen(columns) : 0;
    char **own = malloc((count + ADDED + 1) * sizeof *own + ADDED * TEXT + strlen(scratch) + names);
    if (!own) return NULL;
    char *texts = (char *)(own + count + ADDED + 1);
    for (size_t i = 0; i < count; i++)
        if (orw_role_inherits(ORW_ROLE_REWARD, environ[i]) && !is_set_anew(environ[i])) own[kept++] = environ[i];
    snprintf(own[kept++] = texts, TEXT, "ORW_RANK=%d", task.rank);
    snprintf(own[kept++] = texts + TEXT, TEXT, "ORW_LOCAL_RANK=%d", task.local_rank);
    if (!getenv("PYTHONUNBUFFERED")) own[kept++] = strcpy(texts + 2 * TEXT, "PYTHONUNBUFFERED=1");
    if (*scratch) snprintf(own[kept++] = texts + 3 * TEXT, TEXT + strlen(scratch), "ORW_SCRATCH=%s", scratch);
    if (columns) snprintf(own[kept++] = texts + 4 * TEXT + strlen(scratch), TEXT + names, "ORW_COLUMNS=%s", columns);
    own[kept] = NULL;
    return own;
}
