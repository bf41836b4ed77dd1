/* schema.h - schema.csv in the results of `orw tune`. Without a table whose types are inferred, these do nothing. */
#ifndef ORW_CLI_TUNE_SCHEMA_H
#define ORW_CLI_TUNE_SCHEMA_H

#include "table/columns.h"
#include "tune.h"

/* Adds the user's corrections in that file to data.types. The caller clears them. */
orw_status orw_tune_read_schema(const tune_request *request, tune_settings *settings,
                                orw_schema_corrections *corrections);
/* Into --out, which exists. With --prepare it also prints the schema and its warnings, which otherwise the run does. */
orw_status orw_tune_write_schema(const tune_request *request, const tune_settings *settings,
                                 const orw_schema_corrections *corrections);

#endif
