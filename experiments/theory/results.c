/* results.c - results/run.h5: written once, and printed again where nothing has changed. */

/* When a check holds.
 * A check allows four standard errors plus the error of finite training. That error comes from a control with w = 1
 * and the same budget, whose exact answer is known:
 *
 * - total variation: the control's, or its density error applied to the target, whichever is larger
 * - mean: the control's error, plus the expected shift times its relative error of variance
 * - variance, precision: the expected value times that relative error
 * - T3: the control's error, scaled by the weights' noise, plus that of a direct fit to the minimiser
 * - W2: twice the control's, net of sampling error
 * - T7: the control's tilt
 * - T8, T9: the control's total variation for networks, and 1 / sqrt(theory.samples) for the exact minimiser
 * - bounds, orderings: none
 *
 * T3 looks at t < 0.8, beyond which the exact minimiser resolves single samples.
 * A theoretical round spans theory.draws batches from one v_old. Gradients are not clipped, since that would trim
 * the heavy weights. */
#include <stdlib.h>
#include <string.h>

#include "theory.h"

/* Every key that can change a result, and the two that only choose which there are. */
static orw_status open_place(const theory *self, orw_place *place) {
    const char *parents = ORW_FORMAT("tests = %s\nseeds = %s\n", orw_config_raw(self->config, "theory.tests"),
                                     orw_config_raw(self->config, "theory.seeds"));
    return orw_program_place_of(self->program, "results", RESULTS_STAGES, parents, self->config, self->about, place);
}

/* Is the model still there from which this digest was taken? */
static bool is_there(const theory *self, const char *key, const char *digest) {
    static const char *const kinds[][3] = {
        {"base.", "bases", "model.h5"}, {"policy.", "runs", "policy.h5"}, {"direct.", "direct", "model.h5"}};
    for (int k = 0; k < 3; k++) {
        size_t length = strlen(kinds[k][0]);
        if (strncmp(key, kinds[k][0], length) != 0) continue;
        ORW_LOCAL(orw_model_clear) orw_model model = {0};
        const char *path = ORW_FORMAT("%s/%s/%s/%s", self->program->output, kinds[k][1], key + length, kinds[k][2]);
        return orw_model_load(path, &model.network, &model.values, model.digest) == ORW_OK &&
               strcmp(model.digest, digest) == 0;
    }
    return true; /* no model's key */
}

static bool models_are_there(const theory *self, const orw_dictionary *about) {
    for (int i = 0; i < orw_dictionary_size(about); i++) {
        const char *key, *value;
        orw_dictionary_at(about, i, &key, &value);
        if (!is_there(self, key, value)) return false;
    }
    return true;
}

/* *failed: one of its rows is a verdict that does not hold. */
static orw_status print_table(const char *path, const char *table, row_printer *print, const orw_dictionary *about,
                              bool *failed) {
    int columns = 0;
    int64_t rows = 0;
    char **names = NULL;
    double *values = NULL;
    ORW_CALL(orw_run_file_read(path, table, &columns, &names, &rows, &values));
    for (int64_t i = 0; i < rows; i++) {
        print(about, i, values + i * columns);
        if (print == verdict_print && verdict_is_failure(values + i * columns)) *failed = true;
    }
    for (int c = 0; c < columns; c++) free(names[c]);
    free(names);
    free(values);
    return ORW_OK;
}

static orw_status replay(const theory *self, const char *path, bool *done, bool *failed) {
    ORW_LOCAL(orw_dictionary_destroy) orw_dictionary *about = NULL;
    ORW_CALL(orw_dictionary_create(&about));
    ORW_CALL(orw_run_file_provenance(path, about));
    if (!(*done = models_are_there(self, about))) return ORW_OK;
    ORW_CALL(print_table(path, "verdicts", verdict_print, about, failed));
    return print_table(path, "tilts", tilts_print, about, failed);
}

orw_status results_replay(theory *self, bool *done) {
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    orw_place_state state;
    bool *failed = &self->program->checks_failed;
    *done = false;
    ORW_CALL(open_place(self, &place));
    if (!orw_is_dry_run(self->program->mode)) place.claim = NULL; /* others make room for ours when there are ours */
    place.mode = ORW_MODE_INSPECT;
    ORW_CALL(orw_place_inspect(&place, "run.h5", &state));
    if (state != ORW_PLACE_COMPLETE) return ORW_OK;
    const char *path = ORW_FORMAT("%s/run.h5", place.directory);
    ORW_CALL(orw_comm_agree(place.comm, self->speaks ? replay(self, path, done, failed) : ORW_OK));
    ORW_CALL(orw_comm_broadcast(place.comm, done, sizeof *done));
    return orw_comm_broadcast(place.comm, failed, sizeof *failed);
}

static orw_status write_tables(theory *self, const orw_place *place) {
    ORW_CALL(orw_make_directories(place->directory));
    ORW_CALL(orw_dictionary_set(self->about, "identity", "%s", place->identity));
    ORW_CALL(orw_dictionary_set(self->about, "identity.digest", "%016llx",
                                (unsigned long long)orw_digest(place->identity, strlen(place->identity), 0)));
    return orw_run_file_make(ORW_FORMAT("%s/run.h5", place->directory), self->about, self->config, TABLE_COUNT,
                             (const orw_table *const *)self->table);
}

orw_status results_write(theory *self) {
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    orw_place_state state;
    ORW_CALL(open_place(self, &place));
    ORW_CALL(orw_place_inspect(&place, "run.h5", &state));
    return orw_comm_agree(place.comm, self->speaks ? write_tables(self, &place) : ORW_OK);
}
