/* rollouts.c - one sample's part of a rollout as a row of floats, by which pieces join their shard and are saved. */
#include <string.h>

#include "samples.h"

/* A row: steps, first_choice and choices; t, keep, gain and deviation, which lie behind each other; the sample's states
 * and log-probabilities. */
enum { COUNTS = 3 };

size_t orw_rollout_width(size_t D, int capacity) {
    const size_t steps = (size_t)capacity;
    return COUNTS + (4 * steps + 1) + (steps + 1) * D + steps;
}

void orw_rollout_get(const orw_rollout *rollout, int j, float *row) {
    const size_t steps = (size_t)rollout->capacity, count = (size_t)rollout->count, D = rollout->D;
    const float counts[COUNTS] = {(float)rollout->steps, (float)rollout->first_choice, (float)rollout->choices};
    row = mempcpy(row, counts, sizeof counts);
    row = mempcpy(row, rollout->t, (4 * steps + 1) * sizeof *row);
    for (size_t k = 0; k <= steps; k++)
        row = mempcpy(row, rollout->state + (k * count + (size_t)j) * D, D * sizeof *row);
    for (size_t k = 0; k < steps; k++) row[k] = rollout->log_probability[k * count + (size_t)j];
}

void orw_rollout_put(orw_rollout *rollout, int j, const float *row) {
    const size_t steps = (size_t)rollout->capacity, count = (size_t)rollout->count, D = rollout->D;
    rollout->steps = (int)row[0];
    rollout->first_choice = (int)row[1];
    rollout->choices = (int)row[2];
    memcpy(rollout->t, row + COUNTS, (4 * steps + 1) * sizeof *row);
    row += COUNTS + 4 * steps + 1;
    for (size_t k = 0; k <= steps; k++, row += D)
        memcpy(rollout->state + (k * count + (size_t)j) * D, row, D * sizeof *row);
    for (size_t k = 0; k < steps; k++) rollout->log_probability[k * count + (size_t)j] = row[k];
}
