/* propose.c - the designs that a round scores. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "orw/local.h"
#include "screen.h"
#include "state.h"

/* x[count, D]: the draws as the archive would hold them, so that equal designs have distance 0. */
static orw_status encode_draws(const orw_search *self, int round, int count, const float *draws, float *x) {
    const size_t numbers = (size_t)count * self->archive.size;
    ORW_LOCAL(orw_free) float *designs = calloc(numbers, sizeof *designs);
    if (!designs) return orw_error(ORW_ERR_SYSTEM, "no memory for %d candidates", count);
    orw_columns_restore(self->setup.columns, count, draws, designs);
    for (size_t k = 0; k < numbers; k++)
        if (!isfinite(designs[k]))
            return orw_error(ORW_ERR_NUMERIC,
                             "round %d: the policy's samples are not finite; expected a smaller finetune.rate", round);
    orw_columns_standardise(self->setup.columns, count, designs, x);
    return ORW_OK;
}

orw_status orw_search_propose(orw_search *self, int round, const float *draws, float *proposed) {
    const int batch = self->settings.batch, count = batch * self->settings.screen;
    const size_t D = self->archive.D;
    ORW_LOCAL(orw_free) float *x = calloc((size_t)count * D, sizeof *x);
    ORW_LOCAL(orw_free) double *predicted = calloc((size_t)count, sizeof *predicted);
    ORW_LOCAL(orw_free) int *chosen = calloc((size_t)batch, sizeof *chosen);
    int found;
    if (!x || !predicted || !chosen) return orw_error(ORW_ERR_SYSTEM, "no memory for %d candidates", count);
    ORW_CALL(encode_draws(self, round, count, draws, x));
    if (count > batch && !self->control) ORW_CALL(orw_screen_predict(&self->archive, count, x, predicted));
    ORW_CALL(orw_screen_choose(&self->archive, count, x, predicted, self->settings.spacing,
                               (int)fmin(batch, orw_search_calls_left(self)), chosen, &found));
    for (int i = 0; i < batch; i++)
        memcpy(proposed + (size_t)i * D, draws + (size_t)(found ? chosen[i % found] : i) * D, D * sizeof *x);
    return ORW_OK;
}
