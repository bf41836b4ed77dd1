/* scores.c - the rows of a table that have a score (data.scores). */
#include <math.h>
#include <stdlib.h>

#include "orw/local.h"
#include "table.h"

static int compare_rows(const orw_tabular *table, int i, int j) {
    const size_t size = (size_t)table->set.channels;
    return memcmp(table->rows + (size_t)i * size, table->rows + (size_t)j * size, size * sizeof *table->rows);
}

static int compare_indices(const void *a, const void *b, void *table) {
    const int i = *(const int *)a, j = *(const int *)b, order = compare_rows(table, i, j);
    return order ? order : i - j;
}

orw_status orw_draft_list_scores(const orw_table_draft *draft, orw_score_list *list) {
    orw_tabular *table = draft->table;
    const size_t rows = (size_t)table->set.count, size = (size_t)table->set.channels;
    ORW_LOCAL(orw_free) int *order = calloc(rows, sizeof *order);
    int scored = 0;
    orw_score_list_clear(list);
    *list = (orw_score_list){0, calloc(rows * size, sizeof(float)), calloc(rows, sizeof(float))};
    if (!order || !list->samples || !list->scores)
        return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its scores", draft->path);
    for (int i = 0; i < table->set.count; i++)
        if (!isnan(draft->scores[i])) order[scored++] = i;
    qsort_r(order, (size_t)scored, sizeof *order, compare_indices, table);
    for (int first = 0, end = 0; first < scored; first = end) {
        double sum = 0;
        while (end < scored && compare_rows(table, order[first], order[end]) == 0) sum += draft->scores[order[end++]];
        orw_dataset_image(&table->set, order[first], false, list->samples + (size_t)list->count * size);
        list->scores[list->count++] = (float)(sum / (end - first));
    }
    orw_log("data: %s: %d different valid rows have a score", table->set.name, list->count);
    return ORW_OK;
}
