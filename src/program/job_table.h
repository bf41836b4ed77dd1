/* job_table.h - the plan of an experiment: a row for each job. docs/running.md describes the columns. */
#ifndef ORW_PROGRAM_JOB_TABLE_H
#define ORW_PROGRAM_JOB_TABLE_H

#include "fit/cost.h"

typedef enum orw_job_state { ORW_JOB_MISSING, ORW_JOB_INTERRUPTED, ORW_JOB_STALE, ORW_JOB_COMPLETE } orw_job_state;

typedef struct orw_job {
    char name[320];                   /* GROUP/NAME of a run; "models", or "all" where the driver has no groups */
    char folder[192], reference[192]; /* in runs/: its own, and that of the evaluation that it starts from */
    char keys[2048];                  /* its method and what else its group sets */
    char options[512];                /* that select it, separated by blanks */
    char downloads[512], missing[512];
    orw_job_state state;
    int ranks, shards;
    bool estimated;
    orw_cost cost;
} orw_job;

/* jobs[0] makes the models. The runs follow, and depend on it alone. */
typedef struct orw_job_table {
    char experiment[256];
    const char *driver;
    uint64_t settings; /* digest of the keys that all runs share */
    orw_job *jobs;
    int count;
} orw_job_table;

/* *job is zeroed, and valid until the next one is added. */
orw_status orw_job_table_add(orw_job_table *table, orw_job **job);
orw_job *orw_job_table_find(const orw_job_table *table, const char *folder); /* NULL: no table, or no such run */
void orw_job_table_clear(orw_job_table *table);

void orw_job_table_print(const orw_job_table *table, bool with_cost); /* --plan */
void orw_job_table_print_list(const orw_job_table *table);            /* --list */
void orw_job_table_print_cost(const orw_job_table *table);            /* --cost */
/* Reads the output of --plan: experiment, names, states, ranks, options, folders, seconds and uncounted scores. */
orw_status orw_job_table_read(FILE *file, orw_job_table *table);

#endif
