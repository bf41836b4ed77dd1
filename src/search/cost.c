/* cost.c - what screening adds to the cost of a run. */
#include "orw/private/cost.h"

#include <math.h>
#include <stdlib.h>

#include "orw/local.h"
#include "orw/private/context.h"
#include "screen.h"
#include "state.h"

typedef struct screening {
    orw_archive archive;
    int count;
    float *x;
    double *predicted;
} screening;

static orw_status screen(void *context, orw_tape *tape, int count) {
    const screening *self = context;
    (void)tape, (void)count;
    return orw_screen_predict(&self->archive, self->count, self->x, self->predicted);
}

/* The Gaussian process, on noise, half way through the budget. One rank fits it while the others wait. */
orw_status orw_search_add_cost(const orw_config *config, const orw_columns *columns) {
    enum { MOST_SCORED = 400, MOST_CANDIDATES = 1000 };
    orw_estimator *estimator = orw_context_of(config)->estimator;
    const double candidates = orw_search_draws(config);
    const int scored = (int)fmin(orw_budget_calls(config) / 2.0, MOST_SCORED),
              count = (int)fmin(candidates, MOST_CANDIDATES);
    const size_t D = (size_t)columns->varying, numbers = (size_t)(count + scored) * D;
    if (scored == 0 || orw_search_settings_of(config).screen <= 1) return ORW_OK;
    ORW_LOCAL(orw_free) float *x = calloc(numbers, sizeof *x);
    ORW_LOCAL(orw_free) double *predicted = calloc((size_t)count, sizeof *predicted);
    if (!x || !predicted) return orw_error(ORW_ERR_SYSTEM, "no memory for %d candidates", count);
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_DRAW, 0, 0);
    orw_stream_normals(&stream, x, numbers);
    screening step = {{.size = D, .D = D}, count, x, predicted};
    orw_unit_cost round = {0};
    orw_status status = ORW_OK;
    for (const float *row = x + (size_t)count * D; row < x + numbers && status == ORW_OK; row += D)
        status = orw_archive_add(&step.archive, row, row, *row);
    if (status == ORW_OK)
        status =
            orw_cost_measure(estimator, ORW_FORMAT("screen %d %d %zu", scored, count, D), screen, &step, 1, &round);
    orw_archive_clear(&step.archive);
    estimator->cost->repeated += orw_search_planned_rounds(config) * round.seconds * candidates / count;
    return status;
}
