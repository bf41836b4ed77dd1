/* cost.c - what screening adds to the cost of a run. */
#include "fit/cost.h"

#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "gaussian_process.h"
#include "model/latent.h"
#include "state.h"

enum { MOST_SCORED = 400, TIMED = 1000 };

typedef struct screening {
    orw_archive archive;
    const float *designs; /* [TIMED] */
    double bound[TIMED];
} screening;

static orw_status screen(void *context, orw_tape *tape, int count) {
    screening *self = context;
    ORW_LOCAL(orw_gaussian_process_destroy) orw_gaussian_process *process = NULL;
    (void)tape, (void)count;
    ORW_CALL(orw_gaussian_process_fit(&self->archive, &process));
    orw_gaussian_process_bounds(process, TIMED, self->designs, self->bound);
    return ORW_OK;
}

/* The Gaussian process, on noise, half way through the budget. One rank fits it while the others wait. */
orw_status orw_search_add_cost(const orw_finetune_setup *setup) {
    const orw_place *place = setup->place;
    const orw_budget *budget = orw_scores_budget(setup->rewards->scores);
    const orw_columns *columns = orw_network_columns(setup->network);
    const orw_search_settings settings = orw_search_settings_of(place->config);
    const double draws = settings.batch * settings.screen;
    if (!budget) return ORW_OK; /* the run is refused */
    const double candidates = draws * (1 + ORW_MUTANTS_PER_DRAW) + fmin(draws * ORW_ROWS_PER_DRAW, budget->rows.count);
    const int scored = (int)fmin(settings.calls / 2.0 + budget->given.count, MOST_SCORED);
    const size_t D = (size_t)columns->varying, size = (size_t)columns->count;
    if (settings.screen <= 1) return ORW_OK;
    ORW_LOCAL(orw_free) float *x = calloc(TIMED * (D + size), sizeof *x);
    if (!x) return orw_error(ORW_ERR_SYSTEM, "no memory for %d candidates", TIMED);
    orw_stream stream = orw_stream_open(1, ORW_PURPOSE_DRAW, 0, 0);
    orw_stream_normals(&stream, x, TIMED * D);
    orw_columns_restore(columns, TIMED, x, x + TIMED * D);
    screening step = {.archive = {.columns = columns}, .designs = x + TIMED * D};
    orw_unit_cost round = {0};
    orw_status status = ORW_OK;
    for (int i = 0; i < scored && status == ORW_OK; i++)
        status = orw_archive_add(&step.archive, step.designs + (size_t)i * size, x[i]);
    if (status == ORW_OK)
        status = orw_cost_measure(place->estimator, ORW_FORMAT("screen %d %zu", scored, D), screen, &step, 1, &round);
    orw_archive_clear(&step.archive);
    place->estimator->cost->repeated += orw_planned_rounds(&settings) * round.seconds * candidates / TIMED;
    return status;
}
