/* archive.h - private: the distinct designs that a run has scored, in the order of their arrival. Not collective. */
#ifndef ORW_SEARCH_ARCHIVE_H
#define ORW_SEARCH_ARCHIVE_H

#include "table/tabular.h"

enum { ORW_FIRST_DESIGNS = 8 }; /* that are spread over the table, before anything is predicted */

/* Begins as zeros, with its columns set. */
typedef struct orw_archive {
    const orw_columns *columns; /* borrowed */
    int count, capacity;
    size_t feature_count; /* set with the first design */
    int from_table;       /* so many of the first came with their scores */
    float *designs;       /* [count, columns->count], as they were scored */
    float *x;             /* [count, columns->varying], encoded for the flow */
    float *features;      /* [count, feature_count], in which distances are measured */
    double *reward;       /* [count]; -infinity where the reward failed */
    int *order;           /* [count], best first, after orw_archive_sort */
} orw_archive;

static inline float *orw_archive_design(const orw_archive *archive, int i) {
    return archive->designs + (size_t)i * (size_t)archive->columns->count;
}

static inline float *orw_archive_x(const orw_archive *archive, int i) {
    return archive->x + (size_t)i * (size_t)archive->columns->varying;
}

static inline float *orw_archive_features(const orw_archive *archive, int i) {
    return archive->features + (size_t)i * archive->feature_count;
}

void orw_archive_clear(orw_archive *archive);
bool orw_archive_has(const orw_archive *archive, const float *design);
orw_status orw_archive_add(orw_archive *archive, const float *design, double reward);
void orw_archive_sort(orw_archive *archive);
int orw_archive_scored(const orw_archive *archive); /* how many did not fail */
/* If design i is one of more consecutive failures than the calls before them make plausible, their number; else 0. */
int orw_archive_outage(const orw_archive *archive, int i);
/* chosen[count] by systematic sampling with weights exp(-rank / scale). Equal rewards share their weight, and
 * failures have none. The archive is sorted, and `offset` is uniform in (0, 1). */
void orw_archive_draw(const orw_archive *archive, double scale, double offset, int count, int *chosen);
/* The same with equal weights, for failures too. */
void orw_archive_draw_uniform(const orw_archive *archive, double offset, int count, int *chosen);

#endif
