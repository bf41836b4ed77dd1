/* measure.c - samples of a policy, statistics over seeds, rows with their verdicts. */
#include <gsl/gsl_statistics_double.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "theory.h"

void theory_noise(uint64_t seed, orw_purpose purpose, uint32_t round, int first, int count, size_t D, float *x) {
    for (int i = 0; i < count; i++) {
        orw_stream stream = orw_stream_open(seed, purpose, round, (uint32_t)(first + i));
        orw_stream_normals(&stream, x + (size_t)i * D, D);
    }
}

orw_status theory_draw(theory *self, const orw_model *policy, uint64_t seed, orw_purpose purpose, int count, float *x) {
    const orw_comm *comm = self->program->comm;
    const orw_field field = {policy->network, policy->values};
    int height, width, channels;
    orw_plan plan;
    orw_solver solver;
    orw_network_shape(policy->network, &height, &width, &channels);
    size_t D = (size_t)height * width * channels;
    ORW_CALL(orw_solver_from_config(self->config, &solver));
    ORW_CALL(orw_plan_make(comm, count, orw_config_int(self->config, "parallel.shards"), &plan));
    int local = (plan.last - plan.first) * plan.per_shard;
    ORW_LOCAL(orw_free) float *mine = malloc(((size_t)local * D + 1) * sizeof *mine);
    orw_status status = mine ? ORW_OK : orw_error(ORW_ERR_SYSTEM, "no memory for %d samples", local);
    if (mine) theory_noise(seed, purpose, 0, plan.first * plan.per_shard, local, D, mine);
    for (int i = 0; i < local && status == ORW_OK; i += plan.per_shard)
        status = orw_solve(&field, self->tape, &solver, plan.per_shard, mine + (size_t)i * D, NULL, NULL);
    ORW_CALL(orw_comm_agree(comm, status));
    return orw_gather(comm, &plan, (int)D, mine, x);
}

void theory_shares(const theory *self, double *p) {
    const int K = self->q[POINTS].components;
    memset(p, 0, (size_t)K * sizeof *p);
    for (int i = 0; i < self->samples; i++)
        p[orw_nearest(K, PLANE, self->points, self->x + (size_t)i * PLANE)] += 1.0 / self->samples;
}

moments theory_moments(const theory *self, const double *direction) {
    const size_t count = (size_t)self->samples;
    const float *x = self->x;
    for (size_t i = 0; i < count; i++)
        self->wide[i] = direction ? direction[0] * x[PLANE * i] + direction[1] * x[PLANE * i + 1] : x[i];
    const double mean = gsl_stats_mean(self->wide, 1, count);
    return (moments){mean, gsl_stats_variance_m(self->wide, 1, count, mean)};
}

orw_status theory_velocity(theory *self, const orw_model *field, float t, int count, const float *x, float *v) {
    orw_tape_begin(self->tape, false);
    float *times = orw_tape_scratch(self->tape, (size_t)count * sizeof *times);
    ORW_CALL(orw_tape_status(self->tape));
    for (int i = 0; i < count; i++) times[i] = t;
    const orw_tensor *found =
        orw_field_velocity(&(orw_field){field->network, field->values}, self->tape, NULL, count, times, x, NULL);
    ORW_CALL(orw_tape_status(self->tape));
    memcpy(v, found->data, (size_t)count * PLANE * sizeof *v);
    return ORW_OK;
}

void normalise(int count, double *p) {
    double sum = 0;
    for (int k = 0; k < count; k++) sum += p[k];
    for (int k = 0; k < count; k++) p[k] /= sum;
}

double total_variation(int count, const double *p, const double *q) {
    double sum = 0;
    for (int k = 0; k < count; k++) sum += 0.5 * fabs(p[k] - q[k]);
    return sum;
}

double mean_of(const double *x, int count) {
    double sum = 0;
    for (int i = 0; i < count; i++) sum += x[i];
    return count > 0 ? sum / count : NAN;
}

double standard_error(const double *x, int count) {
    double mean = mean_of(x, count), squares = 0;
    for (int i = 0; i < count; i++) squares += (x[i] - mean) * (x[i] - mean);
    return count > 1 ? sqrt(squares / (count - 1) / count) : NAN;
}

double rms_of(const double *x, int count) {
    double squares = 0;
    for (int i = 0; i < count; i++) squares += x[i] * x[i];
    return count > 0 ? sqrt(squares / count) : NAN;
}

estimate over_seeds(const theory *self, const double *x) {
    return (estimate){mean_of(x, self->seed_count), standard_error(x, self->seed_count)};
}

const orw_column verdicts_columns[] = {VERDICTS(ORW_COLUMN) ORW_COLUMNS_END};

const char *words_of(const orw_dictionary *about, const char *what, long long i) {
    const char *text = orw_dictionary_get(about, WORDS_KEY(what, i));
    return text ? text : "";
}

bool verdict_is_failure(const double *row) {
    return row[VERDICT_holds] == 0 && row[VERDICT_test] != 9;
}

void verdict_print(const orw_dictionary *about, long long i, const double *row) {
    if (i == 0) printf("test\tquantity\tsetting\texpected\tmeasured\tstandard_error\tallowance\tverdict\n");
    printf("T%d\t%s\t%s\t%.5g\t%.5g\t%.2g\t%.2g\t%s\n", (int)row[VERDICT_test], words_of(about, "quantity", i),
           words_of(about, "setting", i), row[VERDICT_expected], row[VERDICT_measured], row[VERDICT_standard_error],
           row[VERDICT_allowance],
           row[VERDICT_holds] != 0   ? "pass"
           : verdict_is_failure(row) ? "FAIL"
                                     : "refuted");
    fflush(stdout);
}

static orw_status row(theory *self, const char *test, const char *quantity, const char *which, double expected,
                      estimate measured, double allowance, bool holds) {
    const long long number = self->table[TABLE_verdicts]->rows;
    const double values[] = {VERDICTS(ORW_VALUE)};
    if (verdict_is_failure(values)) self->program->checks_failed = true;
    ORW_CALL(orw_dictionary_set(self->about, WORDS_KEY("verdict", number), "%s: %s, %s", test, quantity, which));
    ORW_CALL(orw_dictionary_set(self->about, WORDS_KEY("quantity", number), "%s", quantity));
    ORW_CALL(orw_dictionary_set(self->about, WORDS_KEY("setting", number), "%s", which));
    if (self->speaks) verdict_print(self->about, number, values);
    return orw_table_append(self->table[TABLE_verdicts], values);
}

orw_status verdict_equal(theory *self, const char *test, const char *quantity, const char *which, double expected,
                         estimate measured, double allowance) {
    bool holds = fabs(measured.mean - expected) <= 4 * measured.error + allowance; /* false for NaN */
    return row(self, test, quantity, which, expected, measured, allowance, holds);
}

orw_status verdict_below(theory *self, const char *test, const char *quantity, const char *which, double bound,
                         double measured) {
    return row(self, test, quantity, which, bound, (estimate){measured, 0}, 0, measured <= bound);
}

orw_status verdict_surely_below(theory *self, const char *test, const char *quantity, const char *which, double bound,
                                estimate measured) {
    return row(self, test, quantity, which, bound, measured, 0, measured.mean + 4 * measured.error < bound);
}
