/* archive.h - private: the distinct samples that a run has scored, in the order of their arrival. Not collective. */
#ifndef ORW_SEARCH_ARCHIVE_H
#define ORW_SEARCH_ARCHIVE_H

#include "orw/base.h"

/* Begins as zeros, with the two sizes set. */
typedef struct orw_archive {
    size_t size, D; /* numbers of a sample, and of its encoding */
    int count, capacity;
    int from_table; /* so many of the first came with their scores */
    float *samples; /* [count, size], as they were scored */
    float *x;       /* [count, D] */
    float *reward;  /* [count]; -infinity where the reward failed */
    int *order;     /* [count], best first, after orw_archive_sort */
} orw_archive;

void orw_archive_clear(orw_archive *archive);
bool orw_archive_has(const orw_archive *archive, const float *sample);
orw_status orw_archive_add(orw_archive *archive, const float *sample, const float *x, float reward);
void orw_archive_sort(orw_archive *archive);
int orw_archive_scored(const orw_archive *archive); /* how many did not fail */
/* If sample i is one of more consecutive failures than the calls before them make plausible, their number; else 0. */
int orw_archive_outage(const orw_archive *archive, int i);
/* Replay: chosen[count] by systematic sampling with weights exp(-rank / scale). Equal rewards share their weight, and
 * failures have none. The archive is sorted, and `offset` is uniform in (0, 1). */
void orw_archive_draw(const orw_archive *archive, double scale, double offset, int count, int *chosen);
/* The same with equal weights, for failures too. */
void orw_archive_draw_uniform(const orw_archive *archive, double offset, int count, int *chosen);

#endif
