/* run.h - private: a run file whose tables are handed over together, since each write makes the whole file anew. */
#ifndef ORW_STORE_RUN_H
#define ORW_STORE_RUN_H

#include "store.h"

/* orw_run_file_create, with tables[count] in the file from the start. */
orw_status orw_run_file_begin(const char *path, const orw_dictionary *provenance, const orw_config *config, int count,
                              const orw_table *const *tables, orw_run_file **run);
/* Takes the tables' rows without writing them; orw_run_file_close will. */
orw_status orw_run_file_hold(orw_run_file *run, int count, const orw_table *const *tables);
/* Writes them where that is due, and rows do not come faster than anyone reads them. */
orw_status orw_run_file_update(orw_run_file *run, int count, const orw_table *const *tables);

#endif
