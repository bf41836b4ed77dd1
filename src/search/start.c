/* start.c - a search's first designs. They depend on no model, so all runs of an experiment share them, and the base
 * model's evaluation can report them. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/local.h"
#include "state.h"
#include "table/columns.h"

orw_status orw_archive_open(const orw_budget *budget, const orw_columns *columns, orw_archive *archive, int *unpaid) {
    const orw_score_list *given = &budget->given, *tried = &budget->tried;
    const size_t size = (size_t)columns->count;
    *archive = (orw_archive){.columns = columns, .from_table = given->count};
    *unpaid = given->count;
    for (int i = 0; i < given->count; i++)
        ORW_CALL(orw_archive_add(archive, given->samples + (size_t)i * size, given->scores[i]));
    for (int i = 0; i < tried->count; i++) {
        const float *design = tried->samples + (size_t)i * size;
        if (!orw_archive_has(archive, design))
            ORW_CALL(orw_archive_add(archive, design, tried->scores[i]));
        else if (given->count)
            --*unpaid; /* the trial called the reward all the same */
    }
    return ORW_OK;
}

/* The squared distance of point `last` of points[last + 1, F] from the nearest one before it. */
static double nearest_earlier(const float *points, int last, size_t F) {
    double nearest = INFINITY;
    for (int i = 0; i < last; i++) {
        double sum = 0;
        for (size_t k = 0; k < F; k++) sum += pow((double)points[(size_t)i * F + k] - points[(size_t)last * F + k], 2);
        nearest = fmin(nearest, sum);
    }
    return nearest;
}

/* Each is the farthest of a few random rows (Mitchell's best candidate). The farthest of all would be outliers. */
orw_status orw_spread_rows(uint64_t seed, const orw_budget *budget, const orw_columns *columns,
                           const orw_archive *archive, float *designs, int *count) {
    enum { FEW = 4, MOST_TRIES = 256 };
    const orw_score_list *rows = &budget->rows;
    const size_t size = (size_t)columns->count, F = (size_t)orw_columns_feature_count(columns);
    *count = 0;
    if (archive->count >= ORW_FIRST_DESIGNS) return ORW_OK;
    ORW_LOCAL(orw_free) float *points = calloc(ORW_FIRST_DESIGNS * F, sizeof *points);
    if (!points) return orw_error(ORW_ERR_SYSTEM, "no memory for the first designs");
    for (int i = 0; i < archive->count; i++)
        orw_columns_features(columns, orw_archive_design(archive, i), points + (size_t)i * F);
    for (int next = archive->count; next < ORW_FIRST_DESIGNS; next++) {
        orw_stream stream = orw_stream_open(seed, ORW_PURPOSE_DATA, 0, (uint32_t)next);
        const float *chosen = NULL;
        double farthest = 0;
        for (int tries = 0; tries < (chosen ? FEW : MOST_TRIES); tries++) {
            const float *row = rows->samples + orw_stream_below(&stream, (uint32_t)rows->count) * size;
            orw_columns_features(columns, row, points + (size_t)next * F);
            const double distance = nearest_earlier(points, next, F);
            if (distance > farthest) chosen = row, farthest = distance;
        }
        if (!chosen) break;
        orw_columns_features(columns, chosen, points + (size_t)next * F);
        memcpy(designs + (size_t)(*count)++ * size, chosen, size * sizeof *chosen);
    }
    return ORW_OK;
}

orw_status orw_search_first_designs(uint64_t seed, const orw_budget *budget, const orw_columns *columns, int most,
                                    float *designs, int *count) {
    const size_t size = (size_t)columns->count;
    ORW_LOCAL(orw_archive_clear) orw_archive archive = {0};
    ORW_LOCAL(orw_free) float *spread = calloc(ORW_FIRST_DESIGNS * size, sizeof *spread);
    int unpaid, added;
    if (!spread) return orw_error(ORW_ERR_SYSTEM, "no memory for the first designs");
    ORW_CALL(orw_archive_open(budget, columns, &archive, &unpaid));
    ORW_CALL(orw_spread_rows(seed, budget, columns, &archive, spread, &added));
    for (int i = 0; i < added; i++) ORW_CALL(orw_archive_add(&archive, spread + (size_t)i * size, NAN));
    *count = archive.count < most ? archive.count : most;
    for (int i = 0; i < *count; i++)
        memcpy(designs + (size_t)i * size, orw_archive_design(&archive, (int)((int64_t)i * archive.count / *count)),
               size * sizeof *designs);
    return ORW_OK;
}
