/* coupling.c - T6: what minibatch optimal transport does to pre-training. Two fields of the mixture differ in nothing
 * but pretrain.coupling; with the optimal one paths are straighter and few Euler steps miss less. Not a theorem of the
 * paper: the effect that Tong et al. (2024) and Pooladian et al. (2023) report. */
#include "theory.h"

#define COUPLING(_)                                                                                                    \
    _(coupling, "", "of the pre-training; 0: independent, 1: optimal", c)                                              \
    _(steps, "", "of Euler's method", 1 << k)                                                                          \
    _(error, "", "mean squared distance, per number, from where the flow ends, mean over seeds",                       \
      mean_of(of->error[k], n))                                                                                        \
    _(error_error, "", "its standard error", standard_error(of->error[k], n))                                          \
    _(straightness, "", "integral of mean (x1 - x0 - v)^2, 0: straight; mean over seeds, the same in every row",       \
      mean_of(of->straightness, n))                                                                                    \
    _(straightness_error, "", "its standard error", standard_error(of->straightness, n))
const orw_column coupling_columns[] = {COUPLING(ORW_COLUMN) ORW_COLUMNS_END};

enum { FINE = 64, SIZES = 5, INDEPENDENT = 0, OPTIMAL = 1 }; /* 1, 2, 4, 8, 16 steps */
static const char *const names[] = {"independent", "optimal"};

typedef struct straight {
    double straightness[SEEDS_MOST], error[SIZES][SEEDS_MOST];
} straight;

static orw_status measure(theory *self, const orw_model *base, int s, straight *found) {
    const int count = self->transported;
    const orw_field field = {base->network, base->values};
    const orw_solver exact = {ORW_HEUN, FINE, 0, .guidance = 1};
    orw_stream stream = orw_stream_open(measuring(self->seeds[s]), ORW_PURPOSE_EVALUATE, 3, 0);
    orw_stream_normals(&stream, self->x, (size_t)count * PLANE);
    ORW_CALL(orw_straightness(&field, self->tape, FINE, count, self->x, NULL, &found->straightness[s], NULL));
    for (int k = 0; k < SIZES; k++) {
        const orw_solver euler = {ORW_EULER, 1 << k, 0, .guidance = 1};
        ORW_CALL(orw_solver_error(&field, self->tape, &euler, &exact, count, self->x, NULL, &found->error[k][s], NULL));
    }
    return ORW_OK;
}

static orw_status fit(theory *self, int coupling, int s, straight *found) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    ORW_LOCAL(orw_model_clear) orw_model base = {0};
    const char *name = ORW_FORMAT("coupling-%s-seed%d", names[coupling], self->seeds[s]);
    const char *const assignments[] = {
        ORW_FORMAT("pretrain.updates=%d", orw_config_int(self->config, "coupling.updates")),
        ORW_FORMAT("pretrain.seed=%d", self->seeds[s]), ORW_FORMAT("pretrain.coupling=%s", names[coupling]), NULL};
    ORW_CALL(orw_config_derive(self->config, assignments, &config));
    ORW_CALL(theory_base(self, name, &self->q[MIXTURE], config, &base));
    return measure(self, &base, s, found);
}

/* optimal / independent, seed by seed, surely below 1. */
static orw_status judge(theory *self, const char *quantity, const double *optimal, const double *independent) {
    double ratio[SEEDS_MOST];
    for (int s = 0; s < self->seed_count; s++) ratio[s] = optimal[s] / independent[s];
    return verdict_surely_below(self, "T6", quantity, "optimal / independent coupling", 1, over_seeds(self, ratio));
}

orw_status test_coupling(theory *self) {
    const int n = self->seed_count;
    straight found[2];
    ORW_CALL(mixture_read(self, MIXTURE));
    if (self->checking) return ORW_OK;
    for (int c = INDEPENDENT; c <= OPTIMAL; c++) {
        straight *of = &found[c];
        for (int s = 0; s < n; s++) ORW_CALL(fit(self, c, s, of));
        for (int k = 0; k < SIZES; k++) ORW_CALL(RECORD(self, coupling, COUPLING));
    }
    ORW_CALL(judge(self, "straightness, below 1", found[OPTIMAL].straightness, found[INDEPENDENT].straightness));
    ORW_CALL(judge(self, "error of 1 Euler step, below 1", found[OPTIMAL].error[0], found[INDEPENDENT].error[0]));
    return judge(self, "error of 4 Euler steps, below 1", found[OPTIMAL].error[2], found[INDEPENDENT].error[2]);
}
