/* job_table.c - the table of jobs in memory and as text. */
#include "job_table.h"

#include <stdlib.h>
#include <string.h>

#include "base/local.h"

#define COLUMNS                                                                                                        \
    "experiment\tstage\tjob\tstate\tafter\tranks\tshards\tdownloads\tmissing\treference\tsettings\toptions\tdriver"
enum { EXPERIMENT = 0, JOB = 2, STATE = 3, RANKS = 5, OPTIONS = 11, FIRST_COST = 13, MOST_COLUMNS = 22 };
enum { DIVIDED = FIRST_COST, REPEATED, UPDATE = FIRST_COST + 3, UNCOUNTED = FIRST_COST + 5 };
#define COST_COLUMNS                                                                                                   \
    "core_seconds\tseconds_on_each_rank\tlongest_piece\tlongest_update\tMiB_per_rank\tscores_not_counted\t"            \
    "MiB_per_node"

static const char *const states[] = {"missing", "interrupted", "stale", "complete"};

orw_status orw_job_table_add(orw_job_table *table, orw_job **job) {
    orw_job *jobs = realloc(table->jobs, ((size_t)table->count + 1) * sizeof *jobs);
    if (!jobs) return orw_error(ORW_ERR_SYSTEM, "no memory for %d jobs", table->count + 1);
    table->jobs = jobs;
    *job = memset(&jobs[table->count++], 0, sizeof *jobs);
    return ORW_OK;
}

orw_job *orw_job_table_find(const orw_job_table *table, const char *folder) {
    for (int i = 1; table && i < table->count; i++)
        if (strcmp(table->jobs[i].folder, folder) == 0) return &table->jobs[i];
    return NULL;
}

void orw_job_table_clear(orw_job_table *table) {
    free(table->jobs);
    *table = (orw_job_table){.jobs = NULL};
}

static void print_cost(const orw_cost *cost) {
    printf("\t%.4g\t%.4g\t%.3g\t%.3g\t%.0f\t%.0f\t%.0f", cost->divided, cost->repeated, cost->piece, cost->update,
           cost->bytes / (1 << 20), cost->uncounted, cost->node_bytes / (1 << 20));
}

/* A shell's `read` would skip an empty cell. */
static const char *cell(const char *text) {
    return *text ? text : "-";
}

void orw_job_table_print(const orw_job_table *table, bool with_cost) {
    printf("# " COLUMNS "%s\tfolder\n", with_cost ? "\t" COST_COLUMNS "\tgradient_seconds" : "");
    for (int i = 0; i < table->count; i++) {
        const orw_job *job = &table->jobs[i];
        printf("%s\t%s\t%s\t%s\t%s\t%d\t%d\t%s\t%s\t%s\t%016llx\t%s\t%s", table->experiment, i ? "finetune" : job->name,
               job->name, states[job->state], i ? table->jobs[0].name : "-", job->ranks, job->shards,
               cell(job->downloads), cell(job->missing), cell(job->reference), (unsigned long long)table->settings,
               cell(job->options), table->driver);
        if (job->estimated) {
            print_cost(&job->cost);
            printf("\t%.4g", job->cost.gradients);
        } else if (with_cost) {
            printf("\t-\t-\t-\t-\t-\t-\t-\t-");
        }
        printf("\t%s\n", cell(job->folder));
    }
}

void orw_job_table_print_cost(const orw_job_table *table) {
    puts("# job\t" COST_COLUMNS);
    for (int i = 1; i <= table->count; i++) {
        const orw_job *job = &table->jobs[i % table->count]; /* the models come last */
        if (!job->estimated) continue;
        fputs(job->name, stdout);
        print_cost(&job->cost);
        putchar('\n');
    }
}

static int wider(int width, size_t length) {
    return (int)length > width ? (int)length : width;
}

void orw_job_table_print_list(const orw_job_table *table) {
    int group = 5, name = 4, folder = 6; /* widths */
    for (int i = 1; i < table->count; i++) {
        const orw_job *job = &table->jobs[i];
        group = wider(group, strcspn(job->name, "/"));
        name = wider(name, strlen(strchr(job->name, '/') + 1));
        folder = wider(folder, strlen(job->folder));
    }
    printf("%-*s  %-*s  %-11s  %-*s  method and keys\n", group, "group", name, "name", "state", folder, "folder");
    for (int i = 1; i < table->count; i++) {
        const orw_job *job = &table->jobs[i];
        printf("%-*.*s  %-*s  %-11s  %-*s  %s\n", group, (int)strcspn(job->name, "/"), job->name, name,
               strchr(job->name, '/') + 1, states[job->state], folder, job->folder, job->keys);
    }
}

static orw_status read_row(char *line, orw_job_table *table) {
    const char *cells[MOST_COLUMNS];
    orw_job *job = NULL;
    for (int c = 0; c < MOST_COLUMNS; c++) cells[c] = strsep(&line, "\t\n");
    if (!cells[OPTIONS] || atoi(cells[RANKS]) < 1)
        return orw_error(ORW_ERR_INPUT, "--plan: found the line '%.60s', expected a job", cells[0]);
    ORW_CALL(orw_job_table_add(table, &job));
    snprintf(table->experiment, sizeof table->experiment, "%s", cells[EXPERIMENT]);
    snprintf(job->name, sizeof job->name, "%s", cells[JOB]);
    snprintf(job->options, sizeof job->options, "%s", strcmp(cells[OPTIONS], "-") == 0 ? "" : cells[OPTIONS]);
    job->ranks = atoi(cells[RANKS]);
    const bool with_cost = cells[MOST_COLUMNS - 1] != NULL;
    const char *folder = cells[with_cost ? MOST_COLUMNS - 1 : FIRST_COST];
    if (folder && strcmp(folder, "-") != 0) snprintf(job->folder, sizeof job->folder, "%s", folder);
    job->estimated = with_cost && strcmp(cells[DIVIDED], "-") != 0;
    if (job->estimated)
        job->cost = (orw_cost){.divided = atof(cells[DIVIDED]),
                               .repeated = atof(cells[REPEATED]),
                               .update = atof(cells[UPDATE]),
                               .uncounted = atof(cells[UNCOUNTED])};
    for (orw_job_state state = ORW_JOB_MISSING; state <= ORW_JOB_COMPLETE; state++)
        if (strcmp(cells[STATE], states[state]) == 0) job->state = state;
    return ORW_OK;
}

orw_status orw_job_table_read(FILE *file, orw_job_table *table) {
    ORW_LOCAL(orw_free) char *line = NULL;
    size_t capacity = 0;
    orw_job_table_clear(table);
    while (getline(&line, &capacity, file) > 0)
        if (*line != '#') ORW_CALL(read_row(line, table));
    return table->count ? ORW_OK : orw_error(ORW_ERR_INPUT, "--plan: found no answer, expected a table of jobs");
}
