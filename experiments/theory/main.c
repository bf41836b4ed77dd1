/* theory - the paper's theorems where they have closed forms: small fields trained by the same loop as the images are,
 * held against what perfect learning would give. Read main, run_all, then points.c, gaussians.c, minimiser.c,
 * mixture.c, coupling.c, tilts.c and epochs.c, one file per test. README.md beside this file says what is expected and
 * what was found. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "theory.h"

static const char *const stages[] = {ORW_STAGE_BASE, ORW_STAGES_OF_RUN, RESULTS_STAGES, NULL};

/* What no key's range can say, before any work and not after the first half of it. */
static orw_status check_program(const orw_program *program) {
    if (!orw_program_stage(program, "finetune"))
        return orw_error(ORW_ERR_INPUT, "--stage: theory has no stages; expected all, or nothing");
    static const char *const given[] = {"base.init", "pretrain.start", "pretrain.teacher"};
    for (size_t i = 0; i < sizeof given / sizeof *given; i++)
        if (orw_model_is_given(program->config, given[i]))
            return orw_error(ORW_ERR_INPUT, "%s: found '%s', expected none: theory pre-trains its own fields", given[i],
                             orw_config_text(program->config, given[i]));
    return theory_check_own(program->config);
}

/* These are cut into shards like the batches, which every program checks. */
static orw_status check_counts(const orw_config *config) {
    static const char *const counts[] = {"theory.samples", "theory.transported"};
    int shards = orw_config_int(config, "parallel.shards");
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) {
        int count = orw_config_int(config, counts[i]);
        if (count % shards)
            return orw_error(ORW_ERR_INPUT, "%s: found %d, expected a multiple of parallel.shards, %d", counts[i],
                             count, shards);
    }
    return ORW_OK;
}

static orw_status check_schedule(const orw_config *config) {
    static const char *const rounds[] = {"theory.rounds", "points.rounds", "points.limit_rounds", "mixture.rounds"};
    int draws = orw_config_int(config, "theory.draws");
    int64_t updates = (int64_t)draws * orw_config_int(config, "theory.updates_per_draw");
    double ema = orw_config_real(config, "theory.ema"), left = pow(ema, (double)updates);
    for (size_t i = 0; i < sizeof rounds / sizeof *rounds; i++) {
        int64_t all = updates * orw_config_int(config, rounds[i]);
        if (all > 1000000000)
            return orw_error(ORW_ERR_INPUT,
                             "theory.draws, theory.updates_per_draw, %s: found %lld updates in all, expected at most "
                             "1000000000",
                             rounds[i], (long long)all);
    }
    if (left > 0.01)
        return orw_error(ORW_ERR_INPUT,
                         "theory.ema: found %g, which keeps %.2g of a round's start over its %lld updates, expected at "
                         "most 0.01",
                         ema, left, (long long)updates);
    return ORW_OK;
}

static orw_status open_theory(orw_program *program, theory *self) {
    self->speaks = orw_comm_rank(program->comm) == 0;
    ORW_CALL(check_program(program));
    self->seed_count = orw_config_ints(self->config, "theory.seeds", SEEDS_MOST, self->seeds);
    if (self->seed_count < 2 || self->seed_count > SEEDS_MOST)
        return orw_error(ORW_ERR_INPUT, "theory.seeds: found %d seeds, expected 2 to %d, for a standard error",
                         self->seed_count, SEEDS_MOST);
    ORW_CALL(check_counts(self->config));
    ORW_CALL(check_schedule(self->config));
    ORW_CALL(orw_dictionary_create(&self->about));
    ORW_CALL(orw_dictionary_add(self->about, program->about));
#define CREATE(name) ORW_CALL(orw_table_create(#name, name##_columns, &self->table[TABLE_##name]));
    TABLES(CREATE)
    self->samples = orw_config_int(self->config, "theory.samples");
    self->transported = orw_config_int(self->config, "theory.transported");
    const size_t most = (size_t)(self->samples > self->transported ? self->samples : self->transported);
    self->x = malloc(most * PLANE * sizeof *self->x);
    self->y = malloc(most * PLANE * sizeof *self->y);
    self->wide = malloc(most * sizeof *self->wide);
    if (!self->x || !self->y || !self->wide) return orw_error(ORW_ERR_SYSTEM, "no memory for the samples");
    return orw_tape_create(&self->tape);
}

static void close_theory(theory *self) {
    for (int t = 0; t < TABLE_COUNT; t++) orw_table_destroy(&self->table[t]);
    for (int p = 0; p < PROBLEMS; p++) orw_model_clear(&self->base[p]);
    free(self->x);
    free(self->y);
    free(self->wide);
    orw_tape_destroy(&self->tape);
    orw_dictionary_destroy(&self->about);
}

static orw_status run_tests(theory *self) {
    bool wanted[10] = {false}; /* by the test's number */
    char word[16];
    for (int i = 0; i < orw_config_words(self->config, "theory.tests", i, word, sizeof word); i++) {
        if (!orw_is_choice("T1|T2|T3|T4|T5|T6|T7|T8|T9", word))
            return orw_error(ORW_ERR_INPUT, "theory.tests: found '%s', expected T1 to T9", word);
        wanted[word[1] - '0'] = true;
    }
    if (wanted[1]) ORW_CALL(test_points(self));
    if (wanted[2]) ORW_CALL(test_gaussians(self));
    if (wanted[3]) ORW_CALL(test_minimiser(self));
    if (wanted[4] || wanted[5]) ORW_CALL(test_mixture(self, wanted[4], wanted[5]));
    if (wanted[4]) ORW_CALL(test_shift(self));
    if (wanted[6]) ORW_CALL(test_coupling(self));
    if (wanted[8] || wanted[9]) ORW_CALL(test_epochs(self, wanted[8], wanted[9]));
    return wanted[7] ? test_tilts(self) : ORW_OK;
}

static orw_status run_all(orw_program *program) {
    ORW_LOCAL(close_theory) theory self = {.program = program, .config = program->config, .checking = true};
    bool done;
    ORW_CALL(open_theory(program, &self));
    ORW_CALL(run_tests(&self));
    self.checking = false;
    ORW_CALL(orw_comm_agree(program->comm, orw_program_seek_interrupted(program)));
    ORW_CALL(results_replay(&self, &done));
    if (done) return ORW_OK;
    ORW_CALL(run_tests(&self));
    return results_write(&self);
}

int main(int argc, char **argv) {
    return orw_program_main(argc, argv, "theory", "the paper's theorems against closed forms", theory_option_tables,
                            stages, run_all);
}
