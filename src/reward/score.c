/* score.c - calls an opened reward. */
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "reward.h"

static orw_status score_in_floats(const orw_reward *reward, orw_tape *tape, const orw_scored *samples, double *values) {
    ORW_LOCAL(orw_free) float *floats = calloc((size_t)samples->count + 1, sizeof *floats);
    if (!floats) return orw_error(ORW_ERR_SYSTEM, "no memory to score %d samples", samples->count);
    for (int i = 0; i < samples->count; i++) floats[i] = NAN;
    ORW_CALL(reward->score(reward, tape, samples, floats));
    for (int i = 0; i < samples->count; i++) values[i] = floats[i];
    return ORW_OK;
}

orw_status orw_reward_score(const orw_reward *reward, orw_tape *tape, const orw_scored *samples, double *values) {
    for (int i = 0; i < samples->count; i++) values[i] = NAN;
    orw_status status = (reward->score_double ? reward->score_double : score_in_floats)(reward, tape, samples, values);
    if (status != ORW_OK && !*orw_error_text())
        status = orw_error(status, "reward %s failed without a word", reward->name);
    return status;
}
