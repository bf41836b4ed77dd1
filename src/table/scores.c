/* scores.c - the rows of a table that have a score (data.scores). */
#include <gsl/gsl_sort_double.h>
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "table.h"

static int compare_rows(const orw_tabular *table, int i, int j) {
    const size_t size = (size_t)table->set.channels;
    return memcmp(table->rows + (size_t)i * size, table->rows + (size_t)j * size, size * sizeof *table->rows);
}

static int compare_indices(const void *a, const void *b, void *table) {
    const int i = *(const int *)a, j = *(const int *)b, order = compare_rows(table, i, j);
    return order ? order : i - j;
}

/* Stored runs know their scores by a digest of them as float32, rounded[count]. That will do unless the rounding makes
 * many different scores equal. */
static orw_status identify(orw_score_list *list, size_t size, const float *rounded) {
    const size_t count = (size_t)list->count;
    ORW_LOCAL(orw_free) double *sorted = calloc(count + 1, sizeof *sorted);
    size_t steps = 0, lost = 0;
    if (!sorted) return orw_error(ORW_ERR_SYSTEM, "no memory for %zu scores", count);
    gsl_sort(memcpy(sorted, list->scores, count * sizeof *sorted), 1, count);
    for (size_t i = 1; i < count; i++) {
        steps += sorted[i] != sorted[i - 1];
        lost += sorted[i] != sorted[i - 1] && (float)sorted[i] == (float)sorted[i - 1];
    }
    const uint64_t rows = orw_digest(list->samples, count * size * sizeof *list->samples, 0);
    list->digest = 2 * lost > steps ? orw_digest(list->scores, count * sizeof *list->scores, rows)
                                    : orw_digest(rounded, count * sizeof *rounded, rows);
    return ORW_OK;
}

orw_status orw_draft_list_scores(const orw_table_draft *draft, orw_score_list *list) {
    orw_tabular *table = draft->table;
    const size_t rows = (size_t)table->set.count, size = (size_t)table->set.channels;
    ORW_LOCAL(orw_free) int *order = calloc(rows, sizeof *order);
    ORW_LOCAL(orw_free) float *rounded = calloc(rows, sizeof *rounded);
    int scored = 0;
    orw_score_list_clear(list);
    *list = (orw_score_list){.samples = calloc(rows * size, sizeof(float)), .scores = calloc(rows, sizeof(double))};
    if (!order || !rounded || !list->samples || !list->scores)
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its scores", draft->path);
    for (int i = 0; i < table->set.count; i++)
        if (!isnan(draft->scores[i])) order[scored++] = i;
    qsort_r(order, (size_t)scored, sizeof *order, compare_indices, table);
    for (int first = 0, end = 0; first < scored; first = end) {
        double sum = 0, sum_of_rounded = 0;
        for (; end < scored && compare_rows(table, order[first], order[end]) == 0; end++) {
            sum += draft->scores[order[end]];
            sum_of_rounded += (float)draft->scores[order[end]];
        }
        orw_dataset_image(&table->set, order[first], false, list->samples + (size_t)list->count * size);
        rounded[list->count] = (float)(sum_of_rounded / (end - first));
        list->scores[list->count++] = sum / (end - first);
    }
    orw_log("data: %s: %d different valid rows have a score", table->set.name, list->count);
    return identify(list, size, rounded);
}
